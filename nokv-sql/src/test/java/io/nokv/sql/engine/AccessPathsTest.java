package io.nokv.sql.engine;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.RandomTreeChanges;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.exec.support.TotalsOptions;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs queries with each access path forced by the session's settings, and compares their results with those of plans that use no bounds at all.
 * EXPLAIN ANALYZE shows which path has really run.
 */
@Tag(Tier.INTEGRATION)
final class AccessPathsTest {
    private static final Map<String, String> SETTINGS = Map.of("lookup", "nokv.enable_lookup", "index",
            "enable_indexscan", "totals", "nokv.enable_totals", "walk", "nokv.enable_walk", "scan", "enable_seqscan");
    private static final List<String> PATHS = List.of("lookup", "index", "totals", "walk", "scan");
    private static final Pattern ACCESS = Pattern.compile("access\\[([^]]*)]");
    private static final List<String> INDEXES = List.of("files (name)", "files (extension, size)", "files (size)",
            "files (mtime)", "files (uid)", "xattrs (value) WHERE name = 'user.n'",
            "xattrs (value) WHERE name = 'user.label'");
    private static final List<String> NUMBERS = List.of("3", "3.0", "03", " 3", "-1", "10", "2.5", "3e0", "0", "100");
    private static final List<String> LABELS = List.of("train", "tr", "test", "\\x41", "A", "t\\x7a", "", "true",
            "{\"a\": 1, \"b\": 2}");

    /** @param paths those that the query must use when they are forced */
    private record Query(String sql, boolean isOrdered, List<Object> parameters, Set<String> paths) {
        static Query of(String sql, String... paths) {
            return new Query(sql, false, List.of(), Set.of(paths));
        }
    }

    /** Queries with known alternatives, so that every seed covers every path of every table. */
    private static final List<Query> ANCHORS = List.of(
            Query.of("SELECT path, size FROM files WHERE path IN ('/shared/d1/f1', '/shared/d2', '/none')", "lookup",
                    "walk"),
            Query.of("SELECT name, size FROM entries WHERE parent = INODE_OF('/shared/d1') AND name IN ('f1', 'f4')",
                    "lookup", "scan"),
            Query.of("SELECT path FROM files WHERE size = 4", "index", "walk", "scan"),
            Query.of("SELECT count(*), sum(size) FROM files WHERE path LIKE '/shared/%'", "totals", "walk"),
            Query.of("SELECT count(*), sum(size) FROM SUBTREE('/shared') WHERE path LIKE '/shared/d1/%'", "totals",
                    "walk"),
            Query.of("SELECT path FROM SUBTREE('/shared') WHERE path LIKE '/shared/d1/f1%' OR path > '/shared/d2/f3'",
                    "walk"),
            Query.of("SELECT count(*), sum(size) FROM entries", "totals", "scan"),
            Query.of("SELECT uid, max(size) FROM SUBTREE('/') GROUP BY uid", "walk", "scan"),
            Query.of("SELECT owner_name, sum(allocated_bytes) FROM files GROUP BY 1", "walk", "scan"),
            Query.of("SELECT path, group_name, source_birth_time FROM files WHERE owner_name < 'user3'", "walk",
                    "scan"),
            Query.of("SELECT uid, sum(size) FROM files WHERE path LIKE '/shared/%' GROUP BY uid", "walk", "scan"),
            Query.of("SELECT path, depth FROM SUBTREE('/shared') WHERE path LIKE '/shared/d1/%' AND size > 0"
                    + " ORDER BY size, path LIMIT 7", "walk", "scan"),
            Query.of("SELECT text FROM xattrs WHERE name = 'user.n' AND text::numeric > 2", "index", "scan"));

    @Test
    void everyPathGivesTheSameResult() {
        TestSeed.check(AccessPathsTest.class, random -> {
            try (Fixture fixture = new Fixture(random)) {
                fixture.compareEverywhere(Tier.size(12, 400));
            }
        });
    }

    @Test
    void explainAnalyzeNamesASwitchAndThePathOfEachExecution() {
        try (SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);
                NokvSqlEngine eager = NokvSqlEngine.openDividing(sql.fs.namespace(), sql.ports);
                SqlSession session = eager.open(new SqlEngine.SessionOptions(MOUNT, "tester"))) {
            sql.update("INSERT INTO files (path, size) SELECT '/d/' || i / 1000 || '/' || i, i + 1"
                    + " FROM generate_series(0, 8299) g(i)");
            assertEquals("walk, scan", access(sql, session, "SELECT path FROM files WHERE size = 77"));
            assertEquals("walk, scan, walk", access(sql, session, "SELECT path FROM files WHERE size > 0"));
            assertEquals(sql.lines("SELECT path FROM files WHERE size > 0"),
                    sql.rows(session, "SELECT path FROM files WHERE size > 0").stream().map(SqlUnderTest::line)
                            .toList());
            assertEquals("walk", access(sql, session, "SELECT path FROM files"));
            // The directory has 1,000 of the 8,300 files. A scan beyond it would find too many, and resume the walk.
            String below = "SELECT path FROM files WHERE path LIKE '/d/1/%' AND ";
            assertEquals("walk, scan", access(sql, session, below + "size <> 1001"));
            assertEquals(999, sql.rows(session, below + "size <> 1001").size());
            assertEquals("walk, scan", access(sql, session, below + "name LIKE '%77'"));
            assertEquals(IntStream.range(10, 20).mapToObj(i -> "/d/1/" + i + "77").toList(),
                    sql.rows(session, below + "name LIKE '%77'").stream().map(SqlUnderTest::line).toList());
            assertEquals("scan", access(sql, session, "SELECT max(size) FROM files"));
            sql.update("CREATE INDEX ON xattrs (value) WHERE name = 'user.state'");
            String claim = "SELECT path FROM files WHERE xattrs ->> 'user.state' = 'ready' LIMIT 1 FOR UPDATE";
            assertEquals("index", access(sql, session, claim));
            assertEquals("walk", access(sql, session, claim.replace("user.state", "user.other")));
            assertEquals("totals | walk", access(sql, session, "SELECT (SELECT count(*) FROM files WHERE path LIKE p)"
                    + " FROM (VALUES ('/d/1/%'), ('/d/1/10%')) v(p)"));
            assertTrue(
                    sql.explain("SELECT path FROM files WHERE size = 77").getLast().endsWith("access[walk or scan]"));
        }
    }

    @Test
    void aScanOfASubtreeFindsDirectoriesInAnyOrderOfTheirNumbers() {
        TestSeed.check(AccessPathsTest.class, random -> {
            try (Fixture fixture = new Fixture(random)) {
                fixture.compareSubtrees(Tier.size(40, 3_000));
            }
        });
    }

    @Test
    void subtreeTakesThePathOfFiles() {
        try (SqlUnderTest sql = SqlUnderTest.open(TestStore.KV)) {
            sql.update("INSERT INTO files (path) SELECT '/a/' || d || '/' || i"
                    + " FROM generate_series(1, 3) g(i), (VALUES ('a'), ('b'), ('c')) v(d)");
            for (String from : List.of("files", "SUBTREE('/')")) {
                String rest = " FROM " + from + " WHERE path LIKE '/a/b/%'";
                assertEquals("totals", access(sql, sql.session, "SELECT count(*)" + rest));
                assertEquals("walk", access(sql, sql.session, "SELECT path" + rest));
                assertEquals("scan", access(sql, sql.session, "SELECT max(size)" + rest));
                // The first condition fails on any file outside /a/b that the walk reads.
                assertEquals(List.of("/a/b/1", "/a/b/2", "/a/b/3"), sql.lines("SELECT path FROM " + from
                        + " WHERE (depth < 3 OR replace(path, '/a/b/', '')::int > 0) AND path LIKE '/a/b/%'"));
            }
        }
    }

    /** Returns the access paths that EXPLAIN ANALYZE reports, separated by bars. */
    private static String access(SqlUnderTest sql, SqlSession session, String query, Object... parameters) {
        String plan = sql.rows(session, "EXPLAIN ANALYZE " + query, parameters).toString();
        return plan.contains("IndexChoice")
                ? "concealed"
                : ACCESS.matcher(plan).results().map(match -> match.group(1)).collect(Collectors.joining(" | "));
    }

    private static final class Fixture implements AutoCloseable {
        private static final ExecutorOptions OPTIONS = ExecutorOptions.DEFAULT.withColumnCache(4 << 20, 16)
                .withColumnFileBytes(16 << 20).withTotals(new TotalsOptions(0, 0, 40, 1, 25));

        private final Random random;
        private final SqlUnderTest sql = new SqlUnderTest(NamespaceUnderTest.open(TestStore.KV::open, OPTIONS));
        private final NokvSqlEngine plain = NokvSqlEngine.openPlain(sql.fs.namespace(), sql.ports);
        /** Switches from a walk to a scan, and divides scans, after one row. */
        private final NokvSqlEngine eager = NokvSqlEngine.openDividing(sql.fs.namespace(), sql.ports);
        private final RandomTreeChanges changes;
        private List<List<Object>> files = List.of();

        Fixture(Random random) {
            this.random = random;
            this.changes = new RandomTreeChanges(random);
        }

        void compareEverywhere(int count) {
            changes.apply(150, sql.fs::apply);
            sql.update("INSERT INTO files (path, size, uid) SELECT '/shared/d' || i % 3 || '/f' || i, i % 9, i % 4"
                    + " FROM generate_series(0, 39) g(i)");
            INDEXES.forEach(index -> sql.update("CREATE INDEX ON " + index));
            tagFiles();
            sql.rows("SELECT * FROM SNAPSHOT_SUBTREE('/', label => 'before')");
            changes.apply(100, sql.fs::apply);
            tagFiles();
            sql.update("CREATE USER root SUPERUSER");
            sql.update("CREATE USER ann");
            sql.update("GRANT SELECT ON DIRECTORY '/shared' TO ann");
            sql.fs.awaitBackground();

            List<Query> queries = new ArrayList<>(ANCHORS);
            IntStream.range(0, count).forEach(_ -> queries.add(query()));
            compare(queries, "root", List.of());
            compare(queries.stream().filter(query -> !query.sql.contains("SUBTREE('/')")).toList(), "ann", List.of());
            compare(queries, "root", List.of("SET nokv.snapshot = 'before'"));
            compare(queries, "root", List.of("BEGIN",
                    "UPDATE files SET size = 4, xattrs = '{\"user.n\": 7, \"user.label\": \"tr\"}' WHERE size IN (1, 2) AND type = 'FILE'",
                    "DELETE FROM files WHERE uid = 3 AND type = 'FILE'",
                    "UPDATE files SET path = '/shared/d1/moved' WHERE path = '/shared/d0'",
                    "INSERT INTO files (path, size, mtime) VALUES ('/shared/d1/new/a.txt', 4, '1970-01-01 00:00:00Z')"));
            compareAfterRestarts(queries);
        }

        /**
         * Compares the paths with a server that has no column cache. The cache's manifest lacks the last writes, as after a crash. The first
         * comparison has intact files and no memory for columns; for the second, some files are damaged or deleted.
         */
        private void compareAfterRestarts(List<Query> queries) {
            for (boolean isDamaged : new boolean[]{false, true}) {
                sql.fs.reopen(OPTIONS.withColumnCache(0, 16));
                List<String> files = sql.fs.ports.vfs().list("columns");
                assertTrue(files.contains("MANIFEST") && files.size() > 2, files::toString);
                changes.apply(8, sql.fs::apply);
                List<List<String>> expected;
                try (NokvSqlEngine engine = NokvSqlEngine.openPlain(sql.fs.namespace(), sql.ports);
                        SqlSession session = open(engine, "root", List.of())) {
                    expected = queries.stream().map(query -> result(session, query)).toList();
                }
                files.stream().filter(name -> isDamaged && name.endsWith(".col"))
                        .forEach(name -> damageSometimes("columns/" + name));
                sql.fs.reopen(isDamaged ? OPTIONS : OPTIONS.withColumnCache(2_048, 16));
                try (NokvSqlEngine engine = NokvSqlEngine.openDividing(sql.fs.namespace(), sql.ports);
                        SqlSession session = open(engine, "root", List.of())) {
                    for (String forced : List.of("scan", "walk", "lookup")) {
                        force(session, forced);
                        for (int i = 0; i < queries.size(); i++) {
                            assertEquals(expected.get(i), result(session, queries.get(i)),
                                    "damaged: " + isDamaged + ", forcing '" + forced + "': " + queries.get(i));
                        }
                    }
                }
            }
        }

        private void damageSometimes(String path) {
            MemVfs disk = (MemVfs) sql.fs.ports.vfs();
            int dice = random.nextInt(4);
            if (dice == 0) {
                disk.delete(path);
            } else if (dice < 3) {
                disk.damage(path, random.nextLong(disk.size(path)), 1 << random.nextInt(8));
            }
        }

        /** Compares the scans of subtrees with walks, in a tree whose directories have moved below younger ones. */
        void compareSubtrees(int directories) {
            List<Long> all = new ArrayList<>();
            for (String top : List.of("a", "b", "c")) {
                all.add(sql.fs.mkdir(NamespaceUnderTest.ROOT, top));
            }
            for (int i = 0; i < directories; i++) {
                long parent = random.nextInt(3) == 0 ? pick(all) : all.get(all.size() - 1 - random.nextInt(3));
                all.add(sql.fs.mkdir(parent, "d" + i));
                long file = sql.fs.file(pick(all), "f" + i, i);
                if (random.nextInt(8) == 0) {
                    sql.fs.link(file, pick(all), "l" + i);
                }
            }
            sql.update("INSERT INTO entries (parent, name, size) SELECT " + pick(all)
                    + ", 'many' || i, i FROM generate_series(1, 300) g(i)");
            sql.update("INSERT INTO files (path, target) VALUES ('/via', '/a')");
            sql.rows("SELECT * FROM SNAPSHOT_SUBTREE('/', label => 'before')");
            for (int i = 0; i < directories / 6; i++) {
                List<Object> moved = sql.rows("SELECT parent, name FROM entries WHERE name = ?",
                        "d" + random.nextInt(directories)).stream().findFirst().orElse(null);
                if (moved != null) {
                    moveOrRemove((Long) moved.get(0), FileName.of((String) moved.get(1)), pick(all), i % 8 == 3);
                }
            }
            List<String> paths = sql.lines("SELECT path FROM files WHERE type = 'DIRECTORY'");
            List<Query> queries = new ArrayList<>();
            for (String path : List.of("/a", "/b", "/c", "/via", "/none", "/.trash", pick(paths), pick(paths))) {
                queries.add(Query.of("SELECT parent, count(*), sum(size), max(link_count) FROM files WHERE path LIKE '"
                        + path + "/%' GROUP BY parent"));
            }
            for (String root : List.of("/a", "/via", "/c/")) {
                queries.add(Query.of("SELECT size, path, depth FROM SUBTREE('" + root
                        + "') WHERE type = 'FILE' ORDER BY size DESC, path LIMIT 40"));
            }
            queries.add(Query.of("SELECT sum(size % 7), count(DISTINCT name) FROM SUBTREE('/b')"));
            sql.update("CREATE USER root SUPERUSER");
            for (List<String> setup : List.of(List.<String>of(), List.of("SET nokv.snapshot = 'before'"),
                    List.of("BEGIN", "UPDATE files SET path = '/b/moved' WHERE path = '/c/' || (SELECT min(name)"
                            + " FROM SUBTREE('/c', 1))", "DELETE FROM files WHERE size % 5 = 1 AND type = 'FILE'"))) {
                compareScans(queries, setup, "scan");
            }
            compareScans(sql.lines("SELECT path FROM SUBTREE('/.trash', 1) UNION ALL VALUES ('/.trash')").stream()
                    .map(path -> Query.of("SELECT max(size), max(name) FROM SUBTREE('" + path + "')")).toList(),
                    List.of(), "walk");
            compareAfterRestarts(queries);
        }

        private void moveOrRemove(long parent, FileName name, long target, boolean removes) {
            try {
                sql.fs.apply(removes
                        ? new Mutation.RemoveSubtree(MOUNT, parent, name)
                        : new Mutation.Rename(MOUNT, parent, name, MOUNT, target, name,
                                Mutation.RenameMode.NO_REPLACE));
            } catch (NamespaceException e) {
                // The target may be below the directory, or in the trash.
                assertTrue(e.reason().isConclusive(), e::toString);
            }
        }

        private void compareScans(List<Query> queries, List<String> setup, String path) {
            List<List<String>> expected;
            try (SqlSession session = open(plain, "root", setup)) {
                expected = queries.stream().map(query -> result(session, query)).toList();
            }
            try (NokvSqlEngine usual = NokvSqlEngine.open(sql.fs.namespace(), sql.ports)) {
                for (NokvSqlEngine engine : List.of(usual, eager)) {
                    try (SqlSession session = open(engine, "root", setup)) {
                        for (int i = 0; i < queries.size(); i++) {
                            Query query = queries.get(i);
                            assertEquals(expected.get(i), result(session, query), setup + " " + query);
                            if (engine.equals(usual) && setup.isEmpty()) {
                                assertEquals(path, access(sql, session, query.sql), query.sql);
                            }
                        }
                    }
                }
            }
        }

        private void tagFiles() {
            files = sql.rows("SELECT path, parent, inode, name FROM files");
            for (List<Object> file : files) {
                setSometimes((Long) file.get(2), "user.n", NUMBERS);
                setSometimes((Long) file.get(2), "user.label", LABELS);
            }
        }

        private void setSometimes(long inode, String name, List<String> values) {
            try {
                if (random.nextInt(3) == 0) {
                    sql.fs.apply(new Mutation.SetXattr(MOUNT, inode, XattrName.of(name),
                            pick(values).getBytes(StandardCharsets.UTF_8), Mutation.XattrMode.ANY));
                }
            } catch (NamespaceException e) {
                // Symlinks have no user attributes.
                assertTrue(e.reason().isConclusive(), e::toString);
            }
        }

        /** The sessions run one after the other, because their transactions change the same rows. */
        private void compare(List<Query> queries, String user, List<String> setup) {
            List<List<String>> expected;
            try (SqlSession session = open(plain, user, setup)) {
                expected = queries.stream().map(query -> result(session, query)).toList();
            }
            try (SqlSession session = open(eager, user, setup)) {
                Set<String> ran = new TreeSet<>();
                for (String forced : Stream.concat(Stream.of(""), PATHS.stream()).toList()) {
                    force(session, forced);
                    for (int i = 0; i < queries.size(); i++) {
                        Query query = queries.get(i);
                        String context = user + " " + setup + " forcing '" + forced + "': " + query;
                        assertEquals(expected.get(i), result(session, query), context);
                        if (query.paths.contains(forced)) {
                            String access = access(sql, session, query.sql);
                            assertEquals(user.equals("ann") ? pathForPartOfMount(query, forced) : forced, access,
                                    context);
                            ran.add(access);
                        }
                    }
                }
                assertTrue(ran.containsAll(PATHS), ran::toString);
            }
        }

        /** A user with a grant on a directory gets the same paths, but is not told whether an index of files is used. */
        private static String pathForPartOfMount(Query query, String forced) {
            boolean readsTree = query.sql.contains(" files ") || query.sql.contains("SUBTREE");
            return readsTree && forced.equals("index") ? "concealed" : forced;
        }

        private SqlSession open(NokvSqlEngine engine, String user, List<String> setup) {
            AccessControl access = new AccessControl(sql.fs.namespace(), false);
            SqlSession session = engine.forClients(access::as, access::isAdministrator)
                    .open(new SqlEngine.SessionOptions(MOUNT, user, user, ZoneOffset.UTC));
            setup.forEach(statement -> sql.update(session, statement));
            return session;
        }

        /** Disables all paths but one. The empty text enables all. */
        private void force(SqlSession session, String forced) {
            SETTINGS.forEach((path, setting) -> sql.update(session,
                    "SET " + setting + " = " + (forced.isEmpty() || forced.equals(path) ? "on" : "off")));
        }

        private List<String> result(SqlSession session, Query query) {
            try {
                Stream<String> lines = sql.rows(session, query.sql, query.parameters.toArray()).stream()
                        .map(SqlUnderTest::line);
                return (query.isOrdered ? lines : lines.sorted()).toList();
            } catch (SqlFailure e) {
                throw new AssertionError(query.toString(), e);
            }
        }

        private <T> T pick(List<T> values) {
            return values.get(random.nextInt(values.size()));
        }

        private String pick(String... values) {
            return pick(List.of(values));
        }

        private Query query() {
            String table = pick("files", "files", "files", "entries", "SUBTREE('/')", "SUBTREE('/shared')", "xattrs");
            List<Object> parameters = new ArrayList<>();
            String where = IntStream.rangeClosed(0, random.nextInt(2)).mapToObj(_ -> condition(table, parameters, 0))
                    .collect(Collectors.joining(" AND "));
            if (table.equals("xattrs")) {
                String name = where.contains("::numeric") ? "user.n" : "user.label";
                return new Query("SELECT text FROM xattrs WHERE name = '" + name + "' AND " + where, false, parameters,
                        Set.of());
            }
            String from = " FROM " + table + " WHERE " + where;
            boolean hasPaths = !table.equals("entries");
            String key = hasPaths ? "path" : "name";
            return switch (random.nextInt(5)) {
                case 0 -> new Query("SELECT count(*), sum(size)" + from, true, parameters, Set.of());
                case 1 ->
                    new Query("SELECT uid, count(*), max(" + key + ")" + from + " GROUP BY uid", false, parameters,
                            Set.of());
                case 2 -> new Query("SELECT size, " + key + from + " ORDER BY size DESC, " + key + " LIMIT 4", true,
                        parameters, Set.of());
                // A lookup by inode returns the rows in no particular order.
                default ->
                    new Query("SELECT " + key + ", size" + from, hasPaths && !where.contains("inode"), parameters,
                            Set.of());
            };
        }

        private String condition(String table, List<Object> parameters, int depth) {
            if (depth < 2 && random.nextInt(5) == 0) {
                return "(" + condition(table, parameters, depth + 1) + pick(" OR ", " OR ", " AND ")
                        + condition(table, parameters, depth + 1) + ")";
            }
            String comparison = pick(" = ", " = ", " <> ", " < ", " <= ", " > ", " >= ");
            if (table.equals("xattrs")) {
                return random.nextInt(3) == 0
                        ? "text::numeric" + comparison + value(random.nextLong(5), parameters)
                        : text("text", pick(LABELS), comparison, parameters);
            }
            List<Object> file = pick(files);
            String path = (String) file.getFirst();
            return switch (random.nextInt(switch (table) {
                case "entries" -> 7;
                case "files" -> 17;
                default -> 12;
            })) {
                case 0 -> pick("size", "uid") + comparison + value(random.nextLong(5), parameters);
                case 1 -> "size" + pick(" IN (1, 4, 300)", " BETWEEN 2 AND 4.5", " = ANY(ARRAY[0, 3])", " > -1.5");
                case 2 -> text("name", (String) file.get(3), comparison, parameters);
                case 3 -> "type" + comparison + value(pick("FILE", "DIRECTORY", "SYMLINK"), parameters);
                case 4 -> "mtime" + comparison + "TIMESTAMP '1970-01-01 00:00:00.00" + random.nextInt(4) + "'";
                case 5 -> "inode = " + value(file.get(2), parameters);
                case 6 -> "parent = " + value(file.get(1), parameters) + " AND "
                        + text("name", (String) file.get(3), comparison, parameters);
                case 7 -> text("path", path, comparison, parameters);
                case 8, 9 ->
                    "starts_with(path, " + value(path.substring(0, path.lastIndexOf('/') + 1), parameters) + ")";
                case 10 -> "depth" + comparison + value(random.nextLong(4), parameters);
                case 11 -> "path_matches(path, '" + pick("/shared/*/f1*", "/*/a*", "/**/*.txt", "/shared/d1/**") + "')";
                case 12 -> "extension" + pick(" = 'jpg'", " IS NULL", " IS NOT NULL", " IN ('txt', 'gz')");
                case 13 -> text("(xattrs ->> 'user.label')", pick(LABELS), comparison, parameters);
                case 14 -> "(xattrs ->> 'user.n')::" + pick("numeric", "float8", "numeric(6, 1)") + comparison
                        + value(random.nextLong(5), parameters);
                case 15 -> "xattrs @> '" + pick("{\"user.n\": 3}", "{\"user.n\": \"3\"}", "{\"user.n\": 1e1}",
                        "{\"user.label\": true}", "{\"user.label\": {\"a\": 1}}") + "'";
                default -> pick("jsonb_exists(xattrs, 'user.n')", "xattrs ->> 'user.label' IS NULL",
                        "coalesce((xattrs ->> 'user.n')::numeric, 0) < 3");
            };
        }

        private String text(String column, String sample, String comparison, List<Object> parameters) {
            String start = sample.substring(0, random.nextInt(sample.length() + 1));
            return switch (random.nextInt(6)) {
                case 0 -> column + pick(" LIKE ", " LIKE ", " NOT LIKE ")
                        + value(pick(start + "%", "%" + sample.substring(start.length()), sample), parameters)
                        + " ESCAPE '!'";
                case 1 -> "starts_with(" + column + ", " + value(start, parameters) + ")";
                case 2 -> column + " IN (" + value(sample, parameters) + ", " + value(start, parameters) + ")";
                default -> column + comparison + value(sample, parameters);
            };
        }

        /** Returns a literal or a parameter. */
        private String value(Object value, List<Object> parameters) {
            if (random.nextBoolean()) {
                return value instanceof String ? "'" + value + "'" : value.toString();
            }
            parameters.add(value);
            return value instanceof String ? "CAST(? AS VARCHAR)" : "CAST(? AS BIGINT)";
        }

        @Override
        public void close() {
            eager.close();
            plain.close();
            sql.close();
        }
    }
}
