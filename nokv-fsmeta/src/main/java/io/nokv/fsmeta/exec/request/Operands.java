package io.nokv.fsmeta.exec.request;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The entries that a {@link Change} names, by path or by inode.
 *
 * @param source the entry of the change; for a rename or link, the existing one
 * @param destination the new name of a rename or link; otherwise null
 */
record Operands(Operand source, @Nullable Operand destination) {
    /**
     * One entry.
     *
     * @param inode the inode or parent that the mutation names
     * @param isName whether the mutation creates, moves or removes a name; otherwise it works on an inode
     */
    record Operand(@Nullable EntryPath path, long inode, @Nullable FileName name, boolean isName) {
        /** Returns the path by which a condition finds the entry. */
        EntryPath asPath() {
            if (path != null) {
                return isName ? path.withoutTrailingSlash() : path;
            }
            if (inode == 0) {
                throw invalid("the request must identify its target by an inode number or a path");
            }
            return name == null ? EntryPath.ofInode(inode) : EntryPath.below(inode, name.bytes());
        }

        private void check() {
            if (path == null) {
                if (isName && name == null) {
                    throw invalid("the request must identify its target by a name or a path");
                }
            } else if (inode != 0 || name != null) {
                throw invalid("the request has both the path " + path
                        + " and an inode or name; leave the inode and name unset");
            } else if (isName && path.name() == null) {
                throw invalid(
                        "cannot create, move or remove path " + path + ": the path must end with the name of an entry");
            } else if (isName && path.symlinks() == EntryPath.Symlinks.ALL) {
                throw invalid("cannot follow the last symlink of " + path
                        + ", because the call creates, moves or removes that name itself; do not use SYMLINKS_ALL");
            }
        }
    }

    /** Returns the operands without validating them. */
    static Operands of(Change change) {
        EntryPath path = change.path();
        return switch (change.mutation()) {
            case Mutation.Create c -> new Operands(new Operand(path, c.parent(), c.name(), true), null);
            case Mutation.Unlink u -> new Operands(new Operand(path, u.parent(), u.name(), true), null);
            case Mutation.RemoveDir r -> new Operands(new Operand(path, r.parent(), r.name(), true), null);
            case Mutation.RemoveSubtree r -> new Operands(new Operand(path, r.parent(), r.name(), true), null);
            case Mutation.Rename r -> new Operands(new Operand(path, r.fromParent(), r.fromName(), true),
                    new Operand(change.toPath(), r.toParent(), r.toName(), true));
            case Mutation.Link l -> new Operands(new Operand(path, l.inode(), null, false),
                    new Operand(change.toPath(), l.parent(), l.name(), true));
            case Mutation other -> new Operands(new Operand(path, RememberedAnswers.inodeOf(other), null, false), null);
        };
    }

    /** @throws NamespaceException INVALID_ARGUMENT or CROSS_MOUNT */
    void check(Change change) {
        source.check();
        if (destination != null) {
            destination.check();
        } else if (change.toPath() != null || (!change.conditions().isEmpty()
                && change.conditions().stream().anyMatch(Condition::isOfDestination))) {
            throw invalid("only a rename or a link can have a destination path or a condition on its destination");
        }
        NewInode parents = change.parents();
        if (parents != null && parents.type() != FileType.DIRECTORY) {
            throw invalid("the field `parents` (the attributes for missing parent directories) must have the type"
                    + " DIRECTORY, not " + parents.type());
        }
        if (parents != null && !(change.mutation() instanceof Mutation.RemoveDir)
                && !(change.mutation() instanceof Mutation.RemoveSubtree)
                && (change.mutation() instanceof Mutation.Create ? change.path() : change.toPath()) == null) {
            throw invalid(
                    "the field `parents` is allowed only if the call creates, links or renames an entry by path,"
                            + " or removes a directory");
        }
        if (change.replaces() && !(change.mutation() instanceof Mutation.Create c && c.inode() != null
                && c.inode().type() == FileType.FILE)) {
            throw invalid("the field `replace` is allowed only if the call creates a regular file");
        }
        if (change.mutation() instanceof Mutation.Rename r && !Objects.equals(r.mount(), r.toMount())) {
            throw new NamespaceException(Reason.CROSS_MOUNT,
                    "cannot rename from mount " + r.mount() + " to mount " + r.toMount()
                            + ": a rename must stay within one mount");
        }
    }

    private static NamespaceException invalid(String message) {
        return new NamespaceException(Reason.INVALID_ARGUMENT, message);
    }
}
