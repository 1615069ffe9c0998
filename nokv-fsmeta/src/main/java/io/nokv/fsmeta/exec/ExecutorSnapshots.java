package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LabelResolver;
import io.nokv.fsmeta.api.PathRestore;
import io.nokv.fsmeta.api.ResolvedPath;
import io.nokv.fsmeta.api.ResolvedVersion;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.RollbackResult;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotRetention;
import io.nokv.fsmeta.api.SnapshotSchedule;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.fsmeta.exec.snapshot.SubtreeRestore;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The calls of a {@link NamespaceExecutor} that keep, compare and restore versions of a tree. */
interface ExecutorSnapshots extends ExecutorCalls {
    @Override
    default Rows<Difference> diff(String mount, long directory, long from, long to, LongConsumer progress) {
        return gate().call(() -> new TreeVersions(parts()).diff(mount, directory, from, to, progress));
    }

    @Override
    default Rows<Difference> diffTrees(TreeRef before, TreeRef after, LongConsumer progress) {
        return gate().call(() -> new TreeVersions(parts()).diffTrees(before, after, progress));
    }

    @Override
    default RollbackResult rollback(String mount, long inode, long version, long directory, FileName name,
            LongConsumer progress) {
        return restorePath(mount, PathRestore.rollback(inode, version, directory, name), progress).toRollback();
    }

    @Override
    default PathRestore.Result restorePath(String mount, PathRestore restore, LongConsumer progress) {
        return gate().change(() -> new TreeRestores(parts(), mount, SubtreeRestore.AT_ONCE, progress).byPath(restore));
    }

    @Override
    default Drafts drafts() {
        return new ExecutorDrafts(parts(), gate());
    }

    @Override
    default SnapshotInfo snapshotSubtree(String mount, long rootInode, String label, long ttlMillis) {
        return gate().change(() -> parts().snapshots.publish(mount, rootInode, label, ttlMillis));
    }

    @Override
    default SnapshotInfo ensureSnapshot(String mount, long rootInode, String label, long ttlMillis) {
        return gate().change(() -> parts().snapshots.ensure(mount, rootInode, label, ttlMillis));
    }

    @Override
    default SnapshotSchedule scheduleSnapshots(String mount, long rootInode, int hourly, int daily, int weekly) {
        return gate().change(() -> parts().schedules.set(mount, rootInode, hourly, daily, weekly));
    }

    @Override
    default List<SnapshotSchedule> snapshotSchedules(String mount) {
        return gate().read(mount, 0, parts().schedules::list);
    }

    @Override
    default SnapshotInfo retireSnapshot(String mount, long rootInode, long readVersion) {
        return retireSnapshot(mount, rootInode, readVersion, false);
    }

    @Override
    default SnapshotInfo retireSnapshot(String mount, long rootInode, long readVersion, boolean force) {
        return gate().change(() -> parts().snapshots.retire(mount, rootInode, readVersion, force));
    }

    @Override
    default SnapshotInfo createFixedSnapshot(String mount, long rootInode, String label, String message, String author,
            boolean keepExisting) {
        return gate().change(() -> parts().snapshots.publishFixed(mount, rootInode, label, message,
                author, keepExisting));
    }

    @Override
    default SnapshotRetention retention() {
        return new ExecutorRetention(parts(), gate()::call, gate()::change);
    }

    @Override
    default List<SnapshotInfo> snapshots(String mount) {
        return gate().read(mount, 0, parts().snapshots::list);
    }

    @Override
    default ResolvedVersion resolveVersion(String mount, String name, @Nullable EntryPath path) {
        return new LabelResolver(this, this, mount).resolve(named(mount, name), name, path);
    }

    @Override
    default ResolvedPath resolvePath(String mount, String name, EntryPath path) {
        return new LabelResolver(this, this, mount).resolvePath(named(mount, name), name, path);
    }

    private List<SnapshotInfo> named(String mount, String name) {
        return gate().read(mount, 0, reads -> parts().snapshots.named(reads, name));
    }

    @Override
    default RestoreResult restoreSubtree(String mount, long directory, long version, RestoreResult.Missing missing,
            boolean fromItself, LongConsumer progress) {
        return gate().change(() -> new TreeRestores(parts(), mount, SubtreeRestore.AT_ONCE, progress).byInode(this,
                directory, version, missing, fromItself));
    }

    @Override
    default long cloneSubtree(String mount, long directory, long version, long toParent, FileName toName,
            LongConsumer progress) {
        return gate()
                .change(() -> new TreeVersions(parts()).copy(mount, directory, version, toParent, toName, progress));
    }
}
