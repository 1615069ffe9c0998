package io.nokv.kv.postgres;

import io.nokv.kv.gc.HeldBytes;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Random samples of the store's tables. A database without PostgreSQL's heap pages has no TABLESAMPLE, and scans the table instead. Thread-safe. */
final class TableSamples {
    /** The fixed size of a row of {@code nokv.past}, with its two index entries. */
    private static final int PAST_ROW_BYTES = 100;
    private static final int PAGE_BYTES = 8 << 10;
    /** A syntax error, an unsupported feature, and an undefined function. */
    private static final Set<String> UNSUPPORTED = Set.of("42601", "0A000", "42883");

    private final Lease lease;
    /** Null until it is needed. */
    private volatile @Nullable Boolean hasPages;

    TableSamples(Lease lease) {
        this.lease = lease;
    }

    private boolean hasPages() {
        Boolean known = hasPages;
        if (known == null) {
            known = lease.connections.call(connection -> {
                try (Statement statement = connection.createStatement()) {
                    return statement.execute(
                            "SELECT pg_relation_size('nokv.readable') FROM nokv.readable TABLESAMPLE SYSTEM (100)");
                } catch (SQLException e) {
                    if (UNSUPPORTED.contains(String.valueOf(e.getSQLState()))) {
                        return false;
                    }
                    throw e;
                }
            });
            hasPages = known;
        }
        return known;
    }

    private long number(String query) {
        return lease.query(new Query(query), row -> row.getLong(1)).getFirst();
    }

    /** Adds a sample of the replaced rows to {@code estimate}. */
    void addReplaced(HeldBytes estimate) {
        boolean byPages = hasPages();
        long stored = byPages
                ? number("SELECT pg_relation_size('nokv.past')")
                : PAST_ROW_BYTES * number("SELECT count(*) FROM nokv.past");
        double scale = Math.max(1, (double) stored / HeldBytes.SAMPLE_BYTES);
        // The primary key repeats the key.
        Query rows = new Query("SELECT version, replaced, 2 * octet_length(key) + coalesce("
                + (byPages ? "pg_column_size" : "octet_length") + "(value), 0) FROM nokv.past"
                + (byPages && scale > 1 ? " TABLESAMPLE SYSTEM (" + 100 / scale + ")" : "")
                + " WHERE replaced <> " + HotRows.NOT_REPLACED + (byPages ? "" : " AND random() < " + 1 / scale));
        for (long[] row : lease.query(rows, row -> new long[]{row.getLong(1), row.getLong(2), row.getLong(3)})) {
            estimate.add(row[0], row[1], scale * (PAST_ROW_BYTES + row[2]));
        }
    }

    /** Returns about {@code count} ascending keys of a range. It takes few keys of each page, because a page has adjacent rows. */
    List<byte[]> keys(byte[] from, byte[] to, int count) {
        String sample = hasPages()
                ? "SELECT key FROM nokv.rows TABLESAMPLE SYSTEM ("
                        + Math.min(100,
                                100.0 * count * PAGE_BYTES
                                        / Math.max(1, number("SELECT pg_relation_size('nokv.rows')")))
                        + ") WHERE key >= ? AND key < ? AND random() < 0.03"
                : "SELECT key FROM (SELECT key FROM nokv.rows WHERE key >= ? AND key < ? ORDER BY random() LIMIT "
                        + count + ") AS sampled";
        return lease.query(new Query(sample + " ORDER BY key", from, to), row -> row.getBytes(1));
    }
}
