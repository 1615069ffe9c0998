package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.proto.cluster.v1.ListOperatorsRequest;
import io.nokv.proto.cluster.v1.ListRegionsRequest;
import io.nokv.proto.cluster.v1.MemberRole;
import io.nokv.proto.cluster.v1.Region;
import io.nokv.proto.cluster.v1.SplitMountRequest;
import io.nokv.raft.admin.RaftAdminClient;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.testing.Await;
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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mounts in regions of their own, which other nodes lead: clients notice nothing of that. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class RegionsTest {
    private static final long AHEAD_MILLIS = 60_000;

    @TempDir
    private Path directory;

    private TestCluster cluster;
    private NamespaceClient client;

    @BeforeEach
    void start() {
        cluster = new TestCluster(directory);
        client = NamespaceClient.connect(NamespaceClientOptions.of(cluster.grpcAddresses(), 1));
        for (String mount : List.of("a", "b", "c")) {
            client.registerMount(mount);
            create(mount, "before");
        }
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    private void create(String mount, String name) {
        client.apply(new Mutation.Create(mount, Namespace.ROOT_INODE, FileName.of(name), NewInode.file(0644)), null);
    }

    private List<String> names(String mount) {
        return names(client, mount);
    }

    private static List<String> names(Namespace namespace, String mount) {
        return namespace.readDirPlus(mount, Namespace.ROOT_INODE, null, 100, 0).entries().stream()
                .map(entry -> entry.name().toString()).toList();
    }

    private void split(String mount) {
        cluster.ask(node -> node.splitMount(SplitMountRequest.newBuilder().setMount(mount).build()));
    }

    /** Somebody changes it all the time, at the node that gives it away. */
    private void whileItChanges(String mount, Runnable action) {
        AtomicBoolean over = new AtomicBoolean();
        String leader = cluster.node(cluster.leader()).grpcAddress();
        try (NamespaceClient busy = NamespaceClient.connect(NamespaceClientOptions.of(leader, 1))) {
            CompletableFuture<Void> changes = CompletableFuture.runAsync(() -> {
                while (!over.get()) {
                    FileName name = FileName.of("passing");
                    busy.apply(new Mutation.Create(mount, Namespace.ROOT_INODE, name, NewInode.file(0644)), null);
                    busy.apply(new Mutation.Unlink(mount, Namespace.ROOT_INODE, name), null);
                }
            });
            action.run();
            over.set(true);
            changes.join();
        }
    }

    private Region regionOf(String mount) {
        return cluster.ask(node -> node.listRegions(ListRegionsRequest.getDefaultInstance())).getRegionsList().stream()
                .filter(region -> region.getMountsList().contains(mount)).findFirst().orElseThrow();
    }

    /** Waits until another node leads the region of {@code mount} than the one that clients are connected to. */
    private void awaitOtherLeader(String mount) {
        Await.value("another leader of " + mount, () -> regionOf(mount),
                region -> region.getLeaderId() != 0 && region.getLeaderId() != cluster.leader());
    }

    private Connection connect(String mount) throws SQLException {
        return DriverManager.getConnection("jdbc:nokv://" + cluster.follower().jdbcAddress() + "/" + mount);
    }

    private static String query(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement(); ResultSet rows = statement.executeQuery(sql)) {
            assertTrue(rows.next());
            return rows.getString(1);
        }
    }

    @Test
    void mountsAreUsedAsBefore() throws Exception {
        try (NamespaceView before = cluster.follower().namespace().forClients().view(0)) {
            whileItChanges("b", () -> {
                // Whoever asks while a cut is under way hears of the same region.
                CompletableFuture<Void> again = CompletableFuture.runAsync(() -> split("b"),
                        Thread::startVirtualThread);
                split("b");
                again.join();
            });
            assertEquals(List.of("a", "b", "c", "default"), before.mounts().stream().map(Mount::name).toList());
            assertNotNull(before.lookup("b", Namespace.ROOT_INODE, FileName.of("before")));
        }
        operatorsLookAtThem();
        assertEquals(List.of("b"), regionOf("b").getMountsList());
        assertEquals(List.of("a", "default"), regionOf("a").getMountsList());
        assertEquals(List.of("c"), regionOf("c").getMountsList());
        awaitOtherLeader("b");
        assertEquals(List.of("before"), names("b"));
        create("b", "after");
        create("a", "after");
        create("c", "after");
        for (String mount : List.of("a", "b", "c")) {
            assertEquals(List.of("after", "before"), names(mount));
        }
        assertEquals(List.of("a", "b", "c", "default"), client.mounts().stream().map(Mount::name).toList());
        Mount made = client.registerMount("d");
        assertNotNull(made);
        create("d", "new");
        assertEquals(List.of("new"), names("d"));
        assertEquals(2, client.quota("b", Namespace.ROOT_INODE).usedInodes());
        sqlReachesThem();
        anIdentityCountsInEveryRegion();
        versionsFollowAcknowledgements();
    }

    private void anIdentityCountsInEveryRegion() {
        List<Operation> steps = List.of(new Query.GetAttr("a", Namespace.ROOT_INODE),
                new Mutation.Unlink("b", Namespace.ROOT_INODE, FileName.of("before")));
        assertEquals(Reason.PERMISSION_DENIED, assertThrows(NamespaceException.class,
                () -> CallContext.of(new Identity(5, 5, Set.of(), 0)).call(() -> client.transact(steps, null)))
                .reason());
        long era = client.changeAuthority("b", Namespace.ROOT_INODE, SubtreeAuthority.Action.ACQUIRE, "job", 0).era();
        assertEquals(Reason.FENCED,
                assertThrows(NamespaceException.class, () -> client.transact(steps, null)).reason());
        CallContext.PLAIN.withEra(era).call(() -> unlink(client, "b", "two"));
        client.changeAuthority("b", Namespace.ROOT_INODE, SubtreeAuthority.Action.RELEASE, "", era);
    }

    /** Through different nodes, whatever the clocks say. */
    private void versionsFollowAcknowledgements() throws SQLException {
        int earlier = (int) regionOf("a").getLeaderId();
        int later = (int) regionOf("b").getLeaderId();
        try (NamespaceClient one = NamespaceClient
                .connect(NamespaceClientOptions.of(cluster.node(earlier).grpcAddress(), 1));
                NamespaceClient other = NamespaceClient
                        .connect(NamespaceClientOptions.of(cluster.node(later).grpcAddress(), 1));
                Connection sql = DriverManager
                        .getConnection("jdbc:nokv://" + cluster.node(later).jdbcAddress() + "/b")) {
            cluster.clock(earlier).step(AHEAD_MILLIS);
            long first = unlink(one, "a", "after");
            long second = unlink(other, "b", "after");
            assertTrue(second > first, () -> second + " is not above " + first);

            // A point query that turns out to read a second region.
            cluster.clock(earlier).step(AHEAD_MILLIS);
            long made = one.apply(new Mutation.Create("a", Namespace.ROOT_INODE, FileName.of("ahead"),
                    NewInode.file(0644)), null).entry().inode();
            assertEquals(Long.toString(made), query(sql, "SELECT INODE_OF('a:/ahead') FROM entries WHERE parent = "
                    + Namespace.ROOT_INODE + " AND name = 'before'"));

            // A version that one node gives can be read through another.
            cluster.clock(earlier).step(AHEAD_MILLIS);
            assertNotNull(other.lookup("b", Namespace.ROOT_INODE, FileName.of("before"), unlink(one, "a", "ahead")));

            cluster.clock(later).step(10 * AHEAD_MILLIS);
            long last = unlink(other, "b", "before");
            assertTrue(one.readVersion() >= last);
        }
    }

    private static long unlink(Namespace namespace, String mount, String name) {
        return namespace.apply(new Mutation.Unlink(mount, Namespace.ROOT_INODE, FileName.of(name)), null).version();
    }

    private void sqlReachesThem() throws Exception {
        try (Connection b = connect("b"); Connection a = connect("a"); Statement s = b.createStatement()) {
            assertEquals("2", query(b, "SELECT count(*) FROM entries"));
            assertEquals(2, s.executeUpdate("UPDATE entries SET mode = 384"));
            assertEquals("384", query(b, "SELECT max(mode) FROM entries"));
            b.setAutoCommit(false);
            assertEquals(1,
                    s.executeUpdate("INSERT INTO entries (parent, name, type) VALUES (INODE_OF('/'), 'one', 'FILE')"));
            assertEquals("3", query(b, "SELECT count(*) FROM entries"));
            assertEquals("2", query(a, "SELECT count(*) FROM entries"));
            b.rollback();
            assertEquals("2", query(b, "SELECT count(*) FROM entries"));
            assertEquals(1,
                    s.executeUpdate("INSERT INTO entries (parent, name, type) VALUES (INODE_OF('/'), 'two', 'FILE')"));
            b.commit();
            b.setAutoCommit(true);
            assertEquals("after before two", query(b, "SELECT string_agg(name, ' ') FROM entries"));
            aStatementMayNameAnotherMount(a);
        }
    }

    private static void aStatementMayNameAnotherMount(Connection a) throws SQLException {
        String insert = "INSERT INTO entries (mount, parent, name, type) VALUES ('%s', INODE_OF('%s:/'), 'far', 'FILE')";
        try (Statement s = a.createStatement()) {
            for (String mount : List.of("b", "c", "a")) {
                assertEquals(1, s.executeUpdate(insert.formatted(mount, mount)));
            }
            assertEquals("3", query(a, "SELECT count(*) FROM entries WHERE mount IN ('a', 'b', 'c') AND name = 'far'"));
            assertEquals(3, s.executeUpdate("DELETE FROM entries WHERE mount IN ('a', 'b', 'c') AND name = 'far'"));
            assertEquals("0", query(a, "SELECT count(*) FROM entries WHERE mount IN ('a', 'b', 'c') AND name = 'far'"));
        }
    }

    /** One machine has all regions when a backup is restored. */
    private void aBackupIsOneDatabase() {
        create("b", "last");
        create("c", "last");
        Path backups = directory.resolve("backups");
        Path restored = directory.resolve("restored");
        CapturedRun.of("backup", backups.toString(), "--addr", cluster.follower().grpcAddress()).expect(0);
        CapturedRun.of("restore", backups.toString(), "--data", restored.toString()).expect(0);
        try (Database database = Database.open(restored, DatabaseOptions.defaults())) {
            assertTrue(database.check(finding -> fail(finding.toString())).clean());
            for (String mount : List.of("a", "b", "c")) {
                assertEquals(names(mount), names(database.namespace(), mount));
                database.namespace().apply(new Mutation.Create(mount, Namespace.ROOT_INODE, FileName.of("new"),
                        NewInode.file(0644)), null);
            }
        }
    }

    private void operatorsLookAtThem() throws SQLException {
        try (Connection connection = connect("a")) {
            assertEquals("3 1", query(connection, "SELECT count(*) || ' ' || count(*) FILTER (WHERE role = 'LEADER')"
                    + " FROM nodes WHERE address IS NOT NULL"));
            assertEquals(Long.toString(regionOf("b").getId()),
                    query(connection, "SELECT region FROM regions WHERE mount = 'b' AND nodes = '1,2,3'"));
        }
        String address = cluster.address(2);
        String said = CapturedRun.of("cluster", "split", "b", "--addr", address).expect(0).out();
        assertEquals("mount b has region " + regionOf("b").getId(), said.strip());
        String listed = CapturedRun.of("cluster", "regions", "--addr", address).expect(0).out();
        assertTrue(listed.contains("a,default"), listed);
        assertTrue(CapturedRun.of("cluster", "split", "none", "--addr", address).expect(1).err()
                .contains("there is no mount none"));
    }

    /** All regions have their replicas where the first has them. */
    @Test
    @Tag(Tier.SLOW)
    void membersComeAndGoWithAllRegions() {
        split("b");
        replicateEverywhere();
        int joined = cluster.join();
        cluster.awaitRole(joined, MemberRole.MEMBER_ROLE_FOLLOWER);
        assertEquals(List.of(), regionsWithoutVoteOf(joined), "it votes in all regions, or is not called a follower");
        cluster.remove(cluster.leader() == 1 ? 2 : 1);
        for (String mount : List.of("a", "b", "c")) {
            create(mount, "after");
            assertEquals(List.of("after", "before"), names(mount));
            Region region = Await.value("equal members in all regions", () -> regionOf(mount),
                    one -> one.getMembersList().equals(regionOf("a").getMembersList()));
            assertTrue(region.getMembersList().contains((long) joined), region::toString);
        }
        aBackupIsOneDatabase();
    }

    private void replicateEverywhere() {
        CapturedRun.of("cluster", "operators", "--replicas", "all", "--addr", cluster.address(1)).expect(0);
    }

    private List<RegionDescriptor> regionsWithoutVoteOf(long node) {
        try (RaftAdminClient admin = RaftAdminClient.of(cluster.address(cluster.leader()), Duration.ofSeconds(30))) {
            return admin.regions().stream().map(RaftAdminClient::region)
                    .filter(region -> region.peerOn(node) == null || region.peerOn(node).role() != Peer.Role.VOTER)
                    .toList();
        }
    }

    /** A watch hears of every change once, whoever leads the region meanwhile. */
    @Test
    @Tag(Tier.SLOW)
    void aWatchGoesOnWithTheNextLeader() {
        split("b");
        try (Namespace.Watch watch = client.watchSubtree("b", Namespace.ROOT_INODE, 0)) {
            List<String> expected = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                create("b", "w" + i);
                expected.add("w" + i);
                if (i == 2) {
                    awaitOtherLeader("b");
                }
                if (i == 5) {
                    cluster.stop((int) regionOf("b").getLeaderId());
                }
            }
            List<String> heard = new ArrayList<>();
            while (heard.size() < expected.size()) {
                WatchEvent event = watch.next(1_000);
                if (event != null) {
                    heard.add(event.name().toString());
                }
            }
            assertEquals(expected, heard);
            expected.addFirst("before");
            assertEquals(expected, names("b"));
        }
    }

    private CapturedRun command(String... words) {
        return CapturedRun
                .of(Stream.concat(Stream.of(words), Stream.of("--addr", cluster.address(2))).toArray(String[]::new));
    }

    @Test
    void watchesAndReadersGoOnThroughASplitAndMerges() throws SQLException {
        long cursor = client.readVersion();
        long snapshot;
        try (Namespace.Watch live = client.watchSubtree("b", Namespace.ROOT_INODE, cursor)) {
            create("b", "one");
            whileItChanges("b", () -> split("b"));
            snapshot = client.snapshotSubtree("b", Namespace.ROOT_INODE, "").readVersion();
            create("b", "two");
            try (NamespaceView before = cluster.follower().namespace().forClients().view(0)) {
                assertNotNull(before.lookup("b", Namespace.ROOT_INODE, FileName.of("one")));
                for (String mount : List.of("c", "b")) {
                    whileItChanges("b",
                            () -> command("cluster", "merge", Long.toString(regionOf(mount).getId())).expect(0));
                    create("b", "merged " + mount);
                }
                assertNotNull(before.lookup("b", Namespace.ROOT_INODE, FileName.of("two")));
            }
            try (Namespace.Watch late = client.watch("b", Namespace.ROOT_INODE, cursor, 100)) {
                List<WatchEvent> heard = until("merged b", live);
                assertEquals(heard, until("merged b", late));
                assertEquals(List.of("one", "two", "merged c", "merged b"),
                        heard.stream().map(event -> event.name().toString()).filter(name -> !name.equals("passing"))
                                .toList());
            }
        }
        try (Connection b = connect("b")) {
            assertEquals("2", query(b, "SELECT count(*) FROM TABLE(SUBTREE('/', 9, " + snapshot + "))"));
            assertEquals("5", query(b, "SELECT count(*) FROM entries"));
            assertEquals("1", query(b, "SELECT count(DISTINCT region) FROM regions"));
        }
        assertEquals(5, client.quota("b", Namespace.ROOT_INODE).usedInodes());
        assertTrue(command("cluster", "merge", "1").expect(1).err().contains("is the first"));
        assertTrue(command("cluster", "merge", "7").expect(1).err().contains("there is no region 7"));
        assertTrue(Stream.of(1, 2, 3).anyMatch(node -> CapturedRun.of("execution", "--addr", cluster.address(node))
                .expect(0).out().contains("merge")));
        aBackupIsOneDatabase();
    }

    private static List<WatchEvent> until(String last, Namespace.Watch watch) {
        List<WatchEvent> heard = new ArrayList<>();
        while (heard.isEmpty() || !heard.getLast().name().toString().equals(last)) {
            WatchEvent event = watch.next(1_000);
            if (event != null) {
                heard.add(event);
            }
        }
        return heard;
    }

    @Test
    void aHotRegionIsSplitUnlessPeopleObject() {
        command("cluster", "operators", "--pause", "--split-above", "1", "--split-needs-idle-cpu", "false").expect(0);
        changeTwoMountsUntilTheSplitIs("paused");
        command("cluster", "operators", "--resume", "--cancel", "split-hot-region:1").expect(0);
        changeTwoMountsUntilTheSplitIs("cancelled");
        assertEquals(regionOf("a").getId(), regionOf("b").getId());
        assertTrue(command("cluster", "operators", "--cancel", "change-peers:1").expect(1).err()
                .contains("cannot cancel this operator"));
        command("cluster", "operators", "--resume").expect(0);
        changeTwoMountsUntilTheSplitIs("done");
        // The split key comes from a sample of the load, so the first split need not lie between the mounts.
        Await.until("the split", () -> {
            changeTwoMounts();
            return regionOf("a").getId() != regionOf("b").getId();
        });
    }

    private void changeTwoMountsUntilTheSplitIs(String state) {
        while (cluster.ask(node -> node.listOperators(ListOperatorsRequest.getDefaultInstance())).getOperatorsList()
                .stream()
                .noneMatch(one -> one.getId().equals("split-hot-region:1") && one.getState().equals(state))) {
            changeTwoMounts();
        }
    }

    private void changeTwoMounts() {
        for (String mount : List.of("a", "b")) {
            create(mount, "passing");
            unlink(client, mount, "passing");
        }
    }

    @Test
    void aNodeWithoutALeaderAnswersWhoAcceptsStaleness() throws SQLException {
        split("b");
        replicateEverywhere();
        ClusterNode last = cluster.node(cluster.join(true));
        TestCluster.awaitReads(last);
        String url = "jdbc:nokv://" + last.jdbcAddress() + "/b?statementTimeoutMillis=500&maxStalenessMillis=";
        try (NamespaceClient there = NamespaceClient.connect(NamespaceClientOptions.of(last.grpcAddress(), 1))) {
            Await.until("the spare node to open all regions", () -> last.regions().all().size() >= 3);
            // An open replica may still lack its rows, and the leaders would answer in its place.
            last.regions().kv().store().catchUp(Duration.ofSeconds(60).toNanos());
            assertEquals(List.of("before"), names(there, "b"));
            try (Connection strict = DriverManager.getConnection(url + 1)) {
                List.of(1, 2, 3).forEach(cluster::stop);
                assertThrows(SQLException.class, () -> query(strict, "SELECT name FROM entries"));
            }
            assertEquals(List.of("before"),
                    CallContext.PLAIN.withMaxStalenessMillis(600_000).call(() -> names(there, "b")));
            try (Connection lenient = DriverManager.getConnection(url.replace("=500", "=0") + 600_000)) {
                assertEquals("before", query(lenient, "SELECT name FROM entries WHERE parent = INODE_OF('/')"));
            }
            assertEquals("22023",
                    assertThrows(SQLException.class, () -> DriverManager.getConnection(url + 600_001)).getSQLState());
        }
    }
}
