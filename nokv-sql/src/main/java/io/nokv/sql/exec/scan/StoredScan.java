package io.nokv.sql.exec.scan;

import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.exec.bounds.IndexBounds;
import io.nokv.sql.exec.bounds.PathRange;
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
public final class StoredScan implements StreamingOperator {
    /** The first batch is small, so that a limit above does not pay for many rows. */
    private static final int FIRST_BATCH = 4;
    private static final int MAX_BATCH = 128;
    private static final long BATCH_BYTES = 512 << 10;

    /** The keys of a range are rarely spread evenly, so two threads share it in many parts. */
    private static final int PARTS = 64;

    private final TableDefinition table;
    private final String mount;
    private final StoredTable stored;
    private final long space;

    /** The number of columns that identify one row in the index, or -1. */
    private final int uniqueColumns;
    private final IndexBounds bounds;
    private final boolean reverse;
    private final @Nullable Expr asOf;
    private final RowCodec codec;
    private final boolean withKey;

    /**
     * @param wanted the columns that are used; null for all
     * @param index null for the order of the rows' keys
     * @param asOf the time of FOR SYSTEM_TIME AS OF, or null
     */
    public StoredScan(TableDefinition.Relation relation, @Nullable BitSet wanted, TableDefinition.@Nullable Index index,
            IndexBounds bounds, boolean reverse, @Nullable Expr asOf) {
        this.table = relation.table();
        TableDefinition.Stored place = Objects.requireNonNull(table.stored());
        this.mount = place.mount();
        this.stored = place.table();
        this.space = index == null ? place.storage() : table.spaceOf(index);
        this.uniqueColumns = index != null && index.unique() ? index.columns().size() : -1;
        this.bounds = bounds;
        this.reverse = reverse;
        this.asOf = asOf;
        this.withKey = relation.form() == TableDefinition.Form.NUMBERED;
        this.codec = new RowCodec(table, wanted, withKey ? 1 : 0);
    }

    private TableReader reader(Execution x) {
        NamespaceView view = x.views().tables(asOf, x);
        TableReader reader = view.tables(mount);
        // The definition was looked up a moment earlier, when a time such as now() meant another version.
        if (asOf != null && x.memos().<Set<Long>>stateOf(stored, HashSet::new).add(view.version())
                && !Objects.requireNonNull(table.stored()).isVersionOf(reader.find(table.name()))) {
            throw SqlState.STALE_DEFINITION.failure("table " + table.name()
                    + " was altered or dropped at about the time in AS OF; run the statement again");
        }
        return reader;
    }

    /** Returns the number of rows within the bounds if it is at most {@code limit}, and otherwise the number in the whole table. */
    public long estimateRows(Execution x, long limit) {
        TableReader reader = reader(x);
        if (!bounds.parts().isEmpty()) {
            long count = 0;
            try (Ranges entries = new Ranges(reader, bounds.keys(x).ranges())) {
                for (; count <= limit && entries.next(); count++) {
                    x.tick();
                }
            }
            if (count <= limit) {
                return count;
            }
        }
        return reader.size(stored).rows();
    }

    @Override
    public Cursor open(Execution x, ReadRequest request) {
        IndexBounds.Keys keys = bounds.keys(x);
        List<PathRange> ranges = reverse ? keys.ranges().reversed() : keys.ranges();
        TableReader reader = reader(x);
        boolean arePoints = keys.points() == uniqueColumns;
        boolean isPrimary = space == stored.rowSpace();
        TableReader.Cursor entries = arePoints
                ? new Lookups(x, reader, space, new RangeStarts(ranges), false)
                : new Ranges(reader, ranges);
        if (!isPrimary) {
            return new Rows(x, new Lookups(x, reader, stored.rowSpace(), entries, true), null, null);
        }
        // Another thread could take a time that is not over yet for a later version.
        boolean isDivisible = !arePoints && ranges.size() == 1 && !reverse && asOf == null;
        return new Rows(x, entries, isDivisible ? request.parts() : null, isDivisible ? ranges.getFirst().to() : null);
    }

    /** The decoded rows of a cursor over the key space of the rows. */
    private final class Rows implements Cursor {
        private final Execution x;
        private final TableReader.Cursor entries;
        private final RowMemory.Slot slot;
        private final byte @Nullable [] end;
        private @Nullable Consumer<List<Operator>> whenLong;
        private long count;
        private boolean ended;

        /** @param whenLong receives the rest of a long scan, which ends before the key {@code end} */
        Rows(Execution x, TableReader.Cursor entries, @Nullable Consumer<List<Operator>> whenLong,
                byte @Nullable [] end) {
            this.x = x;
            this.entries = entries;
            this.slot = x.rowMemory().newSlot();
            this.whenLong = whenLong;
            this.end = end;
        }

        @Override
        public Object @Nullable [] next() {
            ended = ended || !entries.next();
            if (ended) {
                return null;
            }
            x.tick();
            byte[] value = entries.value();
            if (whenLong != null && count++ >= x.longScan()) {
                ended = true;
                whenLong.accept(parts(reader(x), entries.key(), end));
                return null;
            }
            slot.set(2L * value.length);
            Object[] row = codec.read(value);
            if (withKey) {
                row[row.length - 1] = entries.key();
            }
            return row;
        }

        @Override
        public void close() {
            ended = true;
            slot.set(0);
            entries.close();
        }
    }

    /** Divides the keys from {@code first} on evenly, by the eight bytes that follow the prefix which they all have. */
    private List<Operator> parts(TableReader reader, byte[] first, byte @Nullable [] end) {
        byte[] last;
        try (TableReader.Cursor backwards = reader.scan(stored, space, first, end, true)) {
            last = backwards.next() ? backwards.key() : first;
        }
        int shared = Math.max(0, Arrays.mismatch(first, last));
        BigInteger low = new BigInteger(1, Arrays.copyOfRange(first, shared, shared + Long.BYTES));
        BigInteger span = new BigInteger(1, Arrays.copyOfRange(last, shared, shared + Long.BYTES)).subtract(low);
        List<Operator> parts = new ArrayList<>();
        byte[] from = first;
        for (int i = 1; i < PARTS; i++) {
            long position = span.multiply(BigInteger.valueOf(i)).divide(BigInteger.valueOf(PARTS)).add(low).longValue();
            byte[] to = ByteBuffer.allocate(shared + Long.BYTES).put(first, 0, shared).putLong(position).array();
            if (Arrays.compareUnsigned(from, to) < 0 && Arrays.compareUnsigned(to, last) <= 0) {
                parts.add(part(new PathRange(from, to)));
                from = to;
            }
        }
        parts.add(part(new PathRange(from, end)));
        return parts;
    }

    private Operator part(PathRange range) {
        return x -> new Rows(x, new Ranges(reader(x), List.of(range)), null, null);
    }

    /** The entries of the index in several ranges. */
    private final class Ranges implements TableReader.Cursor {
        private final TableReader reader;
        private final List<PathRange> ranges;
        private int opened;
        private TableReader.@Nullable Cursor current;

        Ranges(TableReader reader, List<PathRange> ranges) {
            this.reader = reader;
            this.ranges = ranges;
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
            }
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
        private int batch = FIRST_BATCH;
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
                    throw SqlState.CORRUPTION
                            .failure(
                                    "an index of table " + table.name() + " has an entry without a row; run nokv fsck");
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
                default -> reader.multiGet(stored, inSpace, keys);
            };
            long bytes = 1;
            for (byte[] value : values) {
                bytes += value == null ? 0 : value.length;
            }
            slot.set(bytes);
            batch = Math.clamp(Math.min(2L * batch, BATCH_BYTES * batch / bytes), 1, MAX_BATCH);
            position = 0;
            return !values.isEmpty();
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
