package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The encoding of the requests about extended attributes. */
final class Xattrs {
    private Xattrs() {}

    /** Reads a name. Those of ACLs are rejected, because the file system does not enforce ACLs. */
    static XattrName nextName(Request r) {
        byte[] name = r.nextString();
        if (new String(name, StandardCharsets.ISO_8859_1).startsWith("system.")) {
            throw new Errno.Refusal(Errno.EOPNOTSUPP);
        }
        return XattrName.of(name);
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
