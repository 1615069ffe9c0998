package io.nokv.control.node;

import io.nokv.base.port.Clock;
import io.nokv.control.heartbeat.RegionLoad;
import io.nokv.control.regions.Boundary;
import io.nokv.control.schedule.RegionView;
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
    /** A rate is the lowest of this many samples, so that a burst makes no region hot. */
    private static final int RATE_SAMPLES = 10;
    /** The size of a region that changes is measured at most once in this many rounds. */
    private static final int BUSY_ROUNDS = 4;
    /** The same for an idle region, whose size changes only through compaction. */
    private static final int IDLE_ROUNDS = 120;
    /** Measuring takes at most about one part in this many of the time. */
    private static final int TIME_SHARE = 200;
    /** Limits that delay, because a measurement also takes long when the process was paused. */
    private static final long MAX_DELAY_NANOS = 10_000_000_000L;
    private static final int PRECISION = 16;

    /** The recent rates of one counter. */
    private static final class Rate {
        private final int[] rates = new int[RATE_SAMPLES];
        private long samples;
        private long total;

        /** Returns the sustained rate, or -1 while there are too few samples. */
        long sample(long newTotal, long nanos) {
            if (samples > 0) {
                rates[(int) (samples % RATE_SAMPLES)] = (int) Math
                        .rint((double) Math.max(0, newTotal - total) * 1e9 / (double) Math.max(1, nanos));
            }
            total = newTotal;
            return ++samples > RATE_SAMPLES ? Arrays.stream(rates).min().orElse(0) : -1;
        }

        boolean isIdle() {
            return samples > RATE_SAMPLES && Arrays.stream(rates).allMatch(rate -> rate == 0);
        }
    }

    private final long term;
    private final long version;
    private final Rate commits = new Rate();
    private final Rate reads = new Rate();
    private long sampledAtNanos;
    private long measuredApplied;
    private long measuredInRound;
    private long measuredLimit = -1;
    private long nextMeasureNanos;
    private volatile RegionLoad load = RegionLoad.UNKNOWN;

    RegionMeter(RegionStatus status) {
        this.term = status.term();
        this.version = status.region().epoch().version();
    }

    /** Returns whether the region still has the leadership and range that this measures. */
    boolean measures(RegionStatus status) {
        return status.isLeader() && status.term() == term && status.region().epoch().version() == version;
    }

    RegionLoad load() {
        return load;
    }

    /** Returns whether further samples change nothing until the region is used again. */
    boolean isIdle(RegionStatus status) {
        return commits.isIdle() && reads.isIdle() && status.applied() == measuredApplied;
    }

    /** Returns whether the size of an idle region is due to be measured again. */
    boolean isStale(long round) {
        return round - measuredInRound >= IDLE_ROUNDS;
    }

    /** @param round counts the sampling rounds of the store, including those that skip this region */
    void sample(RegionStatus status, long round, LocalRegions regions, Scheduling scheduling, Clock clock) {
        RegionDescriptor region = status.region();
        long now = clock.monotonicNanos();
        long commitRate = commits.sample(regions.commits(region.id()), now - sampledAtNanos);
        long readRate = reads.sample(regions.reads(region.id()), now - sampledAtNanos);
        sampledAtNanos = now;
        long rate = RegionView.load(commitRate, readRate);
        boolean byReads = rate > commitRate;
        // The sampled keys are analysed only now and then, so that the result stays the same while an operator runs.
        boolean isDue = round % RATE_SAMPLES == 0;
        Boundary loadSplit = null;
        if (scheduling.splitAbove() > 0 && rate > scheduling.splitAbove()) {
            loadSplit = load.loadSplit() == null || isDue ? regions.loadSplit(region.id(), byReads) : load.loadSplit();
        }
        Boundary hotDirectory = null;
        if (rate > 0) {
            hotDirectory = isDue || RegionView.load(load.commitsPerSecond(), load.readsPerSecond()) <= 0
                    ? regions.hotDirectory(region.id(), byReads)
                    : load.hotDirectory();
        }
        long bytes = load.bytes();
        Boundary sizeSplit = load.sizeSplit();
        long interval = status.applied() == measuredApplied ? IDLE_ROUNDS : BUSY_ROUNDS;
        if (measuredLimit != scheduling.splitBytes()
                || (round - measuredInRound >= interval && now - nextMeasureNanos >= 0)) {
            long measured = regions.bytes(region);
            sizeSplit = sizeSplit(region, measured, regions, scheduling);
            bytes = smoothed(bytes, measured);
            measuredApplied = status.applied();
            measuredInRound = round;
            measuredLimit = scheduling.splitBytes();
            nextMeasureNanos = now + Math.min(MAX_DELAY_NANOS, TIME_SHARE * (clock.monotonicNanos() - now));
        }
        load = new RegionLoad(bytes, smoothed(load.commitsPerSecond(), commitRate),
                smoothed(load.readsPerSecond(), readRate), sizeSplit, loadSplit, hotDirectory);
    }

    private static @Nullable Boundary sizeSplit(RegionDescriptor region, long bytes, LocalRegions regions,
            Scheduling scheduling) {
        return scheduling.splitBytes() > 0 && bytes > scheduling.splitBytes()
                ? regions.sizeSplit(region, bytes > scheduling.directorySplitBytes())
                : null;
    }

    private static long smoothed(long before, long now) {
        return before >= 0 && Math.abs(now - before) <= before / PRECISION ? before : now;
    }
}
