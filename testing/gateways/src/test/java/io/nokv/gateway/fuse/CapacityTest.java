package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The usage and the free space that statfs(2) reports. */
@Tag(Tier.SYSTEM)
final class CapacityTest {
    private static long create(Namespace client, String path, NewInode inode) {
        return client.apply(Change.create(MOUNT, EntryPath.of(path), inode), null).entry().inode();
    }

    @Test
    void theUsageComesFromTotalsWithoutASearchForHardLinks(@TempDir Path scratch) throws Exception {
        TestMount.assumeMountable();
        try (LocalServer server = LocalServer.start(scratch.resolve("data"));
                NamespaceClient client = server.connect()) {
            long environment = create(client, "/environment", NewInode.directory(0755));
            create(client, "/environment/own", NewInode.file(0644));
            client.apply(new Mutation.Link(MOUNT, create(client, "/cached", NewInode.file(0644)), environment,
                    FileName.of("linked")), null);
            assertEquals(2, client.du(MOUNT, environment, 0).files());
            assertEquals(1, client.chargedUsage(MOUNT, environment, 0).files());
            assertEquals(2, client.chargedUsage(MOUNT, Namespace.ROOT_INODE, 0).files());

            try (TestMount _ = TestMount.on(scratch.resolve("mounted"), client, environment, null,
                    Duration.ofMinutes(1))) {
                ChildProcess.run(new ProcessBuilder("bash", "-c", "(( $(stat -f -c '%c - %d' mounted) == 2 ))")
                        .directory(scratch.toFile()));
            }
        }
    }

    @Test
    void servedBlobsHaveTheSpaceOfTheServersDisk(@TempDir Path scratch) throws IOException {
        TestMount.assumeMountable();
        Path blobs = Files.createDirectory(scratch.resolve("blobs"));
        Path mounted = Files.createDirectory(scratch.resolve("mounted"));
        try (LocalServer server = LocalServer.start(scratch.resolve("data"));
                NamespaceClient client = server.connect()) {
            client.contents().setStorage(MOUNT, MountStorage.NONE.withBlobStore(blobs.toString()));
            client.contents().setOption(MOUNT, MountOption.SERVE_BLOBS, true);
            try (MountContents owner = MountContents.open(server.database().namespace(), MOUNT,
                    ContentOptions.DEFAULT)) {
                owner.claimStore(false);
            }
            MountContents contents = MountContents.open(client, MOUNT,
                    ContentOptions.DEFAULT.withAccess(ContentOptions.Access.SERVER));
            try (TestMount _ = TestMount.of(contents, () -> FuseMount.mount(client, () -> {}, MOUNT,
                    Namespace.ROOT_INODE, contents, mounted, Duration.ZERO))) {
                FileStore reported = Files.getFileStore(mounted);
                assertEquals(Math.ceilDiv(Files.getFileStore(blobs).getTotalSpace(), 4_096) * 4_096,
                        reported.getTotalSpace());
                long free = reported.getUsableSpace();
                assertTrue(free > 0 && free < reported.getTotalSpace(), free + " free bytes");
            }
        }
    }
}
