package io.nokv.server.versioning;

import static io.nokv.server.versioning.Folders.blobs;
import static io.nokv.server.versioning.Folders.large;
import static io.nokv.server.versioning.Folders.read;
import static io.nokv.server.versioning.Folders.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.content.s3.S3Clients;
import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.server.Programs;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.UserShell;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Minio;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;

/** {@code nokv push} and {@code nokv pull} with a local database, a server and a bucket. */
@Tag(Tier.SYSTEM)
class FolderCommandsTest {
    @TempDir
    private Path top;
    private String where = "--data ~/data";

    private CapturedRun run(String line) {
        return UserShell.at(top).run((line + " " + where).replace("~", top.toString()).split(" "));
    }

    private static void assertHas(String expected, String text) {
        assertTrue(text.replaceAll("\\s+", " ").contains(expected), text);
    }

    /** Pushes images, changes, adds and deletes one, and pulls both versions. */
    private void pushTwoVersions(int count) throws IOException {
        Path images = top.resolve("images");
        for (int i = 0; i < count; i++) {
            write(images, "d/" + i, large(i));
        }
        Map<String, String> first = read(images);
        run("push ~/images /sets/images --label v1").expect(0);
        write(images, "d/0", large("changed"));
        write(images, "new", large("new"));
        Files.delete(images.resolve("d/1"));
        assertHas("CHANGED d/0 REMOVED d/1 CREATED new would push",
                run("push ~/images /sets/images --dry-run").expect(0).out());
        assertHas("\"created\":1,\"changed\":1,\"removed\":1,\"transferred_files\":2",
                run("push ~/images /sets/images/ --label v2 -m why --json").expect(0).out());
        assertEquals(4, run("snapshot compare /sets/images --from v1").expect(0).out().lines().count());
        run("pull /sets/images ~/copy --dry-run").expect(0);
        assertFalse(Files.exists(top.resolve("copy")));
        run("pull /sets/images ~/copy").expect(0);
        assertEquals(read(images), read(top.resolve("copy")));
        assertHas("10000 bytes transferred", run("pull /sets/images@v1 ~/images").expect(0).out());
        assertEquals(first, read(images));
        assertHas("has not pulled: d/0, d/1, new;", run("push ~/images /sets/images --label v3").expect(1).err());
        assertEquals(1, run("draft list").expect(0).out().lines().count());
    }

    @Test
    void aLocalDatabaseStoresOnlyWhatChanged() throws IOException {
        pushTwoVersions(200);
        assertEquals(202, blobs(top.resolve("data-blobs")).size());
        run("fsck").expect(0);
        run("push ~/images /sets/images").expect(2);
        run("push ~/images / --label v").expect(2);
        assertHas("no such file", run("push ~/typo /sets/images --label v").expect(1).err());
    }

    @Test
    void versionsOfImportedFilesWarnThatTheyKeepNoBytes() throws IOException {
        write(top, "a/d/f", "1");
        run("import ~/a --path /ds --locations").expect(0);
        assertHas("does not keep the bytes", run("snapshot create /ds --label v1 --fixed").expect(0).err());
        assertHas("does not keep the bytes", run("snapshot rollback /ds/d/f v1").expect(0).err());
        run("push ~/a /ds --label v2 --force").expect(0);
        assertEquals("", run("snapshot create /ds --label v3 --fixed").expect(0).err());
    }

    private int shell(String command) throws InterruptedException {
        return Programs.run(Map.of(), "sh", "-ec", "cd " + top + "; " + command).code();
    }

    /** Returns a command that sets an ACL whose mask has more rights than the group. */
    private static String setAcl(String path, int mode) {
        return "python3 -c \"import os; os.setxattr('" + path + "', 'system.posix_acl_access', bytes.fromhex('"
                + HexFormat.of().formatHex(PosixAcl.ofMask(mode).encode()) + "'))\"";
    }

    private void assertPrivate(String... paths) throws IOException {
        for (String path : paths) {
            assertEquals("------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(top.resolve(path))).substring(3), path);
        }
    }

    @Test
    void anAclMaskDoesNotBecomeTheRightsOfTheGroup() throws Exception {
        for (String path : List.of("a/d/f", "a/stored", "a/replaced")) {
            write(top, path, "1");
        }
        assumeTrue(shell("chmod 700 a; " + setAcl("a/d", 0750)) == 0, "cannot set an ACL");
        assertHas("despite their private mode: d;", run("push ~/a /ds --label v1").expect(1).err());
        try (Database database = Database.open(top.resolve("data"), DatabaseOptions.of(LocalServer.config()))) {
            database.namespace().contents().setOption("default", MountOption.PRIVATE_FILES, false);
        }
        run("push ~/a /ds --label v1").expect(0);
        try (Database database = Database.open(top.resolve("data"), DatabaseOptions.of(LocalServer.config()))) {
            database.namespace()
                    .apply(Change.of(new Mutation.SetXattr("default", 0, PosixAcl.ACCESS,
                            PosixAcl.ofMask(0640).encode(), Mutation.XattrMode.ANY)).at(EntryPath.of("/ds/stored")),
                            null);
        }
        run("pull /ds ~/b").expect(0);
        assertPrivate("b/d", "b/stored", "b");
        assertEquals(0, shell("echo 2 > a/replaced; " + setAcl("b/replaced", 0640)));
        run("push ~/a /ds --label v2").expect(0);
        run("pull /ds ~/b").expect(0);
        assertPrivate("b/replaced");
    }

    @Test
    void aPulledFileGetsTheDefaultAclOfItsOwnDirectory() throws Exception {
        write(top, "a/d/f", "1");
        assumeTrue(shell("mkdir -p b/d; " + setAcl("b/d", 0700).replace("access", "default")) == 0,
                "cannot set an ACL");
        run("push ~/a /ds --label v1").expect(0);
        run("pull /ds ~/b").expect(0);
        assertPrivate("b/d/f");
    }

    @Test
    void anUnmountedFileSystemIsNotTakenForAnEmptyDirectory() throws Exception {
        assumeTrue(shell("mkdir -p a/sub; mount -t tmpfs tmpfs a/sub") == 0, "this user may not mount");
        try {
            write(top, "a/sub/x", "1");
            run("push ~/a /ds --label v1").expect(0);
            run("push ~/a/sub /sub --label s1 --state ~/state").expect(0);
        } finally {
            assertEquals(0, shell("umount a/sub"));
        }
        assertHas("no longer mounted", run("push ~/a /ds --label v2").expect(1).err());
        assertHas("no longer mounted", run("pull /sub ~/a/sub --state ~/state").expect(1).err());
        assertHas("no longer mounted", run("pull /ds ~/a").expect(1).err());
        assertHas("1 removed", run("push ~/a /ds --label v2 --force").expect(0).out());
    }

    @Test
    void theDatabaseCanBeInTheFolder() throws IOException {
        write(top, "f", large("f"));
        assertHas("so the push needs --accept", run("push ~ /ds --dry-run").expect(0).err());
        CapturedRun push = run("push ~ /ds --label v1 --accept").expect(0);
        assertHas("skipping " + top.resolve("data-blobs"), push.err());
        assertHas(": 1 created", push.out());
        assertHas("0 removed", run("pull /ds ~ --force").expect(0).out());
        assertHas("its own data", run("pull /ds ~/data-blobs --force").expect(1).err());
        assertEquals(1, blobs(top.resolve("data-blobs")).size());
        run("chmod 644 /ds/f").expect(0);
        write(top, "f", "secret");
        Files.setPosixFilePermissions(top.resolve("f"), PosixFilePermissions.fromString("rw-------"));
        assertHas("keep their stored mode", run("push ~ /ds --dry-run").expect(0).err());
    }

    @Test
    void aPullFromARestoredDatabaseKeepsTheNewerFiles() throws IOException {
        write(top, "a/old", "1");
        run("push ~/a /ds --label v1").expect(0);
        run("backup ~/backup").expect(0);
        write(top, "a/new", "2");
        run("push ~/a /ds --label v2").expect(0);
        where = "--data ~/restored";
        run("restore ~/backup").expect(0);
        assertHas("restored from a backup", run("pull /ds@v1 ~/a").expect(0).err());
        assertEquals(Set.of("old", "new"), read(top.resolve("a")).keySet());
    }

    @Test
    void aUserNeedsOnlyTheDatasetAndStagesNothingElsewhere() throws Exception {
        write(top, "a/f", large(1));
        write(top, "password", "a long secret");
        run("push ~/a /sets/ds --label v1").expect(0);
        try (Connection connection = DriverManager.getConnection("jdbc:nokv:file:" + top.resolve("data"));
                Statement sql = connection.createStatement()) {
            sql.execute("INSERT INTO files (path) VALUES ('/home/f'), ('/shared/f')");
            sql.execute("CREATE USER boss SUPERUSER PASSWORD 'a long secret'");
            sql.execute("CREATE USER ann PASSWORD 'a long secret'");
            sql.execute("GRANT ALL ON DIRECTORY '/sets/ds' TO ann");
            sql.execute("GRANT ALL ON DIRECTORY '/home' TO ann");
            sql.execute("GRANT SELECT ON DIRECTORY '/shared' TO ann");
        }
        try (LocalServer server = LocalServer.start(top.resolve("data"))) {
            where = "--addr " + server.grpcAddress() + " --user ann --password-file ~/password";
            write(top, "a/f", large(2));
            run("push ~/a /sets/ds --label v2").expect(0);
            write(top, "a/f", large(3));
            run("push ~/a /sets/ds --label v3").expect(0);
            assertEquals(1, server.database().namespace().readDir("default", EntryPath.of("/home"), null, 10,
                    FolderTarget.read(top.resolve("a")).version()).items().size());
            assertHas("read-only access", run("push ~/a /shared --label v2 --force").expect(1).err());
            run("pull /sets/ds@v3 ~/b").expect(0);
            assertEquals(read(top.resolve("a")), read(top.resolve("b")));
        }
    }

    @Test
    void aBucketIsTheSourceAndTheBlobStore() throws IOException {
        write(top, "keys", "[default]\naws_access_key_id=" + Minio.ACCESS_KEY + "\naws_secret_access_key="
                + Minio.SECRET_KEY + "\n");
        try (Minio minio = Minio.start(Files.createDirectory(top.resolve("minio")));
                LocalServer server = LocalServer.start(top.resolve("data"), LocalServer.configWithoutBlobStores());
                S3Clients s3 = S3Clients.open(S3Settings.DEFAULT.withKeys(Minio.ACCESS_KEY, Minio.SECRET_KEY)
                        .withEndpoint(minio.endpoint()).withRegion(Minio.REGION))) {
            s3.client().createBucket(bucket -> bucket.bucket("all"));
            BiConsumer<String, String> put = (key, text) -> s3.client()
                    .putObject(object -> object.bucket("all").key(key), RequestBody.fromString(text));
            Map.of("raw/d/a b", large("a"), "raw/c", "c", "raw/empty", "", "rawer", "no").forEach(put);
            where = "--addr " + server.grpcAddress() + " --credentials-file ~/keys --region " + Minio.REGION
                    + " --endpoint " + minio.endpoint();
            String push = "push s3://all/raw /ds --state ~/state --label ";
            assertHas("no blob store", run(push + "v1").expect(1).err());
            server.database().namespace().contents().setStorage("default", MountStorage.NONE
                    .withBlobStore("s3://all/blobs").withS3(minio.endpoint().toString(), Minio.REGION));
            run(push + "v1").expect(0);
            put.accept("raw/c", "C");
            assertHas("1 changed, 0 removed; 1 bytes", run(push + "v2").expect(0).out());
            run("pull /ds@v1 ~/copy").expect(0);
            assertEquals(Map.of("d/a b", "a+5000", "c", "c", "empty", ""), read(top.resolve("copy")));
            Map.of("raw/.nokvignore", "*.key\ntmp/", "raw/d/.nokvignore", "!public.key", "raw/d/public.key", "p",
                    "raw/d/secret.key", "s", "raw/tmp/x", "x").forEach(put);
            assertHas("3 created, 0 changed, 0 removed", run(push + "v3").expect(0).out());
        }
    }
}
