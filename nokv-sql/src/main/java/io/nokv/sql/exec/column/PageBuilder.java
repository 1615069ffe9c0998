package io.nokv.sql.exec.column;

import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.CachedRows;
import io.nokv.sql.table.RowCodec;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The builder of some {@link PageColumn}s from stored rows. Not thread-safe. */
public final class PageBuilder implements CachedRows.Builder {
    /** A column is not cached if its values are wider than this on average. */
    private static final int MAX_BYTES_PER_VALUE = 256;
    /** Some wide values at the start of a page do not yet decide that. */
    private static final int SLACK_BYTES = 16 << 10;
    private static final int FIRST_CAPACITY = 64;

    private final RowCodec.Decoder decoder;
    private final int[] positions;
    /** The encoded values of each column, or null once it is too wide. */
    private final @Nullable ByteWriter[] values;
    private final int[][] offsets;
    private int rows;

    /** @param ids of columns that {@code codec} decodes */
    public PageBuilder(RowCodec codec, int[] ids) {
        this.decoder = codec.new Decoder();
        this.positions = Arrays.stream(ids).map(codec::positionOf).toArray();
        this.values = new ByteWriter[ids.length];
        this.offsets = new int[ids.length][FIRST_CAPACITY];
        Arrays.setAll(values, _ -> new ByteWriter());
    }

    @Override
    public void add(byte[] row, int from, int to) {
        decoder.start(row, from, to);
        rows++;
        for (int c = 0; c < positions.length; c++) {
            ByteWriter out = values[c];
            if (out == null) {
                continue;
            }
            if (!decoder.copy(positions[c], out)) {
                out.u8(EncodedColumn.ABSENT_TAG);
            }
            if (rows == offsets[c].length) {
                offsets[c] = Arrays.copyOf(offsets[c], 2 * rows);
            }
            offsets[c][rows] = out.size();
            if (out.size() > SLACK_BYTES + rows * MAX_BYTES_PER_VALUE) {
                values[c] = null;
            }
        }
    }

    @Override
    public CachedRows.@Nullable Column[] finish() {
        CachedRows.@Nullable Column[] columns = new CachedRows.Column[positions.length];
        for (int c = 0; c < columns.length; c++) {
            ByteWriter out = values[c];
            columns[c] = out == null ? null : build(out.array(), offsets[c]);
        }
        return columns;
    }

    private PageColumn build(byte[] bytes, int[] starts) {
        NumberColumn numbers = NumberColumn.of(row -> EncodedColumn.decode(bytes, starts[row], starts[row + 1]), rows);
        return numbers != null ? numbers : EncodedColumn.of(bytes, starts, rows);
    }
}
