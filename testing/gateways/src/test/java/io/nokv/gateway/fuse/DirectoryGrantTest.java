package io.nokv.gateway.fuse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.gateway.SecuredServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mount of a user who has a grant on one directory only. */
@Tag(Tier.SYSTEM)
class DirectoryGrantTest {
    @Test
    void readsStartNoSync(@TempDir Path scratch) throws IOException {
        TestMount.assumeMountable();
        Path mounted = scratch.resolve("mounted");
        try (SecuredServer server = new SecuredServer(scratch, MountStorage.NONE)) {
            server.createUser("ada", "/home", Privilege.WRITE);
            long home = server.namespace().stat(SecuredServer.MOUNT, EntryPath.of("/home"), 0).entry().inode();
            int files = 100;
            for (int i = 0; i < files; i++) {
                server.namespace().apply(
                        Change.create(SecuredServer.MOUNT, EntryPath.of("/home/" + i), NewInode.file(0644)), null);
            }
            try (NamespaceClient client = NamespaceClient.connect(server.options("ada", SecuredServer.PASSWORD));
                    TestMount _ = TestMount.on(mounted, client, home, scratch.resolve("blobs"),
                            Duration.ofMinutes(1))) {
                long start = System.nanoTime();
                long before = server.syncs();
                for (int i = 0; i < files; i++) {
                    assertEquals("", Files.readString(mounted.resolve(Integer.toString(i))));
                }
                long syncs = server.syncs() - before;
                // The server syncs all opens together every 200 ms, and the mount once a second.
                assertTrue(syncs <= 2 + (System.nanoTime() - start) / 160_000_000, syncs + " syncs");
            }
        }
    }

    @Test
    void anUnlinkedTemporaryFileIsWrittenAndRead(@TempDir Path scratch) throws IOException {
        TestMount.assumeMountable();
        Path mounted = scratch.resolve("mounted");
        try (SecuredServer server = new SecuredServer(scratch, MountStorage.NONE)) {
            server.createUser("ada", "/home", Privilege.WRITE);
            long home = server.namespace().stat(SecuredServer.MOUNT, EntryPath.of("/home"), 0).entry().inode();
            try (NamespaceClient client = NamespaceClient.connect(server.options("ada", SecuredServer.PASSWORD));
                    TestMount _ = TestMount.on(mounted, client, home, scratch.resolve("blobs"),
                            Duration.ofMinutes(1))) {
                Path temporary = Files.createDirectory(mounted.resolve("tmp")).resolve("f");
                try (RandomAccessFile file = new RandomAccessFile(temporary.toFile(), "rw")) {
                    file.writeBytes("before, ");
                    Files.delete(temporary);
                    Files.delete(temporary.getParent());
                    file.writeBytes("after, cut");
                    file.getFD().sync();
                    file.setLength("before, after".length());
                    file.seek(0);
                    assertEquals("before, after", file.readLine());
                }
            }
        }
    }
}
