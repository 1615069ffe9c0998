package io.nokv.fsmeta.exec.column;

import io.nokv.base.codec.PackedColumn;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.TextDictionary;
import io.nokv.fsmeta.record.Inodes;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Set;

/** The entries of the next {@link ColumnPage}, while they are collected. Not thread-safe. */
@SuppressWarnings("EnumOrdinal") // The ordinals index arrays in memory.
final class PageBuffer {
    private static final int FIRST_CAPACITY = 32;

    private final Set<Field> fields;
    private final long[][] columns = new long[Field.values().length][0];
    private final BitSet linked = new BitSet();
    private int[] nameOffsets = new int[1];
    private byte[] names = new byte[0];
    private TextDictionary texts = new TextDictionary();
    private int rows;

    /** @param fields must include the parent and the type */
    PageBuffer(Set<Field> fields) {
        this.fields = fields;
    }

    int rows() {
        return rows;
    }

    long lastParent() {
        return columns[Field.PARENT.ordinal()][rows - 1];
    }

    /**
     * Appends a range of a block's entries.
     *
     * @param linkedInBlock the entries whose attributes are in an inode row
     */
    void add(EntryBlock block, int from, int to, BitSet linkedInBlock) {
        int count = to - from;
        if (rows + count >= nameOffsets.length) {
            int capacity = Math.max(FIRST_CAPACITY, 2 * (rows + count));
            nameOffsets = Arrays.copyOf(nameOffsets, capacity);
            fields.forEach(field -> columns[field.ordinal()] = Arrays.copyOf(columns[field.ordinal()], capacity));
        }
        for (Field field : fields) {
            System.arraycopy(block.numbers(field), from, columns[field.ordinal()], rows, count);
            for (int i = 0; field.isText() && i < count; i++) {
                columns[field.ordinal()][rows + i] = texts.encode(block.text(field, from + i));
            }
        }
        int used = nameOffsets[rows];
        // The block may have gaps between its names.
        int maxBytes = used + block.nameTo(to - 1) - block.nameFrom(from);
        if (maxBytes > names.length) {
            names = Arrays.copyOf(names, 2 * maxBytes);
        }
        for (int i = 0; i < count; i++) {
            int length = block.nameTo(from + i) - block.nameFrom(from + i);
            System.arraycopy(block.names(), block.nameFrom(from + i), names, used, length);
            used += length;
            nameOffsets[rows + i + 1] = used;
        }
        for (int i = linkedInBlock.nextSetBit(from); i >= 0 && i < to; i = linkedInBlock.nextSetBit(i + 1)) {
            linked.set(rows + i - from);
        }
        rows += count;
    }

    /** Returns the collected entries, of which there must be one, and empties the buffer. */
    ColumnPage finish() {
        long[] parents = columns[Field.PARENT.ordinal()];
        long[] types = columns[Field.TYPE.ordinal()];
        long[] groups = new long[rows];
        int[] starts = new int[rows + 1];
        BitSet subdirectories = new BitSet(rows);
        int directories = 0;
        long directoryCode = FileType.DIRECTORY.code();
        for (int i = 0; i < rows; i++) {
            if (i == 0 || parents[i] != parents[i - 1]) {
                groups[directories] = Inodes.group(parents[i]);
                starts[directories++] = i;
            }
            if (types[i] == directoryCode) {
                subdirectories.set(i);
            }
        }
        starts[directories] = rows;
        PackedColumn[] packed = new PackedColumn[columns.length];
        fields.forEach(field -> packed[field.ordinal()] = new PackedColumn(columns[field.ordinal()], rows));
        ColumnPage page = new ColumnPage(Arrays.copyOf(groups, directories), Arrays.copyOf(starts, directories + 1),
                rowsOf(linked), rowsOf(subdirectories), texts.bytes(), packed,
                new ColumnPage.Names(Arrays.copyOf(names, nameOffsets[rows]), Arrays.copyOf(nameOffsets, rows + 1)));
        linked.clear();
        texts = new TextDictionary();
        rows = 0;
        return page;
    }

    private static char[] rowsOf(BitSet set) {
        char[] found = new char[set.cardinality()];
        for (int i = 0, row = set.nextSetBit(0); row >= 0; row = set.nextSetBit(row + 1)) {
            found[i++] = (char) row;
        }
        return found;
    }
}
