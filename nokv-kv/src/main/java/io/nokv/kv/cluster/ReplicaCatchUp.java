package io.nokv.kv.cluster;

import io.nokv.base.port.Scheduler;
import io.nokv.control.route.Route;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Parallel;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.SnapshotReader;
import io.nokv.kv.replica.CompleteVersion;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Brings all replicas of this node up to one version. After the first round, leaders report only the regions that were written since the previous one.
 * Thread-safe.
 */
final class ReplicaCatchUp {
    private static final long REPLICA_NANOS = 1_000_000_000L;

    /** A replica of this range that has applied the log up to {@code index} has everything up to the version of the round. */
    private record Mark(long region, long rangeVersion, long index) {
        Mark later(Mark other) {
            return other.index > index ? other : this;
        }
    }

    /**
     * The result of a round. Later rounds with the same plan raise the marks in place.
     *
     * @param storeRevision at which the local replicas were last compared with all marks
     * @param held the regions of which this node had a replica then
     * @param ranges their keys, joined
     */
    private record Round(Timestamp version, StoreQueries.@Nullable Plan plan, Map<Long, Mark> marks, long storeRevision,
            Set<Long> held, List<KeyRange> ranges) {
        boolean isWhole() {
            return ranges.equals(List.of(KeyRange.ALL));
        }
    }

    private static final Round NONE = new Round(Timestamp.ZERO, null, Map.of(), -1, Set.of(), List.of());
    private static final Call<Timestamp, List<Mark>> MARKS = new Call<>(48, "catch up", Wire.TIMESTAMP,
            new Codec<Mark>((out, mark) -> out.varint(mark.region).varint(mark.rangeVersion).varint(mark.index),
                    in -> new Mark(in.varint(), in.varint(), in.varint())).list());

    private final Supplier<@Nullable RaftStore> store;
    private final Replicas replicas;
    private final StoreQueries.Endpoint<Timestamp, List<Mark>> marks;
    /** Changed under the monitor. */
    private volatile Round last = NONE;

    /** @param store null while the node hosts no replicas */
    ReplicaCatchUp(Supplier<@Nullable RaftStore> store, Replicas replicas, StoreQueries stores, LockResolver resolver,
            Scheduler scheduler) {
        this.store = store;
        this.replicas = replicas;
        this.marks = stores.endpoint(MARKS, (written, at) -> Parallel.map(scheduler, written, region -> {
            region.complete(region.keys(), at, resolver.forReader(region, at));
            long index = region.position().index();
            replicas.tellCommit(region.region().id());
            return new Mark(region.region().id(), region.region().epoch().version(), index);
        }));
    }

    /** Returns a reader of the local replica if a round has shown that it has everything up to {@code at}; otherwise null. */
    @Nullable
    SnapshotReader reader(RegionDescriptor region, Timestamp at) {
        Round round = last;
        Mark mark = at.isAfter(round.version) ? null : round.marks.get(region.id());
        return mark == null || mark.rangeVersion != region.epoch().version()
                ? null
                : replicas.awaitReader(region, mark.index, at, 0);
    }

    /**
     * Waits until the local replicas have everything up to {@code version}, which the root has issued.
     *
     * @param needsAll whether this node must have a replica of every region
     * @return the keys of those replicas
     * @throws NokvException OVERLOADED if a replica stays behind or is missing, or a region has no leader
     */
    List<KeyRange> run(Timestamp version, boolean needsAll, Patience patience) {
        RaftStore hosted = store.get();
        if (hosted == null && !needsAll) {
            return List.of();
        }
        while (true) {
            Round next = hosted == null ? null : attempt(hosted, version, needsAll, patience);
            if (next != null) {
                synchronized (this) {
                    last = last.version.isAfter(next.version) ? last : next;
                }
                return next.ranges;
            }
            if (patience.isOver()) {
                throw patience.failure("cannot read yet: "
                        + "the replicas of this node have not caught up with version " + version.value()
                        + "; try again, or use another node");
            }
            patience.pause();
        }
    }

    /** Returns null if a replica is behind or missing. */
    private @Nullable Round attempt(RaftStore hosted, Timestamp version, boolean needsAll, Patience patience) {
        Round before = last;
        long storeRevision = hosted.revision();
        StoreQueries.Answers<List<Mark>> answers = marks.ask(before.version, version, patience);
        List<Mark> reported = answers.byStore().stream().flatMap(List::stream).toList();
        boolean isSamePlan = before.plan != null && before.plan.revision() == answers.plan().revision();
        if (isSamePlan && storeRevision == before.storeRevision && (before.isWhole() || !needsAll)) {
            if (await(hosted, reported, before.held::contains, patience) == null) {
                return null;
            }
            reported.forEach(mark -> before.marks.merge(mark.region, mark, Mark::later));
            return new Round(version, before.plan, before.marks, storeRevision, before.held, before.ranges);
        }
        Map<Long, Mark> all = new ConcurrentHashMap<>();
        reported.forEach(mark -> all.put(mark.region, mark));
        List<Mark> ordered = new ArrayList<>();
        for (StoreQueries.Share share : answers.plan().shares()) {
            for (Route route : share.routes()) {
                Mark mark = all.computeIfAbsent(route.region().id(), before.marks::get);
                if (mark == null || mark.rangeVersion != route.region().epoch().version()) {
                    // The next attempt requests the marks of all regions.
                    synchronized (this) {
                        last = NONE;
                    }
                    return null;
                }
                ordered.add(mark);
            }
        }
        List<RegionDescriptor> held = await(hosted, ordered, _ -> needsAll, patience);
        return held == null
                ? null
                : new Round(version, answers.plan(), all, storeRevision,
                        held.stream().map(RegionDescriptor::id).collect(Collectors.toSet()),
                        CompleteVersion.join(held.stream().map(RegionDescriptor::range).toList()));
    }

    /** Returns the replicas that have reached their marks; null if one is behind, or if a required one is missing. */
    private @Nullable List<RegionDescriptor> await(RaftStore hosted, List<Mark> wanted, LongPredicate isRequired,
            Patience patience) {
        List<RegionDescriptor> reached = new ArrayList<>();
        for (Mark mark : wanted) {
            RegionDescriptor region = replicaOf(hosted, mark);
            if (region == null
                    ? isRequired.test(mark.region)
                    : replicas.await(region, mark.index, Math.min(REPLICA_NANOS, patience.leftNanos())) == null) {
                return null;
            }
            if (region != null) {
                reached.add(region);
            }
        }
        return reached;
    }

    /** Returns the local replica that serves the range of {@code mark}, or null. */
    private static @Nullable RegionDescriptor replicaOf(RaftStore hosted, Mark mark) {
        RegionStatus status = hosted.status(mark.region);
        return status != null && status.state() == RegionStatus.State.SERVING && status.region() != null
                && status.region().epoch().version() == mark.rangeVersion ? status.region() : null;
    }
}
