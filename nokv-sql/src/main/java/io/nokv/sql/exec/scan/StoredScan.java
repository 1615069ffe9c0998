package io.nokv.sql.exec.scan;

import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.Slice;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.AccessPath;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.IndexOrder;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.Pushdown;
import io.nokv.sql.exec.ReadCost;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.StagedFilter;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.exec.bounds.IndexBounds;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.exec.region.FragmentResults;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.limit.RowMemory;
import io.nokv.sql.table.RowCodec;
import io.nokv.sql.table.TableLayout;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A scan of a permanent table in the order of its primary key or of a secondary index. Whole unique keys are looked up in batches. */
public final class StoredScan implements StreamingOperator, TableRead {
    /** The first batch is small, so that a limit above does not pay for many rows. */
    private static final int FIRST_BATCH = 4;
    private static final int MAX_BATCH = 128;
    private static final long BATCH_BYTES = 512 << 10;

    /** The keys of a range are rarely spread evenly, so two threads share it in many parts. */
    private static final int PARTS = 64;
    /**
     * A scan reads so many bytes itself before it runs a fragment in the regions, which would first have to plan the statement. They fit into the first
     * page that a leader sends, if each key has at most {@link #KEY_BYTES}.
     */
    private static final int BYTES_BEFORE_PUSHDOWN = 14 << 10;
    private static final int KEY_BYTES = 24;

    /** A wide row counts as several for the limits on short work. */
    private static final int BYTES_PER_TICK = 4 << 10;

    private final TableDefinition table;
    private final String mount;
    private final StoredTable stored;
    private final long space;

    /** The number of columns that identify one row in the index, or -1. */
    private final int uniqueColumns;
    private final IndexBounds bounds;
    private final TableDefinition.@Nullable Index index;
    private final IndexOrder order;
    private final @Nullable Expr asOf;
    private final RowCodec codec;
    private final boolean withKey;
    private final List<PathRange> rowKeys;

    /**
     * @param wanted the columns that are used; null for all
     * @param index null for the order of the rows' keys
     * @param asOf the time of FOR SYSTEM_TIME AS OF, or null
     * @param rowKeys the keys outside of which the caller wants no row
     */
    public StoredScan(TableDefinition.Relation relation, @Nullable BitSet wanted, TableDefinition.@Nullable Index index,
            IndexBounds bounds, IndexOrder order, @Nullable Expr asOf, List<PathRange> rowKeys) {
        this.rowKeys = rowKeys;
        this.table = relation.table();
        TableDefinition.Stored place = Objects.requireNonNull(table.stored());
        this.mount = place.mount();
        this.stored = place.table();
        this.space = index == null ? place.storage() : table.spaceOf(index);
        this.uniqueColumns = index != null && index.unique() ? index.columns().size() : -1;
        this.bounds = bounds;
        this.index = index;
        this.order = order;
        this.asOf = asOf;
        this.withKey = relation.form() == TableDefinition.Form.NUMBERED;
        this.codec = new RowCodec(table, wanted, withKey ? 1 : 0);
    }

    private TableReader reader(Execution x) {
        NamespaceView view = x.views().tables(asOf, x);
        TableReader reader = x.views().readerOf(view, mount);
        // The definition was looked up a moment earlier, when a time such as now() meant another version.
        if (asOf != null && x.memos().<Set<Long>>stateOf(stored, HashSet::new).add(view.version())
                && !Objects.requireNonNull(table.stored()).isVersionOf(reader.find(table.name()))) {
            throw SqlState.STALE_DEFINITION.failure("table " + table.name()
                    + " was altered or dropped at about the time in AS OF; run the statement again");
        }
        return reader;
    }

    /** Without bounds and a predicate, returns the exact size of the table whatever the limit is. */
    @Override
    public long count(Execution x, long limit) {
        if (bounds.parts().isEmpty() && (index == null || !index.isPartial())) {
            return reader(x).size(stored).rows();
        }
        IndexBounds.Keys keys = bounds.keys(x);
        if (keys.points() == uniqueColumns) {
            return keys.ranges().size();
        }
        long count = 0;
        try (Ranges entries = new Ranges(x, reader(x), keys.ranges(), false)) {
            for (; count <= limit && entries.next(); count++) {
                x.tick();
            }
        }
        return count;
    }

    private boolean isPrimary() {
        return space == stored.rowSpace();
    }

    @Override
    public int rowCost() {
        return isPrimary() ? 1 : 1 + ReadCost.FETCH;
    }

    @Override
    public String label() {
        return index == null || (isPrimary() && bounds.parts().isEmpty()) ? AccessPath.SCAN.label() : index.name();
    }

    @Override
    public Operator without(Set<ByteBuffer> keys) {
        return (StreamingOperator) (x, request) -> rows(x, keys).divisible(request);
    }

    @Override
    public Cursor open(Execution x, ReadRequest request) {
        return rows(x, Set.of()).divisible(request);
    }

    /** Opens the rows that the view of a fragment's part shows. */
    Cursor openPart(Execution x, NamespaceView part) {
        return new Rows(x, new Ranges(x, part.tables(mount), List.of(PathRange.ALL), false), Set.of(), List.of());
    }

    /** Opens the scan without the rows that have certain keys. */
    Rows rows(Execution x, Set<ByteBuffer> skipped) {
        IndexBounds.Keys keys = bounds.keys(x);
        List<PathRange> ranges = isPrimary() && keys.points() != uniqueColumns
                ? PathRange.intersection(keys.ranges(), rowKeys)
                : keys.ranges();
        TableReader reader = reader(x);
        boolean backward = order.startsBackward();
        TableReader.Cursor entries;
        List<PathRange> inKeyOrder = List.of();
        if (!order.isUniform()) {
            entries = new MixedOrderCursor(new IndexEntries(x, reader), ranges, order);
        } else if (keys.points() == uniqueColumns) {
            entries = new Lookups(x, reader, space, new RangeStarts(backward ? ranges.reversed() : ranges), false);
        } else {
            entries = new Ranges(x, reader, ranges, backward);
            // Another thread could take a time that is not over yet for a later version.
            inKeyOrder = isPrimary() && !backward && asOf == null ? ranges : List.of();
        }
        return new Rows(x, isPrimary() ? entries : new Lookups(x, reader, stored.rowSpace(), entries, true), skipped,
                inKeyOrder);
    }

    private SqlFailure damagedIndex() {
        return SqlState.CORRUPTION
                .failure("an index of table " + table.name() + " has an entry without a row; run nokv fsck");
    }

    private final class IndexEntries implements MixedOrderCursor.Entries {
        private final Execution x;
        private final TableReader reader;
        private final TableLayout layout = new TableLayout(table);

        IndexEntries(Execution x, TableReader reader) {
            this.x = x;
            this.reader = reader;
        }

        @Override
        public TableReader.Cursor scan(List<PathRange> ranges, boolean backward) {
            return new Ranges(x, reader, ranges, backward);
        }

        /** Keys cannot be decoded, so this encodes the row's values again. */
        @Override
        public byte[] prefix(TableReader.Cursor entry, int columns) {
            if (columns == 0) {
                return Bytes.EMPTY;
            }
            byte[] row = isPrimary()
                    ? entry.value()
                    : reader.get(stored, stored.rowSpace(), TableLayout.rowKeyOf(entry.key(), entry.value()));
            byte[] prefix = row == null ? null : layout.keyPrefix(Objects.requireNonNull(index), row, columns);
            if (prefix == null || !Bytes.startsWith(entry.key(), prefix)) {
                throw damagedIndex();
            }
            return prefix;
        }
    }

    /** The decoded rows of a cursor over the key space of the rows. */
    final class Rows implements StagedFilter.Source {
        private final Execution x;
        private final TableReader.Cursor entries;
        private final Set<ByteBuffer> skipped;
        private final RowMemory.Slot slot;
        private final List<PathRange> ranges;
        private @Nullable Pushdown pushdown;
        private @Nullable Consumer<List<Operator>> whenLong;
        private final RowCodec.Decoder decoder = codec.new Decoder();
        private final Slice value = new Slice();
        private long count;
        private long bytes;
        private boolean ended;

        /** @param ranges the keys of the scan; empty if no other thread or node can read its rest */
        private Rows(Execution x, TableReader.Cursor entries, Set<ByteBuffer> skipped, List<PathRange> ranges) {
            this.x = x;
            this.entries = entries;
            this.skipped = skipped;
            this.slot = x.rowMemory().newSlot();
            this.ranges = ranges;
        }

        /** Lets the consumer divide the rest of the scan, or run it in the regions, if it proves long. */
        Cursor divisible(ReadRequest request) {
            whenLong = ranges.size() == 1 ? request.parts() : null;
            pushdown = ranges.isEmpty() ? null : request.pushdown();
            return this;
        }

        /** Returns the key of the current row. */
        byte[] key() {
            return entries.key();
        }

        @Override
        public Object @Nullable [] next() {
            return advance() ? completed(codec.newRow()) : null;
        }

        @Override
        public Object @Nullable [] next(StagedFilter filter) {
            Object[] row = null;
            while (advance()) {
                row = row == null ? codec.newRow() : row;
                if (satisfies(filter, row)) {
                    return completed(row);
                }
            }
            return null;
        }

        private boolean satisfies(StagedFilter filter, Object[] row) {
            for (int i = 0; i < filter.conditions().length; i++) {
                for (int field : filter.fields()[i]) {
                    decoder.decode(field, row);
                }
                if (!filter.conditions()[i].holds(row, x)) {
                    return false;
                }
            }
            return true;
        }

        private Object[] completed(Object[] row) {
            decoder.complete(row);
            if (withKey) {
                row[row.length - 1] = entries.key();
            }
            return row;
        }

        /** Moves the decoder to the next stored row. */
        private boolean advance() {
            do {
                ended = ended || !entries.next();
                if (ended) {
                    return false;
                }
            } while (!skipped.isEmpty() && skipped.contains(ByteBuffer.wrap(entries.key())));
            x.tick();
            if ((pushdown != null || whenLong != null) && handsOver(count++)) {
                ended = true;
                return false;
            }
            entries.lendValue(value);
            int length = value.to() - value.from();
            if (length >= BYTES_PER_TICK) {
                x.tick(length / BYTES_PER_TICK);
            }
            bytes += KEY_BYTES + length;
            slot.set(2L * length);
            decoder.start(value.array(), value.from(), value.to());
            return true;
        }

        /** Returns whether the regions or further threads have taken over the scan from the current row on. */
        private boolean handsOver(long rowsRead) {
            if (pushdown != null && (bytes >= BYTES_BEFORE_PUSHDOWN || rowsRead >= x.longScan())) {
                Pushdown offer = pushdown;
                pushdown = null;
                NamespaceView view = x.views().tables(null, x);
                Cursor results = FragmentResults.of(offer.fragment(), x, view, mount,
                        view.rowsInRegions(mount, stored, remainingKeys()));
                if (results != null) {
                    x.cancellation().leaveEventLoop();
                    offer.handOver(results);
                    return true;
                }
            }
            if (whenLong == null || rowsRead < x.longScan()) {
                return false;
            }
            whenLong.accept(parts(reader(x), entries.key(), ranges.getFirst().to()).stream()
                    .map(part -> part(part, skipped)).toList());
            return true;
        }

        /** Returns the keys from the current row on, without the skipped ones. */
        private List<RegionScans.RowKeys> remainingKeys() {
            List<PathRange> between = new ArrayList<>();
            byte[] from = entries.key();
            for (byte[] key : skipped.stream().map(ByteBuffer::array).sorted(Bytes.ORDER).toList()) {
                if (Bytes.ORDER.compare(key, from) > 0) {
                    between.add(new PathRange(from, key));
                }
                from = Bytes.ORDER.compare(key, from) >= 0 ? Bytes.successor(key) : from;
            }
            between.add(new PathRange(from, null));
            return PathRange.intersection(ranges, between).stream()
                    .map(range -> new RegionScans.RowKeys(range.from(), range.to())).toList();
        }

        @Override
        public void close() {
            ended = true;
            slot.set(0);
            entries.close();
        }
    }

    /** Divides the keys from {@code first} on evenly, by the eight bytes that follow the prefix which they all have. */
    private List<PathRange> parts(TableReader reader, byte[] first, byte @Nullable [] end) {
        byte[] last;
        try (TableReader.Cursor backwards = reader.scan(stored, space, first, end, true)) {
            last = backwards.next() ? backwards.key() : first;
        }
        int shared = Math.max(0, Arrays.mismatch(first, last));
        BigInteger low = new BigInteger(1, Arrays.copyOfRange(first, shared, shared + Long.BYTES));
        BigInteger span = new BigInteger(1, Arrays.copyOfRange(last, shared, shared + Long.BYTES)).subtract(low);
        List<PathRange> parts = new ArrayList<>();
        byte[] from = first;
        for (int i = 1; i < PARTS; i++) {
            long position = span.multiply(BigInteger.valueOf(i)).divide(BigInteger.valueOf(PARTS)).add(low).longValue();
            byte[] to = ByteBuffer.allocate(shared + Long.BYTES).put(first, 0, shared).putLong(position).array();
            if (Arrays.compareUnsigned(from, to) < 0 && Arrays.compareUnsigned(to, last) <= 0) {
                parts.add(new PathRange(from, to));
                from = to;
            }
        }
        parts.add(new PathRange(from, end));
        return parts;
    }

    private Operator part(PathRange range, Set<ByteBuffer> skipped) {
        return x -> new Rows(x, new Ranges(x, reader(x), List.of(range), false), skipped, List.of());
    }

    /** The entries of the index in several ranges. */
    private final class Ranges implements TableReader.Cursor {
        private final Execution x;
        private final boolean reverse;
        private final TableReader reader;
        private final List<PathRange> ranges;
        private int opened;
        private TableReader.@Nullable Cursor current;

        Ranges(Execution x, TableReader reader, List<PathRange> ranges, boolean reverse) {
            this.x = x;
            this.reader = reader;
            this.reverse = reverse;
            this.ranges = reverse ? ranges.reversed() : ranges;
        }

        @Override
        public boolean next() {
            while (current == null || !current.next()) {
                close();
                if (opened == ranges.size()) {
                    return false;
                }
                PathRange range = ranges.get(opened++);
                current = reader.scan(stored, space, range.from().length == 0 ? null : range.from(), range.to(),
                        reverse);
                x.views().addReadCost(ReadCost.request(x));
            }
            x.examine(1);
            return true;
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
            }
        }
    }

    /** The first key of each range, without a value. */
    private static final class RangeStarts implements TableReader.Cursor {
        private final List<PathRange> ranges;
        private int position = -1;

        RangeStarts(List<PathRange> ranges) {
            this.ranges = ranges;
        }

        @Override
        public boolean next() {
            return ++position < ranges.size();
        }

        @Override
        public byte[] key() {
            return ranges.get(position).from();
        }

        @Override
        public byte[] value() {
            throw new UnsupportedOperationException("a range has no value");
        }

        @Override
        public void close() {}
    }

    /** The entries of a key space whose keys another cursor supplies. */
    private final class Lookups implements TableReader.Cursor {
        private final Execution x;
        private final TableReader reader;
        private final long inSpace;
        private final TableReader.Cursor source;
        private final boolean ofIndex;
        private final RowMemory.Slot slot;
        private final List<byte[]> keys = new ArrayList<>();
        private List<byte @Nullable []> values = List.of();
        private int position;
        private int batch = order.keys().isEmpty() ? FIRST_BATCH : 1;
        private boolean exhausted;

        /** @param ofIndex whether the source has the entries of an index, whose rows must exist */
        Lookups(Execution x, TableReader reader, long inSpace, TableReader.Cursor source, boolean ofIndex) {
            this.x = x;
            this.reader = reader;
            this.inSpace = inSpace;
            this.source = source;
            this.ofIndex = ofIndex;
            this.slot = x.rowMemory().newSlot();
        }

        @Override
        public boolean next() {
            while (++position < values.size() || fetch()) {
                if (values.get(position) != null) {
                    return true;
                }
                if (ofIndex) {
                    throw damagedIndex();
                }
                x.tick();
            }
            return false;
        }

        private boolean fetch() {
            keys.clear();
            while (!exhausted && keys.size() < batch) {
                exhausted = !source.next();
                if (!exhausted) {
                    keys.add(ofIndex ? TableLayout.rowKeyOf(source.key(), source.value()) : source.key());
                }
            }
            values = switch (keys.size()) {
                case 0 -> List.of();
                case 1 -> Collections.singletonList(reader.get(stored, inSpace, keys.getFirst()));
                default -> {
                    List<byte @Nullable []> adjacent = ofIndex ? AdjacentKeys.read(reader, stored, keys) : null;
                    yield adjacent != null ? adjacent : reader.multiGet(stored, inSpace, keys);
                }
            };
            x.examine(keys.size());
            x.views().addReadCost(
                    keys.isEmpty() ? 0 : ReadCost.request(x) + ReadCost.FETCH * (keys.size() - 1L) - keys.size());
            long bytes = 1;
            for (byte[] value : values) {
                bytes += value == null ? 0 : value.length;
            }
            slot.set(bytes);
            long wanted = !exhausted && batch < MAX_BATCH && isRemote() ? MAX_BATCH : 2L * batch;
            batch = Math.clamp(Math.min(wanted, BATCH_BYTES * batch / bytes), 1, MAX_BATCH);
            position = 0;
            return !values.isEmpty();
        }

        /** Returns whether each batch probably takes a round trip. */
        private boolean isRemote() {
            NamespaceView view = x.views().current();
            return view.hasExternalStore() || (view.hasRegions() && view.hasRemoteRegions(mount));
        }

        @Override
        public byte[] key() {
            return keys.get(position);
        }

        @Override
        public byte[] value() {
            return Objects.requireNonNull(values.get(position));
        }

        @Override
        public void close() {
            slot.set(0);
            source.close();
        }
    }
}
