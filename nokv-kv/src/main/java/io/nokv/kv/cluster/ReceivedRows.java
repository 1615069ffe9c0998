package io.nokv.kv.cluster;

import io.nokv.kv.store.StoredRow;
import io.nokv.raft.region.KeyRange;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The last few small rows and pages that one reader has received from leaders. A statement reads a row when it finds it, when it locks it, and when it
 * writes it. A join counts and samples the first rows of a range before it reads them. Thread-safe.
 */
final class ReceivedRows {
    /** The memory budget does not count these rows. */
    private static final int MAX_ROWS = 16;
    private static final int MAX_ROW_BYTES = 1_024;

    private static final int MAX_PAGES = 2;
    private static final int MAX_PAGE_BYTES = 20 << 10;

    private record FirstPage(KeyRange range, RegionReads.Page page) {}

    private final Deque<FirstPage> pages = new ArrayDeque<>(0);
    private final LinkedHashMap<ByteBuffer, Optional<StoredRow>> rows = new LinkedHashMap<>();

    /** Returns the rows of all keys, with null for an absent one. Returns null if a key is not cached. */
    synchronized @Nullable List<StoredRow> get(List<byte[]> keys) {
        if (keys.size() > rows.size()) {
            return null;
        }
        List<StoredRow> found = new ArrayList<>(keys.size());
        for (byte[] key : keys) {
            Optional<StoredRow> row = rows.get(ByteBuffer.wrap(key));
            if (row == null) {
                return null;
            }
            found.add(row.map(ReceivedRows::copy).orElse(null));
        }
        return found;
    }

    synchronized void put(List<byte[]> keys, List<StoredRow> received) {
        for (int i = 0; i < keys.size() && keys.size() <= MAX_ROWS; i++) {
            Optional<StoredRow> row = Optional.ofNullable(received.get(i));
            if (keys.get(i).length + row.map(each -> each.value().length).orElse(0) <= MAX_ROW_BYTES) {
                rows.put(ByteBuffer.wrap(keys.get(i).clone()), row.map(ReceivedRows::copy));
            }
            if (rows.size() > MAX_ROWS) {
                rows.pollFirstEntry();
            }
        }
    }

    /** Returns the first page of a forward scan of exactly this range, or null. The caller must not change its rows. */
    synchronized RegionReads.@Nullable Page firstPage(KeyRange range) {
        return pages.stream().filter(each -> each.range.equals(range)).map(FirstPage::page).findFirst().orElse(null);
    }

    synchronized void putFirstPage(KeyRange range, RegionReads.Page page) {
        if (page.rows().stream().mapToLong(RegionReads.KeyedRow::bytes).sum() <= MAX_PAGE_BYTES) {
            pages.add(new FirstPage(new KeyRange(range.from().clone(), range.to() == null ? null : range.to().clone()),
                    page));
            if (pages.size() > MAX_PAGES) {
                pages.remove();
            }
        }
    }

    private static StoredRow copy(StoredRow row) {
        return new StoredRow(row.value().clone(), row.commitTs());
    }
}
