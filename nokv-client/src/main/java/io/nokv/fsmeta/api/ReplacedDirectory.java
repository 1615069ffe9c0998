package io.nokv.fsmeta.api;

import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * The check for operations that select a version by a path, but a directory by its inode. After an exchange of {@code /ds} and {@code /staging}, a
 * merge of {@code /ds} would otherwise silently use the earlier state of {@code /staging}.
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
        String remedy = "; to go by path, use TREE_DIFF or nokv snapshot compare";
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

    /**
     * Compares what a path held at a version with a later directory. Entries are matched by inode, which shows renames, unless the path named another
     * directory.
     *
     * @param path the path at the version {@code from}
     */
    public static Rows<Difference> diff(Namespace namespace, EntryPath path, long from, TreeRef later,
            LongConsumer progress) {
        long former = later.directory();
        try {
            Entry entry = namespace.lookupPath(later.mount(), path.bytes(), true, from);
            former = entry.attributes().isDirectory() ? entry.inode() : former;
        } catch (NamespaceException e) {
            // The path is new, so it can only mean its own directory.
            if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.NOT_A_DIRECTORY) {
                throw e;
            }
        }
        return former == later.directory()
                ? namespace.diff(later.mount(), former, from, later.version(), progress)
                : namespace.diffTrees(new TreeRef(later.mount(), former, from), later, progress);
    }

    private static boolean isCovered(Namespace namespace, String mount, long version, long inode) {
        return namespace.resolveVersion(mount, Long.toString(version), EntryPath.ofInode(inode)).snapshot() != null;
    }
}
