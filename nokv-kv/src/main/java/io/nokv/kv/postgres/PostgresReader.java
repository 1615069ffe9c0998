package io.nokv.kv.postgres;

import io.nokv.base.codec.Bytes;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.RangePrefix;
import io.nokv.kv.client.RangeReader;
import io.nokv.kv.gc.Lifetimes;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.kv.store.StoredRow;
import io.nokv.raft.region.KeyRange;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads at one version: the newest rows, and what was there before those that have changed since. Thread-safe. */
final class PostgresReader implements RangeReader {
    /** The values of one response. The row that passes this limit is the last. */
    private static final long MAX_RESPONSE_BYTES = 4 << 20;
    private static final String ROWS = "SELECT key, version, base, expires, value, staged FROM " + HotRows.NEWEST
            + " AS r WHERE ";
    private static final String EARLIER = "SELECT k.key, p.version, p.expires, p.value"
            + " FROM unnest(?::bytea[]) AS k (key) CROSS JOIN LATERAL (SELECT version, expires, value, replaced"
            + " FROM nokv.past WHERE past.key = k.key AND past.version <= ? ORDER BY past.version DESC LIMIT 1) AS p"
            + " WHERE p.replaced > ?";

    /** One statement for several ranges reads so many of them, and so many rows of the first. The others share twice these rows. */
    private static final int MAX_RANGES = 512;
    private static final int MAX_RANGE_ROWS = 4_096;
    /** The size that a row has in a response besides its key and value. */
    private static final int ROW_BYTES = 32;
    private static final String RANGES = "SELECT * FROM (SELECT *, sum(bytes) OVER (ORDER BY place, key ROWS UNBOUNDED"
            + " PRECEDING) - bytes AS bytes_before FROM (SELECT *, octet_length(key) + coalesce(octet_length(value), 0) + "
            + ROW_BYTES + " AS bytes FROM (SELECT f.*, 0::bigint AS place FROM (" + ROWS
            + "key >= ? AND key < ? ORDER BY key LIMIT " + MAX_RANGE_ROWS + ") AS f UNION ALL SELECT o.*, s.place"
            + " FROM unnest(?::bytea[], ?::bytea[]) WITH ORDINALITY AS s (low, high, place) CROSS JOIN LATERAL (" + ROWS
            + "key >= s.low AND key < s.high ORDER BY key LIMIT ?) AS o) AS unlimited) AS sized) AS counted"
            + " WHERE bytes_before < ? ORDER BY place, key";

    /** @param value null when it is not there at the reader's version */
    record Found(byte[] key, StoredRow value) {}

    /** @param isLast whether the range has no further key */
    record Page(List<Found> rows, boolean isLast) {}

    /** The newest record of each of the first keys of a range, whatever its version. */
    record NewestPage(SortedMap<byte[], WriteRecord> rows, boolean isLast) {}

    /**
     * @param staged the large transaction that has staged the row, or 0
     * @param bytes the size of the stored value
     * @param place the index of the row's range, if the statement reads several
     */
    private record Row(byte[] key, WriteRecord record, long staged, long bytes, int place) {}

    private final Lease lease;
    private final KnownRows known;
    private final Lifetimes lifetimes;
    private final SafePoint safePoint;
    private final Timestamp at;

    PostgresReader(Lease lease, KnownRows known, SafePoint safePoint, Lifetimes lifetimes, Timestamp at) {
        this.lease = lease;
        this.known = known;
        this.safePoint = safePoint;
        this.lifetimes = lifetimes;
        this.at = at;
    }

    @Override
    public Timestamp at() {
        return at;
    }

    @Override
    public StoredRow get(byte[] key) {
        return multiGet(List.of(key)).getFirst();
    }

    @Override
    public List<StoredRow> multiGet(List<byte[]> sortedKeys) {
        StoredRow[] answers = new StoredRow[sortedKeys.size()];
        List<byte[]> unknown = new ArrayList<>();
        List<Integer> places = new ArrayList<>();
        for (int i = 0; i < answers.length; i++) {
            WriteRecord newest = known.get(sortedKeys.get(i));
            if (newest != null && !newest.commitTs().isAfter(at)) {
                answers[i] = own(visible(newest));
            } else {
                unknown.add(sortedKeys.get(i));
                places.add(i);
            }
        }
        // A cached deletion says nothing about a version whose rows have been collected.
        safePoint.check(at);
        if (!unknown.isEmpty()) {
            Map<byte[], StoredRow> found = read(unknown);
            for (int i = 0; i < places.size(); i++) {
                answers[places.get(i)] = found.get(unknown.get(i));
            }
        }
        return Arrays.asList(answers);
    }

    /** Callers may change what they are given. */
    private static StoredRow own(StoredRow row) {
        return row == null ? null : new StoredRow(row.value().clone(), row.commitTs());
    }

    /** Those that are there. */
    private Map<byte[], StoredRow> read(List<byte[]> keys) {
        long[] moments = keys.stream().mapToLong(known::moment).toArray();
        Map<byte[], Row> newest = new TreeMap<>(Bytes.ORDER);
        Map<byte[], StoredRow> visible = new TreeMap<>(Bytes.ORDER);
        List<Row> rows = new ArrayList<>();
        for (byte[][] chunk : Query.chunks(keys)) {
            rows.addAll(query(new Query(ROWS + "key = ANY (?)", (Object) chunk)));
        }
        rows.forEach(row -> newest.put(row.key, row));
        List<Found> found = visible(rows, null);
        safePoint.check(at);
        found.forEach(row -> visible.put(row.key, own(row.value)));
        for (int i = 0; i < moments.length; i++) {
            Row row = newest.get(keys.get(i));
            if (row == null || row.staged == 0) {
                known.learn(keys.get(i), row == null ? KnownRows.NONE : row.record, moments[i]);
            }
        }
        return visible;
    }

    @Override
    public Rows scan(byte[] from, byte[] to, boolean reverse) {
        return new PostgresRows(this, from, to, reverse);
    }

    /**
     * Returns the first keys of a range in its direction, also those that are deleted. Their number is bounded by {@code limit}, and by the size of
     * their values.
     *
     * @param to null for no end
     */
    Page page(byte[] from, byte[] to, boolean reverse, int limit) {
        String order = reverse ? "key DESC" : "key";
        List<Row> newest = firstRows(from, to, order, limit);
        List<Found> found = visible(newest, order);
        // Afterwards: what is deleted lies below it.
        safePoint.check(at);
        return new Page(found, newest.size() < limit && !isFull(newest) && found.size() == newest.size());
    }

    @Override
    public List<RangePrefix> prefixes(List<KeyRange> ranges, int maxBytes) {
        List<KeyRange> others = ranges.subList(1, Math.min(ranges.size(), MAX_RANGES));
        long limit = Math.min(MAX_RANGE_ROWS, 2 * MAX_RANGE_ROWS / Math.max(1, others.size()));
        List<Row> rows = query(new Query(RANGES, ranges.getFirst().from(), ranges.getFirst().to(),
                others.stream().map(KeyRange::from).toArray(byte[][]::new),
                others.stream().map(KeyRange::to).toArray(byte[][]::new), limit, (long) Math.max(1, maxBytes)),
                row -> row(row, row.getInt("place")));
        Map<byte[], Row> distinct = new TreeMap<>(Bytes.ORDER);
        rows.forEach(row -> distinct.putIfAbsent(row.key, row));
        Map<byte[], StoredRow> values = new TreeMap<>(Bytes.ORDER);
        visible(List.copyOf(distinct.values()), "key").forEach(row -> values.put(row.key, row.value));
        safePoint.check(at);
        if (values.size() < distinct.size() && ranges.size() > 1) {
            // The older values have filled a response, perhaps before any of the first range.
            List<RangePrefix> prefixes = new ArrayList<>(prefixes(ranges.subList(0, 1), maxBytes));
            ranges.stream().skip(1).forEach(range -> prefixes.add(prefix(range, List.of(), values, false)));
            return prefixes;
        }
        boolean isCut = values.size() < distinct.size()
                || rows.stream().mapToLong(row -> row.key.length + row.bytes + ROW_BYTES).sum() >= Math.max(1,
                        maxBytes);
        int reached = isCut ? rows.getLast().place : others.size() + 1;
        Map<Integer, List<Row>> byRange = rows.stream().filter(row -> values.containsKey(row.key))
                .collect(Collectors.groupingBy(Row::place));
        return IntStream.range(0, ranges.size()).mapToObj(i -> {
            List<Row> own = byRange.getOrDefault(i, List.of());
            return prefix(ranges.get(i), own, values, i < reached && own.size() < (i == 0 ? MAX_RANGE_ROWS : limit));
        }).toList();
    }

    /** @param values has the visible value, or null, for the key of each row */
    private static RangePrefix prefix(KeyRange range, List<Row> rows, Map<byte[], StoredRow> values, boolean isWhole) {
        List<byte[]> keys = rows.stream().map(Row::key).filter(key -> values.get(key) != null).toList();
        byte[] end = isWhole
                ? range.to()
                : rows.isEmpty() ? range.from() : Arrays.copyOf(rows.getLast().key, rows.getLast().key.length + 1);
        return new RangePrefix(keys, keys.stream().map(values::get).toList(), end);
    }

    /** Returns the first keys of a range as {@link #page} does, without looking up what this reader sees. */
    NewestPage newest(byte[] from, byte @Nullable [] to, int limit) {
        List<Row> rows = firstRows(from, to, "key", limit);
        SortedMap<byte[], WriteRecord> records = new TreeMap<>(Bytes.ORDER);
        rows.forEach(row -> records.put(row.key, row.record));
        return new NewestPage(records, rows.size() < limit && !isFull(rows));
    }

    private List<Row> firstRows(byte[] from, byte @Nullable [] to, String order, int limit) {
        String sql = limitBytes(ROWS + "key >= ?" + (to == null ? "" : " AND key < ?") + " ORDER BY " + order
                + " LIMIT " + limit, order);
        return query(to == null ? new Query(sql, (Object) from) : new Query(sql, from, to));
    }

    /** Returns how far this reader's version is ahead of the time by which rows expire. */
    long aheadMillis() {
        return Math.max(0, at.millis() - lifetimes.now());
    }

    /** Returns a query for the first rows of {@code query}, up to the one whose value fills a response. */
    static String limitBytes(String query, String order) {
        String bytes = "coalesce(octet_length(value), 0)";
        return "SELECT * FROM (SELECT *, sum(" + bytes + ") OVER (ORDER BY " + order + " ROWS UNBOUNDED PRECEDING) - "
                + bytes + " AS bytes_before FROM (" + query + ") AS unlimited) AS counted WHERE bytes_before < "
                + MAX_RESPONSE_BYTES + " ORDER BY " + order;
    }

    /** Returns whether {@link #limitBytes} may have omitted rows after these. */
    private static boolean isFull(List<Row> rows) {
        return isFull(rows.stream().mapToLong(Row::bytes).sum());
    }

    static boolean isFull(long valueBytes) {
        return valueBytes >= MAX_RESPONSE_BYTES;
    }

    /** Reads the newest rows. It first resolves the staged writes that this reader must see. */
    private List<Row> query(Query query) {
        return query(query, row -> row(row, 0));
    }

    private List<Row> query(Query query, Query.RowParser<Row> parser) {
        while (true) {
            List<Row> rows = lease.query(query, parser);
            List<Row> staged = rows.stream().filter(row -> row.staged != 0).toList();
            if (staged.isEmpty() || !StagedRows.hasCommitted(lease,
                    staged.stream().map(Row::staged).distinct().toArray(Long[]::new), at)) {
                return rows;
            }
            StagedRows.resolve(lease, staged.stream().map(Row::key).toList());
        }
    }

    private static Row row(ResultSet row, int place) throws SQLException {
        byte[] value = row.getBytes(5);
        return new Row(row.getBytes(1),
                NewestRows.record(row.getLong(2), row.getLong(3), row.getLong(4), value == null, value),
                row.getLong(6), value == null ? 0 : value.length, place);
    }

    /**
     * Returns the rows as this reader sees them.
     *
     * @param pageOrder the order of {@code newest}, if the result may end early when older values fill a response; null to return all
     */
    private List<Found> visible(List<Row> newest, String pageOrder) {
        List<byte[]> changed = newest.stream().filter(row -> row.record.commitTs().isAfter(at)).map(Row::key).toList();
        Map<byte[], WriteRecord> earlier = new TreeMap<>(Bytes.ORDER);
        List<Row> fetched = new ArrayList<>();
        int count = newest.size();
        for (byte[][] chunk : Query.chunks(changed)) {
            fetched.addAll(lease.query(
                    new Query(pageOrder == null ? EARLIER : limitBytes(EARLIER, pageOrder), chunk, at.value(),
                            at.value()),
                    this::earlierRow));
            if (pageOrder != null && isFull(fetched)) {
                byte[] last = fetched.getLast().key;
                count = (int) newest.stream().takeWhile(row -> !Arrays.equals(row.key, last)).count() + 1;
                break;
            }
        }
        fetched.forEach(row -> earlier.put(row.key, row.record));
        return newest.stream().limit(count).map(row -> new Found(row.key, visible(
                row.record.commitTs().isAfter(at) ? earlier.getOrDefault(row.key, KnownRows.NONE) : row.record)))
                .toList();
    }

    private Row earlierRow(ResultSet row) throws SQLException {
        byte[] value = row.getBytes(4);
        return new Row(row.getBytes(1), PastRow.read(row.getLong(2), row.getLong(3), value, at), 0, value.length, 0);
    }

    /** Null when it is deleted or has expired. */
    private StoredRow visible(WriteRecord record) {
        return record.value() == null || record.expiresAtMillis() != 0 && !lifetimes.isPresent(record, at.millis())
                ? null
                : new StoredRow(record.value(), record.commitTs());
    }
}
