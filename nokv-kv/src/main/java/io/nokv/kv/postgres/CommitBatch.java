package io.nokv.kv.postgres;

import io.nokv.base.codec.Bytes;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.kv.percolator.CommittedRow;
import io.nokv.kv.store.Annotation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** What some commits write, as one statement that does all of it or nothing. Not thread-safe. */
final class CommitBatch {
    /** Follows an update named {@code led}, and writes only if that has changed a row. */
    private static final String WRITES =
            // Each key with its stored version, if that has a value, and with the place of its new version.
            " n AS (SELECT k.*, o.version AS old_version, o.expires AS old_expires, o.value AS old_value,"
                    + " coalesce(o.is_hot, false) AS was_hot, k.placement = " + HotRows.Placement.HOT.ordinal()
                    + " OR k.placement = " + HotRows.Placement.UNCHANGED.ordinal()
                    + " AND coalesce(o.is_hot, false) AS is_hot FROM led CROSS JOIN"
                    + " unnest(?::bytea[], ?::bigint[], ?::bigint[], ?::bigint[], ?::bytea[], ?::bigint[], ?::bigint[])"
                    + " AS k (key, version, base, expires, value, replaced, placement) LEFT JOIN LATERAL (SELECT * FROM "
                    + HotRows.NEWEST + " AS r WHERE k.replaced <> 0 AND r.key = k.key LIMIT 1) AS o ON true),"
                    // The replaced versions, the new versions of hot keys, and those that came and went within this batch.
                    + " older AS (INSERT INTO nokv.past (key, version, base, expires, value, replaced)"
                    + " SELECT key, old_version, NULL::bigint, old_expires, CASE WHEN NOT was_hot THEN old_value END,"
                    + " replaced FROM n WHERE old_value IS NOT NULL UNION ALL SELECT key, version, base, expires, value, "
                    + HotRows.NOT_REPLACED + " FROM n WHERE is_hot"
                    + " UNION ALL SELECT p.key, p.version, NULL, p.expires, p.value, p.replaced FROM led,"
                    + " unnest(?::bytea[], ?::bigint[], ?::bigint[], ?::bytea[], ?::bigint[])"
                    + " AS p (key, version, expires, value, replaced)" + HotRows.REPLACE + " RETURNING 1),"
                    + " written AS (INSERT INTO nokv.rows (key, version, base, expires, value) SELECT key,"
                    + " CASE WHEN is_hot THEN " + HotRows.MARKER + " ELSE version END, base, expires,"
                    + " CASE WHEN is_hot THEN ''::bytea ELSE value END FROM n WHERE NOT (was_hot AND is_hot)"
                    + " ON CONFLICT (key) DO UPDATE SET version = excluded.version,"
                    + " base = excluded.base, expires = excluded.expires, value = excluded.value RETURNING 1),"
                    + " garbage AS (INSERT INTO nokv.leftovers (at, key) SELECT g.at, g.key FROM led,"
                    + " unnest(?::bigint[], ?::bytea[]) AS g (at, key) ON CONFLICT (at, key) DO NOTHING RETURNING 1),"
                    + " told AS (INSERT INTO nokv.changes (version, annotation) SELECT c.version, c.annotation FROM led,"
                    + " unnest(?::bigint[], ?::bytea[]) AS c (version, annotation) RETURNING 1)";
    private static final String DECISIONS = ", decided AS (INSERT INTO nokv.decisions (txn, version)"
            + " SELECT d.txn, d.version FROM led, unnest(?::bigint[], ?::bigint[]) AS d (txn, version) RETURNING 1)";

    private record Told(long version, byte[] annotation) {}

    private record Leftover(long at, byte[] key) {}

    /** The stored version of a key, and the commit that replaces it. */
    private record Replaced(Timestamp version, long at) {}

    private final Map<byte[], WriteRecord> rows = new TreeMap<>(Bytes.ORDER);
    /** Has only the keys that have a stored value. */
    private final Map<byte[], Replaced> replaced = new TreeMap<>(Bytes.ORDER);
    private final List<PastRow> past = new ArrayList<>();
    /** The last row in {@link #past} of each key. */
    private final Map<byte[], PastRow> lastPast = new TreeMap<>(Bytes.ORDER);
    private final List<Leftover> leftovers = new ArrayList<>();
    private final List<Told> changes = new ArrayList<>();
    /** The commit versions of large transactions. */
    private final Map<Long, Long> decisions = new TreeMap<>();
    /** Null unless the batch stages a segment; it then has nothing else. */
    private StagedRows segment;

    boolean isEmpty() {
        return rows.isEmpty() && decisions.isEmpty() && segment == null;
    }

    void stage(StagedRows rows) {
        segment = rows;
    }

    List<byte[]> stagedKeys() {
        return segment == null ? List.of() : segment.keys();
    }

    void decide(long txn, Timestamp commitTs) {
        decisions.put(txn, commitTs.value());
    }

    /** What it leaves. */
    Map<byte[], WriteRecord> rows() {
        return rows;
    }

    /** Adds a commit, and lays what it leaves over {@code newest}. */
    void add(Timestamp commitTs, List<CommittedRow> written, Annotation annotation, NewestRows newest) {
        for (CommittedRow row : written) {
            byte[] key = row.key();
            WriteRecord record = row.record();
            WriteRecord before = newest.replace(key, record);
            WriteRecord ofBatch = rows.put(key, record);
            if (ofBatch != null && ofBatch.value() != null) {
                addPast(key, ofBatch, commitTs.value());
            } else if (ofBatch == null && before != null && before.value() != null) {
                replaced.put(key, new Replaced(before.commitTs(), commitTs.value()));
            }
            if (record.value() == null) {
                leftovers.add(new Leftover(commitTs.value(), key));
            } else if (record.expiresAtMillis() != 0) {
                leftovers.add(new Leftover(Timestamp.ofMillis(record.expiresAtMillis()).value(), key));
            }
        }
        if (annotation != null) {
            changes.add(new Told(commitTs.value(), annotation.bytes()));
        }
    }

    private void addPast(byte[] key, WriteRecord version, long replacedAt) {
        PastRow last = lastPast.get(key);
        if (last == null || !last.append(version, replacedAt)) {
            past.add(new PastRow(key, version, replacedAt));
            lastPast.put(key, past.getLast());
        }
    }

    /** Returns the newest version that the batch adds to the change log, or 0. */
    long lastChange() {
        return changes.isEmpty() ? 0 : changes.getLast().version;
    }

    /**
     * Returns the statement that commits this batch. It writes, and returns a row, only if {@code guard} changes a row.
     *
     * @param guard an UPDATE of a table with the column {@code batch}
     */
    Query toQuery(String guard, Object... guardParameters) {
        String led = "WITH led AS (" + guard + " RETURNING batch),";
        if (segment != null) {
            return segment.toQuery(led, guardParameters);
        }
        Object[] decided = decisions.isEmpty()
                ? new Object[0]
                : new Object[]{decisions.keySet().toArray(Long[]::new), decisions.values().toArray(Long[]::new)};
        Object[] writes = {bytes(rows.entrySet(), Map.Entry::getKey),
                longs(rows.values(), row -> row.commitTs().value()),
                longs(rows.values(), row -> row.replacedAt().value()),
                longs(rows.values(), WriteRecord::expiresAtMillis), bytes(rows.values(), WriteRecord::value),
                longs(rows.keySet(), this::replacedAt), longs(rows.keySet(), this::placement),
                bytes(past, PastRow::key), longs(past, PastRow::version), longs(past, PastRow::expires),
                bytes(past, PastRow::value), longs(past, PastRow::replaced),
                longs(leftovers, Leftover::at), bytes(leftovers, Leftover::key),
                longs(changes, Told::version), bytes(changes, Told::annotation)};
        return new Query(led + WRITES + (decisions.isEmpty() ? "" : DECISIONS) + " SELECT batch FROM led",
                Stream.of(guardParameters, writes, decided).flatMap(Arrays::stream).toArray());
    }

    private long replacedAt(byte[] key) {
        Replaced stored = replaced.get(key);
        return stored == null ? 0 : stored.at;
    }

    private long placement(byte[] key) {
        Replaced stored = replaced.get(key);
        return (stored == null ? HotRows.Placement.COLD : HotRows.place(key, rows.get(key), stored.version)).ordinal();
    }

    private static <T> byte[][] bytes(Collection<T> of, Function<T, byte[]> column) {
        return of.stream().map(column).toArray(byte[][]::new);
    }

    private static <T> Long[] longs(Collection<T> of, Function<T, Long> column) {
        return of.stream().map(column).toArray(Long[]::new);
    }
}
