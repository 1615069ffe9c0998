package io.nokv.server.trees;

import io.nokv.fsmeta.api.Namespace;
import java.util.List;
import java.util.function.Consumer;

/** What commands do with trees. */
public final class Trees {
    private Trees() {}

    /**
     * Gives {@code next} a directory of each of these mounts with everything below.
     *
     * @param version of all of them, which must stay readable meanwhile; 0 for the present one
     */
    public static void export(Namespace namespace, List<String> mounts, byte[] path, long version,
            Consumer<Node> next) {
        export(namespace, mounts, path, version, next, _ -> {});
    }

    /** Exports like the method above. {@code unreadable} also receives each file whose content the user may not read. */
    public static void export(Namespace namespace, List<String> mounts, byte[] path, long version, Consumer<Node> next,
            Consumer<Node> unreadable) {
        long at = version == 0 ? namespace.readVersion() : version;
        for (String mount : mounts) {
            new TreeReader(namespace, mount, at).read(namespace.lookupPath(mount, path, true, at).inode(), next,
                    unreadable);
        }
    }
}
