package io.nokv.gateway.fuse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower of a file system that other hosts change, of which inotify reports nothing. */
@Tag(Tier.SYSTEM)
class FollowedMountTest {
    private static final String INDEX = "index";
    private static final long ROOT = Namespace.ROOT_INODE;

    @Test
    void theFollowerHasCaughtUpOnlyAfterAComparison(@TempDir Path scratch) throws IOException {
        Path mounted = scratch.resolve("mounted");
        try (LocalServer server = LocalServer.start(scratch.resolve("data"));
                NamespaceClient client = server.connect();
                TestMount _ = TestMount.on(mounted, client, scratch.resolve("blobs"))) {
            CompletableFuture<CapturedRun> follower = CompletableFuture.supplyAsync(
                    () -> CapturedRun.of("import", mounted.toString(), "--follow", "--path", "/", "--mount", INDEX,
                            "--addr",
                            server.grpcAddress()),
                    work -> Thread.ofPlatform().start(work));
            Await.until("the follower",
                    () -> client.mounts().size() == 2 && !client.sources().list(INDEX, 0).isEmpty());
            try {
                waitForEvents(client);
                client.apply(
                        new Mutation.Create(MountedNamespace.MOUNT, ROOT, FileName.of("remote"), NewInode.file(0644)),
                        null);
                Await.until("the mount lists the file", () -> mounted.toFile().list().length == 1);
                waitForEvents(client);
                assertEquals(1, client.readDir(INDEX, ROOT, null, 10, 0).items().size());
                assertEquals(SourceHealth.AccessTimes.NOT_MAINTAINED,
                        client.sources().list(INDEX, 0).getFirst().health().accessTimes());
                String errors = CapturedRun.withInput("path,source_inode,size,mtime_ns,source_ctime_ns\n"
                        + mounted.toRealPath() + "/remote,1,0,1,1\n", "recheck", "-", "--cutoff", "2021-01-01T00:00Z")
                        .expect(1).err();
                assertTrue(errors.contains("--allow-noatime"), errors);
            } finally {
                client.sources().change(INDEX, ROOT, new SourceChange.Drop());
                follower.orTimeout(1, TimeUnit.MINUTES).join();
            }
        }
    }

    private static void waitForEvents(Namespace namespace) {
        long request = namespace.sources().change(INDEX, ROOT, new SourceChange.Request(false)).requests().last();
        Await.until("the wait", () -> namespace.sources().list(INDEX, 0).getFirst().isAnswered(request, false));
    }
}
