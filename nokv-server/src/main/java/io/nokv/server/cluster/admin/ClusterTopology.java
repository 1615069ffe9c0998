package io.nokv.server.cluster.admin;

import io.nokv.proto.cluster.v1.ListLocksRequest;
import io.nokv.proto.cluster.v1.ListMembersResponse;
import io.nokv.proto.cluster.v1.ListRegionsResponse;
import io.nokv.proto.cluster.v1.Member;
import io.nokv.proto.cluster.v1.MemberRole;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.proto.cluster.v1.Region;
import io.nokv.proto.cluster.v1.RegionHealth;
import io.nokv.proto.cluster.v1.StoreUsage;
import io.nokv.proto.cluster.v1.TransactionLock;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.ClusterSection;
import io.nokv.sql.api.SessionRegistry;
import io.nokv.sql.api.Topology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** What SQL lists of a cluster: its members and regions as the coordinator sees them, and its stores and locks as each node reports them. Thread-safe. */
public final class ClusterTopology implements Topology {
    private final ClusterService service;
    private final RootEventsService rootEvents;
    private final Supplier<Map<Long, String>> addresses;
    private final Nodes nodes;
    private final SessionRegistry sessions;

    /** @param addresses of all members, by id */
    public ClusterTopology(ClusterService service, RootEventsService rootEvents,
            Supplier<Map<Long, String>> addresses, Nodes nodes, SessionRegistry sessions) {
        this.sessions = sessions;
        this.service = service;
        this.rootEvents = rootEvents;
        this.addresses = addresses;
        this.nodes = nodes;
    }

    @Override
    public SessionRegistry sessions() {
        return sessions;
    }

    @Override
    public List<Node> nodes() {
        return nodes(service.members(false));
    }

    public static List<Node> nodes(ListMembersResponse members) {
        return members.getMembersList().stream().map(ClusterTopology::node).toList();
    }

    private static Node node(Member member) {
        return new Node(member.getId(), member.getAddress(), role(member.getRole()), member.getDrained(),
                member.hasEntriesBehind() ? member.getEntriesBehind() : null,
                member.hasSilentMillis() ? member.getSilentMillis() : null, orNull(member.getNote()));
    }

    private static String role(MemberRole role) {
        return role.name().substring("MEMBER_ROLE_".length());
    }

    private static String orNull(String text) {
        return text.isEmpty() ? null : text;
    }

    @Override
    public List<Region> regions() {
        return service.regions(false, true).getRegionsList().stream().map(region -> {
            boolean isKnown = region.getHealth() != RegionHealth.REGION_HEALTH_UNSPECIFIED;
            return new Region(region.getId(), region.getMountsList(),
                    region.getLeaderId() == 0 ? null : region.getLeaderId(), region.getTerm(), region.getMembersList(),
                    orNull(region.getStart()),
                    isKnown ? region.getHealth().name().substring("REGION_HEALTH_".length()) : null,
                    isKnown ? region.getBytes() : null, isKnown ? region.getCommitsPerSecond() : null,
                    isKnown ? region.getReadsPerSecond() : null, orNull(region.getHotDirectory()),
                    region.getIncomingList());
        }).toList();
    }

    @Override
    public List<Store> stores() {
        ListRegionsResponse all = service.regions(false, false);
        List<Store> stores = new ArrayList<>();
        Map<Long, String> members = addresses.get();
        nodes.askAll(members).forEach((id, said) -> {
            UnaryOperator<String> reachable = port -> orNull(ClusterSection.advertised(members.get(id), port));
            StoreUsage usage = ClusterSummary.storeOf(all, id);
            stores.add(said == null || said.getId() != id
                    ? new Store(id, usage.getRegions(), usage.getLeaders(), null, null, null, null, null, null,
                            "it does not answer", orNull(usage.getZone()), usage.getBytes(), usage.getIncoming())
                    : new Store(id, usage.getRegions(), usage.getLeaders(), version(said.getVersion()),
                            said.getDiskSizeBytes(), said.getDiskFreeBytes(), reachable.apply(said.getJdbcAddress()),
                            reachable.apply(said.getGrpcAddress()), reachable.apply(said.getHttpAddress()),
                            orNull(said.getProblem()),
                            orNull(usage.getZone()), usage.getBytes(), usage.getIncoming()));
        });
        return stores;
    }

    /** A node that runs from classes, without a package, has none. */
    private static String version(String said) {
        return said.equals("null") ? null : said;
    }

    @Override
    public List<Event> events() {
        return rootEvents.retained().stream()
                .map(event -> new Event(event.revision(), event.recordedAtMillis(), event.fact().kind().name(),
                        event.action().name(), event.fact().subject(), event.fact().detail()))
                .toList();
    }

    @Override
    public List<Lock> locks() {
        Map<Long, List<TransactionLock>> byNode = new TreeMap<>();
        nodes.askAll(addresses.get(), node -> node.listLocks(ListLocksRequest.getDefaultInstance()))
                .forEach((id, said) -> byNode.put(id, said == null ? List.of() : said.getLocksList()));
        Map<Long, Set<Long>> regions = new HashMap<>();
        byNode.values().stream().flatMap(List::stream)
                .forEach(lock -> regions.computeIfAbsent(lock.getTransaction(), _ -> new HashSet<>())
                        .addAll(List.of(lock.getRegionId(), lock.getPrimaryRegionId())));
        List<Lock> locks = new ArrayList<>();
        byNode.forEach((id, found) -> found.forEach(lock -> locks.add(new Lock(lock.getRegionId(), id,
                lock.getTransaction(), lock.getVersion(), regions.get(lock.getTransaction()).size(), lock.getRows(),
                lock.getLockedRows(), lock.getPrimaryRegionId() == 0 ? null : lock.getPrimaryRegionId()))));
        return locks;
    }
}
