package io.nokv.sql.temp;

import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.scratch.RowLog;
import io.nokv.sql.table.PredicateValues;
import java.util.List;
import java.util.function.LongConsumer;

/** The log and the unique indexes that the versions of a temporary table share. */
public final class TempStorage implements AutoCloseable {
    private static final int TABLE_BYTES = 1_500;
    private static final int COLUMN_BYTES = 120;

    final RowLog log;
    /** One for each of {@link TableDefinition#uniqueIndexes}. */
    final List<KeyIndex> indexes;
    private final Runnable releaseDefinition;

    /** @param memory receives each change of the size of the definition and the indexes in bytes, and throws to prevent growth */
    public TempStorage(TableDefinition table, RowLog log, LongConsumer memory) {
        long definitionBytes = TABLE_BYTES
                + table.columns().stream().mapToLong(column -> COLUMN_BYTES + column.name().length()).sum();
        memory.accept(definitionBytes);
        releaseDefinition = () -> memory.accept(-definitionBytes);
        this.log = log;
        indexes = table.uniqueIndexes().stream()
                .map(index -> new KeyIndex(index.columns(), PredicateValues.rowsOf(table, index), memory)).toList();
    }

    @Override
    public void close() {
        indexes.forEach(KeyIndex::release);
        releaseDefinition.run();
        log.close();
    }
}
