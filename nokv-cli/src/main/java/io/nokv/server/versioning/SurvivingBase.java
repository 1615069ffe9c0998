package io.nokv.server.versioning;

import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.merge.Item;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The search for a label that proves the base of a tracked path in a restored database. A pull may delete a file of the base, so a label must have it. */
final class SurvivingBase {
    private SurvivingBase() {}

    /** Returns a label that has every entry of a base, or null. It tries the folder's last version, or a revived copy of that version. */
    static @Nullable SnapshotInfo find(Dataset dataset, FolderRecord record, Transfers transfers) throws IOException {
        // After an interrupted command, the folder may also have entries of another version.
        if (record.base.isEmpty() || record.intention != null) {
            return null;
        }
        long version = record.baseVersion == 0 ? record.listedVersion : record.baseVersion;
        SnapshotInfo label = dataset.versions().stream().filter(one -> one.readVersion() == version).findFirst()
                .orElse(null);
        if (label == null && record.listedDirectory != 0) {
            String digest = StoredTree.cached(record).digest();
            label = digest.isEmpty() ? null : new VersionFinder(dataset, transfers).findByDigest(digest);
        }
        if (label == null) {
            return null;
        }
        StoredTree tree = dataset.list(label, new FolderRecord());
        tree.hash((path, item) -> item.hasSizeOf(record.base.get(path)), transfers);
        return record.base.entrySet().stream()
                .allMatch(entry -> Item.areSame(entry.getValue(), tree.items.get(entry.getKey()))) ? label : null;
    }
}
