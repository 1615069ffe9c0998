package io.nokv.gateway.fuse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** One mount appends to a file while programs on another read it. Every read must return a prefix of the file. */
@Tag(Tier.SYSTEM)
class GrowingFileTest {
    private static final int LINES = Integer.getInteger("nokv.steps", Tier.size(50, 3_000));
    private static final String LINE = "a line of the log\n";
    private static final int READERS = 3;
    private static final int HOLE_BYTES = 4 << 20;

    /** The way in which the kernel learns of the new size. */
    enum Reader {
        REOPENS, KEEPS_OPEN, STATS_PATH, LISTS
    }

    @TempDir
    static Path scratch;
    private static MountedNamespace namespace;

    private final AtomicInteger syncedBytes = new AtomicInteger();
    private volatile boolean isDone;

    @BeforeAll
    static void start() throws IOException {
        namespace = new MountedNamespace(scratch, TestServer::standalone);
    }

    @AfterAll
    static void stop() {
        if (namespace != null) {
            namespace.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void readersSeeOnlyWrittenBytes(Reader reader) throws Exception {
        Path written = Files.writeString(namespace.mounted.resolve(reader.name()), "");
        Path other = scratch.resolve(reader.name());
        // Listings have attributes only if names are cached.
        Duration nameCache = Duration.ofSeconds(reader == Reader.LISTS ? 1 : 0);
        try (TestMount _ = TestMount.on(other, namespace.client, Namespace.ROOT_INODE, scratch, Duration.ofMinutes(1),
                nameCache, System::nanoTime); ExecutorService threads = Executors.newFixedThreadPool(READERS)) {
            List<Future<?>> readers = new ArrayList<>();
            try (Descriptor log = Descriptor.open(written, Descriptor.READ_WRITE | Descriptor.APPEND)) {
                for (int i = 0; i < READERS; i++) {
                    readers.add(threads.submit(() -> follow(reader, other.resolve(reader.name()))));
                }
                for (int i = 0; i < LINES && readers.stream().noneMatch(Future::isDone); i++) {
                    log.write(LINE);
                    assertEquals(0, log.call("fsync"));
                    syncedBytes.addAndGet(LINE.length());
                }
            } finally {
                isDone = true;
            }
            for (Future<?> result : readers) {
                result.get();
            }
        }
    }

    @Test
    void anotherMountFollowsALogThatIsNeverSynced() throws IOException {
        Path writer = Files.createDirectory(scratch.resolve("writer"));
        MountContents contents = MountContents.open(namespace.client, MountedNamespace.MOUNT, ContentOptions.DEFAULT);
        try (TestMount _ = TestMount.of(contents,
                () -> FuseMount.mount(namespace.client, () -> {}, MountedNamespace.MOUNT, Namespace.ROOT_INODE,
                        contents, writer, Duration.ZERO));
                OutputStream log = Files.newOutputStream(writer.resolve("followed"));
                Descriptor tail = Descriptor.open(namespace.mounted.resolve("followed"), 0)) {
            for (int lines = 1; lines <= 2; lines++) {
                String expected = LINE.repeat(lines);
                log.write(LINE.getBytes(UTF_8));
                // The ordinary write-back would take 30 seconds.
                Await.until("line " + lines, Duration.ofSeconds(25), () -> tail.read().equals(expected));
            }
        }
    }

    /** The kernel drops a file's pages from the first to the last, so many cached pages leave a reader of the end more time to find the old one. */
    @ParameterizedTest
    @CsvSource({"lookup", "chmod", "link", "listing"})
    void noReplyExtendsTheLastPageWithZeros(String call) throws Exception {
        Path written = Files.createDirectory(namespace.mounted.resolve(call)).resolve("log");
        Path file = scratch.resolve(call).resolve(call).resolve("log");
        Duration nameCache = Duration.ofHours(call.equals("lookup") ? 0 : 1);
        try (RandomAccessFile log = new RandomAccessFile(written.toFile(), "rw");
                TestMount _ = TestMount.on(scratch.resolve(call), SharedMountsTest.withoutEvents(namespace.client),
                        Namespace.ROOT_INODE, scratch, Duration.ofMinutes(1), nameCache, System::nanoTime);
                FileChannel reader = FileChannel.open(file);
                ExecutorService threads = Executors.newFixedThreadPool(READERS)) {
            ByteBuffer all = ByteBuffer.allocateDirect(HOLE_BYTES + LINES);
            log.seek(HOLE_BYTES);
            for (int i = 0; i < Tier.size(15, LINES); i++) {
                reader.read(all.clear(), 0);
                log.write('x');
                log.getFD().sync();
                long last = (long) HOLE_BYTES + i;
                isDone = false;
                List<Future<?>> tails = new ArrayList<>();
                try {
                    for (int j = 0; j < READERS; j++) {
                        tails.add(threads.submit(() -> tail(reader, last)));
                    }
                    switch (call) {
                        case "lookup" -> assertEquals(last + 1, Files.size(file));
                        case "chmod" -> Files.setAttribute(file, "unix:mode", 0600);
                        case "link" -> Files.createLink(file.resolveSibling("link" + i), file);
                        default -> assertEquals(1, file.getParent().toFile().list().length);
                    }
                } finally {
                    isDone = true;
                }
                for (Future<?> tail : tails) {
                    tail.get();
                }
            }
        }
    }

    private Void tail(FileChannel file, long offset) throws IOException {
        ByteBuffer next = ByteBuffer.allocateDirect(1);
        while (!isDone && file.read(next, offset) < 0) {
            // These reads are the load. With a pause, they would miss the moment in which the size changes.
        }
        assertTrue(next.hasRemaining() || next.get(0) == 'x', "read a byte that nobody has written");
        return null;
    }

    private Void follow(Reader reader, Path file) throws IOException {
        while (!isDone) {
            int synced = syncedBytes.get();
            try (FileChannel channel = FileChannel.open(file)) {
                do {
                    switch (reader) {
                        case STATS_PATH -> Files.size(file);
                        case LISTS -> assertTrue(file.getParent().toFile().list().length > 0);
                        case KEEPS_OPEN -> assertFalse(Files.exists(file.resolveSibling("stop")));
                        case REOPENS -> {}
                    }
                    ByteBuffer bytes = ByteBuffer.allocate(LINES * LINE.length());
                    channel.read(bytes, 0);
                    String text = new String(bytes.array(), 0, bytes.position(), UTF_8);
                    assertEquals("", text.replace(LINE, "").replace('\0', '0'), "bytes that nobody has written");
                    assertTrue(text.length() >= synced, "read " + text.length() + " of " + synced + " synced bytes");
                } while (reader != Reader.REOPENS && !isDone);
            }
        }
        return null;
    }
}
