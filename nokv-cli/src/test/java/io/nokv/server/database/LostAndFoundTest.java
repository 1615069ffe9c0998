package io.nokv.server.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.Closer;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.StorageFormat;
import io.nokv.base.vfs.ForwardingVfs;
import io.nokv.base.vfs.Vfs;
import io.nokv.cluster.member.FormatMark;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.backup.BackupDirectory;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The root of a new ext4 volume, which contains only {@code lost+found}, counts as empty. */
@Tag(Tier.INTEGRATION)
class LostAndFoundTest {
    private static final String ORPHAN = "lost+found/#12";

    @TempDir
    private Path directory;

    private Path volume(String name) throws IOException {
        Path root = directory.resolve(name);
        Files.createDirectories(root.resolve("lost+found"));
        Files.writeString(root.resolve(ORPHAN), "orphan");
        return root;
    }

    @Test
    void dataBackupAndRestoreUseAVolumeAndNeitherCopyNorRemoveIt() throws IOException {
        Path data = volume("data");
        Path backups = volume("backups");
        Path restored = volume("restored");
        assertTrue(CapturedRun.of("fsck", "--data", data.toString()).err().contains("which is empty"));
        CapturedRun.of("mount", "register", "projects", "--data", data.toString()).expect(ExitCode.OK);
        for (int i = 0; i < 2; i++) {
            CapturedRun.of("backup", backups.toString(), "--keep", "1", "--data", data.toString()).expect(ExitCode.OK);
        }
        CapturedRun.of("restore", backups.toString(), "--data", restored.toString()).expect(ExitCode.OK);

        assertTrue(CapturedRun.of("mount", "list", "--data", restored.toString()).out().contains("projects"));
        try (Stream<Path> files = Files.walk(directory)) {
            assertEquals(List.of(backups.resolve(ORPHAN), data.resolve(ORPHAN), restored.resolve(ORPHAN)),
                    files.filter(file -> file.toString().contains("#12")).sorted().toList());
        }
    }

    @Test
    void aClusterNodeUsesAVolume() throws IOException {
        Path data = volume("node");
        assertTrue(DataDirectory.markNode(new RealVfs(data), "node"));
        assertEquals(DataDirectory.Kind.NODE, DataDirectory.kindOf(data));
    }

    @Test
    void doctorAcceptsAVolumeAndReportsOtherFiles() throws IOException {
        Path data = volume("data");
        assertTrue(CapturedRun.of("doctor", "--data", data.toString()).out().contains("contains no database yet"));
        Files.writeString(data.resolve("letter.txt"), "");
        assertTrue(CapturedRun.of("doctor", "--data", data.toString()).expect(ExitCode.FAILED).out()
                .contains("is not empty and contains no NoKV database (it contains letter.txt)"));
    }

    @Test
    void itsFilesDoNotCountAsData() throws IOException {
        Path data = volume("data");
        Files.writeString(Files.createDirectory(data.resolve("engine")).resolve("file"), "123");
        assertEquals(3, DataDirectory.bytes(data));
    }

    /** Returns a volume whose {@code lost+found} cannot be listed, as for every user but root. */
    private static Vfs unreadableVolume() {
        MemVfs files = new MemVfs();
        files.makeDirectories("lost+found");
        return new ForwardingVfs(files) {
            @Override
            public List<String> list(String path) {
                if (path.equals("lost+found")) {
                    throw new NokvException(FailureCode.IO_ERROR, "lost+found: permission denied");
                }
                return super.list(path);
            }
        };
    }

    @Test
    void itNeedNotBeReadable() {
        assertTrue(DataDirectory.mark(unreadableVolume(), "data"));
        Vfs restored = unreadableVolume();
        try (Closer locks = new Closer()) {
            DataDirectory.beginFilling(restored, "restored", locks);
            DataDirectory.endFilling(restored, new FormatMark(StorageFormat.NEWEST, false));
        }
        assertFalse(DataDirectory.mark(restored, "restored"));
        try (BackupDirectory backups = BackupDirectory.openOrCreate(unreadableVolume(), "backups")) {
            assertEquals(List.of(), backups.names());
        }
    }

    @Test
    void aHomeWithOnlyTheFilesOfTheShellAndTheLauncherIsEmpty() throws IOException {
        Path home = directory.resolve("home");
        Files.createFile(Files.createDirectories(home.resolve(".nokv")).resolve("history"));
        Files.createDirectories(home.resolve(".cache/nokv"));
        Path other = Files.createDirectory(home.resolve(".cache/pip"));
        CapturedRun.of("sql", "--data", home.toString(), "-e", "SELECT 1").expect(ExitCode.UNAVAILABLE);
        Files.delete(other);
        CapturedRun.of("sql", "--data", home.toString(), "-e", "SELECT 1").expect(ExitCode.OK);
    }
}
