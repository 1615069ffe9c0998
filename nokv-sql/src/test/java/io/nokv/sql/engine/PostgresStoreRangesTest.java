package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.testing.Tier;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The PostgreSQL store samples its keys for TABLE_RANGES. */
@Tag(Tier.SYSTEM)
final class PostgresStoreRangesTest {
    private static final int ROWS = 12_000;

    @Test
    void aTableIsDividedByASample() {
        try (SqlUnderTest sql = SqlUnderTest.open(TestStore.POSTGRES)) {
            sql.update("CREATE TABLE t AS SELECT * FROM generate_series(1, " + ROWS + ")");
            try (NamespaceView view = sql.fs.namespace().view(0)) {
                TableReader tables = view.tables("m");
                assertTrue(tables.sampleKeys(tables.find("t"), 1_000).size() > 100);
            }
            List<Long> sizes = sql.lines("SELECT predicate FROM TABLE_RANGES('t', 3)").stream()
                    .map(range -> (Long) sql.value("SELECT count(*) FROM t WHERE " + range)).toList();
            assertEquals(ROWS, sizes.stream().mapToLong(Long::longValue).sum());
            assertTrue(sizes.stream().allMatch(size -> size < ROWS * 0.6), sizes::toString);
        }
    }
}
