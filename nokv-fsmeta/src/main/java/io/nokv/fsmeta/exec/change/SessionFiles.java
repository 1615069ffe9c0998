package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.exec.mount.Anchors;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.LegacyKeys;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.session.OpenFileRecord;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The index of open files by session. An open file's row is stored with its inode, where only a scan of the whole mount would find it. So it also gets
 * an index row in its <em>anchor</em>: the first group of the same region. Group 0 lists the other anchors. A split moves no index row; closing a file
 * that was opened before the split takes two regions. Thread-safe.
 */
public final class SessionFiles {
    private SessionFiles() {}

    /** Indexes an open file, and returns its anchor. */
    static long add(MountChanges m, long inode, long session) {
        long anchor = m.changes.anchors.of(m.mount, Keys.inode(m.mount, inode));
        m.txn.put(Keys.sessionFile(m.mount, anchor, session, inode), MarkerRecord.encode(RowKind.SESSION_FILE));
        return anchor;
    }

    /** Passes every index row of a mount to {@code each}. */
    public static void forEach(View view, long mount, Consumer<RowKey.SessionFile> each) {
        for (long anchor : Anchors.all(view, mount)) {
            PrefixScan.forEach(view, Keys.kindPrefix(mount, anchor, RowKind.SESSION_FILE),
                    (key, _) -> each.accept((RowKey.SessionFile) RowKey.parse(key)));
        }
    }

    /** Returns the open files of a mount at any version, by inode and session. */
    public static SortedMap<RowKey.OpenFile, OpenFileRecord> all(View view, long mount) {
        SortedMap<RowKey.OpenFile, OpenFileRecord> files = new TreeMap<>(
                Comparator.comparingLong(RowKey.OpenFile::inode).thenComparingLong(RowKey.OpenFile::session));
        BiConsumer<byte[], byte[]> add = (key, value) -> files.put((RowKey.OpenFile) RowKey.parse(key),
                NamespaceReads.decoded(key, value, OpenFileRecord::decode));
        PrefixScan.forEach(view, LegacyKeys.prefix(mount, RowKind.OPEN_FILE), add);
        List<byte[]> keys = new ArrayList<>();
        forEach(view, mount, file -> keys.add(Keys.openFile(mount, file.inode(), file.session())));
        List<byte[]> rows = view.multiGet(keys);
        for (int i = 0; i < keys.size(); i++) {
            if (rows.get(i) != null) {
                add.accept(keys.get(i), rows.get(i));
            }
        }
        return files;
    }
}
