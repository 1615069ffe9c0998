package io.nokv.kv.cluster;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Net;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.control.rpc.NodeCalls;
import io.nokv.control.rpc.Rpc;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.KvOptions;
import io.nokv.kv.leader.LedRegion;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.PeerChange;
import io.nokv.raft.store.RegionStatus;
import io.nokv.testing.Await;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Nodes in this process, with disks and a network in memory. */
public final class MemoryCluster implements Net, AutoCloseable {
    private final Map<Long, Inbox> inboxes = new ConcurrentHashMap<>();
    private final ThreadScheduler network = new ThreadScheduler(1);
    private final List<MemoryNode> nodes = new ArrayList<>();
    /** The nodes that exchange no messages with any other. */
    final Set<Long> cutOff = ConcurrentHashMap.newKeySet();
    /** What the root's garbage collection takes for the oldest snapshot. */
    volatile Timestamp snapshot = Timestamp.MAX;
    /** The version above which a journal needs the change log. */
    volatile Timestamp journal = Timestamp.MAX;
    /** How often the nodes have read {@link #journal}. */
    final AtomicInteger journalQueries = new AtomicInteger();
    /** The versions of the snapshots that keep only their own. */
    final Set<Long> exact = ConcurrentHashMap.newKeySet();

    public MemoryCluster(int size, KvOptions options) {
        this(size, options, _ -> {});
    }

    /** @param prepare runs before the nodes start */
    MemoryCluster(int size, KvOptions options, Consumer<MemoryCluster> prepare) {
        for (long id = 1; id <= size; id++) {
            nodes.add(new MemoryNode(id, LongStream.rangeClosed(1, size).boxed().toList(), options, this));
        }
        prepare.accept(this);
        nodes.forEach(MemoryNode::start);
    }

    public List<MemoryNode> nodes() {
        return nodes;
    }

    public MemoryNode node(long id) {
        return nodes.get((int) id - 1);
    }

    @Override
    public void listen(long node, Inbox inbox) {
        inboxes.put(node, inbox);
    }

    private boolean connects(long from, long to) {
        return !cutOff.contains(from) && !cutOff.contains(to) && node(from).isUp() && node(to).isUp();
    }

    @Override
    public void send(long from, long to, Lane lane, byte[] message) {
        network.execute("message", () -> {
            Inbox inbox = inboxes.get(to);
            if (inbox != null && connects(from, to)) {
                inbox.received(from, message);
            }
        });
    }

    /** Returns the connections of one node. Over a cut link, requests and answers are lost silently. */
    NodeCalls callsOf(long from, Scheduler scheduler) {
        return (to, request) -> {
            Promise<byte[]> answer = scheduler.promise();
            if (!node(to).isUp()) {
                answer.fail(new NokvException(FailureCode.OVERLOADED, "node " + to + " is down"));
            } else if (connects(from, to)) {
                Rpc server = node(to).rpc();
                network.execute("call", () -> {
                    byte[] bytes = server.handle(request);
                    if (connects(from, to)) {
                        answer.complete(bytes);
                    }
                });
            }
            return answer;
        };
    }

    /** Waits for a node that leads the region of a user key. */
    public MemoryNode leaderOf(byte[] key) {
        return Await.value("a leader", () -> nodes.stream()
                .filter(node -> node.isUp() && !cutOff.contains(node.id()) && node.led(key) != null).findFirst()
                .orElse(null), Objects::nonNull);
    }

    /** Makes a region begin at {@code key}. */
    void split(byte[] key) {
        Await.until("a split", () -> {
            MemoryNode leader = leaderOf(key);
            LedRegion region = leader.led(key);
            if (region != null && !Arrays.equals(region.keys().from(), key)) {
                leader.kv().leaderships().cut(region.region().id(), List.of(key));
                return false;
            }
            return region != null;
        });
    }

    /** Merges the region that begins at {@code key} into the one before it. */
    void merge(byte[] key) {
        Await.until("a merge", () -> {
            MemoryNode leader = leaderOf(key);
            LedRegion region = leader.led(key);
            if (region != null && Arrays.equals(region.keys().from(), key)) {
                leader.raft().regions().stream().map(RegionStatus::region)
                        .filter(before -> before != null
                                && Arrays.equals(before.range().to(), region.region().range().from()))
                        .forEach(before -> leader.kv().leaderships().merge(region.region().id(), before.id()));
                return false;
            }
            return region != null;
        });
    }

    /** Makes a node lead the region of {@code key}. */
    void lead(byte[] key, MemoryNode wanted) {
        Await.until("a transfer", () -> {
            MemoryNode leader = leaderOf(key);
            LedRegion region = leader.led(key);
            if (leader.id() != wanted.id() && region != null) {
                leader.raft().transferLeader(region.region().header(), wanted.id()).await();
            }
            return leader.id() == wanted.id();
        });
    }

    /**
     * Removes a node's replica of the region of {@code key}, and waits until the node has deleted it. Retries the change, because a new leader
     * rejects it until a quorum of the remaining voters has responded.
     */
    void removeReplica(byte[] key, MemoryNode node) {
        long id = Await.value("a region without node " + node.id(), () -> {
            MemoryNode leader = leaderOf(key);
            LedRegion led = leader.led(key);
            RegionStatus status = led == null ? null : leader.raft().status(led.region().id());
            RegionDescriptor region = status == null ? null : status.region();
            if (region != null && region.peerOn(node.id()) != null) {
                leader.raft().changePeers(region.header(), List.of(new PeerChange.Remove(node.id()))).await();
            }
            return region;
        }, region -> region != null && region.peerOn(node.id()) == null).id();
        Await.value("the replica to be deleted", () -> node.raft().status(id), Objects::isNull);
    }

    @Override
    public void close() {
        nodes.stream().filter(MemoryNode::isUp).forEach(MemoryNode::kill);
        nodes.forEach(MemoryNode::close);
        network.close();
    }
}
