package io.nokv.control.coordinator;

import io.nokv.base.port.Clock;
import io.nokv.control.heartbeat.Heartbeat;
import io.nokv.control.schedule.ClusterView;
import io.nokv.control.schedule.Operator;
import io.nokv.control.schedule.Scheduling;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The operators that are due, and the last ones that were done in this tenure. Thread-safe; no method waits. */
public final class OperatorBoard {
    /** The progress of an operator. */
    public enum State {
        PENDING, PAUSED, CANCELLED, DONE
    }

    /**
     * An operator and its progress.
     *
     * @param store the region's leader, which carries it out
     * @param failure why the last attempt failed; empty if none has
     */
    public record Entry(Operator operator, long store, State state, long sinceMillis, String failure) {}

    private static final int MAX_DONE = 50;

    private final Clock clock;
    private final Deque<Entry> done = new ArrayDeque<>();
    private Map<Operator, Entry> due = new LinkedHashMap<>();

    OperatorBoard(Clock clock) {
        this.clock = clock;
    }

    /** Replaces the operators that are due. Returns the stores that have a new one. */
    synchronized Set<Long> update(List<Operator> operators, ClusterView view) {
        Map<Long, Long> leaders = new HashMap<>();
        if (!operators.isEmpty()) {
            view.regions().forEach(region -> leaders.put(region.id(), region.leader()));
        }
        Set<Long> toWake = new TreeSet<>();
        Map<Operator, Entry> next = new LinkedHashMap<>();
        for (Operator operator : operators) {
            State state = stateOf(operator, view.scheduling());
            long store = leaders.getOrDefault(operator.region().regionId(), 0L);
            Entry entry = due.get(operator);
            if (entry == null || entry.state != state || entry.store != store) {
                entry = new Entry(operator, store, state, clock.wallMillis(), "");
                if (state == State.PENDING) {
                    toWake.add(store);
                }
            }
            next.put(operator, entry);
        }
        due = next;
        return toWake;
    }

    private static State stateOf(Operator operator, Scheduling scheduling) {
        if (!scheduling.holdsBack(operator)) {
            return State.PENDING;
        }
        return scheduling.cancelled().contains(operator.id()) ? State.CANCELLED : State.PAUSED;
    }

    synchronized void finished(long store, Heartbeat.Result result) {
        if (result.failure().isEmpty()) {
            due.remove(result.operator());
            done.addLast(new Entry(result.operator(), store, State.DONE, clock.wallMillis(), ""));
            if (done.size() > MAX_DONE) {
                done.removeFirst();
            }
        } else {
            due.computeIfPresent(result.operator(), (operator, entry) -> new Entry(operator, entry.store, entry.state,
                    entry.sinceMillis, result.failure()));
        }
    }

    /** Returns the operators that {@code store} is to carry out under {@code scheduling}. */
    synchronized List<Operator> pendingAt(long store, Scheduling scheduling) {
        return due.values().stream().filter(entry -> entry.store == store && entry.state == State.PENDING)
                .map(Entry::operator).filter(operator -> !scheduling.holdsBack(operator)).toList();
    }

    /** Returns the pending operators that have not failed, by region id. */
    synchronized Map<Long, Operator> inFlight() {
        Map<Long, Operator> byRegion = new HashMap<>();
        due.values().stream().filter(entry -> entry.state == State.PENDING && entry.failure.isEmpty())
                .forEach(entry -> byRegion.put(entry.operator.region().regionId(), entry.operator));
        return byRegion;
    }

    /** Returns why the pending operator of {@code region} has failed, or an empty string. */
    synchronized String failureOf(long region) {
        return due.values().stream().filter(entry -> entry.operator.region().regionId() == region).map(Entry::failure)
                .filter(failure -> !failure.isEmpty()).findFirst().orElse("");
    }

    /** Returns all entries, the oldest first. */
    synchronized List<Entry> entries() {
        List<Entry> all = new ArrayList<>(done);
        all.addAll(due.values());
        all.sort(Comparator.comparingLong(Entry::sinceMillis));
        return all;
    }
}
