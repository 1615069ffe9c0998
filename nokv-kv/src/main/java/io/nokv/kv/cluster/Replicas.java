package io.nokv.kv.cluster;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Clock;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.SnapshotReader;
import io.nokv.kv.gc.SafePoints;
import io.nokv.kv.gc.VersionRanges;
import io.nokv.kv.leader.Position;
import io.nokv.kv.replica.RegionFences;
import io.nokv.kv.replica.RegionLayout;
import io.nokv.kv.store.KvStore;
import io.nokv.lsm.Engine;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the replicas of this node, up to the versions that their leaders have reported as resolved. Thread-safe. */
final class Replicas {
    /** Statements do not wait for a replica during this time after it has missed a deadline. */
    private static final long LAGGING_NANOS = 100_000_000L;

    private static final int CACHED_SETS = 16;

    /**
     * @param version of the region's range
     * @param dueNanos the time until which it is worth waiting for the replica to reach the position
     */
    private record Known(long version, Position position, long dueNanos) {}

    /** The last position that the replica has reached, and a newer one that it may not have reached yet. */
    private record Positions(@Nullable Known reached, Known reported) {}

    private final Engine engine;
    private final Supplier<@Nullable RaftStore> store;
    private final LongSupplier lifetimeMillis;
    private final Scheduler scheduler;
    private final Clock clock;
    private final DeletedRuns deletedRuns;
    /** The last index that this node has sent to the followers of each region for a reader. */
    private final Map<Long, Long> toldIndexes = new ConcurrentHashMap<>();
    /** The time at which each replica last missed a deadline. */
    private final Map<Long, Long> laggedNanos = new ConcurrentHashMap<>();
    private final Map<Long, Positions> positions = new ConcurrentHashMap<>();
    /** The kept versions of the replicas by digest, so that a read of a snapshot does not decode them. Most replicas have the same ones. */
    private final Map<Long, VersionRanges> keptSets = new ConcurrentHashMap<>();

    /** @param store null while the node hosts no replicas */
    Replicas(Engine engine, Supplier<@Nullable RaftStore> store, LongSupplier lifetimeMillis, Ports ports) {
        this.engine = engine;
        this.store = store;
        this.lifetimeMillis = lifetimeMillis;
        this.scheduler = ports.scheduler();
        this.clock = ports.clock();
        this.deletedRuns = new DeletedRuns(clock);
    }

    /** Returns the status of this node's replica if it serves, and has the range of {@code region}. */
    private @Nullable RegionStatus serving(RegionDescriptor region) {
        RaftStore hosted = store.get();
        RegionStatus status = hosted == null ? null : hosted.status(region.id());
        return status != null && status.state() == RegionStatus.State.SERVING && status.region() != null
                && status.region().epoch().version() == region.epoch().version() ? status : null;
    }

    boolean has(RegionDescriptor region) {
        return serving(region) != null;
    }

    /** Notes what the leader of {@code region} has reported. */
    void learn(RegionDescriptor region, Position position) {
        learn(region, position, 0);
    }

    /** @param waitNanos how long {@link #awaitReported} may wait; 0 unless the leader has also sent its commit index */
    void learn(RegionDescriptor region, Position position, long waitNanos) {
        RegionStatus status = serving(region);
        if (status == null) {
            return;
        }
        Known news = new Known(region.epoch().version(), position, clock.monotonicNanos() + waitNanos);
        positions.merge(region.id(), new Positions(null, news), (old, fresh) -> {
            if (old.reported.version != news.version) {
                return fresh;
            }
            return position.resolved().isAfter(old.reported.position.resolved())
                    || (waitNanos > 0 && position.equals(old.reported.position))
                            ? new Positions(
                                    old.reported.position.index() <= status.applied() ? old.reported : old.reached,
                                    news)
                            : old;
        });
    }

    void forget(long region) {
        positions.remove(region);
        laggedNanos.remove(region);
        toldIndexes.remove(region);
    }

    DeletedRuns deletedRuns() {
        return deletedRuns;
    }

    /** Returns whether the leader has reported a position for {@code at}, which the replica may not have reached yet. */
    boolean isReported(RegionDescriptor region, Timestamp at) {
        Positions known = positions.get(region.id());
        return known != null && known.reported.version == region.epoch().version()
                && !at.isAfter(known.reported.position.resolved());
    }

    /** Waits briefly until the replica has everything up to {@code at}, if the leader has reported a position for that version. */
    void awaitReported(RegionDescriptor region, Timestamp at) {
        Positions known = positions.get(region.id());
        if (known == null || at.isAfter(known.reported.position.resolved())) {
            return;
        }
        long now = clock.monotonicNanos();
        Long lagged = laggedNanos.get(region.id());
        RegionStatus status = serving(region);
        if (status != null && known.reported.dueNanos - now > 0 && !covers(known.reached, status, at)
                && (lagged == null || now - lagged > LAGGING_NANOS)
                && await(region, known.reported.position.index(), known.reported.dueNanos - now) == null) {
            laggedNanos.put(region.id(), now);
        }
    }

    /** Returns a reader of the replica if that is known to have everything up to {@code at}. Its reads are OVERLOADED once the replica is gone. */
    @Nullable
    SnapshotReader resolvedReader(RegionDescriptor region, Timestamp at) {
        Positions known = positions.get(region.id());
        if (known == null || at.isAfter(known.reported.position.resolved())) {
            return null;
        }
        RegionStatus status = serving(region);
        return status != null && (covers(known.reported, status, at) || covers(known.reached, status, at))
                ? reader(region, status, at)
                : null;
    }

    private static boolean covers(@Nullable Known known, RegionStatus status, Timestamp at) {
        return known != null && known.version == status.region().epoch().version()
                && known.position.index() <= status.applied() && !at.isAfter(known.position.resolved());
    }

    /** Waits until the replica has applied the log up to {@code index}, and returns its reader. Null if it stays behind or is not here. */
    @Nullable
    SnapshotReader awaitReader(RegionDescriptor region, long index, Timestamp at, long timeoutNanos) {
        RegionStatus status = await(region, index, timeoutNanos);
        return status == null ? null : reader(region, status, at);
    }

    /** Like {@link #awaitReader}, but returns the replica's status. */
    @Nullable
    RegionStatus await(RegionDescriptor region, long index, long timeoutNanos) {
        RaftStore hosted = store.get();
        RegionStatus status = serving(region);
        if (hosted != null && status != null && status.applied() < index && timeoutNanos > 0
                && hosted.acceptsEntries()) {
            Promise<Boolean> applied = hosted.awaitApplied(region.id(), index);
            boolean isThere = Patience.await(scheduler, applied, timeoutNanos) && applied.await();
            applied.complete(false);
            return isThere ? serving(region) : null;
        }
        return status != null && status.applied() >= index ? status : null;
    }

    /** Makes the followers of a region that this node leads apply what is committed without delay. */
    void tellCommit(long region) {
        RaftStore hosted = store.get();
        if (hosted != null) {
            hosted.tellCommit(region);
        }
    }

    /** Works like {@link #tellCommit(long)} once for each index, so that reads of an unchanged region do not wake its Raft loop. */
    void tellCommit(long region, Position position) {
        Long before = toldIndexes.put(region, position.index());
        if (before == null || before != position.index()) {
            tellCommit(region);
        }
    }

    /** Returns the state that a read at {@code at} is checked against. It lacks the kept versions if that read does not need them. */
    private SafePoints safePoints(RegionLayout layout, Timestamp at) {
        SafePoints recent = RegionFences.safePoints(engine, layout, _ -> VersionRanges.NONE);
        if (!at.isBefore(recent.least())) {
            return recent;
        }
        AtomicBoolean missed = new AtomicBoolean();
        SafePoints all = RegionFences.safePoints(engine, layout, digest -> {
            VersionRanges cached = keptSets.get(digest);
            missed.set(cached == null);
            return cached;
        });
        if (missed.get()) {
            if (keptSets.size() >= CACHED_SETS) {
                keptSets.clear();
            }
            keptSets.put(all.readable().kept().digest(), all.readable().kept());
        }
        return all;
    }

    private SnapshotReader reader(RegionDescriptor region, RegionStatus before, Timestamp at) {
        RegionLayout layout = new RegionLayout(region.range());
        return new SnapshotReader(new KvStore(engine, engine, deletedRuns.observer(), () -> {
            SafePoints safePoints = safePoints(layout, at);
            RegionStatus now = serving(region);
            if (now == null || now.peerId() != before.peerId()) {
                throw new NokvException(FailureCode.OVERLOADED,
                        "this node stopped serving its replica of region " + region.id()
                                + " during the read; try again");
            }
            return safePoints;
        }, lifetimeMillis), at);
    }
}
