package io.nokv.sql.plan.effect;

import io.nokv.sql.expr.OuterValue;
import io.nokv.sql.plan.rel.NumberedRows;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalValues;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.validate.SqlValidatorUtil;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * A part of the plan of a {@link FlatQuery}.
 *
 * @param columns the column of each field, or -1 for an auxiliary field
 */
record JoinedRows(RelNode rel, List<Integer> columns) {
    private static final int AUXILIARY = -1;

    static JoinedRows oneRow(RelOptCluster cluster) {
        return new JoinedRows(LogicalValues.createOneRow(cluster), List.of(AUXILIARY));
    }

    boolean has(RexNode expression) {
        return columns.containsAll(FlatQuery.columnsOf(expression).asList());
    }

    /** Returns expressions over columns as expressions over the fields of these rows. */
    List<RexNode> local(List<RexNode> expressions) {
        return expressions.stream().map(each -> ConditionPushdown.substitute(each,
                column -> RexInputRef.of(columns.indexOf(column), rel.getRowType()))).toList();
    }

    JoinedRows filter(List<RexNode> conditions) {
        return new JoinedRows(ConditionPushdown.filter(rel, local(conditions)), columns);
    }

    /** Returns rows that have some values, followed by those of their columns that are wanted. */
    JoinedRows startingWith(List<RexNode> values, ImmutableBitSet wanted) {
        List<RexNode> fields = new ArrayList<>(local(values));
        List<Integer> kept = new ArrayList<>(Collections.nCopies(values.size(), AUXILIARY));
        for (int i = 0; i < columns.size(); i++) {
            if (columns.get(i) != AUXILIARY && wanted.get(columns.get(i))) {
                fields.add(RexInputRef.of(i, rel.getRowType()));
                kept.add(columns.get(i));
            }
        }
        if (fields.isEmpty()) {
            return startingWith(List.of(rel.getCluster().getRexBuilder().makeLiteral(true)), wanted);
        }
        List<String> names = fields.stream().map(field -> field instanceof RexInputRef ref
                ? rel.getRowType().getFieldNames().get(ref.getIndex())
                : "value").toList();
        return new JoinedRows(
                LogicalProject.create(rel, List.of(), fields, SqlValidatorUtil.uniquify(names, true), Set.of()), kept);
    }

    JoinedRows numbered(int column) {
        return new JoinedRows(new NumberedRows(rel), Stream.concat(columns.stream(), Stream.of(column)).toList());
    }

    /** Returns the rows of a node that has the fields of both sides. */
    JoinedRows with(JoinedRows right, BinaryOperator<RelNode> join) {
        return new JoinedRows(join.apply(rel, right.rel),
                Stream.concat(columns.stream(), right.columns.stream()).toList());
    }

    JoinedRows join(JoinedRows right, List<RexNode> on, JoinRelType type) {
        RexBuilder rex = rel.getCluster().getRexBuilder();
        JoinedRows pairs = with(right,
                (a, b) -> LogicalJoin.create(a, b, List.of(), rex.makeLiteral(true), Set.of(), JoinRelType.INNER));
        return with(right, (a, b) -> LogicalJoin.create(a, b, List.of(),
                RexUtil.composeConjunction(rex, pairs.local(on)), Set.of(), type));
    }

    /** Returns an expression for a lateral join's right side, which reads the other columns from these rows in a slot. */
    RexNode seenFrom(JoinedRows right, int slot, RexNode expression) {
        return ConditionPushdown.substitute(expression, column -> {
            if (right.columns.contains(column)) {
                return RexInputRef.of(right.columns.indexOf(column), right.rel.getRowType());
            }
            RelDataTypeField field = rel.getRowType().getFieldList().get(columns.indexOf(column));
            return OuterValue.of(field.getType(), slot, field.getIndex(), field.getName());
        });
    }

    /** Returns the values of some expressions, with the names and types of a row type. */
    RelNode project(List<RexNode> expressions, RelDataType type) {
        List<RexNode> fields = new ArrayList<>();
        for (RexNode value : local(expressions)) {
            fields.add(rel.getCluster().getRexBuilder()
                    .makeAbstractCast(type.getFieldList().get(fields.size()).getType(), value, false));
        }
        return LogicalProject.create(rel, List.of(), fields, type, Set.of());
    }
}
