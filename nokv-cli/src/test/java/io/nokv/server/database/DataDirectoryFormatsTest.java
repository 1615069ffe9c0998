package io.nokv.server.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.CapturedRun;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A data directory of every format there has been opens, with all that was written to it; {@link DataDirectoryRecipe} made them. */
class DataDirectoryFormatsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"nokv-1", "nokv-2", "nokv-3", "nokv-4", "nokv-5", "nokv-6", "nokv-7", "nokv-8", "nokv-9",
            "nokv-10"})
    void whatAnEarlierVersionWroteIsThere(String format) throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        DataDirectoryRecipe.unpack(format, data);
        DataDirectoryRecipe.check(data);
        Path backup = directory.resolve("backup");
        CapturedRun.of("backup", backup.toString(), "--data", data.toString()).expect(0);
        CapturedRun.of("restore", backup.toString(), "--data", directory.resolve("restored").toString()).expect(0);
        DataDirectoryRecipe.check(directory.resolve("restored"));
    }

    @ParameterizedTest
    @ValueSource(strings = "backup-1")
    void aBackupOfAnEarlierVersionIsRestored(String format) throws Exception {
        Path backup = Files.createDirectory(directory.resolve("backup"));
        DataDirectoryRecipe.unpack(format, backup);
        Path data = directory.resolve("data");
        CapturedRun.of("restore", backup.toString(), "--data", data.toString()).expect(0);
        DataDirectoryRecipe.check(data);
    }

    @ParameterizedTest
    @CsvSource({"nokv-1, finalized", "nokv-6, finalized", "nokv-8, finalized", "nokv-9, finalized",
            "nokv-10, nothing to finalize"})
    void aStoppedDatabaseIsFinalized(String format, String result) throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        DataDirectoryRecipe.unpack(format, data);
        String status = CapturedRun.of("status", "--data", data.toString()).expect(0).out();
        assertEquals(result.equals("finalized"), status.contains("pending; nokv upgrade"), status);
        String output = CapturedRun.of("upgrade", "--data", data.toString()).expect(0).out();
        assertTrue(output.startsWith(result), output);
        assertEquals(10, DataDirectory.formatOf(data));
        DataDirectoryRecipe.check(data);
    }

    @Test
    void whatThisVersionWritesIsThere() throws Exception {
        DataDirectoryRecipe.write(directory.resolve("data"), directory.resolve("copy"));
        DataDirectoryRecipe.check(directory.resolve("data"));
        DataDirectoryRecipe.check(directory.resolve("copy"));
    }
}
