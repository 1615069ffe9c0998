package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.gateway.GatewayMetrics;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Budgets of calls, syncs and blob requests for ordinary programs, per file of 2 KiB that is five names deep. The mount has no leases, as in a cluster. */
@Tag(Tier.SYSTEM)
class MountCostTest {
    private static final int FILES = 100;
    /** The repository is outside the mount, so that only the files count. */
    private static final String GIT = "git --git-dir=../repository --work-tree=.";
    /** The calls of timers, which do not grow with the work. */
    static final Set<String> PERIODIC = Set.of("sync", "renewSession", "mount");

    @TempDir
    static Path scratch;
    private static LocalServer server;
    private static NamespaceClient client;

    @BeforeAll
    static void start() throws IOException {
        TestMount.assumeMountable();
        Tools.require("git", Files.isExecutable(Path.of("/usr/bin/git")));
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

    private final Map<String, Integer> calls = new ConcurrentHashMap<>();

    private TestMount mount(Duration nameCache) throws IOException {
        return TestMount.on(scratch.resolve("mounted"), ObservedClient.of(client, (method, arguments) -> {
            if (!PERIODIC.contains(method)) {
                calls.merge(ObservedClient.isClose(method, arguments) ? "close" : method, 1, Integer::sum);
            }
        }), new FuseMount.Options(nameCache, false, GatewayMetrics.NONE, false), Protocol.ALL_FEATURES);
    }

    private static long syncs() {
        return server.database().storeStats().log().syncs();
    }

    private static long blobRequests(TestMount mount) {
        return mount.contents().traffic().reads() + mount.contents().traffic().writes();
    }

    private static void run(String script) throws IOException, InterruptedException {
        ChildProcess.run(new ProcessBuilder("bash", "-ec", script).directory(scratch.toFile()));
    }

    /** The budgets are for each of {@code units}. Timers may add a batch of closes and a sync every 200 ms. */
    private void check(TestMount mount, String script, int units, double maxCalls, double maxSyncs,
            double maxBlobRequests) throws Exception {
        calls.clear();
        long start = System.nanoTime();
        long syncs = -syncs();
        long blobs = -blobRequests(mount);
        run("cd mounted; " + script);
        syncs += syncs();
        blobs += blobRequests(mount);
        int total = calls.values().stream().mapToInt(Integer::intValue).sum();
        long ticks = 2 + (System.nanoTime() - start) / 200_000_000;
        String cost = script + ": " + total + " calls " + calls + ", " + syncs + " syncs, " + blobs + " blob requests";
        System.out.println(cost);
        assertTrue(total - Math.min(ticks, calls.getOrDefault("close", 0)) <= maxCalls * units
                && syncs <= maxSyncs * units + 1 + 1.2 * ticks
                && blobs <= maxBlobRequests * units, cost);
    }

    /** Returns 1 if this kernel discards a directory's mode after each change of its entries, and requests it again to check the next access. */
    private int parentRefreshes() throws IOException, InterruptedException {
        calls.clear();
        run("cd mounted; mkdir probe; cd probe; mkfifo p{1..20}");
        int refreshes = calls.getOrDefault("getAttr", 0);
        run("rm -r mounted/probe");
        return refreshes >= 19 ? 1 : 0;
    }

    @ParameterizedTest
    @CsvSource({"true, 4096", "false, 0"})
    void smallFiles(boolean cachesNames, int inlineBytes) throws Exception {
        client.contents().setStorage(MOUNT, client.mount(MOUNT).storage().withInlineBytes(inlineBytes));
        Path source = Files.createDirectories(scratch.resolve("source/a/b/c/d"));
        for (int i = 0; i < FILES; i++) {
            Files.write(source.resolve("f" + i), new byte[2_048]);
        }
        // Git reads files again that are from the same second as its index, so these get an old time.
        run("chmod -R u=rwX,go=rX source; tar -C source --mtime=2020-01-01 -cf files.tar a");
        int path = cachesNames ? 0 : 5;
        int blobs = inlineBytes > 0 ? 0 : 1;
        try (TestMount mount = mount(cachesNames ? Duration.ofHours(1) : Duration.ZERO)) {
            int parent = parentRefreshes();
            // As root, tar changes the mode after the times, and each change must be durable when it returns.
            check(mount, "tar -xf ../files.tar", FILES, cachesNames ? 5.7 + parent : 10.2, 3.3, blobs);
            check(mount, "ls -lR a >/dev/null", FILES, cachesNames ? 0.5 : 12, 0, 0);
            run("cat mounted/a/b/c/d/* >/dev/null");
            // Some kernels request the attributes again after a read.
            check(mount, "cat a/b/c/d/* >/dev/null", FILES, 2.2 + path, 0, 0);
            run("cd mounted; " + GIT + " init -q; " + GIT + " add a; " + GIT + " status --short >/dev/null");
            check(mount, GIT + " --no-optional-locks status --short a >/dev/null", FILES, cachesNames ? 0.3 : 5.6, 0,
                    0);
            check(mount,
                    "for i in {1..100}; do dd if=/dev/zero of=a/b/c/d/n$i bs=2k count=1 conv=fsync status=none; done",
                    FILES, cachesNames ? 3.3 + parent : 7.3, 2.1, blobs);
            check(mount, "rm -r a", 2 * FILES, (cachesNames ? 1.2 : 2.3) + parent, 1.1, 0);
            check(mount, "dd if=/dev/zero of=log" + blobs + " bs=80 count=100 oflag=append,sync status=none", 100, 1.7,
                    1.3, 2.2);
        }
    }

    @Test
    void aFileThatWasJustReadNeedsNoCommitToOpenAndOneToRemove() throws Exception {
        client.contents().setStorage(MOUNT, client.mount(MOUNT).storage().withInlineBytes(4_096));
        try (TestMount mount = mount(Duration.ofHours(1))) {
            run("cd mounted; for i in {1..20}; do echo x >r$i; done");
            // The shell reads the files itself, so that each close is still queued at the next call.
            check(mount, "for i in {1..20}; do read <r$i; read <r$i; read <r$i; rm r$i; done", 20, 9, 2.1, 0);
            assertTrue(calls.get("apply") + calls.get("transact") <= 2 * 20 + 4, calls.toString());
        }
    }

    @Test
    void aLargeFile() throws Exception {
        try (TestMount mount = mount(Duration.ZERO)) {
            check(mount, "dd if=/dev/zero of=large bs=1M count=32 status=none", 1, 15, 8, 8);
        }
        try (TestMount mount = mount(Duration.ZERO)) {
            // A store in a directory is read in pieces of 1 MiB.
            check(mount, "cat large >/dev/null", 1, 6, 0, 64);
        }
    }

    @Test
    void concurrentLookupsShareCallsButNeverOneThatHasBeenSent() throws Exception {
        int threads = 32;
        AtomicInteger sent = new AtomicInteger();
        CountDownLatch responses = new CountDownLatch(1);
        SharedLookups lookups = new SharedLookups(ObservedClient.of(client, (_, _) -> {
            sent.incrementAndGet();
            responses.await();
        }), MOUNT, TimeUnit.HOURS.toMillis(1), _ -> {});
        client.apply(Change.create(MOUNT, EntryPath.of("/name0"), NewInode.file(0644)), null);
        List<FutureTask<Entry>> results = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            FileName name = FileName.of("name" + i % 4);
            results.add(new FutureTask<>(() -> lookups.find(Namespace.ROOT_INODE, name)));
            Thread thread = Thread.ofPlatform().daemon().start(results.getLast());
            Await.until("the lookup to wait", () -> LockSupport.getBlocker(thread) != null);
        }
        responses.countDown();
        for (int i = 0; i < threads; i++) {
            assertEquals(i % 4 == 0, results.get(i).get() != null);
        }
        assertEquals(2, sent.get());
    }
}
