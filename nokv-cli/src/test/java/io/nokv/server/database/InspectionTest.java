package io.nokv.server.database;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.format.StorageFormat;
import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.DirectoryDigest;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command that only reads a data directory of an earlier format leaves it to the release that wrote it. */
@Tag(Tier.INTEGRATION)
final class InspectionTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {2, 7})
    void inspectingCommandsMigrateNothing(int format) throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        Path source = Files.createDirectory(directory.resolve("source"));
        Path backup = directory.resolve("backup");
        DataDirectoryRecipe.unpack("nokv-" + format, data);
        Map<String, Integer> before = DirectoryDigest.of(data);
        for (String command : List.of("status", "fsck", "stats", "vlog", "mount list", "quota list", "snapshot list",
                "trash list", "draft list", "user list", "snapshot settings", "snapshot schedule",
                "quota check", "authority", "import --dry-run " + source, "backup " + backup)) {
            CapturedRun.of((command + " --data " + data).split(" ", -1)).expect(0);
            assertEquals(before, DirectoryDigest.of(data), command);
        }

        Map<String, Integer> backedUp = DirectoryDigest.of(backup);
        Path restored = directory.resolve("restored");
        CapturedRun.of("restore", backup.toString(), "--data", restored.toString()).expect(0);
        assertEquals(backedUp, DirectoryDigest.of(backup));
        assertEquals(StorageFormat.OLDEST, DataDirectory.formatOf(restored));
        DataDirectoryRecipe.check(restored);

        CapturedRun.of("mount", "register", "third", "--data", data.toString()).expect(0);
        assertEquals(StorageFormat.OLDEST, DataDirectory.formatOf(data));
    }

    /** The sample records the location at which its release has written it. Without that record, it counts as the original. */
    @Test
    void theBackupOfAnUnmigratedCopyDeletesNoBackupOfItsOriginal() throws Exception {
        String backups = directory.resolve("backups").toString();
        Path original = Files.createDirectory(directory.resolve("original"));
        DataDirectoryRecipe.unpack("nokv-7", original);
        Files.delete(original.resolve("nokv.location"));
        CapturedRun.of("mount", "register", "later", "--data", original.toString()).expect(0);
        CapturedRun.of("backup", backups, "--data", original.toString()).expect(0);

        Path copy = Files.createDirectory(directory.resolve("copy"));
        DataDirectoryRecipe.unpack("nokv-7", copy);
        Map<String, Integer> before = DirectoryDigest.of(copy);
        CapturedRun.of("backup", backups, "--keep", "1", "--data", copy.toString()).expect(0);
        assertEquals(before, DirectoryDigest.of(copy));
        try (Stream<Path> files = Files.list(Path.of(backups))) {
            assertEquals(2, files.filter(file -> file.toString().endsWith(".json")).count());
        }
    }
}
