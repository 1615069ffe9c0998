package io.nokv.kv.cluster;

import io.nokv.base.port.Clock;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.leader.RegionActivity;
import io.nokv.kv.replica.ReplicatedEngine;
import java.util.ArrayList;
import java.util.List;

/** The check of whether the writes that a node leads fall behind, because its own disk, its network or its followers are saturated. One task calls it. */
final class ReplicationLag {

    private static final long MAX_NANOS = 500_000_000L;

    /** The last write of a region that was in flight at {@link #markedNanos}. */
    private record Mark(ReplicatedEngine engine, long sequence) {}

    private final RegionActivity activity;
    private final Clock clock;
    private final List<Mark> marks = new ArrayList<>();
    private long markedNanos;

    ReplicationLag(RegionActivity activity, Clock clock) {
        this.activity = activity;
        this.clock = clock;
    }

    /** Returns whether a write has been in flight for too long. */
    boolean isHigh() {
        long nowNanos = clock.monotonicNanos();
        marks.removeIf(mark -> mark.engine.isEnded() || mark.engine.durableSequence() >= mark.sequence);
        if (marks.isEmpty()) {
            markedNanos = nowNanos;
            for (LedRegion region : activity.active()) {
                marks.add(new Mark(region.engine(), region.engine().visibleSequence()));
            }
        }
        return nowNanos - markedNanos > MAX_NANOS;
    }
}
