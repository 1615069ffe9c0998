package io.nokv.server.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.load.tree.FileContents;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loads, imports and exports destroy nothing on weak evidence, and leave no reference to other bytes. Each test has its own mount. */
@Tag(Tier.SYSTEM)
class SyncSafetyTest {
    private static final String LIST = "path,size,label\na/x.txt,6,cat\nb.txt,7,dog\n";

    private static LocalServer server;
    private static Namespace namespace;
    private static int mounts;

    private final String mount = nextMount();

    @TempDir
    private Path source;

    private static String nextMount() {
        return "m" + ++mounts;
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        server = LocalServer.start(directory.resolve("data"));
        namespace = server.database().namespace();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private CapturedRun run(String input, String command, String argument, String... options) {
        return CapturedRun.withInput(input,
                Stream.concat(Stream.of(command, argument, "--mount", mount, "--addr", server.grpcAddress()),
                        Stream.of(options)).toArray(String[]::new));
    }

    private CapturedRun load(String input, String... options) {
        return run(input, "load", "-", options);
    }

    private CapturedRun importSource(String... options) {
        return run("", "import", source.toString(), LoadTarget.atRoot(options));
    }

    private long inode(String path) {
        return namespace.lookupPath(mount, path.getBytes(UTF_8), false, 0).inode();
    }

    private List<String> names(long directory) {
        return namespace.readDir(mount, directory, null, 100, 0).items().stream().map(item -> item.name().toString())
                .toList();
    }

    private Content content(String path) {
        return new FileContents(namespace, mount, 0).of(inode(path));
    }

    /** Gives a file a content of the given kind with 4 bytes. */
    private Content fill(String path, String kind) {
        BlobId blob = namespace.contents().beginUploads(mount, 0, 1, 0).blobs().getFirst();
        Content content = switch (kind) {
            case "extents" -> Content.ofExtents(4, List.of(new Extent(0, 4, blob, 0)));
            case "inline" -> Content.inline("four".getBytes(UTF_8));
            default -> Content.ofLocation(4, "s3://bucket/copy").withChecksum("etag");
        };
        namespace.apply(new Mutation.WriteContent(mount, inode(path), new ContentChange.Replace(content)), null);
        return content;
    }

    @ParameterizedTest
    @ValueSource(strings = {"2024-03-04 05:06:07          6 bucket/a/x.txt\n", "a/x.txt 6\nb.txt 7\n", "a/x.txt six\n",
            "path,size\nbucket/a/x.txt,6\n"})
    void aListOfGuessedFormatThatMatchesNothingDeletesNothing(String misread) {
        load(LIST).expect(0);
        long version = namespace.getAttr(mount, Namespace.ROOT_INODE, 0).version();
        assertTrue(load(misread, "--sync", "--delete").expect(1).err().contains("pass --format"));
        assertEquals(version, namespace.getAttr(mount, Namespace.ROOT_INODE, 0).version());
        assertEquals("cat",
                new String(namespace.getXattr(mount, inode("/a/x.txt"), XattrName.of("user.label"), 0), UTF_8));
    }

    @Test
    void aListOfOnlyDeleteMarkersIsEmpty() {
        String markers = "bucket,key,is_latest,is_delete_marker\nb,b.txt,true,true\nb,b.txt,false,false\n";
        load(LIST).expect(0);
        assertTrue(load(markers, "--sync", "--delete").expect(1).err().contains("pass --partial"));
        load(markers, "--sync").expect(0);
        assertEquals(List.of("a", "b.txt"), names(Namespace.ROOT_INODE));
        load(markers, "--sync", "--delete", "--partial").expect(0);
        assertEquals(List.of(), names(Namespace.ROOT_INODE));
    }

    @Test
    void aListOfKeysKeepsAnEmptiedDirectoryWithAQuota() {
        StringBuilder keys = new StringBuilder("key,size\nother,1\na/team/1,1\na/team/2,1\na/team/3,1\n");
        for (int i = 0; i < 70; i++) {
            keys.append("a/plain").append(i).append("/f,1\n");
        }
        load(keys.toString()).expect(0);
        namespace.setQuota(mount, inode("/a/team"), 100, 0);
        load("key,size\nother,1\n", "--sync", "--delete").expect(0);
        assertEquals(List.of("team"), names(inode("/a")));
        assertEquals(List.of(), names(inode("/a/team")));
        assertEquals(100, namespace.quota(mount, inode("/a/team")).limitBytes());
        assertEquals(73, names(Namespace.TRASH_INODE).size());
    }

    @Test
    void oneMatchOrADeclaredFormatAllowsDeletions() {
        load(LIST, "--sync", "--delete").expect(0);
        load("b.txt\nc.txt\n", "--sync", "--delete").expect(0);
        assertEquals(List.of("b.txt", "c.txt"), names(Namespace.ROOT_INODE));
        load("d.txt\n", "--sync", "--delete", "--format", "list").expect(0);
        assertEquals(List.of("d.txt"), names(Namespace.ROOT_INODE));
    }

    @Test
    void anImportOfAnEmptySourceKeepsTheEntriesInTheTrash() {
        load(LIST).expect(0);
        long file = inode("/b.txt");
        long nested = inode("/a/x.txt");
        CapturedRun run = importSource("--delete").expect(0);
        assertTrue(run.err().contains("moved to the trash") && run.out().contains("3 deleted"), run::toString);
        assertEquals(List.of(), names(Namespace.ROOT_INODE));
        assertEquals(2, names(Namespace.TRASH_INODE).size());
        assertEquals(13, namespace.getAttr(mount, file, 0).size() + namespace.getAttr(mount, nested, 0).size());
    }

    @Test
    void aFailedExportKeepsTheFileBehindALink() throws IOException {
        load(LIST).expect(0);
        Path file = Files.writeString(source.resolve("export.jsonl"), "the last export");
        Path link = Files.createSymbolicLink(source.resolve("latest.jsonl"), file);
        run("", "export", link.toString(), "--path", "/missing").expect(1);
        assertEquals("the last export", Files.readString(file));
        run("", "export", link.toString()).expect(0);
        assertTrue(Files.isSymbolicLink(link) && Files.readString(file).contains("x.txt"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"rw-------", "rw-rw----"})
    void anExportKeepsThePermissionsOfTheFileThatItReplaces(String permissions) throws IOException {
        load(LIST).expect(0);
        Path file = Files.writeString(source.resolve("export.jsonl"), "the last export");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
        for (Path name : List.of(Files.createSymbolicLink(source.resolve("latest.jsonl"), file), file)) {
            run("", "export", name.toString()).expect(0);
            assertEquals(permissions, PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"extents", "inline", "location"})
    void anImportOfAnotherSizeRemovesTheReferences(String kind) throws IOException {
        Files.writeString(source.resolve("f"), "four");
        importSource().expect(0);
        for (String changed : List.of("eight...", "2.")) {
            Files.writeString(source.resolve("f"), "four");
            Content old = fill("/f", kind);
            importSource().expect(0);
            assertEquals(old, content("/f"));
            long version = namespace.readVersion();
            Files.writeString(source.resolve("f"), changed);
            if (kind.equals("location")) {
                importSource().expect(0);
            } else {
                importSource("--delete").expect(1);
                assertEquals(old, content("/f"));
                importSource("--mirror").expect(0);
            }
            assertEquals(Content.none(changed.length()), content("/f"));
            namespace.restoreSubtree(mount, Namespace.ROOT_INODE, version, RestoreResult.Missing.REFUSE, _ -> {});
            assertEquals(old, content("/f"));
        }
    }

    @Test
    void anImportKeepsTheLocationOfItsSource() throws IOException {
        Path file = Files.writeString(source.resolve("f"), "four");
        importSource("--locations").expect(0);
        Files.writeString(file, "eight...");
        importSource().expect(0);
        assertEquals(Content.ofLocation(8, file.toUri().toString())
                .withMtimePin(Files.getLastModifiedTime(file).to(TimeUnit.NANOSECONDS)), content("/f"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"extents", "inline", "location"})
    void aSyncOfAnotherSizeRemovesTheReferences(String kind) {
        load("path,size\nf,4\n").expect(0);
        String[] replacing = kind.equals("location") ? new String[]{"--sync"} : new String[]{"--sync", "--mirror"};
        for (int size : new int[]{8, 2}) {
            Content old = fill("/f", kind);
            load("path,size,mode\nf,4,0600\n", "--sync").expect(0);
            assertEquals(old, content("/f"));
            load("path,size\nf," + size + "\n", "--sync").expect(kind.equals("location") ? 0 : 1);
            load("path,size\nf," + size + "\n", replacing).expect(0);
            assertEquals(Content.none(size), content("/f"));
        }
        fill("/f", kind);
        load("path,size,checksum\nf,9,new\n", replacing).expect(0);
        assertEquals((kind.equals("location") ? Content.ofLocation(9, "s3://bucket/copy") : Content.none(9))
                .withChecksum("new"), content("/f"));
    }

    @Test
    void aRoundedSizeAppliesOnlyToANewFile() {
        load("path,size\nold,4\n").expect(0);
        Content old = fill("/old", "inline");
        String listing = "[2026-12-29 15:06:57 UTC] 4.9KiB ";
        assertTrue(load(listing + "new\n" + listing + "old\n", "--sync").expect(0).err()
                .contains("detected format: mc-ls"));
        assertEquals(List.of(Content.none(5018), old), List.of(content("/new"), content("/old")));
    }

    @Test
    void aFileThatOutgrowsAnObjectWithAChecksumLosesItsLocation() {
        load("path,size\nf,4\n").expect(0);
        fill("/f", "location");
        namespace.apply(new Mutation.SetAttr(mount, inode("/f"), null, null, null, 8L, null, null, null), null);
        assertEquals(Content.none(8), content("/f"));
    }

    @Test
    void aListWhoseAclAndModeDisagreeGrantsOnlyWhatBothAllow() {
        // user::rwx, group::r-x, other::---
        String acl = "0200000001000700ffffffff04000500ffffffff20000000ffffffff".replaceAll("..", "\\\\\\\\x$0");
        load("{\"path\": \"/d\", \"type\": \"DIRECTORY\", \"mode\": \"0775\", \"mtime\": \"2026-01-01T00:00:00Z\","
                + " \"xattrs\": {\"system.posix_acl_access\": \"" + acl + "\"}}\n{\"path\": \"/d/f\"}\n").expect(0);
        assertEquals(0750, namespace.getAttr(mount, inode("/d"), 0).mode());
    }
}
