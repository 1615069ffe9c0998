package io.nokv.raft.store.state;

import io.nokv.base.port.Clock;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionRefusal;
import io.nokv.raft.store.ExecutionStatus;
import io.nokv.raft.store.ExecutionStatus.Admission;
import io.nokv.raft.store.ExecutionStatus.AdmissionClass;
import io.nokv.raft.store.ExecutionStatus.AdmissionReason;
import io.nokv.raft.store.ExecutionStatus.Degraded;
import io.nokv.raft.store.ExecutionStatus.Outcome;
import io.nokv.raft.store.ExecutionStatus.PublishState;
import io.nokv.raft.store.ExecutionStatus.RestartState;
import io.nokv.raft.store.ExecutionStatus.Transition;
import io.nokv.raft.store.TopologyOutcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

/** Remembers what {@link ExecutionStatus} tells. Thread-safe. */
public final class ExecutionLog {
    private static final int MOST_TRANSITIONS = 256;
    private static final int MOST_DEGRADED = 1_000;

    private final Clock clock;
    /** Guards the collections; memory only. */
    private final ReentrantLock guard = new ReentrantLock();
    private final ArrayDeque<Transition> transitions = new ArrayDeque<>();
    private final List<Degraded> degraded = new ArrayList<>();
    private volatile Admission last;
    private long count;

    public ExecutionLog(Clock clock) {
        this.clock = clock;
    }

    /** @param refusal null when the request was taken */
    public void admitted(AdmissionClass kind, long regionId, RegionRefusal refusal) {
        admitted(kind, regionId, reason(refusal));
    }

    public void admitted(AdmissionClass kind, long regionId, AdmissionReason reason) {
        last = new Admission(kind, reason, regionId, clock.monotonicNanos());
    }

    private static AdmissionReason reason(RegionRefusal refusal) {
        return switch (refusal) {
            case null -> AdmissionReason.ACCEPTED;
            case RegionRefusal.NotLeader _ -> AdmissionReason.NOT_LEADER;
            case RegionRefusal.EpochMismatch _ -> AdmissionReason.EPOCH_MISMATCH;
            case RegionRefusal.KeyNotInRegion _ -> AdmissionReason.KEY_NOT_IN_REGION;
            case RegionRefusal.RegionNotFound _ -> AdmissionReason.REGION_NOT_FOUND;
            case RegionRefusal.Overloaded _ -> AdmissionReason.OVERLOADED;
            case RegionRefusal.Frozen _ -> AdmissionReason.FROZEN;
            case RegionRefusal.Degraded _ -> AdmissionReason.DEGRADED;
        };
    }

    public void transition(String what, long regionId, TopologyOutcome outcome) {
        Outcome how = switch (outcome) {
            case TopologyOutcome.Done _ -> Outcome.APPLIED;
            case TopologyOutcome.Refused _,TopologyOutcome.Rejected _ -> Outcome.REJECTED;
            case TopologyOutcome.Unknown _ -> Outcome.FAILED;
        };
        guard.lock();
        try {
            transitions.add(new Transition(++count, what, regionId, how, PublishState.NOT_REQUIRED, describe(outcome),
                    clock.monotonicNanos()));
            if (transitions.size() > MOST_TRANSITIONS) {
                transitions.poll();
            }
        } finally {
            guard.unlock();
        }
    }

    private static String describe(TopologyOutcome outcome) {
        return switch (outcome) {
            case TopologyOutcome.Done done ->
                done.regions().stream().map(ExecutionLog::describe).collect(Collectors.joining("; "));
            case TopologyOutcome.Refused refused -> refused.why().describe();
            case TopologyOutcome.Rejected rejected -> rejected.why();
            case TopologyOutcome.Unknown unknown -> unknown.why();
        };
    }

    private static String describe(RegionDescriptor region) {
        return "region " + region.id() + " on " + region.peers().stream()
                .map(peer -> "store " + peer.storeId() + " (" + peer.role().name().toLowerCase(Locale.ROOT) + ")")
                .collect(Collectors.joining(", "));
    }

    /** The region does not run here, though it should. */
    public void degraded(long regionId, String why) {
        guard.lock();
        try {
            if (degraded.size() < MOST_DEGRADED) {
                degraded.add(new Degraded(regionId, why));
            }
        } finally {
            guard.unlock();
        }
    }

    /** The region is gone, and what was wrong with it. */
    public void mended(long regionId) {
        guard.lock();
        try {
            degraded.removeIf(each -> each.regionId() == regionId);
        } finally {
            guard.unlock();
        }
    }

    public ExecutionStatus status() {
        guard.lock();
        try {
            return new ExecutionStatus(last, List.copyOf(transitions),
                    degraded.isEmpty() ? RestartState.READY : RestartState.DEGRADED, List.copyOf(degraded));
        } finally {
            guard.unlock();
        }
    }

    /** Records a failure of background work that will be retried. */
    public void noted(String what, long regionId, Throwable why) {
        transition(what, regionId, new TopologyOutcome.Unknown(why.toString()));
    }
}
