package io.nokv.sql.plan.physical;

import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MeasuredOperator;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.index.IndexChoice;
import io.nokv.sql.expr.Expr;
import java.util.List;
import java.util.function.Supplier;
import org.apache.calcite.rel.type.RelDataType;

/**
 * A physical operator as planned. Only {@link #operator} lives on in a cached plan; the rest is for the choices above it
 * and for EXPLAIN.
 *
 * @param name what it does, as EXPLAIN shows it
 * @param detail how, as EXPLAIN shows it; may be empty
 * @param rows estimate
 */
public record PlanNode(String name, String detail, List<PlanNode> inputs, RelDataType type, double rows,
        RowOrdering ordering,
        Operator operator) {
    /** Of a node that is the first of its inputs if there is an index when it runs, else the second one. */
    private static final String CHOICE = "IndexChoice";

    static final String INDEX_SCAN = "IndexScan";
    private static final ScopedValue<Boolean> MEASURED = ScopedValue.newInstance();

    public PlanNode {
        if (MEASURED.isBound() && operator != null && !name.equals(CHOICE) && !(operator instanceof MeasuredOperator)) {
            operator = new MeasuredOperator(operator);
        }
    }

    /** All nodes that {@code planning} makes count what they do. */
    public static <T> T measured(Supplier<T> planning) {
        return ScopedValue.where(MEASURED, true).call(planning::get);
    }

    /** @param model the one of the two plans whose estimate counts; both must have its ordering */
    static PlanNode choice(PlanNode byIndex, PlanNode otherwise, PlanNode model, IndexChoice operator) {
        return new PlanNode(CHOICE, "", List.of(byIndex, otherwise), model.type, model.rows, model.ordering,
                operator);
    }

    /** Returns this plan with expressions that are evaluated, and may fail, each time before it reads a row. */
    public PlanNode guardedBy(List<Expr> guards) {
        if (guards.isEmpty()) {
            return this;
        }
        return new PlanNode("MountCheck", "", List.of(this), type, rows, ordering, execution -> {
            guards.forEach(guard -> guard.eval(null, execution));
            return operator.open(execution);
        });
    }

    int fields() {
        return type.getFieldCount();
    }

    /** As {@code execution} would run it, or has. */
    public ShownPlan explain(Execution execution) {
        if (name.equals(CHOICE)) {
            IndexChoice.Decision decision = ((IndexChoice) operator).explain(execution);
            if (!decision.byIndex()) {
                return inputs.get(1).explain(execution);
            }
            ShownPlan byIndex = inputs.get(0).explain(execution).using(decision.index());
            return decision.isConcealed()
                    ? new ShownPlan(CHOICE, "", null, List.of(byIndex, inputs.get(1).explain(execution)))
                            .withoutCounts()
                    : byIndex;
        }
        return new ShownPlan(name, detail,
                operator instanceof MeasuredOperator measured ? measured.counts(execution) : null,
                inputs.stream().map(input -> input.explain(execution)).toList());
    }
}
