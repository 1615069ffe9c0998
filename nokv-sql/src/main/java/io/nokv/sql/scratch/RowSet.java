package io.nokv.sql.scratch;

import com.google.common.hash.Hashing;
import io.nokv.base.codec.Bytes;
import io.nokv.base.spill.SpillMap;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A set of rows in bounded memory. Rows are equal if their values have the same types and encodings. Not thread-safe. */
public final class RowSet implements AutoCloseable {
    /** A longer row is represented by its beginning, which keeps neighbours together, and a digest. */
    private static final int MAX_PLAIN_BYTES = 160;

    private final ScratchSpace space;
    private @Nullable SpillMap rows;

    public RowSet(ScratchSpace space) {
        this.space = space;
    }

    /** Returns whether the row is new. */
    public boolean add(@Nullable Object[] row) {
        rows = rows == null ? space.newMap() : rows;
        return rows.put(key(row), Bytes.EMPTY);
    }

    public boolean contains(@Nullable Object[] row) {
        return rows != null && rows.get(key(row)) != null;
    }

    private static byte[] key(@Nullable Object[] row) {
        byte[] encoded = RowCodec.encode(row);
        // Without the length, which comes first and would scatter similar rows.
        byte[] key = Arrays.copyOfRange(encoded, Integer.BYTES,
                Math.min(encoded.length, Integer.BYTES + MAX_PLAIN_BYTES));
        return encoded.length - Integer.BYTES <= MAX_PLAIN_BYTES
                ? key
                : Bytes.concat(key, Hashing.sha256().hashBytes(encoded).asBytes());
    }

    @Override
    public void close() {
        if (rows != null) {
            rows.close();
        }
    }
}
