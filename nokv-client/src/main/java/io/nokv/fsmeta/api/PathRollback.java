package io.nokv.fsmeta.api;

import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The resolution of a rollback's path at its two versions. */
final class PathRollback {
    private PathRollback() {}

    static RollbackResult run(Namespace namespace, String mount, byte[] path, long version, LongConsumer progress) {
        long then = version == 0 ? namespace.readVersion() : version;
        Entry was = namespace.lookupPath(mount, path, false, then);
        Entry is = find(namespace, mount, path);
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

    private static @Nullable Entry find(Namespace namespace, String mount, byte[] path) {
        try {
            return namespace.lookupPath(mount, path, false, 0);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.NOT_A_DIRECTORY) {
                throw e;
            }
            return null;
        }
    }
}
