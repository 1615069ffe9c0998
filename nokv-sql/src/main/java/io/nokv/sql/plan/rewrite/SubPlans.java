package io.nokv.sql.plan.rewrite;

import io.nokv.sql.plan.rel.Effects;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.OuterValue;
import io.nokv.sql.mount.OuterRow;
import io.nokv.sql.plan.effect.EffectPlanner;
import io.nokv.sql.plan.rel.Lateral;
import io.nokv.sql.plan.rel.LockingFetch;
import io.nokv.sql.plan.rel.LockingRel;
import io.nokv.sql.plan.rel.SubPlan;
import io.nokv.sql.plan.rel.Volatility;
import io.nokv.sql.plan.rel.WorkTables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.rel.RelHomogeneousShuttle;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.logical.LogicalCorrelate;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCorrelVariable;
import org.apache.calcite.rex.RexFieldAccess;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.sql.SqlKind;

/**
 * Takes correlation out of a converted statement: subqueries become calls of {@link SubPlan}s with the outer values as
 * operands, and the right side of a lateral join names fields of the left row as {@link OuterValue}s. Afterwards no
 * expression looks at a row that is not its own, so nothing depends on where a rule puts it.
 */
public final class SubPlans {
    private final SubPlan.Planner planner;
    private final RexBuilder rex;
    private int made;

    public SubPlans(SubPlan.Planner planner, RexBuilder rex) {
        this.planner = planner;
        this.rex = rex;
    }

    public RelNode lift(RelNode rel) {
        return lift(rel, Set.of());
    }

    /** @param outer what belongs to rows further out */
    private RelNode lift(RelNode rel, Set<CorrelationId> outer) {
        if (rel instanceof LogicalCorrelate correlate) {
            return lateral(correlate, outer);
        }
        List<RelNode> inputs = rel.getInputs().stream().map(input -> lift(input, outer)).toList();
        RelNode lifted = inputs.equals(rel.getInputs()) ? rel : rel.copy(rel.getTraitSet(), inputs);
        if (lifted instanceof LogicalSort sort && sort.fetch instanceof LockingFetch locking) {
            return LockingRel.of(sort, locking);
        }
        return withoutVariables(lifted.accept(new RexShuttle() {
            /** CASE, BETWEEN and NULLIF copy their operand. The copies of a volatile subquery become one call. */
            private final Map<List<Object>, RexNode> calls = new HashMap<>();

            @Override
            public RexNode visitSubQuery(RexSubQuery written) {
                RexSubQuery subQuery = (RexSubQuery) super.visitSubQuery(written);
                List<Object> sources = Volatility.writtenIn(subQuery.rel);
                return sources.isEmpty()
                        ? call(subQuery, lifted, outer)
                        : calls.computeIfAbsent(List.of(subQuery.getOperator(), subQuery.getOperands(), sources),
                                _ -> call(subQuery, lifted, outer));
            }
        }));
    }

    private RelNode lateral(LogicalCorrelate correlate, Set<CorrelationId> outer) {
        CorrelationId id = correlate.getCorrelationId();
        RelNode left = lift(correlate.getLeft(), outer);
        RelNode right = lift(correlate.getRight(), with(outer, Set.of(id)));
        int slot = planner.newSlot();
        RelNode bound = replace(right, access -> {
            if (!variable(access).id.equals(id)) {
                return access;
            }
            int field = access.getField().getIndex();
            return value(access, left.getRowType().getFieldList().get(field), slot, field);
        });
        return new Lateral(left, bound, slot, correlate.getRequiredColumns(), correlate.getJoinType());
    }

    /** @param node whose expression it is in */
    private RexNode call(RexSubQuery subQuery, RelNode node, Set<CorrelationId> outer) {
        WorkTables.refuseIn(subQuery.rel);
        Set<CorrelationId> own = node.getVariablesSet();
        RelNode inner = lift(subQuery.rel, with(outer, own));
        int slot = planner.newSlot();
        List<RexNode> operands = new ArrayList<>(subQuery.getOperands());
        int compared = operands.size();
        Map<Field, OuterValue> values = new HashMap<>();
        List<RelDataTypeField> row = row(node);
        RelNode bound = replace(inner, access -> values.computeIfAbsent(Field.of(access), key -> {
            // Conversion does not declare all variables of a HAVING; those that are nobody else's are meant.
            boolean mine = own.contains(key.row) || !outer.contains(key.row);
            int field = mine ? position(access, node) : key.index;
            operands.add(mine ? rex.makeInputRef(row.get(field).getType(), field) : access);
            RelDataTypeField of = mine ? row.get(field) : access.getField();
            return value(access, of, slot, operands.size() - compared - 1);
        }));
        if (subQuery.getKind() == SqlKind.EXISTS) {
            // It looks at no field.
            bound = LogicalProject.create(bound, List.of(), List.of(rex.makeLiteral(true)), List.of("found"), Set.of());
        }
        bound = compared > 0
                ? EffectPlanner.planCompared(bound, planner::newSlot)
                : EffectPlanner.plan(bound, planner::newSlot).query();
        String effect = Effects.firstIn(bound);
        SubPlan.Runs runs = effect == null && !Volatility.differsBetweenRuns(subQuery.rel)
                ? SubPlan.Runs.ANY
                : operands.size() > compared
                        ? SubPlan.Runs.EVERY_ROW
                        : outer.isEmpty() ? SubPlan.Runs.ONCE : SubPlan.Runs.ONCE_IN_LOOP;
        bound = bound.accept(new VolatileExtraction(planner, rex));
        SubPlan plan = new SubPlan(planner, ++made, subQuery.getOperator(),
                planner.isPlain() ? bound : InnerOrders.place(bound, false), slot, compared, runs, effect);
        return rex.makeCall(subQuery.getType(), plan, operands);
    }

    private OuterValue value(RexFieldAccess access, RelDataTypeField of, int slot, int field) {
        boolean nullable = access.getType().isNullable() || of.getType().isNullable();
        RelDataType type = rex.getTypeFactory().createTypeWithNullability(access.getType(), nullable);
        return OuterValue.of(type, slot, field, access.getField().getName());
    }

    /** Where in the row of a node's expressions a field is that one of its subqueries names. */
    private static int position(RexFieldAccess access, RelNode node) {
        int field = OuterRow.position(variable(access).getType(), access.getField().getIndex(), node);
        if (field < 0) {
            throw SqlState.NOT_SUPPORTED
                    .failure("this form of correlated subquery is not supported; rewrite it as a join");
        }
        return field;
    }

    /** The fields that the expressions of a node see. */
    private static List<RelDataTypeField> row(RelNode node) {
        List<RelDataTypeField> row = new ArrayList<>();
        node.getInputs().forEach(input -> row.addAll(input.getRowType().getFieldList()));
        return row;
    }

    /** Names of fields need not be unique, and above a GROUP BY one variable may mean the rows before it and those after. */
    private record Field(CorrelationId row, RelDataType of, int index) {
        static Field of(RexFieldAccess access) {
            return new Field(variable(access).id, variable(access).getType(), access.getField().getIndex());
        }
    }

    private static RexCorrelVariable variable(RexFieldAccess access) {
        return (RexCorrelVariable) access.getReferenceExpr();
    }

    private interface Replacement {
        RexNode of(RexFieldAccess access);
    }

    /** Replaces fields of correlation variables everywhere; subqueries are calls already and have them as operands. */
    private static RelNode replace(RelNode rel, Replacement replacement) {
        RexShuttle expressions = new RexShuttle() {
            @Override
            public RexNode visitFieldAccess(RexFieldAccess access) {
                return access.getReferenceExpr() instanceof RexCorrelVariable
                        ? replacement.of(access)
                        : super.visitFieldAccess(access);
            }
        };
        return rel.accept(new RelHomogeneousShuttle() {
            @Override
            public RelNode visit(RelNode other) {
                return super.visit(other).accept(expressions);
            }
        });
    }

    private static RelNode withoutVariables(RelNode rel) {
        if (rel.getVariablesSet().isEmpty()) {
            return rel;
        }
        return switch (rel) {
            case LogicalFilter filter -> LogicalFilter.create(filter.getInput(), filter.getCondition());
            case LogicalProject project -> LogicalProject.create(project.getInput(), List.of(), project.getProjects(),
                    project.getRowType(), Set.of());
            case LogicalJoin join -> LogicalJoin.create(join.getLeft(), join.getRight(), List.of(),
                    join.getCondition(), Set.of(), join.getJoinType());
            default -> rel;
        };
    }

    private static Set<CorrelationId> with(Set<CorrelationId> some, Set<CorrelationId> more) {
        Set<CorrelationId> all = new HashSet<>(some);
        all.addAll(more);
        return all;
    }
}
