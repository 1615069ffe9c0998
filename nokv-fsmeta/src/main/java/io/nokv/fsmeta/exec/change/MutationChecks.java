package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.record.Inodes;

/** What can be said of a request without reading anything. */
final class MutationChecks {
    private MutationChecks() {}

    static void check(Mutation mutation) {
        if (mutation.mount() == null) {
            throw invalid("the request must specify a mount");
        }
        switch (mutation) {
            case Mutation.Create c -> {
                notTrash(c.parent());
                inode("parent", c.parent());
                given("name", c.name());
                given("inode", c.inode());
                newInode(c.inode());
            }
            case Mutation.SetAttr s -> {
                notTrash(s.inode());
                inode("inode", s.inode());
                if (s.mode() != null) {
                    mode(s.mode());
                }
                if (s.size() != null) {
                    notNegative("size", s.size());
                }
                if (s.has(Mutation.SetAttrOption.REFRESH)
                        && !s.equals(Mutation.SetAttr.refresh(s.mount(), s.inode(), s.atimeNs(), s.facts()))) {
                    throw invalid("a SetAttr with REFRESH can set only the atime and the facts");
                }
                boolean twice = s.has(Mutation.SetAttrOption.ATIME_NOW) && s.atimeNs() != null
                        || s.has(Mutation.SetAttrOption.MTIME_NOW) && s.mtimeNs() != null;
                if (twice || s.has(Mutation.SetAttrOption.SIZE_AT_LEAST) && s.size() == null) {
                    throw invalid(
                            "conflicting SetAttr options: ATIME_NOW and MTIME_NOW cannot be combined with an"
                                    + " explicit value for that time, and SIZE_AT_LEAST requires a size");
                }
            }
            case Mutation.Link l -> {
                notTrash(l.parent());
                inode("inode", l.inode());
                inode("parent", l.parent());
                given("name", l.name());
            }
            case Mutation.Open o -> {
                inode("inode", o.inode());
                session(o.session());
            }
            case Mutation.Close c -> {
                inode("inode", c.inode());
                session(c.session());
            }
            case Mutation.Unlink u -> {
                notOrphans(u.parent());
                inode("parent", u.parent());
                given("name", u.name());
            }
            case Mutation.RemoveDir r -> {
                inode("parent", r.parent());
                given("name", r.name());
            }
            case Mutation.RemoveSubtree r -> {
                notOrphans(r.parent());
                inode("parent", r.parent());
                given("name", r.name());
            }
            case Mutation.SetXattr s -> {
                notTrash(s.inode());
                inode("inode", s.inode());
                given("name", s.name());
                given("value", s.value());
                given("mode", s.mode());
                if (s.value().length > NamespaceLimits.MAX_XATTR_BYTES) {
                    throw new NamespaceException(Reason.TOO_LARGE,
                            "the value of extended attribute " + s.name() + " (" + s.value().length
                                    + " bytes) exceeds the limit of " + NamespaceLimits.MAX_XATTR_BYTES + " bytes");
                }
            }
            case Mutation.WriteContent w -> {
                inode("inode", w.inode());
                given("change", w.change());
                ContentChecks.check(w.change());
            }
            case Mutation.RemoveXattr r -> {
                notTrash(r.inode());
                inode("inode", r.inode());
                given("name", r.name());
            }
            case Mutation.Rename r -> {
                notOrphans(r.fromParent());
                notTrash(r.toParent());
                if (r.mode() == Mutation.RenameMode.EXCHANGE) {
                    notTrash(r.fromParent());
                }
                inode("parent", r.fromParent());
                inode("parent", r.toParent());
                given("name", r.fromName());
                given("name", r.toName());
                given("mode", r.mode());
                if (!r.mount().equals(r.toMount())) {
                    throw new NamespaceException(Reason.CROSS_MOUNT,
                            "cannot rename from mount " + r.mount() + " to a different mount, " + r.toMount());
                }
            }
        }
    }

    private static void notTrash(long directory) {
        if (Inodes.isTrash(directory)) {
            throw new NamespaceException(Reason.NOT_PERMITTED,
                    "cannot add or change entries in the trash; entries in the trash can only be restored or permanently deleted");
        }
    }

    private static void notOrphans(long directory) {
        if (directory == Inodes.ORPHANS) {
            throw new NamespaceException(Reason.NOT_PERMITTED,
                    "cannot rename or remove an open file that has already been unlinked; "
                            + "it is deleted when it is last closed");
        }
    }

    private static void session(long session) {
        if (session <= 0) {
            throw invalid("invalid session id " + session + "; get one from CreateSession");
        }
    }

    private static void newInode(NewInode n) {
        given("type", n.type());
        given("facts", n.facts());
        mode(n.mode());
        given("omitted", n.omitted());
        if ((n.omitted().maskedMode() & ~0777) != 0) {
            throw invalid("the masked mode must be between 0 and 777 (octal), not "
                    + Integer.toOctalString(n.omitted().maskedMode()));
        }
        notNegative("size", n.size());
        notNegative("device number", n.rdev());
        boolean device = n.type() == FileType.CHAR_DEVICE || n.type() == FileType.BLOCK_DEVICE;
        if (!device && n.rdev() != 0) {
            throw invalid("an inode of type " + n.type() + " cannot have a device number");
        }
        if (n.type() != FileType.SYMLINK) {
            if (n.target() != null) {
                throw invalid("an inode of type " + n.type() + " cannot have a symlink target");
            }
            return;
        }
        if (n.target() == null || n.target().length == 0 || n.target().length > NamespaceLimits.MAX_TARGET_BYTES) {
            throw invalid("a symlink target must be 1 to " + NamespaceLimits.MAX_TARGET_BYTES + " bytes long, not "
                    + (n.target() == null ? 0 : n.target().length));
        }
        for (byte b : n.target()) {
            if (b == 0) {
                throw invalid("a symlink target must not contain NUL");
            }
        }
        if (n.size() != 0 && n.size() != n.target().length) {
            throw invalid(
                    "the size of a symlink must equal the length of its target, " + n.target().length + ", not "
                            + n.size());
        }
    }

    private static void inode(String what, long inode) {
        if (inode < 0) {
            throw invalid("invalid " + what + " " + inode
                    + ": a negative inode number refers to the result of an earlier step, and is valid only in "
                    + "a transaction");
        }
    }

    private static void mode(int mode) {
        if ((mode & ~Limits.MAX_MODE) != 0) {
            throw invalid("invalid mode " + Integer.toOctalString(mode) + "; the maximum is octal 7777");
        }
    }

    private static void notNegative(String what, long value) {
        if (value < 0) {
            throw invalid("negative " + what + ": " + value);
        }
    }

    private static void given(String what, Object value) {
        if (value == null) {
            throw invalid("the request is missing its " + what);
        }
    }

    private static NamespaceException invalid(String message) {
        return new NamespaceException(Reason.INVALID_ARGUMENT, message);
    }
}
