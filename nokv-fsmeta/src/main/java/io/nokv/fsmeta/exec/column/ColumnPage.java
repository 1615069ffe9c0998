package io.nokv.fsmeta.exec.column;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import java.util.Arrays;
import java.util.Set;

/** An immutable run of entries in key order, stored by column. It has at least one entry. */
@SuppressWarnings("EnumOrdinal") // The ordinals index arrays in memory.
final class ColumnPage implements EntryBlock.Columns {
    private static final int OVERHEAD_BYTES = 256;

    /** The groups of the directories that have entries here, ascending. */
    final long[] groups;
    /** The first row of each group, followed by the number of rows. */
    final int[] starts;
    /** The rows of files whose attributes are in an inode row. */
    final char[] linked;
    /** The rows of subdirectories, whose times and link counts are in their own groups. */
    final char[] subdirectories;
    /** By the ordinal of the field; null for a field that is not cached. */
    private final PackedColumn[] columns;
    private final byte[] names;
    private final int[] nameOffsets;

    ColumnPage(long[] groups, int[] starts, char[] linked, char[] subdirectories, PackedColumn[] columns, byte[] names,
            int[] nameOffsets) {
        this.groups = groups;
        this.starts = starts;
        this.linked = linked;
        this.subdirectories = subdirectories;
        this.columns = columns;
        this.names = names;
        this.nameOffsets = nameOffsets;
    }

    /** Returns a page that shares the names and the given columns with this one. */
    ColumnPage withOnly(Set<Field> fields) {
        PackedColumn[] kept = new PackedColumn[columns.length];
        fields.forEach(field -> kept[field.ordinal()] = columns[field.ordinal()]);
        return new ColumnPage(groups, starts, linked, subdirectories, kept, names, nameOffsets);
    }

    int rows() {
        return starts[groups.length];
    }

    /** Returns the index in {@link #groups} of the first group that is at least {@code group}. */
    int indexOf(long group) {
        if (group <= groups[0]) {
            return 0;
        }
        if (group > groups[groups.length - 1]) {
            return groups.length;
        }
        int found = Arrays.binarySearch(groups, group);
        return found < 0 ? -found - 1 : found;
    }

    /** Returns the row of an entry, or a negative number. */
    int find(long group, byte[] name) {
        int index = indexOf(group);
        if (index == groups.length || groups[index] != group) {
            return -1;
        }
        int end = starts[index + 1];
        int row = firstAtOrAfter(name, starts[index], end);
        return row < end && compareName(row, name) == 0 ? row : -1;
    }

    /** Returns the first row from {@code from} whose name is at least {@code name}, or {@code end}. The rows must belong to one directory. */
    int firstAtOrAfter(byte[] name, int from, int end) {
        int low = from;
        int high = end;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = compareName(middle, name);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns whether the last entry sorts before the given key. */
    boolean endsBefore(long group, byte[] name) {
        long last = groups[groups.length - 1];
        return last < group || (last == group && compareName(rows() - 1, name) < 0);
    }

    private int compareName(int row, byte[] name) {
        return Arrays.compareUnsigned(names, nameOffsets[row], nameOffsets[row + 1], name, 0, name.length);
    }

    long bytes() {
        long bytes = OVERHEAD_BYTES + (long) names.length + (long) Integer.BYTES * (nameOffsets.length + starts.length)
                + (long) Long.BYTES * groups.length + (long) Character.BYTES * (linked.length + subdirectories.length);
        for (PackedColumn column : columns) {
            bytes += column == null ? 0 : column.bytes();
        }
        return bytes;
    }

    @Override
    public void read(Field field, int from, int count, long[] into) {
        columns[field.ordinal()].read(from, count, into);
    }

    @Override
    public long get(Field field, int row) {
        return columns[field.ordinal()].get(row);
    }

    @Override
    public long min(Field field) {
        return columns[field.ordinal()].min;
    }

    @Override
    public long max(Field field) {
        return columns[field.ordinal()].max;
    }

    @Override
    public byte[] names() {
        return names;
    }

    @Override
    public int[] nameOffsets() {
        return nameOffsets;
    }
}
