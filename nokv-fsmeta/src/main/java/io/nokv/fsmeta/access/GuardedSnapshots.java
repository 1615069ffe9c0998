package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LabelResolver;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.PathRestore;
import io.nokv.fsmeta.api.PrivateEntries;
import io.nokv.fsmeta.api.ResolvedPath;
import io.nokv.fsmeta.api.ResolvedVersion;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.RollbackResult;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotSchedule;
import io.nokv.fsmeta.api.TreeRef;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The calls that keep, compare and restore versions of a tree of a {@link GuardedNamespace}. */
interface GuardedSnapshots extends GuardedCalls {
    /** Requires that the whole tree is visible at both versions. */
    @Override
    default Rows<Difference> diff(String mount, long directory, long from, long to, LongConsumer progress) {
        rights().requireWholeTrees("comparing trees");
        return all().diff(mount, directory, guard().requireComparable(mount, directory, from),
                guard().requireComparable(mount, directory, to),
                progress);
    }

    @Override
    default Rows<Difference> diffTrees(TreeRef before, TreeRef after, LongConsumer progress) {
        rights().requireWholeTrees("comparing trees");
        return all().diffTrees(seen(before), seen(after), progress);
    }

    private TreeRef seen(TreeRef tree) {
        return new TreeRef(tree.mount(), tree.directory(),
                guard().requireComparable(tree.mount(), tree.directory(), tree.version()));
    }

    @Override
    default RollbackResult rollback(String mount, long inode, long version, long directory, FileName name,
            LongConsumer progress) {
        return restorePath(mount, PathRestore.rollback(inode, version, directory, name), progress).toRollback();
    }

    @Override
    default PathRestore.Result restorePath(String mount, PathRestore restore, LongConsumer progress) {
        rights().requireWholeTrees("restoring a path");
        long directory = restore.directory();
        FileName name = restore.name();
        long from = guard().requireCopyable(mount, restore.source(), restore.version());
        LongConsumer checked = restore.isAtomic()
                ? guard().whileWritableInOneCommit(mount, directory, progress)
                : guard().whileWritable(mount, directory, progress);
        guard().requireNoPrivateDirectories(mount, restore.source(), from);
        if (name == null) {
            guard().requireNoPrivateDirectories(mount, directory, 0);
        } else if (rights().privateEntries(mount) == PrivateEntries.DIRECTORIES) {
            all().batchLookup(mount, directory, List.of(name), 0).stream().filter(Objects::nonNull)
                    .forEach(target -> guard().requireNoPrivateDirectories(mount, target.inode(), 0));
        }
        PathRestore permitted = new PathRestore(restore.source(), from, directory, name, restore.missing(),
                restore.isAtomic(), origin(mount, restore));
        return guard().change(List.of(mount), () -> all().restorePath(mount, permitted, checked));
    }

    /** Returns the directory whose removed entries the user may take from the trash: the highest one that the user can write, or the requested one. */
    private long origin(String mount, PathRestore restore) {
        Set<Long> writable = rights().changeable(mount);
        if (restore.origin() != 0) {
            guard().requireWrite(mount, restore.origin());
        }
        if (writable == null || restore.origin() != 0) {
            return restore.origin();
        }
        try (NamespaceView view = CallGuard.latest(all())) {
            long origin = restore.directory();
            for (long at = origin, below = 0; at != below;) {
                origin = writable.contains(at) ? at : origin;
                below = at;
                at = all().lookupInode(mount, at, view.version()).parent();
            }
            return origin;
        }
    }

    @Override
    default Drafts drafts() {
        return new GuardedDrafts(all(), rights(), guard());
    }

    @Override
    default SnapshotInfo snapshotSubtree(String mount, long rootInode, String label, long ttlMillis) {
        guard().requireWrite(mount, rootInode);
        return guard().change(List.of(mount), () -> all().snapshotSubtree(mount, rootInode, label, ttlMillis));
    }

    @Override
    default SnapshotInfo ensureSnapshot(String mount, long rootInode, String label, long ttlMillis) {
        guard().requireWrite(mount, rootInode);
        return visible(guard().change(List.of(mount), () -> all().ensureSnapshot(mount, rootInode, label, ttlMillis)));
    }

    @Override
    default SnapshotSchedule scheduleSnapshots(String mount, long rootInode, int hourly, int daily, int weekly) {
        guard().requireSchedule(mount, rootInode);
        return guard().change(List.of(mount), () -> all().scheduleSnapshots(mount, rootInode, hourly, daily, weekly));
    }

    @Override
    default List<SnapshotSchedule> snapshotSchedules(String mount) {
        return guard().read(mount, 0, () -> all().snapshotSchedules(mount),
                part -> all().snapshotSchedules(mount).stream()
                        .filter(one -> part.has(one.rootInode()) || rights().owns(one.owner()))
                        .map(one -> part.has(one.rootInode()) ? one : ofHiddenDirectory(one)).toList());
    }

    /** Shows the owner what the owner has set, and nothing about the directory. */
    private static SnapshotSchedule ofHiddenDirectory(SnapshotSchedule one) {
        return new SnapshotSchedule(one.mount(), one.rootInode(), one.hourly(), one.daily(), one.weekly(), 0,
                "the directory was removed, or the schedule's owner may no longer read it", one.owner());
    }

    @Override
    default SnapshotInfo createFixedSnapshot(String mount, long rootInode, String label, String message, String author,
            boolean keepExisting) {
        guard().requireWrite(mount, rootInode);
        return visible(guard().change(List.of(mount),
                () -> all().createFixedSnapshot(mount, rootInode, label, message, author, keepExisting)));
    }

    /** Also uses the snapshots of the directories above the user's grants, because they contain those directories. */
    @Override
    default ResolvedVersion resolveVersion(String mount, String name, @Nullable EntryPath path) {
        return guard().read(mount, 0, () -> all().resolveVersion(mount, name, path),
                part -> {
                    ResolvedVersion found = new LabelResolver(this, all(), mount)
                            .resolve(usable(part, name, path), name, path);
                    return found.snapshot() == null
                            ? found
                            : new ResolvedVersion(found.version(), part.withVisiblePath(found.snapshot()));
                });
    }

    @Override
    default ResolvedPath resolvePath(String mount, String name, EntryPath path) {
        return guard().read(mount, 0, () -> all().resolvePath(mount, name, path),
                part -> {
                    ResolvedPath found = new LabelResolver(this, all(), mount)
                            .resolvePath(usable(part, name, path), name, path);
                    return found.snapshot() == null
                            ? found
                            : new ResolvedPath(found.version(), part.withVisiblePath(found.snapshot()), found.path(),
                                    found.children());
                });
    }

    private SnapshotInfo visible(SnapshotInfo snapshot) {
        return snapshot.isFixed()
                ? guard().read(snapshot.mount(), 0, () -> snapshot, part -> part.withVisiblePath(snapshot))
                : snapshot;
    }

    private List<SnapshotInfo> usable(SubtreeView part, String name, @Nullable EntryPath path) {
        List<SnapshotInfo> named = part.allSnapshotsNamed(name).stream()
                .filter(one -> one.label().equals(name) || name.endsWith(Long.toString(one.readVersion())))
                .toList();
        List<SnapshotInfo> usable = new ArrayList<>(named.stream().filter(part::shows).toList());
        if (path != null || usable.isEmpty()) {
            named.stream().filter(one -> !part.shows(one) && part.isAboveGrant(one.rootInode()))
                    .map(GuardedSnapshots::withoutMessage).forEach(usable::add);
        }
        return usable;
    }

    private static SnapshotInfo withoutMessage(SnapshotInfo one) {
        SnapshotInfo.Fixed fixed = one.fixed();
        return fixed == null
                ? one
                : new SnapshotInfo(one.mount(), one.rootInode(), one.readVersion(), one.label(), one.createdAtMillis(),
                        one.owner(), 0, false, new SnapshotInfo.Fixed(fixed.path(), "", ""));
    }

    @Override
    default SnapshotInfo retireSnapshot(String mount, long rootInode, long readVersion) {
        return retireSnapshot(mount, rootInode, readVersion, false);
    }

    @Override
    default SnapshotInfo retireSnapshot(String mount, long rootInode, long readVersion, boolean force) {
        rights().requireRead(mount);
        if (!rights().isUnrestricted()) {
            try (NamespaceView view = CallGuard.latest(all())) {
                SnapshotInfo snapshot = view.snapshots(mount).stream()
                        .filter(one -> one.rootInode() == rootInode && one.readVersion() == readVersion).findAny()
                        .orElse(null);
                if (snapshot == null) {
                    guard().requireWrite(mount, rootInode);
                } else {
                    guard().requireRetire(view, snapshot);
                }
            }
        }
        return visible(
                guard().change(List.of(mount), () -> all().retireSnapshot(mount, rootInode, readVersion, force)));
    }

    @Override
    default List<SnapshotInfo> snapshots(String mount) {
        return guard().read(mount, 0, () -> all().snapshots(mount), SubtreeView::snapshots);
    }

    @Override
    default RestoreResult restoreSubtree(String mount, long directory, long version, RestoreResult.Missing missing,
            boolean fromItself, LongConsumer progress) {
        boolean part = rights().requireWrite(mount) != null;
        rights().requireWholeTrees("restoring a tree");
        long from = guard().requireCopyable(mount, directory, version);
        LongConsumer checked = guard().whileWritable(mount, directory, progress);
        guard().requireNoPrivateDirectories(mount, directory, from);
        guard().requireNoPrivateDirectories(mount, directory, 0);
        return guard().change(List.of(mount),
                () -> all().restoreSubtree(mount, directory, from, missing, part || fromItself, checked));
    }

    @Override
    default long cloneSubtree(String mount, long directory, long version, long toParent, FileName toName,
            LongConsumer progress) {
        rights().requireWholeTrees("cloning a tree");
        long from = guard().requireCopyable(mount, directory, version);
        LongConsumer checked = guard().whileWritable(mount, toParent, progress);
        return guard().change(List.of(mount),
                () -> all().cloneSubtree(mount, directory, from, toParent, toName, checked));
    }
}
