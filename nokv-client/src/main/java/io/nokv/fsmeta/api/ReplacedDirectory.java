package io.nokv.fsmeta.api;

import java.util.Optional;

/**
 * The check for operations that select a version by a path, but a directory by its inode. After an exchange of {@code /ds} and {@code /staging}, a
 * restore of {@code /ds} would otherwise silently give the earlier state of {@code /staging}.
 */
public final class ReplacedDirectory {
    private ReplacedDirectory() {}

    /**
     * Returns a warning if {@code path} led to another directory than {@code directory} at a version.
     *
     * @param isLabel whether a label has selected the version
     * @throws NamespaceException NOT_FOUND if the label's snapshot does not contain {@code directory}
     */
    public static Optional<String> check(Namespace namespace, String mount, EntryPath path, long version,
            boolean isLabel, long directory) {
        if (version == 0) {
            return Optional.empty();
        }
        long former;
        try {
            former = namespace.lookupPath(mount, path.bytes(), true, version).inode();
            if (former == directory) {
                return Optional.empty();
            }
            namespace.lookupInode(mount, directory, version);
        } catch (NamespaceException e) {
            // Either the path had no other meaning, or the operation reports that the directory did not exist.
            return switch (e.reason()) {
                case NOT_FOUND, NOT_A_DIRECTORY, PERMISSION_DENIED, TOO_MANY_SYMLINKS -> Optional.empty();
                default -> throw e;
            };
        }
        String problem = path + " was another directory at version " + version;
        String remedy = "; to go by path, use TREE_DIFF or ROLLBACK_PATH, or nokv snapshot compare or rollback";
        boolean isCovered = isCovered(namespace, mount, version, directory);
        if (isLabel && !isCovered) {
            throw new NamespaceException(Reason.NOT_FOUND,
                    problem + ", and the snapshot does not contain the current one" + remedy);
        }
        return isCovered && !isCovered(namespace, mount, version, former)
                ? Optional.empty()
                : Optional.of(problem + ", so this uses the state that the current directory had under its former path"
                        + remedy);
    }

    private static boolean isCovered(Namespace namespace, String mount, long version, long inode) {
        return namespace.resolveVersion(mount, Long.toString(version), EntryPath.ofInode(inode)).snapshot() != null;
    }
}
