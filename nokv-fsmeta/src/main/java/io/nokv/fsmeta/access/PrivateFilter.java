package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirectoryCount;
import io.nokv.fsmeta.api.KnownPaths;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.change.PrivateChanges;
import io.nokv.fsmeta.record.Inodes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The private entries of other logins at one version, which an ordinary login must not read. Safe for one thread at a time.
 *
 * @param all the view without checks
 * @param closed null if the view has the latest version
 */
record PrivateFilter(NamespaceView all, String mount, long login, KnownPaths paths, @Nullable ClosedFiles closed) {
    private boolean excludes(@Nullable Attributes found) {
        return found != null && (found.excludes(login) || (closed != null && closed.contains(mount, found)));
    }

    private @Nullable Attributes stat(long inode) {
        return all.batchGetAttr(mount, List.of(inode)).getFirst();
    }

    /** Returns whether an inode exists and is private to another login. */
    boolean excludes(long inode) {
        if (Inodes.mayBeDirectory(inode) && retainOpen(new long[]{inode}).length > 0) {
            return false;
        }
        return excludes(stat(inode));
    }

    /** Throws PERMISSION_DENIED if an inode is private to another login. */
    void require(long inode) {
        if (excludes(inode)) {
            throw PrivateChanges.denied(mount, paths, all.getAttr(mount, inode));
        }
    }

    /** Returns those of some existing directories that are not themselves private to another login. */
    long[] retainOpen(long[] directories) {
        return all.openTo(mount, directories, login);
    }

    /** Returns those of some directories that are not below a private directory of another login. */
    Set<Long> reachable(Collection<Long> directories) {
        Set<Long> kept = new HashSet<>(directories);
        kept.removeIf(this::isBelowPrivate);
        return kept;
    }

    private boolean isBelowPrivate(long directory) {
        try {
            long at = Inodes.mayBeDirectory(directory) ? all.parentOfExisting(mount, directory) : 0;
            while (at != 0 && !excludes(at)) {
                at = all.parentOfExisting(mount, at);
            }
            return at != 0;
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            // The directory was removed, or does not exist yet at this version.
            return false;
        }
    }

    /** Returns the inodes with 0 in place of each private one. */
    List<Long> withoutPrivate(List<Long> inodes) {
        List<Long> kept = new ArrayList<>(inodes);
        List<Attributes> found = all.batchGetAttr(mount, inodes);
        for (int i = 0; i < kept.size(); i++) {
            if (excludes(found.get(i))) {
                kept.set(i, 0L);
            }
        }
        return kept;
    }

    /** Returns the rows of the files that are not private. The rows of a file follow each other. */
    <T> Rows<T> ofOpenFiles(Rows<T> found, ToLongFunction<T> inodeOf) {
        return FilteredRows.byInode(found, inodeOf, inode -> !excludes(inode));
    }

    /** Throws PERMISSION_DENIED if a tree has entries in a private directory of another login. It reads no entries of leaf directories. */
    void requireTree(long top) {
        Attributes own = stat(top);
        if (own == null || !own.isDirectory()) {
            return;
        }
        require(top);
        try (Rows<DirectoryCount> below = all.countBelow(mount, top, 0)) {
            DirectoryCount next = below.next();
            while (next != null) {
                LongStream.Builder batch = LongStream.builder();
                for (int i = 0; next != null && i < Namespace.MAX_PAGE; i++, next = below.next()) {
                    batch.add(next.directory());
                }
                long[] directories = batch.build().toArray();
                LongPredicate isOpen = Set.copyOf(Arrays.stream(retainOpen(directories)).boxed().toList())::contains;
                // Parents precede their entries, so the user sees the name of the first one.
                OptionalLong closed = Arrays.stream(directories).filter(isOpen.negate()).findFirst();
                if (closed.isPresent()) {
                    throw new NamespaceException(Reason.PERMISSION_DENIED, "the tree of " + paths.entry(top)
                            + " of mount " + mount
                            + " has a private directory of another user, " + paths.entry(closed.getAsLong())
                            + "; its creator or a superuser can share it with chmod, or move it out of the tree");
                }
            }
        }
    }
}
