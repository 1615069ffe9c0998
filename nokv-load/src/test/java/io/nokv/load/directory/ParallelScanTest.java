package io.nokv.load.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.system.LocalFile;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.load.posix.Posix;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.PathEntry;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A tree is read by a bounded number of threads and with bounded memory, and a failed read deletes nothing. */
@Tag(Tier.SYSTEM)
class ParallelScanTest {
    private static final String MOUNT = "scanned";
    private static final int THREADS = 8;

    @TempDir
    private Path source;

    private record Weighed(long bytes) implements ReadAhead.Result {}

    private void create(String directory, int files, String prefix) throws IOException {
        Path parent = Files.createDirectories(source.resolve(directory));
        for (int i = 0; i < files; i++) {
            Files.createFile(parent.resolve(prefix + i));
        }
    }

    private ImportOptions options(int threads) {
        return ImportOptions.of(source.toString().getBytes(UTF_8), MOUNT).withDelete(true).withScanThreads(threads);
    }

    private List<String> scan(int count, Consumer<byte[]> beforeStatus) {
        List<String> paths = new ArrayList<>();
        try (Posix posix = Posix.open(beforeStatus);
                ScanThreads threads = new ScanThreads(count, () -> Posix.open(beforeStatus));
                TreeScan scan = new TreeScan(options(count), new LocalEntries(options(count), (_, _) -> {}), posix,
                        threads, new PathEntry(), 0)) {
            for (TreeScan.Item item = scan.next(); item != null; item = scan.next()) {
                paths.add(BytePaths.of(((TreeScan.Found) item).entry().path));
            }
        }
        return paths;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, THREADS})
    void entriesArriveDepthFirst(int threads) throws IOException {
        for (String directory : List.of("a", "a/f10d", "a/f10d/x", "a-b", "a.b/c", "a0")) {
            create(directory, 150, "f");
        }
        // Its names exceed what is listed ahead.
        create("a/large", 4_200, "n".repeat(230));
        try (Stream<Path> all = Files.walk(source)) {
            assertEquals(
                    all.skip(1).map(path -> source.relativize(path).toString()).sorted(BytePaths.DEPTH_FIRST).toList(),
                    scan(threads, _ -> {}));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20})
    void manyDirectoriesOrOneLargeOneAreReadConcurrently(int directories) throws IOException {
        for (int i = 0; i < directories; i++) {
            create("d" + i, 1_000 / directories, "f");
        }
        Set<Thread> readers = ConcurrentHashMap.newKeySet();
        AtomicInteger running = new AtomicInteger();
        AtomicInteger peak = new AtomicInteger();
        scan(THREADS, name -> {
            if (name[0] == 'f') {
                readers.add(Thread.currentThread());
                peak.accumulateAndGet(running.incrementAndGet(), Math::max);
                Await.until("the other threads read too", () -> readers.size() >= THREADS - 1);
                running.decrementAndGet();
            }
        });
        assertTrue(peak.get() >= THREADS - 1 && peak.get() <= THREADS, "concurrent calls: " + peak);
    }

    @Test
    void theResultsThatWaitForTheConsumerAreBounded() {
        AtomicInteger finished = new AtomicInteger();
        try (Posix posix = Posix.open();
                ScanThreads threads = new ScanThreads(THREADS, Posix::open);
                ReadAhead<Weighed> ahead = new ReadAhead<>(threads, 20)) {
            List<ReadAhead<Weighed>.Read> reads = IntStream.range(0, 2_000)
                    .mapToObj(i -> ahead.new Read("%04d".formatted(i).getBytes(UTF_8), false, _ -> {
                        finished.incrementAndGet();
                        return new Weighed(1);
                    })).toList();
            ahead.add(reads);
            Await.until("the budget is used", () -> finished.get() >= 20);
            for (int taken = 0; taken < reads.size(); taken++) {
                assertTrue(finished.get() - taken <= 20 + THREADS, "results ahead: " + (finished.get() - taken));
                ahead.take(reads.get(taken), posix);
            }
        }
    }

    /** A scan holds the reads of a directory until it leaves that directory. */
    @Test
    void aReadThatWasTakenDoesNotRetainItsResult() {
        try (Posix posix = Posix.open();
                ScanThreads threads = new ScanThreads(THREADS, Posix::open);
                ReadAhead<Weighed> ahead = new ReadAhead<>(threads)) {
            ReadAhead<Weighed>.Read read = ahead.new Read(new byte[0], false, _ -> new Weighed(1));
            ahead.add(List.of(read));
            WeakReference<Weighed> result = new WeakReference<>(ahead.take(read, posix));
            try {
                Await.until("the result is collected", () -> {
                    System.gc();
                    return result.get() == null;
                });
            } finally {
                Reference.reachabilityFence(read);
            }
        }
    }

    @Test
    void aDirectoryThatCannotBeReadKeepsItsEntries() throws IOException {
        create("a", 1, "trigger");
        create("z", 200, "f");
        try (NamespaceUnderTest database = TestStore.KV.namespace()) {
            Namespace namespace = database.namespace();
            new TreeImport(namespace, options(THREADS)).run();
            long inodes = namespace.quota(MOUNT, Namespace.ROOT_INODE).usedInodes();

            assertThrows(IllegalStateException.class, new TreeImport(namespace, options(THREADS),
                    LocalFile.temporarySpace(), () -> Posix.open(name -> {
                        if (BytePaths.of(name).equals("f99")) {
                            throw new IllegalStateException("the thread has failed");
                        }
                    }))::run);
            assertEquals(inodes, namespace.quota(MOUNT, Namespace.ROOT_INODE).usedInodes());

            // One thread reads in order, so z becomes a symlink between its statx and its listing.
            AtomicBoolean isReplaced = new AtomicBoolean();
            ImportReport report = new TreeImport(namespace, options(1), LocalFile.temporarySpace(),
                    () -> Posix.open(name -> {
                        if (name[0] == 't' && !isReplaced.getAndSet(true)) {
                            replaceByLink(source.resolve("z"));
                        }
                    })).run();
            assertEquals(List.of(1L, 0L), List.of(report.vanished(), report.deleted()));
            assertEquals(inodes, namespace.quota(MOUNT, Namespace.ROOT_INODE).usedInodes());
        }
    }

    @Test
    void aRepeatedImportScansALargeDirectoryInsteadOfLookingUpEachName() throws IOException {
        create("d", 600, "f");
        try (NamespaceUnderTest database = TestStore.KV.namespace()) {
            AtomicInteger lookups = new AtomicInteger();
            Namespace counting = (Namespace) Proxy.newProxyInstance(getClass().getClassLoader(),
                    new Class<?>[]{Namespace.class}, (_, method, arguments) -> {
                        if (method.getName().equals("batchLookup")) {
                            lookups.addAndGet(((List<?>) arguments[2]).size());
                        }
                        try {
                            return method.invoke(database.namespace(), arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
            ImportOptions keeping = options(THREADS).withDelete(false);
            new TreeImport(counting, keeping).run();
            assertEquals(601, new TreeImport(counting, keeping).run().unchanged());
            assertTrue(lookups.get() < 10, "lookups: " + lookups);

            // The stored names that the source has lost fill the page, so the last names are beyond it.
            for (int i = 100; i < 300; i++) {
                Files.delete(source.resolve("d/f" + i));
            }
            create("d", 50, "f5x");
            ImportReport report = new TreeImport(counting, keeping).run();
            assertEquals(List.of(50L, 400L), List.of(report.created(), report.unchanged()));
        }
    }

    private static void replaceByLink(Path directory) {
        try {
            Files.move(directory, directory.resolveSibling("moved"));
            Files.createSymbolicLink(directory, Path.of("nowhere"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
