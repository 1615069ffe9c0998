package io.nokv.sql.temp;

import io.nokv.sql.expr.Values;
import io.nokv.sql.scratch.RowLog;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** An in-memory hash index from the key of each row in a log to its number. It includes deleted rows. Thread-safe. */
final class KeyIndex {
    private final List<Integer> columns;
    private final Predicate<Object[]> isIndexed;
    private final LongConsumer memory;
    /** Open addressing. A slot has the hash in its upper half and the row number plus 1 in its lower half. */
    private long[] slots = new long[0];
    private int size;

    /** @param memory receives each change of the index's size in bytes, and throws to prevent growth */
    KeyIndex(List<Integer> columns, Predicate<Object[]> isIndexed, LongConsumer memory) {
        this.isIndexed = isIndexed;
        this.columns = columns;
        this.memory = memory;
    }

    List<Integer> columns() {
        return columns;
    }

    /** Returns the key of a row, or null if a part of it is NULL or a partial index omits the row. */
    Object @Nullable [] keyOf(Object[] row) {
        if (!isIndexed.test(row)) {
            return null;
        }
        Object[] key = new Object[columns.size()];
        for (int i = 0; i < key.length; i++) {
            key[i] = row[columns.get(i)];
            if (key[i] == null) {
                return null;
            }
        }
        return key;
    }

    private static int hash(Object[] key) {
        long hash = 0;
        for (Object value : key) {
            hash = (hash + Values.hash(value)) * 0x9E3779B97F4A7C15L;
        }
        return (int) (hash ^ (hash >>> 32));
    }

    synchronized void add(Object[] key, int number) {
        if (size >= slots.length / 4 * 3) {
            long[] old = slots;
            int capacity = Math.max(16, 2 * old.length);
            memory.accept((long) Long.BYTES * (capacity - old.length));
            slots = new long[capacity];
            Arrays.stream(old).filter(slot -> slot != 0).forEach(this::put);
        }
        put(((long) hash(key) << 32) | (number + 1L));
        size++;
    }

    private void put(long entry) {
        int at = (int) (entry >>> 32) & (slots.length - 1);
        while (slots[at] != 0) {
            at = (at + 1) & (slots.length - 1);
        }
        slots[at] = entry;
    }

    /** Returns the number of the live row with this key, or -1. */
    synchronized int find(Object[] key, IntPredicate isLive, RowLog.Reader rows) {
        int hash = hash(key);
        for (int at = hash & (slots.length - 1); size > 0 && slots[at] != 0; at = (at + 1) & (slots.length - 1)) {
            int number = (int) slots[at] - 1;
            if ((int) (slots[at] >>> 32) == hash && isLive.test(number) && hasKey(rows.get(number), key)) {
                return number;
            }
        }
        return -1;
    }

    private boolean hasKey(Object[] row, Object[] key) {
        return IntStream.range(0, key.length).allMatch(i -> Values.same(row[columns.get(i)], key[i]));
    }

    synchronized void release() {
        memory.accept(-(long) Long.BYTES * slots.length);
        slots = new long[0];
        size = 0;
    }
}
