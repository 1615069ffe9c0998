package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.SetAttrOption;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.read.Permissions;
import java.util.function.Supplier;

/**
 * Changes for an {@link Identity}: asks {@link Permissions} first, in the order in which Linux does, and does what follows from modes and access
 * control lists. What it went by is checked again by the commit, so that a chmod at the same time comes before or after.
 */
final class PermittedChanges {
    private final ChangeSet changes;
    private final MountChanges m;
    private final Permissions may;
    private final boolean subtree;

    /** @param subtree of a rename, whether only a directory may move */
    PermittedChanges(ChangeSet changes, MountChanges m, Identity who, boolean subtree) {
        this.changes = changes;
        this.m = m;
        this.may = new Permissions(m.reads, who);
        this.subtree = subtree;
    }

    /** A refusal leaves the transaction as it was. */
    MutationResult apply(Mutation mutation) {
        return switch (mutation) {
            case Mutation.Create c -> create(c);
            case Mutation.Link l -> {
                makesName(l.parent(), l.name());
                yield changes.apply(l);
            }
            case Mutation.Unlink u -> {
                removesName(u.parent(), u.name());
                yield changes.apply(u);
            }
            case Mutation.RemoveDir r -> {
                removesName(r.parent(), r.name());
                yield changes.apply(r);
            }
            case Mutation.Rename r -> {
                renames(r);
                yield changes.apply(r, subtree);
            }
            case Mutation.SetAttr s -> setAttr(s);
            case Mutation.SetXattr s -> setXattr(s);
            case Mutation.WriteContent w -> writeContent(w);
            case Mutation.RemoveXattr r -> {
                changesXattr(r.inode(), r.name().toString());
                yield changes.apply(r);
            }
            case Mutation.RemoveSubtree r when !may.who.isRoot() -> throw new NamespaceException(Reason.UNSUPPORTED,
                    "cannot remove tree " + r.name() + " in one step as uid " + may.who.uid()
                            + ": only root can do that; remove its entries one by one");
            case Mutation.RemoveSubtree r -> changes.apply(r);
            case Mutation.Open o -> changes.apply(o);
            case Mutation.Close c -> changes.apply(c);
        };
    }

    /** All of it or nothing. */
    private MutationResult together(Supplier<MutationResult> several) {
        ChangeSet.Mark before = changes.mark();
        try {
            return several.get();
        } catch (RuntimeException | Error e) {
            changes.rollbackTo(before);
            throw e;
        }
    }

    /** Null when it is none: whoever makes the change refuses it. */
    private Attributes searched(long directory) {
        Attributes found = m.checkedAttributes(directory);
        if (found == null || found.type() != FileType.DIRECTORY) {
            return null;
        }
        may.require(found, Permissions.SEARCH);
        return found;
    }

    private Attributes entry(long parent, FileName name) {
        Found found = m.reads.dentry(parent, name);
        return found == null ? null : m.reads.attributes(found);
    }

    private Attributes makesName(long parent, FileName name) {
        Attributes directory = searched(parent);
        if (directory != null && entry(parent, name) == null) {
            may.require(directory, Permissions.WRITE | Permissions.SEARCH);
        }
        return directory;
    }

    private void removesName(long parent, FileName name) {
        Attributes directory = searched(parent);
        Attributes victim = directory == null ? null : entry(parent, name);
        if (victim != null) {
            removes(directory, victim);
        }
    }

    private void removes(Attributes directory, Attributes victim) {
        may.require(directory, Permissions.WRITE | Permissions.SEARCH);
        if ((directory.mode() & Permissions.STICKY) != 0 && !may.owns(victim) && !may.owns(directory)) {
            throw may.notPermitted("directory " + directory.inode() + " is sticky, and inode " + victim.inode()
                    + " belongs to user " + victim.uid());
        }
    }

    private void renames(Mutation.Rename r) {
        Attributes from = searched(r.fromParent());
        Attributes to = searched(r.toParent());
        Attributes source = from == null || to == null ? null : entry(r.fromParent(), r.fromName());
        Attributes target = source == null ? null : entry(r.toParent(), r.toName());
        boolean refused = source == null || target == null && r.mode() == Mutation.RenameMode.EXCHANGE
                || target != null && (r.mode() == Mutation.RenameMode.NO_REPLACE || target.inode() == source.inode());
        if (refused) {
            return;
        }
        removes(from, source);
        if (target == null) {
            may.require(to, Permissions.WRITE | Permissions.SEARCH);
        } else {
            removes(to, target);
            if (r.mode() == Mutation.RenameMode.REPLACE && source.type() == FileType.DIRECTORY
                    && target.type() != FileType.DIRECTORY) {
                // Linux reports the mismatch of types before a missing permission on the moved directory.
                return;
            }
        }
        if (r.fromParent() != r.toParent()) {
            getsOtherParent(source);
            if (r.mode() == Mutation.RenameMode.EXCHANGE) {
                getsOtherParent(target);
            }
        }
    }

    /** Its {@code ..} changes. */
    private void getsOtherParent(Attributes moved) {
        if (moved.type() == FileType.DIRECTORY) {
            may.require(moved, Permissions.WRITE);
        }
    }

    // ---- new inodes ---------------------------------------------------------------------------------------------

    private MutationResult create(Mutation.Create c) {
        Attributes directory = makesName(c.parent(), c.name());
        NewInode n = c.inode();
        boolean device = n.type() == FileType.CHAR_DEVICE || n.type() == FileType.BLOCK_DEVICE;
        if (device && !may.who.isRoot()) {
            throw may.notPermitted("only root can create devices");
        }
        if (directory == null) {
            return changes.apply(c);
        }
        return creation(directory, n).apply(m, c);
    }

    /** Returns the result of creating {@code n} in a directory under this identity. */
    Creation creation(Attributes directory, NewInode n) {
        boolean isDirectory = n.type() == FileType.DIRECTORY;
        boolean inherits = (directory.mode() & Permissions.SETGID) != 0;
        int group = inherits ? directory.gid() : may.who.gid();
        Creation masked = Creation.in(m, directory.inode(), n, may.who.umask());
        int mode = masked.inode().mode();
        if (isDirectory && inherits) {
            mode |= Permissions.SETGID;
        } else if (!isDirectory && (mode & 02010) == 02010 && !may.maySetGroup(group)) {
            mode &= ~Permissions.SETGID;
        }
        return new Creation(new NewInode(n.type(), mode,
                may.who.uid(), group, n.size(), n.rdev(), n.times(), n.target())
                .withCreator(n.creator()).withNumber(n.number())
                .withFacts(n.facts().after(false, may.who.uid() != n.uid(), group != n.gid())),
                masked.acls());
    }

    // ---- attributes ---------------------------------------------------------------------------------------------

    private MutationResult setAttr(Mutation.SetAttr s) {
        Attributes before = m.checkedAttributes(s.inode());
        if (before == null) {
            return changes.apply(s);
        }
        mayChangeOwner(s, before);
        boolean touches = s.has(SetAttrOption.ATIME_NOW) && s.has(SetAttrOption.MTIME_NOW);
        // As in truncate(2) and write(2), write permission is enough to update the mtime together with the size.
        boolean times = s.atimeNs() != null || s.mtimeNs() != null || s.ctimeNs() != null
                || s.has(SetAttrOption.ATIME_NOW) || (s.has(SetAttrOption.MTIME_NOW) && s.size() == null);
        if (s.mode() != null || s.facts() != null || s.has(SetAttrOption.REFRESH) || times && !touches) {
            may.requireOwner(before);
        }
        if (s.size() != null || touches && !may.owns(before)) {
            may.require(before, Permissions.WRITE);
        }
        Integer mode = mode(s, before);
        return changes.apply(new Mutation.SetAttr(s.mount(), s.inode(), mode, s.uid(), s.gid(), s.size(), s.atimeNs(),
                s.mtimeNs(), s.ctimeNs(), s.options(), s.facts()));
    }

    /** The owner may fill a read-only file in the transaction that creates it, as open(2) allows. The owner could also change its mode. */
    private MutationResult writeContent(Mutation.WriteContent w) {
        Attributes before = m.checkedAttributes(w.inode());
        if (before == null || !Permissions.isRegular(before)) {
            return changes.apply(w);
        }
        if (before.version() != 0 || !may.owns(before)) {
            may.require(before, Permissions.WRITE);
        }
        if (w.mtimeNs() != null) {
            may.requireOwner(before);
        }
        int mode = may.who.isRoot() || !w.change().changesBytes() ? before.mode() : may.withoutPrivileges(before);
        return together(() -> {
            MutationResult written = changes.apply(w);
            return mode == before.mode()
                    ? written
                    : changes.apply(
                            new Mutation.SetAttr(w.mount(), w.inode(), mode, null, null, null, null, null, null));
        });
    }

    private void mayChangeOwner(Mutation.SetAttr s, Attributes before) {
        if (may.who.isRoot()) {
            return;
        }
        boolean owns = may.who.uid() == before.uid();
        if (s.uid() != null && !(owns && s.uid() == before.uid())) {
            throw may.notPermitted("only root can change the owner of inode " + before.inode());
        }
        if (s.gid() != null && !(owns && (s.gid() == before.gid() || may.who.isIn(s.gid())))) {
            throw may.notPermitted("cannot change the group of inode " + before.inode() + " to " + s.gid());
        }
    }

    /** Null when it stays. */
    private Integer mode(Mutation.SetAttr s, Attributes before) {
        if (s.mode() != null) {
            int group = s.gid() == null ? before.gid() : s.gid();
            return may.maySetGroup(group) ? s.mode() : (Integer) (s.mode() & ~Permissions.SETGID);
        }
        boolean ofOwner = (s.uid() != null || s.gid() != null) && before.type() != FileType.DIRECTORY;
        boolean ofContents = s.size() != null && !may.who.isRoot() && Permissions.isRegular(before);
        int left = ofOwner || ofContents ? may.withoutPrivileges(before) : before.mode();
        return left == before.mode() ? null : (Integer) left;
    }

    // ---- extended attributes ------------------------------------------------------------------------------------

    private Attributes changesXattr(long inode, String name) {
        Attributes of = m.checkedAttributes(inode);
        if (of == null) {
            return null;
        }
        if (name.startsWith("user.")) {
            if (!Permissions.isRegular(of) && of.type() != FileType.DIRECTORY) {
                throw may.notPermitted("an inode of type " + of.type() + " cannot have user.* attributes");
            }
            if (of.type() == FileType.DIRECTORY && (of.mode() & Permissions.STICKY) != 0) {
                may.requireOwner(of);
            }
            // As in writeContent, the owner may complete a read-only file in the transaction that creates it.
            if (of.isDirectory() || of.version() != 0 || of.createdNs() != m.nowNs() || !may.owns(of)) {
                may.require(of, Permissions.WRITE);
            }
        } else if (name.equals(PosixAcl.ACCESS.toString()) || name.equals(PosixAcl.DEFAULT.toString())) {
            may.requireOwner(of);
        } else if (!may.who.isRoot()) {
            throw may.notPermitted("only root can change the extended attribute " + name);
        }
        return of;
    }

    private MutationResult setXattr(Mutation.SetXattr s) {
        Attributes named = s.name().equals(PosixAcl.DEFAULT) ? m.checkedAttributes(s.inode()) : null;
        if (named != null && !named.isDirectory() && PosixAcl.stored(s.value()) != null) {
            // Linux reports the wrong type before it checks the owner.
            return changes.apply(s);
        }
        Attributes of = changesXattr(s.inode(), s.name().toString());
        if (of == null || !s.name().equals(PosixAcl.ACCESS) || PosixAcl.stored(s.value()) == null
                || (of.mode() & Permissions.SETGID) == 0 || may.maySetGroup(of.gid())) {
            return changes.apply(s);
        }
        return together(() -> {
            int mode = changes.apply(s).entry().attributes().mode() & ~Permissions.SETGID;
            return changes.apply(new Mutation.SetAttr(s.mount(), s.inode(), mode, null, null, null, null, null, null));
        });
    }
}
