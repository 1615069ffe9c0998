package io.nokv.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From nothing to a server with users, as a person types it. */
@Tag(Tier.SYSTEM)
class UserCommandTest {
    @TempDir
    private Path directory;

    private String file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text).toString();
    }

    @Test
    void usersAreMadeInADirectoryAndUsedAtItsServer() throws IOException {
        String data = directory.resolve("data").toString();
        CapturedRun first = CapturedRun.withInput("x\n", "user", "create", "ada", "--data", data).expect(1);
        assertTrue(first.err().contains("the first user must be an administrator"), first.err());
        CapturedRun.withInput("root's\n", "user", "create", "root", "--superuser", "--data", data).expect(0);
        CapturedRun.withInput("\n", "user", "create", "ada", "--data", data).expect(2);
        CapturedRun.withInput("ada's\n", "user", "create", "ada", "--data", data).expect(0);
        CapturedRun.of("user", "grant", "ada", "--read-only", "--data", data).expect(0);

        String rootFile = file("root", "root's\n");
        String adaFile = file("ada", "ada's");
        try (LocalServer server = LocalServer.start(directory.resolve("data"))) {
            String url = "jdbc:nokv://" + server.jdbcAddress() + "/default?user=";
            String root = url + "root&passwordFile=" + rootFile;
            assertEquals("\"ada\"", CapturedRun.of("sql", url + "ada&passwordFile=" + adaFile, "--format", "csv", "-e",
                    "SELECT CURRENT_USER").expect(0).out().lines().skip(1).findFirst().orElse(""));
            CapturedRun.withInput("new\n", "user", "password", "ada", "--url", root).expect(0);
            CapturedRun.of("sql", url + "ada&passwordFile=" + adaFile, "-e", "SELECT 1").expect(3);

            String grpc = server.grpcAddress();
            CapturedRun.of("mount", "register", "other", "--addr", grpc).expect(1);
            CapturedRun.of("mount", "register", "other", "--addr", grpc, "--user", "ada", "--password-file",
                    file("new", "new\n")).expect(1);
            CapturedRun.of("mount", "register", "other", "--addr", grpc, "--user", "root", "--password-file", rootFile)
                    .expect(0);
            CapturedRun.of("stats", "--http", server.httpAddress(), "--names").expect(1);
            CapturedRun.of("stats", "--http", server.httpAddress(), "--names", "--user", "root", "--password-file",
                    rootFile).expect(0);

            CapturedRun.of("user", "grant", "ada", "--mount", "other", "--url", root).expect(0);
            CapturedRun.of("user", "revoke", "ada", "--url", root).expect(0);
            CapturedRun.of("user", "create", "readers", "--no-login", "--url", root).expect(0);
            CapturedRun.of("user", "grant", "readers", "--read-only", "--url", root).expect(0);
            CapturedRun.of("user", "grant", "ada", "--role", "readers", "--read-only", "--url", root).expect(2);
            CapturedRun.of("user", "grant", "ada", "--role", "readers", "--url", root).expect(0);
            String format = "{\"user_name\":\"%s\",\"superuser\":\"%s\",\"mount\":%s,\"path\":null,\"privilege\":%s,"
                    + "\"login\":\"%s\",\"role\":%s}";
            assertEquals("[" + format.formatted("ada", "NO", "\"default\"", "\"SELECT\"", "YES", "\"readers\"") + ","
                    + format.formatted("ada", "NO", "\"other\"", "\"ALL\"", "YES", null) + ","
                    + format.formatted("readers", "NO", "\"default\"", "\"SELECT\"", "NO", null) + ","
                    + format.formatted("root", "YES", null, null, "YES", null) + "]\n",
                    CapturedRun.of("user", "list", "--json", "--url", root).expect(0).out());
            CapturedRun.of("user", "revoke", "ada", "--role", "readers", "--url", root).expect(0);
            CapturedRun.of("user", "drop", "ada", "--url", root).expect(0);
        }
        CapturedRun.of("fsck", "--data", data).expect(0);
        for (Path file : Files.walk(directory.resolve("data")).filter(Files::isRegularFile).toList()) {
            assertFalse(new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1)
                    .contains("root's"), "a password in " + file);
        }
    }

    @Test
    void theFirstAdministratorComesFromAFile() throws IOException {
        NokvConfig config = LocalServer.config()
                .withAdminPasswordFile(file("admin", "secret\n"));
        for (int start = 0; start < 2; start++) {
            try (LocalServer server = LocalServer.start(directory.resolve("data"), config)) {
                CapturedRun.of("mount", "list", "--addr", server.grpcAddress()).expect(1);
                CapturedRun.of("mount", "list", "--addr", server.grpcAddress(), "--user", "admin", "--password-file",
                        directory.resolve("admin").toString()).expect(0);
            }
        }
    }

    @Test
    void theListShowsTheInodeOfADeletedDirectory() {
        Path data = directory.resolve("data");
        long inode;
        try (Database database = Database.open(data, DatabaseOptions.defaults())) {
            var namespace = database.namespace();
            namespace.registerMount("m");
            inode = namespace
                    .apply(new Mutation.Create("m", Namespace.ROOT_INODE, FileName.of("d"), NewInode.directory(0755)),
                            null)
                    .entry().inode();
            namespace.users().create("root", null, true);
            namespace.users().create("ada", null, false);
            namespace.users().grant("ada", "m", inode, Privilege.READ);
            namespace.apply(new Mutation.RemoveDir("m", Namespace.ROOT_INODE, FileName.of("d")), null);
        }
        String list = CapturedRun.of("user", "list", "--json", "--data", data.toString()).expect(0).out();
        assertTrue(list.contains("\"mount\":\"m\",\"path\":\"" + inode + "\""), list);
    }

    @Test
    void theCommandPrintsEveryNoticeOfTheServer() throws IOException {
        String password = file("admin", "secret");
        try (LocalServer server = LocalServer.start(directory.resolve("data"),
                LocalServer.config().withAdminPasswordFile(password))) {
            String url = "jdbc:nokv://" + server.jdbcAddress() + "/default?user=admin&passwordFile=" + password;
            CapturedRun.of("sql", url, "-e", """
                    CREATE USER ada; INSERT INTO files (path) VALUES ('/ds/a'); GRANT ALL ON DIRECTORY '/ds' TO ada;
                    SELECT * FROM SNAPSHOT_SUBTREE('/ds'); UPDATE files SET path = '/old' WHERE path = '/ds';
                    INSERT INTO files (path) VALUES ('/ds/b'); INSERT INTO nokv.mounts (mount) VALUES ('ml')""")
                    .expect(0);
            String err = CapturedRun.of("user", "revoke", "ada", "--path", "/ds", "--url", url).expect(0).err();
            assertTrue(err.contains("nothing was revoked") && err.contains("keeps a grant on /old"), err);
            err = CapturedRun.of("user", "grant", "ada", "--url", url.replace("/default?", "/ml?")).expect(2).err();
            assertTrue(err.contains("--mount ml"), err);
            String whole = "SELECT 'grants=' || count(*) FROM USERS() WHERE mount IS NOT NULL AND directory IS NULL";
            assertTrue(CapturedRun.of("sql", url, "-e", whole).expect(0).out().contains("grants=0"));
        }
    }
}
