package io.nokv.sql.exec.column;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.PackedColumn;
import io.nokv.sql.expr.ValueCodec;
import io.nokv.sql.expr.Values;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A cached column of any type, in the encoding of {@link ValueCodec}. If few of its values are distinct, it stores each once, as a dictionary. */
public final class EncodedColumn implements PageColumn {
    /** The encoding of {@link #ABSENT}. No value has this tag. */
    static final int ABSENT_TAG = 0xFF;
    private static final int MIN_ROWS_PER_ENTRY = 4;
    private static final int OVERHEAD_BYTES = 96;

    /** The entries: one for each row, or for each distinct value. */
    final byte[] bytes;
    /** The start of each entry, followed by the end of the last. */
    private final int[] offsets;
    /** The entry of each row; null unless the column is a dictionary. */
    private final @Nullable PackedColumn codes;
    /** The decoded entries of a dictionary that all rows can share, and null for the others. */
    private final @Nullable Object[] shared;

    private EncodedColumn(byte[] bytes, int[] offsets, @Nullable PackedColumn codes) {
        this.bytes = bytes;
        this.offsets = offsets;
        this.codes = codes;
        this.shared = new Object[codes == null ? 0 : offsets.length - 1];
        for (int entry = 0; entry < shared.length; entry++) {
            Object value = decode(bytes, offsets[entry], offsets[entry + 1]);
            shared[entry] = value instanceof String || value instanceof Boolean || value instanceof BigDecimal
                    ? value
                    : null;
        }
    }

    /** Returns the column of some encoded values. It copies what it keeps. */
    static EncodedColumn of(byte[] bytes, int[] offsets, int rows) {
        Map<ByteBuffer, Integer> entries = new HashMap<>();
        ByteWriter distinct = new ByteWriter();
        int[] starts = new int[Math.ceilDiv(rows, MIN_ROWS_PER_ENTRY) + 1];
        long[] codes = new long[rows];
        for (int row = 0; row < rows; row++) {
            int length = offsets[row + 1] - offsets[row];
            Integer known = entries.putIfAbsent(ByteBuffer.wrap(bytes, offsets[row], length), entries.size());
            if (entries.size() == starts.length) {
                return new EncodedColumn(Arrays.copyOf(bytes, offsets[rows]), Arrays.copyOf(offsets, rows + 1), null);
            }
            if (known == null) {
                starts[entries.size()] = distinct.raw(bytes, offsets[row], length).size();
            }
            codes[row] = known == null ? entries.size() - 1 : known;
        }
        return new EncodedColumn(distinct.toBytes(), Arrays.copyOf(starts, entries.size() + 1),
                new PackedColumn(codes, rows));
    }

    static @Nullable Object decode(byte[] bytes, int from, int to) {
        return bytes[from] == (byte) ABSENT_TAG ? ABSENT : ValueCodec.read(bytes, from, to);
    }

    boolean isDictionary() {
        return codes != null;
    }

    int entries() {
        return offsets.length - 1;
    }

    int entryOf(int row) {
        return codes == null ? row : (int) codes.get(row);
    }

    /** Returns the range of {@link #bytes} that has the value of a row. */
    long cell(int row) {
        int entry = entryOf(row);
        return ((long) offsets[entry] << Integer.SIZE) | offsets[entry + 1];
    }

    @Override
    public @Nullable Object stored(int row) {
        int entry = entryOf(row);
        Object value = codes == null ? null : shared[entry];
        return value != null ? value : decode(bytes, offsets[entry], offsets[entry + 1]);
    }

    @Override
    public long bytes() {
        long total = OVERHEAD_BYTES + bytes.length + (long) Integer.BYTES * offsets.length
                + (codes == null ? 0 : codes.bytes());
        for (Object value : shared) {
            total += Integer.BYTES + Values.weight(value);
        }
        return total;
    }
}
