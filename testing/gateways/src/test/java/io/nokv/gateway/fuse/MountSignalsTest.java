package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Signals end the programs that wait for a hung upload or server, and the rest of the mount keeps working. */
@Tag(Tier.SYSTEM)
class MountSignalsTest {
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

    private static Process shell(Path directory, String script) throws IOException {
        // A test that runs in the background inherits an ignored SIGINT.
        return new ProcessBuilder("env", "--default-signal", "bash", "-c", "cd \"$0\" && " + script,
                directory.toString()).start();
    }

    private static void awaitRequest(Process program) throws IOException {
        Await.until("the program to wait for the mount", () -> Files
                .readString(Path.of("/proc/" + program.pid() + "/wchan")).matches("request_wait_answer.*|.*fuse.*"));
    }

    private static int exitCode(Process program) {
        Await.until("the program to end", () -> !program.isAlive());
        return program.exitValue();
    }

    @Test
    void signalsEndWritersWhileUploadsHang() throws Exception {
        CountDownLatch stalled = new CountDownLatch(1);
        CountDownLatch uploads = new CountDownLatch(1);
        Path mounted = scratch.resolve("uploads");
        try (TestMount _ = TestMount.on(mounted, ObservedClient.of(client, (method, _) -> {
            if (method.equals("beginUploads")) {
                stalled.countDown();
                uploads.await();
            }
        }), null); Descriptor watched = Descriptor.open(Files.writeString(mounted.resolve("watched"), "old"), 0)) {
            assertEquals("old", watched.read());
            // Each opens its file, reports that, and continues after a line of input.
            String open = "exec 3>&1 >>a; echo >&3; read; ";
            Process killed = shell(mounted, open + "echo -n killed");
            Process interrupted = shell(mounted,
                    "trap 'exit 7' INT; exec 3>&1 >>a; echo >&3; read; echo -n interrupted");
            List<Process> writers = List.of(killed, interrupted);
            try {
                for (Process writer : writers) {
                    assertEquals('\n', writer.getInputStream().read());
                }
                Process closing = shell(mounted, "exec head -c 9000 /dev/zero >>a");
                stalled.await();
                for (Process writer : writers) {
                    writer.getOutputStream().close();
                    awaitRequest(writer);
                    Linux.call("kill", writer.pid(), writer.equals(killed) ? 9 : 2);
                    assertEquals(writer.equals(killed) ? 137 : 7, exitCode(writer));
                }
                // This one waits only after its death, when the kernel closes its file.
                Process dirty = shell(mounted, "exec >b; printf %9000s; kill -TERM $$");
                closing.destroyForcibly();
                assertEquals(137, exitCode(closing));
                assertEquals(143, exitCode(dirty));

                long inode = client.stat(MOUNT, EntryPath.of("/watched"), 0).entry().inode();
                client.apply(new Mutation.WriteContent(MOUNT, inode,
                        new ContentChange.Replace(Content.inline("new".getBytes(StandardCharsets.UTF_8)))), null);
                Await.until("the invalidation", () -> watched.read().equals("new"));
            } finally {
                uploads.countDown();
                writers.forEach(Process::destroyForcibly);
            }
            assertArrayEquals(new byte[9_000], Files.readAllBytes(mounted.resolve("a")));
            assertEquals(" ".repeat(9_000), Files.readString(mounted.resolve("b")));
        }
    }

    @Test
    void aLaterCallDoesNotOvertakeTheChangeOfAKilledProgram() throws Exception {
        CountDownLatch stalled = new CountDownLatch(1);
        CountDownLatch unlinks = new CountDownLatch(1);
        Path mounted = scratch.resolve("names");
        try (TestMount _ = TestMount.on(mounted, ObservedClient.of(client, (method, arguments) -> {
            if (method.equals("apply") && arguments[0] instanceof Mutation.Unlink) {
                stalled.countDown();
                unlinks.await();
            }
        }), null)) {
            Path file = Files.writeString(mounted.resolve("f"), "old");
            Process writer;
            try {
                Process remover = shell(mounted, "exec rm f");
                stalled.await();
                assertEquals(137, exitCode(remover.destroyForcibly()));
                Process second = shell(mounted, "echo lost >g");
                awaitRequest(second);
                assertEquals(137, exitCode(second.destroyForcibly()));
                writer = shell(mounted, "echo new >f");
                awaitRequest(writer);
            } finally {
                unlinks.countDown();
            }
            assertEquals(0, exitCode(writer));
            assertEquals("new\n", Files.readString(file));
            assertFalse(Files.exists(mounted.resolve("g")));
        }
    }
}
