package io.nokv.sql.exec.join;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.RowKey;
import io.nokv.sql.exec.join.HashJoin.Keys;
import io.nokv.sql.exec.join.IntervalIndex.Interval;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * The right rows of a {@link HashJoin}, numbered in the order in which they were added. One thread fills and {@linkplain #seal seals} it; then any
 * thread may search it.
 */
final class JoinTable {
    static final long BYTES_PER_ROW = 64;
    static final int NONE = -1;

    private static final long BYTES_PER_INTERVAL = 96;
    private static final int FIRST_CAPACITY = 8;

    /** Fewer rows of one key are compared one by one. */
    private static final int MIN_INDEXED_ROWS = 32;

    /** The rows of one key that can match, by the low ends of their intervals. */
    private record Ranged(int[] rows, IntervalIndex index) {}

    private record Entry(int row, Interval interval) {}

    private final Expr[] leftKey;
    private final JoinRange range;
    /** By part of the key, computed on first use. */
    private final AtomicReferenceArray<HashBits> bits;
    private Object[][] rows = new Object[FIRST_CAPACITY][];

    /** By row, the value of its key, or the array of a key with several. Only the first row of each key has it. */
    private Object[] keys = new Object[FIRST_CAPACITY];

    /** By row, the next one with its key; and by the first row of a key, the last one. */
    private int[] following = new int[FIRST_CAPACITY];
    private int[] last = new int[FIRST_CAPACITY];

    /** For each key, its hash in the upper half and its first row plus 1 in the lower. At most half of the slots are used. */
    private long[] slots = new long[2 * FIRST_CAPACITY];
    private int distinct;
    private int size;
    private boolean hashed;
    private long bytes;

    /** By the first row of a key. Without keys, all rows belong to row 0. */
    private final Map<Integer, Ranged> ranged = new HashMap<>();

    JoinTable(Keys keys) {
        this.leftKey = keys.left().toArray(Expr[]::new);
        this.range = keys.range();
        this.hashed = leftKey.length > 0;
        this.bits = new AtomicReferenceArray<>(leftKey.length);
    }

    /** Returns whether every row so far has a key. */
    boolean isHashed() {
        return hashed;
    }

    /** Returns the bytes that {@link #add} has charged. */
    long bytes() {
        return bytes;
    }

    int size() {
        return size;
    }

    /** Returns the number of rows that share the key of a row, averaged over all rows. */
    double rowsPerKey() {
        double pairs = 0;
        for (int first = 0; first < size; first++) {
            long count = 0;
            for (int row = keys[first] == null ? NONE : first; row != NONE; row = following[row]) {
                count++;
            }
            pairs += (double) count * count;
        }
        return hashed ? pairs / Math.max(1, size) : size;
    }

    /** Returns the hashes of one part of all keys. The table must be sealed and hashed. */
    HashBits bitsOf(int part) {
        HashBits known = bits.get(part);
        if (known == null) {
            known = new HashBits(distinct);
            for (int row = 0; row < size; row++) {
                if (keys[row] != null) {
                    known.add(Values.hash(leftKey.length == 1 ? keys[row] : ((Object[]) keys[row])[part]));
                }
            }
            bits.set(part, known);
        }
        return known;
    }

    boolean hasFailedKey() {
        return !hashed && leftKey.length > 0;
    }

    boolean has(RowKey key) {
        return find(key.hashCode(), key.values) != NONE;
    }

    Object[] row(int number) {
        return rows[number];
    }

    /**
     * Charges and adds a row.
     *
     * @param key null when the row has none
     */
    void add(RowKey key, Object[] row, Execution x) {
        long weight = weight(row);
        x.budget().charge(weight);
        bytes += weight;
        put(key, row);
    }

    long weight(Object[] row) {
        return MemoryBudget.weight(row) + BYTES_PER_ROW + (range == null ? 0 : BYTES_PER_INTERVAL);
    }

    /** Adds a row whose {@link #weight} the caller has charged. */
    void put(RowKey key, Object[] row) {
        hashed &= key != null;
        if (size == rows.length) {
            rows = Arrays.copyOf(rows, 2 * size);
            keys = Arrays.copyOf(keys, 2 * size);
            following = Arrays.copyOf(following, 2 * size);
            last = Arrays.copyOf(last, 2 * size);
        }
        int number = size++;
        rows[number] = row;
        following[number] = NONE;
        if (!hashed || key.hasNull()) {
            return;
        }
        int first = find(key.hashCode(), key.values);
        if (first != NONE) {
            following[last[first]] = number;
            last[first] = number;
            return;
        }
        keys[number] = leftKey.length == 1 ? key.values[0] : key.values;
        last[number] = number;
        if (2 * ++distinct > slots.length) {
            long[] old = slots;
            slots = new long[2 * old.length];
            for (long slot : old) {
                if (slot != 0) {
                    occupy(slot);
                }
            }
        }
        occupy((long) key.hashCode() << Integer.SIZE | (number + 1));
    }

    private int start(int hash) {
        return (hash * 0x9E3779B9) >>> Integer.numberOfLeadingZeros(slots.length - 1);
    }

    private void occupy(long slot) {
        int at = start((int) (slot >> Integer.SIZE));
        while (slots[at] != 0) {
            at = (at + 1) & (slots.length - 1);
        }
        slots[at] = slot;
    }

    /** Returns the first row with a key. */
    private int find(int hash, Object[] key) {
        for (int at = start(hash); slots[at] != 0; at = (at + 1) & (slots.length - 1)) {
            int first = (int) slots[at] - 1;
            if ((int) (slots[at] >> Integer.SIZE) == hash && isKey(keys[first], key)) {
                return first;
            }
        }
        return NONE;
    }

    private static boolean isKey(Object stored, Object[] key) {
        if (key.length == 1) {
            return Values.same(stored, key[0]);
        }
        for (int i = 0; i < key.length; i++) {
            if (!Values.same(((Object[]) stored)[i], key[i])) {
                return false;
            }
        }
        return true;
    }

    /** Indexes the intervals of the rows, after the last one was added. */
    JoinTable seal(Execution x) {
        for (int first = 0; range != null && first < size; first++) {
            if (hashed ? keys[first] != null : first == 0) {
                index(first, x);
            }
        }
        return this;
    }

    private int after(int row, boolean byKey) {
        return byKey ? following[row] : row + 1 < size ? row + 1 : NONE;
    }

    private void index(int first, Execution x) {
        int count = 0;
        for (int row = first; row != NONE && count < MIN_INDEXED_ROWS; row = after(row, hashed)) {
            count++;
        }
        if (count < MIN_INDEXED_ROWS) {
            return;
        }
        List<Entry> entries = new ArrayList<>();
        for (int row = first; row != NONE; row = after(row, hashed)) {
            x.tick();
            Interval interval = interval(rows[row], false, x);
            if (interval != null) {
                entries.add(new Entry(row, interval));
            }
        }
        entries.sort(x.cancellation().ticking(
                Comparator.comparing(entry -> entry.interval.low(), Comparator.nullsFirst(Values::compare))));
        ranged.put(first, new Ranged(entries.stream().mapToInt(Entry::row).toArray(),
                new IntervalIndex(entries.stream().map(Entry::interval).toList())));
    }

    /** A row whose bounds fail meets all rows of the other side. The condition then fails, if it comes that far. */
    private Interval interval(Object[] row, boolean isLeft, Execution x) {
        try {
            return isLeft ? range.ofLeft(row, x) : range.ofRight(row, x);
        } catch (SqlFailure | ArithmeticException | NamespaceException e) {
            return new Interval(null, null);
        }
    }

    /** The rows that a left row may match. Used by one thread. */
    final class Search {
        private final Execution x;
        private final Object[] key = new Object[leftKey.length];
        private boolean byKey;
        private int next = NONE;
        private Ranged within;
        private Interval wanted;

        Search(Execution x) {
            this.x = x;
        }

        void start(Object[] leftRow) {
            byKey = hashed && computeKey(leftRow);
            next = byKey ? find(RowKey.hash(key), key) : size > 0 ? 0 : NONE;
            within = next == NONE || ranged.isEmpty() || byKey != hashed ? null : ranged.get(next);
            if (within != null) {
                wanted = interval(leftRow, true, x);
                next = wanted == null ? NONE : 0;
            }
        }

        private boolean computeKey(Object[] leftRow) {
            try {
                for (int i = 0; i < key.length; i++) {
                    key[i] = leftKey[i].eval(leftRow, x);
                }
                return true;
            } catch (SqlFailure | ArithmeticException | NamespaceException e) {
                // The condition fails with it, if it comes that far.
                return false;
            }
        }

        /** Returns the number of the next row, or {@link #NONE}. */
        int next() {
            int row = next;
            if (row == NONE) {
                return NONE;
            }
            if (within == null) {
                next = after(row, byKey);
                return row;
            }
            int position = within.index.next(next, wanted);
            next = position < 0 ? NONE : position + 1;
            return position < 0 ? NONE : within.rows[position];
        }
    }
}
