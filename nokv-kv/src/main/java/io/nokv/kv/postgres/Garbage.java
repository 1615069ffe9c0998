package io.nokv.kv.postgres;

import io.nokv.control.time.Timestamp;
import java.util.List;

/**
 * Deletes unreadable versions in small steps. Each statement first checks the watermark in the database, which a fail-over may have moved back.
 * Thread-safe.
 */
final class Garbage {
    private static final int STEP = 5_000;
    private static final String AT_SAFE_POINT = " AND " + StoreRow.column("safe_point") + " >= ?";
    private static final String FORGOTTEN = " AND " + StoreRow.column("forgotten") + " >= ?";

    /** A key that is written meanwhile gets a version above the safe point, so its row stays. Rows are locked in key order, as active servers lock them. */
    private static final String LEFTOVERS = "WITH due AS (DELETE FROM nokv.leftovers WHERE (at, key) IN (SELECT at, key"
            + " FROM nokv.leftovers WHERE at <= ? ORDER BY at LIMIT " + STEP + ")" + AT_SAFE_POINT + " RETURNING key),"
            + " gone AS (DELETE FROM nokv.rows WHERE key = ANY (ARRAY(SELECT key FROM nokv.rows"
            + " WHERE key = ANY (ARRAY(SELECT key FROM due)) AND version <= ? ORDER BY key FOR UPDATE)) AND version <= ?"
            + " AND staged IS NULL"
            + " AND (value IS NULL OR expires <> 0 AND expires <= ?) RETURNING 1) SELECT count(*) FROM due";

    private final Lease lease;

    Garbage(Lease lease) {
        this.lease = lease;
    }

    /** Deletes the versions that were replaced, deleted or expired at {@code safePoint}. */
    void collect(Timestamp safePoint) {
        delete("nokv.past WHERE (key, version) IN (SELECT key, version FROM nokv.past WHERE replaced <= ?"
                + " ORDER BY replaced LIMIT " + STEP + ")" + AT_SAFE_POINT, safePoint);
        repeat(new Query(LEFTOVERS, safePoint.value(), safePoint.value(), safePoint.value(), safePoint.value(),
                safePoint.millis()));
    }

    /** Deletes the change log at and below {@code upTo}. */
    void forget(Timestamp upTo) {
        delete("nokv.changes WHERE version IN (SELECT version FROM nokv.changes WHERE version <= ?"
                + " ORDER BY version LIMIT " + STEP + ")" + FORGOTTEN, upTo);
        delete("nokv.openings WHERE version <= ?" + FORGOTTEN, upTo);
    }

    /** Deletes all but the newest mark of each topic. */
    void collectMarks() {
        repeat(new Query("WITH gone AS (DELETE FROM nokv.marks WHERE (topic, version) IN (SELECT topic, version"
                + " FROM nokv.marks AS m WHERE version < (SELECT version FROM nokv.marks WHERE topic = m.topic"
                + " ORDER BY version DESC LIMIT 1) LIMIT " + STEP + ") RETURNING 1) SELECT count(*) FROM gone"));
    }

    private void delete(String rows, Timestamp upTo) {
        repeat(new Query("WITH gone AS (DELETE FROM " + rows + " RETURNING 1) SELECT count(*) FROM gone", upTo.value(),
                upTo.value()));
    }

    private void repeat(Query delete) {
        List<Long> deleted;
        do {
            deleted = lease.query(delete, row -> row.getLong(1));
        } while (deleted.getFirst() == STEP);
    }
}
