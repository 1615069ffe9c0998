package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.PreparedSql;
import io.nokv.testing.Tier;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The budgets for the bytes that the work of a dataset tool allocates. They leave room for a JVM that has optimized nothing. */
@Tag(Tier.INTEGRATION)
final class ToolCostsTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int ROWS = 1_000;
    private static final int ROUNDS = 3;

    @AutoClose
    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);

    /** Takes the fewest bytes of several rounds, because the first one also plans and loads classes. */
    private static Executable budget(String name, int items, long maxBytesPerItem, IntConsumer round) {
        long fewest = Long.MAX_VALUE;
        for (int i = 0; i < ROUNDS; i++) {
            long before = THREADS.getCurrentThreadAllocatedBytes();
            round.accept(i);
            fewest = Math.min(fewest, (THREADS.getCurrentThreadAllocatedBytes() - before) / items);
        }
        String result = name + ": " + fewest + " bytes for each";
        System.out.println(result);
        boolean isMet = fewest <= maxBytesPerItem;
        return () -> assertTrue(isMet, result + ", but the budget is " + maxBytesPerItem);
    }

    private Executable batch(String text, long maxBytesPerRow, IntFunction<List<Object>> row) {
        PreparedSql statement = sql.session.prepare(text);
        return budget(text, ROWS, maxBytesPerRow, round -> {
            sql.session.setAutoCommit(false);
            long[] counts = sql.session.executeBatch(statement,
                    IntStream.range(round * ROWS, (round + 1) * ROWS).mapToObj(row).toList(), 1, 0);
            sql.session.setAutoCommit(true);
            assertEquals(ROWS, Arrays.stream(counts).sum());
        });
    }

    private static String path(int file) {
        return "/d" + file / ROWS + "/f" + file;
    }

    @Test
    void batchesAndDeletionsKeepTheirBudgets() {
        sql.update("CREATE TABLE t (id bigint PRIMARY KEY, v bigint)");
        assertAll(batch("INSERT INTO files (path, size) VALUES (?, ?)", 5_000, i -> List.of(path(i), 1L)),
                batch("INSERT INTO files (path, size) VALUES (?, ?) ON CONFLICT (path) DO UPDATE SET size = excluded.size",
                        15_000, i -> List.of(path(i), 2L)),
                batch("UPDATE files SET size = ? WHERE path = ?", 13_000, i -> List.of(3L, path(i))),
                batch("INSERT INTO t VALUES (?, ?) ON CONFLICT (id) DO UPDATE SET v = excluded.v", 7_000,
                        i -> List.of((long) i, 1L)),
                batch("UPDATE t SET v = ? WHERE id = ?", 5_500, i -> List.of(2L, (long) i)),
                budget("a DELETE by a prefix", ROWS, 5_500,
                        round -> assertEquals(ROWS,
                                sql.update("DELETE FROM files WHERE path LIKE ?", "/d" + round + "/%"))));
    }

    @Test
    void aNewShapeKeepsItsBudget() {
        sql.update("CREATE TABLE labels (path text PRIMARY KEY, label text)");
        assertAll(budget("the plan of a join", 1, 550_000,
                round -> sql.session.prepare("SELECT l.label, f.size AS s" + round
                        + " FROM files f JOIN labels l ON l.path = f.path WHERE f.path = '/a'")));
    }
}
