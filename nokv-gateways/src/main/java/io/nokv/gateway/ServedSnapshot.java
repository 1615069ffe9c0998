package io.nokv.gateway;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ResolvedPath;
import java.time.Duration;

/**
 * A directory at the version of a snapshot. The name is resolved once, so a label that moves later does not change what a gateway serves.
 *
 * @param path the absolute path of the directory at that version
 * @param name the label or version number that the user gave
 */
public record ServedSnapshot(String mount, EntryPath path, String name, long version, Attributes root) {
    /** How long a gateway relies on a successful {@link #verify}. */
    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /**
     * Finds a directory in a snapshot of itself or of an ancestor.
     *
     * @throws NamespaceException SNAPSHOT_NOT_FOUND, NOT_FOUND or NOT_A_DIRECTORY
     */
    public static ServedSnapshot resolve(Namespace namespace, String mount, EntryPath path, String name) {
        ResolvedPath resolved = namespace.resolvePath(mount, name, path).requireCovered(mount, name);
        if (resolved.snapshot() == null) {
            throw new NamespaceException(Reason.SNAPSHOT_NOT_FOUND,
                    "no snapshot of " + path + " has the version " + name + "; list them with nokv snapshot list");
        }
        Attributes root = namespace.stat(mount, resolved.path().forListing(), resolved.version()).entry().attributes();
        if (!root.isDirectory()) {
            throw new NamespaceException(Reason.NOT_A_DIRECTORY, path + " is not a directory in snapshot " + name);
        }
        return new ServedSnapshot(mount, resolved.path(), name, resolved.version(), root);
    }

    /**
     * Checks that the user may still read the directory, and that the snapshot exists. Reads alone would not show its retirement, because its version stays
     * readable for the retention period.
     *
     * @throws NamespaceException NOT_PERMITTED or SNAPSHOT_NOT_FOUND
     */
    public void verify(Namespace namespace) {
        try {
            namespace.getAttr(mount, root.inode(), version);
            if (namespace.resolveVersion(mount, Long.toString(version), path).snapshot() == null) {
                throw retired();
            }
        } catch (NamespaceException e) {
            throw switch (e.reason()) {
                case NOT_FOUND, MOUNT_NOT_FOUND ->
                    new NamespaceException(Reason.NOT_PERMITTED, "the user may no longer read " + this);
                case SNAPSHOT_NOT_FOUND, VERSION_TOO_OLD -> retired();
                default -> e;
            };
        }
    }

    private NamespaceException retired() {
        return new NamespaceException(Reason.SNAPSHOT_NOT_FOUND, this + " has been retired");
    }

    @Override
    public String toString() {
        return "snapshot " + name + " of " + path + " (version " + version + ")";
    }
}
