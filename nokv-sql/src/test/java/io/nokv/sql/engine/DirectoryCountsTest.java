package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.Replay;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.exec.support.TotalsOptions;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Tier;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What directories count instead of their entries being read is what the entries give. */
@Tag(Tier.INTEGRATION)
final class DirectoryCountsTest {
    private static final int CHANGES = Tier.size(18, 60);
    private static final int CHANGES_PER_TRANSACTION = 6;
    private static final long ROOT = 1L << 24;
    /** True of every entry, but the counters do not know. */
    private static final String READ_THEM = "size >= 0";

    private Random random;
    private final List<Long> directories = new ArrayList<>(List.of(ROOT));

    private <T> T pick(List<T> of) {
        return of.get(random.nextInt(of.size()));
    }

    /** Some are refused: names that are taken, directories that are not empty. */
    private String change(int number) {
        String place = "parent = " + pick(directories) + " AND name = 'n" + random.nextInt(8) + "'";
        return switch (random.nextInt(8)) {
            case 0 -> "INSERT INTO entries (parent, name, type) VALUES (" + pick(directories) + ", 'd" + number
                    + "', 'DIRECTORY')";
            case 1 -> "INSERT INTO dentries (parent, name, inode) SELECT " + pick(directories) + ", 'l" + number
                    + "', inode FROM entries WHERE type = 'FILE' LIMIT 1";
            case 2 -> "DELETE FROM entries WHERE " + place;
            case 3 -> "UPDATE entries SET parent = " + pick(directories) + " WHERE " + place;
            case 4 -> "UPDATE entries SET size = " + random.nextInt(1000) + " WHERE parent = " + pick(directories);
            default -> "INSERT INTO entries (parent, name, size) VALUES (" + pick(directories) + ", 'n"
                    + random.nextInt(8) + "', " + random.nextInt(1000) + ")";
        };
    }

    private static void compare(SqlUnderTest sql, String columns, String from, String where, String group) {
        String select = "SELECT " + columns + "count(*), sum(size) FROM " + from;
        String question = select + (where.isEmpty() ? "" : " WHERE " + where) + group;
        assertEquals(true, String.join("\n", sql.explain(question)).contains("DirectoryCounts"), question);
        String read = select + " WHERE " + READ_THEM + (where.isEmpty() ? "" : " AND " + where) + group;
        assertEquals(false, String.join("\n", sql.explain(read)).contains("DirectoryCounts"), read);
        assertEquals(sql.lines(read).stream().sorted().toList(), sql.lines(question).stream().sorted().toList(),
                question);
    }

    private void compareAll(SqlUnderTest sql) {
        String path = pick(sql.lines("SELECT path FROM files UNION ALL VALUES (''), ('/missing')"));
        for (String below : List.of("", "path LIKE '" + path + "/%'", "starts_with(path, '" + path + "/')")) {
            compare(sql, "", "files", below, "");
            compare(sql, "", "SUBTREE('/')", below, "");
        }
        compare(sql, "mount, ", "all_mounts.files", "", " GROUP BY mount");
        for (String pattern : List.of(path + "/%", "%1", path + "%", "/d_/%")) {
            assertEquals(sql.lines("SELECT count(*) FROM files WHERE path LIKE ? AND " + READ_THEM, pattern),
                    sql.lines("SELECT count(*) FROM files WHERE path LIKE ?", pattern), pattern);
        }
        String where = pick(List.of("", "parent = " + pick(directories), "parent > " + pick(directories),
                "parent IN (" + pick(directories) + ", " + pick(directories) + ", 5)",
                "parent BETWEEN " + (ROOT - 1) + " AND " + (pick(directories) + 1)));
        for (String from : List.of("entries", "all_mounts.entries", "TABLE(SUBTREE('/'))", "TABLE(SUBTREE('/', 2))")) {
            String bounds = from.contains("SUBTREE") ? "" : where;
            compare(sql, "", from, bounds, "");
            compare(sql, "parent, ", from, bounds, " GROUP BY parent");
            compare(sql, "parent, mount, ", from, bounds, " GROUP BY mount, parent HAVING count(*) > 1");
        }
    }

    @Test
    void aUserWithAGrantOnASubtreeGetsTheSameResultsWithAndWithoutTotals() {
        List<List<String>> results = new ArrayList<>();
        for (TotalsOptions totals : List.of(TotalsOptions.DEFAULT, new TotalsOptions(0, 0, 40, 1, 25))) {
            try (SqlUnderTest sql = new SqlUnderTest(
                    NamespaceUnderTest.open(TestStore.KV::open, ExecutorOptions.DEFAULT.withTotals(totals)))) {
                sql.update("INSERT INTO files (path, size) VALUES ('/a/b/c', 1), ('/a/d/e', 2), ('/secret/f', 4)");
                sql.fs.awaitBackground();
                sql.fs.namespace().users().create("admin", null, true);
                sql.fs.namespace().users().create("ann", null, false);
                sql.fs.namespace().users().grant("ann", "m",
                        (Long) sql.rows("SELECT INODE_OF('/a')").getFirst().getFirst(),
                        Privilege.READ);
                AccessControl access = new AccessControl(sql.fs.namespace(), false);
                try (SqlSession ann = sql.engine.forClients(access::as, access::isAdministrator)
                        .open(new SqlEngine.SessionOptions("m", "ann", "ann", ZoneOffset.UTC))) {
                    results.add(Stream
                            .of("SELECT count(*), sum(size) FROM entries", "SELECT count(*), sum(size) FROM files",
                                    "SELECT count(*), sum(size) FROM files WHERE path LIKE '/secret/%'",
                                    "SELECT count(*), sum(size) FROM SUBTREE('/a')",
                                    "SELECT files, bytes FROM DU('/a')",
                                    "EXPLAIN (ANALYZE, TIMING OFF) SELECT count(*) FROM SUBTREE('/a')")
                            .map(query -> sql.rows(ann, query).toString()).toList());
                }
            }
        }
        assertEquals(List.of("[[4, 3]]", "[[4, 3]]", "[[0, null]]", "[[4, 3]]", "[[2, 3]]"),
                results.getFirst().subList(0, 5));
        assertEquals(results.getFirst(), results.getLast());
    }

    @ParameterizedTest
    @CsvSource({"REFERENCE, false", "KV, true", "POSTGRES, true"})
    @Tag(Tier.SYSTEM_CASES)
    void countersGiveWhatTheEntriesDo(TestStore store, boolean withTotals) throws Exception {
        Replay.run(getClass(), "countersGiveWhatTheEntriesDo", entropy -> {
            random = new Random(entropy.nextLong());
            try (SqlUnderTest sql = new SqlUnderTest(NamespaceUnderTest.open(store::open, ExecutorOptions.DEFAULT
                    .withTotals(withTotals ? new TotalsOptions(0, 0, 40, 1, 25) : TotalsOptions.DEFAULT)))) {
                sql.fs.awaitBackground();
                for (int i = 0; i < CHANGES; i++) {
                    if (i % CHANGES_PER_TRANSACTION == 0) {
                        sql.session.setAutoCommit(false);
                    }
                    try {
                        sql.update(change(i));
                    } catch (SqlFailure refused) {
                        assertEquals(true, refused.sqlState().startsWith("2") || refused.sqlState().startsWith("NS"),
                                refused::toString);
                    }
                    directories.clear();
                    directories.add(ROOT);
                    sql.rows("SELECT inode FROM entries WHERE type = 'DIRECTORY'")
                            .forEach(row -> directories.add((Long) row.getFirst()));
                    if (i % CHANGES_PER_TRANSACTION == CHANGES_PER_TRANSACTION - 1) {
                        compareAll(sql);
                        sql.session.commit();
                        sql.session.setAutoCommit(true);
                        compareAll(sql);
                        sql.fs.awaitBackground();
                    }
                }
                sql.update("INSERT INTO files (path) VALUES ('/last/a'), ('/last/b/c')");
                for (String from : List.of("entries", "files")) {
                    String plan = String.join("\n", sql.lines("EXPLAIN ANALYZE SELECT count(*) FROM " + from));
                    assertEquals(withTotals, Pattern.compile("DirectoryCounts.*rows=1 ").matcher(plan).find(), plan);
                }
            }
        });
    }
}
