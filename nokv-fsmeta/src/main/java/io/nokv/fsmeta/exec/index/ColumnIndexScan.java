package io.nokv.fsmeta.exec.index;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.ColumnIndex;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.EntryBatch;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.settings.MountRecord.Index;
import io.nokv.fsmeta.record.settings.MountRecord.IndexState;
import io.nokv.fsmeta.record.table.ColumnIndexRows;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A scan of an index on columns. It replaces the stored entries of {@linkplain DirectoryQueue queued directories} by current ones. */
public final class ColumnIndexScan implements ColumnIndex.Scan {
    /** With a longer queue, the index is not usable. */
    private static final int MAX_QUEUED = 20_000;

    private final NamespaceReads reads;
    private final ColumnIndexRows index;
    private final ColumnIndex.Query query;
    private final byte[] prefix;
    private final Iterator<XattrValues> ranges;
    private final Set<Long> queued;
    /** The current entries of the queued directories. */
    private final NavigableSet<byte[]> current = new TreeSet<>(Bytes.ORDER);
    private final Deque<byte[]> currentInRange = new ArrayDeque<>();
    private View.@Nullable Rows rows;
    /** The next stored entry in the range. */
    private byte @Nullable [] stored;

    private ColumnIndexScan(NamespaceReads reads, ColumnIndexRows index, ColumnIndex.Query query, Set<Long> queued) {
        this.reads = reads;
        this.index = index;
        this.query = query;
        this.prefix = index.prefix(ColumnIndexRows.Section.ENTRY);
        this.ranges = query.ranges().iterator();
        this.queued = queued;
        EntryBatch.names(reads, List.copyOf(queued)).forEach(entry -> current.add(index.ofDirectory(entry)));
    }

    /** Returns null if the index is not usable at the version that is read. */
    public static ColumnIndex.@Nullable Scan open(Mounts mounts, NamespaceReads reads, ColumnIndex.Query query) {
        Index ready = MountIndexes.sorted(mounts, reads).filter(
                index -> index.isOnColumns() && index.state() == IndexState.READY && index.name().equals(query.index()))
                .findFirst().orElse(null);
        if (ready == null) {
            return null;
        }
        ColumnIndexRows index = new ColumnIndexRows(reads.mount, ready);
        Set<Long> queued = index.queuesDirectories() && query.withDirectories()
                ? new DirectoryQueue(index).directories(reads.view, MAX_QUEUED)
                : Set.of();
        return queued == null ? null : new ColumnIndexScan(reads, index, query, queued);
    }

    @Override
    public List<EntryKey> next(int limit) {
        List<EntryKey> found = new ArrayList<>();
        try {
            for (int read = 0; hasNext() && read < limit && found.size() < limit; read++) {
                if (stored == null || (!currentInRange.isEmpty()
                        && (Bytes.ORDER.compare(currentInRange.getFirst(), stored) < 0) != query.reverse())) {
                    add(index.targetOf(currentInRange.removeFirst()), found);
                } else {
                    ColumnIndexRows.Target target = index.targetOf(stored);
                    if (!Inodes.mayBeDirectory(target.inode())
                            || (query.withDirectories() && !queued.contains(target.inode()))) {
                        add(target, found);
                    }
                    step();
                }
            }
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
        return found;
    }

    private void add(ColumnIndexRows.Target target, List<EntryKey> found) {
        if (target.name() != null) {
            addVisible(new EntryKey(target.parent(), target.name()), found);
        } else {
            reads.linkNames(target.inode(), Integer.MAX_VALUE)
                    .forEach(link -> addVisible(new EntryKey(link.parent(), link.name()), found));
        }
    }

    private void addVisible(EntryKey key, List<EntryKey> found) {
        if (!reads.hides(key.parent())) {
            found.add(key);
        }
    }

    /** Opens ranges until one has an entry. */
    private boolean hasNext() {
        while (stored == null && currentInRange.isEmpty() && ranges.hasNext()) {
            close();
            XattrValues range = ranges.next();
            byte[] from = Bytes.concat(prefix, range.from());
            byte[] to = range.to() == null ? Bytes.prefixEnd(prefix) : Bytes.concat(prefix, range.to());
            NavigableSet<byte[]> inRange = current.subSet(from, true, to, false);
            currentInRange.addAll(query.reverse() ? inRange.descendingSet() : inRange);
            rows = reads.view.scan(from, to, query.reverse());
            step();
        }
        return !isFinished();
    }

    private void step() {
        stored = rows != null && rows.next() ? rows.key() : null;
    }

    @Override
    public boolean isFinished() {
        return stored == null && currentInRange.isEmpty() && !ranges.hasNext();
    }

    @Override
    public void close() {
        if (rows != null) {
            rows.close();
            rows = null;
        }
    }
}
