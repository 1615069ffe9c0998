package io.nokv.sql.temp;

import io.nokv.sql.catalog.TempTable;
import io.nokv.sql.scratch.RowLog;
import io.nokv.sql.scratch.ScratchSpace;
import java.util.List;
import java.util.function.LongConsumer;

/** The log and the unique indexes that the versions of a temporary table share. */
public final class TempStorage implements AutoCloseable {
    final RowLog log;
    /** One for each of {@link TempTable#uniqueIndexes}. */
    final List<KeyIndex> indexes;

    /** @param memory receives each change of the indexes' size in bytes, and throws to prevent growth */
    public TempStorage(TempTable table, ScratchSpace space, LongConsumer memory) {
        log = new RowLog(space);
        indexes = table.uniqueIndexes().stream().map(index -> new KeyIndex(index.columns(), memory)).toList();
    }

    @Override
    public void close() {
        indexes.forEach(KeyIndex::release);
        log.close();
    }
}
