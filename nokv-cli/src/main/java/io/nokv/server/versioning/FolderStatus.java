package io.nokv.server.versioning;

import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.RelativePaths;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;

/**
 * The changes of a folder and of its dataset since their base.
 *
 * @param versions the fixed snapshots of the dataset, the newest first
 */
public record FolderStatus(SortedMap<String, Report.Kind> local, SortedMap<String, Report.Kind> remote,
        List<SnapshotInfo> versions) {
    /** Compares both sides, and leaves out the paths at which they are equal. It changes nothing. */
    public static FolderStatus of(LocalTree folder, Dataset dataset, FolderState state, Transfers transfers)
            throws IOException {
        state.reconcile(folder, transfers);
        long version = dataset.namespace().readVersion();
        StoredTree stored = state.list(dataset.find(version), version, folder);
        stored.reportSkipped(transfers.listener);
        return of(folder, stored, dataset.versions(stored.directory), state, transfers);
    }

    /** Returns the changes that a pull of the recorded version would bring, after a checkout has selected another than the base. */
    public static SortedMap<String, Report.Kind> unpulled(LocalTree folder, TreeRef recorded, FolderState state,
            Transfers transfers) throws IOException {
        return of(folder, state.list(recorded.directory(), recorded.version(), folder), List.of(), state,
                transfers).remote;
    }

    static FolderStatus of(LocalTree folder, StoredTree stored, List<SnapshotInfo> versions, FolderState state,
            Transfers transfers) throws IOException {
        NavigableMap<String, Item> base = state.base(folder, stored);
        stored.preload(stored.paths((path, item) -> item.lacksDigest()
                && (item.hasSizeOf(folder.items.get(path)) || item.hasSizeOf(base.get(path)))), transfers);
        folder.hash((path, item) -> item.hasSizeOf(stored.items.get(path)) || item.hasSizeOf(base.get(path)),
                transfers);
        stored.hash((path, item) -> item.hasSizeOf(folder.items.get(path)) || item.hasSizeOf(base.get(path)),
                transfers);
        FolderStatus status = new FolderStatus(Report.between(base, folder.items), Report.between(base, stored.items),
                versions);
        Set<String> differing = RelativePaths.differing(folder.items, stored.items);
        status.local.keySet().retainAll(differing);
        status.remote.keySet().retainAll(differing);
        return status;
    }
}
