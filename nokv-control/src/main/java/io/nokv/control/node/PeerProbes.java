package io.nokv.control.node;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.control.heartbeat.ControlCalls;
import io.nokv.control.regions.Replicas;
import io.nokv.control.root.RootRows;
import io.nokv.control.route.Route;
import io.nokv.control.route.RouteCache;
import io.nokv.control.rpc.Patience;
import io.nokv.control.rpc.Rpc;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** Probes other nodes for two checks that cannot rely on the coordinator: of this node's clock, and of its link to the coordinator. Thread-safe. */
final class PeerProbes {
    private static final System.Logger LOG = System.getLogger(PeerProbes.class.getName());
    private static final int MAX_CLOCK_PEERS = 6;

    private final RaftStore store;
    private final Rpc rpc;
    private final RouteCache routes;
    private final MajorityClock clock;
    private final Ports ports;
    private final long timeoutNanos;
    /** The peers that reached the coordinator in the previous check, during which this node did not. */
    private volatile Set<Long> connected = ConcurrentHashMap.newKeySet();

    PeerProbes(RaftStore store, Rpc rpc, RouteCache routes, MajorityClock clock, Ports ports, long timeoutNanos) {
        this.store = store;
        this.rpc = rpc;
        this.routes = routes;
        this.clock = clock;
        this.ports = ports;
        this.timeoutNanos = timeoutNanos;
    }

    /** Samples the clocks of the root's voters. The promise is completed once the samples cover a majority with this node's clock. */
    Promise<Boolean> sampleClocks() {
        RegionStatus replica = store.status(RootRows.REGION);
        Route root = replica != null && replica.region() != null
                ? Route.of(replica, store.storeId())
                : routes.get(Bytes.EMPTY);
        List<Long> peers = root == null
                ? List.of()
                : Replicas.voters(root.region()).stream().filter(id -> id != store.storeId()).limit(MAX_CLOCK_PEERS)
                        .toList();
        clock.retain(Set.copyOf(peers));
        Promise<Boolean> checked = ports.scheduler().promise();
        Runnable count = () -> {
            if (clock.samples() >= (peers.size() + 1) / 2) {
                checked.complete(true);
            }
        };
        for (long peer : peers) {
            long sentNanos = clock.bootNanos();
            rpc.send(peer, ControlCalls.PROBE, true, timeoutNanos).whenDone((probe, _) -> {
                if (probe != null) {
                    clock.observe(peer, probe.wallNanos(), sentNanos);
                    count.run();
                }
            });
        }
        count.run();
        return checked;
    }

    /** Waits until the clock can be compared with a majority, for at most {@code attempts} timeouts. */
    void awaitCheckedClock(int attempts) {
        for (int attempt = 0; attempt < attempts; attempt++) {
            if (Patience.await(ports.scheduler(), sampleClocks(), timeoutNanos)) {
                return;
            }
        }
        LOG.log(System.Logger.Level.WARNING,
                "cannot compare this node's clock with those of a majority of the nodes yet");
    }

    /**
     * Hands this node's leaderships to voters that reach the coordinator while this node does not: without timestamps it cannot commit, and no
     * operator can reach it. Two checks in a row must agree, so that the end of an election moves nothing. A coordinator that responds to
     * the probe is only slow, and moving every leader would slow it further.
     */
    void checkLink(boolean reachesCoordinator) {
        Set<Long> before = connected;
        Set<Long> now = ConcurrentHashMap.newKeySet();
        connected = now;
        RegionStatus root = store.status(RootRows.REGION);
        // The root's own leader has no link to lose; its heartbeats are late only when it is overloaded.
        if (reachesCoordinator || (root != null && root.isLeader())) {
            return;
        }
        Route route = routes.get(Bytes.EMPTY);
        long coordinator = route == null ? 0 : route.leader();
        List<RegionStatus> led = store.regions().stream().filter(status -> status.isLeader() && status.region() != null)
                .toList();
        Collection<Long> voters = new TreeSet<>();
        led.forEach(status -> voters.addAll(Replicas.voters(status.region())));
        if (coordinator != 0) {
            voters.add(coordinator);
        }
        voters.remove(store.storeId());
        for (long voter : voters) {
            rpc.send(voter, ControlCalls.PROBE, true, timeoutNanos).whenDone((probe, _) -> {
                if (probe != null && probe.reachesCoordinator() && now.add(voter) && before.contains(voter)
                        && !before.contains(coordinator)) {
                    LOG.log(System.Logger.Level.WARNING,
                            "this node cannot reach the leader of the root region; "
                                    + "transferring the leadership of the regions that this node leads to node {0}",
                            voter);
                    led.stream().filter(status -> Replicas.voters(status.region()).contains(voter))
                            .forEach(status -> store.transferLeader(status.region().header(), voter));
                }
            });
        }
    }
}
