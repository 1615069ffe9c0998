package io.nokv.fsmeta.client;

import io.nokv.fsmeta.api.Capability;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.PathRestore;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ResolvedPath;
import io.nokv.fsmeta.api.ResolvedVersion;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.RollbackResult;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotSchedule;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireDifferences;
import io.nokv.fsmeta.grpc.wire.WireDrafts;
import io.nokv.fsmeta.grpc.wire.WirePaths;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.proto.fsmeta.v1.CloneSubtreeRequest;
import io.nokv.proto.fsmeta.v1.CreateFixedSnapshotRequest;
import io.nokv.proto.fsmeta.v1.DiffTreesRequest;
import io.nokv.proto.fsmeta.v1.ListSnapshotsRequest;
import io.nokv.proto.fsmeta.v1.ResolveVersionRequest;
import io.nokv.proto.fsmeta.v1.ResolveVersionResponse;
import io.nokv.proto.fsmeta.v1.RestoreSubtreeRequest;
import io.nokv.proto.fsmeta.v1.RestoreSubtreeResponse;
import io.nokv.proto.fsmeta.v1.RetireSnapshotSubtreeRequest;
import io.nokv.proto.fsmeta.v1.RollbackRequest;
import io.nokv.proto.fsmeta.v1.RollbackResponse;
import io.nokv.proto.fsmeta.v1.SetSnapshotScheduleRequest;
import io.nokv.proto.fsmeta.v1.SnapshotDiffRequest;
import io.nokv.proto.fsmeta.v1.SnapshotSubtreeRequest;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The calls that keep, compare and restore versions of a tree of a {@link NamespaceClient}. */
public sealed interface ClientSnapshots extends Namespace permits NamespaceClient {
    private ClientConnection connection() {
        return ((NamespaceClient) this).connection;
    }

    @Override
    default SnapshotInfo snapshotSubtree(String mount, long rootInode, String label) {
        return snapshotSubtree(mount, rootInode, label, 0);
    }

    @Override
    default SnapshotInfo snapshotSubtree(String mount, long rootInode, String label, long ttlMillis) {
        return WireValues.snapshot(connection().call(Rpc.SNAPSHOT_SUBTREE,
                SnapshotSubtreeRequest.newBuilder().setMount(mount).setRootInode(rootInode).setLabel(label)
                        .setTtlMs(ttlMillis).build()));
    }

    @Override
    default SnapshotInfo ensureSnapshot(String mount, long rootInode, String label, long ttlMillis) {
        return WireValues
                .snapshot(connection().call(Rpc.SNAPSHOT_SUBTREE, SnapshotSubtreeRequest.newBuilder().setMount(mount)
                        .setRootInode(rootInode).setLabel(label).setTtlMs(ttlMillis).setKeepExisting(true).build()));
    }

    @Override
    default SnapshotSchedule scheduleSnapshots(String mount, long rootInode, int hourly, int daily, int weekly) {
        return WireValues.schedule(connection().call(Rpc.SET_SNAPSHOT_SCHEDULE, SetSnapshotScheduleRequest.newBuilder()
                .setMount(mount).setRootInode(rootInode).setHourly(hourly).setDaily(daily).setWeekly(weekly).build()));
    }

    @Override
    default List<SnapshotSchedule> snapshotSchedules(String mount) {
        return connection().call(Rpc.LIST_SNAPSHOT_SCHEDULES, ListSnapshotsRequest.newBuilder().setMount(mount).build())
                .getSchedulesList().stream().map(WireValues::schedule).toList();
    }

    @Override
    default SnapshotInfo createFixedSnapshot(String mount, long rootInode, String label, String message, String author,
            boolean keepExisting) {
        return WireValues.snapshot(connection().call(Rpc.CREATE_FIXED_SNAPSHOT,
                CreateFixedSnapshotRequest.newBuilder().setMount(mount).setRootInode(rootInode).setLabel(label)
                        .setMessage(message).setAuthor(author).setKeepExisting(keepExisting).build()));
    }

    @Override
    default ResolvedVersion resolveVersion(String mount, String name, @Nullable EntryPath path) {
        ResolveVersionRequest.Builder request = ResolveVersionRequest.newBuilder().setMount(mount).setName(name);
        if (path != null) {
            request.setPath(WirePaths.path(path));
        }
        ResolveVersionResponse response = connection().call(Rpc.RESOLVE_VERSION, request.build());
        return new ResolvedVersion(response.getVersion(),
                response.hasSnapshot() ? WireValues.snapshot(response.getSnapshot()) : null);
    }

    @Override
    default ResolvedPath resolvePath(String mount, String name, EntryPath path) {
        ResolveVersionResponse response = connection().call(Rpc.RESOLVE_VERSION, ResolveVersionRequest.newBuilder()
                .setMount(mount).setName(name).setPath(WirePaths.path(path)).setResolvePath(true).build());
        return new ResolvedPath(response.getVersion(),
                response.hasSnapshot() ? WireValues.snapshot(response.getSnapshot()) : null,
                response.getPath().isEmpty()
                        ? path
                        : EntryPath.of(response.getPath().toByteArray()).with(path.symlinks()),
                response.getChildrenList().stream().map(child -> FileName.of(child.toByteArray())).toList());
    }

    @Override
    default SnapshotInfo retireSnapshot(String mount, long rootInode, long readVersion) {
        return retireSnapshot(mount, rootInode, readVersion, false);
    }

    @Override
    default SnapshotInfo retireSnapshot(String mount, long rootInode, long readVersion, boolean force) {
        return WireValues
                .snapshot(connection().call(Rpc.RETIRE_SNAPSHOT_SUBTREE, RetireSnapshotSubtreeRequest.newBuilder()
                        .setMount(mount).setRootInode(rootInode).setReadVersion(readVersion).setForce(force).build()));
    }

    @Override
    default List<SnapshotInfo> snapshots(String mount) {
        return connection().call(Rpc.LIST_SNAPSHOTS, ListSnapshotsRequest.newBuilder().setMount(mount).build())
                .getSnapshotsList()
                .stream().map(WireValues::snapshot).toList();
    }

    /** Returns when the server has found the first differences. The comparison fails if the connection is lost. */
    @Override
    default Rows<Difference> diff(String mount, long directory, long from, long to, LongConsumer progress) {
        return RemoteDifferences.open(connection().streams(), Rpc.SNAPSHOT_DIFF.method(),
                SnapshotDiffRequest.newBuilder().setMount(mount).setDirectory(directory)
                        .setFromVersion(from).setToVersion(to).build(),
                progress);
    }

    @Override
    default Rows<Difference> diffTrees(TreeRef before, TreeRef after, LongConsumer progress) {
        return RemoteDifferences.open(connection().streams(), Rpc.DIFF_TREES.method(), DiffTreesRequest.newBuilder()
                .setBefore(WireDrafts.tree(before)).setAfter(WireDrafts.tree(after)).build(), progress);
    }

    @Override
    default RollbackResult rollback(String mount, long inode, long version, long directory, FileName name,
            LongConsumer progress) {
        RollbackRequest.Builder request = RollbackRequest.newBuilder().setMount(mount).setInode(inode)
                .setVersion(version).setDirectory(directory);
        RollbackResponse last = AnswerReader.last(connection().newCall(Rpc.ROLLBACK), "the rollback",
                (name == null ? request : request.setName(WireValues.name(name))).build(), response -> {
                    if (!response.getDone()) {
                        progress.accept(response.getChanges());
                    }
                });
        return new RollbackResult(last.getCommitVersion(), last.getChanges(), List.copyOf(last.getNotRestoredList()));
    }

    @Override
    default Drafts drafts() {
        return new RemoteDrafts(connection());
    }

    /** If the connection is lost, a restore that has changed anything still runs to its end. */
    @Override
    default RestoreResult restoreSubtree(String mount, long directory, long version, RestoreResult.Missing missing,
            boolean fromItself, LongConsumer progress) {
        RestoreSubtreeResponse last = AnswerReader.last(connection().newCall(Rpc.RESTORE_SUBTREE),
                "the restore", RestoreSubtreeRequest.newBuilder().setMount(mount).setDirectory(directory)
                        .setVersion(version).setMissingFiles(WireDifferences.missing(missing))
                        .setFromItself(fromItself).build(),
                response -> progress.accept(response.getChanges()));
        return new RestoreResult(last.getChanges(), last.getMissing());
    }

    @Override
    default PathRestore.Result restorePath(String mount, PathRestore restore, LongConsumer progress) {
        // An earlier server ignores the fields of a path, and restores the directory by its inode.
        if ((!restore.isInPlace() || restore.isAtomic()) && !capabilities().contains(Capability.PATH_RESTORES)) {
            throw new NamespaceException(Reason.UNSUPPORTED, "this server restores only a directory that is still at"
                    + " its path; upgrade the server, or roll the path back");
        }
        FileName name = restore.name();
        RestoreSubtreeRequest.Builder request = RestoreSubtreeRequest.newBuilder().setMount(mount)
                .setDirectory(restore.directory()).setVersion(restore.version())
                .setMissingFiles(WireDifferences.missing(restore.missing())).setSourceInode(restore.source())
                .setAtomic(restore.isAtomic()).setOrigin(restore.origin()).setFromItself(restore.origin() != 0);
        RestoreSubtreeResponse last = AnswerReader.last(connection().newCall(Rpc.RESTORE_SUBTREE), "the restore",
                (name == null ? request : request.setName(WireValues.name(name))).build(),
                response -> progress.accept(response.getChanges()));
        return new PathRestore.Result(last.getCommitVersion(), last.getChanges(), last.getMissing(),
                List.copyOf(last.getNotRestoredList()));
    }

    /** If the connection is lost, the server deletes the partial copy. */
    @Override
    default long cloneSubtree(String mount, long directory, long version, long toParent, FileName toName,
            LongConsumer progress) {
        return AnswerReader.last(connection().newCall(Rpc.CLONE_SUBTREE), "the copy",
                CloneSubtreeRequest.newBuilder().setMount(mount).setDirectory(directory).setVersion(version)
                        .setToParent(toParent).setToName(WireValues.name(toName)).build(),
                response -> progress.accept(response.getEntries())).getInode();
    }
}
