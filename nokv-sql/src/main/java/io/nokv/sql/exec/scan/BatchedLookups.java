package io.nokv.sql.exec.scan;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.CachedRows;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadCost;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.exec.bounds.IndexBounds;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.exec.join.HashJoin.Keys;
import io.nokv.sql.limit.RowMemory;
import io.nokv.sql.table.TableLayout;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The left side of a join that looks up each row in an index of a permanent table. It reads some left rows ahead, sorts their keys, and fetches the first
 * entries and rows of all of them in key order. The join's scan then starts with these. A batch thus takes a few round trips, and visits each block once.
 *
 * @param slot the outer row that the bounds of the scan read
 * @param maxEntries the number of entries that are fetched for one left row
 * @param needsRows whether the join reads the rows, and not only the index
 */
public record BatchedLookups(StoredScan scan, int slot, int maxEntries, boolean needsRows) {
    private static final int MAX_LEFT_ROWS = 256;
    /** With a local store, so many rows are looked up one at a time, so that a limit above pays for no others. Each later batch doubles that number. */
    private static final int UNBATCHED_ROWS = 16;
    private static final long MAX_BYTES = 512 << 10;
    private static final int ENTRY_BYTES = 64;

    /** A stored entry, or a run of cached rows. */
    private static final class Entry {
        byte[] key = Bytes.EMPTY;
        byte @Nullable [] value;
        CachedRows.@Nullable Page page;
        int from;
        int to;

        /** Copies the position of a cursor, and returns the memory that it takes. */
        long set(CachedRows.Cursor cursor) {
            page = cursor.page();
            if (page == null) {
                key = cursor.key();
                value = cursor.value();
                return (long) ENTRY_BYTES + key.length + value.length;
            }
            from = cursor.from();
            to = cursor.to();
            return ENTRY_BYTES;
        }
    }

    /** The first entries of one range of the index. */
    private static final class Lookup {
        final PathRange range;
        final List<Entry> entries = new ArrayList<>(1);
        /** The key from which the range has not been read, or null if it has been read to its end. */
        byte @Nullable [] rest;
        boolean isFetched;

        Lookup(PathRange range) {
            this.range = range;
        }
    }

    /** A left row, and the entries that were fetched for it. */
    final class Found {
        private final Object[] leftRow;
        private @Nullable Lookup lookup;

        private Found(Object[] leftRow) {
            this.leftRow = leftRow;
        }

        @SuppressWarnings("ReferenceEquality") // A row is identified by its instance.
        boolean isFor(Execution x) {
            return x.outer(slot) == leftRow;
        }

        boolean isEmpty() {
            return Objects.requireNonNull(lookup).entries.isEmpty();
        }

        /** Opens the fetched rows, followed by those that {@code rest} opens for the remaining keys. */
        CachedRows.Cursor open(Execution x, Function<PathRange, CachedRows.Cursor> rest) {
            return new Rows(x, Objects.requireNonNull(lookup), rest);
        }
    }

    /** Returns the same rows as {@code left}. */
    public Operator after(Operator left) {
        return (StreamingOperator) (x, request) -> new LeftRows(left.open(x, request.through(this::after)), x);
    }

    private final class LeftRows implements Cursor {
        private final Cursor input;
        private final Execution x;
        private final Deque<Found> ahead = new ArrayDeque<>(1);
        private final RowMemory.Slot memory;
        private long rows;
        private long bytes;
        private boolean ended;
        /** The failure of the input after the rows that were read ahead. */
        private @Nullable RuntimeException failure;

        LeftRows(Cursor input, Execution x) {
            this.input = input;
            this.x = x;
            this.memory = x.rowMemory().newSlot();
        }

        @Override
        public Object @Nullable [] next() {
            if (ahead.isEmpty() && !ended) {
                if (rows < UNBATCHED_ROWS && !scan.isRemote(x)) {
                    rows++;
                    return input.next();
                }
                readAhead();
                fetch();
                memory.set(bytes);
            }
            Found found = ahead.poll();
            if (found == null) {
                if (failure != null) {
                    throw failure;
                }
                return null;
            }
            scan.state(x).found = found.lookup != null && found.lookup.isFetched ? found : null;
            return found.leftRow;
        }

        private void readAhead() {
            long wanted = rows < UNBATCHED_ROWS ? MAX_LEFT_ROWS : Math.min(MAX_LEFT_ROWS, rows);
            rows += wanted;
            bytes = 0;
            try {
                while (!ended && ahead.size() < wanted && bytes < MAX_BYTES / 2) {
                    Object[] row = input.next();
                    ended = row == null;
                    if (row != null) {
                        ahead.add(new Found(row));
                        bytes += MemoryBudget.weight(row);
                    }
                }
            } catch (SqlFailure | ArithmeticException e) {
                if (!SqlErrors.isDataError(e)) {
                    throw e;
                }
                failure = e;
                ended = true;
            }
        }

        private void fetch() {
            if (ahead.size() < 2) {
                return;
            }
            List<Found> sorted = new ArrayList<>(ahead.size());
            boolean areUnique = true;
            for (Found found : ahead) {
                IndexBounds.Keys keys = keysOf(found.leftRow);
                if (keys != null && keys.ranges().size() == 1) {
                    found.lookup = new Lookup(keys.ranges().getFirst());
                    areUnique &= scan.areUnique(keys);
                    sorted.add(found);
                }
            }
            sorted.sort(Comparator.comparing(found -> Objects.requireNonNull(found.lookup).range.from(), Bytes.ORDER));
            List<Lookup> lookups = distinct(sorted);
            TableReader reader = scan.reader(x);
            if (areUnique) {
                fetchKeys(reader, lookups);
            } else {
                fetchRanges(reader, lookups);
            }
            if (needsRows && !scan.isPrimary()) {
                fetchRows(reader, lookups);
            }
        }

        /** Returns null if the bounds fail. The join's scan then reports that. */
        private IndexBounds.@Nullable Keys keysOf(Object[] leftRow) {
            x.tick();
            x.setOuter(slot, leftRow);
            try {
                return scan.keys(x);
            } catch (SqlFailure | ArithmeticException e) {
                if (!SqlErrors.isDataError(e)) {
                    throw e;
                }
                return null;
            }
        }

        /** Returns disjoint lookups. Rows with the same range share one, and a row whose range overlaps another gets none. */
        private static List<Lookup> distinct(List<Found> sorted) {
            List<Lookup> lookups = new ArrayList<>(sorted.size());
            for (Found found : sorted) {
                Lookup own = Objects.requireNonNull(found.lookup);
                PathRange last = lookups.isEmpty() ? null : lookups.getLast().range;
                if (last == null || (last.to() != null && Bytes.ORDER.compare(last.to(), own.range.from()) <= 0)) {
                    lookups.add(own);
                } else if (Arrays.equals(last.from(), own.range.from()) && Arrays.equals(last.to(), own.range.to())) {
                    found.lookup = lookups.getLast();
                }
            }
            return lookups;
        }

        private void fetchKeys(TableReader reader, List<Lookup> lookups) {
            Iterator<Lookup> open = lookups.iterator();
            try (KeyLookups found = new KeyLookups(x, scan, reader,
                    KeyLookups.of(lookups.stream().map(lookup -> lookup.range.from()).iterator()), false,
                    scan.state(x)).ahead()) {
                while (found.next()) {
                    Lookup lookup;
                    do {
                        lookup = open.next();
                        lookup.isFetched = true;
                    } while (!Arrays.equals(lookup.range.from(), found.key()));
                    add(lookup, found);
                    if (bytes >= MAX_BYTES) {
                        return;
                    }
                }
            }
            open.forEachRemaining(lookup -> lookup.isFetched = true);
        }

        private void fetchRanges(TableReader reader, List<Lookup> lookups) {
            if (scan.isRemote(x)) {
                x.views().addReadCost(ReadCost.request(x));
                reader.prefetch(scan.stored, scan.space, lookups.stream()
                        .map(lookup -> new RegionScans.RowKeys(lookup.range.from(), lookup.range.to())).toList());
            }
            for (int i = 0; i < lookups.size() && bytes < MAX_BYTES; i++) {
                Lookup lookup = lookups.get(i);
                lookup.isFetched = true;
                try (RangeCursor entries = new RangeCursor(x, scan, reader, List.of(lookup.range), false,
                        needsRows ? scan.state(x) : null).ahead()) {
                    while (lookup.rest == null && entries.next()) {
                        x.tick();
                        Entry entry = add(lookup, entries);
                        if (lookup.entries.size() == maxEntries || bytes >= MAX_BYTES) {
                            lookup.rest = Bytes
                                    .successor(entry.page == null ? entry.key : entry.page.key(entry.to - 1));
                        }
                    }
                }
            }
        }

        private Entry add(Lookup lookup, CachedRows.Cursor cursor) {
            Entry entry = new Entry();
            bytes += entry.set(cursor);
            lookup.entries.add(entry);
            return entry;
        }

        /** Replaces the entries of an index by their rows. If those exceed the memory, the join fetches them itself. */
        private void fetchRows(TableReader reader, List<Lookup> lookups) {
            List<Entry> entries = new ArrayList<>();
            lookups.forEach(lookup -> entries.addAll(lookup.entries));
            entries.forEach(entry -> entry.key = TableLayout.rowKeyOf(entry.key, Objects.requireNonNull(entry.value)));
            entries.sort(Comparator.comparing(entry -> entry.key, Bytes.ORDER));
            try (KeyLookups found = new KeyLookups(x, scan, reader,
                    KeyLookups.of(entries.stream().map(entry -> entry.key).iterator()), true, scan.state(x)).ahead()) {
                for (int i = 0; found.next(); i++) {
                    bytes += entries.get(i).set(found);
                    if (bytes >= 4 * MAX_BYTES) {
                        lookups.forEach(lookup -> lookup.isFetched = false);
                        return;
                    }
                }
            }
        }

        @Override
        public void close() {
            ended = true;
            failure = null;
            ahead.clear();
            memory.set(0);
            input.close();
        }
    }

    /** The rows of one lookup. */
    private final class Rows implements CachedRows.Cursor {
        private final Execution x;
        private final Lookup lookup;
        private final Function<PathRange, CachedRows.Cursor> opener;
        private int next;
        private Entry current = new Entry();
        private CachedRows.@Nullable Cursor rest;

        Rows(Execution x, Lookup lookup, Function<PathRange, CachedRows.Cursor> opener) {
            this.x = x;
            this.lookup = lookup;
            this.opener = opener;
        }

        @Override
        public boolean next() {
            if (next < lookup.entries.size()) {
                current = lookup.entries.get(next++);
                // The consumer counts the rows of a run.
                x.examine((scan.isPrimary() ? 0 : 1) + (current.page == null ? 1 : 0));
                return true;
            }
            if (rest == null && lookup.rest != null) {
                rest = opener.apply(new PathRange(lookup.rest, lookup.range.to()));
            }
            if (rest == null || !rest.next()) {
                return false;
            }
            current = new Entry();
            current.set(rest);
            return true;
        }

        @Override
        public CachedRows.@Nullable Page page() {
            return current.page;
        }

        @Override
        public int from() {
            return current.from;
        }

        @Override
        public int to() {
            return current.to;
        }

        @Override
        public byte[] key() {
            return current.page == null ? current.key : current.page.key(current.from);
        }

        @Override
        public byte[] value() {
            return Objects.requireNonNull(current.value);
        }

        @Override
        public void close() {
            if (rest != null) {
                rest.close();
            }
        }
    }
}
