package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceCall;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.gateway.EmbeddedNamespace;
import io.nokv.server.testing.LocalS3Gateway;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Two FUSE mounts and an S3 gateway on one namespace and one blob directory. The second mount receives no watch events, so its consistency cannot come from
 * an event that happens to arrive in time.
 */
@Tag(Tier.SYSTEM)
class SharedMountsTest {
    private static final int LOCK_EX = 2;
    private static final int LOCK_NB = 4;
    private static final int LOCK_UN = 8;
    private static final int F_SETLK = 6;
    private static final int F_SETLKW = 7;
    private static final int F_OFD_SETLK = 37;

    @TempDir
    static Path scratch;
    private static MountedNamespace namespace;
    private static NamespaceClient client;
    private static TestMount secondMount;
    private static LocalS3Gateway gateway;
    private static Path first;
    private static Path second;

    /** Each of the three names the blob directory in one of the accepted ways. */
    @BeforeAll
    static void start() throws IOException {
        namespace = new MountedNamespace(scratch, TestServer::withoutBlobStore);
        client = namespace.client;
        first = namespace.mounted;
        second = Files.createDirectory(scratch.resolve("second"));
        secondMount = TestMount.on(second, withoutEvents(client), scratch);
        gateway = LocalS3Gateway.start(client, MOUNT, scratch, Map.of());
    }

    /** Returns a client whose watches follow a mount that never changes. */
    static Namespace withoutEvents(Namespace target) {
        String quiet = target.registerMount("quiet-" + target.readVersion()).name();
        return (Namespace) Proxy.newProxyInstance(Namespace.class.getClassLoader(), new Class<?>[]{Namespace.class},
                (_, method, arguments) -> method.getName().equals("watchSubtree")
                        ? target.watchSubtree(quiet, Namespace.ROOT_INODE, 0)
                        : NamespaceCall.call(target, method, arguments));
    }

    @AfterAll
    static void stop() {
        if (gateway != null) {
            gateway.close();
        }
        if (secondMount != null) {
            secondMount.close();
        }
        if (namespace != null) {
            namespace.close();
        }
    }

    private static long inode(String path) {
        return client.stat(MOUNT, EntryPath.of(path), 0).entry().inode();
    }

    // ---- locks --------------------------------------------------------------------------------------------------

    /** Runs one thread for each file until they have made {@code turns} turns together. */
    private static void takeTurns(List<Path> files, int turns, Consumer<Path> turn) throws Exception {
        try (ExecutorService threads = Executors.newFixedThreadPool(files.size())) {
            List<Future<?>> running = new ArrayList<>();
            for (Path file : files) {
                running.add(threads.submit(() -> {
                    for (int i = 0; i < turns / files.size(); i++) {
                        turn.accept(file);
                    }
                }));
            }
            for (Future<?> thread : running) {
                thread.get();
            }
        }
    }

    private static void increment(Descriptor counter) {
        counter.write(Integer.toString(Integer.parseInt(counter.read()) + 1));
    }

    private static void countOnBothMounts(String name, Consumer<Descriptor> lock, Consumer<Descriptor> unlock)
            throws Exception {
        int turns = Integer.getInteger("nokv.steps", Tier.size(40, Tier.soak(2_000, 10_000)));
        Files.writeString(first.resolve(name), "0");
        AtomicInteger made = new AtomicInteger();
        takeTurns(List.of(first.resolve(name), second.resolve(name)), turns, file -> {
            try (Descriptor counter = Descriptor.open(file, Descriptor.READ_WRITE)) {
                lock.accept(counter);
                increment(counter);
                if (made.incrementAndGet() % 2 == 0) {
                    unlock.accept(counter); // Otherwise the close releases the lock.
                }
            }
        });
        assertEquals(Integer.toString(turns), Files.readString(first.resolve(name)));
        assertEquals(Integer.toString(turns), Files.readString(second.resolve(name)));
    }

    @Test
    void twoMountsCountUnderFlock() throws Exception {
        countOnBothMounts("flock-counter", file -> assertEquals(0, file.call("flock", LOCK_EX)),
                file -> assertEquals(0, file.call("flock", LOCK_UN)));
    }

    @Test
    void twoMountsCountUnderFcntlLocks() throws Exception {
        countOnBothMounts("fcntl-counter", file -> assertEquals(0, file.writeLock(F_SETLKW)),
                file -> assertEquals(0, file.call("lockf", 0, 0)));
    }

    @Test
    void programsOnOneMountNeverShareAnExclusiveFlock() throws Exception {
        int turns = Integer.getInteger("nokv.steps", Tier.size(40, Tier.soak(600, 3_000)));
        Path path = Files.writeString(first.resolve("exclusive"), "0");
        AtomicInteger inside = new AtomicInteger();
        takeTurns(List.of(path, path), turns, file -> {
            try (Descriptor counter = Descriptor.open(file, Descriptor.READ_WRITE)) {
                assertEquals(0, counter.call("flock", LOCK_EX));
                assertEquals(1, inside.incrementAndGet());
                increment(counter);
                assertEquals(0, counter.call("fsync"));
                inside.decrementAndGet();
            }
        });
        assertEquals(Integer.toString(turns), Files.readString(path));
    }

    @Test
    void aLockOfAnOpenFileDescriptionEndsWithIt() throws IOException {
        Path path = Files.writeString(first.resolve("ofd"), "");
        try (Descriptor _ = Descriptor.open(path, Descriptor.READ_WRITE);
                Descriptor other = Descriptor.open(second.resolve("ofd"), Descriptor.READ_WRITE)) {
            try (Descriptor holder = Descriptor.open(path, Descriptor.READ_WRITE)) {
                assertEquals(0, holder.writeLock(F_OFD_SETLK));
                assertEquals(-Errno.EAGAIN, other.writeLock(F_SETLK));
            }
            assertEquals(0, other.writeLock(F_SETLKW));
        }
    }

    @Test
    void aWriteUnderALockThatEndedWithItsSessionIsRejected() throws IOException {
        Path path = Files.writeString(first.resolve("fenced"), "old");
        Descriptor holder = Descriptor.open(path, Descriptor.READ_WRITE);
        try {
            assertEquals(0, holder.call("flock", LOCK_EX));
            client.sessions(MOUNT).forEach(session -> client.destroySession(MOUNT, session.id()));
            try (Descriptor next = Descriptor.open(second.resolve("fenced"), Descriptor.READ_WRITE)) {
                assertEquals(0, next.call("flock", LOCK_EX | LOCK_NB));
                next.write("new");
            }
            holder.call("pwrite", "bad", 3, 0); // It fails already if the mount has noticed the loss.
            assertEquals(-Errno.EIO, holder.call("fsync"));
        } finally {
            holder.call("close");
        }
        assertEquals("new", Files.readString(path));
    }

    // ---- consistency --------------------------------------------------------------------------------------------

    @Test
    void anOpenSeesWhatAnotherMountHasClosed() throws IOException {
        assertFalse(Files.exists(second.resolve("closed")));
        for (int i = 0; i < Tier.size(20, 1_000); i++) {
            String text = (i + ";").repeat(1 + i % 7);
            if (i % 3 == 2) {
                Files.move(Files.writeString(first.resolve("closed.new"), text), first.resolve("closed"),
                        StandardCopyOption.ATOMIC_MOVE);
            } else {
                Files.writeString(first.resolve("closed"), text);
            }
            try (Descriptor reader = Descriptor.open(second.resolve("closed"), Descriptor.READ_WRITE)) {
                assertEquals(text, reader.read());
            }
        }
    }

    /** A command on the mount without events, and the files that must exist afterwards, with their modes and bytes. */
    private record ByName(String command, String expected) {}

    private static final List<ByName> BY_NAME = List.of(
            new ByName("cat d/f > d/copy", "d/copy 644 new; d/f 644 new"),
            new ByName("echo written > d/f", "d/f 644 written"),
            new ByName("printf N | dd of=d/f conv=notrunc status=none", "d/f 644 New"),
            new ByName("truncate -s 1 d/f; echo >> d/f", "d/f 644 n"),
            new ByName("chmod 600 d/f", "d/f 600 new"),
            new ByName("ln d/f d/link", "d/f 644 new; d/link 644 new"),
            new ByName("mv d/f d/g", "d/g 644 new"),
            new ByName("rm d/f; echo created > d/g", "d/g 644 created"));

    /** The second mount uses a name, the first gives the name to another file, and the second uses it again. */
    @ParameterizedTest
    @CsvSource({"file, mv d/f moved", "directory, mv d up; mv up/f moved; mkdir d", "link, ln d/f moved; rm d/f"})
    void aCallByNameActsOnTheFileThatHasTheNameNow(String kind, String move) throws Exception {
        for (ByName call : BY_NAME) {
            String top = "names-" + kind + BY_NAME.indexOf(call);
            assertEquals("0\n" + call.expected() + "; moved 644 old; ", run("""
                    umask 022; mkdir -p second/%1$s/d; echo old > second/%1$s/d/f; test -f second/%1$s/d/f
                    (cd mounted/%1$s; %2$s; echo new > d/f)
                    (cd second/%1$s; %3$s)
                    cd mounted/%1$s
                    for f in $(find * -type f | sort); do printf '%%s %%s %%s; ' $f $(stat -c %%a $f) $(cat $f); done
                    """.formatted(top, move, call.command())), call.command());
        }
    }

    @Test
    void aNameThatAnotherMountHasMovedAwayIsFree() throws IOException {
        Path temporary = Files.writeString(second.resolve("part.tmp"), "one");
        Files.move(first.resolve("part.tmp"), first.resolve("part-1"));
        Files.writeString(temporary, "two");
        Files.move(first.resolve("part.tmp"), first.resolve("part-2"));
        assertFalse(Files.exists(temporary));
        assertEquals("one", Files.readString(first.resolve("part-1")));
        assertEquals("two", Files.readString(first.resolve("part-2")));
    }

    @Test
    void cachedNamesComeFromListingsAndAreInvalidatedByEvents() throws IOException {
        Files.writeString(Files.createDirectory(first.resolve("dataset")).resolve("listed"), "bytes");
        Path deaf = scratch.resolve("cached-without-events");
        Path watching = scratch.resolve("cached");
        Duration hour = Duration.ofHours(1);
        try (TestMount _ = TestMount.on(deaf, withoutEvents(client), inode("/dataset"), scratch, hour, hour,
                System::nanoTime);
                TestMount _ = TestMount.on(watching, client, inode("/dataset"), scratch, hour, hour,
                        System::nanoTime)) {
            assertArrayEquals(new String[]{"listed"}, deaf.toFile().list());
            assertEquals("bytes", Files.readString(watching.resolve("listed")));
            Files.move(first.resolve("dataset/listed"), first.resolve("dataset/moved"));
            assertTrue(Files.exists(deaf.resolve("listed")));
            Await.until("the event to invalidate the name", () -> !Files.exists(watching.resolve("listed")));
        }
    }

    /** As {@code tail -F} does. The new size must not extend a cached page with zeros. */
    @Test
    void anOpenFileShowsTheAppendedBytesWithItsNewSize() throws IOException {
        Files.writeString(first.resolve("followed"), "one");
        try (Descriptor reader = Descriptor.open(second.resolve("followed"), Descriptor.READ_WRITE)) {
            assertEquals("one", reader.read());
            Files.writeString(first.resolve("followed"), " two", StandardOpenOption.APPEND);
            assertEquals(7, Files.size(second.resolve("followed")));
            assertEquals("one two", reader.read());
        }
    }

    private static boolean existsForOthers(String name) {
        return client.batchLookup(MOUNT, Namespace.ROOT_INODE, List.of(FileName.of(name)), 0).getFirst() != null;
    }

    @Test
    void aChangeIsVisibleToOtherClientsWhenItsCallReturns() throws IOException {
        for (int i = 0; i < Tier.size(100, 1_000); i++) {
            Path created = Files.createFile(first.resolve("_temporary"));
            assertTrue(existsForOthers("_temporary"), "a new empty file");
            Path renamed = Files.move(created, first.resolve("_SUCCESS"), StandardCopyOption.ATOMIC_MOVE);
            assertTrue(existsForOthers("_SUCCESS"), "a rename");
            Files.delete(renamed);
            assertFalse(existsForOthers("_SUCCESS"), "an unlink");
        }
    }

    @Test
    void aTimeBeyondTheRangeIsClamped() throws Exception {
        assertEquals("0\n9223372036\n-9223372036\n",
                run("for t in 10000000000 -10000000000; do touch -d @$t mounted/far; stat -c %Y second/far; done"));
    }

    @Test
    void aDamagedBlobGivesAnError() throws IOException {
        Files.writeString(first.resolve("damaged"), "too large to be inline".repeat(400));
        EmbeddedNamespace.damageBlob(client, "/damaged", scratch.resolve("contents"));
        try (Descriptor reader = Descriptor.open(second.resolve("damaged"), Descriptor.READ_WRITE);
                Arena arena = Arena.ofConfined()) {
            assertEquals(-Errno.EIO, reader.call("pread", arena.allocate(16), 16, 0));
        }
    }

    @Test
    void aFileThatIsOverwrittenInPiecesIsCompacted() throws IOException {
        int piece = 64 << 10;
        byte[] expected = new byte[16 * piece];
        Random random = new Random(1);
        try (FileChannel file = FileChannel.open(first.resolve("overwritten"), StandardOpenOption.CREATE,
                StandardOpenOption.WRITE)) {
            // Each round leaves one piece of the previous blob in use.
            for (int from = 0; from < expected.length; from += piece) {
                byte[] bytes = new byte[expected.length - from];
                random.nextBytes(bytes);
                System.arraycopy(bytes, 0, expected, from, bytes.length);
                file.write(ByteBuffer.wrap(bytes), from);
                file.force(false);
            }
        }
        Await.value("the blobs of the file to shrink",
                () -> EmbeddedNamespace.blobsOf(client, "/overwritten", scratch.resolve("contents")).stream()
                        .mapToLong(blob -> blob.toFile().length()).sum(),
                bytes -> bytes < 2L * expected.length);
        assertArrayEquals(expected, Files.readAllBytes(second.resolve("overwritten")));
    }

    @Test
    void aLargeFileIsReadInSequenceAndAtRandom() throws IOException {
        Random random = new Random(2);
        byte[] expected = new byte[18 << 20];
        random.nextBytes(expected);
        Files.write(first.resolve("large"), expected);
        try (RandomAccessFile file = new RandomAccessFile(second.resolve("large").toFile(), "r")) {
            for (int i = 0; i < 20; i++) {
                byte[] bytes = new byte[random.nextInt(400_000)];
                int offset = random.nextInt(expected.length - bytes.length);
                file.seek(offset);
                file.readFully(bytes);
                assertArrayEquals(Arrays.copyOfRange(expected, offset, offset + bytes.length), bytes);
            }
        }
        assertArrayEquals(expected, Files.readAllBytes(second.resolve("large")));
    }

    @Test
    void appendsInTurnLoseNothing() throws IOException {
        Files.writeString(first.resolve("log"), "");
        StringBuilder expected = new StringBuilder();
        for (int i = 0; i < Tier.size(12, 500); i++) {
            try (Descriptor log = Descriptor.open((i % 2 == 0 ? first : second).resolve("log"),
                    Descriptor.READ_WRITE | Descriptor.APPEND)) {
                log.write(i + "\n");
                expected.append(i).append('\n');
            }
        }
        assertEquals(expected.toString(), Files.readString(first.resolve("log")));
        assertEquals(expected.toString(), Files.readString(second.resolve("log")));
    }

    @Test
    void aFileThatAnotherMountRemovesLivesWhileItIsOpen() throws IOException {
        Files.writeString(first.resolve("removed"), "before");
        try (Descriptor open = Descriptor.open(second.resolve("removed"), Descriptor.READ_WRITE)) {
            Files.delete(first.resolve("removed"));
            open.write("BE");
            assertEquals(0, open.call("fsync"));
            assertEquals("BEfore", open.read());
        }
    }

    @Test
    void writesThatExceedAQuotaAreDroppedAndReported() throws IOException {
        Path file = Files.writeString(Files.createDirectory(first.resolve("quota")).resolve("f"), "fits");
        client.setQuota(MOUNT, inode("/quota"), 1_000, 0);
        Descriptor writer = Descriptor.open(file, Descriptor.READ_WRITE);
        writer.write("x".repeat(2_000));
        assertEquals(-Errno.EDQUOT, writer.call("close"));
        assertEquals(4, Files.size(file));
        assertEquals(4, client.getAttr(MOUNT, inode("/quota/f"), 0).size());
        assertEquals("fits", Files.readString(file));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        Files.writeString(file, " too", StandardOpenOption.APPEND);
        assertEquals("fits too", Files.readString(second.resolve("quota/f")));
    }

    @Test
    void droppedWritesFailTheNextFsyncOfEveryDescriptor() throws IOException {
        Path file = Files.writeString(Files.createDirectory(first.resolve("dropped")).resolve("f"), "fits");
        client.setQuota(MOUNT, inode("/dropped"), 1_000, 0);
        Descriptor writer = Descriptor.open(file, Descriptor.READ_WRITE);
        try (Descriptor other = Descriptor.open(file, Descriptor.READ_WRITE)) {
            writer.write("x".repeat(2_000));
            // The change of the mode commits the writes, and no descriptor has reported the error afterwards.
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            try (Descriptor later = Descriptor.open(file, Descriptor.READ_WRITE)) {
                assertEquals(-Errno.EDQUOT, other.call("fsync"));
                assertEquals(-Errno.EDQUOT, later.call("fsync"));
            }
            assertEquals(0, other.call("fsync"));
            try (Descriptor last = Descriptor.open(file, Descriptor.READ_WRITE)) {
                assertEquals(0, last.call("fsync"));
            }
        } finally {
            assertEquals(-Errno.EDQUOT, writer.call("close"));
        }
    }

    @ParameterizedTest
    @CsvSource({"rename", "link", "exchange"})
    void aNewNameHasTheBytesThatWereWrittenBefore(String call) throws IOException {
        String from = Files.writeString(first.resolve(call + ".tmp"), "").toString();
        Path to = first.resolve(call);
        try (Descriptor writer = Descriptor.open(Path.of(from), Descriptor.READ_WRITE)) {
            writer.write("complete");
            assertEquals(0, call.equals("exchange")
                    ? Linux.call("renameat2", 0, Files.createFile(to).toString(), 0, from, 2)
                    : Linux.call(call, from, to.toString()));
            assertEquals("complete", Files.readString(second.resolve(call)));
        }
    }

    @Test
    void aRenameKeepsItsTargetIfTheWritesAreRejected() throws IOException {
        Path target = Files.writeString(Files.createDirectory(first.resolve("full")).resolve("f"), "good");
        client.setQuota(MOUNT, inode("/full"), 1_000, 0);
        Path temporary = Files.createFile(first.resolve("full/tmp"));
        Descriptor writer = Descriptor.open(temporary, Descriptor.READ_WRITE);
        try {
            writer.write("x".repeat(2_000));
            assertEquals(-Errno.EDQUOT, Linux.call("rename", temporary.toString(), target.toString()));
        } finally {
            writer.call("close");
        }
        assertEquals("good", Files.readString(target));
    }

    // ---- snapshots and clones -----------------------------------------------------------------------------------

    private static String run(String script) throws IOException, InterruptedException {
        Path out = Files.createTempFile(scratch, "out", "");
        int code = new ProcessBuilder("sh", "-ec", script).directory(scratch.toFile()).redirectErrorStream(true)
                .redirectOutput(out.toFile()).start().waitFor();
        return code + "\n" + Files.readString(out);
    }

    private static void awaitNoDifference() throws Exception {
        // Cached names follow a restore through the watch.
        Await.value("diff -r to find no difference", () -> run("diff -r original mounted/tree"), "0\n"::equals);
    }

    @Test
    void aRestoreAndACloneHaveTheBytesOfTheSnapshot() throws Exception {
        assertEquals("0\n", run("""
                mkdir -p original/a/b original/c
                seq 100000 > original/a/large
                for name in a/b/one a/b/two c/three four five six; do echo "bytes of $name" > original/$name; done
                : > original/empty
                truncate -s 70000 original/sparse
                ln -s a/large original/link
                cp -a original mounted/tree
                """));
        client.sync(MOUNT);
        long tree = inode("/tree");
        long version = client.snapshotSubtree(MOUNT, tree, "before").readVersion();
        assertEquals("0\n", run("""
                cd mounted/tree
                echo middle | dd of=a/large bs=1 seek=5000 conv=notrunc status=none
                echo overwritten > four
                echo appended >> five
                echo replaced > new; mv new six
                rm -r a/b c empty sparse link
                echo later > later
                """));
        client.sync(MOUNT);
        client.cloneSubtree(MOUNT, tree, version, Namespace.ROOT_INODE, FileName.of("copy"), _ -> {});
        assertEquals("0\n", run("diff -r original mounted/copy; echo changed > mounted/copy/four"));
        client.restoreSubtree(MOUNT, tree, version, RestoreResult.Missing.REFUSE, _ -> {});
        assertEquals("0\n", run("diff -r original second/tree"));
        awaitNoDifference();

        assertEquals("0\n", run("rm -r mounted/tree/*"));
        client.sync(MOUNT);
        client.restoreSubtree(MOUNT, tree, version, RestoreResult.Missing.REFUSE, _ -> {});
        awaitNoDifference();
    }

    // ---- files of other clients ---------------------------------------------------------------------------------

    private static long createWithoutContent(String path, long size) {
        return client.apply(Change.create(MOUNT, EntryPath.of(path),
                new NewInode(FileType.FILE, 0644, 0, 0, size, 0, null, null)), null).entry().inode();
    }

    @Test
    void aFileWithUnknownBytesFailsUntilItIsOverwritten() throws IOException {
        createWithoutContent("/unknown", 7);
        Path file = first.resolve("unknown");
        assertThrows(IOException.class, () -> Files.readString(file));
        assertThrows(IOException.class, () -> Files.writeString(file, "x", StandardOpenOption.APPEND));
        Files.writeString(file, "known");
        assertEquals("known", Files.readString(second.resolve("unknown")));
    }

    @Test
    void aFileOfTheLastReleaseIsReadAndAppendedTo() throws IOException {
        Path old = Files.writeString(scratch.resolve("contents")
                .resolve(MOUNT + "-" + client.mount(MOUNT).registeredAtMillis())
                .resolve(Long.toString(createWithoutContent("/old", 3))), "old");
        assertEquals("old", Files.readString(first.resolve("old")));
        Files.writeString(first.resolve("old"), " and new", StandardOpenOption.APPEND);
        assertEquals("old and new", Files.readString(second.resolve("old")));
        assertEquals("old", Files.readString(old));
    }

    private static HttpResponse<byte[]> s3(HttpClient http, String method, String path, byte[] body, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + gateway.port() + path))
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        return http.send((headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofByteArray());
    }

    @Test
    void objectsAreFilesAndFilesAreObjects() throws Exception {
        byte[] none = {};
        byte[] bytes = new byte[300_000];
        new Random(1).nextBytes(bytes);
        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            s3(http, "PUT", "/bucket", none);
            String etag = s3(http, "PUT", "/bucket/a/object", bytes).headers().firstValue("etag").orElseThrow();
            Path file = first.resolve("bucket/a/object");
            assertArrayEquals(bytes, Files.readAllBytes(file));

            Files.writeString(file, "F", StandardOpenOption.WRITE);
            bytes[0] = 'F';
            assertArrayEquals(bytes, s3(http, "GET", "/bucket/a/object", none).body());
            assertEquals(412, s3(http, "PUT", "/bucket/a/object", none, "If-Match", etag).statusCode());

            s3(http, "PUT", "/bucket/a/object", "again".getBytes(UTF_8));
            assertEquals("again", Files.readString(file));
            Files.writeString(second.resolve("bucket/file"), "mounted");
            assertEquals("mounted", new String(s3(http, "GET", "/bucket/file", none).body(), UTF_8));
        }
    }
}
