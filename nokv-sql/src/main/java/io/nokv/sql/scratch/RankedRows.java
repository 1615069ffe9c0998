package io.nokv.sql.scratch;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.spill.SpillMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Rows in the order of a number that each one is given, in bounded memory. Not thread-safe. */
public final class RankedRows implements AutoCloseable {
    private final ScratchSpace space;
    private @Nullable SpillMap rows;

    public RankedRows(ScratchSpace space) {
        this.space = space;
    }

    /** Adds a row, or replaces the one with the same rank. The rank must not be negative. */
    public void put(long rank, @Nullable Object[] row) {
        rows = rows == null ? space.newMap() : rows;
        rows.put(new ByteWriter(Long.BYTES).u64(rank).finish(), RowCodec.encode(row));
    }

    /** Passes the rows to {@code action} by ascending rank. */
    public void forEach(Consumer<Object[]> action) {
        if (rows != null) {
            rows.entries().forEach(entry -> action.accept(RowCodec.decode(entry.getValue())));
        }
    }

    @Override
    public void close() {
        if (rows != null) {
            rows.close();
        }
    }
}
