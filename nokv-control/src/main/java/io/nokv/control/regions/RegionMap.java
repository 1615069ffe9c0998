package io.nokv.control.regions;

import io.nokv.control.route.Route;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionEpoch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The regions of a cluster by range. Updates may arrive in any order: epochs decide between descriptors, and terms between leaders. While the parts
 * of a split are reported one by one, the map may have a gap, or a stale region that reaches into a newer one. Not thread-safe.
 */
public final class RegionMap {
    private final NavigableMap<Boundary, Route> byStart = new TreeMap<>();
    private final Map<Long, Route> byId = new HashMap<>();

    public @Nullable Route get(long id) {
        return byId.get(id);
    }

    /** Returns the region that contains {@code key}, or null in a gap. */
    public @Nullable Route find(Boundary key) {
        Map.Entry<Boundary, Route> floor = byStart.floorEntry(key);
        return floor != null && floor.getValue().region().range().contains(key.key()) ? floor.getValue() : null;
    }

    /** Returns all regions in key order. */
    public List<Route> all() {
        return List.copyOf(byStart.values());
    }

    /** Returns whether {@code regions}, in key order, cover every key exactly once. */
    public static boolean isWhole(List<RegionDescriptor> regions) {
        byte[] next = {};
        for (RegionDescriptor region : regions) {
            if (next == null || !Arrays.equals(next, region.range().from())) {
                return false;
            }
            next = region.range().to();
        }
        return next == null;
    }

    /**
     * Adds or updates a region, and removes the regions that it has absorbed.
     *
     * @param onRemoved receives the id of each absorbed region
     * @return false, and changes nothing, if the map has newer information about the region or its range
     */
    public boolean put(RegionDescriptor region, LongConsumer onRemoved) {
        Route before = byId.get(region.id());
        if (before != null && isOlder(region.epoch(), before.region().epoch())) {
            return false;
        }
        List<Route> inside = startingIn(region.range());
        inside.removeIf(other -> other.region().id() == region.id());
        Route atStart = find(Boundary.startOf(region));
        if ((atStart != null && supersedes(atStart, region))
                || inside.stream().anyMatch(other -> supersedes(other, region))) {
            return false;
        }
        for (Route absorbed : inside) {
            remove(absorbed.region().id());
            onRemoved.accept(absorbed.region().id());
        }
        remove(region.id());
        store(before == null ? new Route(region, 0, 0) : new Route(region, before.leader(), before.term()));
        return true;
    }

    /** Sets the leader of a region. Returns false if the region is unknown or has had a later term. */
    public boolean setLeader(long id, long leader, long term) {
        Route before = byId.get(id);
        if (before == null || term < before.term()) {
            return false;
        }
        store(new Route(before.region(), leader, term));
        return true;
    }

    public void remove(long id) {
        Route removed = byId.remove(id);
        if (removed != null) {
            byStart.remove(Boundary.startOf(removed.region()));
        }
    }

    private void store(Route region) {
        byId.put(region.region().id(), region);
        byStart.put(Boundary.startOf(region.region()), region);
    }

    private List<Route> startingIn(KeyRange range) {
        NavigableMap<Boundary, Route> tail = byStart.tailMap(new Boundary(range.from()), true);
        return new ArrayList<>((range.to() == null ? tail : tail.headMap(new Boundary(range.to()), false)).values());
    }

    private static boolean supersedes(Route known, RegionDescriptor reported) {
        return known.region().id() != reported.id() && known.region().epoch().version() > reported.epoch().version();
    }

    private static boolean isOlder(RegionEpoch epoch, RegionEpoch known) {
        return epoch.version() < known.version()
                || (epoch.version() == known.version() && epoch.confVersion() < known.confVersion());
    }
}
