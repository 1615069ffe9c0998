package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.EntryPath.Symlinks;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.NamespaceView.PathFilter;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.InodeRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The resolution of a path, with one dentry read per component that is not cached. Empty components are skipped, and a trailing slash requires a directory. "." and ".."
 * have their POSIX meaning in the targets of symlinks; in the caller's path they are rejected.
 */
public final class PathWalk {
    /** A receiver of everything that the outcome of a walk depends on. As a filter, it hides entries. */
    public interface Observer extends PathFilter {
        /** Returns whether the filter applies the search permissions of the call's identity, so that the walk need not. */
        default boolean checksPermissions() {
            return false;
        }

        /** Reports the directories that the walk is about to pass, before it filters them. */
        default void approaching(CachedAncestors ancestors) {}

        /** Reports a directory in which a name is looked up. */
        default void searched(long directory) {}

        /** Reports a directory that the walk enters, or a symlink that it follows. */
        default void passed(Found entry) {}

        /** Reports a directory that the walk enters by a cached, committed name. */
        default void passedCached(long directory) {}

        /** Reports any other row. */
        default void read(byte[] key) {}
    }

    /** The outcome of a walk. */
    public sealed interface End {}

    /** The path exists. {@code entry} is null if the walk has not found the inode by its name. */
    public record Reached(long inode, @Nullable Found entry) implements End {}

    /**
     * A directory lacks the next component.
     *
     * @param rest that component and those after it; empty if it comes from the target of a symlink
     */
    public record Missing(long directory, FileName name, List<FileName> rest) implements End {}

    /** An entry that should be a directory has another type. */
    public record Blocked(Found entry) implements End {}

    private NamespaceReads reads;
    private final DirectoryCache directories;
    private final long start;
    private final byte[] path;
    private final Symlinks follow;
    private final Deque<byte[]> rest = new ArrayDeque<>();
    /** The number of components at the end of {@link #rest} that come from the caller. */
    private int ofCaller;
    private int symlinks;

    private PathWalk(NamespaceReads reads, DirectoryCache directories, long start, byte[] path, Symlinks follow) {
        this.directories = directories;
        this.reads = reads;
        this.start = start;
        this.path = path;
        this.follow = follow;
    }

    /** Prepares a walk, which can {@link #run} once. */
    public static PathWalk of(NamespaceReads reads, DirectoryCache directories, EntryPath path) {
        if (path.start() < 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "invalid start inode " + path.start()
                            + " of a path: a negative number refers to the result of an earlier step, and is valid "
                            + "only in a transaction");
        }
        PathWalk walk = new PathWalk(reads, directories, path.start() == 0 ? Namespace.ROOT_INODE : path.start(),
                path.bytes(), path.symlinks());
        walk.push(path.bytes());
        return walk;
    }

    public static Stat stat(NamespaceReads reads, DirectoryCache directories, EntryPath path) {
        return new Stat(lookup(reads, directories, path, (_, _) -> true), reads.view.version());
    }

    public static Entry lookup(NamespaceReads reads, DirectoryCache directories, EntryPath path, PathFilter filter) {
        return of(reads, directories, path).lookup(filter);
    }

    public static Entry lookup(NamespaceReads reads, DirectoryCache directories, byte[] path, boolean followLast) {
        return lookup(reads, directories, path, followLast, (_, _) -> true);
    }

    public static Entry lookup(NamespaceReads reads, DirectoryCache directories, byte[] path, boolean followLast,
            PathFilter filter) {
        PathWalk walk = new PathWalk(reads, directories, Namespace.ROOT_INODE, path,
                followLast ? Symlinks.ALL : Symlinks.PARENTS);
        if (path.length > NamespaceLimits.MAX_PATH_BYTES) {
            throw walk.refuse(Reason.PATH_TOO_LONG,
                    "path of " + path.length + " bytes exceeds the limit of " + NamespaceLimits.MAX_PATH_BYTES
                            + " bytes");
        }
        if (path.length == 0 || path[0] != '/') {
            throw walk.refuse(Reason.INVALID_ARGUMENT, "a path must start with '/'");
        }
        walk.push(path);
        for (byte[] component : walk.rest) {
            FileName.of(component);
        }
        return walk.lookup(filter);
    }

    private Entry lookup(PathFilter filter) {
        End end = run(filter instanceof Observer observer ? observer : filter::accepts);
        if (end instanceof Reached reached) {
            return entry(reached);
        }
        throw failure(end);
    }

    public Entry entry(Reached reached) {
        return reached.entry() == null ? reads.entryOf(reached.inode()) : reads.entry(reached.entry());
    }

    /** Returns the error for a walk that has not reached its end. */
    public NamespaceException failure(End end) {
        return switch (end) {
            case Missing missing when missing.directory() == start && start != Namespace.ROOT_INODE
                    && reads.directory(start) == null ->
                reads.notADirectory(start);
            case Missing missing ->
                refuse(Reason.NOT_FOUND, "there is no entry " + missing.name().escaped() + " on the path");
            case Blocked(Found entry) -> refuse(Reason.NOT_A_DIRECTORY, entry.name().escaped() + " is not a directory");
            case Reached _ ->
                throw new IllegalArgumentException(
                        "internal error: cannot report an error for a path that was resolved successfully");
        };
    }

    private NamespaceException refuse(Reason reason, String why) {
        String shown = Bytes.show(path.length <= 100 ? path : Arrays.copyOf(path, 100));
        return new NamespaceException(reason, why + ": " + shown + " in mount " + reads.mountName);
    }

    /** Puts the components of {@code path} before what is left to walk. */
    private void push(byte[] path) {
        for (int i = path.length - 1, to = path.length; i >= -1; i--) {
            if (i < 0 || path[i] == '/') {
                if (to > i + 1) {
                    rest.addFirst(Arrays.copyOfRange(path, i + 1, to));
                }
                to = i;
            }
        }
        if (rest.size() > NamespaceLimits.MAX_PATH_COMPONENTS) {
            throw refuse(Reason.PATH_TOO_LONG, "the path has more than " + NamespaceLimits.MAX_PATH_COMPONENTS
                    + " components");
        }
    }

    /** @throws NamespaceException PERMISSION_DENIED, TOO_MANY_SYMLINKS or PATH_TOO_LONG */
    public End run(Observer observer) {
        // Any other start may be in the trash.
        boolean usesCache = start == Namespace.ROOT_INODE;
        if (!usesCache) {
            reads = directories.prefetch(reads, start, rest, false);
        }
        ofCaller = rest.size();
        boolean endsInSlash = path.length > 0 && path[path.length - 1] == '/';
        long directory = start;
        Found last = null;
        long version = reads.view.version();
        CachedAncestors ancestors = null;
        // The position of the next component in `ancestors`, which also covers the one after its last directory.
        int position = 0;
        for (; !rest.isEmpty(); position++) {
            if (usesCache && (ancestors == null || position > ancestors.size())) {
                ancestors = directories.resolve(reads, directory, rest, rest.size() - (endsInSlash ? 0 : 1),
                        ancestors == null);
                reads = ancestors.reads();
                position = 0;
                observer.approaching(ancestors);
            }
            boolean isOfCaller = rest.size() == ofCaller;
            byte[] component = rest.removeFirst();
            ofCaller = Math.min(ofCaller, rest.size());
            if (component.length == 1 && component[0] == '.') {
                continue;
            }
            if (!observer.checksPermissions()) {
                requireSearch(directory, ancestors);
            }
            observer.searched(directory);
            if (component.length == 2 && component[0] == '.' && component[1] == '.') {
                last = null;
                long parent = reads.parentOf(directory);
                if (parent != 0) {
                    observer.read(Keys.inode(reads.mount, directory));
                }
                directory = parent == 0 ? Namespace.ROOT_INODE : parent;
                continue;
            }
            boolean needsDirectory = !rest.isEmpty() || endsInSlash;
            long cached = ancestors != null && position < ancestors.size() ? ancestors.directory(position) : 0;
            if (cached != 0 && observer.accepts(directory, cached)) {
                observer.passedCached(cached);
                directory = cached;
                last = null;
                continue;
            }
            FileName name = FileName.of(component);
            Found found = cached != 0 ? null : ancestors != null ? ancestors.next(name) : reads.dentry(directory, name);
            if (found != null && !observer.accepts(directory, found.inode())) {
                found = null;
            }
            if (found == null && reads.isTrash(directory, name) && observer.accepts(directory, Inodes.TRASH)) {
                observer.read(Keys.dentry(reads.mount, directory, name));
                directory = Inodes.TRASH;
                usesCache = false;
                ancestors = null;
                last = null;
                continue;
            }
            if (found == null) {
                return new Missing(directory, name, isOfCaller ? remainder(name) : List.of());
            }
            if (found.record().type() == FileType.SYMLINK && follow != Symlinks.NONE
                    && (needsDirectory || follow == Symlinks.ALL)) {
                observer.passed(found);
                directory = pushTarget(found) ? Namespace.ROOT_INODE : directory;
                last = null;
                continue;
            }
            if (found.isDirectory()) {
                observer.passed(found);
                directory = found.inode();
                directories.offer(reads.mount, found, version, usesCache && needsDirectory);
            } else if (needsDirectory) {
                return new Blocked(found);
            }
            last = found;
        }
        return new Reached(last == null ? directory : last.inode(), last);
    }

    /** @param ancestors contains {@code directory}; null if the walk does not use the cache */
    private void requireSearch(long directory, @Nullable CachedAncestors ancestors) {
        Identity who = CallContext.current().identity();
        if (ancestors == null) {
            Permissions.ofCall(reads, directory, Permissions.SEARCH);
        } else if (who != null && !ancestors.permits(directory, who, Permissions.SEARCH)) {
            throw new Permissions(reads, who).denied(directory, Permissions.SEARCH);
        }
    }

    private List<FileName> remainder(FileName first) {
        List<FileName> names = new ArrayList<>(List.of(first));
        rest.forEach(component -> names.add(FileName.of(component)));
        return names;
    }

    /** Continues with the target of a symlink, and returns whether that is absolute. */
    private boolean pushTarget(Found symlink) {
        if (++symlinks > NamespaceLimits.MAX_SYMLINKS) {
            throw refuse(Reason.TOO_MANY_SYMLINKS,
                    "more than " + NamespaceLimits.MAX_SYMLINKS + " symlinks on the path");
        }
        byte[] target = switch (symlink.record()) {
            case DentryRecord.Embedded e -> e.body().target();
            case DentryRecord.Remote r -> ((InodeRecord.Whole) reads.requireWhole(r.inode()).record()).body().target();
        };
        push(target);
        return target[0] == '/';
    }
}
