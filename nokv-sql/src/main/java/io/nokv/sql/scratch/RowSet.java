package io.nokv.sql.scratch;

import com.google.common.hash.Hashing;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.spill.SpillMap;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.sql.expr.ValueCodec;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A set of rows in bounded memory. Rows are equal if their values have the same types and encodings. Not thread-safe. */
public final class RowSet implements AutoCloseable {
    /** A longer row is represented by its beginning, which keeps neighbours together, and a digest. */
    private static final int MAX_PLAIN_BYTES = 160;
    /** Marks a big-endian number. No tag of {@link ValueCodec} has this value. */
    private static final int FIXED_WIDTH = 0xFF;

    private final TemporarySpace space;
    private @Nullable SpillMap rows;

    public RowSet(TemporarySpace space) {
        this.space = space;
    }

    /** Returns whether the row is new. */
    public boolean add(@Nullable Object[] row) {
        rows = rows == null ? new SpillMap(space) : rows;
        return rows.put(key(row), Bytes.EMPTY);
    }

    public boolean contains(@Nullable Object[] row) {
        return rows != null && rows.get(key(row)) != null;
    }

    private static byte[] key(@Nullable Object[] row) {
        ByteWriter out = new ByteWriter();
        for (Object value : row) {
            if (value instanceof Long number) {
                // A varint starts with the lowest bits, which would scatter consecutive numbers over all pages.
                out.u8(FIXED_WIDTH).u64(number);
            } else {
                ValueCodec.write(out, value);
            }
        }
        return out.size() <= MAX_PLAIN_BYTES
                ? out.finish()
                : Bytes.concat(Arrays.copyOf(out.array(), MAX_PLAIN_BYTES),
                        Hashing.sha256().hashBytes(out.array(), 0, out.size()).asBytes());
    }

    @Override
    public void close() {
        if (rows != null) {
            rows.close();
        }
    }
}
