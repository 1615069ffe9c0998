package io.nokv.control.node;

import io.nokv.base.port.Clock;
import io.nokv.control.heartbeat.RegionLoad;
import io.nokv.control.regions.Boundary;
import io.nokv.control.schedule.Scheduling;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.RegionStatus;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Measures the size and load of one region during one leadership. Small differences do not change the result, so an idle or steady region adds nothing
 * to a heartbeat. One task samples; any thread reads.
 */
final class RegionMeter {
    /** The rate is the lowest of this many samples, so that a burst makes no region hot. */
    private static final int RATE_SAMPLES = 10;
    /** The size of a region that changes is measured at most once in this many samples. */
    private static final int BUSY_SAMPLES = 4;
    /** The same for an idle region, whose size changes only through compaction. */
    private static final int IDLE_SAMPLES = 120;
    /** Measuring takes at most about one part in this many of the time. */
    private static final int TIME_SHARE = 200;
    /** Limits that delay, because a measurement also takes long when the process was paused. */
    private static final long MAX_DELAY_NANOS = 10_000_000_000L;
    private static final int PRECISION = 16;

    private final long term;
    private final long version;
    private final long[] rates = new long[RATE_SAMPLES];
    private long samples;
    private long commits;
    private long sampledAtNanos;
    private long measuredApplied;
    private long measuredAtSample;
    private long measuredLimit = -1;
    private long nextMeasureNanos;
    private volatile RegionLoad load = RegionLoad.UNKNOWN;

    RegionMeter(RegionStatus status) {
        this.term = status.term();
        this.version = status.region().epoch().version();
    }

    /** Returns whether the region still has the leadership and range that this measures. */
    boolean measures(RegionStatus status) {
        return status.term() == term && status.region().epoch().version() == version;
    }

    RegionLoad load() {
        return load;
    }

    void sample(RegionStatus status, LocalRegions regions, Scheduling scheduling, Clock clock) {
        RegionDescriptor region = status.region();
        long now = clock.monotonicNanos();
        long rate = rate(regions.commits(region.id()), now);
        Boundary loadSplit = null;
        if (scheduling.splitAbove() > 0 && rate > scheduling.splitAbove()) {
            loadSplit = load.loadSplit() != null ? load.loadSplit() : regions.loadSplit(region);
        }
        long bytes = load.bytes();
        Boundary sizeSplit = load.sizeSplit();
        long interval = status.applied() == measuredApplied ? IDLE_SAMPLES : BUSY_SAMPLES;
        if (measuredLimit != scheduling.splitBytes()
                || (samples - measuredAtSample >= interval && now - nextMeasureNanos >= 0)) {
            long measured = regions.bytes(region);
            sizeSplit = sizeSplit(region, measured, regions, scheduling);
            bytes = smoothed(bytes, measured);
            measuredApplied = status.applied();
            measuredAtSample = samples;
            measuredLimit = scheduling.splitBytes();
            nextMeasureNanos = now + Math.min(MAX_DELAY_NANOS, TIME_SHARE * (clock.monotonicNanos() - now));
        }
        load = new RegionLoad(bytes, smoothed(load.commitsPerSecond(), rate), sizeSplit, loadSplit);
    }

    private static @Nullable Boundary sizeSplit(RegionDescriptor region, long bytes, LocalRegions regions,
            Scheduling scheduling) {
        return scheduling.splitBytes() > 0 && bytes > scheduling.splitBytes()
                ? regions.sizeSplit(region, bytes > scheduling.directorySplitBytes())
                : null;
    }

    /** Returns the sustained commit rate, or -1 while there are too few samples. */
    private long rate(long total, long now) {
        if (samples > 0) {
            rates[(int) (samples % RATE_SAMPLES)] = Math
                    .round(Math.max(0, total - commits) * 1e9 / (double) Math.max(1, now - sampledAtNanos));
        }
        commits = total;
        sampledAtNanos = now;
        return ++samples > RATE_SAMPLES ? Arrays.stream(rates).min().orElse(0) : -1;
    }

    private static long smoothed(long before, long now) {
        return before >= 0 && Math.abs(now - before) <= before / PRECISION ? before : now;
    }
}
