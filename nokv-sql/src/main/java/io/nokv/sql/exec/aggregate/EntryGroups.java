package io.nokv.sql.exec.aggregate;

import io.nokv.sql.exec.column.BatchColumn;
import io.nokv.sql.exec.column.BatchRows;
import io.nokv.sql.exec.column.EntryColumn;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.Consumer;

/** Numbers the groups of entries by some columns, in the order in which they come. An entry of a known group costs no object. */
final class EntryGroups {
    private static final int FIRST_SIZE = 64;
    /** A power of two. */
    private static final int RECENT = 1_024;
    private static final long MIX = 0x9E3779B97F4A7C15L;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final BatchColumn[] columns;
    private final boolean[] isNumber;
    /** Of the entries at hand, by column. */
    private final long[][] cells;
    private long[] hashes = new long[0];

    private int groups;
    /** A direct-mapped cache from a value to its group, counted from 1. Null unless the only column is a number. */
    private final long[] recentCells;
    private final int[] recentGroups;
    /** By group, side by side: the hash, then the cell of each column, of which bytes lie in {@link #bytes}. */
    private long[] keys;
    private final int width;
    private byte[] bytes = new byte[FIRST_SIZE];
    private int bytesUsed;
    /** Numbers of groups from 1 on, 0 where there is none; a power of two, at most half of it used. */
    private int[] slots = new int[FIRST_SIZE];

    EntryGroups(BatchColumn[] columns) {
        this.columns = columns;
        this.isNumber = new boolean[columns.length];
        for (int c = 0; c < columns.length; c++) {
            isNumber[c] = columns[c].isNumber();
        }
        this.cells = new long[columns.length][0];
        boolean isOneNumber = columns.length == 1 && isNumber[0];
        this.recentCells = isOneNumber ? new long[RECENT] : null;
        this.recentGroups = isOneNumber ? new int[RECENT] : null;
        this.width = 1 + columns.length;
        this.keys = new long[width * FIRST_SIZE / 2];
    }

    int count() {
        return groups;
    }

    /**
     * The number of each entry's group.
     *
     * @param whenNew gets the values of a group that was not there before
     */
    void find(BatchRows rows, int[] numbers, Consumer<Object[]> whenNew) {
        int count = rows.count();
        if (hashes.length < count) {
            hashes = new long[count];
            for (int c = 0; c < cells.length; c++) {
                cells[c] = new long[count];
            }
        }
        if (recentCells != null && groups <= RECENT) {
            findByNumber(rows, numbers, whenNew);
            return;
        }
        if (columns.length == 1 && columns[0].isDictionaryIn(rows)) {
            findByCode(rows, numbers, whenNew);
            return;
        }
        hash(rows);
        int[] found = slots;
        for (int i = 0; i < count; i++) {
            // One after the other, so that the processor waits for many of them at the same time.
            numbers[i] = found[(int) (hashes[i] >>> 32) & found.length - 1] - 1;
        }
        for (int i = 0; i < count; i++) {
            if (numbers[i] < 0 || !isIn(rows, i, numbers[i])) {
                numbers[i] = search(rows, i, whenNew);
            }
        }
    }

    /** Finds the groups of a single text, with one search for each distinct value of the block. */
    private void findByCode(BatchRows rows, int[] numbers, Consumer<Object[]> whenNew) {
        long[] values = cells[0];
        columns[0].read(rows, values);
        byte[] texts = columns[0].bytes(rows);
        int[] known = new int[texts.length + 1];
        for (int i = 0; i < rows.count(); i++) {
            int from = EntryColumn.from(values[i]);
            if (known[from] == 0) {
                hashes[i] = hash(0, texts, from, EntryColumn.to(values[i]));
                known[from] = search(rows, i, whenNew) + 1;
            }
            numbers[i] = known[from] - 1;
        }
    }

    /** Finds the groups of a single number with few distinct values, mostly without hashing. */
    private void findByNumber(BatchRows rows, int[] numbers, Consumer<Object[]> whenNew) {
        long[] values = cells[0];
        columns[0].read(rows, values);
        if (findRecent(values, rows.count(), numbers)) {
            return;
        }
        for (int i = 0; i < rows.count(); i++) {
            if (numbers[i] < 0) {
                hashes[i] = mixed(values[i]);
                numbers[i] = search(rows, i, whenNew);
                recentGroups[recentSlot(values[i])] = numbers[i] + 1;
                recentCells[recentSlot(values[i])] = values[i];
            }
        }
    }

    /** Looks up values in the cache, with -1 for a miss. Returns whether all were found. The loop has no call, so it stays in registers. */
    private boolean findRecent(long[] values, int count, int[] numbers) {
        long[] knownCells = recentCells;
        int[] knownGroups = recentGroups;
        int missed = 0;
        for (int i = 0; i < count; i++) {
            int slot = recentSlot(values[i]);
            int group = knownCells[slot] == values[i] ? knownGroups[slot] - 1 : -1;
            numbers[i] = group;
            missed |= group;
        }
        return missed >= 0;
    }

    private static int recentSlot(long value) {
        return (int) (value ^ value >>> 24) & RECENT - 1;
    }

    private int search(BatchRows rows, int i, Consumer<Object[]> whenNew) {
        int slot = (int) (hashes[i] >>> 32) & slots.length - 1;
        while (slots[slot] != 0) {
            if (isIn(rows, i, slots[slot] - 1)) {
                return slots[slot] - 1;
            }
            slot = slot + 1 & slots.length - 1;
        }
        Object[] values = new Object[columns.length];
        for (int c = 0; c < values.length; c++) {
            values[c] = columns[c].value(columns[c].bytes(rows), cells[c][i]);
        }
        whenNew.accept(values);
        return add(rows, i, slot);
    }

    private void hash(BatchRows rows) {
        int count = rows.count();
        Arrays.fill(hashes, 0, count, 0);
        for (int c = 0; c < columns.length; c++) {
            columns[c].read(rows, cells[c]);
            addToHashes(hashes, count, cells[c], isNumber[c], columns[c].bytes(rows));
        }
    }

    /** Mixes the cells of one column into the hashes of their entries. */
    static void addToHashes(long[] hashes, int count, long[] cells, boolean isNumber, byte[] names) {
        if (isNumber) {
            for (int i = 0; i < count; i++) {
                hashes[i] = mixed(hashes[i] + cells[i]);
            }
        } else {
            for (int i = 0; i < count; i++) {
                hashes[i] = hash(hashes[i], names, EntryColumn.from(cells[i]), EntryColumn.to(cells[i]));
            }
        }
    }

    private static long mixed(long hash) {
        long h = hash * MIX;
        return h ^ h >>> 32;
    }

    private static long hash(long seed, byte[] names, int from, int to) {
        long hash = seed + to - from;
        int at = from;
        for (; at < to - Long.BYTES; at += Long.BYTES) {
            hash = mixed(hash ^ (long) LONGS.get(names, at));
        }
        if (to - from >= Long.BYTES) {
            return mixed(hash ^ (long) LONGS.get(names, to - Long.BYTES));
        }
        long rest = 0;
        for (; at < to; at++) {
            rest = rest << 8 | names[at] & 0xFF;
        }
        return mixed(hash ^ rest);
    }

    private boolean isIn(BatchRows rows, int i, int group) {
        int at = group * width;
        if (keys[at] != hashes[i]) {
            return false;
        }
        for (int c = 0; c < isNumber.length; c++) {
            long cell = cells[c][i];
            long key = keys[++at];
            boolean same = isNumber[c]
                    ? cell == key
                    : Arrays.equals(columns[c].bytes(rows), EntryColumn.from(cell), EntryColumn.to(cell), bytes,
                            EntryColumn.from(key), EntryColumn.to(key));
            if (!same) {
                return false;
            }
        }
        return true;
    }

    private int add(BatchRows rows, int i, int slot) {
        int group = groups++;
        int at = group * width;
        if (at == keys.length) {
            keys = Arrays.copyOf(keys, 2 * at);
        }
        keys[at] = hashes[i];
        for (int c = 0; c < columns.length; c++) {
            keys[++at] = isNumber[c] ? cells[c][i] : kept(columns[c].bytes(rows), cells[c][i]);
        }
        slots[slot] = groups;
        if (groups * 2 > slots.length) {
            grow();
        }
        return group;
    }

    private long kept(byte[] names, long cell) {
        int length = EntryColumn.to(cell) - EntryColumn.from(cell);
        if (bytesUsed + length > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(bytesUsed + length, 2 * bytes.length));
        }
        System.arraycopy(names, EntryColumn.from(cell), bytes, bytesUsed, length);
        long key = (long) bytesUsed << 32 | bytesUsed + length;
        bytesUsed += length;
        return key;
    }

    private void grow() {
        slots = new int[slots.length * 2];
        for (int group = 0; group < groups; group++) {
            int slot = (int) (keys[group * width] >>> 32) & slots.length - 1;
            while (slots[slot] != 0) {
                slot = slot + 1 & slots.length - 1;
            }
            slots[slot] = group + 1;
        }
    }
}
