package io.nokv.fsmeta.exec.table;

import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.CounterRecord;
import io.nokv.base.error.Invariant;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RowLockRequest.Mode;
import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.api.RowLockRequest.Policy;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.column.ColumnCache;
import io.nokv.fsmeta.exec.lock.TransactionLocks;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.TableKeys;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.record.table.TableCreators;
import io.nokv.fsmeta.record.table.TableSize;
import io.nokv.fsmeta.txn.RunWriter;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The changes of one mount's tables in a client's transaction. Not thread-safe. */
public final class TableChanges extends StoredTableReader implements TableWriter {
    /** One reservation covers the ids of a usual CREATE TABLE with its indexes. */
    private static final int ID_BLOCK = 16;
    /** The memory of the transaction is checked after this many bytes of writes. */
    private static final int CHECK_BYTES = 16 << 10;
    private static final int WRITE_OVERHEAD_BYTES = 200;

    /**
     * The parts of the transaction that tables use.
     *
     * @param limitMemory spills the transaction if it is large
     * @param locks returns the locks of the transaction, after it has reserved the memory for so many more
     */
    public record Context(TxnRunner runner, ChangeSet changes, TableBudget budget, TableCounters counters,
            UnpublishedSpaces unpublished,
            Runnable limitMemory,
            IntFunction<TransactionLocks> locks, Runnable requireOpen, @Nullable ColumnCache cache) {}

    private final Context context;
    private final Txn txn;
    private final String mountName;
    private final TableCatalog catalog;
    /** The key spaces that are reserved for ingestion, with the first version that has their marker. */
    private final Map<Long, Long> reserved = new TreeMap<>();
    private long nextId;
    private long endId;

    public TableChanges(Context context, long mount, String mountName) {
        super(context.runner, context.changes.txn, mount, context.requireOpen, null, context.cache);
        this.context = context;
        this.txn = context.changes.txn;
        this.mountName = mountName;
        this.catalog = new TableCatalog(txn, mount);
    }

    /** Checks that the mount accepts changes, and makes the commit depend on that. */
    private void admit() {
        requireWritablePort();
        context.changes.on(mountName);
    }

    private void requireWritablePort() {
        if (runner.isReadOnly()) {
            throw new NamespaceException(Reason.READ_ONLY,
                    "cannot change a table on this read-only port; connect to the main SQL port of a node");
        }
    }

    /** Changes privileges. A retired mount stays readable, so it accepts revocations. */
    private void changeAccess(boolean onlyRevokes, Runnable action) {
        call(() -> {
            MountRecord settings = Mounts.state(txn, mount, mountName).record();
            if (onlyRevokes && settings.state() == Mount.State.RETIRED) {
                requireWritablePort();
            } else {
                admit();
            }
            action.run();
            limitMemory();
            return null;
        });
    }

    private void change(Runnable action) {
        call(() -> {
            admit();
            action.run();
            limitMemory();
            return null;
        });
    }

    private void limitMemory() {
        context.limitMemory.run();
        context.changes.requireNotTooLarge();
    }

    @Override
    public long newId() {
        return call(() -> {
            if (nextId == endId) {
                admit();
                nextId = context.counters.reserveIds(mount, ID_BLOCK);
                endId = nextId + ID_BLOCK;
            }
            return nextId++;
        });
    }

    @Override
    public StoredTable create(StoredTable table) {
        StoredTable created = table.withVersion(newId());
        change(() -> {
            requireRoomForTable();
            replace(null, created);
        });
        return created;
    }

    private void requireRoomForTable() {
        byte[] prefix = TableKeys.part(mount, TableKeys.BY_ID);
        try (View.Rows rows = txn.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            for (int count = 1; rows.next(); count++) {
                if (count >= StoredTable.MAX_PER_MOUNT) {
                    throw new NamespaceException(Reason.TOO_LARGE,
                            "a mount may have at most " + StoredTable.MAX_PER_MOUNT + " tables");
                }
            }
        }
    }

    private StoredTable current(StoredTable table) {
        StoredTable current = findAgain(table);
        if (current == null) {
            throw changed(table);
        }
        return current;
    }

    @Override
    public StoredTable alter(StoredTable changed) {
        StoredTable old = current(changed);
        StoredTable altered = changed.withVersion(newId()).withAccess(old.owner(), old.grants());
        change(() -> replace(old, altered));
        return altered;
    }

    @Override
    public StoredTable setAccess(StoredTable table, long owner, List<StoredTable.Access> grants) {
        StoredTable old = current(table);
        StoredTable granted = old.withAccess(owner, grants);
        boolean onlyRevokes = owner == old.owner() && grants.stream().allMatch(grant -> old.grants().stream()
                .anyMatch(held -> held.grantee() == grant.grantee() && (grant.privileges() & ~held.privileges()) == 0));
        changeAccess(onlyRevokes, () -> catalog.put(granted, TableCatalog.names(granted)));
        return granted;
    }

    @Override
    public void drop(StoredTable table) {
        StoredTable old = current(table);
        change(() -> replace(old, null));
    }

    /** Writes the rows of a creation, an alteration or a removal. */
    private void replace(@Nullable StoredTable old, @Nullable StoredTable next) {
        List<Long> oldIds = TableCatalog.ids(old);
        Size size = old == null ? new Size(0, List.of()) : size(old);
        long keptBytes = 0;
        if (next != null) {
            catalog.put(next, TableCatalog.names(old));
            List<Long> bytes = new ArrayList<>();
            for (long space : next.spaces()) {
                int position = old == null ? -1 : old.spaces().indexOf(space);
                bytes.add(position < 0 ? 0 : size.bytes().get(position));
            }
            Size kept = new Size(old != null && old.rowSpace() == next.rowSpace() ? size.rows() : 0, bytes);
            keptBytes = kept.totalBytes();
            txn.insert(TableKeys.size(mount, next.id(), next.version()), TableSize.encode(kept));
            next.sequences().stream().filter(id -> !oldIds.contains(id))
                    .forEach(id -> txn.insert(TableKeys.data(mount, id), NumberRecord.encode(RowKind.TABLE_DATA, 0)));
        }
        if (old == null) {
            txn.addsData();
            return;
        }
        // The deletion conflicts with the table's concurrent writers, whichever commits first.
        txn.delete(TableKeys.size(mount, old.id(), old.version()));
        if (next == null) {
            catalog.delete(old);
        }
        List<Long> keptIds = TableCatalog.ids(next);
        for (long id : oldIds) {
            if (!keptIds.contains(id)) {
                txn.put(TableKeys.dropped(mount, id), MarkerRecord.encode(RowKind.TABLE));
                Topic.DROPPED_TABLES.announce(txn, mount);
            }
        }
        context.budget.grow(mount, keptBytes - size.totalBytes());
    }

    @Override
    public void write(StoredTable table, long space, List<Write> writes) {
        if (!writes.isEmpty()) {
            change(() -> apply(table, space, writes));
        }
    }

    @Override
    public boolean reserveForIngestion(StoredTable table, long space) {
        return call(() -> {
            admit();
            // A marker must never name a space that a committed table has, so its id must be from this transaction's block.
            if (runner.rowIngestion() == null || space >= nextId || space < endId - ID_BLOCK) {
                return false;
            }
            reserved.put(space, Long.MAX_VALUE);
            context.unpublished.reserve(mount, space);
            reserved.put(space, runner.readVersion());
            return true;
        });
    }

    @Override
    public void ingest(StoredTable table, long space, Supplier<@Nullable Write> entries) {
        change(() -> {
            Invariant.check(txn.version() >= reserved.getOrDefault(space, Long.MAX_VALUE),
                    "an ingestion reads at a version that has the marker of its key space");
            byte[] prefix = prefix(table, space);
            IngestedEntries keys = new IngestedEntries(prefix, entries, write -> apply(table, space, List.of(write)),
                    (count, bytes) -> account(table, space, count, bytes));
            txn.addsData();
            if (keys.hasNext()) {
                Objects.requireNonNull(runner.rowIngestion()).ingest(txn.version(), Span.ofPrefix(prefix), keys,
                        keys::value);
            }
            txn.delete(TableKeys.dropped(mount, space));
        });
    }

    /** Releases the reserved key spaces, after the transaction has committed or can no longer do so. */
    public void ended() {
        reserved.keySet().forEach(space -> context.unpublished.release(new Mounts.Registered(mountName, mount), space));
        reserved.clear();
    }

    private void apply(StoredTable table, long space, List<Write> writes) {
        byte[] prefix = prefix(table, space);
        long entries = 0;
        long growth = 0;
        long unchecked = 0;
        RunWriter inserts = RunWriter.ofInserts(txn);
        for (Write write : writes) {
            byte[] key = Bytes.concat(prefix, write.key());
            byte[] before = write.before();
            byte[] after = write.after();
            if (before != null || after == null) {
                inserts.flush();
            }
            if (before != null) {
                entries--;
                growth -= write.key().length + before.length;
            }
            if (after == null) {
                txn.delete(key);
            } else {
                requireSize(table, "a key", write.key().length, MAX_KEY_BYTES);
                requireSize(table, "a row", after.length, MAX_VALUE_BYTES);
                entries++;
                growth += write.key().length + after.length;
                unchecked += after.length;
                txn.addsData();
                if (before == null) {
                    inserts.add(key, after);
                } else {
                    txn.put(key, after);
                }
            }
            unchecked += key.length + WRITE_OVERHEAD_BYTES;
            if (unchecked >= CHECK_BYTES) {
                inserts.flush();
                limitMemory();
                unchecked = 0;
            }
        }
        inserts.flush();
        account(table, space, entries, growth);
    }

    private void account(StoredTable table, long space, long entries, long growth) {
        // Even a delta of 0 is needed, because it makes the commit depend on this version of the table.
        txn.add(TableKeys.size(mount, table.id(), table.version()),
                TableSize.added(table.spaces().indexOf(space), entries, growth));
        context.budget.grow(mount, growth);
    }

    private static void requireSize(StoredTable table, String what, int bytes, int limit) {
        if (bytes > limit) {
            throw new NamespaceException(Reason.TOO_LARGE, what + " of table " + table.name() + " takes " + bytes
                    + " bytes; the limit is " + limit + " bytes");
        }
    }

    @Override
    public long[] nextValues(StoredTable table, long sequence, int count) {
        return call(() -> {
            admit();
            byte[] key = sequenceKey(table, sequence);
            if (txn.written(key) == null) {
                return context.counters.next(mount, table, sequence, count);
            }
            // No other transaction sees a sequence that this one has created.
            long first = TableCounters.advance(txn, key, table, count);
            limitMemory();
            return LongStream.range(first, first + count).toArray();
        });
    }

    @Override
    public List<Outcome> lockKeys(StoredTable table, long space, List<byte[]> keys, Mode mode, Policy policy,
            int wanted) {
        return call(() -> context.locks.apply(Math.min(wanted, keys.size())).acquireKeys(mount,
                storedKeys(table, space, keys), mode, policy, wanted));
    }

    @Override
    public Outcome lockTable(StoredTable table, Mode mode, Policy policy) {
        return call(() -> tableLocks(mode).acquireTable(mount, TableKeys.byId(mount, table.id()), mode, policy,
                () -> isOutdated(table, mode)));
    }

    @Override
    public Outcome lockDefinition(StoredTable table, Mode mode, Policy policy) {
        return call(() -> tableLocks(mode).acquireDefinition(mount, TableKeys.byId(mount, table.id()), mode, policy,
                () -> isOutdated(table, Mode.WRITE)));
    }

    private TransactionLocks tableLocks(Mode mode) {
        return context.locks.apply(mode == Mode.WRITE ? 1 : TransactionLocks.TABLE_SHARDS);
    }

    /** Returns whether a table was altered after this transaction's version. In a mode other than WRITE, a write counts too. */
    private boolean isOutdated(StoredTable table, Mode mode) {
        byte[] size = TableKeys.size(mount, table.id(), table.version());
        View latest = runner.latest();
        if (latest.version() <= txn.version() || txn.written(size) != null) {
            return false;
        }
        List<View.Versioned> now = latest.multiGetVersioned(List.of(size, TableKeys.byId(mount, table.id())));
        return now.contains(null)
                || (mode != Mode.WRITE && now.stream().anyMatch(row -> row.version() > txn.version()));
    }

    @Override
    public boolean hasChangedSince(StoredTable table, long version) {
        // A missing row belongs to this transaction's own definition, or to one that a later definition has replaced.
        List<byte[]> keys = List.of(TableKeys.size(mount, table.id(), table.version()),
                TableKeys.byId(mount, table.id()));
        return call(() -> runner.latest().multiGetVersioned(keys).stream()
                .anyMatch(row -> row != null && row.version() > version));
    }

    @Override
    public void requireUnchanged(StoredTable table) {
        change(() -> txn.check(TableKeys.size(mount, table.id(), table.version())));
    }

    @Override
    public void dependOnDefinition(StoredTable table) {
        change(() -> apply(table, table.rowSpace(), List.of()));
    }

    @Override
    public void dependOnGuards(StoredTable table, long space, List<byte[]> keys) {
        change(() -> {
            for (byte[] key : storedKeys(table, space, keys)) {
                // A check would leave no version with which a later deletion could conflict.
                txn.add(key, List.of(CounterRecord.Delta.add(0, 0)));
            }
        });
    }

    @Override
    public List<Outcome> lockGuards(StoredTable table, long space, List<byte[]> keys) {
        return call(() -> context.locks.apply(keys.size()).acquireGuards(mount, storedKeys(table, space, keys)));
    }

    @Override
    public List<Outcome> lockParents(StoredTable table, List<byte[]> keys, List<Map<Long, byte[]>> guards,
            Policy policy, int wanted) {
        return call(() -> context.locks.apply(Math.min(wanted, keys.size())).acquireParents(mount,
                storedKeys(table, table.rowSpace(), keys),
                guards.stream().map(ofRow -> ofRow.entrySet().stream()
                        .map(guard -> storedKeys(table, guard.getKey(), List.of(guard.getValue())).getFirst()).toList())
                        .toList(),
                policy, wanted));
    }

    @Override
    public @Nullable StoredTable findAgain(StoredTable table) {
        return call(() -> sameTable(txn, table));
    }

    @Override
    public void requireFormat(int format, String feature) {
        call(() -> {
            runner.requireFormat(format, feature);
            return null;
        });
    }

    @Override
    public Usage usage() {
        return call(() -> shown(context.budget.usage(mount)));
    }

    @Override
    public void setCreators(List<Long> creators) {
        changeAccess(creators().containsAll(creators), () -> {
            txn.put(TableKeys.part(mount, TableKeys.CREATORS), TableCreators.encode(creators));
        });
    }

    @Override
    public void setLimit(long bytes) {
        change(() -> {
            // The commit writes the limit. Until then, this check marks the transaction as one that writes.
            txn.check(Keys.mount(mount));
            context.budget.setLimit(mount, bytes);
        });
    }

    @Override
    public boolean hasFormat(int format) {
        return call(() -> runner.pendingUpgrade(format) == null);
    }
}
