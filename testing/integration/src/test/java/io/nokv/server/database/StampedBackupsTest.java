package io.nokv.server.database;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.cli.CapturedRun;
import io.nokv.server.releases.ReleasedDefinitions;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The backups that state their format only in a stamp are restored. The command of release 0.6.0 took the fixtures from
 * a single server and a node of release 0.9.0, which had the rows of {@link Format9Recipe}.
 */
@Tag(Tier.SYSTEM)
final class StampedBackupsTest {
    @ParameterizedTest
    @ValueSource(strings = {"stamped-9-files", "stamped-9-rows"})
    void theRestoreDropsTheStamp(String fixture, @TempDir Path directory) throws Exception {
        Path backup = Files.createDirectory(directory.resolve("backup"));
        DataDirectoryRecipe.unpack(fixture, backup);
        CapturedRun.of("backup", backup.toString(), "--verify").expect(0);
        Path data = directory.resolve("data");
        CapturedRun.of("restore", backup.toString(), "--data", data.toString()).expect(0);
        assertEquals(9, DataDirectory.formatOf(data));
        // The stamp covers the rows of views.
        assertEquals(List.of("120"), ReleasedDefinitions.run("jdbc:nokv:file:" + data, List.of("SELECT n FROM frame")));
        CapturedRun.of("fsck", "--data", data.toString()).expect(0);
    }
}
