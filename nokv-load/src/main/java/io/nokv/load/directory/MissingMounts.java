package io.nokv.load.directory;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TreePaths;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a stored directory whose file system is no longer mounted, for {@link TreeSource#isUnmounted}.
 *
 * @param emptiness tests whether a directory of the source is empty
 */
record MissingMounts(Namespace namespace, LocalEntries entries, Predicate<PathEntry> emptiness) {
    private static final int MAX_BYTES_OF_IGNORED_NAMES = 1_024;

    /** Returns whether the stored directory is a mount point, and the source now has no file system there, or another one that is empty. */
    boolean isMissing(PathEntry entry, Attributes stored, boolean wasMountPoint) {
        // Earlier releases recorded a Btrfs subvolume as a mount point.
        return wasMountPoint && !entry.isSameFileAs(stored)
                && (entry.get(EntryField.MOUNT_POINT, 1) == 0
                        || (entry.hasOtherIdentityThan(stored) && emptiness.test(entry)))
                && isProtected(entry, stored);
    }

    /**
     * Returns whether an empty directory was already at its path when another directory was stored for it, so that a mount must have covered it.
     * Creating or renaming it would have set its ctime. This protects the entries of releases that did not record mount points.
     */
    boolean wasCovered(PathEntry entry, Attributes stored) {
        return entry.hasOtherIdentityThan(stored) && entry.get(EntryField.CTIME, Long.MAX_VALUE) < stored.createdNs()
                && emptiness.test(entry) && isProtected(entry, stored);
    }

    private boolean isProtected(PathEntry entry, Attributes stored) {
        return !entries.options().forgottenMounts().contains(BytePaths.of(entry.path))
                && !namespace.readDir(entries.options().mount(), stored.inode(), null, 1, 0).items().isEmpty();
    }

    static boolean isEmpty(Posix posix, LocalEntries entries, PathEntry entry) {
        try (Posix.Directory directory = posix.openDirectory(entries.localPath(entry.path), entry.path.length == 0)) {
            return namesIfEmpty(directory, entries.options(), entry.path) != null;
        } catch (PosixException _) {
            // The scan reports a directory that cannot be listed, and deletes nothing in it.
            return false;
        }
    }

    /** Returns the names of a directory that has only what a new file system may have: {@code lost+found}, and a few excluded names. Returns null for any other directory. */
    static @Nullable List<FileName> namesIfEmpty(Posix.Directory directory, ImportOptions options, byte[] path) {
        List<byte[]> names = directory.names(MAX_BYTES_OF_IGNORED_NAMES);
        return names != null && names.stream().allMatch(name -> BytePaths.of(name).equals("lost+found")
                || options.excludes(TreePaths.join(path, name), directory.status(name)))
                        ? names.stream().map(FileName::of).toList()
                        : null;
    }

    static String message(String shownPath) {
        return shownPath
                + " is not mounted, so its entries are kept; if its file system is gone for good, pass --forget-mount "
                + shownPath;
    }
}
