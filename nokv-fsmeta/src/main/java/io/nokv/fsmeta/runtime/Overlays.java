package io.nokv.fsmeta.runtime;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.memory.BoundedCache;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.history.OverlayRecord;
import io.nokv.fsmeta.record.history.OverlayRecord.Row;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain OverlayRecord overlays} of a store. Their rows never change, and are deleted only after their version has become unreadable. So they are
 * read at the latest version, and cached without invalidation. Thread-safe.
 */
final class Overlays {
    private static final long MAX_PAGE_CACHE_BYTES = 32 << 20;
    private static final long MAX_INDEX_CACHE_BYTES = 8 << 20;
    private static final long MAX_ISSUED_CACHE_BYTES = 64 << 10;
    /** The heap size of a row or a key, without its bytes. */
    private static final int ROW_BYTES = 64;

    private record PageKey(long version, int page) {}

    private final Supplier<View> latest;
    private final BoundedCache<Long, Overlay> indexes = new BoundedCache<>(MAX_INDEX_CACHE_BYTES,
            (_, overlay) -> ROW_BYTES + overlay.lastKeys().stream().mapToLong(key -> ROW_BYTES + key.length).sum());
    private final BoundedCache<PageKey, List<Row>> pages = new BoundedCache<>(MAX_PAGE_CACHE_BYTES, (_, rows) -> rows
            .stream().mapToLong(row -> ROW_BYTES + row.key().length + (row.value() == null ? 0 : row.value().length))
            .sum());
    /** The recent read versions that only look like those of overlays. */
    private final BoundedCache<Long, Boolean> issued = new BoundedCache<>(MAX_ISSUED_CACHE_BYTES,
            (_, _) -> BoundedCache.LONG_BYTES);

    Overlays(Supplier<View> latest) {
        this.latest = latest;
    }

    /** Notes that the store has issued a read version, which therefore has no overlay. Returns the version. */
    Timestamp issued(Timestamp version) {
        if (OverlayRecord.mayHaveOverlay(version.value())) {
            issued.put(version.value(), true);
        }
        return version;
    }

    /** Returns a view with the overlay of its version, if that has one. */
    View over(View stored) {
        Overlay overlay = find(stored.version());
        return overlay == null ? stored : new OverlayView(stored, overlay);
    }

    @Nullable
    Overlay find(long version) {
        if (!OverlayRecord.mayHaveOverlay(version) || issued.get(version) != null) {
            return null;
        }
        Overlay overlay = indexes.get(version);
        byte[] head = overlay != null
                ? null
                : latest.get().get(Keys.overlay(Keys.SYSTEM_MOUNT, version, OverlayRecord.INDEX));
        if (head != null) {
            long mount = OverlayRecord.decode(head).mount();
            overlay = new Overlay(OverlayRecord.decodeIndex(read(mount, version, OverlayRecord.INDEX)),
                    page -> page(mount, version, page));
            indexes.put(version, overlay);
        }
        return overlay;
    }

    private List<Row> page(long mount, long version, int page) {
        PageKey key = new PageKey(version, page);
        List<Row> rows = pages.get(key);
        if (rows == null) {
            rows = OverlayRecord.decodePage(read(mount, version, OverlayRecord.INDEX + 1 + page));
            pages.put(key, rows);
        }
        return rows;
    }

    private byte[] read(long mount, long version, long page) {
        byte[] value = latest.get().get(Keys.overlay(mount, version, page));
        if (value == null) {
            throw new NokvException(FailureCode.VERSION_TOO_OLD,
                    "cannot read version " + version + " of a branch: its label was retired, or its mount was purged");
        }
        return value;
    }
}
