package io.nokv.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The user who removed a tree cannot choose where an administrator restores it. */
class TrashRestoreTest {
    private static final String MOUNT = "default";

    private static long create(Namespace namespace, long parent, String name, NewInode inode) {
        return namespace.apply(new Mutation.Create(MOUNT, parent, FileName.of(name), inode), null).entry().inode();
    }

    @Test
    void aRestoreDoesNotFollowASymlinkThatReplacedTheDirectory(@TempDir Path directory) {
        String data = directory.resolve("data").toString();
        String name;
        try (Database database = Database.open(Path.of(data), DatabaseOptions.defaults())) {
            Namespace all = database.namespace();
            create(all, Namespace.ROOT_INODE, "hid", NewInode.directory(0700));
            long pub = create(all, Namespace.ROOT_INODE, "pub", NewInode.directory(0755));
            long parent = create(all, pub, "d", NewInode.directory(0755));
            create(all, parent, "x", NewInode.file(0644));
            all.apply(new Mutation.RemoveSubtree(MOUNT, parent, FileName.of("x")), null);
            all.apply(new Mutation.RemoveDir(MOUNT, pub, FileName.of("d")), null);
            create(all, pub, "d", NewInode.symlink(NameEscapes.unescape("/hid")));
            name = all.readDir(MOUNT, Namespace.TRASH_INODE, null, 1, 0).items().getFirst().name().escaped();
        }
        CapturedRun rejected = CapturedRun.of("trash", "restore", name, "--data", data).expect(ExitCode.FAILED);
        assertTrue(rejected.err().contains("/pub/d has become a symlink"), rejected.err());
        assertEquals(0, CapturedRun.of("trash", "restore", name, "--to", "/pub/x", "--data", data).code());
    }
}
