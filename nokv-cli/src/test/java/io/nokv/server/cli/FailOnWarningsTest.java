package io.nokv.server.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The names of warnings, and the option that makes a command fail on any. */
@Tag(Tier.SYSTEM)
class FailOnWarningsTest {
    @TempDir
    private Path directory;

    @Test
    void aWarningFailsOnlyWithTheOptionAndUndoesNothing() throws IOException {
        String tree = Files.createDirectories(directory.resolve("tree/kept")).getParent().toString();
        String data = directory + "/data";
        CapturedRun failed = CapturedRun
                .of("import", tree, "--data", data, "--exclude", tree + "/absent", "--fail-on-warnings").expect(1);
        assertTrue(failed.err().contains("/absent does not exist [exclusion]\n"), failed.err());
        assertTrue(failed.err().endsWith("fails it for: exclusion\n"), failed.err());
        assertTrue(CapturedRun.of("sql", "--data", data, "-e", "SELECT path FROM files").expect(0).out()
                .contains("/kept"));

        CapturedRun.of("import", tree, "--data", data, "--exclude", tree + "/absent").expect(0);
        assertFalse(CapturedRun.of("import", tree, "--data", data, "--fail-on-warnings").expect(0).err()
                .contains("warning"));
        CapturedRun.of("mount", "list", "--data", data, "--fail-on-warnings").expect(0);
    }

    @Test
    void aCommandThatCannotCountItsWarningsRejectsTheOption() {
        CapturedRun.of("sql", "--data", directory + "/data", "-e", "SELECT 1", "--fail-on-warnings").expect(2);
    }
}
