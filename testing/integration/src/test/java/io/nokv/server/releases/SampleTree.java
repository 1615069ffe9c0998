package io.nokv.server.releases;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The tree that the SQL scripts of all releases expect in the mount {@code m}. The recorded results depend on it, so it cannot change. */
public final class SampleTree {
    static final String MOUNT = "m";

    private final Namespace namespace;

    private SampleTree(Namespace namespace) {
        this.namespace = namespace;
    }

    /** Creates the tree. Uses only the API of the first release. */
    static void plant(Namespace namespace) {
        namespace.registerMount(MOUNT);
        SampleTree tree = new SampleTree(namespace);
        tree.plant();
        // The manuals use this directory.
        tree.file(tree.create(Namespace.ROOT_INODE, "data", NewInode.directory(0755)), "x.csv", 5_000, 1_000);
    }

    /** Creates only the entries that the scripts expect. The mount must exist. */
    public static void plantForScripts(Namespace namespace) {
        new SampleTree(namespace).plant();
    }

    private void plant() {
        long a = create(Namespace.ROOT_INODE, "a", NewInode.directory(0755));
        long b = create(a, "b", NewInode.directory(0755));
        create(Namespace.ROOT_INODE, "empty", NewInode.directory(0755));
        long odd = create(Namespace.ROOT_INODE, "odd", NewInode.directory(0755));
        for (int i = 0; i < 5; i++) {
            file(a, "file" + i, 100L * i, 0);
            file(b, "deep" + i, 10L * i, 0);
        }
        create(a, "link", NewInode.symlink(new byte[]{'b'}));
        long top = file(Namespace.ROOT_INODE, "top", 7, 5);
        namespace.apply(new Mutation.Link(MOUNT, top, a, FileName.of("twin")), null);
        for (byte[] name : List.of(new byte[]{-1, -2}, "back\\slash".getBytes(StandardCharsets.UTF_8),
                "日本".getBytes(StandardCharsets.UTF_8), "ÿ".getBytes(StandardCharsets.UTF_8), new byte[]{'z'})) {
            namespace.apply(new Mutation.Create(MOUNT, odd, FileName.of(name), NewInode.file(0600)), null);
        }
    }

    private long file(long parent, String name, long size, int uid) {
        long inode = create(parent, name, NewInode.file(0644));
        namespace.apply(new Mutation.SetAttr(MOUNT, inode, null, uid, null, size, null, null, null), null);
        return inode;
    }

    private long create(long parent, String name, NewInode inode) {
        namespace.apply(new Mutation.Create(MOUNT, parent, FileName.of(name), inode), null);
        return namespace.lookup(MOUNT, parent, FileName.of(name), 0).attributes().inode();
    }
}
