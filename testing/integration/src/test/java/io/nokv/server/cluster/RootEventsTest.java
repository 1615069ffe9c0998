package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.InsecureChannelCredentials;
import io.nokv.base.codec.Bytes;
import io.nokv.cluster.region.NodeRegions;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.percolator.Prewrite;
import io.nokv.proto.cluster.v1.Freshness;
import io.nokv.proto.cluster.v1.MemberRole;
import io.nokv.proto.cluster.v1.RootEvent;
import io.nokv.proto.cluster.v1.RootPageMode;
import io.nokv.proto.cluster.v1.SetSchedulingRequest;
import io.nokv.proto.cluster.v1.WatchRootEventsRequest;
import io.nokv.proto.cluster.v1.WatchRootEventsResponse;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The history of a cluster with a spare node, as a subscriber, SQL, the command and the metrics show it. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class RootEventsTest {
    @TempDir
    private Path directory;

    private TestCluster cluster;
    private Nodes nodes;
    private int spare;
    private Iterator<WatchRootEventsResponse> stream;
    /** Every event from the first on. */
    private final List<String> heard = new ArrayList<>();

    @Test
    void everyChangeIsToldOnceAndInOrder() throws Exception {
        try (TestCluster started = new TestCluster(directory);
                Nodes connections = new Nodes(InsecureChannelCredentials.create())) {
            cluster = started;
            nodes = connections;
            cluster.ask(node -> node.setScheduling(SetSchedulingRequest.newBuilder().setReplicas(0).build()));
            spare = cluster.join(true);
            cluster.awaitRole(spare, MemberRole.MEMBER_ROLE_SPARE);
            stream = nodes.rootEvents(cluster.address(1))
                    .watchRootEvents(WatchRootEventsRequest.newBuilder().setAfterRevision(0).build());
            await("REGION \\w+ 1 .*learners=4, .*voters=1,2,3}");
            stream = nodes.rootEvents(cluster.address(spare))
                    .watchRootEvents(WatchRootEventsRequest.newBuilder().setAfterRevision(heard.size()).build());
            membersAreRecordedWithEachWrite();
            settingsOfMountsAreRecordedInEveryRegion();
            aSubscriberWithoutStateGetsTheCheckpoint();
            int stopped = theNextLeaderGoesOn();
            sqlAndMetricsShowTheSame(stopped);
            aNodeWithoutALeaderAnswersFromItsReplica();
        }
    }

    private static String text(RootEvent event) {
        return event.getKind().name().replace("ROOT_KIND_", "") + " "
                + event.getAction().name().replace("ROOT_ACTION_", "") + " " + event.getSubject() + " "
                + new TreeMap<>(event.getAttributesMap());
    }

    /** The revision of the first event that matches. */
    private int await(String pattern) {
        for (int next = 0;; next++) {
            while (next == heard.size()) {
                WatchRootEventsResponse page = stream.next();
                assertEquals(RootPageMode.ROOT_PAGE_MODE_ADVANCE, page.getMode());
                for (RootEvent event : page.getEventsList()) {
                    heard.add(text(event));
                    assertEquals(heard.size(), event.getRevision());
                }
            }
            if (Pattern.matches(pattern, heard.get(next))) {
                return next + 1;
            }
        }
    }

    private CapturedRun run(String... arguments) {
        List<String> all = new ArrayList<>(List.of("cluster"));
        all.addAll(List.of(arguments));
        all.addAll(List.of("--addr", cluster.address(spare)));
        return CapturedRun.of(all.toArray(String[]::new));
    }

    private void membersAreRecordedWithEachWrite() {
        int follower = cluster.leader() % 3 + 1;
        assertEquals("[{\"node\":" + follower + ",\"drained\":true}]",
                run("drain", "" + follower, "--json").expect(0).out().strip());
        run("drain", "" + follower, "--end").expect(0);
        run("operators", "--pause").expect(0);
        int paused = await("SCHEDULING CHANGED cluster \\{paused=true.*");
        int drained = await("NODE CHANGED " + follower + " .*state=DRAINED}");
        assertTrue(heard.subList(drained, paused).stream()
                .anyMatch(event -> event.matches("NODE CHANGED " + follower + " .*state=ACTIVE}")), heard::toString);
        await("NODE CREATED 4 .*state=SPARE}");
    }

    private void settingsOfMountsAreRecordedInEveryRegion() throws SQLException {
        try (NamespaceClient client = NamespaceClient
                .connect(NamespaceClientOptions.of(cluster.node(spare).grpcAddress(), 1))) {
            client.registerMount("a");
            await("MOUNT CREATED a \\{state=ACTIVE}");
            String region = run("split", "a").expect(0).out().strip().replaceAll(".* ", "");
            await("REGION CREATED " + region + " \\{first_mount=a, learners=4, .*");
            await("LEADER CREATED " + region + " .*");
            client.setQuota("a", Namespace.ROOT_INODE, 1000, 10);
            SnapshotInfo snapshot = client.snapshotSubtree("a", Namespace.ROOT_INODE, "first");
            await("QUOTA CREATED a:16777216 \\{limit_bytes=1000, limit_inodes=10}");
            await("SNAPSHOT CREATED a:16777216@" + snapshot.readVersion() + " \\{label=first}");
            client.retireSnapshot("a", Namespace.ROOT_INODE, snapshot.readVersion());
            await("SNAPSHOT REMOVED a:.*");
            aPrewriteIsALock(region);

            // The spare node does not vote.
            for (RegionDescriptor further : cluster.node(spare).regions().all().reversed().subList(0, 2)) {
                run("merge", "" + further.id()).expect(0);
            }
            await("REGION REMOVED " + region + " .*");
            await("LEADER REMOVED " + region + " .*");
            assertEquals(1000, client.quota("a", Namespace.ROOT_INODE).limitBytes());
            client.retireMount("a");
            await("MOUNT CHANGED a \\{state=RETIRED}");
        }
    }

    private void aPrewriteIsALock(String id) throws SQLException {
        ClusterNode leader = cluster.running().stream()
                .filter(node -> node.regions().ledStore(Long.parseLong(id)) != null)
                .findFirst().orElseThrow();
        LedRegion region = leader.regions().ledStore(Long.parseLong(id));
        Timestamp start = leader.regions().kv().store().readVersion();
        LedRegion root = cluster.node(cluster.leader()).regions().ledStore(NodeRegions.FIRST);
        try (Connection connection = connect("")) {
            String query = "SELECT region || ' ' || node || ' ' || written_rows FROM transaction_locks WHERE transaction_id = "
                    + start.value();
            List<String> locks = root.writes().whileRunning(start, () -> {
                region.writes().prewrite(new Prewrite.Request(new byte[]{1}, start, start, start,
                        List.of(new io.nokv.kv.percolator.Mutation.Delete(
                                Bytes.concat(region.keys().from(), new byte[]{-1})))));
                return column(connection, query);
            });
            assertEquals(List.of(id + " " + leader.id() + " 1"), locks);
            Await.until("the lock to be rolled back", () -> column(connection, query).isEmpty());
        }
    }

    private void aSubscriberWithoutStateGetsTheCheckpoint() {
        for (WatchRootEventsRequest.Builder request : List.of(WatchRootEventsRequest.newBuilder(),
                WatchRootEventsRequest.newBuilder().setAfterRevision(1).setClusterId("another"))) {
            List<WatchRootEventsResponse> pages = new ArrayList<>();
            nodes.rootEvents(cluster.address(2)).watchRootEvents(request.setOnce(true).setPageSize(2).build())
                    .forEachRemaining(pages::add);
            assertTrue(pages.getFirst().getMore());
            assertEquals(
                    List.of("LEADER 1", "MOUNT a", "MOUNT default", "NODE 1", "NODE 2", "NODE 3", "NODE 4",
                            "QUOTA a:16777216", "REGION 1", "SCHEDULING cluster"),
                    pages.stream().filter(page -> page.getMode() == RootPageMode.ROOT_PAGE_MODE_BOOTSTRAP)
                            .flatMap(page -> page.getEventsList().stream())
                            .map(event -> text(event).split(" ")[0] + " " + event.getSubject()).sorted().toList());
            assertTrue(pages.getLast().getFreshness() != Freshness.FRESHNESS_UNSPECIFIED);
        }
        assertTrue(run("events", "--after", "1000000").expect(ExitCode.FAILED).err()
                .contains("ahead of the latest revision"));
        run("events", "--after", "-1").expect(ExitCode.USAGE);
    }

    private int theNextLeaderGoesOn() {
        int before = cluster.leader();
        long term = cluster.node(before).describe().getTerm();
        int known = heard.size();
        cluster.stop(before);
        int next = cluster.leader();
        assertTrue(cluster.node(next).describe().getTerm() > term);
        await("LEADER CHANGED 1 \\{node=" + next + ", term=" + cluster.node(next).describe().getTerm() + "}");
        run("operators", "--resume").expect(0);
        await("SCHEDULING CHANGED cluster \\{paused=false.*");
        assertTrue(heard.subList(known, heard.size()).stream()
                .allMatch(event -> event.matches("(LEADER|SCHEDULING|OUTAGE) .*")), heard::toString);
        return before;
    }

    private Connection connect(String properties) throws SQLException {
        return DriverManager
                .getConnection("jdbc:nokv://" + cluster.node(spare).jdbcAddress() + "/default" + properties);
    }

    private static List<String> column(Connection connection, String query) {
        try (Statement statement = connection.createStatement(); ResultSet rows = statement.executeQuery(query)) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getString(1));
            }
            return values;
        } catch (SQLException e) {
            throw new AssertionError(query, e);
        }
    }

    private void sqlAndMetricsShowTheSame(int stopped) throws Exception {
        try (Connection connection = connect(""); HttpClient http = HttpClient.newHttpClient()) {
            assertEquals(heard.stream().map(event -> event.replaceAll("[{}]", "").replace(", ", " ")).toList(),
                    column(connection, "SELECT kind || ' ' || action || ' ' || subject || ' ' || detail"
                            + " FROM root_events WHERE revision <= " + heard.size() + " ORDER BY revision"));
            assertEquals(List.of(stopped + " it does not answer"),
                    column(connection, "SELECT node || ' ' || problem FROM stores WHERE problem IS NOT NULL"));
            ClusterNode leader = cluster.node(cluster.leader());
            assertEquals(List.of(leader.jdbcAddress()),
                    column(connection, "SELECT jdbc FROM stores WHERE leaders = 1 AND regions = 1 AND free_bytes > 0"));
            String metrics = http.send(
                    HttpRequest.newBuilder(URI.create("http://" + leader.httpAddress() + "/metrics")).build(),
                    BodyHandlers.ofString()).body();
            assertTrue(metrics.contains("nokv_region_serving{region=\"1\"} 1\n"), metrics);
            assertTrue(metrics.contains("nokv_region_voters{region=\"1\"} 3\n"), metrics);
            assertTrue(Long.parseLong(metrics.replaceAll("(?s).*\nnokv_root_events_total (\\d+).*", "$1")) >= heard
                    .size(), metrics);
        }
        assertTrue(run("events", "--json", "--after", "" + (heard.size() - 1)).expect(0).out()
                .startsWith("{\"revision\":" + heard.size() + ","));
    }

    /** Scans, counts and walks need no other node, and the history says that it may be incomplete. */
    private void aNodeWithoutALeaderAnswersFromItsReplica() throws SQLException {
        try (Connection writer = connect("");
                Statement insert = writer.createStatement();
                Connection connection = connect("?maxStalenessMillis=600000")) {
            insert.execute("INSERT INTO entries (parent, name, type) VALUES (INODE_OF('/'), 'd', 'DIRECTORY')");
            insert.execute("INSERT INTO entries (parent, name, size) VALUES (INODE_OF('/d'), 'f', 5)");
            String count = "SELECT count(*) FROM entries";
            Await.until("the spare node to apply both rows", () -> column(connection, count).equals(List.of("2")));
            cluster.running().stream().filter(node -> node.id() != spare)
                    .forEach(node -> cluster.stop((int) node.id()));
            assertEquals(List.of("2"), column(connection, count));
            assertEquals(List.of("/d", "/d/f"), column(connection, "SELECT path FROM TABLE(SUBTREE('/'))"));
        }
        CapturedRun events = run("events").expect(0);
        assertTrue(events.out().lines().count() > heard.size(), events::out);
        assertTrue(events.err().startsWith("No leader is reachable"), events::err);
        // A spare node holds no election, and still notices.
        Await.until("the spare node to lose its leader", () -> cluster.node(spare).describe().getLeaderId() == 0);
    }
}
