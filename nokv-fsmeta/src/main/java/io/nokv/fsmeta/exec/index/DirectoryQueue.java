package io.nokv.fsmeta.exec.index;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.read.EntryBatch;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.table.ColumnIndexRows;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The directories whose entries in an index on {@code mtime} may be outdated. A change only adds rows with keys of its own, and a refresh deletes only
 * the rows that it has read. They therefore never conflict.
 */
final class DirectoryQueue {
    private static final int ROWS_PER_STEP = 2_048;

    private final ColumnIndexRows index;
    private final byte[] prefix;

    DirectoryQueue(ColumnIndexRows index) {
        this.index = index;
        this.prefix = index.prefix(ColumnIndexRows.Section.QUEUE);
    }

    /** Returns the queued directories, or null if the queue has more than {@code maxRows} rows. */
    @Nullable
    Set<Long> directories(View view, int maxRows) {
        List<byte[]> keys = keys(view, prefix, Bytes.prefixEnd(prefix), maxRows + 1);
        return keys.size() > maxRows ? null : directoriesOf(keys);
    }

    /** Returns the key after the last row, or null if the queue is empty. */
    byte @Nullable [] end(View view) {
        // Forward scans skip runs of deleted rows, so an idle queue is checked that way.
        List<byte[]> first = keys(view, prefix, Bytes.prefixEnd(prefix), 1);
        if (first.isEmpty()) {
            return null;
        }
        try (View.Rows rows = view.scan(first.getFirst(), Bytes.prefixEnd(prefix), true)) {
            return rows.next() ? Bytes.successor(rows.key()) : null;
        }
    }

    /** Refreshes the directories of the next rows before {@code end}, as a {@link MountIndexes.Step}. */
    byte @Nullable [] drain(MountChanges m, byte[] cursor, byte[] end) {
        List<byte[]> keys = keys(m.txn, cursor.length == 0 ? prefix : cursor, end, ROWS_PER_STEP);
        refresh(m, List.copyOf(directoriesOf(keys)));
        keys.forEach(m.txn::delete);
        return keys.size() == ROWS_PER_STEP ? keys.getLast() : null;
    }

    /** Replaces the entries of directories by those for their current state. */
    void refresh(MountChanges m, List<Long> directories) {
        if (directories.isEmpty()) {
            return;
        }
        Map<Long, byte[]> current = new HashMap<>();
        EntryBatch.names(m.reads, directories).forEach(entry -> current.put(entry.inode(), index.ofDirectory(entry)));
        List<byte[]> keys = directories.stream().map(index::directory).toList();
        List<byte[]> stored = m.txn.multiGet(keys);
        for (int i = 0; i < keys.size(); i++) {
            byte[] before = stored.get(i) == null
                    ? null
                    : NamespaceReads.decoded(keys.get(i), stored.get(i), ColumnIndexRows::bodyOf);
            byte[] after = current.get(directories.get(i));
            if (before != null && !Arrays.equals(before, after)) {
                m.txn.delete(before);
            }
            // The row is written even if it is unchanged, so that the refreshes of two leaders conflict.
            if (after == null) {
                m.txn.delete(keys.get(i));
            } else {
                m.txn.put(after, ColumnIndexRows.value(Bytes.EMPTY));
                m.txn.put(keys.get(i), ColumnIndexRows.value(after));
            }
        }
    }

    private Set<Long> directoriesOf(List<byte[]> keys) {
        Set<Long> directories = new TreeSet<>();
        keys.forEach(key -> directories.add(index.directoryOf(key)));
        return directories;
    }

    private static List<byte[]> keys(View view, byte[] from, byte[] to, int limit) {
        List<byte[]> keys = new ArrayList<>();
        try (View.Rows rows = view.scan(from, to, false)) {
            while (keys.size() < limit && rows.next()) {
                keys.add(rows.key());
            }
        }
        return keys;
    }
}
