package io.nokv.sql.plan.rel;

import java.util.Set;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.sql.type.SqlTypeName;

/** Properties of aggregate calls that several phases of the planner need. */
public final class AggregateCalls {
    private AggregateCalls() {}

    /** Returns whether the result is independent of the order of the rows. Sums of approximate numbers are not. */
    public static boolean isMergeable(AggregateCall call) {
        return switch (call.getAggregation().getKind()) {
            case COUNT, MIN, MAX, BIT_AND, BIT_OR, BIT_XOR -> true;
            case AVG, STDDEV_POP, STDDEV_SAMP, VAR_POP, VAR_SAMP ->
                call.getType().getSqlTypeName() == SqlTypeName.DECIMAL;
            case SUM, SUM0 -> SqlTypeName.EXACT_TYPES.contains(call.getType().getSqlTypeName());
            default -> Set.of("EVERY", "BOOL_AND", "SOME", "BOOL_OR").contains(call.getAggregation().getName());
        };
    }
}
