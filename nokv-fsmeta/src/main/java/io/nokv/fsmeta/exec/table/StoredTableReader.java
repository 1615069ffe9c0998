package io.nokv.fsmeta.exec.table;

import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.KeyValues;
import io.nokv.base.codec.Slice;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.StatementScope;
import io.nokv.fsmeta.api.CachedRows;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.exec.column.CachedTable;
import io.nokv.fsmeta.exec.column.ColumnCache;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.read.RowSamples;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.table.TableCreators;
import io.nokv.fsmeta.record.table.TableRecord;
import io.nokv.fsmeta.record.table.TableSize;
import io.nokv.fsmeta.record.table.TableUsage;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.lsm.Cursor;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The tables of one mount, read from the rows of a view. Safe for one thread at a time. */
public class StoredTableReader implements TableReader {
    private static final int PREFETCH_BYTES = 256 << 10;

    final TxnRunner runner;
    final long mount;
    private View view;
    private final Runnable requireOpen;
    /** The statement for which the view was opened. Null if there is none, and for a transaction, which serves many. */
    private final @Nullable StatementScope statement;
    private final @Nullable ColumnCache cache;

    /** @param requireOpen throws once the view is closed */
    public StoredTableReader(TxnRunner runner, View view, long mount, Runnable requireOpen) {
        this(runner, view, mount, requireOpen, null, null);
    }

    /** Creates the reader of a statement's view, which the statement may use after its scope has ended. */
    public StoredTableReader(TxnRunner runner, View view, long mount, Runnable requireOpen,
            @Nullable StatementScope statement, @Nullable ColumnCache cache) {
        this.cache = cache;
        this.statement = statement;
        this.runner = runner;
        this.view = view;
        this.mount = mount;
        this.requireOpen = requireOpen;
    }

    /** Returns a reader that supports only scans, and therefore needs no other version. */
    @SuppressWarnings("NullAway") // Scans do not use the runner.
    public static TableReader ofScans(View view, long mount, Runnable requireOpen, @Nullable ColumnCache cache) {
        return new StoredTableReader(null, view, mount, requireOpen, null, cache);
    }

    /** Replaces the view by one with the same rows. */
    public final void readThrough(View same) {
        view = same;
    }

    /** Runs {@code action} while the view is open, and translates the failures of the store. */
    final <T extends @Nullable Object> T call(Supplier<T> action) {
        requireOpen.run();
        try {
            return action.get();
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
    }

    static boolean isValidName(String name) {
        return !name.isEmpty() && name.getBytes(StandardCharsets.UTF_8).length <= StoredTable.MAX_NAME_BYTES;
    }

    private static @Nullable TableRecord record(View at, byte[] key) {
        byte[] row = at.get(key);
        return row == null ? null : NamespaceReads.decoded(key, row, TableRecord::decode);
    }

    private @Nullable StoredTable named(View at, String name) {
        return isValidName(name) && record(at, TableKeys.name(mount, name)) instanceof TableRecord.Whole(var table)
                ? table
                : null;
    }

    private @Nullable StoredTable linked(View at, byte[] key) {
        return record(at, key) instanceof TableRecord.Link(String name) ? named(at, name) : null;
    }

    /** Returns the table with the id of {@code table} as {@code at} shows it, or null. */
    final @Nullable StoredTable sameTable(View at, StoredTable table) {
        StoredTable found = named(at, table.name());
        return found != null && found.id() == table.id() ? found : linked(at, TableKeys.byId(mount, table.id()));
    }

    @Override
    public final @Nullable StoredTable find(String name) {
        return call(() -> named(view, name));
    }

    @Override
    public final @Nullable StoredTable findByOtherName(String name) {
        return call(() -> isValidName(name) ? linked(view, TableKeys.name(mount, name)) : null);
    }

    @Override
    public final List<StoredTable> list() {
        return call(() -> {
            List<StoredTable> tables = new ArrayList<>();
            PrefixScan.forEach(view, TableKeys.part(mount, TableKeys.NAME), (key, row) -> {
                if (NamespaceReads.decoded(key, row, TableRecord::decode) instanceof TableRecord.Whole(var table)) {
                    tables.add(table);
                }
            });
            return tables;
        });
    }

    @Override
    public final @Nullable StoredTable latest(StoredTable table) {
        return call(() -> sameTable(newest(TableKeys.byId(mount, table.id())), table));
    }

    @Override
    public final @Nullable StoredTable asOfStatement(StoredTable table) {
        StatementScope running = StatementScope.current();
        return call(() -> sameTable(newest(TableKeys.byId(mount, table.id()), running != null ? running : statement),
                table));
    }

    @Override
    public final List<Long> creators() {
        return call(() -> {
            byte[] key = TableKeys.part(mount, TableKeys.CREATORS);
            byte[] row = newest(key).get(key);
            return row == null ? List.of() : NamespaceReads.decoded(key, row, TableCreators::decode);
        });
    }

    /** Returns the view with the newest state of a key: this transaction if it has written the key, and otherwise the latest version. */
    private View newest(byte[] key) {
        return newest(key, null);
    }

    private View newest(byte[] key, @Nullable StatementScope since) {
        if (view instanceof Txn txn && txn.written(key) != null) {
            return view;
        }
        View latest = runner.latestFor(since);
        return latest.version() >= view.version() ? latest : runner.ordered();
    }

    /** Returns the prefix of the keys of one of the table's key spaces. */
    final byte[] prefix(StoredTable table, long space) {
        if (!table.spaces().contains(space)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "table " + table.name() + " has no key space " + space);
        }
        return TableKeys.data(mount, space);
    }

    /** Returns the key of one of the table's sequences. */
    final byte[] sequenceKey(StoredTable table, long sequence) {
        if (!table.sequences().contains(sequence)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "table " + table.name() + " has no sequence " + sequence);
        }
        return TableKeys.data(mount, sequence);
    }

    /** Returns the stored keys of a range in the key space that has a prefix. */
    public static Span span(byte[] prefix, RegionScans.RowKeys range) {
        return new Span(Bytes.concat(prefix, range.from()),
                range.to() == null ? Bytes.prefixEnd(prefix) : Bytes.concat(prefix, range.to()));
    }

    final List<byte[]> storedKeys(StoredTable table, long space, List<byte[]> keys) {
        byte[] prefix = prefix(table, space);
        List<byte[]> stored = new ArrayList<>(keys.size());
        keys.forEach(key -> stored.add(Bytes.concat(prefix, key)));
        return stored;
    }

    @Override
    public final byte @Nullable [] get(StoredTable table, long space, byte[] key) {
        return call(() -> view.get(Bytes.concat(prefix(table, space), key)));
    }

    @Override
    public final List<byte @Nullable []> multiGet(StoredTable table, long space, List<byte[]> keys) {
        return call(() -> view.multiGet(storedKeys(table, space, keys)));
    }

    @Override
    public final Cursor scan(StoredTable table, long space, byte @Nullable [] from, byte @Nullable [] to,
            boolean reverse) {
        return call(() -> {
            byte[] prefix = prefix(table, space);
            byte[] start = from == null ? prefix : Bytes.concat(prefix, from);
            byte[] end = to == null ? Bytes.prefixEnd(prefix) : Bytes.concat(prefix, to);
            return new Scan(view.scan(start, Bytes.ORDER.compare(start, end) < 0 ? end : start, reverse), prefix);
        });
    }

    @Override
    public final @Nullable CachedRows cachedRows(StoredTable table, int[] columnIds,
            Function<int[], CachedRows.Builder> builders) {
        return cachedEntries(table, table.rowSpace(), columnIds, builders);
    }

    @Override
    public final @Nullable CachedRows cachedEntries(StoredTable table, long space, int[] columnIds,
            Function<int[], CachedRows.Builder> builders) {
        byte[] prefix = prefix(table, space);
        return cache == null
                ? null
                : new CachedTable(cache, new CachedTable.Source(view, prefix,
                        span -> new Scan(view.scan(span.from(), span.to(), false), prefix), requireOpen), columnIds,
                        builders);
    }

    @Override
    public final void prefetch(StoredTable table, long space, List<RegionScans.RowKeys> ranges) {
        RemoteReads remote = view.remote();
        if (remote != null) {
            byte[] prefix = prefix(table, space);
            call(() -> {
                remote.prefetch(ranges.stream().map(range -> span(prefix, range)).toList(), PREFETCH_BYTES);
                return null;
            });
        }
    }

    @Override
    public final List<byte[]> sampleKeys(StoredTable table, int count) {
        return call(() -> {
            byte[] prefix = prefix(table, table.rowSpace());
            return RowSamples.existing(runner, view, Span.ofPrefix(prefix), count, _ -> true).stream()
                    .map(key -> Arrays.copyOfRange(key, prefix.length, key.length)).toList();
        });
    }

    @Override
    public final Size size(StoredTable table) {
        return call(() -> {
            byte[] key = TableKeys.size(mount, table.id(), table.version());
            byte[] row = view.get(key);
            if (row == null) {
                throw changed(table);
            }
            return NamespaceReads.decoded(key, row, value -> TableSize.decode(value, table.spaces().size()));
        });
    }

    @Override
    public final long reservedValues(StoredTable table, long sequence) {
        return call(() -> {
            byte[] row = view.get(sequenceKey(table, sequence));
            if (row == null) {
                throw changed(table);
            }
            return NumberRecord.decode(row, RowKind.TABLE_DATA);
        });
    }

    @Override
    public final long latestReservedValues(StoredTable table, long sequence) {
        byte[] key = sequenceKey(table, sequence);
        byte[] row = call(() -> newest(key).get(key));
        return row == null ? reservedValues(table, sequence) : NumberRecord.decode(row, RowKind.TABLE_DATA);
    }

    static NamespaceException changed(StoredTable table) {
        return new NamespaceException(Reason.CONFLICT,
                "conflict with a concurrent change or removal of table " + table.name());
    }

    @Override
    public Usage usage() {
        return call(() -> shown(usageAt(view, mount)));
    }

    static Usage shown(TableUsage usage) {
        return new Usage(usage.used(), usage.limit() == TableUsage.UNLIMITED ? 0 : usage.limit());
    }

    static TableUsage usageAt(View at, long mount) {
        byte[] key = TableKeys.part(mount, TableKeys.USAGE);
        byte[] row = at.get(key);
        return row == null ? TableUsage.EMPTY : NamespaceReads.decoded(key, row, TableUsage::decode);
    }

    /** A scan that takes its rows from the store in batches once it proves long. */
    private final class Scan implements Cursor {
        private static final int BATCH_ROWS = 64;

        private final View.Rows rows;
        private final byte[] prefix;
        private @Nullable KeyValues batch;
        /** The single rows until the next batch, and their number after an empty one. Keys with a zero byte never come in batches. */
        private int singleRows = BATCH_ROWS;
        private int backoff = 1;

        /** Whether the current row is that of {@link #rows}, and otherwise its position in the batch. */
        private boolean isOnRow;
        private int position;

        Scan(View.Rows rows, byte[] prefix) {
            this.rows = rows;
            this.prefix = prefix;
        }

        @Override
        public boolean next() {
            requireOpen.run();
            try {
                if (isOnRow && --singleRows <= 0) {
                    batch = batch == null ? new KeyValues(BATCH_ROWS) : batch;
                    batch.clear(BATCH_ROWS);
                    rows.take(prefix, batch);
                    backoff = batch.count() > 0 ? 1 : Math.min(2 * backoff, BATCH_ROWS);
                    singleRows = backoff;
                    isOnRow = false;
                    position = -1;
                }
                if (batch != null && ++position < batch.count()) {
                    return true;
                }
                isOnRow = rows.next();
                return isOnRow;
            } catch (NokvException e) {
                throw NamespaceException.of(e);
            }
        }

        @Override
        public byte[] key() {
            if (!isOnRow && batch != null) {
                return Arrays.copyOfRange(batch.keys(), batch.keyFrom()[position], batch.keyTo()[position]);
            }
            byte[] key = rows.key();
            return Arrays.copyOfRange(key, prefix.length, key.length);
        }

        @Override
        public byte[] value() {
            if (!isOnRow && batch != null) {
                return Arrays.copyOfRange(batch.values(), batch.valueFrom()[position], batch.valueTo()[position]);
            }
            try {
                return rows.value();
            } catch (NokvException e) {
                throw NamespaceException.of(e);
            }
        }

        @Override
        public void lendValue(Slice into) {
            if (!isOnRow && batch != null) {
                into.set(batch.values(), batch.valueFrom()[position], batch.valueTo()[position]);
                return;
            }
            try {
                rows.lendValue(into);
            } catch (NokvException e) {
                throw NamespaceException.of(e);
            }
        }

        @Override
        public void close() {
            batch = null;
            rows.close();
        }
    }
}
