package io.nokv.kv.postgres;

import io.nokv.base.codec.Bytes;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.gc.ReadableVersions;
import io.nokv.kv.gc.VersionRanges;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/**
 * Deletes unreadable versions in small steps. Each statement first checks the watermark in the database, which a fail-over may have moved back.
 *
 * <p>The rows that snapshots keep stay below the safe point for years. A round therefore visits only the windows of versions that have become
 * unreadable since the last round. Thread-safe.
 */
final class Garbage {
    private static final int STEP = 5_000;
    /** One round in this many visits all versions. It finds the rows that were resolved late, and those that a fail-over has brought back. */
    private static final int ROUNDS_PER_FULL_PASS = 360;
    /** A round with more windows visits one that covers them all. */
    private static final int MAX_WINDOWS = 32;
    private static final long VERSIONS_PER_MILLI = Timestamp.ofMillis(1).value();
    private static final String FORGOTTEN = " AND " + StoreRow.column("forgotten") + " >= ?";

    /** The start of both statements. Its row exists only while the database stores the expected set. */
    private static final String ARGUMENTS = "WITH a AS (SELECT ?::bigint[] AS firsts, ?::bigint[] AS lasts,"
            + " ?::bigint AS safe FROM nokv.readable WHERE id = 1 AND versions = ?),";

    private static final String PAST = ARGUMENTS + " gone AS (DELETE FROM nokv.past WHERE (key, version) IN"
            + " (SELECT key, version FROM nokv.past WHERE replaced BETWEEN ? AND ? AND NOT "
            + isKept("version", "replaced") + " ORDER BY replaced LIMIT " + STEP + ") RETURNING replaced)"
            + " SELECT (SELECT count(*) FROM a), count(*), coalesce(max(replaced), 0), ''::bytea, false FROM gone";

    private static final String IS_DEAD = " AND version <= (SELECT safe FROM a) AND staged IS NULL AND (value IS NULL"
            + " OR expires <> 0 AND expires <= (SELECT safe FROM a) / " + VERSIONS_PER_MILLI + ")";
    private static final String EXPIRY = "expires * " + VERSIONS_PER_MILLI;

    /**
     * A key that is written meanwhile gets a version above the safe point, so its row stays. Rows are locked in key order, as active servers lock them.
     * Readers find a key's older versions through its row. While a kept version needs that row, the key is listed at the end of the newest version that
     * is needed, which is in the window that opens when the kept version is released.
     */
    private static final String DUE = ARGUMENTS + " due AS (SELECT at, key FROM nokv.leftovers"
            + " WHERE (at, key) >= (?, ?) AND at <= ? AND EXISTS (SELECT 1 FROM a) ORDER BY at, key LIMIT " + STEP
            + "),"
            + " dead AS (SELECT key, version, expires, value IS NULL AS is_deleted FROM nokv.rows"
            + " WHERE key = ANY (ARRAY(SELECT key FROM due))" + IS_DEAD + " ORDER BY key FOR UPDATE),"
            + " needed AS (SELECT CASE WHEN NOT is_deleted AND " + isKept("version", EXPIRY) + " THEN " + EXPIRY
            + " ELSE (SELECT replaced FROM nokv.past WHERE past.key = dead.key ORDER BY past.version DESC LIMIT 1)"
            + " END AS at, key FROM dead),"
            + " unlisted AS (SELECT at, key FROM needed WHERE at IS NOT NULL AND (SELECT 1 FROM nokv.leftovers AS l"
            + " WHERE l.at = needed.at AND l.key = needed.key) IS NULL)";

    /** Keeps the entry of a key that {@link #RELIST} must list first. CockroachDB lets a statement change each table only once. */
    private static final String LEFTOVERS = DUE
            + ", gone AS (DELETE FROM nokv.rows WHERE key = ANY (ARRAY(SELECT key FROM needed WHERE at IS NULL))"
            + IS_DEAD + " RETURNING 1),"
            + " done AS (DELETE FROM nokv.leftovers WHERE (at, key) IN (SELECT at, key FROM due"
            + " WHERE key NOT IN (SELECT key FROM unlisted) EXCEPT SELECT at, key FROM needed) RETURNING 1)"
            + " SELECT (SELECT count(*) FROM a), count(*), coalesce(max(at), 0),"
            + " coalesce((SELECT key FROM due ORDER BY at DESC, key DESC LIMIT 1), ''::bytea),"
            + " EXISTS (SELECT 1 FROM unlisted) FROM due";
    private static final String RELIST = DUE + " INSERT INTO nokv.leftovers (at, key) SELECT at, key FROM unlisted"
            + " ON CONFLICT (at, key) DO NOTHING RETURNING 1";

    /**
     * The result of one statement.
     *
     * @param isCurrent whether the database stores the expected set; otherwise nothing was deleted
     * @param at the position at which the next statement continues, together with {@code key}
     * @param hasUnlisted whether entries were kept for {@link #RELIST}
     */
    private record Step(boolean isCurrent, long rows, long at, byte[] key, boolean hasUnlisted) {}

    private final Lease lease;
    /** The set by which the last complete round collected. A lost update only makes the next round visit more. */
    private volatile ReadableVersions collected = ReadableVersions.ALL;
    private final AtomicLong rounds = new AtomicLong();

    Garbage(Lease lease) {
        this.lease = lease;
    }

    /** Returns the condition that a kept version is at least {@code from} and below {@code until}. It is null if the set is not the expected one. */
    private static String isKept(String from, String until) {
        return "(width_bucket(" + from + " - 1, (SELECT lasts FROM a)) < width_bucket(" + until
                + " - 1, (SELECT firsts FROM a)))";
    }

    /**
     * Deletes the rows that no version of either set sees.
     *
     * @param adopted the versions that the servers may read
     * @param stored the set that the database has
     */
    void collect(ReadableVersions adopted, ReadableVersions stored) {
        ReadableVersions readable = adopted.union(stored);
        VersionRanges windows = windows(
                rounds.incrementAndGet() % ROUNDS_PER_FULL_PASS == 0 ? ReadableVersions.ALL : collected, readable);
        VersionRanges kept = readable.kept();
        Long[] firsts = IntStream.range(0, kept.size()).mapToObj(kept::first).toArray(Long[]::new);
        Long[] lasts = IntStream.range(0, kept.size()).mapToObj(kept::last).toArray(Long[]::new);
        long safe = readable.safePoint().value();
        byte[] expected = stored.encode();
        if (visit(windows, (from, last) -> run(new Query(PAST, firsts, lasts, safe, expected, from.at, last)))
                && visit(windows,
                        (from, last) -> collectLeftovers(firsts, lasts, safe, expected, from.at, from.key, last))) {
            collected = readable;
        }
    }

    private Step collectLeftovers(Object... parameters) {
        while (true) {
            Step step = run(new Query(LEFTOVERS, parameters));
            if (!step.hasUnlisted || lease.query(new Query(RELIST, parameters), _ -> true).isEmpty()) {
                return step;
            }
        }
    }

    private Step run(Query statement) {
        return lease.query(statement, row -> new Step(row.getLong(1) == 1, row.getLong(2), row.getLong(3),
                row.getBytes(4), row.getBoolean(5))).getFirst();
    }

    /** Returns the versions at which a row may end that {@code before} needed and {@code now} does not. */
    private static VersionRanges windows(ReadableVersions before, ReadableVersions now) {
        VersionRanges dropped = before.ranges().minus(now.ranges());
        // Nothing stays below the oldest version, so this window costs only what it deletes.
        VersionRanges windows = VersionRanges.between(0, now.oldest().value());
        if (dropped.size() > MAX_WINDOWS) {
            return windows.union(VersionRanges.between(dropped.first(0), now.safePoint().value()));
        }
        for (int i = 0; i < dropped.size(); i++) {
            windows = windows.union(VersionRanges.between(dropped.first(i), now.ceiling(dropped.last(i))));
        }
        return windows;
    }

    /** Runs a statement until it has passed each window. Returns false if the database stores another set than expected. */
    private boolean visit(VersionRanges windows, BiFunction<Step, Long, Step> statement) {
        for (int i = 0; i < windows.size(); i++) {
            for (Step step = new Step(true, STEP, windows.first(i), Bytes.EMPTY, false); step.rows == STEP;) {
                step = statement.apply(step, windows.last(i));
                if (!step.isCurrent) {
                    return false;
                }
            }
        }
        return true;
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
