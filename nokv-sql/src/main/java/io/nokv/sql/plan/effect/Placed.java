package io.nokv.sql.plan.effect;

import org.apache.calcite.rel.RelNode;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * A query whose calls have been placed, with the facts that decide what may consume it.
 *
 * @param results the fields that a later condition may read. Each depends on the results of all calls that have input rows
 * @param hasInput whether other rows decide if a call is made
 */
record Placed(RelNode rel, ImmutableBitSet results, boolean hasInput, Timing timing) {
    /** The relation between the calls and the returned rows. The later constants allow less. */
    enum Timing {
        /** Each returned row needs all calls, so a limit hides none. */
        ONCE,
        /** A call is made only when the next row needs it, so a consumer may stop early, but not skip rows. */
        ON_DEMAND,
        /** Calls are made for rows that a consumer may never request. */
        AHEAD;

        Timing and(Timing other) {
            return compareTo(other) >= 0 ? this : other;
        }

        /** Returns the timing behind an operator that reads ahead. */
        Timing buffered() {
            return this == ONCE ? ONCE : AHEAD;
        }
    }

    Placed {
        results = hasInput ? results : ImmutableBitSet.range(rel.getRowType().getFieldCount());
        timing = hasInput ? timing : Timing.ONCE;
    }

    /** Returns a query that is run as a whole, like a single call. */
    static Placed whole(RelNode rel) {
        return new Placed(rel, ImmutableBitSet.of(), false, Timing.ONCE);
    }
}
