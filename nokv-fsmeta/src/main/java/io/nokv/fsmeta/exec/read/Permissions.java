package io.nokv.fsmeta.exec.read;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.XattrRecord;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** What an {@link Identity} may do with inodes as {@code reads} shows them: the rules of Linux for mode bits and access control lists. */
public final class Permissions {
    public static final int READ = 4;
    public static final int WRITE = 2;
    public static final int SEARCH = 1;

    static final int SETUID = 04000;
    public static final int SETGID = 02000;
    public static final int STICKY = 01000;
    private static final int GROUP_CLASS = 070;
    private static final int OTHER_CLASS = 07;
    private static final int GROUP_EXECUTES = 010;

    private final NamespaceReads reads;
    public final Identity who;

    public Permissions(NamespaceReads reads, Identity who) {
        this.reads = reads;
        this.who = who;
    }

    /** For a read of {@code directory}, when the call has an identity. What is none is refused by the read itself. */
    public static void ofCall(NamespaceReads reads, long directory, int wanted) {
        Identity who = CallContext.current().identity();
        NamespaceReads.FoundInode found = who == null || who.isRoot() || !Inodes.mayBeDirectory(directory)
                ? null
                : reads.inode(directory);
        if (found != null) {
            new Permissions(reads, who).require(reads.accessAttributes(directory, found), wanted);
        }
    }

    /** The same of an extended attribute. */
    public static void ofXattr(NamespaceReads reads, long inode, XattrName name) {
        Identity who = CallContext.current().identity();
        if (who != null && reads.inode(inode) != null) {
            new Permissions(reads, who).requireXattr(reads.getAttr(inode), name.toString());
        }
    }

    /** The same of all of them with their values. */
    public static void ofXattrs(NamespaceReads reads, long inode) {
        Identity who = CallContext.current().identity();
        if (who != null && reads.inode(inode) != null) {
            new Permissions(reads, who).require(reads.getAttr(inode), READ);
        }
    }

    /** For what has no like in Linux, and would show or change more than an identity may. */
    public static void notForIdentities(String what) {
        Identity who = CallContext.current().identity();
        if (who != null && !who.isRoot()) {
            throw new NamespaceException(Reason.UNSUPPORTED, what + " cannot enforce POSIX permissions, so it"
                    + " requires uid 0 or a call without a POSIX identity; this call has uid " + who.uid());
        }
    }

    /** PERMISSION_DENIED. */
    public void require(Attributes of, int wanted) {
        if (!permits(of, wanted)) {
            throw denied(of.inode(), wanted);
        }
    }

    NamespaceException denied(long inode, int wanted) {
        return new NamespaceException(Reason.PERMISSION_DENIED, "user " + who.uid() + " may not "
                + ((wanted & WRITE) != 0 ? "write to" : (wanted & READ) != 0 ? "read" : "search") + " inode " + inode
                + " of mount " + reads.mountName);
    }

    public boolean permits(Attributes of, int wanted) {
        return permits(who, of, wanted, _ -> acl(reads, of));
    }

    /** @param acls the access ACL of an inode as readers see it, or null */
    public static boolean permits(Identity who, Attributes of, int wanted, LongFunction<byte[]> acls) {
        if (who.isRoot()) {
            return true;
        }
        if (who.uid() == of.uid()) {
            return (of.mode() >> 6 & wanted) == wanted;
        }
        PosixAcl acl = (of.mode() & (GROUP_CLASS | OTHER_CLASS)) == 0 ? null : PosixAcl.stored(acls.apply(of.inode()));
        int mode = acl == null ? of.mode() : acl.mode();
        if (acl != null && (mode & GROUP_CLASS) != 0) {
            return acl.permits(who, of, wanted);
        }
        return ((who.isIn(of.gid()) ? mode >> 3 : mode) & wanted) == wanted;
    }

    /** Returns the access ACL that is enforced for an inode, or null. */
    public static byte @Nullable [] acl(NamespaceReads reads, Attributes of) {
        byte[] key = Keys.xattr(reads.mount, of.inode(), PosixAcl.ACCESS);
        byte[] row = reads.view.get(key);
        return row == null
                ? null
                : EnforcedAcls.effective(reads, PosixAcl.ACCESS,
                        NamespaceReads.decoded(key, row, XattrRecord::decode).value(), () -> of);
    }

    public boolean owns(Attributes of) {
        return who.isRoot() || who.uid() == of.uid();
    }

    /** OPERATION_NOT_PERMITTED. */
    public void requireOwner(Attributes of) {
        if (!owns(of)) {
            throw notPermitted("inode " + of.inode() + " belongs to user " + of.uid());
        }
    }

    public NamespaceException notPermitted(String why) {
        return new NamespaceException(Reason.OPERATION_NOT_PERMITTED,
                "operation not permitted for user " + who.uid() + ": " + why + " in mount " + reads.mountName);
    }

    /** Whether the setgid bit may be set on an inode of {@code group}. */
    public boolean maySetGroup(int group) {
        return who.isRoot() || who.isIn(group);
    }

    /** The mode of a file whose contents or owner change. */
    public int withoutPrivileges(Attributes of) {
        int mode = of.mode() & ~SETUID;
        return (mode & GROUP_EXECUTES) != 0 || !maySetGroup(of.gid()) ? mode & ~SETGID : mode;
    }

    /** Reading a user's extended attribute; others are for everybody or for nobody. */
    void requireXattr(Attributes of, String name) {
        if (name.startsWith("user.")) {
            require(of, READ);
        } else if (isHidden(who, name)) {
            throw new NamespaceException(Reason.XATTR_NOT_FOUND,
                    "inode " + of.inode() + " of mount " + reads.mountName + " has no extended attribute " + name);
        }
    }

    /** Returns whether an attribute appears not to exist. Only root sees the trusted namespace. */
    public static boolean isHidden(@Nullable Identity who, String name) {
        return who != null && !who.isRoot() && name.startsWith("trusted.");
    }

    public static boolean isRegular(Attributes of) {
        return of.type() == FileType.FILE;
    }
}
