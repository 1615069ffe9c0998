package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.BlobTraffic;
import io.nokv.content.ContentOptions;
import io.nokv.content.MemoryBudget;
import io.nokv.content.MountContents;
import io.nokv.content.s3.S3Clients;
import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.gateway.GatewayMetrics;
import io.nokv.testing.Await;
import io.nokv.testing.Minio;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The requests that a mount sends to a blob store in S3 for large writes, reads and copies. */
@Tag(Tier.SYSTEM)
class BlobBudgetTest {
    private static final int MIB = 1 << 20;
    private static final int FADVISE_DONTNEED = 4;

    @TempDir
    static Path scratch;
    private static Minio minio;
    private static TestServer server;
    private static S3Settings s3;
    private TestMount mount;
    private Path mounted;
    private BlobTraffic traffic;

    @BeforeAll
    static void start() throws IOException {
        TestMount.assumeMountable();
        minio = Minio.start(scratch);
        s3 = S3Settings.DEFAULT.withEndpoint(minio.endpoint()).withRegion(Minio.REGION)
                .withKeys(Minio.ACCESS_KEY, Minio.SECRET_KEY);
        try (S3Clients clients = S3Clients.open(s3)) {
            clients.client().createBucket(create -> create.bucket("blobs"));
        }
        server = TestServer.standalone(scratch);
        server.client().contents().setStorage(MOUNT, MountStorage.NONE.withBlobStore("s3://blobs"));
    }

    /** Each test has its own mount, so that it does not count the background compactions of an earlier test. */
    @BeforeEach
    void mount() throws IOException {
        MountContents contents = MountContents.open(server.client(), MOUNT, ContentOptions.DEFAULT.withS3(s3));
        traffic = contents.traffic();
        mounted = Files.createDirectories(scratch.resolve("mounted"));
        mount = TestMount.of(contents, () -> FuseMount.mount(server.client(), () -> {}, MOUNT, Namespace.ROOT_INODE,
                null, contents, mounted, new FuseMount.Options(Duration.ZERO, false, GatewayMetrics.NONE),
                TestMount.environment(System::nanoTime, Protocol.ALL_FEATURES)));
    }

    @AfterEach
    void unmount() {
        if (mount != null) {
            mount.close();
        }
    }

    @AfterAll
    static void stop() {
        try (Minio _ = minio) {
            if (server != null) {
                server.close();
            }
        }
    }

    @Test
    void aLargeFileTakesFewRequests() throws Exception {
        Random random = new Random(1);
        byte[] model = new byte[128 * MIB];
        random.nextBytes(model);
        Path file = mounted.resolve("large");
        long memory = MemoryBudget.usedBytes();
        long writes = traffic.writes();
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            for (int at = 0; at < model.length; at += MIB) {
                out.write(model, at, MIB);
            }
        }
        // The periodic write-back can split a blob.
        assertEquals(33, (double) (traffic.writes() - writes), 1);
        assertReads(file, model, 1, false, 80, 136);
        assertReads(file, model, 4, false, 120, 140);
        assertReads(file, model, 4, true, 120, 140);
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            byte[] page = new byte[4_096];
            for (int i = 0; i < 3_000; i++) {
                int at = random.nextInt(model.length / page.length) * page.length;
                random.nextBytes(page);
                System.arraycopy(page, 0, model, at, page.length);
                out.seek(at);
                out.write(page);
            }
        }
        assertReads(file, model, 1, false, 200, 155);
        Await.until("the buffers to be freed", () -> MemoryBudget.usedBytes() <= memory);
    }

    /** Reads a file in equal parts, one for each thread. The budgets allow for requests of the kernel that overtake each other. */
    private void assertReads(Path file, byte[] model, int threads, boolean sharesDescriptor, int maxRequests,
            int maxMebibytes) throws Exception {
        dropPages(file);
        long requests = traffic.reads();
        long bytes = traffic.readBytes();
        CyclicBarrier turn = new CyclicBarrier(threads);
        int part = model.length / threads;
        try (FileChannel shared = FileChannel.open(file); ExecutorService pool = Executors.newCachedThreadPool()) {
            List<Future<?>> readers = new ArrayList<>();
            for (int i = 0; i < threads; i++) {
                int from = i * part;
                readers.add(pool.submit(() -> {
                    try (FileChannel own = FileChannel.open(file)) {
                        ByteBuffer found = ByteBuffer.allocate(MIB);
                        for (int at = from; at < from + part; at += MIB) {
                            assertEquals(MIB, (sharesDescriptor ? shared : own).read(found.clear(), at));
                            assertEquals(ByteBuffer.wrap(model, at, MIB), found.flip());
                            turn.await(1, TimeUnit.MINUTES);
                        }
                    }
                    return null;
                }));
            }
            for (Future<?> reader : readers) {
                reader.get();
            }
        }
        requests = traffic.reads() - requests;
        long mebibytes = (traffic.readBytes() - bytes) / MIB;
        String cost = threads + " threads: " + requests + " GETs of " + mebibytes + " MiB";
        System.out.println(cost);
        assertTrue(requests <= maxRequests && mebibytes <= maxMebibytes && mebibytes >= model.length / MIB / 2, cost);
    }

    private static void dropPages(Path file) {
        try (Descriptor descriptor = Descriptor.open(file, 0)) {
            assertEquals(0, descriptor.call("posix_fadvise", 0, 0, FADVISE_DONTNEED));
        }
    }

    @Test
    void aCopySharesBlobsAndKeepsHoles() throws IOException {
        Path source = mounted.resolve("sparse");
        long size = 5L << 30;
        try (RandomAccessFile out = new RandomAccessFile(source.toFile(), "rw")) {
            for (int i = 1; i <= 1_200; i++) { // More extents than one request copies.
                out.seek(i * 100_000L);
                out.write(new byte[]{1, 2, 3});
            }
            out.setLength(size);
        }
        long requests = traffic.reads() + traffic.writes();
        try (Descriptor in = Descriptor.open(source, 0);
                Descriptor out = Descriptor.open(Files.createFile(mounted.resolve("copy")), Descriptor.READ_WRITE)) {
            copy(in, 0, out, 0, size);
        }
        assertEquals(requests, traffic.reads() + traffic.writes());
        assertEquals(size, Files.size(mounted.resolve("copy")));
        assertEquals(extents("/sparse"), extents("/copy"));
    }

    private static long inode(String path) {
        return server.client().stat(MOUNT, EntryPath.of(path), 0).entry().inode();
    }

    private static List<Extent> extents(String path) {
        return server.client().contents().read(MOUNT, inode(path), 0, Long.MAX_VALUE, Content.MAX_EXTENTS, 0).content()
                .extents();
    }

    /** Covers pending writes on both sides, holes over data, cached pages, inline files and copies within a file. */
    @Test
    void copiesOfRangesMatchALocalDisk() throws IOException {
        Path local = Files.createDirectory(scratch.resolve("local"));
        List<String> names = List.of("a", "b", "c");
        for (String name : names) {
            Files.writeString(local.resolve(name), name);
            Files.createFile(mounted.resolve(name));
            server.client().transact(MountContents.replace(MOUNT, inode("/" + name),
                    Content.inline(Files.readAllBytes(local.resolve(name)))), null);
        }
        Random random = new Random(1);
        for (int step = 0; step < Tier.size(25, 500); step++) {
            String source = names.get(random.nextInt(names.size()));
            String target = names.get(random.nextInt(names.size()));
            long seed = random.nextLong();
            for (Path root : List.of(local, mounted)) {
                writeAndCopy(root.resolve(source), root.resolve(target), new Random(seed), step > 2);
            }
            byte[] expected = Files.readAllBytes(local.resolve(target));
            assertArrayEquals(expected, Files.readAllBytes(mounted.resolve(target)), "step " + step);
            assertArrayEquals(expected, mount.contents().readAll(inode("/" + target), 0), "step " + step);
        }
    }

    private static void writeAndCopy(Path source, Path target, Random random, boolean writes) throws IOException {
        try (Descriptor in = Descriptor.open(source, Descriptor.READ_WRITE);
                Descriptor out = Descriptor.open(target, Descriptor.READ_WRITE)) {
            for (Descriptor file : writes ? List.of(in, out) : List.<Descriptor>of()) {
                byte[] bytes = new byte[1 + random.nextInt(100_000)];
                random.nextBytes(bytes);
                assertEquals(bytes.length, file.call("pwrite", bytes, bytes.length, random.nextInt(2 * MIB)));
            }
            long size = Math.min(2 * MIB, Files.size(source));
            long from = random.nextLong(size);
            long length = 1 + random.nextLong(size - from);
            copy(in, from, out, (source.equals(target) ? from + length : 0) + random.nextInt(MIB), length);
        }
    }

    private static void copy(Descriptor in, long from, Descriptor out, long to, long length) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment source = arena.allocateFrom(ValueLayout.JAVA_LONG, from);
            MemorySegment target = arena.allocateFrom(ValueLayout.JAVA_LONG, to);
            for (long left = length; left > 0;) {
                int count = in.call("copy_file_range", source, out.number(), target, left, 0);
                assertTrue(count > 0, "copy_file_range returned " + count);
                left -= count;
            }
        }
    }
}
