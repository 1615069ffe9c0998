package io.nokv.sql.exec.scan;

import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.CachedRows;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The entries of a secondary index from the column cache, one at a time like stored ones. Their pages have the values as their only column. */
final class CachedEntries implements CachedRows.Cursor {
    /** The id of that column. */
    static final int VALUES = 0;

    private final CachedRows.Cursor runs;
    /** Null at a stored entry. */
    private CachedRows.@Nullable Page page;
    private int row;

    /** The column of a page, and its builder. */
    static final class Values implements CachedRows.Builder, CachedRows.Column {
        private @Nullable ByteWriter added = new ByteWriter();
        private byte[] bytes = {};
        private int[] offsets = new int[64];
        private int count;

        @Override
        public void add(byte[] value, int from, int to) {
            if (++count == offsets.length) {
                offsets = Arrays.copyOf(offsets, 2 * count);
            }
            offsets[count] = Objects.requireNonNull(added).raw(value, from, to - from).size();
        }

        @Override
        public CachedRows.@Nullable Column[] finish() {
            bytes = Objects.requireNonNull(added).toBytes();
            added = null;
            offsets = Arrays.copyOf(offsets, count + 1);
            return new CachedRows.Column[]{this};
        }

        @Override
        public long bytes() {
            return bytes.length + (long) Integer.BYTES * offsets.length;
        }
    }

    CachedEntries(CachedRows.Cursor runs) {
        this.runs = runs;
    }

    @Override
    public boolean next() {
        if (page != null && ++row < runs.to()) {
            return true;
        }
        boolean hasNext = runs.next();
        page = hasNext ? runs.page() : null;
        row = page == null ? 0 : runs.from();
        return hasNext;
    }

    @Override
    public byte[] key() {
        return page == null ? runs.key() : page.key(row);
    }

    @Override
    public byte[] value() {
        if (page == null) {
            return runs.value();
        }
        Values values = (Values) page.column(VALUES);
        return Arrays.copyOfRange(values.bytes, values.offsets[row], values.offsets[row + 1]);
    }

    @Override
    public CachedRows.@Nullable Page page() {
        return null;
    }

    @Override
    public int from() {
        return 0;
    }

    @Override
    public int to() {
        return 0;
    }

    @Override
    public void close() {
        runs.close();
    }
}
