package io.nokv.server.backup;

import static io.nokv.server.cli.UserShell.assertContains;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.content.store.DirectoryStore;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.UserShell;
import io.nokv.server.config.ConfigLayers;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Directories;
import io.nokv.testing.Jvm;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands with which the bytes of a project follow it into backups and buckets. */
@Tag(Tier.SYSTEM)
final class IncludedBlobsTest {
    private final UserShell home;
    private final UserShell project;
    private int pulls;

    IncludedBlobsTest(@TempDir Path directory) throws IOException {
        home = UserShell.at(directory);
        project = home.cd("project");
        project.ok("init");
        push(1);
    }

    private static String content(int version) {
        return Integer.toString(version).repeat(70_000 + version);
    }

    private void push(int version) throws IOException {
        Files.writeString(project.cd("folder").file("f"), content(version));
        project.ok("push ./folder /ds --label v" + version);
    }

    private void assertReads(String options, int... versions) throws IOException {
        for (int version : versions) {
            home.ok("pull /ds@v" + version + " ./out" + ++pulls + " " + options);
            assertEquals(content(version), Files.readString(home.file("out" + pulls + "/f")));
        }
    }

    private List<Path> blobsIn(String directory) throws IOException {
        try (Stream<Path> files = Files.walk(home.file(directory))) {
            return files.filter(file -> file.getFileName().toString().matches("[0-9a-f]{32}"))
                    .sorted(Comparator.comparingLong(file -> file.toFile().length())).toList();
        }
    }

    private static void flipBit(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[100] ^= 1;
        Files.write(file, bytes);
    }

    private String mode(String path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(home.file(path)));
    }

    @ParameterizedTest
    @CsvSource({"backups, 30d", "backups.tar, 0"})
    void anEmptyMachineRestoresEveryLabel(String location, String hold) throws IOException {
        String backup = "backup ./../" + location + " --hold-for " + hold;
        project.ok(backup);
        push(2);
        assertContains("includes 2 blobs (new: 70,010 bytes in 1 blobs)", project.ok(backup).out());
        assertTrue(mode(location).endsWith("------"));
        Directories.delete(project.directory());
        home.ok("backup ./" + location + " --verify");
        assertEquals("", home.ok("restore ./" + location + " --data new").err());
        assertReads("--data new", 1, 2);
        assertEquals("rwx------", mode("new-blobs"));
        assertFalse(Files.exists(project.directory()));
    }

    private void assertPulls(UserShell shell, String source, int version) throws IOException {
        shell.ok("pull " + source + " ./../out" + ++pulls);
        assertEquals(content(version), Files.readString(home.file("out" + pulls + "/f")));
    }

    @Test
    void aTreeIsRestoredFromTheBackupIfTheStoreLacksItsBlobs() throws IOException {
        project.ok("backup ./../backups");
        project.ok("restore ./../backups --path /ds --to /shared --allow-omitted-objects");
        assertEquals(1, blobsIn("project").size());
        Path blob = blobsIn("project").getFirst();
        flipBit(blob);
        project.ok("restore ./../backups --path /ds --to /intact --allow-omitted-objects");
        assertPulls(project, "/intact", 1);
        Files.delete(blob);
        project.ok("restore ./../backups --path /ds --to /again --as-of v1 --allow-omitted-objects");
        assertPulls(project, "/again", 1);
        project.ok("restore ./../backups --mount default --to-mount old --allow-omitted-objects");
        assertPulls(project, "/ds --mount old", 1);
    }

    @Test
    void aTreeInAnotherDatabaseDoesNotDependOnTheOriginal() throws IOException {
        byte[] expected = new byte[6 << 20];
        try (Database database = Database.open(project.file("nokv-data"), DatabaseOptions.defaults())) {
            Namespace namespace = database.namespace();
            byte[] bytes = addForeignBlob(namespace, namespace.mount("default").storage().blobStore());
            long file = namespace.stat("default", EntryPath.of("/ds/large"), 0).entry().inode();
            BlobId blob = namespace.contents().read("default", file, 0, 1, 1, 0).content().extents().getFirst().blob();
            // The file has holes, and uses the ranges of its blob out of order.
            List<Extent> extents = List.of(new Extent(7, 5 << 20, blob, 3 << 20), new Extent(11 << 19, 99, blob, 5));
            extents.forEach(extent -> System.arraycopy(bytes, (int) extent.blobOffset(), expected,
                    (int) extent.offset(), (int) extent.length()));
            namespace.apply(new Mutation.WriteContent("default", file,
                    new ContentChange.Replace(Content.ofExtents(expected.length, extents))), null);
            namespace.apply(new Mutation.Link("default", file,
                    namespace.stat("default", EntryPath.of("/ds"), 0).entry().inode(), FileName.of("link")), null);
        }
        project.ok("backup ./../backups");
        UserShell other = home.cd("other");
        other.ok("init");
        other.ok("restore ./../backups --mount default --to-mount old --allow-omitted-objects");
        Directories.delete(project.directory());
        other.ok("restore ./../backups --path /ds --allow-omitted-objects");
        for (String source : List.of("/ds", "/ds --mount old")) {
            assertPulls(other, source, 1);
            assertArrayEquals(expected, Files.readAllBytes(home.file("out" + pulls + "/large")));
            assertArrayEquals(expected, Files.readAllBytes(home.file("out" + pulls + "/link")));
        }
    }

    @Test
    void aTreeIsRestoredFromTheBackupAfterItsBlobsWereReleased() throws IOException {
        project.ok("backup ./../backups");
        home.ok("restore ./backups --data earlier");
        push(2);
        project.ok("backup ./../later");
        // Like a released blob, that of v2 is unknown to the earlier state of the mount.
        home.ok("restore ./later --path /ds --to /again --data earlier --allow-omitted-objects");
        assertPulls(project, "/again --data ./../earlier", 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLabelsOfADatasetReturnWithTheirBytes(boolean intoAnotherDatabase) throws IOException {
        push(2);
        project.ok("backup ./../backups");
        UserShell target = intoAnotherDatabase ? home.cd("other") : project;
        if (intoAnotherDatabase) {
            target.ok("init");
        } else {
            project.ok("snapshot retire /ds v1 --force");
            project.ok("snapshot retire /ds v2 --force");
            project.ok("rm -r /ds");
        }
        assertEquals("", target.ok("restore ./../backups --path /ds").err());
        assertPulls(target, "/ds@v1", 1);
        assertPulls(target, "/ds@v2", 2);
        assertEquals(2, blobsIn(intoAnotherDatabase ? "other" : "project").size());

        target.ok("pull /ds@v2 ./again");
        Files.writeString(target.cd("again").file("f"), content(3));
        target.ok("push ./again /ds --label v3");
        assertPulls(target, "/ds@v3", 3);
    }

    @Test
    void aTarFileThatGitOrAPushWouldTakeGetsNoBlobs() throws IOException {
        project.fails(1, "Git or a push", "backup ./folder/b.tar");
        assertFalse(Files.exists(project.file("folder/b.tar")));
        Files.createDirectories(home.file("repository/.git"));
        project.fails(1, "Git or a push", "backup ./../repository/new/b.tar");
    }

    @Test
    void aReadableTarFileGetsNoBlobs() throws IOException {
        project.ok("backup ./b.tar --no-blobs");
        Files.setPosixFilePermissions(project.file("b.tar"), PosixFilePermissions.fromString("rw-r--r--"));
        project.fails(1, "other users can read it", "backup ./b.tar");
    }

    @Test
    void aDeletedStoreFailsTheVerificationOfABackupWithoutBlobs() throws IOException {
        project.ok("backup ./backups --no-blobs");
        Directories.delete(project.file("nokv-data-blobs"));
        assertContains("cannot check the blobs", project.run("backup", "./backups", "--verify").expect(1).out());
        project.fails(1, "To omit them, use --no-blobs", "backup ./backups");
    }

    @Test
    void damageInTheBackupIsReportedAndTheNextBackupRepairsIt() throws IOException {
        push(2);
        push(3);
        project.ok("backup ./../backups");
        List<Path> blobs = blobsIn("backups");
        flipBit(blobs.get(0));
        Files.delete(blobs.get(1));
        assertContains("2 blobs of mount default", home.run("backup", "./backups", "--verify").expect(1).out());
        home.fails(1, "2 blobs of mount default", "restore ./backups --data partly");
        assertReads("--data partly", 3);
        Directories.delete(home.file("backups/blobs/index"));
        assertContains(".ids is missing", home.run("backup", "./backups", "--verify").expect(1).out());
        assertContains("no space is freed", project.ok("backup ./../backups --no-blobs --keep 1").err());
        assertContains("in 2 blobs)", project.ok("backup ./../backups").out());
        home.ok("backup ./backups --verify");
    }

    @Test
    void damageInTheStoreFailsBackupsAndMoves() throws IOException {
        project.ok("backup ./../backups");
        push(2);
        push(4);
        Path ofLabel = blobsIn("project").get(1);
        flipBit(ofLabel);
        project.fails(1, "lacks 1 blobs", "backup ./../backups --keep 1");
        assertContains("incomplete", home.ok("backup ./backups --list").out());
        assertContains("none", home.run("backup", "./backups", "--verify").expect(1).out());
        project.fails(1, "--skip-lost", "blobs move ./../shared");
        push(3);
        flipBit(ofLabel);
        project.ok("backup ./../backups --keep 1");
        home.ok("backup ./backups --verify");
    }

    @Test
    void aBackupWithAllItsBlobsHoldsNothingUnlessItsLifetimeIsExplicit() throws IOException {
        assertContains("held until", project.ok("backup ./../backups --no-blobs").out());
        assertContains("held until", project.ok("backup ./../backups --hold-for 30d").out());
        assertContains("backups removed: 2", project.ok("backup ./../backups --keep 1").out());
        assertEquals("[]", project.ok("hold list --json").out().replaceAll("\\s", ""));

        home.ok("restore ./backups --data intact --blobs none");
        Path blob = blobsIn("project").getFirst();
        byte[] intact = Files.readAllBytes(blob);
        Files.write(blob, Arrays.copyOf(intact, intact.length + 9));
        home.ok("restore ./backups --data padded --blobs none");
        Files.write(blob, Arrays.copyOf(intact, intact.length - 1));
        home.fails(1, "lacks 1 blobs", "restore ./backups --data truncated --blobs none");
        Files.write(blob, intact);
        flipBit(blob);
        home.fails(1, "lacks 1 blobs", "restore ./backups --data damaged --blobs none");
        Files.delete(blob);
        home.fails(1, "lacks 1 blobs", "restore ./backups --data new --blobs none");
        Directories.delete(project.file("nokv-data-blobs"));
        home.fails(1, "lacks 1 blobs", "restore ./backups --data storeless --blobs none");
        home.ok("blobs repair ./backups --data new");
        assertReads("--data new", 1);
    }

    @Test
    void aRepairRefillsTheStoreOfARunningServer() throws IOException {
        project.ok("backup ./../backups");
        push(2);
        try (LocalServer server = LocalServer.start(project.file("nokv-data"))) {
            String at = "--addr " + server.grpcAddress();
            Directories.delete(project.file("nokv-data-blobs"));
            home.fails(1, "no intact copy of 1 blobs", "blobs repair ./backups " + at);
            assertReads(at, 1);
        }
    }

    @Test
    void aRepairRebuildsTheBlobsOfLabelsFromLocalFiles() throws IOException {
        byte[] large = new byte[20 << 20];
        new Random(1).nextBytes(large);
        Files.write(project.file("folder/large"), large);
        push(2);
        List<Path> blobs = blobsIn("project");
        flipBit(blobs.get(0));
        Files.delete(blobs.get(1));
        Files.write(blobs.get(2), new byte[7]);
        Files.delete(blobs.getLast());
        project.fails(2, "does not exist", "blobs repair --from-files ./absent");

        // The folder has only the second version, and a file with the size of the first.
        Files.writeString(project.file("folder/other"), content(1).replace('1', 'x'));
        project.fails(1, "no intact copy of 1 blobs", "blobs repair --from-files ./folder");
        assertPulls(project, "/ds@v2", 2);
        assertArrayEquals(large, Files.readAllBytes(home.file("out" + pulls + "/large")));

        Files.writeString(project.file("renamed"), content(1));
        project.ok("blobs repair --from-files ./renamed");
        project.ok("blobs check");
        assertPulls(project, "/ds@v1", 1);
    }

    @Test
    void aRepairTrustsNoChecksumThatALabelContradicts() throws IOException, NoSuchAlgorithmException {
        byte[] other = content(1).replace('1', 'x').getBytes(UTF_8);
        Files.write(project.file("folder/f"), other);
        String checksum = Content.SHA256_PREFIX
                + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(other));
        try (Database database = Database.open(project.file("nokv-data"), DatabaseOptions.defaults())) {
            long file = database.namespace().stat("default", EntryPath.of("/ds/f"), 0).entry().inode();
            database.namespace()
                    .apply(new Mutation.WriteContent("default", file, new ContentChange.SetChecksum(checksum)), null);
        }
        Files.delete(blobsIn("project").getFirst());
        project.fails(1, "no intact copy of 1 blobs", "blobs repair --from-files ./folder");
        assertEquals(List.of(), blobsIn("project"));
    }

    @Test
    void aLoadedListOfHashesKeepsTheChecksumThatARepairNeeds() throws IOException, NoSuchAlgorithmException {
        String other = content(1).replace('1', 'x');
        project.ok("snapshot retire /ds v1 --force");
        Files.delete(blobsIn("project").getFirst());

        Files.writeString(project.file("other"), other);
        Files.writeString(project.file("other.csv"), "path,checksum\nf,sha256:" + sha256(other) + "\n");
        project.ok("load ./other.csv --path /ds --sync --rejects ./rejects.csv");
        project.fails(1, "no intact copy of 1 blobs", "blobs repair --from-files ./other");
        assertContains("another SHA-256", Files.readString(project.file("rejects.csv")));

        Files.writeString(project.file("SHA256SUMS"), sha256(content(1)) + "  f\n");
        project.ok("load ./SHA256SUMS --path /ds --sync");
        project.ok("blobs repair --from-files ./folder");
    }

    private static String sha256(String text) throws NoSuchAlgorithmException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    }

    @Test
    void readsChecksAndBackupsAgreeOnWhatIsIntact() throws IOException {
        project.ok("backup ./../backups");
        Path blob = blobsIn("project").getFirst();
        long size = Files.size(blob);
        // The archived file has four more bytes.
        Files.copy(blobsIn("backups").getFirst(), blob, StandardCopyOption.REPLACE_EXISTING);
        assertPulls(project, "/ds", 1);
        project.ok("blobs check");
        project.ok("backup ./../other");
        assertContains("verified 1 blobs", project.ok("blobs move ./../moved").err());
        assertEquals(size, Files.size(blobsIn("moved").getFirst()));

        // No file uses the second block any more.
        project.run("sql", "-e", "UPDATE files SET size = 10 WHERE path = '/ds/f'").expect(0);
        byte[] bytes = Files.readAllBytes(blobsIn("moved").getFirst());
        bytes[69_000] ^= 1;
        Files.write(blobsIn("moved").getFirst(), bytes);
        project.fails(1, "lacks 1 blobs", "backup ./../third");
        assertContains("damaged", project.run("blobs", "check", "--skip-snapshots").expect(1).out());
    }

    @Test
    void aRestoreListsThePrivilegesOnTablesAndViews() {
        project.withInput("secret", "user create root --superuser").expect(0);
        project.withInput("secret", "user create ada").expect(0);
        for (String statement : List.of("CREATE TABLE t (id INT PRIMARY KEY)", "GRANT SELECT, DELETE ON t TO ada",
                "CREATE VIEW v AS SELECT id FROM t", "GRANT SELECT ON v TO PUBLIC")) {
            project.run("sql", "-e", statement).expect(0);
        }
        project.ok("backup ./../backups");
        String report = home.ok("restore ./backups --data new").out();
        assertContains("login ada: select/delete on table default.t\n", report);
        assertContains("every user: select on view default.v\n", report);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pruningAloneKeepsTheLastGoodBackupAndThoseOfOtherDatabases(boolean isMissing) throws IOException {
        project.ok("backup ./../backups");
        push(2);
        project.ok("backup ./../backups");
        project.ok("backup ./../backups");
        if (isMissing) {
            Files.delete(blobsIn("backups").getLast());
        } else {
            flipBit(blobsIn("backups").getLast());
        }
        CapturedRun pruned = home.ok("backup ./backups --prune --keep 1 --json");
        assertContains("\"removed_backups\":1", pruned.out().replace(" ", ""));
        assertContains("the newer ones are damaged", pruned.err());

        UserShell other = home.cd("other");
        other.ok("init");
        other.ok("backup ./../backups");
        home.fails(1, "choose one with --database", "backup ./backups --prune --keep 1");
        home.ok("backup ./backups --prune");
        home.fails(1, "there are no backups", "backup ./mistyped --prune");
        assertFalse(Files.exists(home.file("mistyped")));
    }

    @Test
    void aDestinationWithTheFilesOfAnotherUserNamesTheCause() throws Exception {
        project.ok("backup ./../backups");
        Path blobs = home.file("backups/blobs");
        ProcessBuilder command = Jvm.nokv().command("backup", home.file("backups").toString());
        if ((int) Files.getAttribute(blobs, "unix:uid") == 0) {
            assumeTrue(Files.isExecutable(Path.of("/usr/bin/setpriv")), "root cannot give up its rights");
            command.command().addAll(0, List.of("/usr/bin/setpriv", "--bounding-set=-dac_override,-dac_read_search"));
        }
        Files.setPosixFilePermissions(blobs, Set.of());
        try (ChildProcess backup = new ChildProcess(project.prepare(command), home.file("log"))) {
            assertEquals(1, backup.await());
            assertContains("permission denied; if another user, such as root, has written to", backup.errors());
        } finally {
            Files.setPosixFilePermissions(blobs, PosixFilePermissions.fromString("rwx------"));
        }
    }

    @Test
    void theBlobsThatTheServerStoresAreIncludedUnlessTheirOmissionIsExplicit() throws IOException {
        for (String config : List.of("{}", "{\"backup\": {\"blobs\": false}}")) {
            Files.writeString(project.file("nokv.json"), config);
            assertEquals(config.equals("{}"), includesBlobs(project, "backup"));
        }
        assertTrue(includesBlobs(home, "backup --data " + project.file("nokv-data")));
        try (LocalServer server = LocalServer.start(project.file("nokv-data"))) {
            assertTrue(includesBlobs(home, "backup --addr " + server.grpcAddress()));
            assertFalse(includesBlobs(home, "backup --no-blobs --addr " + server.grpcAddress()));
        }
    }

    private boolean includesBlobs(UserShell shell, String command) throws IOException {
        Path destination = Files.createTempDirectory(home.directory(), "backups");
        assertFalse(shell.ok(command + " " + destination).err().contains("warning"));
        try (BackupDirectory backups = new BackupLocation(destination.toString()).open(() -> null)) {
            return backups.read(backups.names().getLast()).includesBlobs();
        }
    }

    @Test
    void theScheduleIncludesTheBlobs() throws IOException {
        NokvConfig config = new ConfigLayers().environment(Map.of("NOKV_BACKUP_DESTINATION",
                home.file("backups").toString(), "NOKV_BACKUP_BLOBS", "true")).config();
        try (Database database = Database.open(project.file("nokv-data"), DatabaseOptions.defaults());
                BackupSchedule schedule = new BackupSchedule(config.backup(), database, () -> true)) {
            schedule.poll();
        }
        Directories.delete(project.directory());
        home.ok("restore ./backups --data new");
        assertReads("--data new", 1);
    }

    @Test
    void theScheduleKeepsTheMetadataOfAnInaccessibleStore() throws IOException {
        push(2);
        NokvConfig config = new ConfigLayers().environment(Map.of("NOKV_BACKUP_DESTINATION",
                home.file("scheduled").toString(), "NOKV_BACKUP_BLOBS", "true")).config();
        try (Database database = Database.open(project.file("nokv-data"), DatabaseOptions.defaults());
                BackupSchedule schedule = new BackupSchedule(config.backup(), database, () -> true)) {
            Directories.delete(project.file("nokv-data-blobs"));
            schedule.poll();
        }
        home.fails(1, "lacks 2 blobs", "restore ./scheduled --data new");
        assertContains("v2", home.ok("snapshot list --data new").out());
    }

    @Test
    void copiesOfBlobsStayPrivate() throws IOException {
        project.ok("backup ./folder/backups");
        assertEquals("*\n", Files.readString(project.file("folder/backups/.gitignore")));
        push(2);
        project.ok("pull /ds ./../pulled");
        assertFalse(Files.exists(home.file("pulled/backups")));

        Path store = blobsIn("project/nokv-data-blobs").getFirst().getParent().getParent();
        Directories.delete(store);
        Files.setPosixFilePermissions(Files.createDirectory(store), PosixFilePermissions.fromString("rwxr-xr-x"));
        home.ok("restore ./project/folder/backups --data new --blobs recorded");
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(store)));
    }

    private void swapWithCopy() throws IOException {
        Files.move(project.file("nokv-data-blobs"), home.file("swapped"));
        Files.move(home.file("copy/nokv-data-blobs"), project.file("nokv-data-blobs"));
        Files.move(home.file("swapped"), home.file("copy/nokv-data-blobs"));
    }

    /** Adds a file whose blob has no checksums, and is larger than those of NoKV's clients. */
    private static byte[] addForeignBlob(Namespace namespace, String store) throws IOException {
        byte[] bytes = new byte[17 << 20];
        new Random(1).nextBytes(bytes);
        BlobId blob = namespace.contents().beginUploads("default", 0, 1, 0).blobs().getFirst();
        new DirectoryStore(Path.of(store)).write(blob, bytes, bytes.length);
        long file = namespace
                .apply(new Mutation.Create("default", namespace.stat("default", EntryPath.of("/ds"), 0).entry().inode(),
                        FileName.of("large"), NewInode.file(0644)), null)
                .entry().inode();
        namespace.apply(new Mutation.WriteContent("default", file, new ContentChange.Replace(
                Content.ofExtents(bytes.length, List.of(new Extent(0, bytes.length, blob, 0))))), null);
        return bytes;
    }

    @Test
    void aServerMovesToABucketAndAllItsBackupsRestore(@TempDir Path files) throws IOException {
        project.ok("backup ./../before --no-blobs");
        push(2);
        project.ok("restore ./../before --mount default --to-mount sharer --allow-omitted-objects");
        home.copy("project", "copy");
        try (TestBucket bucket = new TestBucket(files)) {
            String s3 = " " + String.join(" ", bucket.options());
            byte[] large;
            try (LocalServer server = LocalServer.start(project.file("nokv-data"))) {
                Namespace namespace = server.database().namespace();
                String old = namespace.mount("default").storage().blobStore();
                large = addForeignBlob(namespace, old);
                String at = " --addr " + server.grpcAddress() + s3;
                home.fails(1, "no finished move", "blobs delete-source " + old + at);
                // Only the command has the bucket's credentials.
                home.fails(1, "the server cannot access", "blobs move s3://acme/blobs" + at);
                assertEquals(old, namespace.mount("default").storage().blobStore());
                namespace.mounts()
                        .forEach(mount -> namespace.contents().setOption(mount.name(), MountOption.SERVE_BLOBS, false));
                assertContains("delete-source " + old, home.ok("blobs move s3://acme/blobs" + at).err());
                home.ok("blobs move s3://acme/blobs/" + at);
                assertEquals("s3://acme/blobs", namespace.mount("sharer").storage().blobStore());
                assertEquals(3, blobsIn("project").size());
                home.fails(1, "the source of the last move", "blobs delete-source s3://acme/blobs" + at);
                swapWithCopy();
                home.fails(1, "not the directory that was moved", "blobs delete-source " + old + at);
                swapWithCopy();
                new DirectoryStore(Path.of(old)).write(new BlobId(1, 1), new byte[1], 1);
                assertContains("kept 1 blobs", home.ok("blobs delete-source " + old + at).err());
                assertEquals(1, blobsIn("project").size());
                home.ok("blobs delete-source --unknown " + old + at);
                assertEquals(List.of(), blobsIn("project"));
                home.ok("backup s3://acme/backups --blobs" + at);
                assertContains("in 0 blobs)", home.ok("backup s3://acme/backups --blobs --keep 1" + at).out());
            }
            home.cd("copy").fails(1, "already used", "blobs move s3://acme/blobs" + s3);
            project.ok("restore ./../before --mount default --to-mount later --allow-omitted-objects");
            project.ok("blobs check --mount later" + s3);
            home.ok("backup ./before --verify" + s3);
            home.ok("restore ./before --data old");
            assertReads("--data old" + s3, 1);
            home.ok("backup s3://acme/backups --verify" + s3);
            home.ok("restore s3://acme/backups --data new" + s3);
            Files.delete(blobsIn("new-blobs").getFirst());
            home.ok("blobs repair s3://acme/backups --data new" + s3);
            home.ok("pull /ds ./latest --data new");
            assertArrayEquals(large, Files.readAllBytes(home.file("latest/large")));
        }
        assertReads("--data new", 1, 2);
    }
}
