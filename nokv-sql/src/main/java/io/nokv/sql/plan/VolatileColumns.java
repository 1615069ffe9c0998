package io.nokv.sql.plan;

import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.expr.SelfCompiled;
import io.nokv.sql.spill.SortedRows;
import io.nokv.sql.typing.VolatileCall;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.RelWriter;
import org.apache.calcite.rel.SingleRel;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.sql.type.ReturnTypes;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/**
 * A node that appends the values of volatile expressions to each row of its input. No rule sees these expressions or moves anything past the node, so
 * each is evaluated once for each row, whether or not its value is used. {@link VolatileExtraction} creates it.
 */
final class VolatileColumns extends SingleRel {
    /** Evaluates its first operand on a row array of its own, as {@link VolatileCall#oncePerRow} needs. Further operands only tie it to fields. */
    static final SqlOperator NEW_ROW = new NewRow();

    private final List<RexNode> expressions;

    VolatileColumns(RelNode input, List<RexNode> expressions) {
        super(input.getCluster(), input.getCluster().traitSet(), input);
        this.expressions = List.copyOf(expressions);
    }

    List<RexNode> expressions() {
        return expressions;
    }

    @Override
    protected RelDataType deriveRowType() {
        RelDataTypeFactory.Builder row = getCluster().getTypeFactory().builder()
                .addAll(input.getRowType().getFieldList());
        expressions.forEach(expression -> row.add("volatile", expression.getType()));
        return row.uniquify().build();
    }

    @Override
    public RelNode copy(RelTraitSet traits, List<RelNode> inputs) {
        return new VolatileColumns(sole(inputs), expressions);
    }

    @Override
    public RelWriter explainTerms(RelWriter writer) {
        return super.explainTerms(writer).item("expressions", expressions);
    }

    /** The operator is not divided between threads, so a seed determines its values. */
    PlanNode lower(Lowering lowering, @Nullable ImmutableBitSet needed) {
        int width = input.getRowType().getFieldCount();
        PlanNode rows = lowering.lower(input,
                needed == null ? null : needed.get(0, width).union(RelOptUtil.InputFinder.bits(expressions, null)));
        List<RexNode> fields = new ArrayList<>(getCluster().getRexBuilder().identityProjects(input.getRowType()));
        fields.addAll(expressions);
        // An input may return one array several times, and the calls recognize a row by its array.
        Operator copies = SortedRows.mapped(rows.operator(), _ -> Object[]::clone);
        return new PlanNode("Volatile", ExprText.of(rows.type().getFieldNames()).all(expressions, ", "), List.of(rows),
                getRowType(), rows.rows(), rows.ordering(),
                RowOperators.project(copies, ExprCompiler.plain().compileAll(fields)));
    }

    private static final class NewRow extends SqlFunction implements SelfCompiled {
        NewRow() {
            super("NOKV_NEW_ROW", SqlKind.OTHER_FUNCTION, ReturnTypes.ARG0, null, OperandTypes.VARIADIC,
                    SqlFunctionCategory.SYSTEM);
        }

        @Override
        public boolean isDeterministic() {
            return false;
        }

        @Override
        public Expr compile(RexCall call, List<Expr> operands) {
            Expr value = operands.getFirst();
            return (row, frame) -> value.eval(row == null ? new Object[0] : row.clone(), frame);
        }
    }
}
