package io.nokv.lsm;

import static io.nokv.lsm.TestWorld.b;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.system.ThreadScheduler;
import io.nokv.lsm.file.Compression;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Tier.SYSTEM)
class NarrowedCompactionTest {
    private static final int FLUSHES = 48;
    private static final int ROWS = 100;

    /** The flushed tables span the ingested ones, which therefore start in level 0. */
    @Test
    void ingestedTablesLeaveLevelZeroWithoutARewrite() {
        EngineOptions options = EngineOptions.defaults().withWalSegmentBytes(1 << 20);
        options = options.withTables(new EngineOptions.Tables(options.tables().shape(), 64 << 10, Compression.NONE,
                Compression.NONE, 64))
                .withLevels(new EngineOptions.Levels(2, 6, 10, 2, 64 << 20, 8, 1L << 30, 4 << 10));
        try (ThreadScheduler scheduler = new ThreadScheduler(1);
                Engine engine = Engine.open("db", options, TestWorld.ports(new MemVfs(), scheduler))) {
            for (int load = 0; load < 8; load++) {
                WriteBatch edges = new WriteBatch().put(Family.WRITE, b("a"), b("" + load)).put(Family.WRITE, b("z"),
                        b("" + load));
                List<WriteBatch.Op.Put> rows = new ArrayList<>();
                for (int row = 1_000; row < 1_500; row++) {
                    rows.add(new WriteBatch.Op.Put(Family.WRITE, b("row" + load + row), new byte[50]));
                }
                try (TableIngestion tables = engine.beginIngestion()) {
                    tables.append(rows);
                    tables.finish(edges);
                }
                engine.flush();
                Await.until("level 0 is compacted", () -> engine.stats().levels().getFirst().tables() < 2);
            }
            EngineStats stats = engine.stats();
            assertTrue(4 * stats.compactions().bytesWritten() < stats.transfers().ingestedBytes(), stats::toString);
            assertArrayEquals(b("7"), engine.get(Family.WRITE, b("z"), null));
            assertArrayEquals(new byte[50], engine.get(Family.WRITE, b("row31499"), null));
            engine.verify();
        }
    }

    /** Every table of level 0 spans the whole key space. Rewriting all of it each time would write each row 24 times on average. */
    @Test
    void appendingBesideACounterDoesNotRewriteTheRowsBetweenThem() {
        EngineOptions options = EngineOptions.tiny().withMemtableBytes(1 << 20)
                .withLevels(new EngineOptions.Levels(1, 6, 10, 2, 64 << 20, 8, 1L << 30, 4 << 10));
        Random random = new Random(1);
        try (ThreadScheduler scheduler = new ThreadScheduler(1);
                Engine engine = Engine.open("db", options, TestWorld.ports(new MemVfs(), scheduler))) {
            for (int flush = 0; flush < FLUSHES; flush++) {
                WriteBatch batch = new WriteBatch().put(Family.WRITE, b("counter"), b("" + flush));
                for (int row = 0; row < ROWS; row++) {
                    byte[] value = new byte[50];
                    random.nextBytes(value);
                    batch.put(Family.WRITE, b(String.format(Locale.ROOT, "row%06d", flush * ROWS + row)), value);
                }
                engine.write(batch, Durability.BUFFERED);
                engine.flush();
                Await.until("level 0 is compacted", () -> engine.stats().levels().getFirst().tables() == 0);
            }
            EngineStats stats = engine.stats();
            long written = stats.compactions().bytesWritten();
            assertTrue(written < 5 * stats.flushes().bytes(), written + " bytes after " + stats.flushes());
            assertArrayEquals(b("" + (FLUSHES - 1)), engine.get(Family.WRITE, b("counter"), null));
            int rows = 0;
            try (Cursor cursor = engine.prefixCursor(Family.WRITE, b("row"), null)) {
                for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
                    rows++;
                }
            }
            assertEquals(FLUSHES * ROWS, rows);
        }
    }
}
