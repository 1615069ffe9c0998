package io.nokv.fsmeta.exec.draft;

import io.nokv.fsmeta.api.SnapshotRetention.Space;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.history.SnapshotRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The estimate of the space that snapshots and the bases of drafts hold. Those of all mounts share it, because each keeps its version of all mounts. */
public final class SnapshotSpace {
    private SnapshotSpace() {}

    /** Returns the estimates for the snapshots and drafts of one mount, by root and version. */
    public static List<Space> estimate(TxnRunner runner, Mounts mounts, String name) {
        View view = runner.latest();
        long mount = mounts.number(view, name);
        List<RowKey.Snapshot> exact = new ArrayList<>();
        List<RowKey.Snapshot> withHistory = new ArrayList<>();
        for (Mounts.Registered each : mounts.own(view)) {
            SortedMap<RowKey.Snapshot, SnapshotRecord> snapshots = SettingsRows.snapshots(view, each.mount());
            snapshots.forEach((key, record) -> (record.keepsHistory() ? withHistory : exact).add(key));
            // A base that is also a snapshot of the draft counts once.
            DraftTable.list(view, each).stream()
                    .map(draft -> new RowKey.Snapshot(each.mount(), draft.inode(), draft.baseVersion()))
                    .filter(base -> !snapshots.containsKey(base)).forEach(exact::add);
        }
        exact.sort(Comparator.comparingLong(RowKey.Snapshot::version));
        withHistory.sort(Comparator.comparingLong(RowKey.Snapshot::version));
        List<RowKey.Snapshot> all = Stream.concat(exact.stream(), withHistory.stream()).toList();
        if (all.stream().noneMatch(snapshot -> snapshot.mount() == mount)) {
            return List.of();
        }
        List<Long> bytes = runner.history().estimateBytes(versions(exact), versions(withHistory));
        return IntStream.range(0, all.size()).filter(i -> all.get(i).mount() == mount)
                .mapToObj(i -> new Space(all.get(i).root(), all.get(i).version(), bytes.get(i)))
                .sorted(Comparator.comparingLong(Space::rootInode).thenComparingLong(Space::readVersion)).toList();
    }

    private static long[] versions(List<RowKey.Snapshot> snapshots) {
        return snapshots.stream().mapToLong(RowKey.Snapshot::version).toArray();
    }
}
