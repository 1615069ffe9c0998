package io.nokv.fsmeta.exec.column;

import io.nokv.base.codec.PackedColumn;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An immutable run of entries in key order, stored by column. It has at least one entry, and may lack some columns and the names. */
@SuppressWarnings("EnumOrdinal") // The ordinals index arrays in memory.
final class ColumnPage implements EntryBlock.Columns {
    private static final int OVERHEAD_BYTES = 256;

    /** @param offsets the start of each name, followed by the end of the last */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Names(byte[] bytes, int[] offsets) {}

    /** The groups of the directories that have entries here, ascending. */
    final long[] groups;
    /** The first row of each group, followed by the number of rows. */
    final int[] starts;
    /** The rows of files whose attributes are in an inode row. */
    final char[] linked;
    /** The rows of subdirectories, whose times and link counts are in their own groups. */
    final char[] subdirectories;
    private final byte[] texts;
    /** By the ordinal of the field; null for a field that is not cached. */
    private final @Nullable PackedColumn[] columns;
    private final int fields;
    private final @Nullable Names names;
    /** Supplies the names in their absence. Only a page that belongs to one scan has it. */
    private final @Nullable Supplier<Names> nameSource;

    ColumnPage(long[] groups, int[] starts, char[] linked, char[] subdirectories, byte[] texts,
            @Nullable PackedColumn[] columns,
            @Nullable Names names) {
        this(groups, starts, linked, subdirectories, texts, columns, names, null);
    }

    private ColumnPage(long[] groups, int[] starts, char[] linked, char[] subdirectories, byte[] texts,
            @Nullable PackedColumn[] columns, @Nullable Names names, @Nullable Supplier<Names> nameSource) {
        this.groups = groups;
        this.starts = starts;
        this.linked = linked;
        this.texts = texts;
        this.subdirectories = subdirectories;
        this.columns = columns;
        this.names = names;
        this.nameSource = nameSource;
        int mask = 0;
        for (int i = 0; i < columns.length; i++) {
            mask |= columns[i] == null ? 0 : 1 << i;
        }
        this.fields = mask;
    }

    /** Returns a page that shares the columns of a {@linkplain FieldMasks mask} with this one, and optionally the names. */
    ColumnPage withOnly(int mask, boolean withNames) {
        if (FieldMasks.containsAll(mask, fields) && (withNames || names == null)) {
            return this;
        }
        @Nullable
        PackedColumn[] kept = new PackedColumn[columns.length];
        Arrays.setAll(kept, i -> FieldMasks.has(mask, i) ? columns[i] : null);
        return new ColumnPage(groups, starts, linked, subdirectories, texts, kept, withNames ? names : null);
    }

    ColumnPage withColumns(@Nullable PackedColumn[] others) {
        return new ColumnPage(groups, starts, linked, subdirectories, texts, others, names);
    }

    ColumnPage withNames(Names others) {
        return new ColumnPage(groups, starts, linked, subdirectories, texts, columns, others);
    }

    /** Returns a page that calls {@code source} whenever it needs its names. */
    ColumnPage withNamesFrom(Supplier<Names> source) {
        return new ColumnPage(groups, starts, linked, subdirectories, texts, columns, null, source);
    }

    /** Returns a copy of the array of columns. */
    @Nullable
    PackedColumn[] columns() {
        return columns.clone();
    }

    boolean hasNames() {
        return names != null;
    }

    boolean has(int mask, boolean withNames) {
        return FieldMasks.containsAll(fields, mask) && (!withNames || names != null);
    }

    Names nameColumn() {
        return names != null ? names : Objects.requireNonNull(nameSource).get();
    }

    /** Returns the group of the directory that has a row. */
    long groupOf(int row) {
        int found = Arrays.binarySearch(starts, row);
        return groups[found < 0 ? -found - 2 : found];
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

    private int compareName(int row, byte[] name) {
        Names all = nameColumn();
        return Arrays.compareUnsigned(all.bytes, all.offsets[row], all.offsets[row + 1], name, 0, name.length);
    }

    long bytes() {
        long bytes = OVERHEAD_BYTES + (long) Integer.BYTES * starts.length + (long) Long.BYTES * groups.length
                + (long) Character.BYTES * (linked.length + subdirectories.length) + texts.length;
        if (names != null) {
            bytes += names.bytes.length + (long) Integer.BYTES * names.offsets.length;
        }
        for (PackedColumn column : columns) {
            bytes += column == null ? 0 : column.bytes();
        }
        return bytes;
    }

    private PackedColumn column(Field field) {
        return Objects.requireNonNull(columns[field.ordinal()]);
    }

    @Override
    public void read(Field field, int from, int count, long[] into) {
        column(field).read(from, count, into);
    }

    @Override
    public long get(Field field, int row) {
        return column(field).get(row);
    }

    @Override
    public long min(Field field) {
        return column(field).min;
    }

    @Override
    public long max(Field field) {
        return column(field).max;
    }

    @Override
    public byte[] names() {
        return nameColumn().bytes;
    }

    @Override
    public int[] nameOffsets() {
        return nameColumn().offsets;
    }

    @Override
    public byte[] texts() {
        return texts;
    }
}
