package io.nokv.control.node;

import io.nokv.control.heartbeat.HeartbeatReply;
import io.nokv.control.members.MemberList;
import io.nokv.control.regions.RegionMap;
import io.nokv.control.regions.RouteFacts;
import io.nokv.control.root.RootEvent;
import io.nokv.control.root.RootReader;
import io.nokv.control.root.RootRows;
import io.nokv.control.route.Route;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A node's cache of the members and routes in the root. It follows the root's events, which arrive with the replies to heartbeats, so the node needs no
 * replica of the root. Thread-safe.
 */
public final class RootFollower {
    private final RootRows replica;
    private RegionMap routes = new RegionMap();
    /** Null after the routes have changed. */
    private @Nullable Map<Long, Long> regionByLeader;
    private volatile long revision = -1;
    /** The revision that {@link #members} is at least as new as. */
    private long membersRevision = -1;
    private volatile MemberList members = MemberList.EMPTY;

    /** @param replica the rows of this node's replica of the root; empty while it has none */
    public RootFollower(RootRows replica) {
        this.replica = replica;
        readReplica();
    }

    /** Adopts the members in this node's replica of the root, if they are newer. That needs no coordinator, so Raft can elect one. */
    public void readReplica() {
        long stored = new RootReader(replica).revision();
        synchronized (this) {
            if (stored <= membersRevision && !members.clusterId().isEmpty()) {
                return;
            }
        }
        MemberList read = MemberList.read(replica);
        if (!read.clusterId().isEmpty() && !read.byId().isEmpty()) {
            adopt(read, stored);
        }
    }

    private synchronized void adopt(MemberList list, long atRevision) {
        if (atRevision >= membersRevision) {
            members = list;
            membersRevision = atRevision;
        }
    }

    /** Applies an update, and returns the routes that it has changed. */
    synchronized List<Route> apply(HeartbeatReply.Update update) {
        List<Route> changed = new ArrayList<>();
        if (update.reload()) {
            routes = RouteFacts.load(update.routes());
            changed.addAll(routes.all());
        } else {
            for (RootEvent event : update.routes()) {
                Route route = RouteFacts.apply(event, routes);
                if (route != null) {
                    changed.add(route);
                }
            }
        }
        if (update.reload() || !update.routes().isEmpty()) {
            regionByLeader = null;
        }
        MemberList updated = update.members();
        adopt(updated == null ? members : updated, update.revision());
        revision = update.revision();
        return changed;
    }

    /** Returns the revision of the last event that was applied, or -1 before the first update. */
    public long revision() {
        return revision;
    }

    public MemberList members() {
        return members;
    }

    /** Returns the routes in key order. */
    public synchronized List<Route> routes() {
        return routes.all();
    }

    /** Returns the first region of each node that leads any. */
    public synchronized Map<Long, Long> regionByLeader() {
        if (regionByLeader == null) {
            Map<Long, Long> first = new LinkedHashMap<>();
            routes.all().forEach(route -> first.putIfAbsent(route.leader(), route.region().id()));
            regionByLeader = Collections.unmodifiableMap(first);
        }
        return regionByLeader;
    }
}
