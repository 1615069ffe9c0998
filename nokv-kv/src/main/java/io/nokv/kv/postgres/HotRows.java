package io.nokv.kv.postgres;

import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.WriteRecord;
import java.util.Arrays;

/**
 * The storage of keys that are written often, such as counters. While any session holds a snapshot, PostgreSQL keeps every replaced version of a
 * row, and each lookup of its key in {@code nokv.rows} reads them all. The newest version of a hot key is therefore appended to {@code nokv.past},
 * whose primary key contains the version. Its row in {@code nokv.rows} is a marker that commits lock and do not write.
 *
 * <p>A deleted or expiring key is never hot, so garbage collection does not have to follow markers.
 */
final class HotRows {
    /** The version of a marker. */
    static final long MARKER = -1;
    /** The value of {@code replaced} for the newest version of a hot key. */
    static final long NOT_REPLACED = Long.MAX_VALUE;
    /** Completes an insert into {@code nokv.past} that replaces the newest version of hot keys. */
    static final String REPLACE = " ON CONFLICT (key, version) DO UPDATE SET replaced = excluded.replaced";

    /** A relation with the columns of {@code nokv.rows} and the newest version of every key. */
    static final String NEWEST = "(SELECT r.key, r.version = " + MARKER + " AS is_hot,"
            + " coalesce(hot.version, r.version) AS version, coalesce(hot.base, r.base) AS base, r.expires,"
            + " coalesce(hot.value, r.value) AS value, r.staged, r.staged_ttl FROM nokv.rows AS r" + join("r") + ")";

    private static final long MAX_IDLE_MILLIS = 600_000;
    /** One in 64 writes makes a key hot. A statement that rewrites many keys once then moves few of them, and no counts have to be kept. */
    private static final int PROMOTION_BITS = 6;

    /** The effect of a write on the place of its key. The commit statement receives the ordinal. */
    enum Placement {
        COLD, UNCHANGED, HOT
    }

    private HotRows() {}

    /** Returns a join that adds the relation {@code hot} to the markers among the rows of {@code relation}. */
    static String join(String relation) {
        return " LEFT JOIN LATERAL (SELECT version, base, value, replaced FROM nokv.past WHERE " + relation
                + ".version = " + MARKER + " AND past.key = " + relation + ".key ORDER BY past.version DESC LIMIT 1)"
                + " AS hot ON hot.replaced = " + NOT_REPLACED;
    }

    /** Chooses the placement of {@code written}, which replaces a value of version {@code previous}. */
    static Placement place(byte[] key, WriteRecord written, Timestamp previous) {
        if (written.value() == null || written.expiresAtMillis() != 0
                || written.commitTs().millis() - previous.millis() > MAX_IDLE_MILLIS) {
            return Placement.COLD;
        }
        long hash = (written.commitTs().value() ^ ((long) Arrays.hashCode(key) << Integer.SIZE)) * 0x9E3779B97F4A7C15L;
        hash = (hash ^ (hash >>> Integer.SIZE)) * 0x9E3779B97F4A7C15L;
        return hash >>> (Long.SIZE - PROMOTION_BITS) == 0 ? Placement.HOT : Placement.UNCHANGED;
    }
}
