package io.nokv.fsmeta.exec.change;

import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.CounterRecord;
import io.nokv.base.memory.MemoryPool;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.settings.MountRecord.IndexState;
import io.nokv.fsmeta.record.table.ColumnIndexRows;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ForwardingView;
import io.nokv.fsmeta.txn.RowRun;
import io.nokv.fsmeta.txn.Spillable;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that maintains the column indexes of one mount. It derives the index rows from each write of a dentry, an inode, a hard link or a
 * directory's state. The indexes are correct after every single write, so the primitives need not know about them. Not thread-safe.
 */
final class IndexingTxn extends ForwardingView implements Txn {
    private static final byte[] EMPTY_ROW = ColumnIndexRows.value(Bytes.EMPTY);

    private final Txn txn;
    private final NamespaceReads reads;
    private final List<ColumnIndexRows> indexes;
    private final byte[] mountPrefix;
    private final long nowNs;
    /** Makes the queue rows of this transaction differ from those of all others. */
    private final long id;

    IndexingTxn(ChangeSet changes, NamespaceReads reads, List<ColumnIndexRows> indexes) {
        this.txn = changes.txn;
        this.reads = reads;
        this.indexes = indexes;
        this.mountPrefix = Keys.mountPrefix(reads.mount);
        this.nowNs = changes.nowNs;
        this.id = changes.shared.ports.entropy().nextLong();
    }

    @Override
    public void put(byte[] key, byte[] value) {
        beforeWrite(key, value, true);
        txn.put(key, value);
    }

    @Override
    public void insert(byte[] key, byte[] value) {
        beforeWrite(key, value, false);
        txn.insert(key, value);
    }

    @Override
    public void write(RowRun run) {
        for (int i = 0; i < run.size(); i++) {
            beforeWrite(run.keys().get(i), run.values().get(i), !run.inserts());
        }
        txn.write(run);
    }

    @Override
    public void delete(byte[] key) {
        beforeWrite(key, null, true);
        txn.delete(key);
    }

    /** Also discards the index entries of a dentry, which this transaction must have inserted. */
    @Override
    public void discard(byte[] key) {
        if (ColumnIndexRows.kindOf(key, mountPrefix) == RowKind.DENTRY) {
            RowKey.Dentry at = (RowKey.Dentry) RowKey.parse(key);
            DentryRecord dentry = decode(key, txn.written(key), value -> DentryRecord.decode(value, at.parent()));
            indexes.stream().map(index -> index.ofDentry(at, dentry)).filter(Objects::nonNull).forEach(txn::discard);
        }
        txn.discard(key);
    }

    @Override
    public boolean isInserted(byte[] key) {
        return txn.isInserted(key);
    }

    @Override
    public void add(byte[] key, List<CounterRecord.Delta> deltas) {
        if (ColumnIndexRows.kindOf(key, mountPrefix) == RowKind.DIRECTORY
                && deltas.stream().anyMatch(delta -> delta.slot() == DirectoryState.MTIME)) {
            stateChanged(key);
        }
        txn.add(key, deltas);
    }

    private void beforeWrite(byte[] key, byte @Nullable [] value, boolean mayExist) {
        switch (ColumnIndexRows.kindOf(key, mountPrefix)) {
            case DENTRY -> dentryChanged(key, mayExist ? txn.get(key) : null, value);
            case INODE -> {
                long inode = ((RowKey.Inode) RowKey.parse(key)).inode();
                if (!Inodes.mayBeDirectory(inode)) {
                    inodeChanged(inode, decode(key, mayExist ? txn.get(key) : null, InodeRecord::decode),
                            decode(key, value, InodeRecord::decode));
                }
            }
            case LINK_NAME -> linkChanged((RowKey.LinkName) RowKey.parse(key), value != null);
            case DIRECTORY -> stateChanged(key);
            case null, default -> {
            }
        }
    }

    private static <T> @Nullable T decode(byte[] key, byte @Nullable [] value, Function<byte[], T> decoder) {
        return value == null ? null : NamespaceReads.decoded(key, value, decoder);
    }

    private void dentryChanged(byte[] key, byte @Nullable [] oldValue, byte @Nullable [] newValue) {
        RowKey.Dentry at = (RowKey.Dentry) RowKey.parse(key);
        DentryRecord before = decode(key, oldValue, value -> DentryRecord.decode(value, at.parent()));
        DentryRecord after = decode(key, newValue, value -> DentryRecord.decode(value, at.parent()));
        for (ColumnIndexRows index : indexes) {
            replace(index, index.ofDentry(at, before), index.ofDentry(at, after));
            enqueue(index, index.queuedInode(before));
            enqueue(index, index.queuedInode(after));
        }
    }

    private void inodeChanged(long inode, @Nullable InodeRecord before, @Nullable InodeRecord after) {
        if (!(before instanceof InodeRecord.Whole) && !(after instanceof InodeRecord.Whole)) {
            return;
        }
        List<RowKey.LinkName> first = null;
        for (ColumnIndexRows index : indexes) {
            replace(index, index.ofInode(inode, before), index.ofInode(inode, after));
            if (index.hasEntryPerLink()) {
                first = first == null ? reads.linkNames(inode, 1) : first;
                // The entries of all names change if that of one does.
                if (first.stream().anyMatch(link -> isBuilding(index)
                        || !Arrays.equals(index.ofLink(link, before), index.ofLink(link, after)))) {
                    reads.linkNames(inode, Integer.MAX_VALUE)
                            .forEach(link -> replace(index, index.ofLink(link, before), index.ofLink(link, after)));
                }
            }
        }
    }

    private void linkChanged(RowKey.LinkName link, boolean exists) {
        NamespaceReads.FoundInode found = reads.inode(link.inode());
        for (ColumnIndexRows index : indexes) {
            byte[] entry = index.ofLink(link, found == null ? null : found.record());
            replace(index, exists ? null : entry, exists ? entry : null);
        }
    }

    private void stateChanged(byte[] key) {
        long directory = Inodes.directory(RowKey.group(key));
        for (ColumnIndexRows index : indexes) {
            if (index.queuesDirectories() && !Inodes.isRoot(directory)) {
                enqueue(index, directory);
            }
        }
    }

    private void replace(ColumnIndexRows index, byte @Nullable [] before, byte @Nullable [] after) {
        boolean same = Arrays.equals(before, after);
        // The deletion is needed even if the entry is not built yet: it makes the build's write of that entry conflict.
        if (before != null && !same) {
            txn.delete(before);
        }
        // The build skips existing entries, so a row that changes constantly cannot starve it.
        if (after != null && (!same || isBuilding(index))) {
            txn.put(after, EMPTY_ROW);
        }
    }

    private static boolean isBuilding(ColumnIndexRows index) {
        return index.index().state() == IndexState.BUILDING;
    }

    private void enqueue(ColumnIndexRows index, long directory) {
        if (directory != 0) {
            txn.put(index.queued(nowNs, id, directory), EMPTY_ROW);
        }
    }

    @Override
    protected View delegate() {
        return txn;
    }

    @Override
    public byte[] uncommitted(int maxBytes) {
        return txn.uncommitted(maxBytes);
    }

    @Override
    public byte[] written(byte[] key) {
        return txn.written(key);
    }

    @Override
    public void putExpiring(byte[] key, byte[] value, long ttlMillis) {
        txn.putExpiring(key, value, ttlMillis);
    }

    @Override
    public void check(byte[] key) {
        txn.check(key);
    }

    @Override
    public void annotate(byte[] annotation, int places) {
        txn.annotate(annotation, places);
    }

    @Override
    public void addsData() {
        txn.addsData();
    }

    @Override
    public void announce(long topic) {
        txn.announce(topic);
    }

    @Override
    public void requireUnchanged(long topic, long version) {
        txn.requireUnchanged(topic, version);
    }

    @Override
    public boolean isReadOnly() {
        return txn.isReadOnly();
    }

    @Override
    public int size() {
        return txn.size();
    }

    @Override
    public int mark() {
        return txn.mark();
    }

    @Override
    public void rollbackTo(int mark) {
        txn.rollbackTo(mark);
    }

    @Override
    public byte[] advanceTo(Txn newer) {
        return txn.advanceTo(newer);
    }

    @Override
    public void reserveMemory(MemoryPool pool, long moreBytes) {
        txn.reserveMemory(pool, moreBytes);
    }

    @Override
    public <T> T memo(Class<T> type, Supplier<T> create) {
        return txn.memo(type, create);
    }

    @Override
    public void releaseMarks() {
        txn.releaseMarks();
    }

    @Override
    public @Nullable Spillable spillable() {
        return txn.spillable();
    }

    @Override
    public List<byte[]> writtenSince(int mark) {
        return txn.writtenSince(mark);
    }

    @Override
    public CommitOutcome commit() {
        return txn.commit();
    }

    @Override
    public void whenOrdered(LongConsumer told) {
        txn.whenOrdered(told);
    }

    @Override
    public void close() {
        txn.close();
    }
}
