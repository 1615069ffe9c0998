package io.nokv.kv.replica;

import io.nokv.base.codec.Bytes;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.lsm.WriteBatch.Op;
import io.nokv.lsm.point.KeyHash;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The writes that were proposed but are not yet in the engine. A reader that checks here first and the engine afterwards misses nothing, because a
 * write is removed only when the engine shows it. The writes are hashed by row, since nearly all reads are point reads that find nothing.
 *
 * <p>Any thread may read. The caller serializes {@link #add} and {@link #applied}.
 */
final class PendingWrites {
    /** A hash table never shrinks, so one that has held more rows than this is replaced when it becomes empty. */
    private static final int MAX_RETAINED_ROWS = 1_024;

    /** The newest operation on a key. */
    static final class Pending {
        final byte[] key;
        /** Null for a deletion. */
        final byte @Nullable [] value;
        final long number;

        Pending(Op op, long number) {
            this.key = op.key();
            this.value = op instanceof Op.Put put ? put.value() : null;
            this.number = number;
        }
    }

    /** A key that is compared without its version. */
    private static final class RowKey implements Comparable<RowKey> {
        private final Family family;
        private final byte[] key;
        private final int length;

        RowKey(Family family, byte[] key) {
            this.family = family;
            this.key = key;
            boolean hasVersion = family == Family.WRITE && key.length > VersionedKey.TIMESTAMP_BYTES;
            this.length = hasVersion ? key.length - VersionedKey.TIMESTAMP_BYTES : key.length;
        }

        /** Returns whether {@code end} directly follows the last version of this row. No row's key is a prefix of another's. */
        boolean endsAt(byte @Nullable [] end) {
            return length < key.length && Arrays.equals(end, Bytes.prefixEnd(Arrays.copyOf(key, length)));
        }

        @Override
        public int hashCode() {
            return (int) KeyHash.of(family, key, 0, length);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof RowKey that && compareTo(that) == 0;
        }

        @Override
        public int compareTo(RowKey other) {
            return family != other.family
                    ? family.compareTo(other.family)
                    : Arrays.compareUnsigned(key, 0, length, other.key, 0, other.length);
        }
    }

    /** The pending versions of one row, in key order. */
    private static final class Row {
        private final TreeMap<byte[], Pending> versions = new TreeMap<>(Bytes.ORDER);

        synchronized void put(Pending pending) {
            versions.put(pending.key, pending);
        }

        /** Removes the key unless a later batch has written it again. Returns whether the row is now empty. */
        synchronized boolean remove(byte[] key, long number) {
            Pending removed = versions.remove(key);
            if (removed != null && removed.number > number) {
                versions.put(key, removed);
            }
            return versions.isEmpty();
        }

        synchronized @Nullable Pending get(byte[] key) {
            return versions.get(key);
        }

        synchronized @Nullable Pending firstPut(byte[] from) {
            for (Pending pending : versions.tailMap(from, true).values()) {
                if (pending.value != null) {
                    return pending;
                }
            }
            return null;
        }

        synchronized long newestIn(Range range) {
            long newest = 0;
            for (Pending pending : versions.values()) {
                if (pending.number > newest && range.contains(pending.key)) {
                    newest = pending.number;
                }
            }
            return newest;
        }
    }

    private volatile ConcurrentHashMap<RowKey, Row> rows = new ConcurrentHashMap<>();
    private boolean isOversized;

    /** Adds the operations of batch {@code number}. Batches are added in the order of their numbers. */
    void add(List<Op> ops, long number) {
        for (Op op : ops) {
            rows.computeIfAbsent(new RowKey(op.family(), op.key()), _ -> new Row()).put(new Pending(op, number));
        }
        isOversized |= rows.size() > MAX_RETAINED_ROWS;
    }

    /** Removes the operations of batch {@code number}, which the engine now shows, as it does all earlier batches. */
    void applied(List<Op> ops, long number) {
        for (Op op : ops) {
            rows.computeIfPresent(new RowKey(op.family(), op.key()),
                    (_, row) -> row.remove(op.key(), number) ? null : row);
        }
        if (isOversized && rows.isEmpty()) {
            rows = new ConcurrentHashMap<>();
            isOversized = false;
        }
    }

    boolean isEmpty() {
        return rows.isEmpty();
    }

    /** Returns the pending operation on exactly this key. */
    @Nullable
    Pending get(Family family, byte[] key) {
        Row row = rowOf(family, key);
        return row == null ? null : row.get(key);
    }

    /** Returns the first put at or after the versioned {@code key} in the same row of {@link Family#WRITE}. */
    @Nullable
    Pending first(byte[] key) {
        Row row = rowOf(Family.WRITE, key);
        return row == null ? null : row.firstPut(key);
    }

    private @Nullable Row rowOf(Family family, byte[] key) {
        return rows.isEmpty() ? null : rows.get(new RowKey(family, key));
    }

    /** Returns the number of the newest batch that writes in {@code range}, or 0. Visits all pending rows, unless the range is within one row. */
    long newestIn(Family family, Range range) {
        if (rows.isEmpty()) {
            return 0;
        }
        if (range.from() != null && new RowKey(family, range.from()).endsAt(range.to())) {
            Row row = rowOf(family, range.from());
            return row == null ? 0 : row.newestIn(range);
        }
        long newest = 0;
        for (Map.Entry<RowKey, Row> row : rows.entrySet()) {
            if (row.getKey().family == family) {
                newest = Math.max(newest, row.getValue().newestIn(range));
            }
        }
        return newest;
    }
}
