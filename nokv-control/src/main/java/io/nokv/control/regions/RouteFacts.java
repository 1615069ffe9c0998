package io.nokv.control.regions;

import io.nokv.control.root.Fact;
import io.nokv.control.root.RootChange;
import io.nokv.control.root.RootEvent;
import io.nokv.control.route.Route;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The stored form of routes: one REGION fact and one LEADER fact per region. */
public final class RouteFacts {
    private static final String DESCRIPTOR = ".descriptor";

    private RouteFacts() {}

    /** Adds the facts of {@code region} to {@code change}. */
    public static void put(RootChange change, Route region, String firstMount) {
        RegionDescriptor descriptor = region.region();
        change.put(Fact
                .of(Fact.Kind.REGION, descriptor.id(), descriptor.epoch().version() + descriptor.epoch().confVersion())
                .with("voters", stores(descriptor, false)).with("learners", stores(descriptor, true))
                .with("first_mount", firstMount).with("version", descriptor.epoch().version())
                .with(DESCRIPTOR, Base64.getEncoder().encodeToString(descriptor.encode())));
        if (region.leader() != 0) {
            change.put(Fact.of(Fact.Kind.LEADER, descriptor.id(), region.term()).with("node", region.leader())
                    .with("term", region.term()));
        }
    }

    /** Adds the removal of a region to {@code change}. */
    public static void remove(RootChange change, long region) {
        change.remove(Fact.Kind.REGION, region).remove(Fact.Kind.LEADER, region);
    }

    /** Returns the routes in a checkpoint of the root log. */
    public static RegionMap load(List<RootEvent> checkpoint) {
        RegionMap map = new RegionMap();
        for (Fact.Kind kind : List.of(Fact.Kind.REGION, Fact.Kind.LEADER)) {
            checkpoint.stream().filter(event -> event.fact().kind() == kind).forEach(event -> apply(event, map));
        }
        return map;
    }

    /** Applies {@code event} to {@code map}. Returns the region that it added or updated, or null. */
    public static @Nullable Route apply(RootEvent event, RegionMap map) {
        Fact fact = event.fact();
        if (!concernsRoutes(event)) {
            return null;
        }
        long id = Long.parseLong(fact.subject());
        if (event.action() == RootEvent.Action.REMOVED) {
            map.remove(id);
        } else if (fact.kind() == Fact.Kind.LEADER) {
            map.setLeader(id, Long.parseLong(fact.attributes().getOrDefault("node", "0")), fact.era());
        } else {
            // Events of release 0.2.0 have no descriptor; the region's leader reports it.
            String descriptor = fact.attributes().get(DESCRIPTOR);
            if (descriptor != null) {
                map.put(RegionDescriptor.decode(Base64.getDecoder().decode(descriptor)), _ -> {});
            }
        }
        return map.get(id);
    }

    public static boolean concernsRoutes(RootEvent event) {
        return event.fact().kind() == Fact.Kind.REGION || event.fact().kind() == Fact.Kind.LEADER;
    }

    private static String stores(RegionDescriptor region, boolean learners) {
        return region.peers().stream().filter(peer -> (peer.role() == Peer.Role.LEARNER) == learners)
                .map(Peer::storeId).sorted().map(String::valueOf).collect(Collectors.joining(","));
    }
}
