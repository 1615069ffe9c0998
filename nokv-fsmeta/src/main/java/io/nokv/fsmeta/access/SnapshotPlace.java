package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.SnapshotInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/** The directory whose privileges apply to a snapshot. */
final class SnapshotPlace {
    private SnapshotPlace() {}

    /** Returns the snapshot's directory. If that of a fixed snapshot has been deleted, returns the last directory that is now on its path. */
    static long governing(NamespaceView all, SnapshotInfo snapshot) {
        SnapshotInfo.Fixed fixed = snapshot.fixed();
        return fixed == null || exists(all, snapshot) ? snapshot.rootInode() : atPath(all, snapshot.mount(), fixed);
    }

    /** Returns whether a snapshot is listed. A fixed one also is if the user sees the directory that has replaced its own. */
    static boolean isListed(NamespaceView all, SubtreeView part, SnapshotInfo snapshot) {
        SnapshotInfo.Fixed fixed = snapshot.fixed();
        return part.has(snapshot.rootInode()) || (fixed != null && part.lists(atPath(all, part.mount(), fixed)));
    }

    private static boolean exists(NamespaceView all, SnapshotInfo snapshot) {
        return all.batchGetAttr(snapshot.mount(), List.of(snapshot.rootInode())).getFirst() != null;
    }

    /** Returns the last directory that is now on the path of a fixed snapshot. It follows no symlink, because any writer could create one. */
    static long atPath(NamespaceView all, String mount, SnapshotInfo.Fixed fixed) {
        return directoriesOn(all, mount, fixed.path()).getLast();
    }

    /** Returns the root and the directories that a path leads through now, up to its first missing name. */
    private static List<Long> directoriesOn(NamespaceView all, String mount, EntryPath path) {
        List<Long> directories = new ArrayList<>(List.of(Namespace.ROOT_INODE));
        for (EntryPath prefix : prefixes(path)) {
            Entry entry = all.batchLookup(mount, List.of(new EntryKey(directories.getLast(), prefix.name())))
                    .getFirst();
            if (entry == null || !entry.attributes().isDirectory()) {
                break;
            }
            directories.add(entry.inode());
        }
        return directories;
    }

    /** Returns the path up to each of its names, the shortest first. */
    private static List<EntryPath> prefixes(EntryPath path) {
        List<EntryPath> prefixes = new ArrayList<>();
        for (EntryPath at = path; at.name() != null; at = at.parent()) {
            prefixes.add(at);
        }
        return prefixes.reversed();
    }

    /**
     * Returns a snapshot with a path that the user may see. If its recorded path leads through a hidden place, that is the present path of its directory, or
     * else the visible start of the recorded one.
     */
    static SnapshotInfo withVisiblePath(NamespaceView all, SubtreeView part, SnapshotInfo snapshot) {
        SnapshotInfo.Fixed fixed = snapshot.fixed();
        if (fixed == null) {
            return snapshot;
        }
        LongPredicate isKnown = directory -> part.has(directory) || part.isAboveGrant(directory);
        List<EntryPath> prefixes = prefixes(fixed.path());
        List<Long> directories = directoriesOn(all, snapshot.mount(), fixed.path());
        int visible = directories.size() - 1;
        if (part.lists(directories.getLast())) {
            // The mode of a missing directory may have hidden the names below it.
            visible = part.showsWholeTrees() ? prefixes.size() : visible + 1;
        } else {
            while (visible > 0 && !isKnown.test(directories.get(visible))) {
                visible--;
            }
        }
        if (visible >= prefixes.size()) {
            return snapshot;
        }
        EntryPath path = exists(all, snapshot) && isKnown.test(snapshot.rootInode())
                && !part.isInTrash(snapshot.rootInode())
                        ? EntryPath.of(all.pathOf(snapshot.mount(), snapshot.rootInode()))
                        : prefixes.get(visible).parent();
        return new SnapshotInfo(snapshot.mount(), snapshot.rootInode(), snapshot.readVersion(), snapshot.label(),
                snapshot.createdAtMillis(), snapshot.owner(), snapshot.expiresAtMillis(), snapshot.keepsHistory(),
                new SnapshotInfo.Fixed(path, fixed.message(), fixed.author(), fixed.parents(), fixed.shownAt()));
    }
}
