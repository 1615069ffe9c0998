package io.nokv.control.schedule;

import io.nokv.control.members.Member;
import java.util.Set;

/**
 * A store as the scheduler sees it. Immutable.
 *
 * @param zone empty if the store shares a failure domain with no other
 * @param hasSpace whether it accepts writes
 * @param capacityBytes of its disk; 0 if unknown
 * @param damaged the regions whose replica on this store has stopped
 */
public record StoreView(long id, Member.State state, String zone, Liveness liveness, boolean hasSpace,
        long capacityBytes, long freeBytes, Set<Long> damaged, IdleCpu cpu) {
    /** How recently a store has sent a heartbeat. */
    public enum Liveness {
        UP,
        /** Is up again after a silence. It is catching up and may fail again, so it gets nothing for balance. */
        RECOVERING,
        /** Has missed heartbeats, or has sent none to this coordinator yet. */
        SILENT,
        /** Has been silent for longer than a restart or an election takes. */
        OUT,
        /** Has been silent for so long that its replicas are restored on other stores. */
        DOWN
    }

    public boolean isUp() {
        return liveness == Liveness.UP || liveness == Liveness.RECOVERING;
    }

    /** Returns whether the store is up and its replica of {@code region} is intact. */
    public boolean serves(long region) {
        return isUp() && !damaged.contains(region);
    }
}
