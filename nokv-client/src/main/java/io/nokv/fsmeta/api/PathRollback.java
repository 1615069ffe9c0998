package io.nokv.fsmeta.api;

import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The resolution of a rollback's path at its two versions. */
public final class PathRollback {
    private PathRollback() {}

    static RollbackResult run(Namespace namespace, String mount, byte[] path, long version, LongConsumer progress) {
        long then = version == 0 ? namespace.readVersion() : version;
        byte[] former = find(namespace, mount, path, then) != null
                ? path
                : namespace.resolvePath(mount, Long.toString(then), EntryPath.of(path)).path().bytes();
        return run(namespace, mount, path, former, then, progress);
    }

    /** Makes {@code path} hold what {@code former} held at a version. */
    public static RollbackResult run(Namespace namespace, String mount, byte[] path, byte[] former, long version,
            LongConsumer progress) {
        long then = version == 0 ? namespace.readVersion() : version;
        Entry was = namespace.lookupPath(mount, former, false, then);
        Entry is = find(namespace, mount, path, 0);
        if (is != null && is.attributes().isDirectory() && was.attributes().isDirectory()) {
            // This form needs no privilege on the parent.
            return namespace.rollback(mount, was.inode(), then, is.inode(), null, progress);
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
        long parent = namespace.lookupPath(mount, Arrays.copyOf(path, start), true, 0).inode();
        return namespace.rollback(mount, was.inode(), then, parent, name, progress);
    }

    private static @Nullable Entry find(Namespace namespace, String mount, byte[] path, long version) {
        try {
            return namespace.lookupPath(mount, path, false, version);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.NOT_A_DIRECTORY) {
                throw e;
            }
            return null;
        }
    }
}
