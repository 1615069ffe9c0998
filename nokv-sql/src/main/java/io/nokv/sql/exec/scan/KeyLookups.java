package io.nokv.sql.exec.scan;

import io.nokv.fsmeta.api.CachedRows;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.ReadCost;
import io.nokv.sql.limit.RowMemory;
import io.nokv.sql.table.TableLayout;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The entries of a table's key space that have some keys. It reads them in batches, and takes rows from the column cache where it can. Not thread-safe. */
final class KeyLookups implements CachedRows.Cursor {
    /** The first batch is small, so that a limit above does not pay for many rows. */
    private static final int FIRST_BATCH = 4;
    private static final int MAX_BATCH = 128;
    private static final long BATCH_BYTES = 512 << 10;
    private static final CachedRows.Page[] NO_PAGES = {};

    /** A source of keys, which the lookups close. */
    interface Keys {
        /** Returns the next key, or null at the end. */
        byte @Nullable [] next();

        default void close() {}
    }

    private final Execution x;
    private final StoredScan scan;
    private final TableReader reader;
    private final long space;
    private final Keys source;
    private final boolean ofIndex;
    /** Null unless the keys are those of rows. */
    private final @Nullable ScanState state;
    private final RowMemory.Slot slot;
    private final List<byte[]> keys = new ArrayList<>();
    /** The values of the keys that no page has, in their order. */
    private List<byte @Nullable []> values = List.of();
    private int nextValue;
    /** By key, its page or null. The array is empty if the batch has not used the cache. */
    private CachedRows.@Nullable Page[] pages = NO_PAGES;
    private int position;
    private CachedRows.@Nullable Page page;
    private int row;
    private byte @Nullable [] value;
    private int batch;
    private boolean exhausted;
    private boolean isAhead;

    /** @param ofIndex whether the keys come from the entries of an index, so that they are those of existing rows */
    KeyLookups(Execution x, StoredScan scan, TableReader reader, Keys source, boolean ofIndex, ScanState state) {
        this.x = x;
        this.scan = scan;
        this.reader = reader;
        this.space = ofIndex ? scan.stored.rowSpace() : scan.space;
        this.source = source;
        this.ofIndex = ofIndex;
        this.state = ofIndex || scan.isPrimary() ? state : null;
        this.slot = x.rowMemory().newSlot();
        this.batch = scan.isOrdered() ? 1 : FIRST_BATCH;
    }

    /** Returns some keys in their order. */
    static Keys of(Iterator<byte[]> keys) {
        return () -> keys.hasNext() ? keys.next() : null;
    }

    /** Returns the keys of the rows that the entries of an index refer to. */
    static Keys ofEntries(TableReader.Cursor entries) {
        return new Keys() {
            @Override
            public byte @Nullable [] next() {
                return entries.next() ? TableLayout.rowKeyOf(entries.key(), entries.value()) : null;
            }

            @Override
            public void close() {
                entries.close();
            }
        };
    }

    /** Marks this cursor as that of a batch, whose consumer counts the examined rows. */
    KeyLookups ahead() {
        isAhead = true;
        return this;
    }

    @Override
    public boolean next() {
        while (++position < keys.size() || fetch()) {
            page = pages.length == 0 ? null : pages[position];
            row = page == null ? -1 : page.find(keys.get(position));
            value = page == null ? values.get(nextValue++) : null;
            if (row >= 0 || value != null) {
                return true;
            }
            if (ofIndex) {
                throw scan.damagedIndex();
            }
            x.tick();
        }
        return false;
    }

    private boolean fetch() {
        keys.clear();
        while (!exhausted && keys.size() < batch) {
            byte[] key = source.next();
            exhausted = key == null;
            if (key != null) {
                keys.add(key);
            }
        }
        List<byte[]> uncached = findPages();
        values = switch (uncached.size()) {
            case 0 -> List.of();
            case 1 -> Collections.singletonList(reader.get(scan.stored, space, uncached.getFirst()));
            default -> {
                List<byte @Nullable []> adjacent = ofIndex ? AdjacentKeys.read(reader, scan.stored, uncached) : null;
                yield adjacent != null ? adjacent : reader.multiGet(scan.stored, space, uncached);
            }
        };
        x.examine(isAhead ? 0 : keys.size());
        x.views().addReadCost(
                keys.isEmpty() ? 0 : ReadCost.request(x) + ReadCost.FETCH * (keys.size() - 1L) - keys.size());
        long bytes = 1;
        for (byte[] each : values) {
            bytes += each == null ? 0 : each.length;
        }
        slot.set(bytes);
        long wanted = !exhausted && batch < MAX_BATCH && scan.isRemote(x) ? MAX_BATCH : 2L * batch;
        batch = Math.clamp(Math.min(wanted, BATCH_BYTES * batch / bytes), 1, MAX_BATCH);
        position = 0;
        nextValue = 0;
        return !keys.isEmpty();
    }

    /** Finds the page of each key, and returns the keys without one. */
    private List<byte[]> findPages() {
        if (state == null) {
            return keys;
        }
        state.addCost((long) ReadCost.FETCH * keys.size());
        CachedRows cached = state.cache(reader);
        pages = cached == null ? NO_PAGES : new CachedRows.Page[keys.size()];
        if (cached == null) {
            return keys;
        }
        List<byte[]> uncached = new ArrayList<>();
        for (int i = 0; i < pages.length; i++) {
            pages[i] = cached.pageOf(keys.get(i));
            if (pages[i] == null) {
                uncached.add(keys.get(i));
            }
        }
        return uncached;
    }

    @Override
    public CachedRows.@Nullable Page page() {
        return page;
    }

    @Override
    public int from() {
        return row;
    }

    @Override
    public int to() {
        return row + 1;
    }

    @Override
    public byte[] key() {
        return keys.get(position);
    }

    @Override
    public byte[] value() {
        return Objects.requireNonNull(value);
    }

    @Override
    public void close() {
        slot.set(0);
        source.close();
    }
}
