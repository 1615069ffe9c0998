package io.nokv.sql.plan.convert;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.OuterValue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelHomogeneousShuttle;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.logical.LogicalCorrelate;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexDynamicParam;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.validate.ListScope;
import org.apache.calcite.sql.validate.SqlQualified;
import org.apache.calcite.sql.validate.SqlValidator;
import org.apache.calcite.sql.validate.SqlValidatorNamespace;
import org.apache.calcite.sql.validate.SqlValidatorScope;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/**
 * The conversion of lateral references from inside a nested join, which is a join inside the right operand of another one. Calcite binds every
 * lateral reference at the innermost join, and counts its column from the start of the FROM clause, so it would read the wrong column.
 *
 * <p>This class binds each reference at the join whose left operand has the column. During the conversion a reference is an {@link OuterValue},
 * which Calcite ignores. {@link #withVariables} then turns it into a field of that join's correlation variable.
 */
final class NestedLateralJoins {
    /** A join that is being converted. */
    private static final class OpenJoin {
        final SqlJoin join;
        final boolean nested;
        final ImmutableBitSet.Builder usedColumns = ImmutableBitSet.builder();
        boolean inRightOperand;
        /** Null until the right operand refers to the left one. */
        @Nullable
        CorrelationId variable;

        OpenJoin(SqlJoin join, boolean nested) {
            this.join = join;
            this.nested = nested;
        }

        boolean bindsReferences() {
            return inRightOperand && (nested || join.getRight() instanceof SqlJoin
                    || join.getJoinType().generatesNullsOnLeft());
        }
    }

    private final SqlValidator validator;
    private final RelOptCluster cluster;
    private final RexBuilder rex;
    /** The innermost join is first. */
    private final Deque<OpenJoin> open = new ArrayDeque<>();
    private final Map<CorrelationId, RelDataType> leftRows = new HashMap<>();

    NestedLateralJoins(SqlValidator validator, RelOptCluster cluster) {
        this.validator = validator;
        this.cluster = cluster;
        this.rex = cluster.getRexBuilder();
    }

    /** Runs the conversion of a table or join of a FROM clause, and tracks its position among the joins. */
    @SuppressWarnings("ReferenceEquality")
    void convert(@Nullable SqlNode from, Runnable conversion) {
        OpenJoin parent = open.peek();
        boolean isRight = parent != null && from == parent.join.getRight();
        if (from instanceof SqlJoin join) {
            open.push(
                    new OpenJoin(join, isRight || (parent != null && parent.nested && from == parent.join.getLeft())));
        }
        if (parent != null && isRight) {
            parent.inRightOperand = true;
        }
        conversion.run();
        if (parent != null && isRight) {
            parent.inRightOperand = false;
        }
        if (from instanceof SqlJoin) {
            open.pop();
        }
    }

    /** Returns the value of a lateral reference from inside a nested join, or null for any other name. */
    @Nullable
    RexNode reference(SqlIdentifier name, SqlValidatorScope scope) {
        if (open.stream().noneMatch(OpenJoin::bindsReferences) || validator.makeNullaryCall(name) != null) {
            return null;
        }
        SqlQualified qualified = scope.fullyQualify(name);
        SqlValidatorScope.ResolvedImpl table = new SqlValidatorScope.ResolvedImpl();
        scope.resolve(qualified.prefix(), validator.getCatalogReader().nameMatcher(), false, table);
        if (table.count() != 1 || qualified.suffix().isEmpty()) {
            return null;
        }
        for (OpenJoin each : open) {
            RexNode value = each.bindsReferences()
                    ? leftColumn(each, table.only().namespace, qualified.suffix())
                    : null;
            if (value != null) {
                return value;
            }
        }
        return null;
    }

    /** Returns null unless the table belongs to the join's left operand. */
    private @Nullable RexNode leftColumn(OpenJoin at, SqlValidatorNamespace table, List<String> path) {
        ListScope scope = (ListScope) validator.getJoinScope(at.join);
        List<SqlValidatorNamespace> left = scope.getChildren().subList(0, tableCount(at.join.getLeft()));
        int position = left.indexOf(table);
        if (position < 0) {
            return null;
        }
        if (at.variable == null) {
            at.variable = cluster.createCorrel();
            leftRows.put(at.variable, row(scope, left));
        }
        int offset = left.subList(0, position).stream().mapToInt(each -> each.getRowType().getFieldCount()).sum();
        RelDataTypeField column = Objects.requireNonNull(table.getRowType().getField(path.getFirst(), true, false));
        RexNode value = use(at, at.variable, offset + column.getIndex());
        for (String field : path.subList(1, path.size())) {
            value = rex.makeFieldAccess(value, field, true);
        }
        return value;
    }

    private static int tableCount(SqlNode from) {
        return from instanceof SqlJoin join ? tableCount(join.getLeft()) + tableCount(join.getRight()) : 1;
    }

    private RelDataType row(ListScope scope, List<SqlValidatorNamespace> tables) {
        RelDataTypeFactory.Builder row = rex.getTypeFactory().builder();
        for (int i = 0; i < tables.size(); i++) {
            for (RelDataTypeField field : tables.get(i).getRowType().getFieldList()) {
                row.add(field).nullable(field.getType().isNullable() || scope.isChildNullable(i));
            }
        }
        return row.uniquify().build();
    }

    private RexNode use(OpenJoin at, CorrelationId variable, int column) {
        at.usedColumns.set(column);
        RelDataTypeField field = Objects.requireNonNull(leftRows.get(variable)).getFieldList().get(column);
        return OuterValue.of(field.getType(), variable.getId(), column, field.getName());
    }

    /** Returns the innermost open join as a lateral join, or null if none of the references is bound there. */
    @Nullable
    RelNode join(RelNode left, RelNode right, RexNode condition, JoinRelType type) {
        OpenJoin at = open.peek();
        CorrelationId variable = at == null || at.inRightOperand ? null : at.variable;
        if (at == null || variable == null) {
            return null;
        }
        if (type.generatesNullsOnLeft()) {
            throw SqlState.INVALID_COLUMN_REFERENCE
                    .failure("a lateral item cannot refer to the left side of a right or full join");
        }
        int width = left.getRowType().getFieldCount();
        RexNode onRight = condition.accept(new RexShuttle() {
            @Override
            public RexNode visitSubQuery(RexSubQuery subQuery) {
                if (!RelOptUtil.getVariablesUsed(subQuery.rel).isEmpty()) {
                    throw SqlState.NOT_SUPPORTED.failure("a correlated subquery is not supported in the ON clause of"
                            + " a nested lateral join; move it into the lateral subquery or into WHERE");
                }
                return super.visitSubQuery(subQuery);
            }

            @Override
            public RexNode visitInputRef(RexInputRef column) {
                return column.getIndex() < width
                        ? use(at, variable, column.getIndex())
                        : new RexInputRef(column.getIndex() - width, column.getType());
            }
        });
        return LogicalCorrelate.create(left, onRight.isAlwaysTrue() ? right : LogicalFilter.create(right, onRight),
                List.of(), variable, at.usedColumns.build(), type);
    }

    /** Returns the converted statement with each reference replaced by a field of its join's correlation variable. */
    RelNode withVariables(RelNode statement) {
        if (leftRows.isEmpty()) {
            return statement;
        }
        RexShuttle expressions = new RexShuttle() {
            @Override
            public RexNode visitDynamicParam(RexDynamicParam parameter) {
                if (!(parameter instanceof OuterValue reference)) {
                    return parameter;
                }
                CorrelationId variable = new CorrelationId(reference.slot());
                return rex.makeFieldAccess(rex.makeCorrel(Objects.requireNonNull(leftRows.get(variable)), variable),
                        reference.field());
            }

            @Override
            public RexNode visitSubQuery(RexSubQuery subQuery) {
                return ((RexSubQuery) super.visitSubQuery(subQuery)).clone(withVariables(subQuery.rel));
            }
        };
        return statement.accept(new RelHomogeneousShuttle() {
            @Override
            public RelNode visit(RelNode other) {
                return super.visit(other).accept(expressions);
            }
        });
    }
}
