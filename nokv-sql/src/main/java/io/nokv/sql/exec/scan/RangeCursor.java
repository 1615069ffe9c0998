package io.nokv.sql.exec.scan;

import io.nokv.base.codec.Slice;
import io.nokv.fsmeta.api.CachedRows;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.ReadCost;
import io.nokv.sql.exec.bounds.PathRange;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The entries of a table's key space in several ranges. A forward scan turns to the column cache once it proves long. Not thread-safe. */
final class RangeCursor implements CachedRows.Cursor {
    private final Execution x;
    private final StoredScan scan;
    private final TableReader reader;
    private final List<PathRange> ranges;
    private final boolean reverse;
    /** Null if the caller needs the stored values. */
    private final @Nullable ScanState state;
    /** Null unless this scans a secondary index forward. */
    private final @Nullable ScanState ofIndex;
    private boolean isAhead;
    private boolean isLong;
    private int opened;
    private TableReader.@Nullable Cursor current;
    /** The same cursor if it reads through the cache. */
    private CachedRows.@Nullable Cursor cached;
    private long storedRows;

    /** @param state null if the cursor must return no cached runs. The caller counts the rows of a run as examined */
    RangeCursor(Execution x, StoredScan scan, TableReader reader, List<PathRange> ranges, boolean reverse,
            @Nullable ScanState state) {
        this.x = x;
        this.scan = scan;
        this.reader = reader;
        this.reverse = reverse;
        this.ranges = reverse ? ranges.reversed() : ranges;
        this.state = reverse || !scan.isPrimary() ? null : state;
        this.ofIndex = reverse || scan.isPrimary() ? null : scan.state(x);
    }

    /** Marks this cursor as one of a batch, whose consumer counts the examined rows. */
    RangeCursor ahead() {
        isAhead = true;
        return this;
    }

    /** Marks this cursor as the continuation of a long scan. */
    RangeCursor continuing() {
        isLong = true;
        if (state != null) {
            state.addCost(state.freeCost);
        }
        return this;
    }

    @Override
    public boolean next() {
        while (true) {
            if (current == null || !current.next()) {
                close();
                if (opened == ranges.size()) {
                    return false;
                }
                open(ranges.get(opened++));
            } else if (turnsToCache(current)) {
                current = cached;
            } else {
                x.examine(isAhead || page() != null ? 0 : 1);
                return true;
            }
        }
    }

    private void open(PathRange range) {
        CachedRows rows = state == null ? null : state.cache(reader);
        cached = rows == null ? null : rows.scan(range.from(), range.to(), isLong);
        if (ofIndex != null) {
            ofIndex.addIndexCost(ReadCost.LOCAL_REQUEST);
            cached = ofIndex.scanIndex(reader, range.from(), range.to());
        }
        current = cached != null
                ? cached
                : reader.scan(scan.stored, scan.space, range.from().length == 0 ? null : range.from(), range.to(),
                        reverse);
        storedRows = 0;
        if (state != null) {
            state.addCost(ReadCost.LOCAL_REQUEST);
        }
        x.views().addReadCost(isAhead ? ReadCost.LOCAL_REQUEST : ReadCost.request(x));
    }

    /** Counts a row of the store. Returns whether {@link #cached} replaces the cursor from this row on. */
    private boolean turnsToCache(TableReader.Cursor stored) {
        if (cached != null) {
            return false;
        }
        if (ofIndex != null && ofIndex.addIndexCost(1)) {
            cached = ofIndex.scanIndex(reader, stored.key(), ranges.get(opened - 1).to());
        } else if (state != null) {
            state.addCost(1);
            CachedRows rows = ++storedRows == state.freeCost ? state.cache(reader) : null;
            cached = rows == null ? null : rows.scan(stored.key(), ranges.get(opened - 1).to(), true);
        }
        if (cached != null) {
            stored.close();
        }
        return cached != null;
    }

    @Override
    public CachedRows.@Nullable Page page() {
        return cached == null ? null : cached.page();
    }

    @Override
    public int from() {
        return Objects.requireNonNull(cached).from();
    }

    @Override
    public int to() {
        return Objects.requireNonNull(cached).to();
    }

    @Override
    public byte[] key() {
        return Objects.requireNonNull(current).key();
    }

    @Override
    public byte[] value() {
        return Objects.requireNonNull(current).value();
    }

    @Override
    public void lendValue(Slice into) {
        Objects.requireNonNull(current).lendValue(into);
    }

    @Override
    public void close() {
        if (current != null) {
            current.close();
            current = null;
            cached = null;
        }
    }
}
