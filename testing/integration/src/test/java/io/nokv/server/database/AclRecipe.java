package io.nokv.server.database;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.TreeMap;

/**
 * The program that wrote the fixtures {@code acl-2*} through a server of release 0.2.0, which stored an ACL without changing the mode. The directories
 * in {@code /t} combine modes and ACLs, and are named {@code MODE-ACL}. The snapshot {@code old} has them all. The ACLs are indexed, and there is a
 * hard-linked file and a retired mount. The fixture {@code acl-3} is {@code acl-2} after release 0.3.0 has opened it and taken the snapshot
 * {@code new}.
 */
public final class AclRecipe {
    static final XattrName ACCESS = XattrName.of("system.posix_acl_access");
    private static final Map<String, byte[]> ACLS = new TreeMap<>(Map.of(
            "closed", acl(1, 7, -1, 4, 5, -1, 32, 0, -1),
            "open", acl(1, 7, -1, 4, 7, -1, 32, 7, -1),
            "named", acl(1, 5, -1, 2, 7, 1001, 4, 0, -1, 8, 5, 300, 16, 7, -1, 32, 0, -1),
            "masked", acl(1, 7, -1, 2, 7, 1001, 4, 7, -1, 16, 0, -1, 32, 5, -1),
            "denying", acl(1, 7, -1, 2, 0, 1001, 4, 2, -1, 16, 2, -1, 32, 5, -1),
            "empty", acl(),
            "malformed", new byte[]{1, 2, 3}));

    private AclRecipe() {}

    /** Writes the entries. The argument is the gRPC port of the server. */
    public static void main(String[] arguments) {
        try (NamespaceClient server = NamespaceClient
                .connect(NamespaceClientOptions.of("127.0.0.1", Integer.parseInt(arguments[0])))) {
            long top = create(server, "default", Namespace.ROOT_INODE, "t", FileType.DIRECTORY, 0755, null);
            server.createIndex("default", "acls", ACCESS);
            for (int mode : new int[]{0775, 0750, 0705, 0700}) {
                ACLS.forEach((name, acl) -> create(server, "default", top, Integer.toOctalString(mode) + "-" + name,
                        FileType.DIRECTORY, mode, acl));
            }
            long closed = server.lookup("default", top, FileName.of("775-closed"), 0).inode();
            create(server, "default", closed, "secret", FileType.FILE, 0644, null);
            create(server, "default", top, "file", FileType.FILE, 04666, ACLS.get("named"));
            long linked = create(server, "default", top, "linked", FileType.FILE, 0664, ACLS.get("closed"));
            server.apply(new Mutation.Link("default", linked, top, FileName.of("link")), null);
            server.snapshotSubtree("default", top, "old");
            server.registerMount("retired");
            server.apply(new Mutation.SetXattr("retired", Namespace.ROOT_INODE, ACCESS, ACLS.get("closed"),
                    Mutation.XattrMode.ANY), null);
            server.retireMount("retired");
        }
    }

    private static long create(Namespace server, String mount, long parent, String name, FileType type, int mode,
            byte[] acl) {
        long inode = server.apply(new Mutation.Create(mount, parent, FileName.of(name),
                new NewInode(type, mode, 1000, 100, 0, 0, null, null)), null).entry().inode();
        if (acl != null) {
            server.apply(new Mutation.SetXattr(mount, inode, ACCESS, acl, Mutation.XattrMode.ANY), null);
        }
        return inode;
    }

    /** Encodes triples of tag, permissions and id. */
    private static byte[] acl(int... entries) {
        ByteBuffer out = ByteBuffer.allocate(4 + entries.length / 3 * 8).order(ByteOrder.LITTLE_ENDIAN).putInt(2);
        for (int i = 0; i < entries.length; i += 3) {
            out.putShort((short) entries[i]).putShort((short) entries[i + 1]).putInt(entries[i + 2]);
        }
        return out.array();
    }
}
