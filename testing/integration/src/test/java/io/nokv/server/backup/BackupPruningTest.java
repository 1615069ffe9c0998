package io.nokv.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cluster.ClusterNode;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.database.DataDirectoryRecipe;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code nokv backup --keep} deletes only backups of the database that it has backed up. */
@Tag(Tier.INTEGRATION)
class BackupPruningTest {
    @TempDir
    private Path directory;

    private String backups() {
        return directory.resolve("backups").toString();
    }

    private String newDatabase(String name) {
        Database.open(directory.resolve(name), DatabaseOptions.defaults()).close();
        return directory.resolve(name).toString();
    }

    /** Adds a backup with {@code --keep 1}, and returns the warnings. */
    private String keepOne(String option, String source) {
        return CapturedRun.of("backup", backups(), "--keep", "1", option, source).expect(0).err();
    }

    private List<String> names() {
        try (BackupDirectory backups = BackupDirectory.open(Path.of(backups()))) {
            return backups.names();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup-1", "backup-2-cluster", "acl-2-backup"})
    void anEmptyDatabaseKeepsTheBackupsOfAReleaseAndTheRestoredOneDeletesThem(String fixture) throws IOException {
        DataDirectoryRecipe.unpack(fixture, Files.createDirectory(Path.of(backups())));
        String old = names().getFirst();
        String empty = newDatabase("empty");
        keepOne("--data", empty);
        assertTrue(keepOne("--data", empty).contains("backup " + old + " belongs to another database"));
        assertEquals(2, names().size());
        String ofEmpty = names().getLast();

        String restored = directory.resolve("restored").toString();
        CapturedRun.of("restore", backups(), "--backup", old, "--data", restored).expect(0);
        keepOne("--data", restored);
        assertEquals(2, names().size());
        assertEquals(ofEmpty, names().getFirst());
        CapturedRun.of("backup", backups(), "--verify").expect(0);
    }

    @Test
    @Tag(Tier.CLUSTER)
    void theRowsOfAClusterAreAttributedToo() throws IOException {
        String grown = newDatabase("grown");
        assertEquals("", keepOne("--data", grown));
        String ofServer = names().getFirst();
        try (HeldPorts ports = new HeldPorts(1);
                ClusterNode node = ClusterNode.start(Path.of(grown), LocalServer.config()
                        .withCluster(new ClusterSection(null, null, "127.0.0.1:" + ports.get(0), null)))) {
            assertEquals("", keepOne("--addr", node.grpcAddress()));
            assertEquals("", keepOne("--addr", node.grpcAddress()));
        }
        assertFalse(names().contains(ofServer));
        assertEquals(1, names().size());
        assertTrue(keepOne("--data", newDatabase("empty")).contains("belongs to another database"));
        assertEquals(2, names().size());
        CapturedRun.of("backup", backups(), "--verify").expect(0);
    }

    @Test
    void aBackupWithADamagedListKeepsItsFiles() throws IOException {
        keepOne("--data", newDatabase("first"));
        Path list = Path.of(backups(), names().getFirst() + ".json");
        byte[] intact = Files.readAllBytes(list);
        Files.writeString(list, "damaged");
        assertTrue(keepOne("--data", newDatabase("second")).contains("cannot check which database"));
        Files.write(list, intact);
        assertEquals(2, names().size());
        CapturedRun.of("backup", backups(), "--verify").expect(0);
    }

    @Test
    void aRestoredCopyAndItsOriginalKeepEachOthersBackups() {
        String original = newDatabase("original");
        keepOne("--data", original);
        String ofOriginal = names().getFirst();
        String copy = directory.resolve("copy").toString();
        CapturedRun.of("restore", backups(), "--data", copy).expect(0);
        keepOne("--data", copy);
        assertTrue(keepOne("--data", copy).contains("backup " + ofOriginal + " belongs to the original"));
        assertEquals(2, names().size());
        String ofCopy = names().getLast();
        keepOne("--data", original);
        assertEquals(2, names().size());
        assertEquals(ofCopy, names().getFirst());
        CapturedRun.of("backup", backups(), "--verify").expect(0);
    }
}
