package io.nokv.sql.change;

import io.nokv.base.memory.BoundedCache;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.NamespacePath;
import io.nokv.sql.expr.Casts;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The directories that one statement writes paths into. Missing ones are created, as by {@code mkdir -p}. Symlinks are not followed. */
final class ParentDirectories {
    /** The place of an entry, and whether a new one inherits from that directory. */
    record Target(long parent, FileName name, boolean inherits) {
        Mutation.Create creation(String mount, NewInode inode) {
            return new Mutation.Create(mount, parent, name, inherits ? inode.inheritingGroup() : inode);
        }
    }

    private static final int CACHE_BYTES = 4 << 20;

    private final Portions portions;
    private final BoundedCache<NamespacePath, Long> known = new BoundedCache<>(CACHE_BYTES,
            (path, _) -> 80 + path.path().length());

    ParentDirectories(Portions portions) {
        this.portions = portions;
    }

    /** Returns the place of a path after creating its missing parents with this owner. Without a gid, new entries inherit from their directory. */
    Target create(String mount, String path, @Nullable Integer uid, @Nullable Integer gid) {
        if (!path.startsWith("/") || path.endsWith("/") || path.contains("//")) {
            throw SqlState.INVALID_NAME
                    .failure(
                            "invalid path '" + Casts.shorten(path) + "': it must "
                                    + (path.startsWith("/") ? "not end with / or contain //" : "start with /"));
        }
        if (FileRow.depth(path) > NamespaceLimits.MAX_PATH_COMPONENTS
                || NameEscapes.unescape(path).length > NamespaceLimits.MAX_PATH_BYTES) {
            throw SqlState.PATH_TOO_LONG
                    .failure(
                            "path exceeds the limit of "
                                    + (FileRow.depth(path) > NamespaceLimits.MAX_PATH_COMPONENTS
                                            ? NamespaceLimits.MAX_PATH_COMPONENTS + " components"
                                            : NamespaceLimits.MAX_PATH_BYTES + " bytes")
                                    + ": '" + Casts.shorten(path) + "'");
        }
        int slash = path.lastIndexOf('/');
        FileName name = FileName.ofEscaped(path.substring(slash + 1));
        long parent = slash == 0
                ? Namespace.ROOT_INODE
                : directory(new NamespacePath(mount, path.substring(0, slash)), uid, gid);
        return new Target(parent, name, gid == null);
    }

    private long directory(NamespacePath path, @Nullable Integer uid, @Nullable Integer gid) {
        Long directory = known.get(path);
        if (directory == null) {
            Entry entry = find(path);
            if (entry == null) {
                Target target = create(path.mount(), path.path(), uid, gid);
                entry = portions.createParent(target.creation(path.mount(),
                        new NewInode(FileType.DIRECTORY, EntryChanges.DIRECTORY_MODE, uid == null ? 0 : uid,
                                gid == null ? 0 : gid, 0, 0,
                                null, null).omitting(
                                        new NewInode.Omitted(uid == null, gid == null, NewInode.Omitted.USUAL_UMASK))))
                        .entry();
            } else {
                portions.current().dependOnPaths(path.mount(), List.of(entry.inode()));
            }
            if (!entry.attributes().isDirectory()) {
                throw SqlState.NOT_A_DIRECTORY.failure("not a directory: " + path);
            }
            directory = entry.inode();
            known.put(path, directory);
        }
        return directory;
    }

    /** Returns null also for a path through a file or a symlink. The lookup of a shorter path then reports it. */
    private @Nullable Entry find(NamespacePath path) {
        long[] expected = {Namespace.ROOT_INODE};
        try {
            return portions.current().lookupPath(path.mount(), NameEscapes.unescape(path.path()), false,
                    (parent, inode) -> {
                        boolean direct = parent == expected[0] && inode != Namespace.TRASH_INODE;
                        expected[0] = inode;
                        return direct;
                    });
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.NOT_A_DIRECTORY) {
                throw e;
            }
            return null;
        }
    }

    /** Drops the cached paths, after a directory has been renamed. */
    void forget() {
        known.clear();
    }

    /** Returns the current path of an entry. */
    String pathOf(String mount, long parent, FileName name) {
        return (parent == Namespace.ROOT_INODE ? "" : NameEscapes.escape(portions.current().pathOf(mount, parent)))
                + "/"
                + name.escaped();
    }
}
