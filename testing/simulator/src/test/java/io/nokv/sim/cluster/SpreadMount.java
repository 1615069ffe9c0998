package io.nokv.sim.cluster;

import static io.nokv.sim.namespace.Clients.MOUNT;

import io.nokv.base.codec.Bytes;
import io.nokv.control.members.Member;
import io.nokv.control.regions.Boundary;
import io.nokv.control.regions.Replicas;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.runtime.KeyPosition;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.PeerChange;
import io.nokv.sim.store.StoreMachine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/** One mount with a region for each of its directories, which the coordinator has spread over all stores. Scheduling is paused afterwards. */
final class SpreadMount {
    /** Longer than the coordinator lets a new leader or store settle. */
    private static final int QUIET_SECONDS = 5;
    private static final int MAX_SECONDS = 600;

    private final SimulatedCluster cluster;
    private final List<Long> directories = new ArrayList<>();

    /** Starts {@code cluster}, which has a namespace, and waits until it is balanced. */
    SpreadMount(SimulatedCluster cluster, int directoryCount) {
        this(cluster, directories(directoryCount));
    }

    /** @param fill creates the entries of the mount, and returns the directories at which regions begin */
    SpreadMount(SimulatedCluster cluster, Function<Namespace, List<Long>> fill) {
        this(cluster, cluster.stores().machines().size(), fill);
    }

    /** @param stores the number of nodes that join; the caller may add the others later, and they then get no replicas */
    SpreadMount(SimulatedCluster cluster, int stores, Function<Namespace, List<Long>> fill) {
        this(cluster, stores, fill, null);
    }

    /**
     * @param layout for each region in key order, a word with the digits of its stores, the leader's first; null to let the coordinator choose. A
     *     test with exact costs needs it, so that those do not depend on the scheduler's choices
     */
    SpreadMount(SimulatedCluster cluster, int stores, Function<Namespace, List<Long>> fill, String layout) {
        this.cluster = cluster;
        cluster.begin();
        cluster.stores().machines().stream().map(StoreMachine::id).filter(id -> id <= stores && !cluster.isAdmitted(id))
                .forEach(id -> cluster.join(id, Member.State.ACTIVE));
        cluster.await("all nodes serve", () -> cluster.serving().size() == stores);
        cluster.on(1, process -> {
            process.namespace().registerMount(MOUNT);
            directories.addAll(fill.apply(process.namespace()));
            return directories;
        });
        List<Boundary> boundaries = directories.stream()
                .map(directory -> new Boundary(VersionedKey.escapedBeginning(MountKeys.of(directory)))).toList();
        if (layout != null) {
            pauseScheduling();
        }
        cluster.request("the mount is split",
                coordinator -> coordinator.ranges().split(KeyPosition.DATA_START, boundaries));
        if (layout != null) {
            arrange(layout.split(" ", -1));
        }
        for (int seconds = 0, quiet = 0; quiet < QUIET_SECONDS; seconds++) {
            if (seconds == MAX_SECONDS) {
                throw new AssertionError("the coordinator does not come to rest" + cluster.stores().state());
            }
            List<String> before = placement(cluster);
            cluster.pause(SimulatedCluster.SECOND);
            quiet = before.equals(placement(cluster)) ? quiet + 1 : 0;
        }
        pauseScheduling();
        awaitMoves();
    }

    private void pauseScheduling() {
        cluster.request("scheduling is paused",
                coordinator -> coordinator.schedule(now -> now.with(next -> next.paused = true)));
    }

    private void arrange(String[] layout) {
        cluster.await("the regions are open", () -> cluster.leaders().size() == layout.length);
        // As under the coordinator, the first leader has filled its column cache before the moves begin.
        cluster.pause(3 * SimulatedCluster.SECOND);
        List<byte[]> keys = cluster.leaders().stream().map(leader -> leader.region().keys().from()).toList();
        for (int i = 0; i < layout.length; i++) {
            place(keys.get(i), layout[i].chars().mapToObj(digit -> (long) digit - '0').toList());
        }
    }

    /** Moves a region to {@code stores}, and lets the first lead it. The coordinator may finish a move differently, and another then follows. */
    private void place(byte[] key, List<Long> stores) {
        cluster.await("a region is on the stores " + stores, () -> {
            RegionDescriptor region = regionOf(key);
            List<Long> voters = Replicas.voters(region);
            long leader = cluster.awaitLeader(key).process().id();
            List<Long> missing = stores.stream().filter(id -> !voters.contains(id)).toList();
            List<Long> surplus = voters.stream().filter(id -> !stores.contains(id) && id != leader).toList();
            long successor = stores.stream().filter(voters::contains).findFirst().orElse(leader);
            if (successor != leader) {
                cluster.tryTransfer(key, successor);
            } else if (!missing.isEmpty() && !surplus.isEmpty()) {
                move(leader, region, surplus.getFirst(), missing.getFirst());
            }
            return leader == stores.getFirst() && missing.isEmpty() && region.peers().size() == stores.size();
        });
    }

    /** Takes the next step of moving a follower. */
    private void move(long leader, RegionDescriptor region, long from, long to) {
        List<Long> learners = Replicas.learners(region);
        List<PeerChange> changes = learners.isEmpty()
                ? List.of(new PeerChange.AddLearner(to))
                : List.of(new PeerChange.Promote(learners.getFirst()), new PeerChange.Remove(from));
        cluster.settles(cluster.stores().machine(leader).store().changePeers(region.header(), changes),
                SimulatedCluster.SECOND);
    }

    /** Returns a function that creates the directories d0, d1 and so on. */
    static Function<Namespace, List<Long>> directories(int count) {
        return namespace -> IntStream.range(0, count)
                .mapToObj(i -> namespace.apply(mkdir(Namespace.ROOT_INODE, "d" + i), null).entry().inode()).toList();
    }

    private void awaitMoves() {
        cluster.await("the last moves have ended", () -> cluster.stores().notConverged(cluster.running().size()) == null
                && cluster.leaders().size() == cluster.stores().leaders().size());
    }

    /** Moves one replica from {@code node}, which must have every region, to the store with the fewest replicas. */
    void moveOneReplicaFrom(long node) {
        long target = Collections
                .min(cluster.stores().machines(), Comparator.comparingInt(machine -> machine.store().regions().size()))
                .id();
        byte[] key = directories.stream().map(MountKeys::of).filter(each -> regionOf(each).peerOn(target) == null)
                .findFirst().orElseThrow();
        // The coordinator completes moves even while it is paused, and may remove another voter. The loop then starts another move.
        cluster.await("node " + node + " has given up a replica", () -> {
            RegionDescriptor region = regionOf(key);
            List<Long> others = Replicas.voters(region).stream().filter(id -> id != node).toList();
            long leader = cluster.awaitLeader(key).process().id();
            if (region.peerOn(node) == null) {
                return true;
            } else if (leader == node) {
                cluster.tryTransfer(key, others.getFirst());
            } else {
                move(leader, region, node, Replicas.learners(region).isEmpty() ? storeOutside(region) : 0);
            }
            return false;
        });
        awaitMoves();
        cluster.pause(SimulatedCluster.SECOND);
    }

    private long storeOutside(RegionDescriptor region) {
        return cluster.stores().machines().stream().filter(machine -> region.peerOn(machine.id()) == null)
                .min(Comparator.comparingInt(machine -> machine.store().regions().size())).orElseThrow().id();
    }

    RegionDescriptor regionOf(byte[] key) {
        SimulatedCluster.Leader leader = cluster.awaitLeader(key);
        return cluster.stores().machine(leader.process().id()).store().status(leader.region().region().id()).region();
    }

    static Mutation mkdir(long parent, String name) {
        return new Mutation.Create(MOUNT, parent, FileName.of(name), NewInode.directory(0755));
    }

    static Mutation newFile(long parent, String name) {
        return new Mutation.Create(MOUNT, parent, FileName.of(name), NewInode.file(0644));
    }

    List<Long> directories() {
        return directories;
    }

    long rootLeader() {
        return cluster.awaitLeader(Bytes.EMPTY).process().id();
    }

    long leaderOf(long directory) {
        return cluster.awaitLeader(MountKeys.of(directory)).process().id();
    }

    /** Returns a directory that none of {@code nodes} leads. */
    long directoryApartFrom(Long... nodes) {
        return directories.stream().filter(directory -> !List.of(nodes).contains(leaderOf(directory))).findFirst()
                .orElseThrow();
    }

    /** Returns a description of each replica, which changes with its members and its leader. */
    static List<String> placement(SimulatedCluster cluster) {
        return cluster.stores().machines().stream().filter(machine -> machine.store() != null)
                .flatMap(machine -> machine.store().regions().stream()
                        .map(region -> machine.id() + " " + region.region() + " " + region.isLeader()))
                .toList();
    }
}
