package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.content.store.DirectoryStore;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.client.RetryPolicy;
import io.nokv.gateway.GatewayMetrics;
import io.nokv.server.blobs.BlobMover;
import io.nokv.server.blobs.MountBlobs;
import io.nokv.testing.Delays;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writes to a mount while a move of its blobs fences it. */
@Tag(Tier.SYSTEM)
class FencedMountTest {
    private static final BlobMover.Listener LISTENER = new BlobMover.Listener() {
        @Override
        public void copied(long size) {}

        @Override
        public void reached(BlobMove.Phase phase) {}

        @Override
        public void lost(String mount, List<BlobId> lost) {
            throw new AssertionError(lost);
        }
    };

    @ParameterizedTest
    @CsvSource({"AUTO,false", "SERVER,false", "AUTO,true", "SERVER,true"})
    void aCloseWaitsForTheFenceAndLosesNoByte(ContentOptions.Access access, boolean switches, @TempDir Path scratch)
            throws Exception {
        TestMount.assumeMountable();
        byte[] bytes = new byte[100_000];
        new Random(1).nextBytes(bytes);
        Path mounted = Files.createDirectory(scratch.resolve("mounted"));
        try (TestServer server = TestServer.standalone(scratch)) {
            RetryPolicy retries = RetryPolicy.persistent(Duration.ofMinutes(1));
            Namespace client = server.client().withRetries(retries);
            Contents blobs = client.contents();
            new DirectoryStore(scratch.resolve("old")).create();
            blobs.setStorage(MOUNT, MountStorage.NONE.withBlobStore(scratch.resolve("old").toString()));
            blobs.setOption(MOUNT, MountOption.SERVE_BLOBS, true);
            try (MountContents owner = MountContents.open(client, MOUNT, ContentOptions.DEFAULT)) {
                owner.claimStore(false);
            }
            MountContents contents = MountContents.open(client, MOUNT, ContentOptions.DEFAULT.withAccess(access));
            try (TestMount _ = TestMount.of(contents,
                    () -> FuseMount.mount(client, retries::stop, MOUNT, Namespace.ROOT_INODE, null, contents, mounted,
                            new FuseMount.Options(Duration.ZERO, false, GatewayMetrics.NONE),
                            TestMount.environment(System::nanoTime, Protocol.ALL_FEATURES)))) {
                // The second write leaves prefetched leases, which the fence aborts.
                Files.write(mounted.resolve("first"), bytes);
                Files.write(mounted.resolve("second"), bytes);
                BlobMove.Store target = BlobMove.Store
                        .of(MountStorage.NONE.withBlobStore(scratch.resolve("new").toString()));
                BlobMove move = blobs.moveBlobs(MOUNT, BlobMove.Phase.COPYING, 0, target);
                move = blobs.moveBlobs(MOUNT, BlobMove.Phase.FENCED, move.sequence(), target);
                MountBlobs.forEachPage(client, MOUNT, page -> MountBlobs.abortUploads(client, MOUNT, page));

                FutureTask<Path> write = new FutureTask<>(() -> Files.write(mounted.resolve("fenced"), bytes));
                Thread.ofPlatform().start(write);
                Delays.hold(Duration.ofMillis(300));
                boolean hasEnded = write.isDone();
                if (switches) {
                    // The mount's cached address outlasts this fence, as it does if its machine is suspended during a move.
                    new BlobMover(client, MOUNT, ContentOptions.DEFAULT.s3(), LISTENER).moveTo(target);
                } else {
                    blobs.moveBlobs(MOUNT, BlobMove.Phase.COPYING, move.sequence(), target);
                }
                write.get();
                assertFalse(hasEnded);
                Files.write(mounted.resolve("later"), bytes);

                assertEquals(scratch.resolve(switches ? "new" : "old").toString(),
                        client.mount(MOUNT).storage().blobStore());
                if (switches) {
                    Files.move(scratch.resolve("old"), scratch.resolve("unused"));
                }
                try (MountContents reader = MountContents.open(client, MOUNT, ContentOptions.DEFAULT)) {
                    for (String name : List.of("first", "second", "fenced", "later")) {
                        long inode = client.stat(MOUNT, EntryPath.of("/" + name), 0).entry().inode();
                        assertArrayEquals(bytes, reader.readAll(inode, 0), name);
                    }
                }
            }
        }
    }

    /** Each run of an interrupted move sets the fence again, and so aborts the upload that the mount has just repeated. */
    @Test
    void aCloseOutlastsSeveralFences(@TempDir Path scratch) throws Exception {
        byte[] bytes = new byte[100_000];
        new Random(1).nextBytes(bytes);
        AtomicInteger fences = new AtomicInteger();
        try (MountedNamespace namespace = new MountedNamespace(scratch, TestServer::standalone)) {
            Namespace client = namespace.client;
            Namespace fenced = ObservedClient.of(client, (method, arguments) -> {
                if (ObservedClient.isWrite(method, arguments) && fences.getAndDecrement() > 0) {
                    MountBlobs.forEachPage(client, MOUNT, page -> MountBlobs.abortUploads(client, MOUNT, page));
                }
            });
            Path mounted = scratch.resolve("fenced");
            try (TestMount _ = TestMount.on(mounted, fenced, Namespace.ROOT_INODE, scratch, Duration.ZERO,
                    Duration.ZERO, System::nanoTime)) {
                fences.set(5);
                Files.write(mounted.resolve("file"), bytes);
                assertEquals(-1, fences.get(), "five commits are rejected, and the sixth succeeds");
                assertArrayEquals(bytes, Files.readAllBytes(namespace.mounted.resolve("file")));

                fences.set(Integer.MAX_VALUE);
                assertThrows(IOException.class, () -> Files.write(mounted.resolve("endless"), bytes));
            }
        }
    }
}
