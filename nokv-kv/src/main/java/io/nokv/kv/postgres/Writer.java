package io.nokv.kv.postgres;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;

/**
 * A row of {@code nokv.writers}. The server that owns the slot locks the row before it chooses versions, and holds the lock until the batch ends.
 * The numbers only grow, also when the owner changes.
 *
 * @param owner the id of the server, or empty if the slot is free
 * @param batch the number of committed batches
 * @param version the highest version that the slot has committed or reserved for reads
 * @param logged the highest version that the slot has added to the change log
 */
record Writer(int slot, String owner, long batch, long version, long logged) {
    /** Omits the slots that were never used. */
    static final Query ALL = new Query("SELECT slot, owner, batch, version, logged FROM nokv.writers"
            + " WHERE owner <> '' OR version > 0");
    /** Waits for all batches in flight, and keeps others from starting. */
    static final Query LOCK_ALL = new Query("SELECT slot FROM nokv.writers ORDER BY slot FOR UPDATE");

    static Writer parse(ResultSet row) throws SQLException {
        return new Writer(row.getInt(1), row.getString(2), row.getLong(3), row.getLong(4), row.getLong(5));
    }

    static long newest(List<Writer> writers) {
        return writers.stream().mapToLong(Writer::version).max().orElse(0);
    }

    /** Returns the row of {@code slot} in a result of {@link #ALL}. */
    static Writer of(List<Writer> writers, int slot) {
        for (Writer writer : writers) {
            if (writer.slot == slot) {
                return writer;
            }
        }
        return new Writer(slot, "", 0, 0, 0);
    }

    boolean isBehind(Writer other) {
        return batch < other.batch || version < other.version;
    }

    @Override
    public String toString() {
        return "batch " + batch + " of slot " + slot + " (version " + version + ")";
    }
}
