package io.nokv.control.route;

import io.nokv.control.rpc.Codec;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionEpoch;
import io.nokv.raft.store.RegionStatus;

/**
 * A region and its leader, as some node knew them.
 *
 * @param leader the leader's node; 0 if it is unknown
 */
public record Route(RegionDescriptor region, long leader, long term) {
    public static final Codec<Route> CODEC = new Codec<>(
            (out, route) -> out.bytes(route.region.encode()).varint(route.leader).varint(route.term),
            in -> new Route(RegionDescriptor.decode(in.bytes()), in.varint(), in.varint()));

    /** Returns the route that a replica on {@code store} knows. The status must have a descriptor. */
    public static Route of(RegionStatus status, long store) {
        return new Route(status.region(), status.isLeader() ? store : status.leaderStoreId(), status.term());
    }

    /** Returns the newer parts of this route and {@code other}, which is of the same region. */
    Route merge(Route other) {
        RegionEpoch mine = region.epoch();
        RegionEpoch theirs = other.region.epoch();
        boolean isNewer = theirs.version() > mine.version()
                || (theirs.version() == mine.version() && theirs.confVersion() > mine.confVersion());
        // A node that is cut off raises its term without finding a leader, so only a term with a leader counts.
        Route led = other.leader != 0 && (leader == 0 || other.term > term) ? other : this;
        return new Route(isNewer ? other.region : region, led.leader, led.term);
    }
}
