package io.nokv.fsmeta.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@link Namespace#resolvePath}.
 *
 * @param snapshot null if no snapshot covers the path
 * @param path the path to read at the version. It differs from the requested one if the snapshot's directory has been renamed
 * @param children empty unless the path is above the directories that have the label. A listing then shows only these names, and the caller must
 *        resolve each of them again
 */
public record ResolvedPath(long version, @Nullable SnapshotInfo snapshot, EntryPath path, List<FileName> children) {
    /** Returns a path that is read as it is. */
    public static ResolvedPath literal(long version, EntryPath path) {
        return new ResolvedPath(version, null, path, List.of());
    }

    /** Returns this, or fails with SNAPSHOT_NOT_FOUND if the path is only above the directories that have the label. */
    public ResolvedPath requireCovered(String mount, String label) {
        if (!children.isEmpty()) {
            throw LabelResolver.notCovered(mount, label, path);
        }
        return this;
    }
}
