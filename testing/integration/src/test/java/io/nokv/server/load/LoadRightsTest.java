package io.nokv.server.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.CapturedRun;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/** Checks that {@code nokv load}, {@code nokv import} and COPY have the rights of their user. */
@Tag(Tier.SYSTEM)
class LoadRightsTest {
    @TempDir
    private Path directory;

    private CapturedRun loadAsAda(LocalServer server, String list, String... options) throws IOException {
        Path password = Files.writeString(directory.resolve("password"), "secret");
        return CapturedRun.withInput(list,
                Stream.concat(Stream.of("load", "-", "--addr", server.grpcAddress(), "--user",
                        "ada", "--password-file", password.toString()), Stream.of(options)).toArray(String[]::new));
    }

    private CapturedRun importAsBob(LocalServer server, String... options) throws IOException {
        Path password = Files.writeString(directory.resolve("password"), "secret");
        Path source = Files.createDirectories(directory.resolve("source"));
        Files.writeString(source.resolve("imported"), "");
        return CapturedRun.of(Stream.concat(Stream.of("import", source.toString(), "--addr", server.grpcAddress(),
                "--user", "bob", "--password-file", password.toString()), Stream.of(options)).toArray(String[]::new));
    }

    private static String value(Statement statement, String query) throws SQLException {
        try (ResultSet rows = statement.executeQuery(query)) {
            rows.next();
            return rows.getString(1);
        }
    }

    @Test
    void aUserWithAGrantAndAUidWritesOnlyBelowTheGrant() throws Exception {
        try (LocalServer server = LocalServer.start(directory.resolve("data"));
                Connection first = DriverManager
                        .getConnection("jdbc:postgresql://" + server.postgresAddress() + "/default");
                Statement setup = first.createStatement()) {
            CopyManager copies = first.unwrap(PGConnection.class).getCopyAPI();
            copies.copyIn("COPY files FROM STDIN", new StringReader("path,uid\n/home/ada/,1000\n/other/,1000\n"));
            Path parquet = directory.resolve("list.parquet");
            CapturedRun.of("sql", "jdbc:nokv://" + server.jdbcAddress() + "/default", "-o", parquet.toString(), "-e",
                    "SELECT 'p' AS path, INODE_OF('/other') AS parent, 'q' AS name").expect(0);
            copies.copyIn("COPY files FROM STDIN (FORMAT parquet, PATH '/other')", Files.newInputStream(parquet));
            copies.copyIn("COPY entries (name, parent) FROM STDIN (FORMAT parquet)", Files.newInputStream(parquet));
            setup.execute("CREATE USER root PASSWORD 'secret' SUPERUSER");

            String url = "jdbc:postgresql://" + server.postgresAddress() + "/default";
            try (Connection root = DriverManager.getConnection(url, "root", "secret");
                    Statement admin = root.createStatement()) {
                admin.execute("CREATE USER ada PASSWORD 'secret'");
                admin.execute("ALTER USER ada UID 1000 GID 100");
                admin.execute("GRANT ALL ON DIRECTORY '/home/ada' TO ada");

                loadAsAda(server, "old/deep/f\nkept\n", "--path", "/home/ada/set").expect(0);
                loadAsAda(server, "kept\n", "--path", "/home/ada/set", "--sync", "--delete").expect(0);
                loadAsAda(server, "f\n", "--path", "/other/set").expect(1);
                loadAsAda(server, "f\n", "--sync", "--delete").expect(1);
                try (Connection ada = DriverManager.getConnection(url, "ada", "secret")) {
                    CopyManager own = ada.unwrap(PGConnection.class).getCopyAPI();
                    assertEquals(1, own.copyIn("COPY files FROM STDIN", new StringReader("/home/ada/d/copied\n")));
                    SQLException denied = assertThrows(SQLException.class,
                            () -> own.copyIn("COPY files FROM STDIN", new StringReader("/home/ada/lost\n/other/f\n")));
                    assertTrue(denied.getMessage().contains("line 2"), denied.getMessage());
                    byte[] bytes = Files.readAllBytes(parquet);
                    assertEquals("42501", assertThrows(SQLException.class,
                            () -> own.copyIn("COPY files FROM STDIN (FORMAT auto, PATH '/home/ada')",
                                    new ByteArrayInputStream(bytes)))
                            .getSQLState());
                }
                assertEquals("/home/ada/d/copied 1000,/home/ada/set/kept 1000,/other/p 0,/other/q 1000", value(admin,
                        "SELECT string_agg(path || ' ' || uid, ',' ORDER BY path) FROM SUBTREE('/') WHERE type = 'FILE'"));

                admin.execute("CREATE USER bob PASSWORD 'secret'");
                admin.execute("GRANT ALL ON DIRECTORY '/other' TO bob");
                importAsBob(server, "--path", "/other/tree", "--delete").expect(0);
                importAsBob(server, "--path", "/home/tree").expect(1);
                importAsBob(server, "--mount", "new", "--path", "/").expect(1);
                assertEquals("/other/tree/imported",
                        value(admin, "SELECT string_agg(path, ',') FROM SUBTREE('/') WHERE name = 'imported'"));
            }
        }
    }

    @Test
    void anExportWithoutTheBytesOfAnUnreadableFileFails() throws Exception {
        String password = Files.writeString(directory.resolve("password"), "secret").toString();
        try (LocalServer server = LocalServer.start(directory.resolve("data"),
                LocalServer.config().withAdminPasswordFile(password));
                Connection root = DriverManager
                        .getConnection("jdbc:postgresql://" + server.postgresAddress() + "/default", "admin", "secret");
                Statement admin = root.createStatement()) {
            admin.execute("CREATE USER ada PASSWORD 'secret' UID 1000 GID 100");
            admin.execute("GRANT SELECT ON DIRECTORY '/' TO ada");
            admin.execute("INSERT INTO files (path, size, mode) VALUES ('/open', 1, 420), ('/private', 0, 384)");
            String[] export = {"export", "-", "--addr", server.grpcAddress(), "--user", "ada", "--password-file",
                    password};
            String err = CapturedRun.of(export).expect(0).err();
            assertTrue(err.contains("may not read: 1, such as default:/private"), err);
            admin.execute("UPDATE files SET size = 1 WHERE path = '/private'");
            assertTrue(CapturedRun.of(export).expect(1).out().contains("/open"));
        }
    }
}
