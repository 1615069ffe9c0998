package io.nokv.server.cluster;

import io.nokv.proto.cluster.v1.ListLocksRequest;
import io.nokv.proto.cluster.v1.ListMembersResponse;
import io.nokv.proto.cluster.v1.Member;
import io.nokv.proto.cluster.v1.MemberRole;
import io.nokv.sql.api.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** What SQL lists of a cluster: its members as the leader sees them, its regions as this node does, its stores as each tells. Thread-safe. */
final class ClusterTopology implements Topology {
    private final ClusterService service;
    private final RootEventsService rootEvents;
    private final Supplier<NodeRegions> regions;
    private final Supplier<Map<Long, String>> addresses;
    private final Nodes nodes;

    /** @param addresses of all members, by id */
    ClusterTopology(ClusterService service, RootEventsService rootEvents, Supplier<NodeRegions> regions,
            Supplier<Map<Long, String>> addresses, Nodes nodes) {
        this.service = service;
        this.rootEvents = rootEvents;
        this.regions = regions;
        this.addresses = addresses;
        this.nodes = nodes;
    }

    @Override
    public List<Node> nodes() {
        return nodes(service.members(false));
    }

    static List<Node> nodes(ListMembersResponse members) {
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
        return regions.get().list().getRegionsList().stream()
                .map(region -> new Region(region.getId(), region.getMountsList(),
                        region.getLeaderId() == 0 ? null : region.getLeaderId(), region.getTerm(),
                        region.getMembersList()))
                .toList();
    }

    @Override
    public List<Store> stores() {
        List<Region> all = regions();
        List<Store> stores = new ArrayList<>();
        nodes.askAll(addresses.get()).forEach((id, said) -> {
            int replicas = (int) all.stream().filter(region -> region.nodes().contains(id)).count();
            int leaders = (int) all.stream().filter(region -> id.equals(region.leader())).count();
            stores.add(said == null || said.getId() != id
                    ? new Store(id, replicas, leaders, null, null, null, null, null, null, "it does not answer")
                    : new Store(id, replicas, leaders, version(said.getVersion()), said.getDiskSizeBytes(),
                            said.getDiskFreeBytes(), orNull(said.getJdbcAddress()), orNull(said.getGrpcAddress()),
                            orNull(said.getHttpAddress()), orNull(said.getProblem())));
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
        List<Lock> locks = new ArrayList<>();
        nodes.askAll(addresses.get(), node -> node.listLocks(ListLocksRequest.getDefaultInstance()))
                .forEach((id, said) -> {
                    if (said != null) {
                        said.getLocksList().forEach(lock -> locks.add(new Lock(lock.getRegionId(), id,
                                lock.getTransaction(), lock.getVersion(), lock.getRegions(), lock.getRows())));
                    }
                });
        return locks;
    }
}
