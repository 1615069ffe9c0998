package io.nokv.sql.table;

import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableCodec;
import io.nokv.sql.catalog.DefinitionCodec;
import java.util.Arrays;

/** The encoding of permanent tables, for {@code nokv fsck}. Thread-safe; its layouts are not. */
public final class StoredTableCodec implements TableCodec {
    @Override
    public Layout layoutOf(String mount, StoredTable table) {
        TableLayout layout = new TableLayout(DefinitionCodec.decode(mount, table));
        return (key, value) -> {
            byte[] expected = layout.keyOf(value);
            if (expected != null && !Arrays.equals(key, expected)) {
                throw new IllegalArgumentException("the row is not stored under its primary key");
            }
            return layout.entriesOf(key, value).stream()
                    .map(entry -> entry == null ? null : new Entry(entry.key(), entry.value())).toList();
        };
    }
}
