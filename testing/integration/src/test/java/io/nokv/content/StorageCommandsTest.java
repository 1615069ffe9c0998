package io.nokv.content;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.store.BlobStore;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.config.NewMountsSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands and the SQL functions on a mount's storage, against a server. */
@Tag(Tier.SYSTEM)
class StorageCommandsTest {
    private static final String MOUNT = "default";
    /** The tests choose the storage by themselves. */
    private static final NokvConfig WITHOUT_STORAGE = LocalServer.config()
            .withNewMounts(new NewMountsSection(0, "", null, null));

    @TempDir
    Path directory;
    private String address = "";

    private CapturedRun nokv(String... arguments) {
        return CapturedRun.of(Stream.concat(Stream.of(arguments), Stream.of("--addr", address)).toArray(String[]::new));
    }

    private static String row(Statement sql, String query) throws SQLException {
        try (ResultSet row = sql.executeQuery(query)) {
            assertTrue(row.next());
            return String.join("|", row.getString(2), row.getString(3), row.getString(4), row.getString(5));
        }
    }

    private static long createFile(MountContents files, String path, byte[] bytes) throws IOException {
        long inode = files.namespace().apply(
                Change.create(MOUNT, EntryPath.of(path), NewInode.file(0644)).creatingParents(NewInode.directory(0755)),
                null).entry().inode();
        try (StagedContent staged = files.stage(0)) {
            staged.write(bytes);
            files.namespace().transact(MountContents.replace(MOUNT, inode, staged.finish()), null);
            staged.committed();
        }
        return inode;
    }

    private static Content content(MountContents files, long inode) {
        return files.page(inode, 0, Long.MAX_VALUE, 0).content();
    }

    @Test
    void anOperatorSetsChecksAndCollectsAStore() throws Exception {
        Path store = directory.resolve("blobs");
        Path data = directory.resolve("data");
        try (LocalServer server = LocalServer.start(data, WITHOUT_STORAGE);
                NamespaceClient client = server.connect();
                Connection connection = DriverManager
                        .getConnection("jdbc:nokv://" + server.jdbcAddress() + "/" + MOUNT);
                Statement sql = connection.createStatement();
                MountContents files = MountContents.open(client, MOUNT, ContentOptions.DEFAULT)) {
            address = server.grpcAddress();
            assertTrue(nokv("blobs", "collect").expect(1).err().contains("has no blob store"));
            nokv("mount", "set-storage", MOUNT, "--blob-store", store.toString(), "--location-prefix", "s3://a/",
                    "--location-prefix", "s3://b/c,d").expect(0);
            assertEquals(store + "|[\"s3://a/\",\"s3://b/c,d\"]||", row(sql, "SELECT * FROM MOUNT_STORAGE()"));
            assertEquals(row(sql, "SELECT * FROM MOUNT_STORAGE()"),
                    row(sql, "SELECT s.* FROM mounts m, LATERAL MOUNT_STORAGE(m.mount) s"));
            assertEquals(store + "|[\"s3://e/\"]||r", row(sql,
                    "SELECT * FROM SET_MOUNT_STORAGE('default', location_prefixes => '[\"s3://e/\"]', s3_region => 'r')"));
            nokv("mount", "set-storage", MOUNT, "--inline-bytes", "100").expect(0);
            assertEquals("100|r||default", row(sql,
                    "SELECT mount, inline_bytes, s3_region, s3_endpoint, mount FROM SET_MOUNT_STORAGE('default', s3_region => 'r')"));
            assertEquals("4096|r||default", row(sql,
                    "SELECT mount, inline_bytes, s3_region, s3_endpoint, mount FROM SET_MOUNT_STORAGE('default', inline_bytes => 4096)"));
            for (long bytes : new long[]{-1, 4097, 1L << 32}) {
                assertEquals("22023", assertThrows(SQLException.class,
                        () -> row(sql, "SELECT * FROM SET_MOUNT_STORAGE('default', inline_bytes => " + bytes + ")"))
                        .getSQLState());
            }
            for (String prefixes : List.of("s3://e/", "[1]", "{}", "[] []", "[\"relative\"]")) {
                assertEquals("22023", assertThrows(SQLException.class,
                        () -> row(sql,
                                "SELECT * FROM SET_MOUNT_STORAGE('default', location_prefixes => '" + prefixes + "')"))
                        .getSQLState(), prefixes);
            }
            nokv("blobs", "collect").expect(1);
            nokv("blobs", "claim").expect(0);
            Files.setPosixFilePermissions(store, PosixFilePermissions.fromString("rwxr-xr-x"));
            nokv("blobs", "claim").expect(0);
            assertEquals("rwxr-xr-x", PosixFilePermissions.toString(Files.getPosixFilePermissions(store)));
            nokv("blobs", "claim", "--private").expect(0);
            assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(store)));

            long inode = createFile(files, "/d/file", new byte[100]);
            try (StagedContent abandoned = files.stage(0)) {
                abandoned.write(1);
                abandoned.finish();
            }
            assertTrue(nokv("blobs", "check").expect(0).out()
                    .contains("files: 1 (0 without checksums); blobs: 2 (1 released); problems: 0"));
            assertTrue(nokv("blobs", "collect").expect(0).out().matches("(?s).*default +1\n"));
            List<Long> blobSizes = new ArrayList<>();
            files.stores().require().list((_, bytes) -> blobSizes.add(bytes));
            assertEquals(1, blobSizes.size());

            // An export keeps the place of the checksums.
            Content content = content(files, inode);
            for (String name : List.of("export.jsonl", "export.parquet")) {
                String file = directory.resolve(name).toString();
                nokv("export", "--mount", MOUNT, "--path", "/d", file).expect(0);
                nokv("load", file, "--path", "/" + name).expect(0);
                assertEquals(content,
                        content(files, client.stat(MOUNT, EntryPath.of("/" + name + "/file"), 0).entry().inode()));
            }

            client.apply(Change.removeSubtree(MOUNT, EntryPath.of("/d")), null);
            Files.write(store.resolve(BlobStore.name(content.extents().getFirst().blob())), new byte[104]);
            nokv("blobs", "check", "--quick").expect(0);
            String found = nokv("blobs", "check").expect(1).out();
            assertTrue(
                    found.matches("(?s).*damaged +/export.jsonl/file .*damaged +/.trash/\\S+/d/file .*problems: 3\n"),
                    found);
        }
        assertTrue(CapturedRun.of("mount", "storage", MOUNT, "--data", data.toString()).expect(0).out()
                .matches(
                        "(?s).*location_prefix +s3://e/\ns3_region +r\ninline_bytes +4096\nserve_blobs +true\nposix_defaults +true\nprivate_files +true\n"));
        assertTrue(
                CapturedRun.of("mount", "set-storage", MOUNT, "--blob-store", store + "-2", "--data", data.toString())
                        .expect(0).err().contains("files whose bytes are only in " + store + " cannot be read"));
    }

    @Test
    void aSnapshotOfLocationsReturnsItsBytesOrSaysWhyNot() throws Exception {
        Path source = Files.createDirectory(directory.resolve("source"));
        Path changed = Files.writeString(source.resolve("changed"), "old");
        Path deleted = Files.writeString(source.resolve("deleted"), "old");
        Files.setLastModifiedTime(changed, FileTime.from(1_000_000_000_123_456_789L, TimeUnit.NANOSECONDS));
        try (LocalServer server = LocalServer.start(directory.resolve("data"));
                NamespaceClient client = server.connect();
                MountContents files = MountContents.open(client, MOUNT, ContentOptions.DEFAULT)) {
            address = server.grpcAddress();
            nokv("mount", "set-storage", MOUNT, "--location-prefix", source.toUri().toString()).expect(0);
            nokv("import", source.toString(), "--path", "/ds", "--locations").expect(0);
            nokv("snapshot", "create", "/ds", "--label", "v1", "--fixed", "--message", "first").expect(0);
            assertTrue(nokv("snapshot", "check", "/ds", "v1").expect(0).out().contains("locations: 2; problems: 0"));

            // The new mtime is older than the ctime of the entry and of its clone.
            Files.setLastModifiedTime(Files.writeString(changed, "new"), FileTime.fromMillis(1_100_000_000_000L));
            Files.delete(deleted);
            nokv("snapshot", "clone", "/ds", "v1", "/clone").expect(0);
            assertEquals(MissingBytesException.Kind.CHANGED, assertThrows(MissingBytesException.class,
                    () -> files.readAll(client.stat(MOUNT, EntryPath.of("/clone/changed"), 0).entry().inode(), 0))
                    .kind());
            nokv("import", source.toString(), "--path", "/ds").expect(0);
            assertArrayEquals(Files.readAllBytes(changed),
                    files.readAll(client.stat(MOUNT, EntryPath.of("/ds/changed"), 0).entry().inode(), 0));

            nokv("rm", "-r", "/ds").expect(0);
            String report = nokv("snapshot", "check", "/ds", "v1").expect(1).out();
            assertTrue(report.matches("(?s).*changed +changed .*missing +deleted .*problems: 2\n"), report);
            assertTrue(nokv("snapshot", "check", "/clone", "v1").expect(1).err().contains("SNAPSHOT_NOT_FOUND"));
            assertTrue(nokv("snapshot", "list").expect(0).out().matches("(?s).*true +/ds +.* first\n"));
            nokv("snapshot", "create", "/", "--label", "v1").expect(1);
            nokv("snapshot", "create", "/", "--message", "not fixed").expect(2);
            assertTrue(nokv("snapshot", "retire", "/ds", "v1").expect(1).err().contains("force"));
            nokv("snapshot", "retire", "/ds", "v1", "--force").expect(0);
            assertEquals(List.of(), client.snapshots(MOUNT));
        }
    }

    @Test
    void theCheckOfASnapshotFindsAMissingBlobAndAFileWithoutReferences() throws Exception {
        Path store = Files.createDirectory(directory.resolve("blobs"));
        try (LocalServer server = LocalServer.start(directory.resolve("data"), WITHOUT_STORAGE);
                NamespaceClient client = server.connect();
                MountContents files = MountContents.open(client, MOUNT, ContentOptions.DEFAULT)) {
            address = server.grpcAddress();
            nokv("mount", "set-storage", MOUNT, "--blob-store", store.toString()).expect(0);
            BlobId blob = content(files, createFile(files, "/ds/a/blob", new byte[100])).extents().getFirst().blob();
            client.transact(MountContents.replace(MOUNT, createFile(files, "/ds/none", new byte[1]), Content.none(5)),
                    null);
            nokv("snapshot", "create", "/ds", "--label", "v1", "--fixed").expect(0);
            nokv("snapshot", "check", "/ds/a", "v1").expect(0);
            Files.delete(store.resolve(BlobStore.name(blob)));
            String report = nokv("snapshot", "check", "/ds", "v1", "--quick").expect(1).out();
            assertTrue(report.matches("(?s).*missing +a/blob .*missing +none .*problems: 2\n"), report);
        }
    }

    @Test
    void theCheckOfAFixedSnapshotNamesAndFollowsTheLinksThatLeaveIt() throws Exception {
        Path store = directory.resolve("blobs");
        try (LocalServer server = LocalServer.start(directory.resolve("data"));
                NamespaceClient client = server.connect();
                MountContents files = MountContents.open(client, MOUNT, ContentOptions.DEFAULT)) {
            address = server.grpcAddress();
            nokv("mount", "set-storage", MOUNT, "--blob-store", store.toString()).expect(0);
            nokv("blobs", "claim").expect(0);
            long target = createFile(files, "/raw/a", new byte[100]);
            createFile(files, "/train/own", new byte[100]);
            Map.of("/train/a", "../raw/a", "/train/dir", "../raw", "/train/inner", "own", "/raw/loop", ".")
                    .forEach((path, to) -> client.apply(Change.create(MOUNT, EntryPath.of(path),
                            NewInode.symlink(to.getBytes(StandardCharsets.UTF_8))), null));
            nokv("snapshot", "create", "/train", "--label", "v1", "--fixed").expect(0);
            String found = nokv("snapshot", "check", "/train", "v1").expect(0).out();
            assertTrue(found.matches("(?s).*outside +a .*\\.\\./raw/a.*outside +dir .*") && !found.contains("inner"),
                    found);
            Files.delete(store.resolve(BlobStore.name(content(files, target).extents().getFirst().blob())));
            found = nokv("snapshot", "check", "/train", "v1").expect(1).out();
            assertTrue(found.matches("(?s).*missing +a .*missing +dir/a .*problems: 2\n"), found);
        }
    }
}
