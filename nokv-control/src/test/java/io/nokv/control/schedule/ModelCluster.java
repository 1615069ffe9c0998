package io.nokv.control.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.ByteWriter;
import io.nokv.control.members.Member.State;
import io.nokv.control.regions.Boundary;
import io.nokv.control.regions.Replicas;
import io.nokv.control.schedule.StoreView.Liveness;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionEpoch;
import io.nokv.raft.store.PeerChange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Stores and regions in memory, to which the scheduler's operators are applied. It checks each step. */
final class ModelCluster {
    private static final long CAPACITY = 1L << 40;
    private static final int MAX_ROUNDS = 20_000;

    /** One region. The key range of the n-th one starts at {@code key(n)}. */
    static final class Region {
        RegionDescriptor descriptor;
        long leader;
        long bytes;
        long rate;
        Boundary sizeSplit;
        Boundary loadSplit;
        boolean quiet;
    }

    final SortedMap<Long, StoreView> stores = new TreeMap<>();
    final List<Region> regions = new ArrayList<>();
    final Set<Boundary> fixed = new HashSet<>();
    final SortedSet<Boundary> splits = new TreeSet<>();
    final Set<Long> merges = new HashSet<>();
    Scheduling scheduling = Scheduling.DEFAULT.with(settings -> settings.replicas = Scheduling.EVERY_NODE);
    /** The replicas that were added. */
    int copies;
    /** The leaderships that were transferred. */
    int transfers;
    /** Whether an operator may reduce the working voters of a region below the factor. */
    boolean mayShrink;

    /** Creates active stores 1 to {@code storeCount}, and regions on the first three that store 1 leads. */
    ModelCluster(int storeCount, int regionCount) {
        LongStream.rangeClosed(1, storeCount).forEach(id -> store(id, State.ACTIVE, Liveness.UP, ""));
        for (int id = 1; id <= regionCount; id++) {
            Region region = new Region();
            region.descriptor = new RegionDescriptor(id,
                    new KeyRange(id == 1 ? new byte[0] : key(id).key(), id == regionCount ? null : key(id + 1).key()),
                    RegionEpoch.FIRST, List.of(new Peer(1, 1), new Peer(2, 2), new Peer(3, 3)));
            region.leader = 1;
            region.bytes = id == 1 ? 0 : 100 << 20;
            regions.add(region);
        }
    }

    static Boundary key(double position) {
        return new Boundary(new ByteWriter().u32((int) (position * 10)).toBytes());
    }

    void set(Consumer<Scheduling.Editor> edit) {
        scheduling = scheduling.with(edit);
    }

    void store(long id, State state, Liveness liveness, String zone) {
        stores.put(id,
                new StoreView(id, state, zone, liveness, true, CAPACITY, CAPACITY / 2, Set.of(), IdleCpu.UNKNOWN));
    }

    void store(long id, State state, Liveness liveness) {
        store(id, state, liveness, stores.containsKey(id) ? stores.get(id).zone() : "");
    }

    void cpu(long id, IdleCpu cpu) {
        stores.put(id, new StoreView(id, State.ACTIVE, "", Liveness.UP, true, CAPACITY, CAPACITY / 2, Set.of(), cpu));
    }

    Region region(long id) {
        return regions.stream().filter(region -> region.descriptor.id() == id).findFirst().orElseThrow();
    }

    long replicasOn(long store) {
        return regions.stream().filter(region -> region.descriptor.peerOn(store) != null).count();
    }

    long leadersOn(long store) {
        return regions.stream().filter(region -> region.leader == store).count();
    }

    List<Operator> operators() {
        regions.stream().filter(region -> !stores.get(region.leader).isUp()).forEach(region -> region.leader = Replicas
                .voters(region.descriptor).stream().filter(id -> stores.get(id).isUp()).findFirst().orElseThrow());
        return RegionScheduler.schedule(new ClusterView(stores,
                regions.stream().map(region -> new RegionView(region.descriptor, region.leader, region.bytes,
                        region.rate, 0, region.sizeSplit, region.loadSplit, null, true, region.quiet)).toList(),
                scheduling, new ClusterView.Ranges(key(1.1), fixed, splits, merges)), Map.of());
    }

    List<String> described() {
        return operators().stream().map(operator -> operator.id() + " " + operator.describe(_ -> "KEY")).toList();
    }

    /** Applies operators until none is due. Each has a chance to be late, as when a snapshot takes time. */
    void converge(Random random) {
        for (int round = 0; round < MAX_ROUNDS; round++) {
            List<Operator> due = operators().stream().filter(operator -> !scheduling.holdsBack(operator)).toList();
            if (due.isEmpty()) {
                return;
            }
            assertEquals(due.size(), due.stream().map(Operator::region).distinct().count(), due::toString);
            due.stream().filter(_ -> random.nextInt(3) > 0).forEach(this::apply);
            for (StoreView store : stores.values()) {
                assertTrue(!store.state().votes() || regions.stream()
                        .filter(region -> Replicas.learners(region.descriptor).contains(store.id()))
                        .count() <= scheduling.maxMoves(), () -> "too many moves to " + store);
            }
        }
        throw new AssertionError("the scheduler does not converge: " + described());
    }

    private void apply(Operator operator) {
        Region region = region(operator.region().regionId());
        switch (operator.step()) {
            case Operator.ChangePeers(List<PeerChange> changes) -> change(region, changes);
            case Operator.TransferLeader(long to) -> {
                assertTrue(Replicas.voters(region.descriptor).contains(to) && stores.get(to).isUp());
                region.leader = to;
                transfers++;
            }
            case Operator.Merge(long id) -> {
                Region target = region(id);
                assertEquals(Replicas.stores(target.descriptor), Replicas.stores(region.descriptor));
                target.descriptor = target.descriptor.withRange(
                        new KeyRange(target.descriptor.range().from(), region.descriptor.range().to()),
                        target.descriptor.epoch().withNextVersion());
                target.bytes += region.bytes;
                regions.remove(region);
            }
            case Operator.Split _ -> throw new AssertionError("unexpected " + operator);
        }
    }

    private void change(Region region, List<PeerChange> changes) {
        long working = workingVoters(region);
        List<Peer> peers = new ArrayList<>(region.descriptor.peers());
        for (PeerChange change : changes) {
            Peer before = region.descriptor.peerOn(change.storeId());
            assertEquals(change instanceof PeerChange.AddLearner, before == null, change::toString);
            assertNotEquals(region.leader, change.storeId(), "the leader's replica is changed");
            peers.remove(before);
            if (change instanceof PeerChange.AddLearner) {
                copies++;
                peers.add(new Peer(change.storeId(), change.storeId(), Peer.Role.LEARNER));
            } else if (change instanceof PeerChange.Promote) {
                peers.add(new Peer(change.storeId(), change.storeId()));
            }
        }
        region.descriptor = region.descriptor.withPeers(peers, region.descriptor.epoch().withNextConfVersion());
        assertTrue(mayShrink || workingVoters(region) >= Math.min(working, Math.max(3, scheduling.replicas())),
                () -> changes + " reduces the working voters of " + region.descriptor);
    }

    private long workingVoters(Region region) {
        return Replicas.voters(region.descriptor).stream().filter(id -> stores.get(id).serves(region.descriptor.id()))
                .count();
    }
}
