package io.nokv.control.heartbeat;

import io.nokv.control.members.MemberList;
import io.nokv.control.root.RootEvent;
import io.nokv.control.schedule.Operator;
import io.nokv.control.schedule.Scheduling;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's response to a heartbeat.
 *
 * @param tenure the root's Raft term; a store ignores replies of an earlier tenure than it has seen
 * @param wantsFull whether the next heartbeat must list all regions
 * @param silentStores the members whose heartbeats are missing
 */
public record HeartbeatReply(long tenure, boolean wantsFull, Scheduling scheduling, List<Long> silentStores,
        List<Operator> operators,
        Update update) {
    /**
     * The root events that the store lacks.
     *
     * @param reload whether {@code routes} is a checkpoint, which replaces the store's routes
     * @param revision of the store after this update
     * @param routes the events of regions and leaders
     * @param members all members, if one has changed
     */
    public record Update(boolean reload, long revision, List<RootEvent> routes, @Nullable MemberList members) {}
}
