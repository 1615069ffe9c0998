package io.nokv.fsmeta.api;

import io.nokv.fsmeta.api.RestoreResult.Missing;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of {@link Namespace#restorePath}.
 *
 * @param source the inode whose state at {@code version} is restored
 * @param directory the directory that gets this state, or the parent of {@code name}
 * @param name the entry that gets this state, which need not exist; null for {@code directory} itself
 * @param isAtomic whether the restore fails with TOO_LARGE instead of committing in batches
 * @param origin a directory that limits which inodes return from the trash, to those that were removed below it; 0 for no limit
 */
public record PathRestore(long source, long version, long directory, @Nullable FileName name, Missing missing,
        boolean isAtomic, long origin) {
    /**
     * The result of a restore.
     *
     * @param commitVersion a version that has all changes, and the first such version if the restore was atomic
     * @param changes the number of operations, or of changed paths if the restore was atomic
     * @param missing the number of files whose bytes could not be restored
     * @param notRestored a sample of the objects that a directory had at the earlier version, and that the directory now at its path lacks
     */
    public record Result(long commitVersion, long changes, long missing, List<String> notRestored) {
        /** Returns the warning about {@link #notRestored}, if there are any. */
        public Optional<String> warning() {
            return notRestored.isEmpty()
                    ? Optional.empty()
                    : Optional.of("the restore has not brought back " + String.join(", ", notRestored)
                            + "; set each again if it is still needed");
        }

        public RollbackResult toRollback() {
            return new RollbackResult(commitVersion, changes, notRestored);
        }
    }

    /** Returns the restore that a rollback is: atomic, and recreating each missing file with its attributes. */
    public static PathRestore rollback(long source, long version, long directory, @Nullable FileName name) {
        return new PathRestore(source, version, directory, name, Missing.RECREATE, true, 0);
    }

    /**
     * Returns the restore that makes {@code path} hold what it held at a version.
     *
     * @param former the path of the entry at that version; null to use {@code path}, or to follow the rename of a snapshot's directory if
     *        {@code path} did not exist
     * @param followsLink whether a symlink at the end of the path stands for its directory. Any other symlink is restored itself
     */
    public static PathRestore resolve(Namespace namespace, String mount, byte[] path, byte @Nullable [] former,
            long version, boolean followsLink, Missing missing) {
        long then = version == 0 ? namespace.readVersion() : version;
        byte[] earlier = former != null
                ? former
                : find(namespace, mount, path, false, then) != null
                        ? path
                        : namespace.resolvePath(mount, Long.toString(then), EntryPath.of(path)).path().bytes();
        Entry is = find(namespace, mount, path, false, 0);
        Entry was = find(namespace, mount, earlier, false, then);
        if (was == null) {
            // A path that is new since that version can only mean its own directory, under the name of that time.
            was = is != null && is.attributes().isDirectory()
                    ? namespace.lookupInode(mount, is.inode(), then)
                    : namespace.lookupPath(mount, earlier, false, then);
        }
        if (followsLink && is != null && isSameSymlink(was.attributes(), is.attributes())) {
            Entry wasBehind = find(namespace, mount, earlier, true, then);
            Entry isBehind = find(namespace, mount, path, true, 0);
            if (wasBehind != null && isBehind != null && areDirectories(wasBehind, isBehind)) {
                was = wasBehind;
                is = isBehind;
            }
        }
        return of(namespace, mount, path, was, is, then, missing);
    }

    /** Returns the restore that makes {@code path} hold what the inode {@code source} was at a version. */
    public static PathRestore ofInode(Namespace namespace, String mount, byte[] path, long source, long version,
            Missing missing) {
        long then = version == 0 ? namespace.readVersion() : version;
        Entry was = namespace.lookupInode(mount, source, then);
        Entry behind = find(namespace, mount, path, true, 0);
        return of(namespace, mount, path, was,
                behind != null && behind.inode() == source ? behind : find(namespace, mount, path, false, 0), then,
                missing);
    }

    private static PathRestore of(Namespace namespace, String mount, byte[] path, Entry was, @Nullable Entry is,
            long then, Missing missing) {
        if (is != null && areDirectories(was, is)) {
            // This form needs no privilege on the parent.
            return new PathRestore(was.inode(), then, is.inode(), null, missing, false, 0);
        }
        int end = path.length;
        while (end > 1 && path[end - 1] == '/') {
            end--;
        }
        int start = end;
        while (start > 0 && path[start - 1] != '/') {
            start--;
        }
        FileName name = FileName.ofRange(path, start, end);
        byte[] above = Arrays.copyOf(path, start);
        Entry parent = find(namespace, mount, above, true, 0);
        if (parent == null) {
            throw new NamespaceException(Reason.NOT_FOUND, "cannot restore " + NameEscapes.escape(path)
                    + ": its parent " + NameEscapes.escape(above) + " does not exist; restore or create the parent");
        }
        return new PathRestore(was.inode(), then, parent.inode(), name, missing, false, 0);
    }

    private static boolean isSameSymlink(Attributes was, Attributes is) {
        return was.type() == FileType.SYMLINK && Arrays.equals(was.target(), is.target());
    }

    private static boolean areDirectories(Entry was, Entry is) {
        return was.attributes().isDirectory() && is.attributes().isDirectory();
    }

    private static @Nullable Entry find(Namespace namespace, String mount, byte[] path, boolean follows, long version) {
        try {
            return namespace.lookupPath(mount, path, follows, version);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.NOT_A_DIRECTORY) {
                throw e;
            }
            return null;
        }
    }

    /** Returns whether a directory gets its own earlier state. */
    public boolean isInPlace() {
        return source == directory && name == null;
    }
}
