package io.nokv.server.cluster;

import io.nokv.proto.cluster.v1.ListRegionsRequest;
import io.nokv.proto.cluster.v1.Region;
import io.nokv.proto.cluster.v1.RegionHealth;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.testing.Await;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Nodes whose configurations all name the same members, with three replicas of each region. A test starts and stops each of them. */
final class ConfiguredNodes implements AutoCloseable {
    private final Path directory;
    private final HeldPorts ports;
    private final Map<Integer, String> members = new TreeMap<>();
    private final Map<Integer, ClusterNode> running = new TreeMap<>();

    ConfiguredNodes(Path directory, int count) {
        this.directory = directory;
        this.ports = new HeldPorts(count);
        for (int id = 1; id <= count; id++) {
            members.put(id, "127.0.0.1:" + ports.get(id - 1));
        }
    }

    List<Integer> ids() {
        return List.copyOf(members.keySet());
    }

    Path data(int id) {
        return directory.resolve("n" + id);
    }

    /** Returns the section {@code cluster} of a node's {@code nokv.json}. */
    String json(int id) {
        List<String> named = new ArrayList<>();
        members.forEach((member, address) -> named.add("\"" + member + "\": \"" + address + "\""));
        return "{ \"cluster\": { \"node\": " + id + ", \"members\": { " + String.join(", ", named) + " } } }";
    }

    void start(int id) {
        running.put(id, ClusterNode.start(data(id),
                NokvConfig.defaults().withPorts(null, 0, 0, 0).withCluster(new ClusterSection(id, members))));
    }

    void stop(int id) {
        running.remove(id).close();
    }

    ClusterNode node(int id) {
        return running.get(id);
    }

    /** Runs {@code nokv cluster WORDS} at the first node that runs. */
    private CapturedRun run(String words) {
        return CapturedRun.of(("cluster " + words + " --addr " + firstAddress()).split(" ", -1));
    }

    /** Repeats a command while the root has no leader. */
    void insist(String words) {
        Await.value(words, () -> run(words), ended -> ended.code() != ExitCode.UNAVAILABLE).expect(0);
    }

    void awaitReady() {
        Await.until("the nodes to be ready", () -> running.values().stream()
                .allMatch(
                        node -> node.namespace().executor().ifOpen() != null && ClusterChecks.isReady(node)));
    }

    private String firstAddress() {
        return members.get(running.keySet().iterator().next());
    }

    /** Waits until every region has a leader and exactly three replicas, and returns the regions. */
    List<Region> awaitThreeReplicas() {
        awaitReady();
        try (Nodes nodes = Nodes.of(NokvConfig.defaults(), List.of())) {
            return Await.value("three replicas of each region",
                    () -> nodes.at(firstAddress(), 60_000).listRegions(ListRegionsRequest.getDefaultInstance())
                            .getRegionsList(),
                    all -> !all.isEmpty() && all.stream().allMatch(region -> region.getMembersCount() == 3
                            && region.getHealth() == RegionHealth.REGION_HEALTH_HEALTHY));
        }
    }

    /** Starts all nodes, and gives the bank's directories regions of their own, until no node has all of them. */
    Bank startWithBank() throws SQLException {
        ids().forEach(this::start);
        awaitReady();
        insist("operators --replicas 3");
        Bank bank = new Bank(node(1));
        for (int account = 0; account < 24; account += 4) {
            insist("split default:/d" + account);
        }
        Await.value("the regions to spread", this::awaitThreeReplicas, all -> ids().stream().allMatch(id -> {
            long held = all.stream().filter(region -> region.getMembersList().contains((long) id)).count();
            return held > 0 && held < all.size();
        }));
        return bank;
    }

    @Override
    public void close() {
        List.copyOf(running.keySet()).forEach(this::stop);
        ports.close();
    }
}
