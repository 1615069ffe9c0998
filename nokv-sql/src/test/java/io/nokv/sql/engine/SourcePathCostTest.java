package io.nokv.sql.engine;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.View;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A condition on {@code source_path} reads about as much as one on {@code path}, and selects the right rows. */
final class SourcePathCostTest {
    private static final int DIRECTORIES = 20;
    private static final int FILES = 200;

    /** The lookups and the starts of scans. */
    private final AtomicLong seeks = new AtomicLong();
    private final AtomicLong scannedRows = new AtomicLong();
    private final SqlUnderTest sql = new SqlUnderTest(
            NamespaceUnderTest.open(ports -> new ForwardingTxnRunner(TestStore.REFERENCE.open(ports)) {
                @Override
                public View viewAt(long version) {
                    return counting(View.class, super.viewAt(version));
                }

                @Override
                public View latest() {
                    return counting(View.class, super.latest());
                }
            }));

    private <T> T counting(Class<T> type, T target) {
        return type.cast(
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{type}, (_, method, arguments) -> {
                    switch (method.getName()) {
                        case "get", "getVersioned", "scan" -> seeks.incrementAndGet();
                        case "multiGet", "multiGetVersioned" -> seeks.addAndGet(((List<?>) arguments[0]).size());
                        case "next" -> scannedRows.incrementAndGet();
                        default -> {
                        }
                    }
                    try {
                        Object result = method.invoke(target, arguments);
                        return result instanceof View.Rows rows ? counting(View.Rows.class, rows) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    @AfterEach
    void close() {
        sql.close();
    }

    /** Stores a source with the directories d0, d1 and so on, each with the files f0, f1 and so on. */
    private void index(long target, String address, int directories, int files) {
        long number = sql.fs.namespace().sources().scan(MOUNT, target,
                new ScanStep.Begin(address, Import.Kind.IMPORT, new Sources.Identity(target, 1), false, false, false))
                .owners().own();
        SourceFacts facts = SourceFacts.NONE.withSource(number, false);
        sql.fs.apply(new Mutation.SetAttr(MOUNT, target, null, null, null, null, null, null, null).withFacts(facts));
        for (int d = 0; d < directories; d++) {
            long parent = sql.fs.apply(
                    new Mutation.Create(MOUNT, target, FileName.of("d" + d), NewInode.directory(0755).withFacts(facts)))
                    .entry().inode();
            sql.fs.namespace().transact(IntStream.range(0, files).<Operation>mapToObj(
                    f -> new Mutation.Create(MOUNT, parent, FileName.of("f" + f), NewInode.file(0644).withFacts(facts)))
                    .toList(), null);
        }
    }

    private record Cost(List<String> rows, long seeks, long scannedRows) {}

    private Cost cost(String query, Object... parameters) {
        seeks.set(0);
        scannedRows.set(0);
        return new Cost(sql.lines(query, parameters), seeks.get(), scannedRows.get());
    }

    private Cost costOn(String column, String top, String condition, String parameter) {
        return cost("SELECT name FROM files WHERE " + condition.replace("$", column).replace("~", top),
                condition.contains("?") ? new Object[]{top + parameter} : new Object[0]);
    }

    @Test
    void aConditionReadsOnlyItsPaths() {
        index(sql.fs.mkdir(ROOT, "index"), "file:///real/top/", DIRECTORIES, FILES);
        Map<String, String> conditions = Map.of("$ LIKE '~/d7/%'", "", "$ LIKE ?", "/d7/%", "starts_with($, ?)", "/d7/",
                "$ = '~/d7/f7'", "", "$ = ?", "/d7/f7", "$ IN ('~/d7/f7', '~/d3/f1', ?)", "/d9",
                "$ LIKE '~/d7/%' OR $ LIKE '~/d8/f1%'", "", "$ >= '~/d7/' AND $ < '~/d8'", "");
        assertAll(conditions.entrySet().stream().map(each -> () -> {
            Cost path = costOn("path", "/index", each.getKey(), each.getValue());
            Cost real = costOn("source_path", "/real/top", each.getKey(), each.getValue());
            String costs = each.getKey() + ": " + real.seeks + " seeks and " + real.scannedRows + " rows; path has "
                    + path.seeks + " and " + path.scannedRows;
            assertEquals(path.rows, real.rows);
            // A second scan reads the marks of the entries.
            assertTrue(real.seeks < path.seeks + 50 && real.scannedRows < 3 * path.scannedRows + 50, costs);
        }));
    }

    @Test
    void theColumnNeedsNoLookupForEachRow() {
        index(sql.fs.mkdir(ROOT, "index"), "file:///real/top/", DIRECTORIES, FILES);
        Cost all = cost("SELECT source_path, source_host FROM files");
        assertTrue(all.seeks < 20 * DIRECTORIES, all.seeks + " seeks");
        Cost sparse = cost("SELECT source_path FROM files WHERE name = 'f7'");
        assertTrue(sparse.scannedRows <= cost("SELECT path FROM files WHERE name = 'f7'").scannedRows + 50);
    }

    @Test
    void theBoundsLoseNoRow() {
        index(ROOT, "file:///r/", 3, 12);
        index(sql.fs.mkdir(ROOT, "twin"), "file:///r/", 2, 2);
        index(sql.fs.mkdir(ROOT, "r"), "file:///r/d1/", 2, 2);
        index(sql.fs.mkdir(ROOT, "machine"), "file:///", 2, 2);
        index(sql.fs.mkdir(ROOT, "bucket"), "s3://b/", 2, 2);
        index(sql.fs.mkdir(ROOT, "\u00e9\n"), "file:///r\\xff/", 2, 2);
        long before = sql.fs.namespace().readVersion();
        sql.fs.rename(ROOT, "d2", ROOT, "moved");
        sql.fs.rename(ROOT, "twin", ROOT, "other");
        for (String table : List.of("files", "files FOR VERSION AS OF " + before)) {
            for (String condition : List.of("$ = ?", "starts_with($, ?)", "$ > ?", "$ <= ?", "$ IN ('/r/d0', ?)",
                    "$ = ? OR $ IS NULL", "$ = ? OR path = '/moved'", "$ >= ? AND path < '/m' AND depth = 2")) {
                String query = "SELECT path, source_path FROM " + table + " WHERE " + condition + " ORDER BY path";
                for (String value : List.of("", "/", "/r", "/r/", "/r/d1", "/r/d1/f1", "/r/d2/f1", "/r/d1/d0/", "/d0",
                        "s3://b", "s3://b/d1/f0", "/r\\xff/d0", "/r\\x", "/r//d1", "/\\x72")) {
                    assertEquals(sql.lines(query.replace("$", "(source_path || '')"), value),
                            sql.lines(query.replace("$", "source_path"), value), query + " with " + value);
                }
            }
        }
        assertEquals(List.of("/d1", "/r"), sql.lines("SELECT path FROM files WHERE source_path = '/r/d1' ORDER BY 1"));
    }
}
