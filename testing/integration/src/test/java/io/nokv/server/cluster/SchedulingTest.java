package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.proto.cluster.v1.ListRegionsRequest;
import io.nokv.proto.cluster.v1.MemberRole;
import io.nokv.proto.cluster.v1.Region;
import io.nokv.proto.cluster.v1.RegionHealth;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.testing.Await;
import io.nokv.testing.Delays;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** One mount in several regions, as an operator splits it and as the coordinator places it. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class SchedulingTest {
    private static final long DAY_MILLIS = 86_400_000L;
    private static final String WITH_LINKS = "links";

    @TempDir
    private Path directory;

    private TestCluster cluster;
    private NamespaceClient client;
    private final List<Long> directories = new ArrayList<>();
    /** The number of files that the load has created. */
    private CompletableFuture<Integer> created = new CompletableFuture<>();

    @BeforeEach
    void start(TestInfo test) {
        cluster = test.getTags().contains(WITH_LINKS) ? TestCluster.withLinks(directory) : new TestCluster(directory);
        client = NamespaceClient.connect(NamespaceClientOptions.of(cluster.grpcAddresses(), 1));
        for (int i = 0; i < 4; i++) {
            directories.add(client.apply(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of("d" + i),
                    NewInode.directory(0755)), null).entry().inode());
            create(directories.getLast(), "f");
        }
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    private long create(long parent, String name) {
        return client.apply(new Mutation.Create("default", parent, FileName.of(name), NewInode.file(0644)), null)
                .version();
    }

    private CapturedRun run(String words) {
        return CapturedRun
                .of(("cluster " + words + " --addr " + cluster.address((int) cluster.running().getLast().id()))
                        .split(" ", -1));
    }

    private List<Region> regions() {
        return cluster.ask(node -> node.listRegions(ListRegionsRequest.getDefaultInstance())).getRegionsList();
    }

    private List<Region> awaitRegions(String what, Predicate<List<Region>> condition) {
        return Await.value(what, () -> {
            // Throws if the load has failed.
            created.getNow(0);
            return regions();
        }, all -> condition.test(all)
                && all.stream().allMatch(region -> region.getHealth() != RegionHealth.REGION_HEALTH_UNSPECIFIED
                        && region.getLeaderId() != 0));
    }

    private static List<String> query(ClusterNode node, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:nokv://" + node.jdbcAddress() + "/default");
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getString(1));
            }
            return values;
        }
    }

    @Test
    void anOperatorSplitsAtDirectoriesAndSeesThem() throws SQLException {
        String said = run("split default:/d1").expect(0).out().strip();
        assertEquals(said, run("split default:/d1/").expect(0).out().strip().replace("d1/", "d1"));
        List<Region> regions = awaitRegions("three regions", all -> all.size() == 3);
        assertEquals(List.of("", "default", "default:/d1"), regions.stream().map(Region::getStart).toList());
        assertEquals("default:/d1 is the start of region " + regions.getLast().getId(), said);
        assertTrue(run("regions").expect(0).out().contains("default:/d1"));
        // A new region is under-replicated until its followers have responded.
        Await.value("the new regions to be healthy", () -> query(cluster.follower(),
                "SELECT mount || ' ' || starts_at || ' ' || health FROM regions WHERE starts_at IS NOT NULL"),
                List.of("default default HEALTHY", "default default:/d1 HEALTHY")::equals);
        wrongPlacesAreRejected();
        aDrainedNodeLeadsNothingWhenTheCommandReturns();
        aClockThatIsADayAheadDoesNotSetTheVersions();
        assertEquals("region " + regions.get(1).getId() + " was merged into region 1",
                run("merge " + regions.get(1).getId()).expect(0).out().strip());
        assertEquals(List.of("9"), query(cluster.follower(), "SELECT count(*) FROM entries"));
        aNodeWithoutReplicasServesClients();
    }

    private void wrongPlacesAreRejected() {
        assertTrue(run("split default:/none").expect(ExitCode.FAILED).err().contains("cannot split at default:/none"));
        assertTrue(run("split default:/d1/f").expect(ExitCode.FAILED).err().contains("it is not a directory"));
        assertTrue(run("split none:/d1").expect(ExitCode.FAILED).err().contains("there is no mount none"));
        assertTrue(run("split default:d1").expect(ExitCode.USAGE).err().contains("must start with '/'"));
        assertTrue(
                run("operators --region-size 1K").expect(ExitCode.FAILED).err().contains("between 64 KiB and 1 TiB"));
        assertTrue(run("drain 1 --replicas").expect(ExitCode.FAILED).err().contains("each region needs 3 replicas"));
    }

    private void aDrainedNodeLeadsNothingWhenTheCommandReturns() {
        int leader = cluster.leader();
        assertEquals("node " + leader + " is drained and leads no region",
                run("drain " + leader).expect(0).out().strip());
        assertEquals(List.of(), cluster.node(leader).regions().kv().leaderships().open());
        run("drain " + leader + " --end").expect(0);
    }

    private void aClockThatIsADayAheadDoesNotSetTheVersions() {
        int leader = cluster.leader();
        cluster.clock(leader).step(DAY_MILLIS);
        long version = create(directories.getFirst(), "while the clock is ahead");
        assertTrue(new Timestamp(version).millis() < System.currentTimeMillis() + DAY_MILLIS / 2);
        assertTrue(run("status").expect(0).out()
                .contains("The clock of node " + leader + " is 86400 s ahead of the other nodes."));
        cluster.clock(leader).step(0);
    }

    private void aNodeWithoutReplicasServesClients() throws SQLException {
        ClusterNode spare = cluster.node(cluster.join(true));
        assertEquals(List.of("9"), query(spare, "SELECT count(*) FROM entries"));
        assertEquals(List.of("4"), query(spare, "SELECT subject FROM root_events WHERE detail LIKE '%SPARE%'"));
        assertTrue(run("events").expect(0).out().contains("state=SPARE"));
        Await.value("the spare node to be ready", spare::describe,
                node -> node.getLeaderId() != 0 && (node.getProblem() + node.getNotReady()).isEmpty());
        assertEquals(List.of(), spare.regions().all());
        assertTrue(cluster.remove((int) spare.id()).contains("was removed"));
        assertTrue(CapturedRun.of("fsck", "--data", directory.resolve("joined1").toString()).err()
                .contains("this node does not have all regions of its cluster"));
    }

    @Test
    @Tag(Tier.SLOW)
    @Tag(WITH_LINKS)
    void aCutLinkBetweenTwoLeadersIsReportedOrBypassed() {
        run("split default:/d1").expect(0);
        List<Region> regions = awaitRegions("three leaders",
                all -> all.stream().map(Region::getLeaderId).distinct().count() == 3);
        int root = (int) regions.get(0).getLeaderId();
        int one = (int) regions.get(1).getLeaderId();
        int other = (int) regions.get(2).getLeaderId();
        cluster.cut(one, other, true);
        Await.value("the status to name the node", () -> run("status").out(), out -> out.contains("Node " + one
                + " is not ready: this node cannot reach a leader of region " + regions.get(2).getId()));
        cluster.cut(one, other, false);
        Await.until("all to be ready",
                () -> cluster.running().stream().allMatch(node -> node.describe().getNotReady().isEmpty()));

        // Without the root this node gets no timestamps, so it must not keep its region.
        cluster.cut(root, one, true);
        Await.until("the node to hand its region over",
                () -> cluster.node(one).regions().leaderships().open().isEmpty());
        try (NamespaceClient atOther = NamespaceClient
                .connect(NamespaceClientOptions.of(cluster.node(other).grpcAddress(), 1))) {
            atOther.apply(new Mutation.Create("default", directories.getFirst(), FileName.of("cut"),
                    NewInode.file(0644)), null);
        }
    }

    @Test
    @Tag(Tier.SLOW)
    void regionsSplitSpreadAndSurviveLossAndRemovalUnderLoad() throws Exception {
        run("operators --region-size 64K --restore-after 5s").expect(0);
        AtomicBoolean over = new AtomicBoolean();
        created = CompletableFuture.supplyAsync(() -> {
            int count = 0;
            while (!over.get()) {
                create(directories.get(count % directories.size()), "file with a long name " + count++);
                if (count > 4_000) {
                    Delays.hold(Duration.ofMillis(20));
                }
            }
            return count;
        }, Thread::startVirtualThread);
        awaitRegions("splits between and inside directories",
                all -> all.size() >= 8 && all.stream()
                        .anyMatch(region -> region.getStart().matches(".*d\\d (after .*|\\(continued\\))")));
        List<Long> added = Stream.generate(() -> (long) cluster.join()).limit(3).toList();
        added.forEach(node -> cluster.awaitRole(node, MemberRole.MEMBER_ROLE_FOLLOWER));
        awaitRegions("replicas on the new nodes", all -> added.stream()
                .allMatch(node -> all.stream().filter(region -> region.getMembersList().contains(node)).count() >= 3));
        long lost = cluster.leader();
        cluster.stop((int) lost);
        awaitRegions("restored replicas", all -> all.stream().allMatch(region -> !region.getMembersList().contains(lost)
                && region.getHealth() == RegionHealth.REGION_HEALTH_HEALTHY));
        cluster.remove((int) lost);
        assertTrue(cluster.remove(added.get(0).intValue()).contains("was removed"));
        assertEquals("node " + added.get(1) + " is drained and has no replicas",
                run("drain " + added.get(1) + " --replicas").expect(0).out().strip());
        over.set(true);
        List<String> expected = List.of(Integer.toString(created.join() + 2 * directories.size()));
        for (ClusterNode node : cluster.running()) {
            assertEquals(expected, query(node, "SELECT count(*) FROM entries"));
        }
        String status = run("status").expect(0).out();
        assertTrue(status.contains("1 more of its nodes may fail"), status);
        run("drain " + added.get(1) + " --end").expect(0);
        run("operators --region-size 1G --merge-after 1s").expect(0);
        assertNotEquals(0, awaitRegions("merges", all -> all.size() == 2).getLast().getMountsCount());
        assertEquals(expected, query(cluster.follower(), "SELECT count(*) FROM entries"));
    }
}
