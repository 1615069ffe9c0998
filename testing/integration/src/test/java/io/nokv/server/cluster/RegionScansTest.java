package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.exec.Replay;
import io.nokv.proto.cluster.v1.MergeRegionRequest;
import io.nokv.proto.cluster.v1.SetSchedulingRequest;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.trees.Node;
import io.nokv.server.trees.Trees;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.engine.NokvSqlEngine;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Statements on a gateway run in the regions. The reference is an engine on the same gateway that reads raw rows, as a single server does.
 */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class RegionScansTest {
    private static final String MOUNT = "default";
    private static final int DIRECTORIES = 24;
    private static final int WIDE = 2_000;
    private static final int FILES_PER_TRANSACTION = 2_000;

    private static TestCluster cluster;
    private static LocalNamespace namespace;
    private static SqlEngine plain;
    private static final List<Long> TOP = new ArrayList<>();
    private static long snapshot;
    private Random random = new Random(0);
    private String visibleRoot = "/";

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = TestCluster.withGateway(directory, Tier.size(3, 5));
        // The tests count regions, so a fast machine must not split them by load.
        cluster.retry(node -> node.setScheduling(SetSchedulingRequest.newBuilder().setSplitAbove(0).build()));
        namespace = cluster.gateway().database().namespace();
        plain = NokvSqlEngine.open(withoutRegions(LocalNamespace.class, namespace),
                cluster.gateway().database().ports());
        Random sizes = new Random(1);
        for (int d = 0; d < DIRECTORIES; d++) {
            long parent = mkdir(MOUNT, Namespace.ROOT_INODE, "d" + d);
            TOP.add(parent);
            long inner = mkdir(MOUNT, parent, "inner");
            namespace.transact(IntStream.range(0, 16)
                    .mapToObj(f -> new Mutation.Create(MOUNT, f % 4 == 0 ? inner : parent, FileName.of("f" + f + "é"),
                            file(sizes.nextInt(2_000), f % 3)))
                    .toList(), null);
        }
        for (int d = 0; d < 4; d++) {
            cluster.split(MOUNT, "/d" + d);
        }
        try (SqlSession session = open(cluster.gateway().sql(), MOUNT)) {
            run(session,
                    "INSERT INTO xattrs (inode, name, value) SELECT inode, 'user.k', name_bytes FROM entries WHERE size < 300");
            snapshot = namespace.snapshotSubtree(MOUNT, Namespace.ROOT_INODE, "").readVersion();
        }
        if (Tier.size(3, 5) == 5) {
            cluster.awaitSpread();
        }
        // Inodes whose names are in other regions, and trees in the trash.
        for (int d = 0; d < 6; d++) {
            long inode = namespace.lookup(MOUNT, TOP.get(d), FileName.of("f1é"), 0).inode();
            namespace.apply(new Mutation.Link(MOUNT, inode, TOP.get(d + 7), FileName.of("link")), null);
            namespace.apply(new Mutation.Rename(MOUNT, TOP.get(d), FileName.of("f2é"), MOUNT, TOP.get(d + 5),
                    FileName.of("moved"), Mutation.RenameMode.NO_REPLACE), null);
        }
        for (String name : List.of("d2", "d8", "d9")) {
            namespace.apply(new Mutation.RemoveSubtree(MOUNT, Namespace.ROOT_INODE, FileName.of(name)), null);
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** Returns {@code target} with views that do not offer to run scans in the regions. */
    private static <T> T withoutRegions(Class<T> type, Object target) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, (_, method, arguments) -> {
            try {
                Object result = method.getName().equals("hasRegions")
                        ? false
                        : method.invoke(target, arguments);
                return result instanceof NamespaceView ? withoutRegions(method.getReturnType(), result) : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }));
    }

    private static long mkdir(String mount, long parent, String name) {
        return namespace.apply(new Mutation.Create(mount, parent, FileName.of(name), NewInode.directory(0755)), null)
                .entry().inode();
    }

    private static NewInode file(long size, int uid) {
        return new NewInode(FileType.FILE, 0644, uid, 0, size, 0, null, null);
    }

    private static SqlSession open(SqlEngine engine, String mount) {
        return engine.open(new SqlEngine.SessionOptions(mount, "tester"));
    }

    private static SqlResult execute(SqlSession session, String sql, Object... parameters) {
        return session.execute(session.prepare(sql), Arrays.asList(parameters), 1, 0, 0);
    }

    /** Returns the rows with the classes of their values, followed by the SQLSTATE of a failure. */
    private static List<String> run(SqlSession session, String sql, Object... parameters) {
        List<String> lines = new ArrayList<>();
        try (SqlResult result = execute(session, sql, parameters)) {
            for (Object[] row = result.next(); row != null; row = result.next()) {
                lines.add(Arrays.deepToString(row)
                        + Stream.of(row).map(value -> value == null ? "" : value.getClass().getSimpleName()).toList());
            }
        } catch (SqlFailure e) {
            assertTrue(e.sqlState().startsWith("22"), () -> sql + ": " + e.sqlState() + " " + e.getMessage());
            lines.add(e.sqlState());
        }
        return lines;
    }

    /** Returns the sum of a count in the result of EXPLAIN ANALYZE. */
    private static long measured(List<String> plan, String count) {
        Matcher found = Pattern.compile(" " + count + "=(\\d+)").matcher(String.join("\n", plan));
        return found.results().mapToLong(match -> Long.parseLong(match.group(1))).sum();
    }

    private String pick(String... of) {
        return of[random.nextInt(of.length)];
    }

    private String statement() {
        String parents = TOP.get(random.nextInt(DIRECTORIES)) + ", " + TOP.get(random.nextInt(DIRECTORIES)) + ", "
                + TOP.get(2);
        String from = " FROM entries" + pick("", "", " WHERE size > 500", " WHERE name LIKE '%1é'",
                " WHERE type = 'DIRECTORY'", " WHERE parent > " + TOP.get(1),
                " WHERE link_count > 1", " WHERE name >= 'f3' AND name < 'f7'", " WHERE parent IN (" + parents + ")",
                " WHERE parent = INODE_OF('/d3') AND size > 9",
                " WHERE upper(name) LIKE 'F1%' AND PATH_OF(mount, inode) LIKE '/d1%'",
                " WHERE size > (SELECT avg(size) FROM entries)",
                " WHERE (parent, name) > (" + TOP.get(3) + ", 'f3')",
                " WHERE mtime < CURRENT_TIMESTAMP AND uid = ANY(ARRAY[0, 2])");
        String group = pick("", "", "type", "parent", "uid, type", "size / 100", "split_part(name, '1', 1)");
        return switch (random.nextInt(10)) {
            case 0 -> "SELECT parent, name, "
                    + pick("size * 1.5", "mtime, name_bytes", "ARRAY[size, uid], to_jsonb(name)", "mtime - ctime")
                    + from;
            case 1 ->
                "SELECT name, size" + from + " ORDER BY " + pick("size", "size DESC", "type, name DESC", "parent, name")
                        + " LIMIT " + random.nextInt(30) + pick("", " OFFSET 7");
            case 2 -> "SELECT " + pick("inode, size", "count(*), sum(size)", "max(link_count)") + " FROM inodes"
                    + pick("", " WHERE size > 1500", " WHERE inode > " + TOP.get(2));
            case 3 -> "SELECT " + pick("inode, value", "count(*), min(inode)") + " FROM xattrs"
                    + pick("", " WHERE length(value) > 4");
            case 4 -> "SELECT " + pick("count(*)", "count(*), sum(size)", "path, size") + " FROM TABLE(SUBTREE('"
                    + pick(visibleRoot, "/d3") + "'))" + pick("", " WHERE size > 1000");
            default -> "SELECT " + (group.isEmpty() ? "" : group + ", ")
                    + pick("count(*)", "sum(size), count(*)", "min(name), max(size)", "avg(size), avg(mtime_ns)",
                            "count(DISTINCT size), sum(DISTINCT uid)",
                            "bool_or(size > 1990), bit_xor(size)", "string_agg(name, ',')",
                            "count(*) FILTER (WHERE uid = 1), stddev(size * 1.0)")
                    + from + (group.isEmpty() ? "" : " GROUP BY " + pick(group, group, "ROLLUP(" + group + ")"));
        };
    }

    private void compare(SqlSession expected, SqlSession found, int statements) {
        for (int i = 0; i < statements; i++) {
            String sql = statement();
            assertEquals(run(expected, sql), run(found, sql), sql);
        }
    }

    @Test
    void regionsGiveTheAnswersOfRawRows() throws Exception {
        Replay.run(getClass(), "regionsGiveTheAnswersOfRawRows", entropy -> {
            random = new Random(entropy.nextLong());
            try (SqlSession expected = open(plain, MOUNT); SqlSession found = open(cluster.gateway().sql(), MOUNT)) {
                compare(expected, found, Tier.size(15, 400));
            }
        });
    }

    @Test
    void everyKindOfScanRunsInTheRegions() {
        try (SqlSession expected = open(plain, MOUNT); SqlSession found = open(cluster.gateway().sql(), MOUNT)) {
            for (String sql : List.of("SELECT count(*), sum(size) FROM entries",
                    "SELECT uid, avg(size) FROM entries WHERE name LIKE '%1%' GROUP BY uid",
                    "SELECT name FROM entries ORDER BY size DESC LIMIT 3", "SELECT count(*) FROM inodes WHERE size > 9",
                    "SELECT max(inode) FROM xattrs",
                    "SELECT PATH_OF(mount, inode) FROM entries WHERE size > 1980")) {
                assertEquals(run(expected, sql), run(found, sql), sql);
                List<String> plan = run(found, "EXPLAIN ANALYZE " + sql);
                assertTrue(measured(plan, "fragments") >= 4, plan::toString);
            }
            execute(found, "CREATE TEMP TABLE unused (n INT)").close();
            assertEquals(1, measured(run(found, "EXPLAIN ANALYZE SELECT name FROM entries LIMIT 2"), "fragments"));
            String past = "SELECT count(*), sum(size) FROM TABLE(SUBTREE('/', 0, " + snapshot + "))";
            assertEquals(run(expected, past), run(found, past));
        }
    }

    @Test
    void anInnerOrderHoldsAcrossRegions() {
        String sorted = "SELECT inode FROM entries ORDER BY size DESC, parent, name";
        try (SqlSession expected = open(plain, MOUNT); SqlSession found = open(cluster.gateway().sql(), MOUNT)) {
            String first = "WITH s AS (" + sorted + ") SELECT * FROM s LIMIT 9";
            assertEquals(run(expected, sorted + " LIMIT 9"), run(found, first));
            assertTrue(measured(run(found, "EXPLAIN ANALYZE " + first), "fragments") >= 4);
            assertEquals(run(expected, sorted), run(found, "SELECT unnest(array_agg(inode)) FROM (" + sorted + ") s"));
            assertEquals(List.of(), run(found,
                    "WITH s AS (SELECT inode FROM entries WHERE size > 9 ORDER BY random() LIMIT 50) TABLE s EXCEPT TABLE s"));
        }
    }

    @Test
    void regionsMatchPatternsAsTheDefinitionDoes() {
        String sql = "SELECT count(*) FROM entries WHERE name || '_' LIKE ?";
        try (SqlSession session = open(cluster.gateway().sql(), MOUNT)) {
            assertEquals(run(session, sql, "f3é_"), run(session, sql, "f3é\\_"));
            assertTrue(measured(run(session, "EXPLAIN ANALYZE " + sql, "f3é\\_"), "fragments") >= 4);
            run(session, "CREATE VIEW earlier AS /* nokv.dialect=nokv */ " + sql.replace("?", "'f3é\\_'"));
            assertEquals(List.of("[0][Long]"), run(session, "TABLE earlier"));
            assertTrue(measured(run(session, "EXPLAIN ANALYZE TABLE earlier"), "fragments") >= 4);
            run(session, "DROP VIEW earlier");

            String words = "SELECT count(*) FROM entries WHERE name ~ '^f3\\w$'";
            run(session, "CREATE VIEW ascii AS /* nokv.dialect=postgresql nokv.regex_rules=re2 */ " + words);
            assertNotEquals(run(session, words), run(session, "TABLE ascii"));
            assertEquals(run(session, words.replace("\\w", "[0-9A-Za-z_]")), run(session, "TABLE ascii"));
            assertTrue(measured(run(session, "EXPLAIN ANALYZE TABLE ascii"), "fragments") >= 4);
            run(session, "DROP VIEW ascii");
        }
    }

    @Test
    void anErrorComesAtItsRowOrNotAtAll() {
        String sql = "SELECT 100 / (size - (?)) FROM entries";
        long size = namespace.lookup(MOUNT, TOP.get(3), FileName.of("f5é"), 0).attributes().size();
        try (SqlSession expected = open(plain, MOUNT); SqlSession found = open(cluster.gateway().sql(), MOUNT)) {
            assertEquals("22012", run(found, sql, size).getLast());
            assertEquals(run(expected, sql, size), run(found, sql, size));
            assertEquals(run(expected, sql + " LIMIT 1", size), run(found, sql + " LIMIT 1", size));
        }
    }

    @Test
    void regionsSeeTheWritesOfTheTransaction() {
        try (SqlSession expected = open(plain, MOUNT); SqlSession found = open(cluster.gateway().sql(), MOUNT)) {
            for (SqlSession session : List.of(expected, found)) {
                for (String change : List.of("BEGIN ISOLATION LEVEL REPEATABLE READ",
                        "UPDATE entries SET size = size + 5000 WHERE name IN ('f3é', 'link')",
                        "DELETE FROM entries WHERE name = 'f6é'",
                        "UPDATE entries SET parent = INODE_OF('/d4') , name = 'again' WHERE parent = INODE_OF('/d3') AND name = 'inner'")) {
                    execute(session, change).close();
                }
            }
            for (String sql : List.of("SELECT count(*), sum(size) FROM entries",
                    "SELECT parent, name, size, link_count FROM entries WHERE size > 5000 OR type = 'DIRECTORY'",
                    "SELECT count(*), sum(size) FROM inodes")) {
                assertEquals(run(expected, sql), run(found, sql), sql);
                assertTrue(measured(run(found, "EXPLAIN ANALYZE " + sql), "fragments") >= 4, sql);
            }
        }
    }

    @Test
    void regionsScanOnlyWhatTheUserMaySee() {
        Users users = namespace.users();
        users.create("admin", null, true, true);
        users.create("tenant", null, false, true);
        try {
            for (int d : new int[]{0, 3, 7, 8}) {
                users.grant("tenant", MOUNT, TOP.get(d), Privilege.READ);
            }
            LocalNamespace seen = new AccessControl(namespace, false).as("tenant");
            Ports ports = cluster.gateway().database().ports();
            try (SqlSession expected = open(NokvSqlEngine.open(withoutRegions(LocalNamespace.class, seen), ports),
                    MOUNT); SqlSession found = open(NokvSqlEngine.open(seen, ports), MOUNT)) {
                String sql = "SELECT parent, count(*), max(size) FROM entries GROUP BY parent";
                assertEquals(6, run(found, sql).size());
                assertEquals(run(expected, sql), run(found, sql));
                assertTrue(measured(run(found, "EXPLAIN ANALYZE " + sql), "fragments") >= 2);
                visibleRoot = "/d0";
                compare(expected, found, Tier.size(3, 100));
            }
        } finally {
            users.drop("tenant");
            users.drop("admin");
        }
    }

    /** Asserts that work on {@link #WIDE} directories or more makes far fewer calls between nodes than that. */
    private static void assertBatched(String name, Runnable work) {
        long before = cluster.calls();
        work.run();
        long calls = cluster.calls() - before;
        System.out.println(name + " of " + WIDE + " directories made " + calls + " calls");
        assertTrue(calls < WIDE / 2, () -> name + " made " + calls + " calls for " + WIDE + " directories");
    }

    private static void importTree(Path source, String mount) {
        CapturedRun.of("import", source.toString(), "--path", "/", "--addr", cluster.gateway().grpcAddress(), "--mount",
                mount,
                "--path", "/tree", "--delete").expect(0);
    }

    @Test
    @Tag(Tier.SLOW)
    void importAndExportMakeNoCallPerDirectory(@TempDir Path source) throws IOException {
        String mount = "trees";
        for (int d = 0; d < WIDE; d++) {
            Files.writeString(
                    Files.createDirectories(source.resolve("a" + d % 20).resolve("b" + d % 100).resolve("c" + d))
                            .resolve("f"),
                    "abc");
        }
        int entries = 20 + 100 + 2 * WIDE;
        namespace.registerMount(mount);
        IntStream.range(0, 3).forEach(d -> mkdir(mount, Namespace.ROOT_INODE, "cut" + d));
        cluster.split(mount, "/cut1");
        cluster.split(mount, "/cut2");
        assertBatched("an import", () -> importTree(source, mount));
        assertBatched("a repeated import", () -> importTree(source, mount));
        try (SqlSession session = open(cluster.gateway().sql(), mount);
                NamespaceClient client = NamespaceClient.connect(cluster.gateway().grpcAddress(), 1)) {
            execute(session,
                    "INSERT INTO xattrs (inode, name, value) SELECT inode, 'user.k', name_bytes FROM entries WHERE name = 'f'")
                    .close();
            assertBatched("SUBTREE", () -> assertEquals(entries,
                    run(session, "SELECT path, mtime FROM TABLE(SUBTREE('/tree'))").size()));
            List<Node> exported = new ArrayList<>();
            assertBatched("an export", () -> Trees.export(client, List.of(mount),
                    "/tree".getBytes(StandardCharsets.UTF_8), 0, exported::add));
            assertEquals(entries + 1, exported.size());
            assertEquals(WIDE, exported.stream().filter(node -> !node.xattrs().isEmpty()).count());
        }
    }

    /** With all tests, this counts one million entries. */
    @Test
    void aFilteredCountSendsBytesByRegionsNotByRows() {
        String mount = "large";
        int entries = Tier.size(8_000, 1_000_000);
        namespace.registerMount(mount);
        List<Long> directories = IntStream.range(0, 8).mapToObj(d -> mkdir(mount, Namespace.ROOT_INODE, "d" + d))
                .toList();
        cluster.split(mount, "/d1");
        String count = "EXPLAIN ANALYZE SELECT count(*) FROM entries WHERE size > 500 AND name LIKE '%7%'";
        try (SqlSession session = open(cluster.gateway().sql(), mount)) {
            List<String> empty = run(session, count);
            IntStream.range(0, entries / FILES_PER_TRANSACTION).parallel().forEach(batch -> namespace.transact(
                    IntStream.range(batch * FILES_PER_TRANSACTION, (batch + 1) * FILES_PER_TRANSACTION)
                            .mapToObj(f -> new Mutation.Create(mount, directories.get(batch % 8),
                                    FileName.of("file-" + f), file(f % 1_000, 0)))
                            .toList(),
                    null));
            List<String> full = run(session, count);
            cluster.split(mount, "/d2");
            long last = cluster.split(mount, "/d3");
            List<String> spread = run(session, count);
            System.out.printf(
                    "a filtered count received %d bytes for 8 entries in %d regions, %d for %d in %d regions, and %d in %d regions%n",
                    measured(empty, "received"), measured(empty, "regions"), measured(full, "received"), entries,
                    measured(full, "regions"),
                    measured(spread, "received"), measured(spread, "regions"));
            assertEquals(measured(full, "regions") + 2, measured(spread, "regions"));
            for (List<String> plan : List.of(empty, full, spread)) {
                // A busy store needs several calls for one region, so the bound is per fragment. The rest is the mount's own row.
                assertTrue(measured(plan, "received") <= 200 + 32 * measured(plan, "fragments"), plan::toString);
                // A fragment ends after a time slice, so a slow machine needs more of them.
                assertTrue(measured(plan, "fragments") <= 20 * measured(plan, "regions") + measured(plan, "time") / 500,
                        plan::toString);
            }
            long matches = IntStream.range(0, entries).filter(f -> f % 1_000 > 500 && Integer.toString(f).contains("7"))
                    .count();
            assertEquals(List.of("[" + matches + "][Long]"),
                    run(session, count.substring("EXPLAIN ANALYZE ".length())));
            aScanResumesByKey(session, mount, entries + directories.size(), last);
        }
    }

    private static void aScanResumesByKey(SqlSession session, String mount, int entries, long region) {
        Set<Long> seen = new HashSet<>();
        try (SqlResult result = execute(session, "SELECT inode, repeat(name, 20) FROM entries")) {
            for (Object[] row = result.next(); row != null; row = result.next()) {
                assertTrue(seen.add((Long) row[0]), "an entry came twice");
                if (seen.size() == 100) {
                    cluster.split(mount, "/d4");
                    cluster.retry(
                            node -> node.mergeRegion(MergeRegionRequest.newBuilder().setRegionId(region).build()));
                } else if (seen.size() == 1_000 && Tier.size(0, 1) == 1) {
                    int leader = cluster.leader();
                    cluster.stop(leader);
                    if (leader <= 3) {
                        cluster.start(leader);
                    }
                }
            }
        }
        assertEquals(entries, seen.size());
    }
}
