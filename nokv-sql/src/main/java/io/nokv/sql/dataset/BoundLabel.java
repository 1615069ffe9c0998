package io.nokv.sql.dataset;

import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Casts;
import org.jspecify.annotations.Nullable;

/**
 * A label as a view stores it, so that it means the same snapshot for every reader.
 *
 * @param directory the inode of the snapshot's directory
 * @param version that of a fixed snapshot, or 0 for a label that moves
 */
public record BoundLabel(String label, long directory, long version) {
    static BoundLabel of(SnapshotInfo snapshot) {
        return new BoundLabel(snapshot.label(), snapshot.rootInode(), snapshot.isFixed() ? snapshot.readVersion() : 0);
    }

    /** Returns the version. Fails with NSSNF if the snapshot is retired, or the user may not use it. */
    long resolve(Namespace namespace, String mount) {
        SnapshotInfo found = directory <= 0 ? null : nearest(namespace, mount);
        if (found == null || found.rootInode() != directory || !found.label().equals(label)
                || (version != 0 && found.readVersion() != version)) {
            throw SqlState.SNAPSHOT_NOT_FOUND
                    .failure("the snapshot '" + Casts.shorten(label) + "' of the directory with the inode " + directory
                            + " is retired, or you have no privilege on that directory")
                    .withHint("if a view names this snapshot, replace the view to bind it to another one");
        }
        return found.readVersion();
    }

    private @Nullable SnapshotInfo nearest(Namespace namespace, String mount) {
        try {
            return namespace.resolveVersion(mount, label, EntryPath.ofInode(directory)).snapshot();
        } catch (NamespaceException e) {
            if (e.reason() != Reason.SNAPSHOT_NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }
}
