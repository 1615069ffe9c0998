package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Xattr;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Sample access ACLs, and the model's own rules for how an ACL and a mode follow each other. */
final class ModelAcls {
    static final byte[] EMPTY = {2, 0, 0, 0};
    static final byte[] MALFORMED = {1, 2, 3};
    /** Equivalent to mode 0775. */
    static final byte[] MINIMAL = of(0x01, 7, -1, 0x04, 7, -1, 0x20, 5, -1);
    private static final int HEADER = 4;
    private static final int ENTRY = 8;

    private ModelAcls() {}

    /** Returns an ACL for the permission bits of {@code mode} that gives {@code uid} all rights and the owning group none. */
    static byte[] granting(int uid, int mode) {
        return of(0x01, (mode >> 6) & 7, -1, 0x02, 7, uid, 0x04, 0, -1, 0x10, (mode >> 3) & 7, -1, 0x20, mode & 7, -1);
    }

    /** Encodes triples of tag, permissions and id. */
    private static byte[] of(int... entries) {
        ByteBuffer out = ByteBuffer.allocate(HEADER + entries.length / 3 * ENTRY).order(ByteOrder.LITTLE_ENDIAN);
        out.putInt(2);
        for (int i = 0; i < entries.length; i += 3) {
            out.putShort((short) entries[i]).putShort((short) entries[i + 1]).putInt(entries[i + 2]);
        }
        return out.array();
    }

    /** Returns the offset of the permissions of the owner (0), the group class (1) or the others (2). */
    private static int offset(byte[] acl, int which) {
        return 2 + (which == 0 ? HEADER : acl.length - (3 - which) * ENTRY);
    }

    static void followMode(ModelNode node) {
        node.xattrs.computeIfPresent(PosixAcl.ACCESS, (name, before) -> {
            byte[] acl = before.value().clone();
            for (int which = 0; which < 3; which++) {
                acl[offset(acl, which)] = (byte) ((node.mode >> (6 - 3 * which)) & 7);
            }
            return new Xattr(name, acl);
        });
    }

    /** Sets a well-formed access ACL. */
    static void set(ModelNode node, byte[] acl) {
        node.xattrs.remove(PosixAcl.ACCESS);
        if (acl.length > MINIMAL.length) {
            node.xattrs.put(PosixAcl.ACCESS, new Xattr(PosixAcl.ACCESS, acl));
        }
        if (acl.length > HEADER) {
            node.mode = (node.mode & ~0777) | (acl[offset(acl, 0)] << 6) | (acl[offset(acl, 1)] << 3)
                    | acl[offset(acl, 2)];
        }
    }
}
