package io.nokv.server.metrics;

import java.util.stream.Stream;
import java.util.stream.Collectors;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.proto.cluster.v1.ListRegionsResponse;
import io.nokv.proto.cluster.v1.StoreUsage;
import io.nokv.raft.core.Standing;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionEpoch;
import io.nokv.raft.store.RegionStatus;
import io.nokv.server.cluster.admin.CoordinatorMetrics;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.testing.LocalServer;
import io.nokv.server.tls.Certificates;
import io.nokv.server.tls.ServerTls;
import io.nokv.sql.api.Topology;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dashboard and alerts ask for metrics that there are, and the metrics are as Prometheus wants them. */
@Tag(Tier.SYSTEM)
class MonitoringTest {
    private static final Pattern METRIC = Pattern.compile("(?<![\\w:])nokv_[a-z0-9_]+");
    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=");

    @TempDir
    Path directory;

    /** What a server tells of which everything was used once. */
    private String metrics(String http) throws Exception {
        Path file = Files.writeString(directory.resolve("c.json"),
                "{ \"jdbc\": {\"port\": 0}, \"grpc\": {\"port\": 0}, \"http\": {\"port\": 0" + http
                        + "}, \"backup\": {\"destination\": \"" + directory.resolve("backups") + "\"} }");
        NokvConfig config = ConfigFile.find(file, directory);
        try (LocalServer server = LocalServer.start(directory.resolve("data" + http.length()), config);
                HttpClient client = HttpClient.newHttpClient();
                NamespaceClient namespace = NamespaceClient
                        .connect("127.0.0.1", Integer.parseInt(server.grpcAddress().split(":")[1]));
                Connection connection = DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress());
                Statement statement = connection.createStatement()) {
            statement
                    .execute("INSERT INTO nokv.quotas (mount, limit_bytes, limit_inodes) VALUES ('default', 1000, 10)");
            assertThrows(SQLException.class, () -> statement.execute("SELECT x"));
            statement.execute("INSERT INTO nokv.journals (retention_ms, max_bytes) VALUES (86400000, 1000000000)");
            statement.execute("INSERT INTO nokv.consumers (name) VALUES ('labels')");
            statement.execute("SELECT * FROM SCHEDULE_SNAPSHOTS('/', daily => 1)");
            statement.execute("INSERT INTO files (path, type) VALUES ('/gone', 'DIRECTORY')");
            statement.execute("SELECT * FROM SCHEDULE_SNAPSHOTS('/gone', daily => 1)");
            statement.execute("DELETE FROM files WHERE path = '/gone'");
            Source source = namespace.sources().change("default", Namespace.ROOT_INODE,
                    new SourceChange.Claim("file:///data", "none", "follower", 5_000));
            namespace.sources().change("default", Namespace.ROOT_INODE,
                    new SourceChange.Report(source.lease().token(), 0, 0, 0, "", "", false, new SourceHealth(1, 0, 0,
                            SourceHealth.AccessTimes.UNKNOWN, List.of(), SourceHealth.Answers.NONE)));
            return client
                    .send(HttpRequest.newBuilder(URI.create("http://" + server.httpAddress() + "/metrics")).build(),
                            BodyHandlers.ofString())
                    .body()
                    + ServerTls.read(Certificates.withAuthority("server", false), List::of).metrics()
                    + ClusterMetrics.nodes(List.of(new Topology.Node(1, null, "LEADER", false, 0L, 0L, null)))
                    + ClusterMetrics.regions(List.of(new RegionStatus(1,
                            new RegionDescriptor(1, KeyRange.ALL, RegionEpoch.FIRST, List.of(new Peer(1, 1))), 1,
                            RegionStatus.State.SERVING, Standing.LEADER, 1, 1, 1, 1, 1, 1, true)), _ -> true, _ -> true)
                    + CoordinatorMetrics.of(
                            ListRegionsResponse.newBuilder().addStores(StoreUsage.newBuilder().setId(1)).build())
                    + ClusterMetrics.control(1, Map.of("change-peers", 0L), Map.of("change-peers", 0L));
        }
    }

    private static Set<String> named(String text) {
        Set<String> names = new TreeSet<>();
        METRIC.matcher(text).results().map(MatchResult::group).forEach(names::add);
        return names;
    }

    private static void expressions(JsonNode node, StringBuilder into) {
        if (node.path("expr").isTextual()) {
            into.append(node.get("expr").textValue()).append('\n');
        }
        if (node.path("query").path("query").isTextual()) {
            into.append(node.get("query").get("query").textValue()).append('\n');
        }
        node.forEach(child -> expressions(child, into));
    }

    @Test
    void dashboardAndAlertsNameMetricsThatThereAre() throws Exception {
        StringBuilder asked = new StringBuilder();
        expressions(
                new ObjectMapper().readTree(SourceTree.resolve("examples/monitoring/grafana-dashboard.json").toFile()),
                asked);
        asked.append(Files.readString(SourceTree.resolve("examples/monitoring/alerts.yaml")));
        Set<String> there = new HashSet<>();
        (metrics("") + ProcessMetrics.standbyText()).lines().filter(line -> !line.startsWith("#"))
                .forEach(line -> there.add(line.split("[{ ]")[0]));
        Set<String> missing = named(asked.toString());
        assertTrue(missing.size() > 15, missing.toString());
        missing.removeAll(there);
        assertEquals(Set.of(), missing);
    }

    @Test
    void aPausedSnapshotScheduleIsShown() throws Exception {
        assertEquals(List.of(0.0, 1.0),
                metrics("").lines().filter(line -> line.startsWith("nokv_snapshot_schedule_paused{"))
                        .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ')))).toList());
    }

    /** One type and one help for each, all samples together; counters end in _total, times are seconds. */
    @Test
    void theFormatIsThatOfPrometheus() throws Exception {
        String text = metrics("");
        Map<String, List<String>> declared = Stream.of(Metric.values())
                .collect(Collectors.toMap(Metric::exportedName, Metric::labels));
        List<String> begun = new ArrayList<>();
        String type = "";
        for (String line : text.split("\n")) {
            if (line.startsWith("# TYPE ")) {
                String[] words = line.split(" ");
                assertFalse(begun.contains(words[2]), words[2] + " comes twice");
                begun.add(words[2]);
                type = words[3];
                assertTrue(text.contains("# HELP " + words[2] + " "), words[2] + " has no help");
                assertTrue(
                        type.equals("untyped") || !words[2].startsWith("nokv_") || declared.containsKey(words[2])
                                || text.contains("# HELP " + words[2] + " Internal statistic from /debug/vars."),
                        words[2] + " is not declared in Metric");
                assertTrue(!type.equals("counter") || words[2].endsWith("_total"), line);
            } else if (!line.startsWith("#")) {
                String name = line.split("[{ ]")[0];
                String last = begun.getLast();
                if (declared.containsKey(last) && (name.equals(last) || type.equals("histogram"))) {
                    assertEquals(declared.get(last), LABEL.matcher(line).results().map(label -> label.group(1))
                            .filter(label -> !label.equals("le")).toList(), line);
                }
                assertTrue(
                        name.equals(last) || !type.equals("gauge") && !type.equals("untyped") && name.startsWith(last),
                        line + " stands below " + last);
                assertTrue(
                        line.matches(
                                "[a-zA-Z_:][a-zA-Z0-9_:]*(\\{([a-zA-Z0-9_]+=\"([^\"\\\\\\n]|\\\\.)*\",?)*\\})? \\S+"),
                        line);
            }
        }
        assertTrue(text.contains("nokv_sql_statements_total{outcome=\"UNDEFINED_COLUMN\"} 1\n"), text);
        assertTrue(text.contains("nokv_mount_limit_bytes{mount=\"1\"} 1000\n"), text);
    }

    @Test
    void mountsHaveNamesWhenTheConfigurationSaysSo() throws Exception {
        assertTrue(metrics(", \"mountNames\": true").contains("nokv_mount_limit_bytes{mount=\"default\"} 1000\n"));
    }
}
