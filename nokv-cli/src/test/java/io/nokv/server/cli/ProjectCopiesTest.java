package io.nokv.server.cli;

import static io.nokv.server.cli.UserShell.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.fsmeta.exec.recovery.RestoreCompletion;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.backup.BackupDirectory;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.doctor.AclReport;
import io.nokv.testing.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A database that is moved or copied keeps its versions readable, and never deletes those of its original. */
class ProjectCopiesTest {
    private static final String FIRST = "1".repeat(10_000);

    private final UserShell home;
    private final UserShell original;
    private int pulls;

    ProjectCopiesTest(@TempDir Path directory) throws IOException {
        home = UserShell.at(directory);
        original = home.cd("original");
    }

    /** Leaves a blob that only the label v1 needs. Without a project, the directory is as release 0.6.0 leaves it. */
    private void pushTwoVersions(boolean isProject) throws IOException {
        if (isProject) {
            original.ok("init");
        }
        Files.writeString(original.cd("numbers").file("f"), FIRST);
        original.ok("push ./numbers /ds --label v1");
        Files.writeString(original.file("numbers/f"), "2".repeat(20_000));
        original.ok("push ./numbers /ds --label v2");
        if (!isProject) {
            Files.delete(original.file("nokv-data/nokv.location"));
        }
    }

    private void assertFirstIsReadable(UserShell shell) throws IOException {
        shell.ok("pull /ds@v1 ./out" + ++pulls);
        assertEquals(FIRST, Files.readString(shell.file("out" + pulls + "/f")));
    }

    private static void retireFirst(UserShell shell) {
        shell.ok("snapshot retire /ds v1 --force");
    }

    private static void assertCollects(int blobs, UserShell shell) {
        assertContains("\"collected\":" + blobs, shell.ok("blobs collect --purge --json").out().replace(" ", ""));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCopyWithItsBlobsIsIndependent(boolean isProject) throws IOException {
        pushTwoVersions(isProject);
        home.copy("original", "copy");
        Files.writeString(original.file("numbers/later"), FIRST + "3");
        original.ok("push ./numbers /ds --label v3");
        UserShell copy = home.cd("copy");
        retireFirst(copy);
        assertCollects(1, copy);
        assertFirstIsReadable(original);
    }

    @ParameterizedTest
    @CsvSource({"true, missing", "false, missing", "true, truncated", "true, symlink"})
    void aCopyWithoutItsOwnBlobsDeletesNoneUntilThatIsConfirmed(boolean isProject, String blobs) throws IOException {
        pushTwoVersions(isProject);
        home.copy("original", "copy");
        UserShell copy = home.cd("copy");
        if (blobs.equals("truncated")) {
            try (Stream<Path> files = Files.walk(copy.file("nokv-data-blobs"))) {
                Files.writeString(files.filter(file -> file.toFile().length() > 20_000).findFirst().orElseThrow(), "");
            }
        } else {
            Directories.delete(copy.file("nokv-data-blobs"));
        }
        if (blobs.equals("symlink")) {
            Files.createSymbolicLink(copy.file("nokv-data-blobs"), original.file("nokv-data-blobs"));
        }
        assertFirstIsReadable(copy);
        retireFirst(copy);
        copy.fails(1, "confirm-blobs", "blobs collect --purge");
        assertContains("suspended", copy.status("blob deletion"));
        assertFirstIsReadable(original);
        copy.ok("mount confirm-blobs --all");
        assertCollects(1, copy);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMovedDatabaseTakesItsStoreAlong(boolean isProject) throws IOException {
        pushTwoVersions(isProject);
        Files.move(original.directory(), home.file("moved"));
        UserShell moved = home.cd("moved");
        assertFirstIsReadable(moved);
        moved.ok("blobs claim");
        try (Database database = Database.open(moved.file("nokv-data"), DatabaseOptions.defaults())) {
            // The doctor reads the version of each fixed label.
            assertEquals(List.of(), AclReport.read(database.store(), AclReport.Position.FIRST).inodes());
        }
        assertFalse(Files.exists(original.directory()));
    }

    @Test
    void aStoreOutsideTheProjectIsSharedByACopyButNotByAMove() throws IOException {
        original.ok("init");
        original.ok("mount set-storage default --blob-store " + home.cd("shared").directory());
        pushTwoVersions(true);
        home.copy("original", "copy");
        Files.move(original.directory(), home.file("moved"));
        home.cd("copy").fails(1, "confirm-blobs", "blobs collect");
        home.cd("moved").ok("blobs collect");
    }

    @Test
    void aStoreThatTheUserHasMovedUnderItsNameStaysInUse() throws IOException {
        pushTwoVersions(true);
        String store = original.status("blob store").replace("/original/", "/big/");
        home.cd("big");
        home.copy("original/nokv-data-blobs", "big/nokv-data-blobs");
        original.ok("mount set-storage default --blob-store " + store);
        assertEquals(store, original.status("blob store"));
        Files.move(original.directory(), home.file("moved"));
        assertEquals(store, home.cd("moved").status("blob store"));
    }

    @Test
    void aCopyRejectsAnAbsolutePathToTheOriginalDatabase() throws IOException {
        Files.writeString(original.file("nokv.json"), "{\"data\": \"" + original.file("db") + "\"}");
        original.ok("init");
        home.copy("original", "copy");
        home.cd("copy").fails(2, "belongs to the project in " + original.directory(), "mount list");
        home.cd("copy").fails(2, "belongs to the project in", "relay c");
        original.ok("mount list");
    }

    @Test
    void aBackupOfTheOriginalRestoresIntoTheStoreOfTheCopy() throws IOException {
        pushTwoVersions(true);
        original.ok("backup ./backup");
        home.copy("original", "copy");
        UserShell copy = home.cd("copy");
        copy.ok("restore ./backup --path /ds --to /again --allow-omitted-objects");
        copy.ok("restore ./backup --mount default --to-mount other --allow-omitted-objects");
        assertEquals(copy.status("blob store"), copy.with("NOKV_MOUNT", "other").status("blob store"));
    }

    @Test
    void oneCommandFreesTheSpaceThatNoLabelOrBackupHolds() throws IOException {
        pushTwoVersions(true);
        assertContains("--purge", original.ok("blobs collect").err());
        assertCollects(0, original);
        assertFirstIsReadable(original);
        try (Database database = Database.open(original.file("nokv-data"), DatabaseOptions.defaults())) {
            database.namespace().contents().beginHold("h", "somewhere", 3_600_000);
        }
        retireFirst(original);
        assertCollects(0, original);
        original.ok("hold drop h");
        assertCollects(1, original);
        original.ok("blobs check");
    }

    @Test
    void aChangeToAStoreWithoutTheBlobsWarnsAndCanBeUndone() throws IOException {
        pushTwoVersions(true);
        assertContains("is not a directory on this machine",
                original.ok("mount set-storage default --blob-store ./typo").err());
        assertContains("1 of 1 sampled blobs are not in the blob store", original.ok("blobs claim").err());
        String errors = original.ok("mount set-storage default --blob-store ./numbers").err();
        assertContains("cannot verify that the files are readable", errors);
        original.ok(errors.substring(errors.lastIndexOf("mount set-storage")).strip().replace("'", ""));
        assertEquals(original.file("typo").toString(), original.status("blob store"));
    }

    @Test
    void aRestoredDatabaseRejectsAWatchCursorFromTheLostTime() {
        original.ok("init");
        original.ok("backup ./backup");
        String cursor = original
                .sql("INSERT INTO files (path) VALUES ('/lost'); SELECT version FROM files WHERE path = '/lost'");
        original.ok("restore ./backup --data restored");
        assertContains("WATCH_EXPIRED",
                original.run("sql", "--data", "restored", "-e", "SELECT * FROM WATCH_SUBTREE('/', " + cursor + ")")
                        .expect(1).err());
    }

    @Test
    void aCopyDoesNotPruneTheBackupsOfItsOriginalButAMovedDatabaseDoes() throws IOException {
        original.ok("init");
        String backUp = "backup ./../backups --keep 1";
        original.ok(backUp);
        home.copy("original", "copy");
        assertContains("belongs to the original", home.cd("copy").ok(backUp).err());
        assertContains("backups removed: 1", home.cd("copy").ok(backUp).out());
        home.cd("copy").ok("fsck");
        Files.move(original.directory(), home.file("moved"));
        assertContains("backups removed: 1", home.cd("moved").ok(backUp).out());
        home.fails(1, "several databases", "restore ./backups");
    }

    @ParameterizedTest
    @ValueSource(strings = {"INSERT INTO files (path) VALUES ('/own')", "CREATE USER root SUPERUSER",
            "CREATE TABLE own (k int)", "INSERT INTO mounts (mount) VALUES ('own')"})
    void copiesShareASeriesOfBackupsUntilTheirFirstWrite(String write) throws IOException {
        pushTwoVersions(true);
        List<String> kept = new ArrayList<>(List.of(backUp("original/nokv-data")));
        home.copy("original/nokv-data", "fork");
        home.ok("fsck --data fork");
        home.run("sql", "--data", "fork", "-e", write).expect(0);
        kept.add(backUp("fork"));
        home.copy("fork", "of-fork");
        kept.add(backUp("of-fork"));
        home.copy("original/nokv-data", "monday");
        backUp("monday");
        original.ok("mount register later");
        home.copy("original/nokv-data", "tuesday");
        home.run("sql", "--data", "tuesday", "-e", "SELECT count(*) FROM files").expect(0);
        backUp("tuesday");
        home.copy("tuesday", "offsite");
        backUp("offsite");
        kept.add(backUp("offsite"));
        assertEquals(kept, backupNames());
    }

    @Test
    void theBackupOfAnOlderCopyDoesNotReplaceThatOfANewerOne() throws IOException {
        pushTwoVersions(true);
        home.copy("original/nokv-data", "monday");
        original.ok("mount register later");
        home.copy("original/nokv-data", "tuesday");
        assertEquals(List.of(backUp("tuesday"), backUp("monday")), backupNames());
        home.ok("restore ./backups --data restored");
        assertContains("later", home.ok("mount list --data restored").out());
    }

    /** The write is not recorded as the first one, like those of release 0.7.0. */
    @Test
    void aCopyWithAnUnrecordedWriteKeepsItsBackups() throws IOException {
        pushTwoVersions(true);
        home.copy("original/nokv-data", "fork");
        RestoreCompletion.asHousekeeping(() -> home.ok("mount register own --data fork"));
        home.copy("original/nokv-data", "unchanged");
        assertEquals(List.of(backUp("fork"), backUp("unchanged")), backupNames());
    }

    /** Returns the name of the new backup. */
    private String backUp(String data) {
        home.ok("backup ./backups --keep 1 --data " + data);
        return backupNames().getLast();
    }

    private List<String> backupNames() {
        try (BackupDirectory backups = BackupDirectory.open(home.file("backups"))) {
            return backups.names();
        }
    }

    @Test
    void aBackupWithoutAServerHoldsItsBlobsAndARestoreReportsLostOnes() throws IOException {
        pushTwoVersions(true);
        assertContains("also copy " + original.file("nokv-data-blobs"),
                original.ok("backup ./backups --no-blobs").err());
        retireFirst(original);
        assertCollects(0, original);
        Directories.delete(original.file("nokv-data"));
        assertEquals("", original.ok("restore ./backups").err());
        assertFirstIsReadable(original);
        Directories.delete(original.file("nokv-data-blobs"));
        assertContains("if the backup has no blobs", home.ok("restore ./original/backups").err());
    }

    @Test
    void aCopyOfHardLinksHasItsOwnLog() throws IOException {
        original.ok("init");
        original.ok("backup ./../backups");
        try (Stream<Path> files = Files.walk(original.directory())) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path link = home.file("copy").resolve(original.directory().relativize(file));
                Files.createDirectories(link.getParent());
                Files.createLink(link, file);
            }
        }
        original.ok("mount register first");
        home.cd("copy").ok("mount register second");
        String mounts = original.ok("mount list").out();
        assertContains("first", mounts);
        assertFalse(mounts.contains("second"), mounts);
    }

    @Test
    void aStoreDoesNotDependOnASymlinkToItsProject() throws IOException {
        Files.createSymbolicLink(home.file("current"), original.directory());
        home.ok("init current");
        home.ok("mount register other --data current/nokv-data");
        assertContains("/original/", original.with("NOKV_MOUNT", "other").status("blob store"));
        Files.move(original.directory(), home.file("moved"));
        Files.createSymbolicLink(original.directory(), home.file("moved"));
        assertContains("/moved/", original.status("blob store"));
    }

    @Test
    void aRestoreReplacesNeitherACompleteDatabaseNorARunningRestore() throws Exception {
        original.ok("init");
        original.ok("backup ./backups");
        Files.createFile(original.file("nokv-data/nokv.restoring"));
        original.fails(1, "not empty", "restore ./backups");
        try (AutoCloseable _ = new RealVfs(original.cd("new").directory()).lock("nokv.restoring")) {
            original.fails(3, "another restore", "restore ./backups --data new");
        }
        original.ok("restore ./backups --data new");
    }

    @Test
    void otherJsonFilesAreNotBackups() throws IOException {
        original.ok("init");
        original.ok("backup ./backups");
        original.copy("nokv.json", "backups/nokv.json");
        Files.write(original.file("backups/._20200101T000000.000Z.json"), new byte[4]);
        assertFalse(original.ok("backup ./backups --keep 1").err().contains("warning"));
        original.ok("restore ./backups --data new");
    }

    @Test
    void aBackupOfACopyDoesNotClaimToHoldTheBlobsOfItsOriginal() throws IOException {
        pushTwoVersions(true);
        original.ok("mount register old");
        original.ok("mount retire old");
        home.copy("original/nokv-data", "copy");
        CapturedRun backup = home.ok("backup ./backups --data copy --no-blobs");
        assertFalse(backup.out().contains("held until"), backup.out());
        assertContains("its original can still delete", backup.err());
        assertContains("held until", original.ok("backup ./backups --no-blobs").out());
    }

    @Test
    void aSemicolonInThePathDoesNotSelectAnotherDatabase() throws IOException {
        UserShell moved = home.cd("a;user=x");
        moved.ok("init");
        moved.fails(1, "semicolon", "sql -e VALUES(1)");
        assertFalse(Files.exists(home.file("a")));
    }
}
