package io.nokv.fsmeta.api;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Mutation} with paths and conditions, which are resolved and evaluated in its transaction. A rejected change leaves nothing behind, not
 * even the parents that it created.
 *
 * @param mutation has 0 for each inode and null for each name that a path replaces
 * @param path replaces the parent and name of the mutation, or its inode; for a rename or link, those of the source. Null for none
 * @param toPath replaces the new parent and name of a rename or link; null for none
 * @param parents the attributes of the missing directories above the new name, which are then created; null to fail with NOT_FOUND. See also
 *     {@link #ifImplied}
 * @param mayFail whether a rejection leaves the other steps of a transaction alone, as with {@link MayFail}
 * @param replaces see {@link #replacing}
 */
public record Change(Mutation mutation, @Nullable EntryPath path, @Nullable EntryPath toPath,
        @Nullable NewInode parents, List<Condition> conditions, boolean mayFail,
        boolean replaces) implements Operation {
    public static final int MAX_CONDITIONS = 64;
    /** The text in the error of {@link #ifImplied} that rules out a grant on the directory. Clients match it, so it must not change. */
    public static final String WITHOUT_GRANT = "or something other than a grant is attached to it";

    /** @throws NamespaceException TOO_LARGE with more than {@link #MAX_CONDITIONS} */
    public Change {
        Objects.requireNonNull(mutation, "mutation");
        conditions = List.copyOf(conditions);
        if (conditions.size() > MAX_CONDITIONS) {
            throw new NamespaceException(Reason.TOO_LARGE,
                    "a change can have at most " + MAX_CONDITIONS + " conditions, not " + conditions.size()
                            + "; to check more, use a transaction with `require` steps");
        }
    }

    public Change(Mutation mutation, @Nullable EntryPath path, @Nullable EntryPath toPath, @Nullable NewInode parents,
            List<Condition> conditions, boolean mayFail) {
        this(mutation, path, toPath, parents, conditions, mayFail, false);
    }

    public static Change of(Mutation mutation) {
        return new Change(mutation, null, null, null, List.of(), false);
    }

    private static Change of(Mutation mutation, EntryPath path, @Nullable EntryPath toPath) {
        return new Change(mutation, path, toPath, null, List.of(), false);
    }

    public static Change create(String mount, EntryPath path, NewInode inode) {
        return of(new Mutation.Create(mount, 0, null, inode), path, null);
    }

    public static Change unlink(String mount, EntryPath path) {
        return of(new Mutation.Unlink(mount, 0, null), path, null);
    }

    public static Change removeDir(String mount, EntryPath path) {
        return of(new Mutation.RemoveDir(mount, 0, null), path, null);
    }

    public static Change removeSubtree(String mount, EntryPath path) {
        return of(new Mutation.RemoveSubtree(mount, 0, null), path, null);
    }

    public static Change rename(String mount, EntryPath from, EntryPath to, Mutation.RenameMode mode) {
        return of(new Mutation.Rename(mount, 0, null, mount, 0, null, mode), from, to);
    }

    public static Change link(String mount, EntryPath existing, EntryPath newName) {
        return of(new Mutation.Link(mount, 0, 0, null), existing, newName);
    }

    /** Returns this change with a {@link #path}. */
    public Change at(EntryPath entry) {
        return new Change(mutation, entry, toPath, parents, conditions, mayFail, replaces);
    }

    /** Returns this change with a {@link #toPath}. */
    public Change to(EntryPath destination) {
        return new Change(mutation, path, destination, parents, conditions, mayFail, replaces);
    }

    public Change creatingParents(NewInode directory) {
        return new Change(mutation, path, toPath, directory, conditions, mayFail, replaces);
    }

    /**
     * Makes the removal of a directory fail with CONDITION_FAILED if something is attached to it, or if {@link #creatingParents} with these attributes
     * would give it another owner, mode or ACL. The removal of a tree checks only its top directory.
     */
    public Change ifImplied(NewInode directory) {
        return creatingParents(directory);
    }

    /** Makes the creation of a regular file unlink its name first. The new file takes the owner, mode and ACL of a regular file that had the name. */
    public Change replacing() {
        return new Change(mutation, path, toPath, parents, conditions, mayFail, true);
    }

    /** Returns this change with further conditions, all of which must hold. */
    public Change when(Condition... more) {
        return new Change(mutation, path, toPath, parents, Stream.concat(conditions.stream(), Stream.of(more)).toList(),
                mayFail, replaces);
    }

    /** Requires that the entry still has the inode and the version that the caller has read. */
    public Change ifUnchanged(Attributes read) {
        return when(Condition.inode(read.inode()), Condition.version(read.version()));
    }

    public Change allowingFailure() {
        return new Change(mutation, path, toPath, parents, conditions, true, replaces);
    }

    @Override
    public String mount() {
        return mutation.mount();
    }
}
