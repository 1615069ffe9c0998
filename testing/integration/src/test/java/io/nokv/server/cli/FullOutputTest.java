package io.nokv.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.testing.Jvm;
import io.nokv.testing.Tier;
import java.io.File;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The exit code of a command whose standard output cannot be written. */
@Tag(Tier.SYSTEM)
final class FullOutputTest {
    private static ProcessBuilder help() {
        return Jvm.nokv().command("sql", "--help");
    }

    @Test
    void aFullDiskFailsTheCommandButAClosedPipeDoesNot() throws IOException, InterruptedException {
        File full = new File("/dev/full");
        assumeTrue(full.exists(), "this system has no /dev/full");
        Process toFile = help().redirectOutput(full).start();
        String errors = new String(toFile.getErrorStream().readAllBytes(), UTF_8);
        assertEquals(1, toFile.waitFor(), errors);
        assertTrue(errors.contains("the output is incomplete"), errors);

        Process toPipe = help().start();
        toPipe.getInputStream().close();
        assertEquals(0, toPipe.waitFor());
    }
}
