package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.record.history.OverlayRecord.Row;
import io.nokv.fsmeta.runtime.WriteBuffer.Change;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one overlay, in the form of a transaction's writes. Thread-safe.
 *
 * @param lastKeys has one key for each page
 */
record Overlay(List<byte[]> lastKeys, IntFunction<List<Row>> pages) implements BufferedWrites {
    private static final Comparator<Row> BY_KEY = Comparator.comparing(Row::key, Bytes.ORDER);

    @Override
    public @Nullable Change get(byte[] key) {
        Map.Entry<byte[], Change> next = up(key, true);
        return next != null && Arrays.equals(next.getKey(), key) ? next.getValue() : null;
    }

    @Override
    public Map.@Nullable Entry<byte[], Change> up(byte[] key, boolean inclusive) {
        int page = following(Collections.binarySearch(lastKeys, key, Bytes.ORDER), inclusive);
        if (page == lastKeys.size()) {
            return null;
        }
        List<Row> rows = pages.apply(page);
        return entry(rows.get(following(Collections.binarySearch(rows, new Row(key, null), BY_KEY), inclusive)));
    }

    @Override
    public Map.@Nullable Entry<byte[], Change> down(byte @Nullable [] key) {
        int page = key == null
                ? lastKeys.size()
                : following(Collections.binarySearch(lastKeys, key, Bytes.ORDER), true);
        if (key != null && page < lastKeys.size()) {
            List<Row> rows = pages.apply(page);
            int above = following(Collections.binarySearch(rows, new Row(key, null), BY_KEY), true);
            if (above > 0) {
                return entry(rows.get(above - 1));
            }
        }
        return page == 0 ? null : entry(pages.apply(page - 1).getLast());
    }

    /** Returns the position of the first element above a key, or at it if {@code inclusive}, from the result of a binary search. */
    private static int following(int found, boolean inclusive) {
        return found < 0 ? -found - 1 : inclusive ? found : found + 1;
    }

    private static Map.Entry<byte[], Change> entry(Row row) {
        return Map.entry(row.key(), new Change(true, row.value(), 0, false, false, List.of(), null));
    }

    void forEach(BiConsumer<byte[], byte @Nullable []> consumer) {
        for (int page = 0; page < lastKeys.size(); page++) {
            pages.apply(page).forEach(row -> consumer.accept(row.key(), row.value()));
        }
    }

    @Override
    public int size() {
        int rows = 0;
        for (int page = 0; page < lastKeys.size(); page++) {
            rows += pages.apply(page).size();
        }
        return rows;
    }

    @Override
    public long changeCount() {
        return 0;
    }
}
