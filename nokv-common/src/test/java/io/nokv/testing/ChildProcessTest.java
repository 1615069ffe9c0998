package io.nokv.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the failures of a child process fail its test, and show its output. */
@Tag(Tier.SYSTEM)
class ChildProcessTest {
    @TempDir
    Path directory;

    private ChildProcess start(String script) throws IOException {
        return new ChildProcess(new ProcessBuilder("sh", "-c", script), directory.resolve("log"));
    }

    @Test
    void aRestartedProcessReportsItsNewAddress() throws IOException {
        try (ChildProcess child = start("echo started >&2; echo ready grpc=host:$$; read line")) {
            assertEquals("host:" + child.pid(), child.address("grpc"));
            child.restart();
            assertEquals("host:" + child.pid(), child.address("grpc"));
            assertEquals("started\nstarted\n", child.errors());
            child.say("stop");
            assertEquals(0, child.await());
        }
    }

    @Test
    void aProcessThatDoesNotBecomeReadyFailsWithItsOutput() throws IOException {
        try (ChildProcess exits = start("echo port taken >&2; exit 3")) {
            String message = assertThrows(AssertionError.class, exits::readyLine).getMessage();
            assertTrue(message.contains("exited with 3") && message.contains("port taken"), message);
        }
        try (ChildProcess chatters = start("echo hello; echo ready grpc=host:1; read line")) {
            assertTrue(assertThrows(AssertionError.class, chatters::readyLine).getMessage().contains("hello"));
            assertFalse(chatters.isAlive());
        }
    }

    @Test
    void aCommandReturnsOnlyItsStandardOutputAndMustSucceed() throws IOException, InterruptedException {
        assertEquals("out\n", ChildProcess.run(new ProcessBuilder("sh", "-c", "cat; echo out; echo err >&2")));
        String message = assertThrows(AssertionError.class,
                () -> ChildProcess.run(new ProcessBuilder("sh", "-c", "echo reason >&2; exit 1"))).getMessage();
        assertTrue(message.contains("reason"), message);
    }
}
