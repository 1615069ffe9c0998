package io.nokv.server.console;

import io.nokv.fsmeta.access.PermittedActions;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.TrashRestore;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of a mount's trash, oldest removal first.
 *
 * @param next the name after which the next page starts; null on the last page
 */
record TrashPage(String mount, List<String> mounts, long keptMillis, List<Removed> items, @Nullable String next) {
    private static final int PAGE_SIZE = 50;
    private static final long MAX_SUM_NANOS = 5_000_000_000L;

    /**
     * A removed file or tree.
     *
     * @param name the name that {@code nokv trash restore} takes
     * @param path where it is now
     * @param origin where it was; null if that was not recorded
     * @param usage null if the page ran out of time to sum it, or it is a private directory of another login
     * @param indexed whether it came from a source, whose files a restore does not bring back
     */
    record Removed(String name, String path, @Nullable String origin, FileType type, long removedNs,
            @Nullable DiskUsage usage, boolean mayRestore, boolean indexed) {}

    static TrashPage of(LocalNamespace namespace, PermittedActions may, MountChoice choice, long keptMillis,
            @Nullable FileName after) {
        String mount = choice.mount();
        long start = System.nanoTime();
        try (NamespaceView view = namespace.view(0)) {
            DirPage holders = holders(namespace, mount, after, view.version());
            List<Removed> items = new ArrayList<>();
            for (Entry holder : holders.entries()) {
                if (!holder.attributes().isDirectory()) {
                    continue;
                }
                String name = holder.name().escaped();
                String parent = parent(namespace, mount, holder, view.version());
                for (Entry entry : namespace.readDirPlus(mount, holder.inode(), null, 1, view.version()).entries()) {
                    items.add(new Removed(name, "/.trash/" + name + "/" + entry.name().escaped(),
                            parent == null ? null : EscapedPaths.join(parent, entry.name().escaped()),
                            entry.attributes().type(), holder.attributes().createdNs(),
                            usage(view, mount, entry, start), may.write(mount, holder.inode()),
                            entry.attributes().facts().source() != 0));
                }
            }
            return new TrashPage(mount, choice.mounts(), keptMillis, items,
                    holders.next() == null ? null : holders.next().escaped());
        }
    }

    /**
     * Restores a removed entry, and returns its new path.
     *
     * @param to null for its original path
     */
    static String restore(Namespace namespace, String mount, @Nullable FileName name, @Nullable String to) {
        if (name == null) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "parameter \"name\" must name an entry of the trash");
        }
        if (to != null && !to.startsWith("/")) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "the destination must start with '/': " + to);
        }
        Entry holder = namespace.lookup(mount, Namespace.TRASH_INODE, name, 0);
        List<Entry> entries = namespace.readDirPlus(mount, holder.inode(), null, 1, 0).entries();
        if (entries.isEmpty()) {
            throw new NamespaceException(Reason.NOT_FOUND, name.escaped() + " has already been restored or deleted");
        }
        FileName removed = entries.getFirst().name();
        String path = to;
        if (path == null) {
            String parent = parent(namespace, mount, holder, 0);
            if (parent == null) {
                throw new NamespaceException(Reason.INVALID_ARGUMENT,
                        "the original path of " + name.escaped() + " is unknown; specify a destination");
            }
            path = EscapedPaths.join(parent, removed.escaped());
        }
        TrashRestore.restore(namespace, mount, holder, removed, path, to == null);
        return path;
    }

    private static DirPage holders(Namespace namespace, String mount, @Nullable FileName after, long version) {
        try {
            return namespace.readDirPlus(mount, Namespace.TRASH_INODE, after, PAGE_SIZE, version);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            // The trash is created by the first removal.
            return new DirPage(List.of(), null, version);
        }
    }

    private static @Nullable String parent(Namespace namespace, String mount, Entry holder, long version) {
        try {
            return NameEscapes.escape(namespace.getXattr(mount, holder.inode(), Namespace.REMOVED_FROM, version));
        } catch (NamespaceException e) {
            if (e.reason() != Reason.XATTR_NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }

    private static @Nullable DiskUsage usage(NamespaceView view, String mount, Entry entry, long startNanos) {
        if (!entry.attributes().isDirectory()) {
            return new DiskUsage(1, 0, entry.attributes().size());
        }
        return TreeSizes.sum(view, mount, entry.inode(), () -> {
            if (System.nanoTime() - startNanos > MAX_SUM_NANOS) {
                throw new Space.TooLong();
            }
        });
    }
}
