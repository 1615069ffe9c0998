package io.nokv.server.cluster;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nokv.proto.cluster.v1.ClusterNodeGrpc.ClusterNodeBlockingStub;
import io.nokv.proto.cluster.v1.JoinRequest;
import io.nokv.proto.cluster.v1.ListMembersRequest;
import io.nokv.proto.cluster.v1.ListRegionsRequest;
import io.nokv.proto.cluster.v1.Member;
import io.nokv.proto.cluster.v1.MemberRole;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.proto.cluster.v1.Region;
import io.nokv.proto.cluster.v1.RegionHealth;
import io.nokv.proto.cluster.v1.RemoveMemberRequest;
import io.nokv.proto.cluster.v1.SetSchedulingRequest;
import io.nokv.proto.cluster.v1.SplitMountRequest;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.ServerConfigs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The fixture of whole nodes in this process: the founders, by number, and those that join them. */
public final class TestCluster implements AutoCloseable {
    private static final int NODES = 3;
    private static final int MOST_JOINED = 3;

    private final Path directory;
    private final HeldPorts ports;
    private final Map<Integer, String> members = new TreeMap<>();
    private final Map<Integer, String> founders = new TreeMap<>();
    private final Map<Integer, NokvConfig> configs = new TreeMap<>();
    private final Map<Integer, ClusterNode> nodes = new ConcurrentSkipListMap<>();
    private final Map<Integer, SteppedClock> clocks = new ConcurrentSkipListMap<>();
    /** By sending and receiving node; empty unless the links can be cut. */
    private final Map<List<Integer>, TestLink> links = new HashMap<>();
    private int joined;
    /** Null unless it was started {@link #withGateway}. */
    private ClusterNode gateway;

    /** Starts all of them in {@code directory}. */
    public TestCluster(Path directory) {
        this(directory, config -> config);
    }

    /** Starts all of them, with further settings. */
    TestCluster(Path directory, UnaryOperator<NokvConfig> settings) {
        this(directory, NODES, settings, false);
        startAll();
    }

    /** Starts three nodes whose links can be {@linkplain #cut cut}. */
    static TestCluster withLinks(Path directory) {
        return new TestCluster(directory, NODES, config -> config, true).startAll();
    }

    /** Configures nodes that all name each other, and starts none. */
    static TestCluster stopped(Path directory, int founders) {
        return new TestCluster(directory, founders, config -> config, false);
    }

    /** Starts 3 to 5 stores with three replicas of each region, and a gateway. */
    public static TestCluster withGateway(Path directory, int stores) {
        return withGateway(new TestCluster(directory), stores);
    }

    /** Adds the further stores and a gateway to a new cluster. */
    public static TestCluster withGateway(TestCluster cluster, int stores) {
        cluster.leader();
        cluster.retry(node -> node.setScheduling(SetSchedulingRequest.newBuilder().setReplicas(3).build()));
        for (int count = NODES; count < stores; count++) {
            cluster.join(ClusterSection.STORE);
        }
        ClusterNode gateway = cluster.node(cluster.join(ClusterSection.GATEWAY));
        cluster.gateway = gateway;
        Await.value("the gateway to be ready", gateway::describe,
                node -> node.getLeaderId() != 0 && gateway.namespace().executor().ifOpen() != null);
        return cluster;
    }

    private TestCluster(Path directory, int count, UnaryOperator<NokvConfig> settings, boolean hasLinks) {
        this.directory = directory;
        this.ports = new HeldPorts(3 * (count + MOST_JOINED));
        for (int number = 1; number <= count; number++) {
            int first = 3 * (number - 1);
            members.put(number, "127.0.0.1:" + ports.get(first));
            configs.put(number, settings.apply(
                    LocalServer.config().withPorts(null, ports.get(first + 1), ports.get(first + 2), 0)));
            for (int from = 1; hasLinks && from <= count; from++) {
                if (from != number) {
                    links.put(List.of(from, number), new TestLink(ports.get(first)));
                }
            }
        }
        founders.putAll(members);
    }

    /** Starts the founders that do not run. */
    TestCluster startAll() {
        founders.keySet().stream().filter(number -> !nodes.containsKey(number)).toList().forEach(this::start);
        // Until then the cluster is as small as those that do.
        nodes.values().forEach(TestCluster::awaitPart);
        return this;
    }

    /** Waits until a founder takes part: without a majority that knows its directory it would not begin to. */
    private static void awaitPart(ClusterNode node) {
        Await.until("the node to know a leader", () -> node.describe().getLeaderId() != 0);
    }

    /** A cluster of one node, with the database that a server which worked alone has in {@code database}. */
    TestCluster(Path directory, Path database) {
        this.directory = directory;
        this.ports = new HeldPorts(3 * (NODES + MOST_JOINED));
        members.put(1, "127.0.0.1:" + ports.get(0));
        founders.putAll(members);
        configs.put(1, LocalServer.config().withPorts(null, ports.get(1), ports.get(2), 0));
        nodes.put(1, ClusterNode.start(database,
                configs.get(1).withCluster(new ClusterSection(null, null, members.get(1), null))));
    }

    public void start(int number) {
        start(number, data(number));
    }

    ClusterNode start(int number, Path data) {
        ClusterNode node = ClusterNode.start(data, config(number), clock(number));
        nodes.put(number, node);
        return node;
    }

    /** Of a founder. */
    SteppedClock clock(long number) {
        return clocks.computeIfAbsent((int) number, _ -> new SteppedClock());
    }

    NokvConfig config(int number) {
        Map<Integer, String> addresses = new TreeMap<>(founders);
        addresses.replaceAll((to,
                direct) -> links.containsKey(List.of(number, to)) ? links.get(List.of(number, to)).address() : direct);
        return configs.get(number)
                .withCluster(new ClusterSection(number, addresses));
    }

    /** Cuts or heals the links between two founders, in both directions. */
    void cut(int one, int other, boolean now) {
        links.get(List.of(one, other)).cut(now);
        links.get(List.of(other, one)).cut(now);
    }

    /** Returns the data directory of a founder. */
    Path data(int number) {
        return directory.resolve("n" + number);
    }

    /** Keeps a place for the next one that is to {@link #join}; returns its number. */
    int expectNext() {
        String address = "127.0.0.1:" + ports.get(3 * (founders.size() + joined));
        return (int) ask(node -> node.join(JoinRequest.newBuilder().setAddress(address).build())).getId();
    }

    /** Starts a new node that joins the others; returns its number. */
    int join() {
        return join(false);
    }

    int join(boolean asSpare) {
        return join(section -> section.replacing(asSpare, 0));
    }

    /** The same with another role. */
    int join(String role) {
        return join(section -> section.as(role));
    }

    private int join(UnaryOperator<ClusterSection> settings) {
        int first = 3 * (founders.size() + joined++);
        String address = "127.0.0.1:" + ports.get(first);
        NokvConfig config = LocalServer.config().withPorts(null, ports.get(first + 1), ports.get(first + 2), 0)
                .withTls(configs.get(1).tls())
                .withCluster(settings
                        .apply(new ClusterSection(null, null, address, List.copyOf(members.values()))));
        ClusterNode node = ClusterNode.start(directory.resolve("joined" + joined), config);
        int number = (int) node.id();
        members.put(number, address);
        nodes.put(number, node);
        return number;
    }

    /** Starts a node on {@code data} that the cluster is to refuse; returns what it says at its end. */
    String startRefused(int number, Path data) {
        try (ClusterNode node = ClusterNode.start(data, config(number))) {
            return node.ended().join();
        }
    }

    /** Where the other nodes reach it. */
    String address(int number) {
        return members.get(number);
    }

    /** What the cluster says of its members, by number. */
    Map<Long, Member> members() {
        Map<Long, Member> all = new TreeMap<>();
        ask(node -> node.listMembers(ListMembersRequest.getDefaultInstance())).getMembersList()
                .forEach(member -> all.put(member.getId(), member));
        return all;
    }

    /** Asks the first node that answers. */
    <A> A ask(Function<ClusterNodeBlockingStub, A> question) {
        try (Nodes asked = Nodes.of(config(1), config(1).cluster().hosts())) {
            StatusRuntimeException last = null;
            for (int number : nodes.keySet()) {
                try {
                    return question.apply(asked.at(members.get(number), 60_000));
                } catch (StatusRuntimeException e) {
                    if (e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
                        throw e;
                    }
                    last = e;
                }
            }
            throw last;
        }
    }

    /** Takes a member out; returns what it says at its end, null when it does not run. */
    String remove(int number) {
        ask(node -> node.removeMember(RemoveMemberRequest.newBuilder().setId(number).build()));
        ClusterNode removed = nodes.remove(number);
        if (removed == null) {
            return null;
        }
        String last = removed.ended().join();
        removed.close();
        return last;
    }

    /** Waits until {@code number} is what it is to be. */
    void awaitRole(long number, MemberRole role) {
        Await.value("node " + number + " to be " + role, () -> members().get(number),
                member -> member != null && member.getRole() == role);
    }

    void awaitSize(int size) {
        Await.value(size + " members", this::members, all -> all.size() == size);
    }

    /** Of all nodes, for one client. */
    String grpcAddresses() {
        return String.join(",", configs.values().stream().map(config -> "127.0.0.1:" + config.grpc().port()).toList());
    }

    /** Waits until {@code number} has everything. */
    void awaitRows(long number) {
        Await.value("node " + number + " to catch up", () -> members().get(number),
                member -> member.hasEntriesBehind() && member.getEntriesBehind() <= 0);
    }

    /** Returns where JDBC clients found it. */
    public String stop(int number) {
        ClusterNode node = nodes.remove(number);
        node.close();
        return node.jdbcAddress();
    }

    /** The number of the node that serves clients; waits for one. */
    public int leader() {
        try (Nodes asked = Nodes.of(config(1), config(1).cluster().hosts())) {
            return Await.value("a leader", () -> nodes.keySet().stream().filter(number -> {
                var node = asked.ask(members.get(number));
                return node != null && node.getServes();
            }).findFirst(), Optional::isPresent).orElseThrow();
        }
    }

    /** Every node that runs. */
    List<ClusterNode> running() {
        return List.copyOf(nodes.values());
    }

    /** What a node says of itself once its replica can be read. */
    static Node awaitReads(ClusterNode node) {
        return Await.value("a readable replica", node::describe, said -> !said.getReplicaGrpcAddress().isEmpty());
    }

    public ClusterNode node(int number) {
        return nodes.get(number);
    }

    /** A node that runs and does not lead. */
    public ClusterNode follower() {
        int leader = leader();
        return nodes.entrySet().stream().filter(node -> node.getKey() != leader).findFirst().orElseThrow().getValue();
    }

    List<Integer> founderIds() {
        return List.copyOf(founders.keySet());
    }

    /** Returns the section {@code cluster} of a node's {@code nokv.json}. */
    String json(int id) {
        return "{ \"cluster\": { " + ServerConfigs.founder(id, List.copyOf(founders.values())) + " } }";
    }

    /** Runs {@code nokv cluster WORDS} at the first node that runs, and repeats it while the root has no leader. */
    void insist(String words) {
        String command = "cluster " + words + " --addr " + members.get(nodes.keySet().iterator().next());
        Await.value(words, () -> CapturedRun.of(command.split(" ", -1)), ended -> ended.code() != ExitCode.UNAVAILABLE)
                .expect(0);
    }

    /** Repeats {@link #ask} until it succeeds. */
    <A> A retry(Function<ClusterNodeBlockingStub, A> call) {
        return Await.<Optional<A>, RuntimeException>value("the coordinator to answer", () -> {
            try {
                return Optional.of(ask(call));
            } catch (StatusRuntimeException e) {
                System.out.println("repeating a call after " + e.getStatus());
                return Optional.empty();
            }
        }, Optional::isPresent).orElseThrow();
    }

    void awaitReady() {
        Await.until("the nodes to be ready", () -> nodes.values().stream()
                .allMatch(node -> node.namespace().executor().ifOpen() != null && ClusterChecks.isReady(node)));
    }

    /** Makes a region start at a directory, and returns its id. */
    public long split(String mount, String path) {
        return retry(node -> node.splitMount(
                SplitMountRequest.newBuilder().setMount(mount).setPath(ByteString.copyFromUtf8(path)).build()))
                .getRegionId();
    }

    public List<Region> regions() {
        return retry(node -> node.listRegions(ListRegionsRequest.newBuilder().setWithoutPaths(true).build()))
                .getRegionsList();
    }

    /** Waits until every region has a leader and exactly three replicas, and returns the regions. */
    List<Region> awaitThreeReplicas() {
        awaitReady();
        return Await.value("three replicas of each region", this::regions,
                all -> !all.isEmpty() && all.stream().allMatch(
                        region -> region.getMembersCount() == 3
                                && region.getHealth() == RegionHealth.REGION_HEALTH_HEALTHY));
    }

    /** Waits until every store has a region, and none has all. */
    public void awaitSpread() {
        Await.value("every store to have some regions, and none all", Duration.ofMinutes(3), this::regions,
                this::isSpread);
    }

    boolean isSpread(List<Region> all) {
        return stores().mapToLong(
                store -> all.stream().filter(region -> region.getMembersList().contains((long) store)).count())
                .allMatch(count -> count > 0 && count < all.size());
    }

    private Stream<Integer> stores() {
        return members.keySet().stream().filter(number -> gateway == null || number != gateway.id());
    }

    /** Returns where the stores listen for other nodes. */
    public List<String> storeAddresses() {
        return stores().map(members::get).toList();
    }

    public ClusterNode gateway() {
        return gateway;
    }

    /** Returns how many calls the nodes have sent to each other to read rows or claim numbers. */
    long calls() {
        return running().stream().mapToLong(node -> node.regions().kv().stats().remoteReadsTotal()).sum();
    }

    /** Returns the gateway's ports for clients, as {@code nokv server} prints them. */
    public String readyLine() {
        return "jdbc=" + gateway.jdbcAddress() + " grpc=" + gateway.grpcAddress();
    }

    /** Stops all nodes at once, because each waits up to a second for the connections of those that still run. */
    @Override
    public void close() {
        List<ClusterNode> stopping = running();
        nodes.clear();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            CompletableFuture.allOf(stopping.stream().map(node -> CompletableFuture.runAsync(node::close, threads))
                    .toArray(CompletableFuture<?>[]::new)).join();
        }
        links.values().forEach(TestLink::close);
        ports.close();
    }
}
