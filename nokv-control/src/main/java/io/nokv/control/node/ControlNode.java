package io.nokv.control.node;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.control.coordinator.Answer;
import io.nokv.control.coordinator.Coordinator;
import io.nokv.control.coordinator.CoordinatorOptions;
import io.nokv.control.heartbeat.Alarm;
import io.nokv.control.heartbeat.ControlCalls;
import io.nokv.control.heartbeat.Heartbeat;
import io.nokv.control.heartbeat.HeartbeatReply;
import io.nokv.control.members.Member;
import io.nokv.control.members.MemberList;
import io.nokv.control.regions.Replicas;
import io.nokv.control.root.RootRows;
import io.nokv.control.route.Route;
import io.nokv.control.route.RouteCache;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Patience;
import io.nokv.control.rpc.Rpc;
import io.nokv.control.schedule.IdleCpu;
import io.nokv.control.schedule.Operator;
import io.nokv.control.schedule.Scheduling;
import io.nokv.raft.store.PeerChange;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import io.nokv.raft.store.TopologyOutcome;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The control plane of one node. It is built from ports only, so the simulator runs it unchanged. Thread-safe. */
public final class ControlNode implements AutoCloseable {
    /**
     * The machine of a node.
     *
     * @param zone empty if none is configured
     * @param isWritable false while the node cannot commit
     * @param capacityBytes of the disk; 0 if unknown
     */
    public record Machine(String zone, boolean isWritable, long capacityBytes, long freeBytes, IdleCpu cpu) {}

    /** The process that runs the control plane. */
    public interface Host {
        Machine machine();

        /** Returns the id and the members of the cluster, if this node turns out to be its first leader. */
        MemberList founders();

        /** Called once, when the cluster has removed this node and no longer needs it. */
        void removed();
    }

    private static final System.Logger LOG = System.getLogger(ControlNode.class.getName());
    /** The interval of probes, and the timeout of probes and heartbeats, in periods. */
    private static final int PROBE_PERIODS = 5;
    /** The timeout of the first heartbeat, whose reply has all routes, in periods. */
    private static final int RELOAD_PERIODS = 25;
    private static final int CLOCK_ATTEMPTS = 2;
    private static final int RETRIES_PER_PERIOD = 4;

    private record Started(RaftStore store, HeartbeatAgent agent, OperatorExecutor executor, PeerProbes probes) {}

    private final Rpc rpc;
    private final RouteCache routes;
    private final RootFollower follower;
    private final MajorityClock clock;
    private final CoordinatorOptions options;
    private final Ports ports;
    private final Host host;
    private final Alarm alarm;
    private final Promise<Started> started;
    private volatile @Nullable Coordinator coordinator;
    private volatile @Nullable Scheduling scheduling;
    private volatile long answeredAtNanos;
    private volatile boolean closed;
    private volatile long answeredBy;
    private volatile long tenure;
    /** The stores that the coordinator misses, each with the time at which this node learned that. */
    private volatile Map<Long, Long> silentSinceNanos = Map.of();
    /** Belongs to the heartbeat task. */
    private int periodsSinceRemoval;

    /** @param ports with the node's own, unchecked clock */
    public ControlNode(Rpc rpc, RouteCache routes, RootFollower follower, MajorityClock clock,
            CoordinatorOptions options, Ports ports, Host host) {
        this.rpc = rpc;
        this.routes = routes;
        this.follower = follower;
        this.clock = clock;
        this.options = options;
        this.ports = ports;
        this.host = host;
        this.alarm = new Alarm(ports.scheduler());
        this.started = ports.scheduler().promise();
        this.answeredAtNanos = ports.clock().monotonicNanos() - options.silentNanos();
        rpc.serve(ControlCalls.HEARTBEAT, this::answer);
        rpc.serve(ControlCalls.PROBE, _ -> new ControlCalls.Probe(ports.clock().wallNanos(), reachesCoordinator()));
        rpc.serve(ControlCalls.WAKE, _ -> {
            alarm.ring();
            return true;
        });
    }

    /** Starts the heartbeats. */
    public void start(RaftStore store, LocalRegions regions) {
        long period = options.periodNanos();
        Started parts = new Started(store, new HeartbeatAgent(store, regions, host::machine, ports),
                new OperatorExecutor(store, regions, ports, period, alarm::ring),
                new PeerProbes(store, rpc, routes, clock, ports, PROBE_PERIODS * period));
        started.complete(parts);
        ports.scheduler().execute("heartbeat", () -> sendHeartbeats(parts));
        repeat("region-meter", period * 5 / 2, () -> {
            Scheduling settings = scheduling;
            if (settings != null) {
                parts.agent.measure(settings);
            }
        });
        repeat("peer-probe", PROBE_PERIODS * period, () -> {
            parts.probes.sampleClocks();
            parts.probes.checkLink(reachesCoordinator());
        });
    }

    private void repeat(String name, long pauseNanos, Runnable step) {
        ports.scheduler().execute(name, () -> {
            while (!closed) {
                step.run();
                ports.scheduler().pause(pauseNanos);
            }
        });
    }

    /** Waits briefly until the clock has been compared with a majority. A new leader of the root calls this before it issues a timestamp. */
    public void awaitCheckedClock() {
        started.await().probes.awaitCheckedClock(CLOCK_ATTEMPTS);
    }

    /** Starts the coordinator for a leadership of the root, and returns the action that ends it. Waits. */
    public Runnable coordinate(Coordinator.Root root) {
        Coordinator begun = Coordinator.start(root, host::founders, options, ports, this::wake);
        Runnable forgetRoutes = routes.add(begun.routes());
        follower.readReplica();
        coordinator = begun;
        alarm.ring();
        return () -> {
            coordinator = null;
            forgetRoutes.run();
            begun.close();
        };
    }

    private void wake(long store) {
        if (store == started.await().store.storeId()) {
            alarm.ring();
        } else {
            rpc.send(store, ControlCalls.WAKE, true, PROBE_PERIODS * options.periodNanos());
        }
    }

    /** Returns the coordinator, or null while another node leads the root. */
    public @Nullable Coordinator coordinator() {
        return coordinator;
    }

    /** Notifies this that a local region or its leader has changed, so that the coordinator learns it at once. Does not wait. */
    public void regionsChanged() {
        alarm.ring();
    }

    /** Returns the scheduler's settings as of the last heartbeat, or null before the first. */
    public @Nullable Scheduling scheduling() {
        return scheduling;
    }

    /** Returns the node that has answered a heartbeat within the last seconds, or 0. */
    public long coordinatorNode() {
        return ports.clock().monotonicNanos() - answeredAtNanos < options.silentNanos() ? answeredBy : 0;
    }

    /** Returns the root's term as of the last heartbeat. */
    public long tenure() {
        return tenure;
    }

    /** Returns whether the coordinator misses the heartbeats of a store. */
    public boolean isSilent(long store) {
        return silentSinceNanos.containsKey(store);
    }

    /** Returns how long this node has known that a store is {@linkplain #isSilent silent}, or 0 if it is not. */
    public long silentNanos(long store) {
        Long since = silentSinceNanos.get(store);
        return since == null ? 0 : ports.clock().monotonicNanos() - since;
    }

    /** Like {@link #isSilent}, but false while this node's own list is outdated. */
    public boolean isUnreachable(long store) {
        return isSilent(store) && coordinatorNode() != 0;
    }

    /**
     * Starts to hand the leadership of the root, and with it the coordinator's duties, to another node. If that has no replica of the root, one is
     * moved there first. Waits.
     */
    public Answer transferRoot(long to) {
        Coordinator now = coordinator;
        RaftStore store = started.await().store;
        RegionStatus root = store.status(RootRows.REGION);
        if (now == null || root == null || !root.isLeader()) {
            return new Answer.NotLeader();
        }
        Answer answer = now.members().checkRootLeader(to);
        if (!(answer instanceof Answer.Done) || to == store.storeId()) {
            return answer;
        }
        answer = now.members().awaitRootVoter(to, () -> {
            RegionStatus current = store.status(RootRows.REGION);
            if (current == null || current.region() == null || Replicas.isJoint(current.region())) {
                return false;
            }
            if (current.region().peerOn(to) == null) {
                // The scheduler completes every move that it finds begun.
                store.changePeers(current.region().header(), List.of(new PeerChange.AddLearner(to))).await();
            }
            return Replicas.voters(current.region()).contains(to);
        });
        RegionStatus moved = store.status(RootRows.REGION);
        if (!(answer instanceof Answer.Done) || moved == null) {
            return moved == null ? new Answer.NotLeader() : answer;
        }
        return store.transferLeader(moved.region().header(), to).await() instanceof TopologyOutcome.Done
                ? answer
                : new Answer.Later("node " + to + " cannot become the leader yet");
    }

    /** Returns whether the coordinator has answered a heartbeat within the last second. */
    public boolean reachesCoordinator() {
        return ports.clock().monotonicNanos() - answeredAtNanos < PROBE_PERIODS * options.periodNanos();
    }

    /** Returns how many operators of a kind this node is to carry out. */
    public long pendingOperators(Operator.Kind kind) {
        return started.isDone() ? started.await().executor.pending(kind) : 0;
    }

    /** Returns how many operators of a kind this node has carried out since its start. */
    public long completedOperators(Operator.Kind kind) {
        return started.isDone() ? started.await().executor.completed(kind) : 0;
    }

    private HeartbeatReply answer(Heartbeat beat) {
        Coordinator now = coordinator;
        if (now == null) {
            throw Router.notLeader(RootRows.REGION);
        }
        return now.heartbeat(beat);
    }

    private void sendHeartbeats(Started parts) {
        long retryNanos = options.periodNanos() / RETRIES_PER_PERIOD;
        while (!closed) {
            boolean isInStep = false;
            try {
                // Reading the clock logs a step at once, also on a node that issues no timestamps.
                clock.errorNanos();
                isInStep = sendHeartbeat(parts);
            } catch (NokvException e) {
                LOG.log(System.Logger.Level.DEBUG,
                        "cannot send this node's heartbeat to the leader of the root region", e);
            }
            checkRemoval(parts.store);
            // The short pause batches the changes of many regions.
            long batchNanos = retryNanos / RETRIES_PER_PERIOD;
            ports.scheduler().pause(batchNanos);
            alarm.pause((isInStep ? options.periodNanos() : retryNanos) - batchNanos);
        }
    }

    /** Returns whether the coordinator now has this store's state. */
    private boolean sendHeartbeat(Started parts) {
        Route root = routes.get(Bytes.EMPTY);
        boolean isLocal = coordinator != null;
        if (!isLocal && (root == null || root.leader() == 0 || root.leader() == parts.store.storeId())) {
            routes.refresh(Bytes.EMPTY, root);
            return false;
        }
        Heartbeat beat = parts.agent.next(follower.revision(), parts.executor.results());
        HeartbeatReply reply = isLocal || root == null ? answer(beat) : send(beat, root);
        if (reply.tenure() < tenure) {
            return false;
        }
        tenure = reply.tenure();
        answeredAtNanos = ports.clock().monotonicNanos();
        answeredBy = isLocal || root == null ? parts.store.storeId() : root.leader();
        scheduling = reply.scheduling();
        Map<Long, Long> silent = new TreeMap<>();
        reply.silentStores().forEach(store -> silent.put(store, silentSinceNanos.getOrDefault(store, answeredAtNanos)));
        silentSinceNanos = silent;
        parts.agent.acknowledged(reply);
        parts.executor.acknowledged(beat.results());
        follower.apply(reply.update()).forEach(routes::learn);
        parts.executor.submit(reply.operators());
        return !reply.wantsFull();
    }

    private HeartbeatReply send(Heartbeat beat, Route root) {
        Promise<HeartbeatReply> reply = rpc.send(root.leader(), ControlCalls.HEARTBEAT, beat,
                (beat.revision() < 0 ? RELOAD_PERIODS : PROBE_PERIODS) * options.periodNanos());
        while (!Patience.await(ports.scheduler(), reply, options.periodNanos())) {
            routes.refresh(Bytes.EMPTY, root);
            Route now = routes.get(Bytes.EMPTY);
            if (closed || (now != null && now.leader() != root.leader())) {
                reply.fail(Rpc.noAnswer(root.leader()));
            }
        }
        try {
            return reply.await();
        } catch (NokvException e) {
            routes.refresh(Bytes.EMPTY, root);
            throw e;
        }
    }

    /** A removed replica stays until the others know of its removal, because they may need its vote. So the node waits briefly for its replicas to go. */
    private void checkRemoval(RaftStore store) {
        Member self = follower.members().get(store.storeId());
        if (self != null && self.isRemoved() && !closed
                && (store.regions().isEmpty() || ++periodsSinceRemoval > 2 * PROBE_PERIODS)) {
            closed = true;
            host.removed();
        }
    }

    @Override
    public void close() {
        closed = true;
        alarm.ring();
    }
}
