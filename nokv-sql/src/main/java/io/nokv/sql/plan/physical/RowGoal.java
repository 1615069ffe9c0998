package io.nokv.sql.plan.physical;

import com.google.common.math.LongMath;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.sort.Sort;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.plan.condition.Portability;
import io.nokv.sql.plan.rel.ComputedCount;
import io.nokv.sql.spill.ExternalSort;
import io.nokv.sql.spill.Spilling;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/**
 * The order and the number of the rows that a consumer wants.
 *
 * @param order has no keys if any order will do
 * @param wanted the number of rows after which the consumer probably stops; null if it reads all
 * @param isBound whether the consumer certainly stops there
 */
record RowGoal(RowOrder order, @Nullable Expr wanted, boolean isBound) {
    static final RowGoal ALL = new RowGoal(new RowOrder(List.of()), null, false);

    /** The guess for a limit that must not be evaluated twice. */
    private static final long ASSUMED_ROWS = 100;

    static RowGoal of(RowOrder order, @Nullable RexNode offset, @Nullable RexNode fetch) {
        if (fetch == null) {
            return new RowGoal(order, null, false);
        }
        RexNode skipped = offset == null ? null : ComputedCount.unwrap(offset);
        RexNode fetched = ComputedCount.unwrap(fetch);
        if (!Portability.isPortable(skipped) || !Portability.isPortable(fetched)) {
            return new RowGoal(order, (_, _) -> ASSUMED_ROWS, false);
        }
        Expr skip = skipped == null ? (_, _) -> 0L : ExprCompiler.plain().compile(skipped);
        Expr count = ExprCompiler.plain().compile(fetched);
        return new RowGoal(order,
                (row, frame) -> LongMath.saturatedAdd(RowOperators.count(skip.eval(row, frame), "OFFSET"),
                        RowOperators.count(count.eval(row, frame), "FETCH")),
                true);
    }

    boolean isLimited() {
        return wanted != null;
    }

    boolean hasOrder() {
        return !order.keys().isEmpty();
    }

    /** Returns the goal for the input of an operator that may drop rows. */
    RowGoal unbound() {
        return new RowGoal(order, wanted, false);
    }

    /** Returns the goal for the input of a projection, or {@link #ALL} if the order has a computed field. */
    RowGoal below(@Nullable List<RexNode> projects) {
        return projects == null
                ? this
                : mapped(field -> projects.get(field) instanceof RexInputRef ref ? ref.getIndex() : -1);
    }

    /** Returns the goal with other field numbers, or {@link #ALL} if one of them is negative. */
    RowGoal mapped(IntUnaryOperator fields) {
        List<RowOrder.Key> keys = order.keys().stream()
                .map(key -> new RowOrder.Key(fields.applyAsInt(key.field()), key.descending(), key.nullsFirst()))
                .toList();
        return keys.stream().anyMatch(key -> key.field() < 0) ? ALL : new RowGoal(new RowOrder(keys), wanted, isBound);
    }

    /** Returns the sort for an execution that does not read an index in order. */
    Operator sort(Operator rows) {
        return new Spilling(new Sort(rows, order, null, isBound ? wanted : null), new ExternalSort(rows, order), this);
    }
}
