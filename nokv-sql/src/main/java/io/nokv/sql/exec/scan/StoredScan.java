package io.nokv.sql.exec.scan;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.CachedRows;
import io.nokv.fsmeta.api.NamespaceView;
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
import io.nokv.sql.exec.ReadCost;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.exec.bounds.IndexBounds;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.exec.column.BatchColumn;
import io.nokv.sql.exec.column.PageField;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.table.RowCodec;
import io.nokv.sql.table.TableLayout;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A scan of a permanent table in the order of its primary key or of a secondary index. Whole unique keys are looked up in batches. */
public final class StoredScan implements StreamingOperator, TableRead {
    /** The keys of a range are rarely spread evenly, so two threads share it in many parts. */
    private static final int PARTS = 64;

    private final TableDefinition table;
    final String mount;
    final StoredTable stored;
    final long space;

    /** The number of columns that identify one row in the index, or -1. */
    private final int uniqueColumns;
    private final IndexBounds bounds;
    private final TableDefinition.@Nullable Index index;
    private final IndexOrder order;
    private final @Nullable Expr asOf;
    final RowCodec codec;
    final boolean withKey;
    private final List<@Nullable BatchColumn> batchColumns;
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
        @Nullable
        BatchColumn[] fields = new BatchColumn[codec.newRow().length];
        for (int position : codec.wantedPositions()) {
            fields[position] = PageField.of(codec, position, table.columns().get(position));
        }
        this.batchColumns = Arrays.asList(fields);
    }

    TableReader reader(Execution x) {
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
        try (RangeCursor entries = new RangeCursor(x, this, reader(x), keys.ranges(), false, null)) {
            for (; count <= limit && entries.next(); count++) {
                x.tick();
            }
        }
        return count;
    }

    /** Returns whether the index has an entry within the bounds, which must not be whole unique keys. */
    public boolean hasEntry(Execution x) {
        BatchedLookups.Found found = state(x).takeFound(x);
        if (found == null) {
            return count(x, 0) > 0;
        }
        x.examine(found.isEmpty() ? 0 : 1);
        return !found.isEmpty();
    }

    boolean isPrimary() {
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
        return continuing(x, part.tables(mount), PathRange.ALL, Set.of());
    }

    /** Opens the scan without the rows that have certain keys. */
    ScannedRows rows(Execution x, Set<ByteBuffer> skipped) {
        ScanState state = state(x);
        BatchedLookups.Found found = state.takeFound(x);
        if (found != null) {
            return new ScannedRows(x, this, found.open(x,
                    rest -> rowsOf(new RangeCursor(x, this, reader(x), List.of(rest), false, state), x, state)),
                    skipped,
                    List.of());
        }
        IndexBounds.Keys keys = keys(x);
        List<PathRange> ranges = keys.ranges();
        TableReader reader = reader(x);
        boolean backward = order.startsBackward();
        if (!order.isUniform()) {
            TableReader.Cursor entries = new MixedOrderCursor(new IndexEntries(x, reader), ranges, order);
            return new ScannedRows(x, this, isPrimary() ? entries : fetched(entries, x, state), skipped, List.of());
        }
        CachedRows.Cursor entries = areUnique(keys)
                ? new KeyLookups(x, this, reader, starts(backward ? ranges.reversed() : ranges), false, state)
                : new RangeCursor(x, this, reader, ranges, backward, state);
        // Another thread could take a time that is not over yet for a later version.
        boolean isInKeyOrder = isPrimary() && !areUnique(keys) && !backward && asOf == null;
        return new ScannedRows(x, this, rowsOf(entries, x, state), skipped, isInKeyOrder ? ranges : List.of());
    }

    private static KeyLookups.Keys starts(List<PathRange> ranges) {
        Iterator<PathRange> each = ranges.iterator();
        return () -> each.hasNext() ? each.next().from() : null;
    }

    private CachedRows.Cursor rowsOf(CachedRows.Cursor entries, Execution x, ScanState state) {
        return isPrimary() ? entries : fetched(entries, x, state);
    }

    /** Returns the rows of some entries of a secondary index. */
    private KeyLookups fetched(TableReader.Cursor entries, Execution x, ScanState state) {
        return new KeyLookups(x, this, reader(x), KeyLookups.ofEntries(entries), true, state);
    }

    /** Evaluates the bounds. */
    IndexBounds.Keys keys(Execution x) {
        IndexBounds.Keys keys = bounds.keys(x);
        return isPrimary() && !areUnique(keys)
                ? new IndexBounds.Keys(PathRange.intersection(keys.ranges(), rowKeys), keys.points())
                : keys;
    }

    /** Returns whether each range is the whole key of one entry. */
    boolean areUnique(IndexBounds.Keys keys) {
        return keys.points() == uniqueColumns;
    }

    ScanState state(Execution x) {
        return x.memos().stateOf(this, () -> new ScanState(this, x));
    }

    boolean isOrdered() {
        return !order.keys().isEmpty();
    }

    /** Returns whether each batch probably takes a round trip. */
    boolean isRemote(Execution x) {
        NamespaceView view = x.views().current();
        return view.hasExternalStore() || (view.hasRegions() && view.hasRemoteRegions(mount));
    }

    @Override
    public List<@Nullable BatchColumn> batchColumns() {
        return batchColumns;
    }

    SqlFailure damagedIndex() {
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
            return new RangeCursor(x, StoredScan.this, reader, ranges, backward, null);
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

    /** Divides the keys from {@code first} on evenly, by the eight bytes that follow the prefix which they all have. */
    List<Operator> parts(Execution x, byte[] first, byte @Nullable [] end, Set<ByteBuffer> skipped) {
        byte[] last;
        try (TableReader.Cursor backwards = reader(x).scan(stored, space, first, end, true)) {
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
        return parts.stream().map(range -> part(range, skipped)).toList();
    }

    private Operator part(PathRange range, Set<ByteBuffer> skipped) {
        return x -> continuing(x, reader(x), range, skipped);
    }

    private Cursor continuing(Execution x, TableReader reader, PathRange range, Set<ByteBuffer> skipped) {
        return new ScannedRows(x, this, new RangeCursor(x, this, reader, List.of(range), false, state(x)).continuing(),
                skipped, List.of());
    }
}
