package io.nokv.gateway.fuse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.gateway.SecuredServer;
import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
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
    void theErrorForAHiddenRootHasACommandForEachGrantedDirectory(@TempDir Path scratch) throws IOException {
        try (SecuredServer server = new SecuredServer(scratch,
                MountStorage.NONE.withBlobStore(Files.createDirectory(scratch.resolve("blobs")).toString()))) {
            server.createUser("ada", "/teams/vision", Privilege.WRITE);
            server.createUser("staff", "/shared data", Privilege.READ);
            server.createUser("bob", "/teams/secret", Privilege.WRITE);
            server.namespace().users().setMember("ada", "staff", true);
            server.createUser("former", "/removed", Privilege.READ);
            server.namespace().users().setMember("ada", "former", true);
            server.namespace().apply(
                    new Mutation.RemoveSubtree(SecuredServer.MOUNT, Namespace.ROOT_INODE, FileName.of("removed")),
                    null);
            List<String> command = new ArrayList<>(List.of("fuse", scratch.toString(), "--addr", server.address()));
            command.addAll(server.arguments("ada"));
            String prefix = "  nokv " + String.join(" ", command) + " --path ";
            for (List<String> more : List.of(List.<String>of(), List.of("--path", "/teams"), List.of("--path=/no"))) {
                String error = CapturedRun.of(Stream.concat(command.stream(), more.stream()).toArray(String[]::new))
                        .expect(1).err();
                assertEquals(List.of(prefix + "'/shared data'", prefix + "/teams/vision"),
                        error.lines().skip(1).toList(), error);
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
