package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotRetention;
import io.nokv.fsmeta.exec.content.HeldBlobSizes;
import io.nokv.fsmeta.exec.draft.DraftTable;
import io.nokv.fsmeta.exec.draft.SnapshotSpace;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.mount.ViewTable;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.txn.View;
import java.util.List;

/** The {@link SnapshotRetention} of an executor. Thread-safe. */
record ExecutorRetention(NamespaceParts parts, ViewTable.Gate reading,
        ViewTable.Gate changing) implements SnapshotRetention {
    @Override
    public boolean keepsHistory() {
        return reading.pass(() -> SettingsRows.snapshotsKeepHistory(parts.runner.latest()));
    }

    @Override
    public void setKeepsHistory(boolean keeps) {
        changing.pass(() -> parts.snapshots.setKeepsHistory(keeps));
    }

    @Override
    public SnapshotInfo narrow(String mount, long rootInode, long readVersion) {
        return changing.pass(() -> parts.snapshots.narrow(mount, rootInode, readVersion));
    }

    @Override
    public List<Space> estimateSpace(String mount) {
        return reading.pass(() -> SnapshotSpace.estimate(parts.runner, parts.mounts, mount));
    }

    @Override
    public List<Space> measureBlobs(String mount) {
        return reading.pass(() -> {
            View view = parts.runner.latest();
            long number = parts.mounts.number(view, mount);
            return HeldBlobSizes.measure(parts.runner, parts.horizons, number,
                    DraftTable.list(view, new Mounts.Registered(mount, number)));
        });
    }
}
