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
    /** A relation with the rows up to the highest slot that was ever used. */
    static final String USED = "generate_series(0, (SELECT slot FROM nokv.writers WHERE version > 0"
            + " ORDER BY slot DESC LIMIT 1)) AS s (number) CROSS JOIN LATERAL (" + select("*", "s.number") + ") AS w";
    /** Omits the slots that were never used. */
    static final Query ALL = new Query("SELECT slot, owner, batch, version, logged FROM " + USED
            + " WHERE owner <> '' OR version > 0 ORDER BY slot");
    /** Waits for all batches in flight, and keeps others from starting. Locks in the order of the slots. */
    static final Query LOCK_ALL = new Query("SELECT slot FROM generate_series(0, " + (VersionStripes.SLOTS - 1)
            + ") AS s (number) CROSS JOIN LATERAL (" + select("slot", "s.number") + " FOR UPDATE) AS w");

    /**
     * Returns a query for the row of one slot. It searches the primary key from the highest version, and so skips the replaced rows that
     * PostgreSQL keeps for the snapshots of other sessions.
     */
    static String select(String columns, Object slot) {
        return "SELECT " + columns + " FROM nokv.writers WHERE slot = " + slot + " ORDER BY version DESC LIMIT 1";
    }

    /** Returns an update of the row of one slot, up to a WHERE clause that the caller may extend. It also finds the result of a concurrent update. */
    static String update(String assignments, int slot) {
        return "UPDATE nokv.writers SET " + assignments + " WHERE slot = " + slot + " AND version >= ("
                + select("version", slot) + ")";
    }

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
