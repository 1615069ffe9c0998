package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceCall;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Jvm;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mount stays usable under many open files, stalled writers and late events, and starts again after a crash. */
@Tag(Tier.SYSTEM)
class MountResilienceTest {
    @TempDir
    static Path scratch;
    private static LocalServer server;
    private static NamespaceClient client;

    @BeforeAll
    static void start() throws IOException {
        TestMount.assumeMountable();
        server = LocalServer.start(scratch.resolve("data"));
        client = server.connect();
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            client.close();
            server.close();
        }
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, handler));
    }

    @Test
    void pendingWritesFitTheHeapAndAKilledMountStartsAgain() throws IOException {
        Path mounted = Files.createDirectory(scratch.resolve("process"));
        client.registerMount("process");
        client.contents().setStorage("process",
                MountStorage.NONE.withBlobStore(Files.createDirectory(scratch.resolve("blobs")).toString()));
        byte[] bytes = new byte[1_000_000];
        new Random(1).nextBytes(bytes);
        ChildProcess fuse = new ChildProcess(
                Jvm.nokv().with("-Xmx64m", "-XX:+ExitOnOutOfMemoryError").command("fuse", mounted.toString(),
                        "--mount", "process", "--addr", server.grpcAddress()),
                scratch.resolve("fuse.log"));
        try {
            fuse.awaitLine("mounted on ");
            List<OutputStream> files = new ArrayList<>();
            for (int i = 0; i < 70; i++) {
                files.add(Files.newOutputStream(mounted.resolve("f" + i)));
                files.getLast().write(bytes);
            }
            for (OutputStream file : files) {
                file.close();
            }
            fuse.kill();
            fuse.restart();
            fuse.awaitLine("mounted on ");
            assertArrayEquals(bytes, Files.readAllBytes(mounted.resolve("f0")));
            fuse.terminate();
            assertArrayEquals(new String[0], mounted.toFile().list());
        } finally {
            fuse.close();
            Linux.call("umount2", mounted.toString(), 2);
        }
    }

    @Test
    void stalledWritersDoNotBlockAListing() throws Exception {
        int writers = 300;
        Semaphore commits = new Semaphore(Integer.MAX_VALUE);
        Namespace stalling = proxy(Namespace.class, (_, method, arguments) -> {
            if (method.getName().equals("transact")
                    && ((List<?>) arguments[0]).stream().anyMatch(Mutation.WriteContent.class::isInstance)) {
                commits.acquire();
            }
            return NamespaceCall.call(client, method, arguments);
        });
        Path mounted = scratch.resolve("stalled");
        try (TestMount _ = TestMount.on(mounted, stalling, scratch);
                ExecutorService threads = Executors.newCachedThreadPool()) {
            Path directory = Files.createDirectory(mounted.resolve("writers"));
            List<Path> files = new ArrayList<>();
            for (int i = 0; i < writers; i++) {
                files.add(Files.createFile(directory.resolve("f" + i)));
            }
            commits.drainPermits();
            List<Future<Path>> writes = files.stream()
                    .map(file -> threads.submit(() -> Files.writeString(file, "x", StandardOpenOption.APPEND)))
                    .toList();
            try {
                Await.until("all writers to wait for their commits", () -> commits.getQueueLength() == writers);
                assertEquals(writers, directory.toFile().list().length);
            } finally {
                commits.release(Integer.MAX_VALUE);
            }
            for (Future<Path> write : writes) {
                assertEquals("x", Files.readString(write.get()));
            }
        }
    }

    /** The kernel reports the path of a descriptor as it does that of a working directory. */
    @Test
    void lateEventsDoNotDetachADirectoryThatHasItsName() throws IOException {
        CountDownLatch delivery = new CountDownLatch(1);
        Namespace late = proxy(Namespace.class, (_, method, arguments) -> {
            Object result = NamespaceCall.call(client, method, arguments);
            return !(result instanceof Namespace.Watch) ? result : proxy(Namespace.Watch.class, (_, call, values) -> {
                delivery.await();
                return NamespaceCall.call(result, call, values);
            });
        });
        Path mounted = scratch.toRealPath().resolve("late");
        Consumer<String> mkdir = path -> client
                .apply(Change.create(MOUNT, EntryPath.of(path), NewInode.directory(0755)), null);
        mkdir.accept("/again");
        mkdir.accept("/removed");
        try (TestMount _ = TestMount.on(mounted, late, scratch);
                Descriptor _ = Descriptor.open(mounted.resolve("again"), 0);
                Descriptor removed = Descriptor.open(mounted.resolve("removed"), 0)) {
            mkdir.accept("/new");
            client.apply(Change.removeDir(MOUNT, EntryPath.of("/again")), null);
            mkdir.accept("/again");
            client.apply(Change.removeDir(MOUNT, EntryPath.of("/removed")), null);
            try (Descriptor created = Descriptor.open(mounted.resolve("new"), 0);
                    Descriptor recreated = Descriptor.open(mounted.resolve("again"), 0)) {
                delivery.countDown();
                Await.until("the last event", () -> pathOf(removed).endsWith("removed (deleted)"));
                assertEquals(mounted.resolve("new"), pathOf(created));
                assertEquals(mounted.resolve("again"), pathOf(recreated));
            } finally {
                delivery.countDown();
            }
        }
    }

    private static Path pathOf(Descriptor descriptor) throws IOException {
        return Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor.number()));
    }
}
