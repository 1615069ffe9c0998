package io.nokv.fsmeta.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The encoding of permanent tables, as far as a consistency check needs it. The SQL layer implements it. */
public interface TableCodec {
    /** Decodes the definition of a table. Any exception means that the definition is damaged. */
    Layout layoutOf(String mount, StoredTable table);

    /** The encoding of one table. */
    interface Layout {
        /** Returns the entry of a row in each index, in the order of the key spaces, or null where it has none. Any exception means that the row is damaged. */
        List<@Nullable Entry> indexEntries(byte[] key, byte[] value);
    }

    /** An entry of a key space. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Entry(byte[] key, byte[] value) {}
}
