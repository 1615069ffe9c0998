package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.SnapshotInfo;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The directory whose privileges apply to a snapshot. */
final class SnapshotPlace {
    private SnapshotPlace() {}

    /** Returns the snapshot's directory. If that of a fixed snapshot has been deleted, returns the last directory that is now on its path. */
    static long governing(NamespaceView all, SnapshotInfo snapshot) {
        SnapshotInfo.Fixed fixed = snapshot.fixed();
        return fixed == null || exists(all, snapshot) ? snapshot.rootInode() : atPath(all, snapshot.mount(), fixed);
    }

    private static boolean exists(NamespaceView all, SnapshotInfo snapshot) {
        return all.batchGetAttr(snapshot.mount(), List.of(snapshot.rootInode())).getFirst() != null;
    }

    /** Returns the last directory that is now on the path of a fixed snapshot. It follows no symlink, because any writer could create one. */
    static long atPath(NamespaceView all, String mount, SnapshotInfo.Fixed fixed) {
        Deque<FileName> names = new ArrayDeque<>();
        for (EntryPath at = fixed.path(); at.name() != null; at = at.parent()) {
            names.push(at.name());
        }
        long directory = Namespace.ROOT_INODE;
        for (FileName name : names) {
            Entry entry = all.batchLookup(mount, List.of(new EntryKey(directory, name))).getFirst();
            if (entry == null || !entry.attributes().isDirectory()) {
                break;
            }
            directory = entry.inode();
        }
        return directory;
    }
}
