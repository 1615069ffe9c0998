package io.nokv.server.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.load.tree.FileContents;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code nokv load} and {@code nokv import s3://} against one server. Each test has its own mount. */
@Tag(Tier.SYSTEM)
class LoadCommandTest {
    @TempDir
    private static Path directory;
    private static LocalServer server;
    private static NamespaceClient client;
    private static S3Server s3;
    private static int mounts;

    private final String mount = nextMount();

    private static String nextMount() {
        return "m" + ++mounts;
    }

    @BeforeAll
    static void start() throws IOException {
        server = LocalServer.start(directory.resolve("data"));
        client = server.connect();
        s3 = new S3Server(directory);
    }

    @AfterAll
    static void stop() {
        s3.close();
        client.close();
        server.close();
    }

    private CapturedRun run(String input, List<String> first, String... more) {
        return CapturedRun.withInput(input,
                Stream.of(first, List.of(more), List.of("--mount", mount, "--addr", server.grpcAddress()))
                        .flatMap(List::stream).toArray(String[]::new));
    }

    private CapturedRun load(String input, String... options) {
        return run(input, List.of("load", "-"), options);
    }

    private CapturedRun fromS3(String command, String address, String... options) {
        return run("", Stream.concat(Stream.of(command, address), s3.arguments().stream()).toList(),
                LoadTarget.atRoot(options));
    }

    private List<String> tree() {
        return TreeText.brief(client, mount);
    }

    private long inode(String path) {
        return client.lookupPath(mount, path.getBytes(UTF_8), false, 0).inode();
    }

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), text);
    }

    private Content content(String inMount, String path) {
        long inode = client.lookupPath(inMount, path.getBytes(UTF_8), false, 0).inode();
        return new FileContents(client, inMount, 0).of(inode);
    }

    private CapturedRun command(String... arguments) {
        return CapturedRun.withInput("",
                Stream.concat(Stream.of(arguments), Stream.of("--addr", server.grpcAddress())).toArray(String[]::new));
    }

    @Test
    void listsAndImportsFillInLocationsAndChecksums() throws IOException {
        String csv = "path,size,location,checksum\na,1,s3://b/a,x\nb,2,,y\n";
        load(csv).expect(0);
        assertEquals(Content.ofLocation(1, "s3://b/a").withChecksum("x"), content(mount, "/a"));
        assertEquals(Content.none(2).withChecksum("y"), content(mount, "/b"));
        assertContains(load(csv, "--sync").expect(0).out(), "2 unchanged");
        load("path,size,checksum\na,5,z\n", "--sync").expect(0);
        assertEquals(Content.ofLocation(5, "s3://b/a").withChecksum("z"), content(mount, "/a"));

        load("bucket,key,size,ETag,location\nphotos,2026/c,3,abc,Berlin\n", "--sync", "--strip-prefix", "2026")
                .expect(0);
        assertEquals(Content.ofLocation(3, "s3://photos/2026/c").withChecksum("abc").withPin("", "abc"),
                content(mount, "/c"));
        assertEquals("Berlin",
                new String(client.getXattr(mount, inode("/c"), XattrName.of("user.location"), 0), UTF_8));

        Path file = Files.writeString(Files.createDirectories(directory.resolve("tree")).resolve("a b"), "four");
        List<String> importTree = List.of("import", directory.resolve("tree").toString(), "--path", "/tree");
        run("", importTree).expect(0);
        run("", importTree, "--locations").expect(0);
        assertEquals(Content.ofLocation(4, file.toUri().toString())
                .withMtimePin(Files.getLastModifiedTime(file).to(TimeUnit.NANOSECONDS)), content(mount, "/tree/a b"));
        long version = client.getAttr(mount, inode("/tree/a b"), 0).version();
        run("", importTree, "--locations").expect(0);
        assertEquals(version, client.getAttr(mount, inode("/tree/a b"), 0).version());
    }

    @Test
    void exportsBackupsAndRestoresKeepContents() {
        load("d/large\nd/empty\nd/inline\nd/remote\n").expect(0);
        BlobId blob = client.contents().beginUploads(mount, 0, 1, 0).blobs().getFirst();
        Map<String, Content> files = Map.of("/d/large",
                Content.ofExtents(99, LongStream.range(0, 40).mapToObj(i -> new Extent(2 * i, 1, blob, i)).toList())
                        .withChecksum("sum"),
                "/d/empty", Content.ofExtents(0, List.of()), "/d/inline", Content.inline(new byte[]{0, -1, '\\'}),
                "/d/remote", Content.ofLocation(5, "no uri \\x41"));
        files.forEach((path, content) -> client
                .apply(new Mutation.WriteContent(mount, inode(path), new ContentChange.Replace(content)), null));
        for (String format : List.of("jsonl", "parquet")) {
            String export = directory.resolve("contents." + format).toString();
            String other = nextMount();
            run("", List.of("export", export)).expect(0);
            assertContains(command("load", export, "--mount", other).expect(1).err(), "--adopt-blobs");
            command("load", export, "--mount", other, "--adopt-blobs").expect(0);
            files.forEach((path, content) -> assertEquals(content, content(other, path), format));
        }

        String backup = directory.resolve("backup").toString();
        // The listings of these tests name blobs that no store has.
        command("backup", backup, "--no-blobs").expect(0);
        run("", List.of("snapshot", "create", "/d", "--label", "daily")).expect(0);
        run("", List.of("rm", "-r", "/d")).expect(0);
        run("", List.of("snapshot", "restore", "/d", "daily")).expect(0);
        files.forEach((path, content) -> assertEquals(content, content(mount, path)));
        run("", List.of("restore", backup, "--path", "/d", "--to", "/from-backup")).expect(0);
        assertEquals(files.get("/d/large"), content(mount, "/from-backup/large"));
        command("fsck").expect(0);
    }

    @Test
    void pathsInAnyOrderGetTheirParents() {
        String lines = "{\"path\":\"/b/2.jpg\",\"size\":2}\n{\"path\":\"/a/x/1.jpg\",\"size\":1}\n";
        assertEquals("5 entries created; the files have 3 bytes\n", load(lines, "--path", "/sets/v1").expect(0).out());
        assertEquals(List.of("/sets", "/sets/v1", "/sets/v1/a", "/sets/v1/a/x", "/sets/v1/a/x/1.jpg 1", "/sets/v1/b",
                "/sets/v1/b/2.jpg 2"), tree());
        assertEquals(0755, client.getAttr(mount, inode("/sets/v1"), 0).mode());
        assertContains(load(lines, "--path", "/sets/v1").expect(1).err(), "--sync");
        assertContains(load(lines).expect(1).err(), "is not empty");
    }

    @Test
    void invalidRowsChangeNothingUnlessTheyGoToAFile() throws IOException {
        load("old\n").expect(0);
        String csv = "path,size\na,1\nb//c,2\nold,n/a\n";
        String errors = load(csv, "--sync").expect(1).err();
        assertContains(errors, "line 3: cannot load the path \"b//c\"");
        assertContains(errors, "line 4, column \"size\": expected an integer");
        assertEquals(List.of("/old 0"), tree());

        Path rejects = directory.resolve("rejects.csv");
        assertContains(load(csv, "--sync", "--delete", "--rejects", rejects.toString()).expect(0).err(),
                "nothing is deleted");
        assertEquals(List.of("/a 1", "/old 0"), tree());
        assertEquals(List.of("place", "\"line 3\"", "\"line 4"),
                Files.readAllLines(rejects).stream().map(line -> line.substring(0, line.indexOf(','))).toList());
    }

    @Test
    void aPrefixThatMatchesNoRowDeletesNothing() {
        load("old\n").expect(0);
        assertContains(load("path,size\ns3://bucket/old,0\n", "--strip-prefix", "s3://other", "--sync", "--delete",
                "--rejects", directory.resolve("rejects.csv").toString()).expect(0).err(), "nothing is deleted");
        assertEquals(List.of("/old 0"), tree());
    }

    @Test
    void aSyncWritesOnlyTheDifferencesAndKeepsOtherAttributes() {
        load("path,size,label\nsame,1,x\ngrown,1,x\ncleared,1,x\ngone/deep/f,1,\nfile,1,\ndir/f,1,\n").expect(0);
        client.apply(new Mutation.SetXattr(mount, inode("/grown"), XattrName.of("user.mine"), "y".getBytes(UTF_8),
                Mutation.XattrMode.ANY), null);
        long version = client.getAttr(mount, inode("/same"), 0).version();
        String next = "path,size,label\nsame,1,x\ngrown,2,x\ncleared,1,\nnew,1,\nfile/f,1,\ndir,1,\n";

        CapturedRun kept = load(next, "--sync").expect(1);
        assertContains(kept.err(), "line 6: cannot create \"/file/f\", because \"/file\" is not a directory");
        assertContains(kept.err(), "line 7: cannot create the file \"/dir\"");
        assertEquals("1 entries created, 2 updated, 0 deleted, 1 unchanged; the files have 7 bytes\n", kept.out());

        List<String> before = tree();
        assertContains(load(next, "--sync", "--delete", "--dry-run").expect(0).out(), "would delete /gone\n");
        assertEquals(before, tree());
        assertEquals("3 entries created, 0 updated, 6 deleted, 4 unchanged; the files have 7 bytes\n",
                load(next, "--sync", "--delete").expect(0).out());
        assertEquals(
                List.of("/cleared 1", "/dir 1", "/file", "/file/f 1", "/grown 2 [user.label=x, user.mine=y]", "/new 1",
                        "/same 1 [user.label=x]"),
                tree());
        assertEquals(version, client.getAttr(mount, inode("/same"), 0).version());
        assertEquals(2, client.readDir(mount, Namespace.TRASH_INODE, null, 10, 0).items().size());
    }

    @Test
    void aSyncEmptiesADirectoryThatThePlainListStillNames() {
        load("d\nd/f\n").expect(0);
        load("d\n", "--sync", "--delete").expect(0);
        assertEquals(List.of("/d"), tree());
    }

    @Test
    void aLoadThatExceedsAQuotaLeavesNothing() {
        client.registerMount(mount);
        client.setQuota(mount, Namespace.ROOT_INODE, 10, 0);
        assertContains(
                load("path,size\na/1,6\nb/2,6\n", "--path", "/d", "--batch", "1", "--in-flight", "1").expect(1).err(),
                "QUOTA_EXCEEDED");
        assertEquals(List.of(), tree());
    }

    @Test
    void aTruncatedExportIsRejectedUnlessPartialIsGiven() {
        load("a\nb\n", "--path", "/source").expect(0);
        String export = run("", List.of("export", "-", "--path", "/source")).expect(0).out();
        String half = export.lines().limit(2).collect(Collectors.joining("\n", "", "\n"));
        assertContains(load(half, "--path", "/half").expect(1).err(), "the export is truncated: it ends at line 2");
        assertContains(load("", "--path", "/half").expect(1).err(), "the file is empty");
        assertEquals("1 entries created; the files have 0 bytes\n",
                load(half, "--path", "/half", "--partial").expect(0).out());
        assertEquals("2 entries created; the files have 0 bytes\n",
                load(export.replaceAll(",\"last\":\\w+", ""), "--path", "/old").expect(0).out());
    }

    @Test
    void aMalformedAclThatAnEarlierReleaseExportedIsLeftOut() {
        assertContains(load("""
                {"path":"/f","xattrs":[{"name":"system.posix_acl_access","value":"junk"},{"name":"user.a","value":"b"}]}
                """).expect(0).err(), "skipped 1 malformed");
        assertEquals(List.of("/f 0 [user.a=b]"), tree());
    }

    private static String manifest(String format, String key, byte[] data) throws Exception {
        String md5 = HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(data));
        return """
                {"sourceBucket": "photos", "fileFormat": "%s",
                 "fileSchema": "Bucket, Key, IsLatest, IsDeleteMarker, Size, LastModifiedDate, ETag",
                 "files": [{"key": "%s", "size": %d, "MD5checksum": "%s"}]}""".formatted(format, key, data.length, md5);
    }

    @Test
    void anInventoryLoadsFromAFolderAndFromABucket() throws Exception {
        ByteArrayOutputStream gzip = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(gzip)) {
            out.write("""
                    "photos","d/caf%C3%A9+1%2B1.jpg","true","false","7","2026-01-02T03:04:05.000Z","e7"
                    "photos","d/caf%C3%A9+1%2B1.jpg","false","false","5","2025-01-02T03:04:05.000Z","e5"
                    "photos","deleted","true","true","","2026-01-02T03:04:05.000Z",""
                    "photos","empty/","true","false","0","2026-01-02T03:04:05.000Z","e0"
                    """.getBytes(UTF_8));
        }
        String manifest = manifest("CSV", "inventory/data/1.csv.gz", gzip.toByteArray());
        Path data = Files.createDirectories(directory.resolve("download/data")).resolve("1.csv.gz");
        String local = Files
                .writeString(Files.createDirectories(directory.resolve("download/day")).resolve("manifest.json"),
                        manifest)
                .toString();
        assertContains(run("", List.of("load", local)).expect(1).err(), "download it to " + data);
        Files.write(data, new byte[3]);
        assertContains(run("", List.of("load", local)).expect(1).err(),
                "1.csv.gz: the inventory file is damaged: the MD5 checksum");
        Files.write(data, gzip.toByteArray());
        assertContains(run("", List.of("load", local)).expect(0).err(), "old versions and delete markers: 2");
        assertEquals(List.of("/d", "/d/café 1+1.jpg 7 [user.etag=e7]", "/empty"), tree());

        s3.objects.put("inventory/day/manifest.json", manifest.getBytes(UTF_8));
        s3.objects.put("inventory/data/1.csv.gz", gzip.toByteArray());
        assertEquals("0 entries created, 0 updated, 0 deleted, 2 unchanged; the files have 7 bytes\n",
                fromS3("load", "s3://bucket/inventory/day/manifest.json", "--sync", "--delete").expect(0).out());
    }

    @Test
    void aParquetInventoryHasKeysWithoutEncoding() throws Exception {
        Path data = Files.createDirectories(directory.resolve("parquet")).resolve("1.parquet");
        CapturedRun
                .of("sql", "jdbc:nokv://" + server.jdbcAddress() + "/default", "-o", data.toString(), "-e",
                        """
                                SELECT 'photos' AS bucket, 'a+b%20' AS "key", 7 AS size, TIMESTAMP '2026-01-02 03:04:05' AS last_modified_date,
                                    'e7' AS e_tag, true AS is_latest""")
                .expect(0);
        Path manifest = Files.writeString(data.resolveSibling("manifest.json"),
                manifest("Parquet", "inventory/data/1.parquet", Files.readAllBytes(data)));
        run("", List.of("load", manifest.toString())).expect(0);
        assertEquals(List.of("/a+b%20 7 [user.etag=e7]"), tree());
    }

    @Test
    void aBucketIsImportedAndSynced() {
        List.of("p/a", "p/a-b", "p/a/é +\1", "p/x//y", "p2/other").forEach(key -> s3.objects.put(key, new byte[1]));
        List.of("p/", "p/empty/").forEach(key -> s3.objects.put(key, new byte[0]));
        String errors = fromS3("import", "s3://bucket/p").expect(1).err();
        assertContains(errors, "cannot load the key \"x//y\"");
        assertContains(errors, "cannot load the file \"/a\"");
        assertEquals(2, server.database().namespace().sources().imports(mount, 0).getFirst().coverage().rejectedKeys());
        assertEquals(List.of("/a", "/a/é +\1 1 [user.etag=e1]", "/a-b 1 [user.etag=e1]", "/empty"), tree());

        s3.objects.keySet().removeAll(List.of("p/a/é +\1", "p/x//y"));
        s3.objects.put("p/a-b", new byte[2]);
        fromS3("import", "s3://bucket/p/", "--delete").expect(0);
        assertEquals(0, server.database().namespace().sources().imports(mount, 0).getFirst().coverage().rejectedKeys());
        assertEquals(List.of("/a 1 [user.etag=e1]", "/a-b 2 [user.etag=e2]", "/empty"), tree());
        assertEquals(Content.ofLocation(2, "s3://bucket/p/a-b").withChecksum("e2").withPin("", "e2"),
                content(mount, "/a-b"));

        assertContains(fromS3("import", "s3://bucket/typo", "--replace").expect(1).err(), "there is no object below");
        assertContains(fromS3("import", "s3://other/p", "--replace").expect(1).err(), "NoSuchBucket");
        assertEquals(3, tree().size());
    }

    @Test
    void anInterruptedImportContinuesAfterItsCheckpoint() {
        for (int i = 100; i < 250; i++) {
            s3.objects.put("big/" + i, new byte[1]);
        }
        // The hundredth key is a file that the next one needs as a directory, so the chunk must not end there.
        s3.objects.put("big/199/below", new byte[1]);
        s3.remainingPages.set(3);
        assertContains(fromS3("import", "s3://bucket/big", "--batch", "1").expect(1).err(), "AccessDenied");
        s3.remainingPages.set(2);
        CapturedRun resumed = fromS3("import", "s3://bucket/big", "--batch", "1");
        s3.remainingPages.set(Integer.MAX_VALUE);
        assertContains(resumed.expect(1).err(), "after the key big/199/below; it had rejected 1 keys");
        assertContains(resumed.out(), "50 entries created, 0 updated, 0 deleted, 0 unchanged");
        assertEquals(151, tree().size());
        assertFalse(tree().toString().contains("unfinished"));
    }
}
