package io.nokv.sql.engine;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random changes and queries on a mount with indexes. Every result must equal that of an engine that plans no index, also in its order. */
@Tag(Tier.INTEGRATION)
final class RandomIndexQueriesTest {
    private static final Pattern PARAMETER = Pattern.compile("\\{(\\w+)}");
    private static final List<String> STEMS = List.of("a", "ab", "b", ".c", "d.e", "\\xff", "é", "😀", "\\x5cx41",
            "a b");
    private static final List<String> ENDINGS = List.of("", "", ".", ".txt", ".t", ".gz", ".\\xfe", "1", "2", "3");
    private static final List<String> LABELS = List.of("train", "tr", "test", "\\x41", "A", "", "1");
    private static final List<String> INDEXES = List.of("files (name)", "files (extension)", "entries (size DESC)",
            "files (mtime)", "entries (uid)", "files (uid, mtime)", "files (extension, size)", "entries (gid, name)",
            "xattrs (value) WHERE name = 'user.label'");
    /** The default tier runs only the first of these, because planning takes most of the time. */
    private static final List<String> QUERIES = List.of(
            "SELECT path, size, xattrs FROM files WHERE name IN ({name}, {name}) OR name LIKE {prefix}",
            "SELECT parent, name, uid FROM entries WHERE size > {size} AND size <= {size} + 0.5",
            "SELECT path FROM files WHERE extension = {extension} AND size >= {size}",
            "SELECT path, mtime_ns FROM files WHERE uid <> {id} ORDER BY mtime DESC, path LIMIT {count} OFFSET 1",
            "SELECT max(size), min(mtime_ns), max(name), min(extension) FROM files WHERE type = 'FILE'",
            "SELECT path FROM files WHERE xattrs ->> 'user.label' = {label}",
            "SELECT path, mtime_ns FROM files WHERE uid = {id} AND mtime_ns >= {nanos}",
            "SELECT path FROM files FOR VERSION AS OF {version} WHERE name = {name}",
            "SELECT path, size FROM files ORDER BY size DESC, path LIMIT {count}",
            "SELECT size FROM entries ORDER BY size LIMIT {count}",
            "SELECT name FROM dentries WHERE name > {name} AND name <= {name}",
            "SELECT parent, name FROM entries WHERE gid = {id} AND name < {name}",
            "SELECT path FROM files WHERE extension IS NULL AND size = {size}",
            "SELECT path FROM files WHERE (extension IN ('gz', 't') OR extension IS NULL) AND size = 7",
            "SELECT path FROM files ORDER BY extension DESC NULLS LAST, path LIMIT {count}",
            "SELECT path FROM files WHERE extension = {extension} ORDER BY size DESC, path LIMIT {count}",
            "SELECT path FROM files WHERE uid = {id} ORDER BY mtime_ns, path LIMIT {count}",
            "SELECT count(*), sum(size) FROM entries WHERE mtime = {time} OR mtime < {time} - INTERVAL '1' DAY",
            "SELECT path FROM files WHERE mtime > {time} AND type <> 'DIRECTORY'",
            "SELECT path FROM files WHERE mtime BETWEEN {time} AND {time}",
            "SELECT extension, count(*) FROM files WHERE size IN (1, 2, 300, -1) GROUP BY 1 ORDER BY 1",
            "SELECT path FROM files WHERE size = ANY(ARRAY[{size}, {size}]) LIMIT {count}",
            "SELECT path FROM files WHERE starts_with(name, {stem}) AND path > {path} AND depth < 4",
            "SELECT path FROM files WHERE path LIKE {path} || '%' AND size < {size}",
            "SELECT path FROM files WHERE path_matches(path, '/*/**') AND name = {name}",
            "SELECT path FROM files WHERE (size, path) < ({size}, {path}) ORDER BY size DESC, path DESC LIMIT {count}",
            "SELECT count(*) FROM (SELECT size FROM files ORDER BY size DESC FETCH FIRST 3 ROWS WITH TIES) t",
            "SELECT path FROM files WHERE xattrs @> jsonb_build_object('user.label', {label})",
            "SELECT path FROM files WHERE jsonb_exists(xattrs, 'user.label') AND size > {size}",
            "SELECT path FROM files WHERE xattrs ->> 'user.label' LIKE 'tr%' OR xattrs ->> 'user.label' = {label}",
            "SELECT path FROM files WHERE xattrs ->> 'user.label' >= {label} ORDER BY name, path LIMIT {count}",
            "SELECT f.path FROM files f JOIN inodes i ON i.inode = f.inode WHERE f.name = {name} ORDER BY 1",
            "SELECT path FROM files FOR VERSION AS OF {version} ORDER BY mtime_ns DESC, path LIMIT {count}");
    private static final List<String> CHANGES = List.of(
            "UPDATE files SET size = size + 1 WHERE size >= {size} AND type = 'FILE'",
            "INSERT INTO files (path, size, uid) VALUES ({path} || '/' || {name}, {size}, {id})",
            "DELETE FROM files WHERE extension = {extension} AND uid = {id}",
            "UPDATE files SET name = {name} WHERE name = {name} AND size = {size}");

    @Test
    void onOneServer() {
        // Nearly every SQL transaction spills.
        TestSeed.check(RandomIndexQueriesTest.class, random -> run(
                NamespaceUnderTest.open(ports -> TestStore.openStaging(ports, 8)), random, Tier.size(5, 24)));
    }

    @Test
    @Tag("slow")
    void onASpreadMount() {
        TestSeed.check(RandomIndexQueriesTest.class,
                random -> run(NamespaceUnderTest.spread(TestStore.KV::open, 3), random, Tier.size(5, 12)));
    }

    @Test
    @Tag("slow")
    void onThePostgresStore() {
        TestSeed.check(RandomIndexQueriesTest.class,
                random -> run(TestStore.POSTGRES.namespace(), random, Tier.size(5, 8)));
    }

    private static void run(NamespaceUnderTest fs, Random random, int rounds) {
        try (SqlUnderTest sql = new SqlUnderTest(fs);
                NokvSqlEngine plain = NokvSqlEngine.openPlain(fs.namespace(), sql.ports)) {
            new Run(sql, plain, random).rounds(rounds);
        }
    }

    private static final class Run {
        private final SqlUnderTest sql;
        private final NamespaceUnderTest fs;
        private final NokvSqlEngine plain;
        private final Random random;
        private final List<String> queries = QUERIES.subList(0, Tier.size(8, QUERIES.size()));
        private final Set<String> neverIndexed = new TreeSet<>(queries.subList(0, Tier.size(0, queries.size())));
        private final List<Long> versions = new ArrayList<>();
        /** The path, parent, name, inode, type and mtime of the entries at the start of the round. */
        private List<List<Object>> entries = List.of();

        Run(SqlUnderTest sql, NokvSqlEngine plain, Random random) {
            this.sql = sql;
            this.fs = sql.fs;
            this.plain = plain;
            this.random = random;
        }

        void rounds(int rounds) {
            for (int i = 0; i < 6; i++) {
                change(50);
            }
            sql.update("CREATE USER root SUPERUSER");
            sql.update("CREATE USER ann");
            long granted = fs.mkdir(ROOT, "granted");
            List.of("a", "b", "c", "d").forEach(name -> fs.mkdir(granted, name));
            sql.update("GRANT SELECT ON DIRECTORY '/granted' TO ann");
            INDEXES.forEach(index -> sql.update("CREATE INDEX ON " + index));
            try (SqlSession unindexed = open(plain, "");
                    SqlSession ann = open(sql.engine, "ann");
                    SqlSession annUnindexed = open(plain, "ann")) {
                for (int round = 0; round < rounds; round++) {
                    change(30);
                    if (round % 4 == 3) {
                        restoreAndClone(round);
                    }
                    for (int i = 0; i < 3; i++) {
                        queries.forEach(query -> compare(query, sql.session, unindexed));
                    }
                    queries.forEach(query -> compare(query, ann, annUnindexed));
                    inTransaction(unindexed);
                    if (random.nextBoolean()) {
                        fs.clock.passMillis(1_500);
                        fs.namespace().awaitIndexes();
                    }
                    assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
                }
            }
            assertEquals(Set.of(), neverIndexed);
        }

        private void restoreAndClone(int round) {
            long version = versions.get(versions.size() - 3);
            sql.rows("SELECT * FROM RESTORE_SUBTREE('/', ?, missing_files => 'RECREATE')", version);
            for (List<Object> row : sql.rows("SELECT path FROM files WHERE type = 'DIRECTORY' AND depth = 2 LIMIT 1")) {
                sql.rows("SELECT * FROM CLONE_SUBTREE(?, ?, ?)", row.getFirst(), "/clone" + round,
                        fs.namespace().readVersion());
            }
        }

        private SqlSession open(NokvSqlEngine engine, String user) {
            if (user.isEmpty()) {
                return engine.open(new SqlEngine.SessionOptions(MOUNT, "tester"));
            }
            AccessControl access = new AccessControl(fs.namespace(), false);
            return engine.forClients(access::as, access::isAdministrator)
                    .open(new SqlEngine.SessionOptions(MOUNT, user, user, ZoneOffset.UTC));
        }

        /** Makes the same changes in two transactions that are rolled back, and then commits one change. */
        private void inTransaction(SqlSession unindexed) {
            List<SqlSession> both = List.of(sql.session, unindexed);
            List<Bound> changes = CHANGES.subList(0, Tier.size(2, CHANGES.size())).stream().map(this::bind).toList();
            List<Bound> reads = queries.stream().filter(query -> !query.contains("parent")).map(this::bind).toList();
            List<List<Object>> results = new ArrayList<>();
            for (SqlSession session : both) {
                List<Object> result = new ArrayList<>();
                sql.update(session, "BEGIN");
                changes.forEach(change -> result.add(attempt(session, change)));
                reads.forEach(read -> result.add(sorted(sql.rows(session, read.text, read.values.toArray()))));
                sql.update(session, "ROLLBACK");
                results.add(result);
            }
            assertEquals(results.get(1), results.get(0), () -> changes + " " + reads);
            attempt(sql.session, pick(changes));
        }

        private static List<String> sorted(List<List<Object>> rows) {
            return rows.stream().map(SqlUnderTest::line).sorted().toList();
        }

        private Object attempt(SqlSession session, Bound change) {
            try {
                return sql.update(session, change.text, change.values.toArray());
            } catch (SqlFailure e) {
                return e.sqlState();
            }
        }

        private void compare(String query, SqlSession indexed, SqlSession unindexed) {
            Bound bound = bind(query);
            Object[] values = bound.values.toArray();
            assertEquals(sql.rows(unindexed, bound.text, values), sql.rows(indexed, bound.text, values),
                    bound::toString);
            if (neverIndexed.contains(query)
                    && sql.lines("EXPLAIN " + bound.text, values).toString().contains("IndexScan")) {
                neverIndexed.remove(query);
            }
        }

        private record Bound(String text, List<Object> values) {}

        private Bound bind(String template) {
            List<Object> values = new ArrayList<>();
            String text = PARAMETER.matcher(template).replaceAll(match -> {
                Object value = value(match.group(1));
                values.add(value);
                return switch (match.group(1)) {
                    case "count", "version" -> "?";
                    case "time" -> "CAST(? AS TIMESTAMP)";
                    default -> value instanceof String ? "CAST(? AS VARCHAR)" : "CAST(? AS BIGINT)";
                };
            });
            return new Bound(text, values);
        }

        private Object value(String kind) {
            return switch (kind) {
                case "name" -> name();
                case "stem" -> pick(STEMS);
                case "prefix" -> pick(STEMS) + pick(List.of("%", ".%", "_", "%t"));
                case "extension" -> pick(List.of("txt", "t", "gz", "\\xfe", "e", ""));
                case "label" -> pick(LABELS);
                case "size" -> size();
                case "id" -> (long) random.nextInt(8);
                case "count" -> (long) random.nextInt(12);
                case "version" -> pick(versions);
                case "path" -> pick(entries).get(0);
                case "nanos" -> pick(entries).get(5);
                case "time" -> Math.floorDiv((Long) pick(entries).get(5), 1_000_000L);
                default -> throw new AssertionError(kind);
            };
        }

        private <T> T pick(List<T> values) {
            return values.get(random.nextInt(values.size()));
        }

        private String name() {
            return pick(STEMS) + pick(ENDINGS);
        }

        private long size() {
            return random.nextInt(4) == 0 ? 250L + random.nextInt(12) : random.nextInt(1 << random.nextInt(12));
        }

        private void change(int count) {
            entries = sql.rows("SELECT path, parent, name, inode, type, mtime_ns FROM files");
            List<Long> directories = new ArrayList<>(List.of(ROOT));
            entries.stream().filter(row -> row.get(4).equals("DIRECTORY"))
                    .forEach(row -> directories.add((Long) row.get(3)));
            versions.add(fs.namespace().readVersion());
            for (int i = 0; i < count; i++) {
                fs.clock.passNanos(random.nextInt(700_000));
                try {
                    changeOne(pick(directories), FileName.ofEscaped(name()));
                } catch (NamespaceException e) {
                    if (!e.reason().isConclusive()) {
                        throw e;
                    }
                }
            }
        }

        private void changeOne(long directory, FileName name) {
            int roll = entries.isEmpty() ? random.nextInt(45) : random.nextInt(100);
            if (roll < 45) {
                long inode = fs.apply(new Mutation.Create(MOUNT, directory, name,
                        roll < 9 ? NewInode.directory(0755) : NewInode.file(0644))).entry().inode();
                setAttributes(inode);
                return;
            }
            List<Object> entry = pick(entries);
            long parent = (Long) entry.get(1);
            FileName from = FileName.ofEscaped((String) entry.get(2));
            long inode = (Long) entry.get(3);
            List<Object> other = pick(entries);
            if (roll < 58) {
                setAttributes(inode);
            } else if (roll < 68) {
                fs.apply(new Mutation.Link(MOUNT, inode, directory, name));
            } else if (roll < 76) {
                fs.apply(new Mutation.SetXattr(MOUNT, inode, XattrName.of("user.label"),
                        pick(LABELS).getBytes(StandardCharsets.UTF_8), Mutation.XattrMode.ANY));
            } else if (roll < 84) {
                fs.apply(new Mutation.Rename(MOUNT, parent, from, MOUNT, directory, name, Mutation.RenameMode.REPLACE));
            } else if (roll < 90) {
                fs.apply(new Mutation.Rename(MOUNT, parent, from, MOUNT, (Long) other.get(1),
                        FileName.ofEscaped((String) other.get(2)),
                        roll < 87 ? Mutation.RenameMode.EXCHANGE : Mutation.RenameMode.REPLACE));
            } else if (roll < 96) {
                fs.apply(new Mutation.Unlink(MOUNT, parent, from));
            } else if (parent != ROOT) {
                fs.apply(new Mutation.RemoveSubtree(MOUNT, parent, from));
            }
        }

        private void setAttributes(long inode) {
            fs.apply(new Mutation.SetAttr(MOUNT, inode, null, random.nextInt(8), random.nextInt(8), size(), null,
                    random.nextInt(5) == 0 ? random.nextLong(-5_000_000, 5_000_000) : null, null));
        }
    }
}
