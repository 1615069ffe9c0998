package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.InsecureChannelCredentials;
import io.grpc.StatusRuntimeException;
import io.nokv.proto.cluster.v1.ClusterNodeGrpc.ClusterNodeBlockingStub;
import io.nokv.proto.cluster.v1.DrainMemberRequest;
import io.nokv.proto.cluster.v1.ListMembersRequest;
import io.nokv.proto.cluster.v1.ListRegionsRequest;
import io.nokv.proto.cluster.v1.Member;
import io.nokv.proto.cluster.v1.MemberRole;
import io.nokv.proto.cluster.v1.RegionHealth;
import io.nokv.proto.cluster.v1.RemoveMemberRequest;
import io.nokv.proto.cluster.v1.SplitMountRequest;
import io.nokv.raft.admin.AdminException;
import io.nokv.raft.admin.RaftAdminClient;
import io.nokv.raft.region.Peer;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Directories;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Jvm;
import io.nokv.testing.ServerConfigs;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Real nodes whose links, clocks and disks a test can spoil. Each disk is a small file system in memory, where this user may mount
 * one; else they cannot fill.
 */
final class StormCluster implements AutoCloseable {
    /** The first three found the cluster, and the others join it. Each region has three replicas. */
    static final int NODES = Integer.getInteger("nokv.chaos.nodes", 3);
    static final int FOUNDERS = 3;
    /** Whether the earlier release can run beside this one, so that nodes are upgraded one by one. */
    private static final boolean ROLLING = Boolean.getBoolean("nokv.chaos.rolling");
    private static final String DISK_BYTES = "1500m";
    private static final long ANSWER_MILLIS = 30_000;
    /** A cluster that is not whole by then never will be. */
    private static final long WHOLE_NANOS = 60 * RetryingClient.DEADLINE.toNanos();
    private static final int MOST_TURNS = 1_000;
    private static final Set<MemberRole> VOTERS = Set.of(MemberRole.MEMBER_ROLE_LEADER,
            MemberRole.MEMBER_ROLE_FOLLOWER);
    private static final byte[] ZEROS = new byte[64 << 10];

    private final Path directory;
    /** For HTTP and PostgreSQL, too: a node that opens its database again needs the ports that it had. */
    private final HeldPorts ports = new HeldPorts(5 * NODES);
    private final List<Integer> nodePorts;
    private final List<Integer> grpcPorts;
    private final List<Integer> jdbcPorts;
    private final Relay[] links = new Relay[NODES];
    private final long[] aheadMillis = new long[NODES];
    private final ChildProcess[] nodes = new ChildProcess[NODES];
    private final boolean ownDisks;
    /** Null without one. */
    private final OtherVersion before;
    private final boolean[] runsBefore = new boolean[NODES];
    private boolean isOld;

    /** @param before with which all nodes begin; null: they have that of the test */
    StormCluster(Path directory, OtherVersion before) throws IOException {
        this.directory = directory;
        this.before = before;
        isOld = before != null && !ROLLING;
        Arrays.fill(runsBefore, before != null);
        nodePorts = IntStream.range(0, NODES).mapToObj(ports::get).toList();
        grpcPorts = IntStream.range(NODES, 2 * NODES).mapToObj(ports::get).toList();
        jdbcPorts = IntStream.range(2 * NODES, 3 * NODES).mapToObj(ports::get).toList();
        boolean mounted = true;
        for (int node = 0; node < NODES; node++) {
            Files.createDirectories(disk(node));
            mounted &= run("mount", "-t", "tmpfs", "-o", "size=" + DISK_BYTES, "tmpfs", disk(node).toString());
            configure(node);
        }
        ownDisks = mounted;
        try {
            startAll(0, FOUNDERS);
            startAll(FOUNDERS, NODES);
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private static boolean run(String... command) throws IOException {
        return new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start().onExit().join().exitValue() == 0;
    }

    private void configure(int node) throws IOException {
        links[node] = new Relay();
        String others = IntStream.range(0, NODES).filter(other -> other != node)
                .mapToObj(other -> "\"" + nodeAddresses().get(other) + "\"").collect(Collectors.joining(", "));
        String place = node < FOUNDERS
                ? ServerConfigs.founder(node + 1, nodeAddresses().subList(0, FOUNDERS))
                : "\"address\": \"" + nodeAddresses().get(node) + "\", \"join\": [" + others + "]";
        Files.writeString(config(node),
                """
                        {"data": "%s", "jdbc": {"port": %d}, "http": {"port": %d}, "postgres": {"port": %d, "mode": true}, "grpc": {"port": %d},
                         "cluster": {"replaceAfterMillis": 2000, %s}}
                        """
                        .formatted(data(node), jdbcPorts.get(node), ports.get(3 * NODES + node),
                                ports.get(4 * NODES + node),
                                grpcPorts.get(node), place));
    }

    private Path config(int node) {
        return directory.resolve("n" + node + ".json");
    }

    private Path disk(int node) {
        return directory.resolve("disk" + node);
    }

    Path data(int node) {
        return disk(node).resolve("data");
    }

    private Path ballast(int node) {
        return disk(node).resolve("ballast");
    }

    /** Where the nodes take namespace calls. */
    List<Integer> grpcPorts() {
        return grpcPorts;
    }

    /** Returns the addresses where the nodes listen for each other. */
    List<String> nodeAddresses() {
        return nodePorts.stream().map(port -> "127.0.0.1:" + port).toList();
    }

    /** Where the nodes take SQL. */
    List<Integer> jdbcPorts() {
        return jdbcPorts;
    }

    void start(int node) throws IOException {
        Jvm jvm = runsBefore[node] ? before.nokv() : ClassArchive.nokv();
        nodes[node] = new ChildProcess(jvm.withMain(StormNode.class).command(config(node).toString(),
                Long.toString(aheadMillis[node]), Integer.toString(links[node].port())),
                directory.resolve("n" + node + ".log"));
        nodes[node].readyLine();
    }

    /** Starts all nodes at the same time. */
    void startAll() {
        startAll(0, NODES);
    }

    private void startAll(int from, int to) {
        CompletableFuture.allOf(IntStream.range(from, to).mapToObj(node -> CompletableFuture.runAsync(() -> {
            try {
                start(node);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }, work -> Thread.ofPlatform().start(work))).toArray(CompletableFuture<?>[]::new)).join();
    }

    /** Returns whether the nodes still run the earlier release. */
    boolean isOld() {
        return isOld;
    }

    /** Stops or kills all nodes, and starts them with the release of the test. */
    void upgrade(boolean killed) throws IOException, InterruptedException {
        if (killed) {
            for (int node = 0; node < NODES; node++) {
                kill(node);
            }
        } else {
            end();
        }
        isOld = false;
        Arrays.fill(runsBefore, false);
        startAll();
        awaitWhole();
    }

    /** Returns whether some node still runs the earlier release. */
    boolean awaitsUpgrade() {
        return runsBefore[NODES - 1];
    }

    /** Drains and restarts one node after the other, each with the release of the test. */
    void restartOneByOne() throws IOException, InterruptedException {
        for (int node = 0; node < NODES; node++) {
            upgrade(node);
        }
        awaitWhole();
    }

    /** Drains a node, and restarts it with the release of the test. */
    void upgrade(int node) throws IOException, InterruptedException {
        awaitWhole();
        drain(node, true);
        assertEquals(0, nodes[node].endInput(), nodes[node]::errors);
        runsBefore[node] = false;
        start(node);
        drain(node, false);
    }

    void kill(int node) throws InterruptedException {
        nodes[node].kill();
    }

    void stand(int node, boolean still) throws IOException, InterruptedException {
        nodes[node].signal(still ? "STOP" : "CONT");
    }

    /** Cuts the link from one node to another, one way, or makes it whole. */
    void cut(int from, int to, boolean now) {
        if (from != to) {
            links[from].cut(nodePorts.get(to), now);
        }
    }

    /** Steps the wall clock of a node to where it is ahead of the right time by so much; that stays when the node is started again. */
    void setClock(int node, long millis) throws IOException {
        aheadMillis[node] = millis;
        nodes[node].say(Long.toString(millis));
    }

    boolean disksFill() {
        return ownDisks;
    }

    /** Takes all space that the disk of a node has left. */
    void fill(int node) throws IOException {
        try (OutputStream out = Files.newOutputStream(ballast(node))) {
            while (disk(node).toFile().getUsableSpace() > 0) {
                out.write(ZEROS);
            }
        } catch (IOException e) {
            // Somebody else took the last of it.
            if (disk(node).toFile().getUsableSpace() > ZEROS.length) {
                throw e;
            }
        }
    }

    /** Returns when the node takes part again. */
    void free(int node) throws IOException, InterruptedException {
        Files.deleteIfExists(ballast(node));
        if (isOld) {
            kill(node);
            start(node);
        }
        awaitWhole();
    }

    /** The machine of a node is back with an empty disk; returns when it votes again, under a new id. */
    void loseDisk(int node) throws IOException, InterruptedException {
        awaitWhole();
        kill(node);
        beginAnew(node);
    }

    /** A node is taken out, and its machine begins anew. */
    void remove(int node) throws IOException, InterruptedException {
        long id = idOf(node);
        ask(any -> any.removeMember(RemoveMemberRequest.newBuilder().setId(id).build()));
        kill(node);
        beginAnew(node);
    }

    private void beginAnew(int node) throws IOException, InterruptedException {
        Directories.delete(data(node));
        start(node);
        awaitWhole();
    }

    private void awaitWhole() throws InterruptedException {
        try {
            Await.until("every node to take part", Duration.ofNanos(WHOLE_NANOS), this::isWhole);
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + ": " + members(), e);
        }
    }

    /** Whether every region has three working voters, and no member is about to go: only then can one be lost. */
    private boolean isWhole() {
        List<Member> members = members();
        return members.size() == NODES && members.stream().allMatch(member -> VOTERS.contains(member.getRole()))
                && (NODES == FOUNDERS
                        ? nodePorts.stream().allMatch(StormCluster::votesEverywhere)
                        : areRegionsHealthy());
    }

    private boolean areRegionsHealthy() {
        return ask(any -> any.listRegions(ListRegionsRequest.newBuilder().setWithoutPaths(true).build()))
                .getRegionsList().stream().allMatch(region -> region.getHealth() == RegionHealth.REGION_HEALTH_HEALTHY);
    }

    /** Asks the store of regions of a node: it says the same in all versions. */
    private static boolean votesEverywhere(int port) {
        try (RaftAdminClient admin = RaftAdminClient.of("127.0.0.1:" + port, Duration.ofMillis(ANSWER_MILLIS))) {
            return admin.regions().stream().map(RaftAdminClient::region).allMatch(region -> region != null
                    && region.peers().size() == NODES
                    && region.peers().stream().allMatch(peer -> peer.role() == Peer.Role.VOTER));
        } catch (AdminException e) {
            return false;
        }
    }

    private List<Member> members() {
        return ask(any -> any.listMembers(ListMembersRequest.getDefaultInstance())).getMembersList().stream()
                .filter(member -> member.getRole() != MemberRole.MEMBER_ROLE_GATEWAY).toList();
    }

    /** Which one leads the first region. */
    int leader() {
        Member leader = Await.value("a leader", () -> members().stream()
                .filter(member -> member.getRole() == MemberRole.MEMBER_ROLE_LEADER).findFirst(), Optional::isPresent)
                .orElseThrow();
        return IntStream.range(0, NODES).filter(node -> leader.getAddress().endsWith(":" + nodePorts.get(node)))
                .findFirst().orElseThrow();
    }

    /** The newest: it may have been replaced. */
    private long idOf(int node) {
        return members().stream().filter(member -> member.getAddress().endsWith(":" + nodePorts.get(node)))
                .mapToLong(Member::getId).max().orElseThrow();
    }

    void drain(int node, boolean now) {
        long id = idOf(node);
        ask(any -> any.drainMember(DrainMemberRequest.newBuilder().setId(id).setDrained(now).build()));
    }

    /** Drains all other nodes, and waits until {@code leader} leads every region. */
    void leadAllFrom(int leader) {
        drain(leader, false);
        IntStream.range(0, NODES).filter(node -> node != leader).forEach(node -> drain(node, true));
        long id = idOf(leader);
        Await.until("node " + leader + " to lead every region", Duration.ofNanos(WHOLE_NANOS),
                () -> ask(any -> any.listRegions(ListRegionsRequest.newBuilder().setWithoutPaths(true).build()))
                        .getRegionsList().stream().allMatch(region -> region.getLeaderId() == id));
    }

    /** Moves all replicas off a node, until {@link #drain} ends that. */
    void evacuate(int node) {
        long id = idOf(node);
        ask(any -> any
                .drainMember(DrainMemberRequest.newBuilder().setId(id).setDrained(true).setReplicas(true).build()));
    }

    /** Gives a mount a region of its own, if it has none yet. */
    void split(String mount) {
        ask(any -> any.splitMount(SplitMountRequest.newBuilder().setMount(mount).build()));
    }

    /** Asks one node after the other until one answers. */
    private <A> A ask(Function<ClusterNodeBlockingStub, A> question) {
        try (Nodes asked = new Nodes(InsecureChannelCredentials.create())) {
            for (int turn = 0;; turn++) {
                try {
                    return question.apply(asked.at("127.0.0.1:" + nodePorts.get(turn % NODES), ANSWER_MILLIS));
                } catch (StatusRuntimeException e) {
                    if (turn > MOST_TURNS) {
                        throw e;
                    }
                }
            }
        }
    }

    /** Lets each node end in order. */
    void end() throws IOException, InterruptedException {
        for (ChildProcess node : nodes) {
            assertEquals(0, node.endInput(), node::errors);
        }
    }

    String errors(int node) {
        return nodes[node].errors();
    }

    @Override
    public void close() throws IOException {
        ports.close();
        for (int node = 0; node < NODES; node++) {
            if (nodes[node] != null) {
                nodes[node].close();
            }
            if (links[node] != null) {
                links[node].close();
            }
            if (ownDisks) {
                run("umount", "--lazy", disk(node).toString());
            }
        }
    }
}
