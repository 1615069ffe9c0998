package io.nokv.gateway.fuse;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.io.ByteArrayOutputStream;
import java.util.List;

/** The encoding of the requests about extended attributes. */
final class Xattrs {
    private static final XattrName SELINUX = XattrName.of("security.selinux");

    private Xattrs() {}

    /** Reads the name of an extended attribute. The mount accepts only POSIX ACLs under "system.", because the kernel enforces no others. */
    static XattrName nextName(Request r) {
        XattrName name = XattrName.of(r.nextString());
        if (name.escaped().startsWith("system.") && !PosixAcl.isAcl(name)) {
            throw new Errno.Refusal(Errno.EOPNOTSUPP);
        }
        return name;
    }

    /** Returns the error for a missing attribute. The mount assigns no SELinux labels, and EOPNOTSUPP stops {@code ls -l} from requesting each. */
    static Errno.Refusal missing(XattrName name) {
        return new Errno.Refusal(name.equals(SELINUX) ? Errno.EOPNOTSUPP : Errno.ENODATA);
    }

    /** Replies to LISTXATTR. */
    static void putNames(Request r, List<Xattr> xattrs) {
        ByteArrayOutputStream names = new ByteArrayOutputStream();
        for (Xattr xattr : xattrs) {
            names.writeBytes(xattr.name().bytes());
            names.write(0);
        }
        put(r, r.nextInt(), names.toByteArray());
    }

    /** Replies with a value, or with its length if {@code room} is 0. */
    static void put(Request r, int room, byte[] value) {
        if (room == 0) {
            r.answer().putInt(value.length).putInt(0);
        } else if (value.length > room) {
            throw new Errno.Refusal(Errno.ERANGE);
        } else {
            r.answer().put(value);
        }
    }
}
