package io.nokv.sql.engine;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.vfs.Vfs;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.DirectoryCount;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.NamespaceView.TreeEntry;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.RandomRights;
import io.nokv.fsmeta.exec.RandomRights.Rights;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.exec.support.TotalsOptions;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.lsm.Engine;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.math.BigInteger;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the reports of users who see a part of a mount with a model of their rights, while grants, modes, ACLs, indexes and the tree change.
 * {@code -Dnokv.seconds=N} continues with further trees for N seconds.
 */
@Tag(Tier.INTEGRATION)
final class ReportRightsModelTest {
    private static final ExecutorOptions OPTIONS = ExecutorOptions.DEFAULT.withColumnCache(4 << 20, 16)
            .withTotals(new TotalsOptions(0, 0, 40, 1, 25));

    @Test
    void reportsShowExactlyTheVisibleEntries() {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("nokv.seconds", 0));
        TestSeed.check(ReportRightsModelTest.class, random -> {
            long visible = 0;
            for (int tree = 0; tree < Tier.size(3, 12) || System.nanoTime() < end; tree++) {
                // The caches are in memory; also in files; and mostly in files, or absent.
                ExecutorOptions options = switch (tree % 3) {
                    case 0 -> OPTIONS;
                    case 1 -> OPTIONS.withColumnFileBytes(1 << 20);
                    default -> OPTIONS.withColumnCache(tree % 2 == 0 ? 12_000 : 0, 8).withColumnFileBytes(1 << 20);
                };
                try (Model model = new Model(random, options)) {
                    for (int round = 0; round < Tier.size(25, 60); round++) {
                        visible += model.round();
                    }
                }
            }
            assertTrue(visible > 1_000, "visible entries: " + visible);
        });
    }

    /** The trees differ only in the sizes and names of hidden files, which share a cached page with visible ones. */
    @Test
    void hiddenEntriesAffectNeitherErrorsNorStatistics() {
        assertEquals(observe(1, "a"), observe(1_000_000, "not a number"));
    }

    private static List<String> observe(long hiddenSize, String hiddenName) {
        try (SqlUnderTest sql = new SqlUnderTest(
                NamespaceUnderTest.open(TestStore.KV::open, OPTIONS.withColumnCache(4 << 20, 64)))) {
            for (int i = 0; i < 12; i++) {
                boolean isHidden = i % 2 == 1;
                sql.update("INSERT INTO files (path, size) SELECT '/d/" + i + "/" + (isHidden ? hiddenName : "")
                        + "' || i, " + (isHidden ? hiddenSize : 100 - i) + " FROM generate_series(1, 20) g(i)");
                sql.update("UPDATE files SET mode = " + (isHidden ? 0700 : 0755) + " WHERE path = '/d/" + i + "'");
            }
            Stream.of("CREATE USER root SUPERUSER", "CREATE USER ann", "ALTER USER ann UID 7 GID 7",
                    "GRANT SELECT ON DIRECTORY '/d' TO ann").forEach(sql::update);
            sql.rows("SELECT max(size) FROM files");
            List<String> seen = new ArrayList<>();
            try (SqlSession ann = open(sql, sql.engine, "ann")) {
                assertEquals(List.of(List.of(20)),
                        sql.rows(ann, "SELECT max(name::int) FROM files WHERE name::int > 0"));
                // Each fails on a visible file, unless the bounds of its page let the scan skip it.
                for (String query : List.of(
                        "SELECT size FROM files WHERE 1 / (size - 90) < 5 ORDER BY size DESC LIMIT 1",
                        "SELECT size FROM entries WHERE 1 / (size - 90) < 5 ORDER BY size DESC LIMIT 1",
                        "SELECT max(size) FROM files WHERE name::int / (size - 90) < 5 AND size > 5000")) {
                    try {
                        seen.add(sql.rows(ann, query).toString());
                    } catch (SqlFailure e) {
                        seen.add(e.sqlState());
                    }
                }
                for (String query : List.of("SELECT count(*), sum(size) FROM files",
                        "SELECT uid, sum(size) FROM files WHERE size > 95 GROUP BY uid",
                        "SELECT path FROM files ORDER BY size DESC LIMIT 3")) {
                    String plan = sql.rows(ann, "EXPLAIN ANALYZE " + query).toString();
                    assertTrue(plan.contains("access[scan]") && plan.contains("examined=132"), plan);
                    seen.add(plan.replaceAll("(?i)(time[=:] ?)[0-9.]+", "$1"));
                }
            }
            return seen;
        }
    }

    @Test
    void aScanFailsAfterARevokeInsteadOfEndingEarly() {
        try (SqlUnderTest sql = SqlUnderTest.open(TestStore.KV)) {
            sql.update("INSERT INTO files (path) SELECT '/' || d || '/sub/' || i"
                    + " FROM generate_series(1, 3) g(i), (VALUES ('a'), ('b')) v(d)");
            Stream.of("CREATE USER root SUPERUSER", "CREATE USER ann", "GRANT SELECT ON DIRECTORY '/a' TO ann",
                    "GRANT SELECT ON DIRECTORY '/b' TO ann").forEach(sql::update);
            try (NamespaceView view = new AccessControl(sql.fs.namespace(), false).as("ann").view(0);
                    var blocks = view.scanBelow(MOUNT, view.grantedDirectories(MOUNT), Set.of())) {
                assertEquals(2, blocks.next().count());
                sql.update("REVOKE ALL ON DIRECTORY '/b' FROM ann");
                assertEquals(Reason.NOT_PERMITTED, assertThrows(NamespaceException.class, blocks::next).reason());
            }
        }
    }

    @Test
    void aWalkOfSeveralGrantsContinuesIfItsScanFindsTooMany() {
        try (SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);
                NokvSqlEngine eager = NokvSqlEngine.openDividing(sql.fs.namespace(), sql.ports)) {
            sql.update("INSERT INTO files (path, size) SELECT (ARRAY['/a/', '/a/in/', '/a-b/', '/c/'])[1 + i % 4] || i,"
                    + " abs(i - 10) FROM generate_series(0, 8299) g(i)");
            Stream.of("CREATE USER root SUPERUSER", "CREATE USER ann").forEach(sql::update);
            Stream.of("/a", "/a/in", "/a-b", "/c")
                    .forEach(path -> sql.update("GRANT SELECT ON DIRECTORY '" + path + "' TO ann"));
            try (SqlSession ann = open(sql, eager, "ann")) {
                for (String query : List.of("SELECT path FROM files WHERE type = 'FILE' AND size > 0",
                        "SELECT path FROM files WHERE type = 'FILE' AND size IN (5, 999)")) {
                    assertEquals(sql.rows(query), sql.rows(ann, query));
                    String plan = sql.rows(ann, "EXPLAIN ANALYZE " + query).toString();
                    assertTrue(plan.contains(query.contains(">") ? "[walk, scan, walk]" : "[walk, scan]"), plan);
                }
            }
        }
    }

    @Test
    void aLevelWithVeryManyDirectoriesIsReadInParts() {
        try (SqlUnderTest sql = SqlUnderTest.open(TestStore.KV)) {
            sql.update(
                    "INSERT INTO files (path, type) SELECT '/a/' || i, 'DIRECTORY' FROM generate_series(1, 34000) g(i)");
            sql.update(
                    "INSERT INTO files (path, size) SELECT '/a/' || i || '/f', 1 FROM generate_series(1, 34000, 100) g(i)");
            Stream.of("CREATE USER root SUPERUSER", "CREATE USER ann", "ALTER USER ann UID 7 GID 7",
                    "GRANT SELECT ON DIRECTORY '/a' TO ann").forEach(sql::update);
            try (SqlSession ann = open(sql, sql.engine, "ann")) {
                assertEquals("34340|340", SqlUnderTest.line(sql.rows(ann,
                        "SELECT count(*), count(*) FILTER (WHERE type = 'FILE') FROM files").getFirst()));
            }
        }
    }

    @Test
    void aUserWithAUidSumsATreeFromTheColumnCache() {
        try (SqlUnderTest sql = new SqlUnderTest(
                NamespaceUnderTest.open(TestStore.KV::open, ExecutorOptions.DEFAULT.withColumnCache(4 << 20, 64)))) {
            sql.update("INSERT INTO files (path, size) SELECT '/d/' || i % 2 || '/' || i % 200 || '/f' || i, 3"
                    + " FROM generate_series(1, 2000) g(i)");
            sql.update("UPDATE files SET mode = 448 WHERE path = '/d/1/7'");
            Stream.of("CREATE USER root SUPERUSER", "CREATE USER ann", "ALTER USER ann UID 7 GID 7",
                    "GRANT SELECT ON DIRECTORY '/d' TO ann").forEach(sql::update);
            Engine engine = ((KvTxnRunner) sql.fs.runner).kv().engine();
            try (SqlSession ann = open(sql, sql.engine, "ann")) {
                long scans = 0;
                // The first round fills the cache.
                for (int round = 0; round < 2; round++) {
                    long before = engine.stats().reads().cursors();
                    assertEquals(List.of("/d|1990|5970", "/d/0|1000|3000", "/d/1|990|2970"),
                            sql.rows(ann, "SELECT path, files, bytes FROM DU('/d', 1) ORDER BY path").stream()
                                    .map(SqlUnderTest::line).toList());
                    scans = engine.stats().reads().cursors() - before;
                }
                assertTrue(scans < 50, scans + " scans of the store for 200 directories");
            }
        }
    }

    private static SqlSession open(SqlUnderTest sql, NokvSqlEngine engine, String user) {
        AccessControl access = new AccessControl(sql.fs.namespace(), false);
        return engine.forClients(access::as, access::isAdministrator)
                .open(new SqlEngine.SessionOptions(MOUNT, user, user, ZoneOffset.UTC));
    }

    /** One random tree with its users. */
    private static final class Model implements AutoCloseable {
        private final Random random;
        private final RandomRights rights;
        private final SqlUnderTest sql;
        private final AccessControl access;
        /** Switches from a walk to a scan after one row. */
        private final NokvSqlEngine eager;
        private final List<Long> versions = new ArrayList<>();
        private boolean hasIndex;

        Model(Random random, ExecutorOptions options) {
            this.random = random;
            this.rights = new RandomRights(random);
            this.sql = new SqlUnderTest(NamespaceUnderTest.open(TestStore.KV::open, options));
            this.access = new AccessControl(sql.fs.namespace(), false);
            this.eager = NokvSqlEngine.openDividing(sql.fs.namespace(), sql.ports);
            rights.tree().apply(random.nextInt(200, 600), sql.fs::apply);
            rights.createUsers(sql.fs.namespace());
        }

        /** Changes something, checks one user, and returns the number of entries that the user sees. */
        int round() {
            change(random.nextInt(12));
            versions.add(sql.fs.namespace().readVersion());
            String user = rights.user();
            if (!sql.fs.namespace().users().find(user).sees(MOUNT)) {
                // This user cannot connect.
                return 0;
            }
            compareInTransaction(user);
            long version = random.nextInt(4) == 0 ? versions.get(random.nextInt(versions.size())) : versions.getLast();
            try (NamespaceView all = sql.fs.namespace().view(version);
                    NamespaceView ofUser = access.as(user).view(version);
                    SqlSession session = open(sql, random.nextBoolean() ? eager : sql.engine, user)) {
                Map<String, Entry> visible = RandomRights.visible(all, Rights.of(ofUser));
                String asOf = version == versions.getLast() ? "" : " FOR VERSION AS OF " + version;
                compareReports(session, asOf, visible, "/");
                List<String> paths = List
                        .copyOf(RandomRights.visible(all, new Rights(Set.of(NamespaceUnderTest.ROOT), false)).keySet());
                String path = paths.isEmpty() ? "/" : paths.get(random.nextInt(paths.size()));
                compareReports(session, asOf, visible, path.substring(0, path.lastIndexOf('/') + 1));
                compareLookups(session, asOf, visible, paths);
                compareCounts(ofUser, visible);
                int count = rights.compare(all, ofUser);
                if (asOf.isEmpty()) {
                    compareDuringChanges(session, user, all, Rights.of(ofUser));
                }
                return count;
            }
        }

        private void change(int count) {
            IntStream.range(0, count).forEach(_ -> rights.change(sql.fs.namespace()));
            Vfs disk = sql.fs.ports.vfs();
            if (disk != null && random.nextInt(3) == 0 && disk.exists("columns")) {
                // A scan then takes the names of a cached page from the store.
                disk.list("columns").stream().filter(name -> name.endsWith(".col") && random.nextBoolean())
                        .forEach(name -> disk.delete("columns/" + name));
            }
            if (random.nextInt(16) == 0) {
                sql.update(hasIndex ? "DROP INDEX by_size" : "CREATE INDEX by_size ON files (size)");
                hasIndex = !hasIndex;
            }
        }

        private void compareReports(SqlSession session, String asOf, Map<String, Entry> all, String prefix) {
            Map<String, Entry> visible = new TreeMap<>(all);
            visible.keySet().removeIf(path -> !path.startsWith(prefix));
            boolean hasPrefix = !prefix.equals("/") || random.nextBoolean();
            String from = " FROM files" + asOf + " WHERE " + (hasPrefix ? "starts_with(path, ?)" : "TRUE");
            Object[] arguments = hasPrefix ? new Object[]{prefix} : new Object[0];
            BigInteger bytes = visible.values().stream().map(entry -> BigInteger.valueOf(entry.attributes().size()))
                    .reduce(BigInteger.ZERO, BigInteger::add);
            expect(Stream.of(visible.size() + "|" + bytes), session, "SELECT count(*), coalesce(sum(size), 0)" + from,
                    arguments);
            expect(visible.values().stream()
                    .collect(Collectors.groupingBy(entry -> Integer.toUnsignedLong(entry.attributes().uid()),
                            Collectors.summarizingLong(entry -> entry.attributes().mtimeNs())))
                    .entrySet().stream()
                    .map(group -> group.getKey() + "|" + group.getValue().getCount() + "|" + group.getValue().getMax()),
                    session, "SELECT uid, count(*), max(mtime_ns)" + from + " GROUP BY uid", arguments);
            expect(visible.entrySet().stream()
                    .sorted(Comparator.comparingLong((Map.Entry<String, Entry> file) -> -size(file))
                            .thenComparing(Map.Entry::getKey))
                    .limit(5).map(file -> size(file) + "|" + file.getKey()), session,
                    "SELECT size, path" + from + " ORDER BY size DESC, path LIMIT 5", arguments);
            expect(visible.entrySet().stream().filter(file -> size(file) == 2).map(Map.Entry::getKey), session,
                    "SELECT path" + from + " AND size = 2", arguments);
            long smallest = all.entrySet().stream().mapToLong(Model::size).min().orElse(0);
            expect(Stream.of("" + visible.entrySet().stream().filter(file -> size(file) > smallest).count()), session,
                    "SELECT count(*)" + from + " AND size > (SELECT min(size) FROM files" + asOf + ")", arguments);
            if (!hasPrefix) {
                expect(visible.values().stream().map(entry -> entry.parent() + "|" + entry.name().escaped()), session,
                        "SELECT parent, name FROM entries" + asOf);
            }
        }

        /** The counts of a tree must be those of the entries that a walk shows. */
        private void compareCounts(NamespaceView ofUser, Map<String, Entry> visible) {
            List<Long> tops = Stream.concat(Rights.of(ofUser).roots().stream(), visible.values().stream()
                    .filter(entry -> entry.attributes().isDirectory()).limit(4).map(Entry::inode)).toList();
            for (long top : ofUser.pathsOf(MOUNT, tops).keySet()) {
                Map<Long, Long> expected = new TreeMap<>();
                try (Rows<TreeEntry> tree = ofUser.walk(MOUNT, top, 0)) {
                    for (TreeEntry next = tree.next(); next != null; next = tree.next()) {
                        expected.merge(next.entry().parent(), 1L, Long::sum);
                    }
                }
                Map<Long, Long> counted = new TreeMap<>();
                try (Rows<DirectoryCount> counts = ofUser.countBelow(MOUNT, top, 0)) {
                    for (DirectoryCount next = counts.next(); next != null; next = counts.next()) {
                        counted.merge(next.directory(), next.entries(), Long::sum);
                    }
                }
                assertEquals(expected, counted, "below " + top);
            }
        }

        /** Looks up visible, hidden and missing paths: one at a time, in a list, and by a join. */
        private void compareLookups(SqlSession session, String asOf, Map<String, Entry> visible, List<String> all) {
            List<String> paths = all.isEmpty()
                    ? List.of("/missing")
                    : random.ints(8, 0, all.size()).mapToObj(i -> all.get(i) + (i % 5 == 0 ? "/missing" : ""))
                            .distinct().toList();
            expect(Stream.of(paths.getFirst()).filter(visible::containsKey), session,
                    "SELECT path FROM files" + asOf + " WHERE path = ?", paths.getFirst());
            expect(paths.stream().filter(visible::containsKey), session,
                    "SELECT path FROM files" + asOf + " WHERE path IN (?" + ", ?".repeat(paths.size() - 1) + ")",
                    paths.toArray());
            expect(paths.stream().filter(visible::containsKey), session,
                    "SELECT f.path FROM (VALUES (?::text)" + ", (?::text)".repeat(paths.size() - 1)
                            + ") v(path) JOIN files" + asOf + " f ON f.path = v.path",
                    paths.toArray());
        }

        private static long size(Map.Entry<String, Entry> file) {
            return file.getValue().attributes().size();
        }

        private void expect(Stream<String> rows, SqlSession session, String query, Object... arguments) {
            assertEquals(rows.sorted().toList(),
                    sql.rows(session, query, arguments).stream().map(SqlUnderTest::line).sorted().toList(),
                    query + " " + List.of(arguments));
        }

        /** A result must be that of its version, or fail because the user has lost access. Gained access can add rows. */
        private void compareDuringChanges(SqlSession session, String user, NamespaceView all, Rights before) {
            List<String> paths = new ArrayList<>();
            try (SqlResult result = session.execute(session.prepare("SELECT path FROM files"), List.of(), 1, 0, 0)) {
                for (Object[] row = result.next(); row != null; row = result.next()) {
                    paths.add((String) row[0]);
                    if (paths.size() == 2) {
                        sql.fs.namespace().apply(rights.permissionChange(), null);
                        rights.changeUser(sql.fs.namespace().users(), user);
                    }
                }
            } catch (NamespaceException e) {
                assertTrue(e.reason().isConclusive(), e::toString);
                return;
            } catch (SqlFailure e) {
                assertEquals("42501", e.sqlState(), e::toString);
                return;
            }
            Set<String> least = RandomRights.visible(all, before).keySet();
            assertTrue(paths.containsAll(least), () -> paths + " omits some of " + least);
            if (paths.size() > least.size()) {
                try (NamespaceView now = access.as(user).view(0)) {
                    assertTrue(RandomRights.visible(all, Rights.of(now)).keySet().containsAll(paths), paths::toString);
                }
            }
        }

        /** The caches must neither hide a transaction's own changes of permissions, nor keep them after its rollback. */
        private void compareInTransaction(String user) {
            try (NamespaceTxn all = sql.fs.namespace().begin(); NamespaceTxn ofUser = access.as(user).begin()) {
                for (int i = 0; i < 6; i++) {
                    var change = rights.permissionChange();
                    try {
                        ofUser.apply(change);
                    } catch (NamespaceException e) {
                        assertTrue(e.reason().isConclusive(), e::toString);
                        continue;
                    }
                    all.apply(change);
                }
                rights.compare(all, ofUser);
            }
        }

        @Override
        public void close() {
            eager.close();
            sql.close();
        }
    }
}
