package io.nokv.sql.plan.rel;

import io.nokv.sql.expr.OuterValue;
import io.nokv.sql.parse.FunctionEffects;
import io.nokv.sql.parse.FunctionOperator;
import io.nokv.sql.typing.Effect;
import io.nokv.sql.typing.VolatileCall;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlOperator;
import org.jspecify.annotations.Nullable;

/** The search for calls of functions with effects. Those with {@link Effect#POSTGRES_PLACEMENT} do not count, unless a method says so. */
public final class Effects {
    private Effects() {}

    /** Returns the name of a function with an effect in a query or its subqueries, or null if there is none. It skips independent WITH queries. */
    public static @Nullable String firstIn(RelNode query) {
        return first(query, _ -> true);
    }

    /** Returns whether the expressions of a node have an effect, whatever its inputs have. */
    public static boolean inExpressionsOf(RelNode node) {
        return first(node, node::equals) != null;
    }

    public static boolean in(RexNode expression) {
        return expression instanceof RexCall call
                && (effectOf(call) != null || call.getOperands().stream().anyMatch(Effects::in));
    }

    /** Returns whether an expression repeats an effect for each row. A call with constant arguments runs once, unless it is volatile. */
    public static boolean repeatsIn(RexNode expression) {
        if (!(expression instanceof RexCall call)) {
            return false;
        }
        int compared = call.getOperator() instanceof SubPlan plan ? plan.compared() : 0;
        return (effectOf(call) != null && (!call.getOperator().isDeterministic() || call.getOperands().stream()
                .skip(compared).anyMatch(each -> RexUtil.containsInputRef(each) || OuterValue.isIn(each))))
                || call.getOperands().stream().anyMatch(Effects::repeatsIn);
    }

    /** Returns whether the expressions of a node repeat an effect for each row. */
    public static boolean repeatsInExpressionsOf(RelNode node) {
        List<RexNode> all = new ArrayList<>();
        Volatility.walk(node, node::equals, all::add);
        return all.stream().anyMatch(Effects::repeatsIn);
    }

    /** Returns whether a query calls a function that has {@link Effect#POSTGRES_PLACEMENT}. */
    public static boolean hasPostgresPlacement(RelNode query) {
        AtomicBoolean found = new AtomicBoolean();
        Volatility.walk(query, _ -> !found.get(),
                node -> found.compareAndSet(false,
                        node instanceof RexCall call && call.getOperator() instanceof VolatileCall own
                                && FunctionEffects.has(own.functionName(), Effect.POSTGRES_PLACEMENT)));
        return found.get();
    }

    private static @Nullable String first(RelNode query, Predicate<RelNode> enters) {
        List<String> found = new ArrayList<>();
        Volatility.walk(query, rel -> found.isEmpty() && enters.test(rel)
                && !(rel instanceof WithQuery with && with.item().isIndependent()), node -> {
                    String name = node instanceof RexCall call ? effectOf(call) : null;
                    if (name != null) {
                        found.add(name);
                    }
                });
        return found.isEmpty() ? null : found.getFirst();
    }

    private static @Nullable String effectOf(RexCall call) {
        return switch (call.getOperator()) {
            case SubPlan plan -> plan.effect();
            case FunctionOperator table -> table.function().hasEffect() ? table.getName() : null;
            case VolatileCall own -> ifEffect(own.functionName());
            case SqlOperator other -> other.isDynamicFunction() ? ifEffect(other.getName()) : null;
        };
    }

    private static @Nullable String ifEffect(String name) {
        return FunctionEffects.has(name, Effect.CHANGE) && !FunctionEffects.has(name, Effect.POSTGRES_PLACEMENT)
                ? name
                : null;
    }
}
