package io.nokv.kv.postgres;

import io.nokv.base.codec.Bytes;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.percolator.CommittedRow;
import io.nokv.kv.percolator.Mutation;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * One segment of a large transaction, and the statements on staged rows. A staged write is stored in the row that it will replace, in the columns
 * {@code staged} (the transaction), {@code staged_ttl} and {@code staged_value}. It locks that row, and has no effect until {@code nokv.decisions}
 * has a commit version for its transaction. Immutable.
 */
final class StagedRows {
    /** The values of {@code staged_ttl} for mutations that do not replace their row. */
    static final long CHECK = -2;
    private static final long ADD = -1;
    private static final long VERSIONS_PER_MILLI = Timestamp.ofMillis(1).value();

    /** Follows an update named {@code led}. A key without a row gets a deleted one at version 0. */
    private static final String STAGE = " marked AS (INSERT INTO nokv.rows (key, version, base, expires, staged, staged_ttl,"
            + " staged_value) SELECT s.key, 0, 0, 0, ?, s.ttl, s.value FROM led,"
            + " unnest(?::bytea[], ?::bigint[], ?::bytea[]) AS s (key, ttl, value) ON CONFLICT (key) DO UPDATE"
            + " SET staged = excluded.staged, staged_ttl = excluded.staged_ttl, staged_value = excluded.staged_value"
            + " RETURNING 1),"
            + " listed AS (INSERT INTO nokv.segments (txn, first, owner, keys) SELECT ?, ?, ?, ?::bytea[] FROM led"
            + " RETURNING 1)"
            + " SELECT batch FROM led";

    /**
     * Applies or discards the staged writes of decided transactions. It reads the decision itself, because a fail-over of the database can lose one.
     * Garbage collection skips staged rows, so a row that stays deleted or expiring is listed in {@code nokv.leftovers} again.
     */
    private static final String RESOLVE = "WITH locked AS (SELECT r.*, d.version AS at, d.version > 0 AND r.staged_ttl <> "
            + CHECK + " AS writes FROM nokv.rows AS r JOIN nokv.decisions AS d ON d.txn = r.staged"
            + " WHERE r.key = ANY (?) ORDER BY r.key FOR UPDATE OF r),"
            + " newest AS (SELECT locked.*, coalesce(hot.version, locked.version) AS newest_version,"
            + " coalesce(hot.base, locked.base) AS newest_base FROM locked" + HotRows.join("locked") + "),"
            + " resolved AS (SELECT key, CASE WHEN writes THEN at ELSE version END AS version,"
            + " CASE WHEN writes AND staged_ttl <> " + ADD + " THEN at ELSE newest_base END AS base,"
            + " CASE WHEN NOT writes OR staged_ttl = " + ADD + " THEN expires WHEN staged_ttl = 0 THEN 0"
            + " ELSE (at >> " + Long.numberOfTrailingZeros(VERSIONS_PER_MILLI) + ") + staged_ttl END AS expires,"
            + " CASE WHEN writes THEN staged_value ELSE value END AS value FROM newest),"
            + " older AS (INSERT INTO nokv.past (key, version, expires, value, replaced)"
            + " SELECT key, newest_version, expires, value, at FROM newest WHERE writes AND value IS NOT NULL"
            + HotRows.REPLACE + " RETURNING 1),"
            + " garbage AS (INSERT INTO nokv.leftovers (at, key) SELECT CASE WHEN value IS NULL THEN version"
            + " ELSE expires * " + VERSIONS_PER_MILLI + " END, key FROM resolved WHERE value IS NULL OR expires <> 0"
            + " ON CONFLICT (at, key) DO NOTHING RETURNING 1),"
            + " written AS (UPDATE nokv.rows AS r SET version = n.version, base = n.base, expires = n.expires,"
            + " value = n.value, staged = NULL, staged_ttl = NULL, staged_value = NULL FROM resolved AS n"
            + " WHERE r.key = n.key RETURNING 1) SELECT count(*) FROM locked";

    private final long txn;
    private final String owner;
    private final byte[][] keys;
    private final Long[] ttls;
    private final byte[][] values;

    /** @param written the rows that the validated mutations leave */
    StagedRows(long txn, String owner, List<Mutation> mutations, List<CommittedRow> written) {
        Map<byte[], CommittedRow> rows = new TreeMap<>(Bytes.ORDER);
        written.forEach(row -> rows.put(row.key(), row));
        this.txn = txn;
        this.owner = owner;
        this.keys = Mutation.keysOf(mutations).toArray(byte[][]::new);
        this.ttls = mutations.stream().map(StagedRows::ttl).toArray(Long[]::new);
        this.values = Arrays.stream(keys).map(rows::get).map(row -> row == null ? null : row.record().value())
                .toArray(byte[][]::new);
    }

    private static long ttl(Mutation mutation) {
        return switch (mutation) {
            case Mutation.Put put -> put.ttlMillis();
            case Mutation.Insert insert -> insert.ttlMillis();
            case Mutation.Delete _ -> 0;
            case Mutation.Add _ -> ADD;
            case Mutation.Check _,Mutation.CheckAbsent _ -> CHECK;
        };
    }

    List<byte[]> keys() {
        return Arrays.asList(keys);
    }

    /** Returns the statement that stages these rows. {@code led} defines the guard of that name. */
    Query toQuery(String led, Object[] guardParameters) {
        Object[] own = {txn, keys, ttls, values, txn, keys[0], owner, keys};
        return new Query(led + STAGE, Stream.concat(Arrays.stream(guardParameters), Arrays.stream(own)).toArray());
    }

    /** Turns those of {@code keys} whose transaction has committed or aborted into ordinary rows. Any server may do so at any time. */
    static void resolve(Lease lease, List<byte[]> keys) {
        for (byte[][] chunk : Query.chunks(keys)) {
            lease.query(new Query(RESOLVE, (Object) chunk), row -> row.getLong(1));
        }
    }

    /** Returns whether one of these transactions has committed at or below {@code at}, which must be readable. */
    static boolean hasCommitted(Lease lease, Long[] txns, Timestamp at) {
        return !lease.query(new Query("SELECT 1 FROM nokv.decisions WHERE txn = ANY (?) AND version BETWEEN 1 AND ?",
                txns, at.value()), _ -> true).isEmpty();
    }
}
