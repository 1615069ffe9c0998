package io.nokv.control.coordinator;

import io.nokv.control.heartbeat.HeartbeatReply.Update;
import io.nokv.control.members.MemberList;
import io.nokv.control.regions.RouteFacts;
import io.nokv.control.root.Fact;
import io.nokv.control.root.RootEvent;
import io.nokv.control.root.RootLog;
import io.nokv.control.root.RootRows;
import io.nokv.control.root.RootState;
import java.util.List;

/** Selects the root events that a node needs for its caches of routes and members. Thread-safe. */
final class RootUpdates {
    private static final int PAGE_EVENTS = 2_000;

    private final RootLog log;
    private final RootRows rows;

    RootUpdates(RootLog log, RootRows rows) {
        this.log = log;
        this.rows = rows;
    }

    /** Returns the update for a node at {@code revision}, which is -1 if the node has no state. Waits for events in flight. */
    Update after(long revision) {
        if (revision == log.revision()) {
            return new Update(false, revision, List.of(), null);
        }
        List<RootEvent> events = revision < 0 ? List.of() : log.reader().after(revision, PAGE_EVENTS);
        // The members are read last, so they are at least as new as the events.
        if (events.isEmpty() || events.getFirst().revision() != revision + 1) {
            RootState state = log.reader().state();
            return new Update(true, state.revision(), routesIn(state.checkpoint()), MemberList.read(rows));
        }
        boolean membersChanged = events.stream().anyMatch(event -> event.fact().kind() == Fact.Kind.NODE);
        return new Update(false, events.getLast().revision(), routesIn(events),
                membersChanged ? MemberList.read(rows) : null);
    }

    private static List<RootEvent> routesIn(List<RootEvent> events) {
        return events.stream().filter(RouteFacts::concernsRoutes).toList();
    }
}
