package io.nokv.sql.plan.rel;

import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.subquery.SubQuery;
import io.nokv.sql.exec.subquery.SubQueryAnswer;
import io.nokv.sql.exec.subquery.SubQueryGroups;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.SelfCompiled;
import io.nokv.sql.spill.SortedRows;
import io.nokv.sql.typing.VolatileCall;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.sql.type.ReturnTypes;
import org.jspecify.annotations.Nullable;

/**
 * A subquery as a function. Its operands are first what is compared with the rows ({@code x IN (...)}), then the outer
 * values that its plan names as {@link io.nokv.sql.expr.OuterValue}s of its slot. So to every rule that moves, merges or
 * copies expressions it is a call like any other.
 */
public final class SubPlan extends SqlFunction implements SelfCompiled {
    /** How often the subquery must run. */
    public enum Runs {
        /** It is not volatile, so its results may be cached or computed again. */
        ANY,
        /** It is volatile and reads no outer row. */
        ONCE,
        /** The same, inside a query that runs for each row of another. As a part of a join, it would run again each time. */
        ONCE_IN_LOOP,
        /** It is volatile and reads an outer row. */
        EVERY_ROW
    }

    /** The pass that plans the subquery when its call is first compiled. */
    public interface Planner {
        Operators operators(SubPlan subPlan);

        /** Allocates the slot for the outer row of a subquery. */
        int newSlot();

        /** Returns whether the statement is planned without optimizations. */
        boolean isPlain();
    }

    /**
     * @param single runs the subquery for one outer row
     * @param groups runs it for all outer rows at once; null if only single runs are used
     */
    public record Operators(Operator single, @Nullable SubQueryGroups groups) {}

    private final Planner planner;
    private final int number;
    private final SqlOperator form;
    private final RelNode rel;
    private final int slot;
    private final int compared;
    private final Runs runs;
    private final @Nullable String effect;

    /**
     * @param form EXISTS, IN, SOME with a comparison, UNIQUE or the scalar subquery
     * @param compared how many operands are compared with the rows
     * @param effect the result of {@link Effects#firstIn(RelNode)} for the subquery
     */
    public SubPlan(Planner planner, int number, SqlOperator form, RelNode rel, int slot, int compared, Runs runs,
            @Nullable String effect) {
        super("SUBPLAN " + number, SqlKind.OTHER_FUNCTION, ReturnTypes.BOOLEAN_NULLABLE, null, OperandTypes.VARIADIC,
                SqlFunctionCategory.SYSTEM);
        this.planner = planner;
        this.number = number;
        this.form = form;
        this.rel = rel;
        this.slot = slot;
        this.compared = compared;
        this.runs = runs;
        this.effect = effect;
    }

    @Nullable
    String effect() {
        return effect;
    }

    public int number() {
        return number;
    }

    public SqlKind form() {
        return form.getKind();
    }

    /** What it is called with, before its outer values. */
    String form(List<String> operands) {
        String left = compared == 1
                ? operands.getFirst()
                : "(" + String.join(", ", operands.subList(0, compared)) + ")";
        String plan = "(subplan " + number + ")";
        return switch (form.getKind()) {
            case SCALAR_QUERY -> plan;
            case IN -> left + " in " + plan;
            case SOME -> left + " " + form.getName().toLowerCase(java.util.Locale.ROOT) + " " + plan;
            default -> form.getName().toLowerCase(java.util.Locale.ROOT) + plan;
        };
    }

    public RelNode rel() {
        return rel;
    }

    public int slot() {
        return slot;
    }

    public int compared() {
        return compared;
    }

    /** Returns whether a call has one value in the whole statement, and computing that value ahead of its first use changes nothing. */
    public static boolean isStatementConstant(RexCall call) {
        return call.getOperator() instanceof SubPlan plan && call.getOperands().isEmpty() && plan.runs == Runs.ANY
                && !plan.locksRows();
    }

    private boolean locksRows() {
        boolean[] found = {false};
        Volatility.walk(rel, node -> {
            found[0] |= node instanceof LockingRel;
            return true;
        }, node -> found[0] |= node instanceof RexCall call && call.getOperator() instanceof SubPlan inner
                && inner.locksRows());
        return found[0];
    }

    /** Returns whether a join may replace the subquery. */
    public boolean mayJoin() {
        return runs == Runs.ANY || runs == Runs.ONCE;
    }

    @Override
    public boolean isDeterministic() {
        return runs != Runs.EVERY_ROW;
    }

    /** It reads tables: nobody may compute it while planning. */
    @Override
    public boolean isDynamicFunction() {
        return true;
    }

    @Override
    public Expr compile(RexCall call, List<Expr> operands) {
        Operators plans = planner.operators(this);
        RowOrder order = SortedRows.byFields(IntStream.range(0, compared));
        SubQuery.SortedPlan onDisk = form() == SqlKind.IN && operands.size() == compared
                ? new SubQuery.SortedPlan(SortedRows.firstOfEach(plans.single(), order, compared), order)
                : null;
        Expr value = new SubQuery(plans.single(), slot, collector(), operands.subList(0, compared),
                operands.subList(compared, operands.size()), runs == Runs.ANY ? !planner.isPlain() : isDeterministic(),
                plans.groups(), onDisk);
        return isDeterministic() ? value : VolatileCall.oncePerRow(this, value);
    }

    private Supplier<SubQueryAnswer.Collector> collector() {
        return switch (form.getKind()) {
            case SCALAR_QUERY -> SubQueryAnswer.scalar();
            case EXISTS -> SubQueryAnswer.exists();
            case UNIQUE -> SubQueryAnswer.unique();
            case IN -> SubQueryAnswer.in();
            case SOME -> SubQueryAnswer.some(
                    ((org.apache.calcite.sql.fun.SqlQuantifyOperator) form).comparisonKind);
            default -> throw new AssertionError(form);
        };
    }
}
