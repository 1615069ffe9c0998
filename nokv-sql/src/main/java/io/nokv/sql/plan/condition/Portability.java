package io.nokv.sql.plan.condition;

import io.nokv.sql.dataset.DatasetFunctions;
import io.nokv.sql.expr.OuterValue;
import io.nokv.sql.plan.rel.SubPlan;
import io.nokv.sql.typing.Computed;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexDynamicParam;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/** Decides which expressions a store can evaluate: those that need only their row, the parameters, and the session's mount, user, zone and time. */
public final class Portability {
    /** The functions that read the namespace with the user's rights, or use the session's random numbers. */
    private static final Set<String> READING = Set.of("PATH_OF", "INODE_OF", "NOKV_INODE_IN", "NOKV_INODE_BESIDE",
            "NOKV_INODE_FOR", "NOKV_CONTENT_OF", "NOKV_VERSION_AT",
            "NOKV_ONLY_MOUNT", "VERSION_OF", "SNAPSHOT_VERSION", "VERSION", "SNAPSHOT_EXPIRY",
            DatasetFunctions.SAMPLED);

    private Portability() {}

    public static boolean isPortable(@Nullable RexNode node) {
        return isPortable(node, _ -> false);
    }

    /** @param isSupplied decides for the call of a subquery whether the store receives its value */
    private static boolean isPortable(@Nullable RexNode node, Predicate<RexCall> isSupplied) {
        return switch (node) {
            case null -> true;
            case RexInputRef _,RexLiteral _ -> true;
            case RexDynamicParam parameter -> !(parameter instanceof OuterValue);
            case RexCall call when call.getOperator() instanceof SubPlan -> isSupplied.test(call);
            case RexCall call -> call.getOperator().isDeterministic()
                    && !(call.getOperator() instanceof Computed computed && computed.readsCatalog())
                    && !READING.contains(call.getOperator().getName())
                    && call.getOperands().stream().allMatch(operand -> isPortable(operand, isSupplied));
            default -> false;
        };
    }

    /** Returns the calls of subqueries whose values a store needs to evaluate some expressions. Returns null if it cannot evaluate them even then. */
    public static @Nullable List<RexCall> neededSubQueries(List<RexNode> nodes) {
        List<RexCall> calls = new ArrayList<>();
        return nodes.stream()
                .allMatch(node -> isPortable(node, call -> SubPlan.isStatementConstant(call) && calls.add(call)))
                        ? calls
                        : null;
    }

    public static boolean arePortable(List<RexNode> nodes) {
        return prefix(nodes) == nodes.size();
    }

    /** Returns how many leading nodes are portable. Conditions keep their order, because an earlier one may guard a later one against an error. */
    public static int prefix(List<RexNode> nodes) {
        int count = 0;
        while (count < nodes.size() && isPortable(nodes.get(count))) {
            count++;
        }
        return count;
    }
}
