package io.nokv.kv.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Clock;
import io.nokv.base.port.FairMutex;
import io.nokv.control.Fence;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampClient;
import io.nokv.kv.KvOptions;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.layout.FenceKey;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.store.EngineFence;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The one safe point of the cluster. Nodes report their holds to the root's leader, which keeps the safe point below them, below every snapshot and
 * below every lock. Each leader then drops the history of its regions. Thread-safe.
 */
final class GarbageCollection {
    /** A node that has not reported for so long holds nothing back any more. */
    static final long LEASE_NANOS = 10_000_000_000L;

    /** @param floor the node reads nothing below, apart from snapshots */
    private record Report(long node, Timestamp floor) {}

    private record Lease(Timestamp floor, long sinceNanos) {}

    private static final Call<Report, Timestamp> REPORT = new Call<>(26, "report holds",
            new Codec<>((out, report) -> out.u64(report.node).u64(report.floor.value()),
                    in -> new Report(in.u64(), Wire.TIMESTAMP.read(in))),
            Wire.TIMESTAMP);
    private static final Call<Boolean, Timestamp> OLDEST_LOCK = new Call<>(27, "oldest lock", Codec.BOOLEAN,
            Wire.TIMESTAMP);

    /** A hold on this node that keeps the cluster's safe point at {@code safePoint}. */
    record Pin(SafePoint.Hold hold, Timestamp safePoint) {}

    private static final Call<Report, Timestamp> PIN = new Call<>(59, "pin safe point", REPORT.request(),
            Wire.TIMESTAMP);

    /** What the root's leader keeps. */
    private final class Tenure {
        final Fence fence;
        final long sinceNanos = clock.monotonicNanos();
        final Map<Long, Lease> leases = new ConcurrentHashMap<>();
        volatile Timestamp published;

        Tenure(LedRegion root) {
            this.fence = new EngineFence(root.engine(), FenceKey.CLUSTER_SAFE_POINT);
            this.published = new Timestamp(fence.load());
        }
    }

    private final Regions regions;
    private final TimestampClient timestamps;
    private final KvOptions options;
    private final KvNode.Host host;
    private final Clock clock;
    private final SafePoint holds;
    private final Router.Endpoint<Report, Timestamp> report;
    private final StoreQueries.Endpoint<Boolean, Timestamp> oldestLock;
    private final Router.Endpoint<Report, Timestamp> pin;
    /** Held during a report, and during a round that moves the safe point. */
    private final FairMutex reporting;
    private final FairMutex advancing;
    private volatile @Nullable Tenure tenure;
    /** The newest timestamp at the time of the last report; a transaction may have got it and not have its hold yet. */
    private Timestamp reported = Timestamp.ZERO;

    GarbageCollection(Regions regions, StoreQueries stores, TimestampClient timestamps, KvOptions options,
            KvNode.Host host) {
        this.regions = regions;
        this.timestamps = timestamps;
        this.options = options;
        this.host = host;
        this.clock = regions.ports().clock();
        this.holds = SafePoint.inMemory(regions.ports().scheduler());
        this.report = regions.endpoint(REPORT, this::take);
        this.reporting = new FairMutex(regions.ports().scheduler());
        this.advancing = new FairMutex(regions.ports().scheduler());
        this.pin = regions.endpoint(PIN, (root, one) -> holding(advancing, () -> take(root, one)));
        this.oldestLock = stores.endpoint(OLDEST_LOCK,
                (active, _) -> active.stream().map(LedRegion::oldestLock).reduce(Timestamp.MAX, Timestamp::min));
    }

    /** Returns this node's holds, with the safe point as far as it knows it. */
    SafePoint holds() {
        return holds;
    }

    /** Computes the safe point until the returned action runs. */
    Runnable lead(LedRegion root) {
        tenure = new Tenure(root);
        return () -> tenure = null;
    }

    private Timestamp take(LedRegion root, Report one) {
        Tenure now = tenure;
        if (now == null) {
            throw Router.notLeader(root.region().id());
        }
        now.leases.put(one.node, new Lease(one.floor, clock.monotonicNanos()));
        return now.published;
    }

    /** Renews this node's lease and learns the safe point. Of one flow; waits. */
    void report(Patience patience) {
        Timestamp before = reported;
        reported = timestamps.latest();
        holds.advance(holding(reporting, () -> report.call(Bytes.EMPTY, reportOfHolds(before), patience)));
    }

    private Report reportOfHolds(Timestamp ceiling) {
        return new Report(host.id(),
                holds.holds().stream().map(SafePoint.Hold::version).reduce(ceiling, Timestamp::min));
    }

    /** Stops the safe point where it is, until the hold is closed or this node's lease expires. Waits for a round that is in flight. */
    Pin pin(String holder, Patience patience) {
        SafePoint.Hold hold = holds.holdCurrent(holder);
        try {
            return new Pin(hold,
                    holding(reporting, () -> pin.call(Bytes.EMPTY, reportOfHolds(hold.version()), patience)));
        } catch (RuntimeException | Error e) {
            hold.close();
            throw e;
        }
    }

    private static Timestamp holding(FairMutex mutex, Supplier<Timestamp> work) {
        mutex.acquire();
        try {
            return work.get();
        } finally {
            mutex.release();
        }
    }

    Timestamp retained() {
        return Timestamp.min(timestamps.latest(),
                Timestamp.ofMillis(timestamps.lifetimeMillis() - options.retentionMillis()));
    }

    /** Moves the safe point if this node leads the root. Waits. */
    void advance() {
        advancing.acquire();
        try {
            advanceAlone();
        } finally {
            advancing.release();
        }
    }

    private void advanceAlone() {
        Tenure now = tenure;
        if (now == null) {
            return;
        }
        long nanos = clock.monotonicNanos();
        now.leases.values().removeIf(lease -> nanos - lease.sinceNanos > LEASE_NANOS);
        if (nanos - now.sinceNanos <= LEASE_NANOS && !(now.leases.keySet().containsAll(host.members())
                && now.leases.keySet().containsAll(host.gateways()))) {
            return;
        }
        Patience patience = regions.clientPatience();
        timestamps.now(patience);
        // In this order: a snapshot that is being taken has a hold until its row is there.
        Timestamp candidate = now.leases.values().stream().map(Lease::floor).reduce(retained(), Timestamp::min);
        candidate = Timestamp.min(candidate, host.oldestSnapshot());
        // A lock that is written after this belongs to a commit above the candidate, whose record therefore stays.
        for (Timestamp lock : oldestLock.ask(Timestamp.MAX, true, patience).byStore()) {
            candidate = Timestamp.min(candidate, lock.previous());
        }
        if (candidate.isAfter(now.published)) {
            now.fence.save(candidate.value());
            now.published = candidate;
        }
    }

    /** Drops the history of {@code region} that nobody can read any more. Waits. */
    void collect(LedRegion region) {
        region.collectGarbage(holds.get(), retained());
    }
}
