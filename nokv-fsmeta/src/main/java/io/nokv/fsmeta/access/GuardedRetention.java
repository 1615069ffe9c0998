package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotRetention;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The {@link SnapshotRetention} for one user. The history of a snapshot is that of all mounts, so only a superuser may measure or drop it. */
record GuardedRetention(LocalNamespace all, Rights rights) implements SnapshotRetention {
    @Override
    public boolean keepsHistory() {
        rights.requireAdministrator("read the snapshot settings");
        return all.retention().keepsHistory();
    }

    @Override
    public void setKeepsHistory(boolean keeps) {
        rights.requireAdministrator("change the snapshot settings");
        all.retention().setKeepsHistory(keeps);
    }

    @Override
    public SnapshotInfo narrow(String mount, long rootInode, long readVersion) {
        rights.requireRead(mount);
        rights.requireAdministrator("narrow snapshots");
        return all.retention().narrow(mount, rootInode, readVersion);
    }

    @Override
    public List<Space> estimateSpace(String mount) {
        rights.requireRead(mount);
        rights.requireAdministrator("estimate the space of snapshots");
        return all.retention().estimateSpace(mount);
    }

    /** Hides ordinary snapshots from a user who sees only a part of the mount, because they can hold blobs anywhere in it. */
    @Override
    public List<Space> measureBlobs(String mount) {
        if (rights.requireRead(mount) == null) {
            return all.retention().measureBlobs(mount);
        }
        Set<List<Long>> visible = new CallGuard(all, rights)
                .read(mount, 0, () -> all.snapshots(mount), SubtreeView::snapshots).stream()
                .filter(SnapshotInfo::isFixed)
                .map(one -> List.of(one.rootInode(), one.readVersion())).collect(Collectors.toSet());
        return visible.isEmpty()
                ? List.of()
                : all.retention().measureBlobs(mount).stream()
                        .filter(space -> visible.contains(List.of(space.rootInode(), space.readVersion()))).toList();
    }
}
