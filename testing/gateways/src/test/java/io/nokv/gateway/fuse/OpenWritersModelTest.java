package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Random calls on a file that has uncommitted writes. The second mount receives no events. No check depends on the time of a periodic write-back. */
@Tag(Tier.SYSTEM)
class OpenWritersModelTest {
    private static final int ROUNDS = Integer.getInteger("nokv.steps", Tier.size(10, 200));
    private static final int APPENDING = Descriptor.READ_WRITE | Descriptor.APPEND;
    /** Each writer has its own bytes, so that they can be separated again. */
    private static final List<String> ALPHABETS = List.of("abcdefgh", "01234567");

    private static MountedNamespace t;
    private static TestMount secondMount;
    private static List<Path> mounts;

    private interface Round {
        void run(Random random, String name) throws IOException;
    }

    @BeforeAll
    static void start(@TempDir Path scratch) throws IOException {
        t = new MountedNamespace(scratch, TestServer::standalone);
        t.client.contents().setStorage(MOUNT, t.client.mount(MOUNT).storage().withInlineBytes(1_000));
        mounts = List.of(t.mounted, scratch.resolve("second"));
        secondMount = TestMount.on(mounts.get(1), SharedMountsTest.withoutEvents(t.client), scratch);
    }

    @AfterAll
    static void stop() {
        if (secondMount != null) {
            secondMount.close();
        }
        if (t != null) {
            t.close();
        }
    }

    private static void repeat(String prefix, Round round) {
        TestSeed.check(OpenWritersModelTest.class, random -> {
            try {
                for (int i = 0; i < ROUNDS; i++) {
                    round.run(random, prefix + i);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static String bytes(Random random, int writer) {
        return Character.toString(ALPHABETS.get(writer).charAt(random.nextInt(8)))
                .repeat(1 + random.nextInt(random.nextInt(4) == 0 ? 6_000 : 3));
    }

    private static String bytesOf(int writer, String file) {
        return file.replaceAll("[" + ALPHABETS.get(1 - writer) + "]", "");
    }

    private static String readOnBothMounts(String name) throws IOException {
        String file = Files.readString(mounts.get(0).resolve(name));
        assertEquals(file, Files.readString(mounts.get(1).resolve(name)), name);
        return file;
    }

    @Test
    void theAppendsOfTwoMountsAllSurvive() {
        repeat("log", (random, name) -> {
            String[] written = {"", random.nextBoolean() ? "" : bytes(random, 1)};
            Files.writeString(mounts.get(1).resolve(name), written[1]);
            try (Descriptor first = Descriptor.open(mounts.get(0).resolve(name), APPENDING);
                    Descriptor second = Descriptor.open(mounts.get(1).resolve(name), APPENDING)) {
                for (int step = 0; step < 8; step++) {
                    int writer = random.nextInt(2);
                    Descriptor out = writer == 0 ? first : second;
                    String added = bytes(random, writer);
                    out.write(added);
                    written[writer] += added;
                    if (random.nextInt(3) == 0) {
                        assertEquals(0, out.call("fsync"));
                        if (random.nextBoolean()) {
                            assertHas(written, Files.readString(mounts.get(1 - writer).resolve(name)));
                        }
                    }
                }
            }
            assertHas(written, readOnBothMounts(name));
        });
    }

    private static void assertHas(String[] written, String file) {
        assertEquals(List.of(written), List.of(bytesOf(0, file), bytesOf(1, file)));
    }

    @Test
    void aTruncationUnderAnAppenderLeavesNoZeros() {
        repeat("rotated", (random, name) -> {
            int writer = random.nextInt(2);
            Path other = Files.writeString(mounts.get(1 - writer).resolve(name), bytes(random, 0));
            try (Descriptor out = Descriptor.open(mounts.get(writer).resolve(name), APPENDING)) {
                out.write("<");
                Files.writeString(other, "");
                out.write(">");
            }
            assertEquals(">", readOnBothMounts(name).replaceFirst("^<", ""));
        });
    }

    @Test
    void anAttributeThatIsSetAfterAWriteOutlivesItsCommit() {
        repeat("uploaded", (random, name) -> {
            Path file = Files.writeString(mounts.get(random.nextInt(2)).resolve(name), bytes(random, 0));
            long inode = t.client.stat(MOUNT, EntryPath.of("/" + name), 0).entry().inode();
            t.client.apply(new Mutation.WriteContent(MOUNT, inode,
                    new ContentChange.SetChecksum(MountContents.ETAG_PREFIX + "0".repeat(32))), null);
            String xattr = List.of("user.sha256", "user.mtime", "user.label").get(random.nextInt(3));
            try (Descriptor out = Descriptor.open(file, random.nextBoolean() ? APPENDING : Descriptor.READ_WRITE)) {
                out.write(bytes(random, 1));
                assertEquals(0, out.call("fsetxattr", xattr, "new", 3, 0));
            }
            assertEquals("new", new String(t.client.getXattr(MOUNT, inode, XattrName.of(xattr), 0), UTF_8));
        });
    }

    @Test
    @Timeout(60)
    void aStalledRequestThatCommitsWritesDoesNotBlockTheWatch() throws InterruptedException {
        for (PendingReply stalled : List.of(new PendingReply(1, Protocol.COPY_FILE_RANGE, 0),
                new PendingReply(2, Protocol.SETXATTR, 0))) {
            stalled.await();
            assertTrue(stalled.isStalled());
        }
    }

    @Test
    void aWriteAtAnOffsetDoesNotFixTheOffsetOfAnAppend() {
        repeat("header", (random, name) -> {
            Path file = Files.writeString(mounts.get(1).resolve(name), "0");
            try (Descriptor header = Descriptor.open(file, Descriptor.READ_WRITE);
                    Descriptor log = Descriptor.open(file, APPENDING)) {
                for (Descriptor out : random.nextBoolean() ? List.of(header, log) : List.of(log, header)) {
                    out.write("1");
                }
                Files.writeString(mounts.get(0).resolve(name), "a", StandardOpenOption.APPEND);
            }
            assertHas(new String[]{"a", "11"}, readOnBothMounts(name));
        });
    }
}
