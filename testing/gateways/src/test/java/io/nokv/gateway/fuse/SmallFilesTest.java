package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.OpenFile;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The shortcuts for small files keep the guarantees of the mount: inline bytes, skipped attributes, cached xattrs and delayed closes. */
@Tag(Tier.SYSTEM)
class SmallFilesTest {
    @TempDir
    static Path scratch;
    private static LocalServer server;
    private static NamespaceClient client;

    @BeforeAll
    static void start() throws IOException {
        TestMount.assumeMountable();
        server = LocalServer.start(scratch.resolve("data"));
        client = server.connect();
        client.contents().setStorage(MOUNT, MountStorage.NONE
                .withBlobStore(Files.createDirectory(scratch.resolve("blobs")).toString()).withInlineBytes(4_096));
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            client.close();
            server.close();
        }
    }

    private static Stat stored(String name) {
        return client.stat(MOUNT, EntryPath.of("/" + name), Set.of(Stat.Part.CONTENT), 0);
    }

    @Test
    void anInlineFileCanBeAppendedToAndTruncated() throws IOException {
        Path mounted = scratch.resolve("append");
        try (TestMount _ = TestMount.on(mounted, client, null)) {
            Path log = Files.writeString(mounted.resolve("log"), "one");
            assertEquals(Content.Kind.INLINE, stored("log").content().content().kind());
            Files.writeString(log, " two", StandardOpenOption.APPEND);
            try (Descriptor cut = Descriptor.open(Files.writeString(mounted.resolve("cut"), "abcdef"),
                    Descriptor.READ_WRITE)) {
                assertEquals(0, cut.call("ftruncate", 2));
                assertEquals(0, cut.call("ftruncate", 3));
            }
            Files.write(mounted.resolve("large"), new byte[4_097]);
            assertEquals(Content.Kind.EXTENTS, stored("large").content().content().kind());
        }
        try (TestMount _ = TestMount.on(mounted, client, null)) {
            assertEquals("one two", Files.readString(mounted.resolve("log")));
            assertEquals("ab\0", Files.readString(mounted.resolve("cut")));
        }
    }

    /** The other mount stores the file inline just before the commit of this one, which is inline only at the lower offset. */
    @ParameterizedTest
    @ValueSource(ints = {10, 10_000})
    void concurrentWritesToAnEmptyFileLoseNothing(int offset) throws IOException {
        String name = "shared" + offset;
        AtomicReference<Descriptor> rival = new AtomicReference<>();
        try (TestMount _ = TestMount.on(scratch.resolve("a"), client, null);
                TestMount _ = TestMount.on(scratch.resolve("b"), ObservedClient.of(client, (method, _) -> {
                    if (method.equals("transact") && rival.get() != null) {
                        rival.getAndSet(null).call("fsync");
                    }
                }), null);
                Descriptor a = Descriptor.open(Files.createFile(scratch.resolve("a/" + name)), Descriptor.READ_WRITE);
                Descriptor b = Descriptor.open(scratch.resolve("b/" + name), Descriptor.READ_WRITE)) {
            a.write("first");
            assertEquals(6, b.call("pwrite", "second", 6, offset));
            rival.set(a);
            assertEquals(0, b.call("fsync"));
            for (String side : List.of("a/", "b/")) {
                assertEquals("first" + "\0".repeat(offset - 5) + "second",
                        Files.readString(scratch.resolve(side + name)));
            }
        }
    }

    @Test
    void aModeThatOnlySeemsUnchangedIsCommittedWithThePendingWrites() throws IOException {
        Path mounted = scratch.resolve("modes");
        try (TestMount _ = TestMount.on(mounted, client, null);
                Descriptor file = Descriptor.open(Files.createFile(mounted.resolve("mode")), Descriptor.READ_WRITE)) {
            assertEquals(0, file.call("fchmod", 0600));
            file.write("secret");
            client.apply(new Mutation.SetAttr(MOUNT, stored("mode").entry().inode(), 0666, null, null, null, null, null,
                    null), null);
            assertEquals(0, file.call("fchmod", 0600));
            assertEquals(0600, stored("mode").entry().attributes().mode());
            assertEquals(6, stored("mode").entry().attributes().size());
        }
    }

    @Test
    void aListedFileShowsItsNewXattrs() throws IOException {
        Path mounted = scratch.resolve("xattrs");
        try (TestMount _ = TestMount.on(mounted, client, Namespace.ROOT_INODE, null, Duration.ofMinutes(1),
                Duration.ofHours(1), System::nanoTime)) {
            String own = Files.createFile(mounted.resolve("own")).toString();
            String other = Files.createFile(mounted.resolve("other")).toString();
            assertNotNull(mounted.toFile().list());
            assertEquals(0, Linux.call("listxattr", own, 0, 0));
            assertEquals(0, Linux.call("setxattr", own, "user.a", "x", 1, 0));
            assertEquals(1, Linux.call("getxattr", own, "user.a", 0, 0));
            client.apply(new Mutation.SetXattr(MOUNT, stored("other").entry().inode(), XattrName.of("user.a"),
                    new byte[2], Mutation.XattrMode.ANY), null);
            Await.until("the event", () -> Linux.call("getxattr", other, "user.a", 0, 0) == 2);
        }
    }

    @Test
    void aNewFileTakesOneCommitForItsNameAndOneForItsBytesAndItsClose() throws IOException {
        Path mounted = scratch.resolve("commits");
        List<String> commits = new CopyOnWriteArrayList<>();
        try (TestMount _ = TestMount.on(mounted, ObservedClient.of(client, (method, arguments) -> {
            if (method.equals("transact")) {
                commits.add(((List<?>) arguments[0]).getLast().getClass().getSimpleName());
            }
        }), null)) {
            Files.writeString(mounted.resolve("new"), "bytes");
            assertEquals(List.of("WriteContent", "Close"), commits);
            assertEquals(5, stored("new").entry().attributes().size());
            assertFalse(openFiles().stream().anyMatch(file -> file.inode() == stored("new").entry().inode()));
            // A descriptor that outlives the commit opens its file again.
            try (Descriptor kept = Descriptor.create(mounted.resolve("kept"))) {
                kept.write("bytes");
                assertEquals(0, kept.call("fsync"));
                awaitOnlyOpen(stored("kept").entry().inode());
            }
        }
    }

    /** The removal precedes the commit that closes the file, or follows it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewFileStaysWritableAfterAnotherClientHasRemovedIt(boolean isCommitted) throws IOException {
        Path mounted = scratch.resolve("removed");
        try (TestMount _ = TestMount.on(mounted, client, null);
                Descriptor file = Descriptor.create(mounted.resolve("gone"))) {
            file.write("first");
            assertEquals(0, isCommitted ? file.call("fsync") : 0);
            client.apply(new Mutation.Unlink(MOUNT, Namespace.ROOT_INODE, FileName.of("gone")), null);
            assertEquals(0, file.call("fsync"));
            assertEquals(7, file.call("pwrite", " second", 7, 5));
            assertEquals(0, file.call("fsync"));
            assertEquals(12, file.call("lseek", 0, 2));
            assertEquals(0, file.call("ftruncate", 3));
            assertEquals(0, file.call("fchmod", 0600));
            assertEquals(0, file.call("flock", 2));
            assertEquals(3, file.call("lseek", 0, 2));
        }
    }

    @Test
    void aNewFileThatThisMountRemovesCanBeReadThroughItsDescriptor() throws IOException {
        Path mounted = scratch.resolve("unlinked");
        try (TestMount _ = TestMount.on(mounted, client, null);
                Descriptor file = Descriptor.create(mounted.resolve("temporary"))) {
            file.write("bytes");
            assertEquals(0, file.call("fsync"));
            Files.delete(mounted.resolve("temporary"));
            assertEquals("bytes", Files.readString(Path.of("/proc/self/fd/" + file.number())));
        }
    }

    /** The test undoes an open and a close as a crash would, and reports that loss to the mount. */
    @Test
    void opensAndClosesThatACrashHasUndoneAreRepeated() throws IOException {
        Path mounted = scratch.resolve("crash");
        CountDownLatch crashed = new CountDownLatch(1);
        AtomicBoolean isLossDue = new AtomicBoolean();
        try (TestMount _ = TestMount.on(mounted, ObservedClient.of(client, (method, _) -> {
            if (method.equals("sync") && isLossDue.getAndSet(false)) {
                crashed.await();
                throw new NamespaceException(Reason.CHANGES_LOST, "the server has crashed");
            }
        }), null); Descriptor _ = Descriptor.open(Files.createFile(mounted.resolve("open")), 0)) {
            long open = stored("open").entry().inode();
            try {
                isLossDue.set(true);
                Files.createFile(mounted.resolve("closed"));
                long session = awaitOnlyOpen(open).session();
                client.transact(List.of(new Mutation.Close(MOUNT, open, session),
                        new Mutation.Open(MOUNT, stored("closed").entry().inode(), session)), null);
            } finally {
                crashed.countDown();
            }
            awaitOnlyOpen(open);
        }
    }

    private static OpenFile awaitOnlyOpen(long inode) {
        return Await.value("one open file", SmallFilesTest::openFiles,
                files -> files.size() == 1 && files.getFirst().inode() == inode).getFirst();
    }

    private static List<OpenFile> openFiles() {
        try (NamespaceView view = server.database().namespace().view(0)) {
            return view.openFiles(MOUNT);
        }
    }

    /** The reader's clock stands still, so only the event of the removal can end its delay. */
    @Test
    void aDelayedCloseHoldsNoQuota() throws IOException {
        long root = QuotaScope.ofUser(0);
        try (TestMount _ = TestMount.on(scratch.resolve("writer"), client, null);
                TestMount _ = TestMount.on(scratch.resolve("reader"), client, Namespace.ROOT_INODE, null,
                        Duration.ofMinutes(1), Duration.ZERO, () -> 0)) {
            client.setQuota(MOUNT, root, 1_500_000, 0);
            for (int i = 0; i < 5; i++) {
                Path checkpoint = Files.write(scratch.resolve("writer/checkpoint"), new byte[1_000_000]);
                Files.readAllBytes(scratch.resolve("reader/checkpoint"));
                Files.delete(checkpoint);
            }
        } finally {
            client.setQuota(MOUNT, root, 0, 0);
        }
    }

    /** The kernel releases a handle after {@code close} has returned, so the mount can see the removal and the next commit first. */
    @Test
    void aLateReleaseHoldsNoQuota() throws Exception {
        long root = QuotaScope.ofUser(0);
        Path mounted = scratch.resolve("late");
        AtomicInteger commits = new AtomicInteger();
        try (TestMount _ = TestMount.on(mounted, ObservedClient.of(client, (method, arguments) -> {
            if (ObservedClient.isWrite(method, arguments)) {
                commits.incrementAndGet();
            }
        }), null)) {
            client.setQuota(MOUNT, root, 1_500_000, 0);
            Path checkpoint = Files.write(mounted.resolve("checkpoint"), new byte[1_000_000]);
            FutureTask<Path> next = new FutureTask<>(() -> Files.write(checkpoint, new byte[1_000_000]));
            try (Descriptor _ = Descriptor.open(checkpoint, Descriptor.READ_WRITE)) {
                Files.delete(checkpoint);
                commits.set(0);
                Thread.ofPlatform().start(next);
                Await.until("the mount repeats the rejected commit", () -> commits.get() > 1 || next.isDone());
            }
            assertEquals(1_000_000, Files.size(next.get()));
            Files.delete(checkpoint);
        } finally {
            client.setQuota(MOUNT, root, 0, 0);
        }
    }
}
