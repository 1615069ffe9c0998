package io.nokv.sql.scratch;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.spill.SpillMap;
import io.nokv.base.spill.TemporarySpace;
import io.nokv.sql.expr.ValueCodec;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Rows in the order of a number that each one is given, in bounded memory. Not thread-safe. */
public final class RankedRows implements AutoCloseable {
    private final TemporarySpace space;
    private @Nullable SpillMap rows;

    public RankedRows(TemporarySpace space) {
        this.space = space;
    }

    /** Adds a row, or replaces the one with the same rank. The rank must not be negative. */
    public void put(long rank, @Nullable Object[] row) {
        rows = rows == null ? new SpillMap(space) : rows;
        ByteWriter value = new ByteWriter();
        ValueCodec.writeLocalRow(value, row);
        rows.put(new ByteWriter(Long.BYTES).u64(rank).finish(), value.finish());
    }

    /** Passes the rows to {@code action} by ascending rank. */
    public void forEach(Consumer<Object[]> action) {
        if (rows != null) {
            rows.entries().forEach(entry -> action.accept(ValueCodec.readRow(new ByteReader(entry.getValue()))));
        }
    }

    @Override
    public void close() {
        if (rows != null) {
            rows.close();
        }
    }
}
