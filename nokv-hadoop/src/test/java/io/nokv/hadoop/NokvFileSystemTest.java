package io.nokv.hadoop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.client.CuttingProxy;
import io.nokv.testing.Await;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.CommonPathCapabilities;
import org.apache.hadoop.fs.ContentSummary;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.InvalidPathException;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.Trash;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.security.AccessControlException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The behaviour that Hadoop's contract tests do not cover. Each test has its own mount. */
@Tag(Tier.SYSTEM)
class NokvFileSystemTest {
    private static TestDatabase database;
    private static int mounts;

    private Namespace namespace;
    private String mount;
    private FileSystem files;

    @BeforeAll
    static void start(@TempDir java.nio.file.Path directory) throws IOException {
        database = new TestDatabase(directory);
    }

    @AfterAll
    static void stop() {
        database.close();
    }

    @BeforeEach
    void open() throws IOException {
        namespace = database.client();
        mount = "m" + mounts++;
        database.createMount(mount);
        files = TestDatabase.fileSystem(database.uri());
    }

    @AfterEach
    void close() throws IOException {
        files.close();
    }

    private Path path(String inMount) {
        return files.makeQualified(new Path("/" + mount + inMount));
    }

    private void write(Path path, byte[] bytes) throws IOException {
        try (FSDataOutputStream out = files.create(path)) {
            out.write(bytes);
        }
    }

    private void write(String inMount, String text) throws IOException {
        write(path(inMount), text.getBytes(UTF_8));
    }

    @Test
    void aDefaultAclReplacesTheUmask() throws IOException {
        byte[] groupWrites = HexFormat.of()
                .parseHex("02000000" + "01000700ffffffff" + "04000700ffffffff" + "20000000ffffffff");
        namespace.apply(new Mutation.SetXattr(mount, Namespace.ROOT_INODE, XattrName.of("system.posix_acl_default"),
                groupWrites, Mutation.XattrMode.ANY), null);
        write("/a/f", "x");
        files.mkdirs(path("/private"), new FsPermission((short) 0700));
        assertEquals(0770, files.getFileStatus(path("/a")).getPermission().toShort());
        assertEquals(0660, files.getFileStatus(path("/a/f")).getPermission().toShort());
        assertEquals(0700, files.getFileStatus(path("/private")).getPermission().toShort());
    }

    private byte[] bytes(Path path) throws IOException {
        try (FSDataInputStream in = files.open(path)) {
            return in.readAllBytes();
        }
    }

    private String text(String inMount) throws IOException {
        return new String(bytes(path(inMount)), UTF_8);
    }

    private List<String> names(Path directory) throws IOException {
        return Stream.of(files.listStatus(directory)).map(status -> status.getPath().getName()).toList();
    }

    private Attributes attributes(String inMount) {
        return namespace.stat(mount, EntryPath.of(inMount), 0).entry().attributes();
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    @Test
    void aUserWithOneDirectoryWorksThroughTheServer() throws Exception {
        byte[] data = random(5_000_000);
        write(path("/home/first"), data);
        database.execute(mount, "CREATE USER served PASSWORD '" + TestDatabase.PASSWORD + "'",
                "GRANT ALL ON DIRECTORY '/home' TO served");
        Configuration configuration = TestDatabase.configuration("served");
        configuration.set("fs.nokv.blob.access", "server");
        files.close();
        files = FileSystem.get(database.uri(), configuration);
        write(path("/home/second"), bytes(path("/home/first")));
        try (FSDataOutputStream out = files.append(path("/home/second"))) {
            out.write(data);
        }
        assertArrayEquals(Bytes.concat(data, data), bytes(path("/home/second")));
        namespace.contents().setOption(mount, MountOption.SERVE_BLOBS, false);
        assertFailure("does not serve", () -> bytes(path("/home/second")));
    }

    /** Jobs take a FileNotFoundException for an absence of data. */
    private static void assertFailure(String part, Executable call) {
        IOException failure = assertThrows(IOException.class, call);
        assertFalse(failure instanceof FileNotFoundException, failure::toString);
        assertTrue(failure.getMessage().contains(part), failure::toString);
    }

    @Test
    void aSnapshotIsReadByLabelOrVersionAndCannotBeChanged() throws IOException {
        byte[] original = random(100_000);
        write(path("/set/a"), original);
        long version = namespace.snapshotSubtree(mount, attributes("/set").inode(), "v1").readVersion();
        write("/set/a", "new");
        write("/set/b", "new");
        for (String snapshot : List.of("@v1", "@" + version)) {
            FileStatus[] listed = files.listStatus(path(snapshot + "/set"));
            assertEquals(List.of(path(snapshot + "/set/a")), Stream.of(listed).map(FileStatus::getPath).toList());
            assertArrayEquals(original, bytes(listed[0].getPath()));
            assertEquals(original.length, files.getContentSummary(path(snapshot + "/set")).getLength());
        }
        Path old = path("@v1/set/a");
        assertFalse(files.hasPathCapability(old, CommonPathCapabilities.FS_APPEND));
        for (Executable change : List.<Executable>of(() -> files.create(old), () -> files.append(old),
                () -> files.delete(old, true), () -> files.rename(old, path("/c")),
                () -> files.rename(path("/set/b"), path("@v1/c")), () -> files.mkdirs(path("@v1/d")),
                () -> files.truncate(old, 0), () -> files.setTimes(old, 1, 1))) {
            assertThrows(AccessControlException.class, change);
        }
        assertEquals("new", text("/set/a"));
    }

    @Test
    void aLabelIsReadThroughAncestorsAndNewPaths() throws IOException {
        write("/sets/staging/a", "first");
        write("/sets/other/a", "uncovered");
        namespace.snapshotSubtree(mount, attributes("/sets/staging").inode(), "v1");
        assertEquals(List.of(path("@v1/sets/staging/a")),
                Stream.of(files.globStatus(path("@v1/*/*/a"))).map(FileStatus::getPath).toList());
        assertEquals(5, files.getContentSummary(path("@v1/sets")).getLength());
        assertTrue(files.rename(path("/sets/staging"), path("/ds")));
        write("/ds/a", "second");
        assertEquals(path("@v1/ds/a"), files.listStatus(path("@v1/ds"))[0].getPath());
        assertEquals("first", text("@v1/ds/a"));
    }

    @Test
    void aLabelMeansTheNewestSnapshotOfOneDirectory() throws IOException {
        write("/set/a", "first");
        namespace.snapshotSubtree(mount, attributes("/set").inode(), "latest");
        write("/set/a", "second");
        namespace.snapshotSubtree(mount, attributes("/set").inode(), "latest");
        write("/set/a", "third");
        assertEquals("second", text("@latest/set/a"));
        namespace.snapshotSubtree(mount, Namespace.ROOT_INODE, "latest");
        assertEquals("second", text("@latest/set/a"));
    }

    @Test
    void aLabelAppliesOnlyToThePathsThatItsSnapshotCovers() throws IOException {
        write("/train/x", "train");
        write("/val/x", "draft");
        namespace.createFixedSnapshot(mount, attributes("/train").inode(), "20261230", "", "", false);
        write("/val/x", "finished");
        assertFailure("SNAPSHOT_NOT_FOUND", () -> text("@20261230/val/x"));
        namespace.snapshotSubtree(mount, attributes("/val").inode(), "20261230");
        assertEquals("finished", text("@20261230/val/x"));
        assertEquals("train", text("@20261230/train/x"));
        assertFalse(files.exists(path("@20261230/val/_spark_metadata")));
    }

    @Test
    void aMissingMountOrSnapshotIsNotAMissingFile() {
        assertFailure("MOUNT_NOT_FOUND", () -> files.exists(new Path("/absent/a")));
        assertFailure("SNAPSHOT_NOT_FOUND", () -> files.exists(path("@absent/a")));
        assertFailure("SNAPSHOT_NOT_FOUND", () -> files.exists(path("@/a")));
        assertFailure("names no mount", () -> files.exists(new Path("/@v1/a")));
    }

    @Test
    void aDamagedOrMissingBlobFailsTheRead() throws IOException {
        write(path("/a"), random(100_000));
        java.nio.file.Path blob;
        try (Stream<java.nio.file.Path> stored = Files.walk(database.blobs(mount))) {
            blob = stored.filter(file -> file.getFileName().toString().length() == 32).findFirst().orElseThrow();
        }
        byte[] damaged = Files.readAllBytes(blob);
        damaged[70_000] ^= 1;
        Files.write(blob, damaged);
        assertFailure(blob.getFileName().toString(), () -> bytes(path("/a")));
        Files.delete(blob);
        assertFailure(blob.getFileName().toString(), () -> bytes(path("/a")));
    }

    @Test
    void aLocationIsReadOnlyBelowThePrefixesOfItsMount(@TempDir java.nio.file.Path outside) throws IOException {
        java.nio.file.Path allowed = Files.createDirectory(outside.resolve("allowed"));
        namespace.contents().setStorage(mount,
                namespace.mount(mount).storage().withLocationPrefixes(List.of(allowed.toUri().toString())));
        Map.of("/in", Files.writeString(allowed.resolve("a"), "inside"), "/out",
                Files.writeString(outside.resolve("b"), "secret"))
                .forEach((name, file) -> namespace.transact(List.of(
                        Change.create(mount, EntryPath.of(name), NewInode.file(0644)),
                        new Mutation.WriteContent(mount, Mutation.resultOf(0),
                                new ContentChange.Replace(Content.ofLocation(6, file.toUri().toString())))),
                        null));
        assertEquals("inside", text("/in"));
        assertFailure("prefix", () -> text("/out"));
        assertTrue(files.truncate(path("/in"), 2));
        try (FSDataOutputStream out = files.append(path("/in"))) {
            assertEquals(2, out.getPos());
            out.write('k');
        }
        assertEquals("ink", text("/in"));
        assertEquals("inside", Files.readString(allowed.resolve("a")));
        assertThrows(IllegalArgumentException.class, () -> files.truncate(path("/in"), 4));
    }

    @Test
    void aDirectoryRenameChangesNothingBelowTheDirectory() throws IOException {
        write("/job/_temporary/day=1/part-0", "rows");
        Attributes file = attributes("/job/_temporary/day=1/part-0");
        assertTrue(files.rename(path("/job/_temporary"), path("/table")));
        assertEquals(file, attributes("/table/day=1/part-0"));
        assertTrue(files.rename(path("/table/day=1"), path("")));
        assertEquals(List.of("day=1", "job", "table"), names(path("")));
        assertFailure("CROSS_MOUNT", () -> files.rename(path("/table"), new Path("/default/table")));
    }

    @Test
    void oneOfSeveralRenamesToTheSameNameWins() throws Exception {
        try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
            for (int round = 0; round < 10; round++) {
                Path target = path("/v" + round + ".metadata.json");
                List<Callable<Boolean>> renames = new ArrayList<>();
                for (int writer = 0; writer < 4; writer++) {
                    Path staged = path("/staged-" + round + "-" + writer);
                    write(staged, new byte[]{(byte) writer});
                    renames.add(() -> files.rename(staged, target));
                }
                List<Boolean> results = threads.invokeAll(renames).stream().map(Future::resultNow).toList();
                assertEquals(1, results.stream().filter(won -> won).count());
                assertArrayEquals(new byte[]{(byte) results.indexOf(true)}, bytes(target));
            }
        }
    }

    @Test
    void aFileContextReplacesAFileInOneCommit() throws IOException {
        write("/checkpoint", "old");
        write("/staged", "new");
        try (Namespace.Watch watch = namespace.watch(mount, Namespace.ROOT_INODE, 0, 100)) {
            TestDatabase.context(database.uri()).rename(path("/staged"), path("/checkpoint"), Options.Rename.OVERWRITE);
            assertEquals(attributes("/checkpoint").version(), watch.next(60_000).version());
        }
        assertEquals("new", text("/checkpoint"));
    }

    @Test
    void aRenameWithAnUnknownOutcomeIsNotReportedAsAFailure() throws IOException {
        write("/staged", "metadata");
        Configuration configuration = TestDatabase.configuration("admin");
        configuration.set("fs.nokv.timeout", "500ms");
        try (CuttingProxy proxy = new CuttingProxy(database.uri().getPort());
                FileSystem proxied = FileSystem.get(URI.create("nokv://" + mount + "@127.0.0.1:" + proxy.port()),
                        configuration)) {
            Await.until("a connection within the short timeout", () -> {
                try {
                    return proxied.exists(new Path("/staged"));
                } catch (IOException timeout) {
                    return false;
                }
            });
            proxy.loseAnswers();
            assertThrows(UncheckedIOException.class, () -> proxied.rename(new Path("/staged"), new Path("/v2")));
            Await.until("the rename to take effect", () -> files.exists(path("/v2")));
        }
    }

    @Test
    void theWriterOfAReplacedFileCannotChangeTheNewFile() throws IOException {
        FSDataOutputStream first = files.create(path("/a"));
        first.write(random(10_000));
        write("/a", "second");
        assertThrows(IOException.class, first::close);
        assertEquals("second", text("/a"));
    }

    @Test
    void anOpenStreamKeepsItsVersionWhileEachSyncExtendsTheFile() throws IOException {
        byte[] bytes = random(9_000);
        try (FSDataOutputStream out = files.create(path("/log"))) {
            out.write(bytes, 0, 3_000);
            out.hsync();
            try (FSDataInputStream early = files.open(path("/log"))) {
                out.write(bytes, 3_000, 6_000);
                assertEquals(3_000, files.getFileStatus(path("/log")).getLen());
                out.hsync();
                assertEquals(9_000, files.listStatus(path(""))[0].getLen());
                assertArrayEquals(bytes, bytes(path("/log")));
                assertArrayEquals(Arrays.copyOf(bytes, 3_000), early.readAllBytes());
            }
        }
    }

    @Test
    void aSmallFileNeedsNoBlob() throws IOException {
        write("/small", "bytes");
        assertEquals(Content.Kind.INLINE,
                namespace.contents().read(mount, attributes("/small").inode(), 0, 0, 1, 0).content().kind());
    }

    @Test
    void aWriteBeyondAQuotaFails() throws IOException {
        namespace.setQuota(mount, Namespace.ROOT_INODE, 10_000, 0);
        assertFailure("QUOTA_EXCEEDED", () -> write(path("/large"), random(20_000)));
        assertEquals(0, files.getFileStatus(path("/large")).getLen());
        write("/small", "bytes");
        assertEquals(9_995, files.getStatus(path("/small")).getRemaining());
    }

    @Test
    void aListingOfSeveralPagesShowsOneVersion() throws IOException {
        namespace.transact(IntStream.range(0, Namespace.MAX_PAGE).mapToObj(
                i -> new Mutation.Create(mount, Namespace.ROOT_INODE, FileName.of("f" + i), NewInode.file(0644)))
                .toList(), null);
        write("/last", "");
        RemoteIterator<FileStatus> listing = files.listStatusIterator(path(""));
        assertTrue(files.rename(path("/last"), path("/a")));
        List<String> listed = new ArrayList<>();
        while (listing.hasNext()) {
            listed.add(listing.next().getPath().getName());
        }
        assertEquals(Namespace.MAX_PAGE + 1, listed.size());
        assertEquals("last", listed.getLast());
    }

    @Test
    void everyListedNameCanBeOpened() throws IOException {
        List<String> names = List.of("%41", "12:30", "a b+c", "back\\slash", "q?#", "x@v1", "ü" + (char) 0xFFFD);
        for (String name : names) {
            write("/" + name, name);
        }
        assertEquals(names, names(path("")));
        FileContext context = TestDatabase.context(database.uri());
        for (FileStatus status : files.listStatus(path(""))) {
            assertEquals(status.getPath().getName(), new String(bytes(status.getPath()), UTF_8));
            assertEquals(status, context.getFileStatus(status.getPath()));
        }
        namespace.apply(Change.create(mount, EntryPath.of(new byte[]{'/', (byte) 0xFF}), NewInode.file(0644)), null);
        assertFailure("not UTF-8", () -> files.listStatus(path("")));
    }

    @Test
    void symlinksAreFollowedByReadsButNotByDeletes() throws IOException {
        write("/data/a", "bytes");
        Map.of("dangling", "/absent", "directory", "/data", "file", "../data/a")
                .forEach((name, target) -> namespace.apply(
                        Change.create(mount, EntryPath.of("/links/" + name), NewInode.symlink(target.getBytes(UTF_8)))
                                .creatingParents(NewInode.directory(0755)),
                        null));
        FileStatus[] listed = files.listStatus(path("/links"));
        assertThrows(FileNotFoundException.class, () -> files.open(listed[0].getPath()));
        assertTrue(listed[1].isDirectory());
        assertEquals(5, listed[2].getLen());
        assertEquals("bytes", text("/links/directory/a"));
        assertTrue(files.delete(path("/links/directory"), true));
        assertEquals("bytes", text("/data/a"));
    }

    @Test
    @SuppressWarnings("deprecation") // The replacement does not count by thread.
    void aContentSummaryListsNoDirectory() throws IOException {
        write("/set/a/1", "123");
        write("/set/b/2", "4567");
        FileSystem.Statistics.StatisticsData calls = FileSystem.getStatistics("nokv", NokvFileSystem.class)
                .getThreadStatistics();
        int before = calls.getReadOps();
        ContentSummary summary = files.getContentSummary(path("/set"));
        assertEquals(1, calls.getReadOps() - before);
        assertEquals(List.of(7L, 2L, 3L),
                List.of(summary.getLength(), summary.getFileCount(), summary.getDirectoryCount()));
        assertEquals(4, files.getContentSummary(path("/set/b/2")).getLength());
    }

    @Test
    void aDeletedTreeGoesToTheTrashAndARootStays() throws IOException {
        write("/set/a", "bytes");
        assertFalse(files.delete(path(""), true));
        assertTrue(files.delete(path("/set"), true));
        assertEquals(List.of(), names(path("")));
        assertEquals("bytes", text("/.trash/" + names(path("/.trash")).getFirst() + "/set/a"));
        assertTrue(names(new Path("/")).contains(mount));
        assertThrows(AccessControlException.class, () -> files.delete(new Path("/"), true));
    }

    @Test
    void hadoopsTrashIsInTheMountOfTheFile() throws IOException {
        write("/set/a", "bytes");
        Configuration configuration = new Configuration(files.getConf());
        configuration.setInt("fs.trash.interval", 60);
        Trash trash = new Trash(files, configuration);
        assertTrue(trash.moveToTrash(path("/set/a")));
        String root = files.getHomeDirectory().toUri().getPath() + "/.Trash";
        assertEquals("bytes", text(root + "/Current/" + mount + "/set/a"));
        for (boolean allUsers : List.of(false, true)) {
            assertEquals(List.of(path(root)), files.getTrashRoots(allUsers).stream().map(FileStatus::getPath).toList());
        }
        trash.expungeImmediately();
        assertEquals(List.of(), names(path(root)));
    }

    @Test
    void theRightsOfTheUserApply() throws IOException, SQLException {
        write("/shared/a", "bytes");
        write("/private/a", "secret");
        database.execute(mount, "CREATE USER reader PASSWORD '" + TestDatabase.PASSWORD + "'",
                "GRANT SELECT ON DIRECTORY '/shared' TO reader");
        try (FileSystem reader = FileSystem.get(database.uri(), TestDatabase.configuration("reader"));
                FSDataInputStream in = reader.open(path("/shared/a"))) {
            assertEquals("bytes", new String(in.readAllBytes(), UTF_8));
            assertTrue(reader.mkdirs(path("/shared")));
            assertThrows(FileNotFoundException.class, () -> reader.open(path("/private/a")));
            assertThrows(AccessControlException.class, () -> reader.create(path("/shared/b")));
            assertThrows(AccessControlException.class, () -> reader.create(path("/shared/a"), true));
            assertThrows(AccessControlException.class, () -> reader.delete(path("/shared/a"), false));
            assertThrows(AccessControlException.class, () -> reader.delete(path("/shared"), true));
            assertFalse(reader.delete(path("/private"), true));
            assertThrows(AccessControlException.class, () -> reader.rename(path("/shared/a"), path("/shared/b")));
        }
        try (FileSystem stranger = FileSystem.get(database.uri(), TestDatabase.configuration("stranger"))) {
            assertThrows(AccessControlException.class, () -> stranger.exists(path("/shared/a")));
        }
    }

    @Test
    void aUserWithAUidDeletesOnlyWhatThePermissionsAllow() throws IOException, SQLException {
        database.execute(mount, "CREATE USER ada PASSWORD '" + TestDatabase.PASSWORD + "'",
                "ALTER USER ada UID 4321 GID 4321", "GRANT ALL ON MOUNT " + mount + " TO ada");
        files.setPermission(path(""), new FsPermission((short) 0777));
        write("/foreign/a", "bytes");
        files.setOwner(path("/foreign"), "1234", "1234");
        try (FileSystem ada = FileSystem.get(database.uri(), TestDatabase.configuration("ada"))) {
            ada.create(path("/own/deep/a")).close();
            assertEquals(4321, attributes("/own/deep/a").uid());
            assertTrue(ada.delete(path("/own"), true));
            assertThrows(AccessControlException.class, () -> ada.delete(path("/foreign"), true));
        }
        assertEquals(List.of("foreign"), names(path("")));
        assertEquals("bytes", text("/foreign/a"));
    }

    @Test
    void aUrlOrAnOptionCanNameSeveralServers() throws IOException {
        write("/a", "bytes");
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String servers = "127.0.0.1:" + notListening.getLocalPort() + "," + database.address();
            Configuration configuration = TestDatabase.configuration("stranger");
            for (String host : List.of(servers, "localhost")) {
                configuration.set("fs.nokv.host." + host + ".user", "admin");
            }
            configuration.set("fs.nokv.host.localhost.servers", servers);
            for (String host : List.of(servers, "localhost")) {
                Path file = new Path("nokv://" + host + "/" + mount + "/a");
                try (FileSystem other = file.getFileSystem(configuration)) {
                    assertEquals(file, other.listStatus(file.getParent())[0].getPath());
                }
                FileContext context = FileContext.getFileContext(file.toUri(), configuration);
                assertEquals(5, context.getFileStatus(file).getLen());
                assertThrows(InvalidPathException.class, () -> context.getDefaultFileSystem()
                        .checkPath(new Path("nokv://" + servers + "," + servers + "/" + mount)));
            }
        }
    }

    @Test
    void closingOneFileSystemLeavesTheOthersOpen() throws IOException {
        FileSystem other = TestDatabase.fileSystem(database.uri());
        other.close();
        other.close();
        assertFailure("closed", () -> other.exists(path("")));
        write("/a", "bytes");
        assertEquals("bytes", text("/a"));
    }

    @Test
    void invalidSettingsAreRejected() {
        Map.of("tls", "yes", "timeout", "soon", "ca.file", database.blobs(mount).resolve("ca.file").toString(),
                "key.file", "a", "s3.access.key", "a", "s3.endpoint", "no URL", "block.size", "0")
                .forEach((option, value) -> {
                    Configuration configuration = TestDatabase.configuration("admin");
                    configuration.set("fs.nokv." + option, value);
                    assertFailure(option, () -> FileSystem.get(database.uri(), configuration));
                });
        IOException withPassword = assertThrows(IOException.class,
                () -> TestDatabase.fileSystem(database.uri("admin:hunter2")));
        assertFalse(withPassword.getMessage().contains("hunter2"));
    }

    @Test
    void anOverwrittenFileKeepsItsProtectionUnlessTheCallerGivesAnother() throws IOException {
        write("/private", "old");
        files.setPermission(path("/private"), new FsPermission("640"));
        files.setOwner(path("/private"), "54321", "54322");
        write("/private", "new");
        FileStatus status = files.getFileStatus(path("/private"));
        assertEquals("rw-r----- 54321:54322",
                status.getPermission() + " " + status.getOwner() + ":" + status.getGroup());
        files.create(path("/private"), new FsPermission("600"), true, 4_096, (short) 1, 1 << 20, null).close();
        assertEquals(new FsPermission("600"), files.getFileStatus(path("/private")).getPermission());
    }

    private void link(String inMount, String target) {
        namespace.apply(Change.create(mount, EntryPath.of(inMount), NewInode.symlink(target.getBytes(UTF_8))), null);
    }

    @Test
    void aDirectoryKeepsTheSetgidBitThatHadoopCannotExpress() throws IOException {
        namespace.apply(Change.create(mount, EntryPath.of("/team"), NewInode.directory(02775)), null);
        files.setOwner(path("/team"), null, "4321");
        FileSystem.mkdirs(files, path("/team/out"), new FsPermission((short) 0770));
        write("/team/out/f", "x");
        assertEquals(02770, attributes("/team/out").mode());
        assertEquals(4321, attributes("/team/out/f").gid());
    }

    @Test
    void aSymlinkCannotReplaceItsOwnTarget() throws IOException {
        write("/v7", "only copy");
        link("/latest", "v7");
        assertThrows(IOException.class,
                () -> ((NokvFileSystem) files).rename(path("/latest"), path("/v7"), Options.Rename.OVERWRITE));
        assertEquals("only copy", text("/v7"));
    }

    @Test
    void aRecursiveListingEntersNoCycle() throws IOException {
        write("/a/f", "x");
        write("/b/g", "x");
        link("/a/next", "../b");
        link("/b/previous", "../a");
        List<String> listed = new ArrayList<>();
        for (var all = files.listFiles(path("/a"), true); all.hasNext();) {
            listed.add(all.next().getPath().getName());
        }
        assertEquals(List.of("f", "g", "previous"), listed);
    }

    @Test
    void aMovedSymlinkKeepsItsTextAsOnLinux() throws IOException {
        write("/tmp/config", "old");
        write("/done/config", "new");
        link("/tmp/link", "config");
        assertTrue(files.rename(path("/tmp/link"), path("/done")));
        assertEquals("new", text("/done/link"));
    }

    @Test
    void aRenameOverAHardLinkRemovesTheSource() throws IOException {
        write("/d/a", "bytes");
        namespace.apply(
                new Mutation.Link(mount, attributes("/d/a").inode(), attributes("/d").inode(), FileName.of("b")), null);
        link("/alias", "d");
        ((NokvFileSystem) files).rename(path("/d/a"), path("/alias/a"), Options.Rename.OVERWRITE);
        assertEquals(2, attributes("/d/a").linkCount());
        ((NokvFileSystem) files).rename(path("/d/a"), path("/d/b"), Options.Rename.OVERWRITE);
        assertFalse(files.exists(path("/d/a")));
        assertEquals("bytes", text("/d/b"));
    }

    @Test
    void aContentSummaryHasTheQuotaOfItsDirectory() throws IOException {
        write("/set/a/1", "123");
        namespace.setQuota(mount, namespace.stat(mount, EntryPath.of("/set"), 0).entry().inode(), 100, 7);
        ContentSummary summary = files.getContentSummary(path("/set"));
        assertEquals(List.of(100L, 7L), List.of(summary.getSpaceQuota(), summary.getQuota()));
        for (String unlimited : List.of("", "/set/a", "/set/a/1")) {
            assertEquals(-1, files.getQuotaUsage(path(unlimited)).getSpaceQuota(), unlimited);
        }
    }

    @Test
    void randomSymlinksNeitherRepeatAListingNorReplaceTheirTarget() {
        TestSeed.check(NokvFileSystemTest.class, random -> {
            for (int round = 0; round < Tier.size(8, 200); round++) {
                String top = "/" + round;
                assertDoesNotThrow(() -> checkRandomSymlinks(random, top));
            }
        });
    }

    private void checkRandomSymlinks(Random random, String top) throws IOException {
        List<String> targets = List.of(".", "..", "f", "../a", "../b", "../a/f", "../b/f", "../a/l", "../b/l");
        for (String directory : List.of(top + "/a", top + "/b")) {
            write(directory + "/f", "bytes");
            namespace.apply(Change.create(mount, EntryPath.of(directory + "/l"),
                    NewInode.symlink(targets.get(random.nextInt(targets.size())).getBytes(UTF_8))), null);
        }
        for (var listing = files.listFiles(path(top), true); listing.hasNext();) {
            Path listed = listing.next().getPath();
            assertTrue(listed.depth() - path(top).depth() <= 3, listed + " has entered a directory twice");
        }
        Path replaced = path(top + (random.nextBoolean() ? "/a/f" : "/b/f"));
        try {
            ((NokvFileSystem) files).rename(path(top + "/a/l"), replaced, Options.Rename.OVERWRITE);
        } catch (IOException e) {
            assertTrue(e.toString().contains("would lead to no file"), e::toString);
        }
        assertTrue(files.exists(replaced));
    }
}
