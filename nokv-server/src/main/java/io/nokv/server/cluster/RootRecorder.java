package io.nokv.server.cluster;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.control.root.Fact;
import io.nokv.control.root.Fact.Kind;
import io.nokv.control.root.RootLog;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.runtime.ClusterTxnRunner;
import io.nokv.fsmeta.runtime.MountFacts;
import io.nokv.fsmeta.runtime.MountRegions;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.members.Member;
import io.nokv.kv.members.MemberList;
import io.nokv.kv.members.Scheduling;
import io.nokv.kv.replica.ReplicatedEngine;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * Keeps the root log in step with the cluster while this node leads the first region. Nodes and leaders are observed apart from regions and
 * mounts, because those need a leader in every region. Thread-safe.
 */
final class RootRecorder implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(RootRecorder.class.getName());
    private static final long PERIOD_NANOS = 500_000_000L;
    private static final long OUTAGE_NANOS = 10_000_000_000L;
    /** Reading very many mounts or snapshots takes about one part in so many of the time. */
    private static final int TIME_SHARE = 50;
    private static final long LONGEST_PAUSE_NANOS = 10_000_000_000L;

    private final ReplicatedEngine kv;
    private final RaftStore store;
    private final NodeRegions regions;
    private final Ports ports;
    /** Guarded by this. */
    private final RootLog log;
    /** The sum of the applied indexes when the log last had all that is here. Of the thread for mounts alone, as the next three. */
    private long observedIndexes = -1;
    private long readNanos;
    private volatile boolean closed;

    /** @param kv of this leadership of the first region */
    RootRecorder(ReplicatedEngine kv, RaftStore store, NodeRegions regions, Ports ports) {
        this.kv = kv;
        this.store = store;
        this.regions = regions;
        this.ports = ports;
        this.log = new RootLog(kv, RootLog.RETAINED_EVENTS);
    }

    void start() {
        ports.scheduler().execute("root-nodes", () -> {
            while (!closed) {
                recordMembers();
                attempt(this::recordLiveness);
                ports.scheduler().pause(PERIOD_NANOS);
            }
        });
        ports.scheduler().execute("root-mounts", () -> {
            while (!closed) {
                attempt(this::observeRegionsAndMounts);
                ports.scheduler().pause(Math.clamp(TIME_SHARE * readNanos, PERIOD_NANOS, LONGEST_PAUSE_NANOS));
            }
        });
    }

    private void attempt(Runnable step) {
        try {
            step.run();
        } catch (NokvException | NamespaceException e) {
            // A region has no leader, or this node leads no more: a later observation has the same difference.
            LOG.log(System.Logger.Level.DEBUG, "root events are not recorded now", e);
        }
    }

    private synchronized void record(Set<Kind> kinds, List<Fact> facts) {
        if (!closed) {
            log.record(kinds, facts, ports.clock().wallMillis());
        }
    }

    /** Is also called after each write of these rows, so that every change has its event. Reads under the lock, so that none is undone. */
    synchronized void recordMembers() {
        attempt(() -> {
            List<Fact> facts = new ArrayList<>();
            for (Member member : MemberList.read(kv.engine).present()) {
                facts.add(Fact.of(Kind.NODE, member.id(), 0).with("address", member.address())
                        .with("state", member.state()).with("note", member.note()));
            }
            Scheduling scheduling = Scheduling.read(kv.engine);
            facts.add(Fact.of(Kind.SCHEDULING, "cluster", 0).with("paused", scheduling.paused())
                    .with("split_above", scheduling.splitAbove())
                    .with("cancelled", String.join(",", scheduling.cancelled())));
            record(EnumSet.of(Kind.NODE, Kind.SCHEDULING), facts);
        });
    }

    private synchronized void recordLiveness() {
        List<Fact> facts = new ArrayList<>();
        for (Member member : MemberList.read(kv.engine).present()) {
            long silent = member.id() == store.storeId() ? 0 : store.silentNanos(member.id());
            // A node that this one has not heard since its own start stays as it was recorded.
            if (silent < 0 ? log.get(Kind.OUTAGE, Long.toString(member.id())) != null : silent >= OUTAGE_NANOS) {
                facts.add(Fact.of(Kind.OUTAGE, member.id(), 0).with("address", member.address()));
            }
        }
        record(EnumSet.of(Kind.OUTAGE), facts);
        // A leader goes with its region; one that is not known at the moment stays as it was recorded.
        record(Set.of(), store.regions().stream()
                .filter(region -> log.get(Kind.REGION, Long.toString(region.regionId())) != null).map(this::leader)
                .filter(Objects::nonNull).toList());
    }

    private Fact leader(RegionStatus region) {
        long leader = region.isLeader() ? store.storeId() : region.leaderStoreId();
        return leader == 0
                ? null
                : Fact.of(Kind.LEADER, region.regionId(), region.term()).with("node", leader)
                        .with("term", region.term());
    }

    /** A strong read takes timestamps, which would keep an idle cluster writing; so it follows only a difference in the local rows. */
    private void observeRegionsAndMounts() {
        long indexes = store.regions().stream().mapToLong(RegionStatus::applied).sum();
        if (indexes == observedIndexes) {
            return;
        }
        long begun = ports.clock().monotonicNanos();
        List<RegionDescriptor> all = descriptors();
        View view = new ClusterTxnRunner(regions.kv().store(), true).latest();
        SortedMap<String, Long> mounts = MountFacts.mounts(view);
        record(MountFacts.KINDS, MountFacts.of(List.of(view), mounts));
        readNanos = ports.clock().monotonicNanos() - begun;
        if (RegionMap.isWhole(all)) {
            recordRegions(all, mounts);
            observedIndexes = indexes;
        }
    }

    private List<RegionDescriptor> descriptors() {
        return store.regions().stream().map(RegionStatus::region).filter(Objects::nonNull)
                .sorted(Comparator.comparing((RegionDescriptor region) -> region.range().from(),
                        Arrays::compareUnsigned))
                .toList();
    }

    private synchronized void recordRegions(List<RegionDescriptor> all, SortedMap<String, Long> mounts) {
        List<Fact> facts = new ArrayList<>();
        for (RegionDescriptor region : all) {
            List<String> names = mounts.entrySet().stream()
                    .filter(mount -> MountRegions.has(region.range(), mount.getValue()))
                    .sorted(Map.Entry.comparingByValue()).map(Map.Entry::getKey).toList();
            facts.add(Fact.of(Kind.REGION, region.id(), region.epoch().version() + region.epoch().confVersion())
                    .with("voters", peers(region, false)).with("learners", peers(region, true))
                    .with("first_mount", names.isEmpty() ? "" : names.getFirst())
                    .with("version", region.epoch().version()));
            RegionStatus status = store.status(region.id());
            Fact leader = status == null ? null : leader(status);
            leader = leader == null ? log.get(Kind.LEADER, Long.toString(region.id())) : leader;
            if (leader != null) {
                facts.add(leader);
            }
        }
        record(EnumSet.of(Kind.REGION, Kind.LEADER), facts);
    }

    private static String peers(RegionDescriptor region, boolean learners) {
        return region.peers().stream().filter(peer -> (peer.role() == Peer.Role.LEARNER) == learners)
                .map(Peer::storeId).sorted().map(String::valueOf).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        closed = true;
    }
}
