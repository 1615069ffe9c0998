package io.nokv.control.node;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.control.heartbeat.Heartbeat;
import io.nokv.control.regions.Boundary;
import io.nokv.control.schedule.Operator;
import io.nokv.raft.region.RegionRefusal;
import io.nokv.raft.store.PeerChange;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import io.nokv.raft.store.TopologyOutcome;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Carries out the coordinator's operators, one per region at a time. Thread-safe; no method waits. */
final class OperatorExecutor {
    private static final System.Logger LOG = System.getLogger(OperatorExecutor.class.getName());
    /** A new learner is often ready within a period, so a failed operator is retried before the next heartbeat delivers it again. */
    private static final int ATTEMPTS = 4;
    /** How many periods a leader waits for the transfer that it has begun. */
    private static final int TRANSFER_PERIODS = 10;
    private static final int POLLS_PER_PERIOD = 10;

    private final RaftStore store;
    private final LocalRegions regions;
    private final Ports ports;
    private final long periodNanos;
    private final Runnable onDone;
    private final Set<Long> running = new HashSet<>();
    private final List<Heartbeat.Result> results = new ArrayList<>();
    private final Map<Operator.Kind, Long> completed = new EnumMap<>(Operator.Kind.class);
    private List<Operator> pending = List.of();

    OperatorExecutor(RaftStore store, LocalRegions regions, Ports ports, long periodNanos, Runnable onDone) {
        this.store = store;
        this.regions = regions;
        this.ports = ports;
        this.periodNanos = periodNanos;
        this.onDone = onDone;
    }

    /** Starts those of the latest operators whose region is idle. */
    void submit(List<Operator> operators) {
        List<Operator> started;
        synchronized (this) {
            pending = operators;
            started = operators.stream().filter(this::isCurrent)
                    .filter(operator -> running.add(operator.region().regionId())).toList();
        }
        started.forEach(operator -> ports.scheduler().execute("operator", () -> run(operator)));
    }

    /** Returns the results that the coordinator has not acknowledged. */
    synchronized List<Heartbeat.Result> results() {
        return List.copyOf(results);
    }

    synchronized void acknowledged(List<Heartbeat.Result> reported) {
        results.removeAll(reported);
    }

    synchronized long pending(Operator.Kind kind) {
        return pending.stream().filter(operator -> operator.kind() == kind).count();
    }

    synchronized long completed(Operator.Kind kind) {
        return completed.getOrDefault(kind, 0L);
    }

    private boolean isCurrent(Operator operator) {
        RegionStatus status = store.status(operator.region().regionId());
        return status != null && status.isLeader() && status.region() != null
                && status.region().header().equals(operator.region());
    }

    private synchronized boolean isPending(Operator operator) {
        return pending.contains(operator);
    }

    private void run(Operator operator) {
        String failure = "the operator failed unexpectedly on the region's leader";
        try {
            failure = failureOf(carryOut(operator));
            for (int attempt = 1; attempt < ATTEMPTS && !failure.isEmpty(); attempt++) {
                ports.scheduler().pause(periodNanos / ATTEMPTS);
                if (isPending(operator) && isCurrent(operator)) {
                    failure = failureOf(carryOut(operator));
                }
            }
        } catch (NokvException e) {
            failure = String.valueOf(e.getMessage());
        } finally {
            finish(operator, failure);
        }
    }

    private void finish(Operator operator, String failure) {
        synchronized (this) {
            running.remove(operator.region().regionId());
            results.removeIf(result -> result.operator().equals(operator));
            results.add(new Heartbeat.Result(operator, failure));
            completed.merge(operator.kind(), failure.isEmpty() ? 1L : 0L, Long::sum);
        }
        if (failure.isEmpty()) {
            LOG.log(System.Logger.Level.INFO, "scheduled region change (operator {0}) is done: {1}", operator.id(),
                    operator.describe(Boundary::toString));
            onDone.run();
        }
    }

    private TopologyOutcome carryOut(Operator operator) {
        long region = operator.region().regionId();
        return switch (operator.step()) {
            case Operator.ChangePeers(List<PeerChange> changes) -> changePeers(operator, changes);
            case Operator.TransferLeader(long to) -> transfer(operator, to);
            case Operator.Split(List<Boundary> keys) -> regions.split(region, keys);
            case Operator.Merge(long target) -> regions.merge(region, target);
        };
    }

    private TopologyOutcome changePeers(Operator operator, List<PeerChange> changes) {
        TopologyOutcome outcome = store.changePeers(operator.region(), changes).await();
        if (changes.size() > 1 && changes.stream().allMatch(PeerChange.Promote.class::isInstance)) {
            // One learner that lags must not hold back the others.
            for (int i = 0; i < changes.size() && outcome instanceof TopologyOutcome.Rejected; i++) {
                outcome = store.changePeers(operator.region(), List.of(changes.get(i))).await();
            }
        }
        return outcome;
    }

    private TopologyOutcome transfer(Operator operator, long to) {
        TopologyOutcome outcome = store.transferLeader(operator.region(), to).await();
        for (int polls = 0; outcome instanceof TopologyOutcome.Done && isCurrent(operator); polls++) {
            if (polls == TRANSFER_PERIODS * POLLS_PER_PERIOD) {
                return new TopologyOutcome.Rejected("node " + to + " did not take over as leader");
            }
            ports.scheduler().pause(periodNanos / POLLS_PER_PERIOD);
        }
        return outcome;
    }

    /** Returns why a change did not happen, or an empty string if it did. */
    static String failureOf(TopologyOutcome outcome) {
        return switch (outcome) {
            case TopologyOutcome.Done _ -> "";
            case TopologyOutcome.Rejected(String why) -> why;
            case TopologyOutcome.Unknown(String why) -> "the outcome is unknown: " + why;
            case TopologyOutcome.Refused(RegionRefusal why) -> switch (why) {
                case RegionRefusal.NotLeader _,RegionRefusal.RegionNotFound _ -> "the region has no leader";
                case RegionRefusal.EpochMismatch _,RegionRefusal.KeyNotInRegion _ -> "the region has just changed";
                case RegionRefusal.Overloaded(_, String what) -> what;
                case RegionRefusal.Degraded(_, String what) -> "the region's replica is damaged: " + what;
                case RegionRefusal.Frozen _ -> "the region is being merged";
            };
        };
    }
}
