package io.nokv.control.route;

import io.nokv.base.error.NokvException;
import io.nokv.base.error.RegionUnavailable;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.control.rpc.Patience;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/**
 * Detects the regions that have lost their majority, from the cached routes and the coordinator's list of unreachable nodes. The result is a hint:
 * it only ends the retries of a call that has already failed, so a wrong one cannot stop a region that works. Thread-safe.
 */
public final class RegionOutages {
    /** A call retries at least this long, because the list of unreachable nodes lags behind a node that has just returned. */
    private static final long GRACE_NANOS = 1_000_000_000L;
    private static final long NAMING_NANOS = 500_000_000L;
    private static final long NAME_LIFETIME_NANOS = 10_000_000_000L;

    /** @param start empty if it is unknown */
    private record Name(Promise<String> start, long sinceNanos) {}

    private final LongPredicate isUnreachable;
    private final LongUnaryOperator silentNanos;
    private final Ports ports;
    /** By region id. Guarded by the monitor. */
    private final Map<Long, Name> names = new HashMap<>();
    private volatile Function<byte[], String> namer = _ -> "";

    /**
     * @param isUnreachable tests a node id without waiting
     * @param silentNanos returns how long an unreachable node has been so
     */
    public RegionOutages(LongPredicate isUnreachable, LongUnaryOperator silentNanos, Ports ports) {
        this.silentNanos = silentNanos;
        this.isUnreachable = isUnreachable;
        this.ports = ports;
    }

    /** Makes errors name the first key of a region with {@code by}, which may wait, and returns an empty string if it has no name. */
    public void nameWith(Function<byte[], String> by) {
        namer = by;
    }

    /** Returns whether the coordinator misses the heartbeats of a node. */
    public boolean isUnreachable(long node) {
        return isUnreachable.test(node);
    }

    /** Returns whether a data region has no majority. The root is never reported, because the coordinator runs only while it has one. */
    public boolean isLost(RegionDescriptor region) {
        return region.range().from().length > 0 && !region.hasMajority(isUnreachable.negate());
    }

    /** Returns whether a call should stop waiting for {@code region}. */
    public boolean isHopeless(RegionDescriptor region, Patience patience) {
        return isLost(region) && (patience.waitedNanos() >= GRACE_NANOS || patience.leftNanos() <= 0);
    }

    /**
     * Checks a region after a call to it has failed.
     *
     * @throws RegionUnavailable if a retry is {@linkplain #isHopeless hopeless}
     */
    public void check(RegionDescriptor region, Patience patience) {
        if (!isLost(region)) {
            return;
        }
        // The lookup runs during the grace period.
        Promise<String> start = startOf(region);
        if (isHopeless(region, patience)) {
            String name = patience.await(start, NAMING_NANOS) ? start.await() : "";
            if (!isLost(region)) {
                // Nodes that were only slow have returned during the wait.
                return;
            }
            List<Long> missing = region.peers().stream().filter(peer -> peer.role() != Peer.Role.LEARNER)
                    .map(Peer::storeId).filter(isUnreachable::test).sorted().toList();
            throw RegionUnavailable.of(region.id() + (name.isEmpty() ? "" : " (from " + name + ")"), missing,
                    missing.stream().mapToLong(silentNanos::applyAsLong).min().orElse(0));
        }
    }

    private Promise<String> startOf(RegionDescriptor region) {
        long now = ports.clock().monotonicNanos();
        Promise<String> start;
        synchronized (this) {
            Name cached = names.get(region.id());
            if (cached != null && now - cached.sinceNanos < NAME_LIFETIME_NANOS) {
                return cached.start;
            }
            names.values().removeIf(name -> now - name.sinceNanos >= NAME_LIFETIME_NANOS);
            start = ports.scheduler().promise();
            names.put(region.id(), new Name(start, now));
        }
        ports.scheduler().execute("region-name", () -> {
            try {
                start.complete(namer.apply(region.range().from()));
            } catch (NokvException _) {
                // The error then has the region's id only.
            } finally {
                start.complete("");
            }
        });
        return start;
    }
}
