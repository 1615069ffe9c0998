package io.nokv.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.config.AvaticaSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.standalone.StandaloneServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The listener of the stock Avatica server with Basic authentication, and the stock driver as its client. */
@Tag(Tier.SYSTEM)
class AvaticaBasicLoginTest {
    @TempDir
    private static Path directory;
    private static StandaloneServer server;

    @BeforeAll
    static void start() throws IOException, SQLException {
        Path passwords = Files.writeString(directory.resolve("passwords"), """
                root: secret,nokv
                ada: secret,nokv
                readers: secret,nokv
                stranger: secret,nokv
                bob: secret,other
                """);
        Path data = directory.resolve("data");
        try (Database database = Database.open(data, DatabaseOptions.of(NokvConfig.defaults()))) {
            database.namespace().users().create("root", null, true);
        }
        server = StandaloneServer.start(data, NokvConfig.defaults().withPorts(null, 0, 0, 0).withPostgresPort(0)
                .withAvatica(new AvaticaSection(0, "basic", passwords.toString())));
        try (Connection root = connect("root", "secret")) {
            for (String sql : List.of("INSERT INTO files (path) VALUES ('/shared/a'), ('/private/b')",
                    "CREATE USER ada", "CREATE USER bob", "CREATE ROLE readers",
                    "GRANT SELECT ON DIRECTORY '/shared' TO ada")) {
                RunningServer.change(root, sql);
            }
        }
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String url() {
        return "jdbc:avatica:remote:url=http://" + server.avaticaAddress() + ";serialization=protobuf";
    }

    private static String url(String user, String password) {
        return url() + ";authentication=BASIC;avatica_user=" + user + ";avatica_password=" + password;
    }

    private static Connection connect(String user, String password) throws SQLException {
        return DriverManager.getConnection(url(user, password));
    }

    private static List<String> column(Connection connection, String sql) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Statement statement = connection.createStatement(); ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }

    @Test
    void theAuthenticatedUsersPrivilegesApply() throws SQLException {
        String files = "SELECT path FROM files WHERE type = 'FILE' ORDER BY path";
        try (Connection root = connect("root", "secret");
                Connection ada = DriverManager.getConnection(url("ada", "secret"), "root", "")) {
            assertEquals(List.of("/private/b", "/shared/a"), column(root, files));
            assertEquals(List.of("/shared/a"), column(ada, files));
            assertEquals(List.of("ada"), column(ada, "SELECT current_user"));
            assertEquals("42501", assertThrows(SQLException.class,
                    () -> RunningServer.change(ada, "DELETE FROM files WHERE path = '/shared/a'")).getSQLState());
            RunningServer.change(root, "GRANT SELECT ON DIRECTORY '/private' TO ada");
            assertEquals(List.of("/private/b", "/shared/a"), column(ada, files));
        }
    }

    @Test
    void aClientNeedsItsPasswordTheRoleAndAUserInNokv() {
        Map.of(url(), 401, url("ada", "wrong"), 401, url("bob", "secret"), 403, url("stranger", "secret"), 403,
                url("readers", "secret"), 403).forEach((url, status) -> {
                    Exception failure = assertThrows(Exception.class, () -> DriverManager.getConnection(url).close(),
                            url);
                    assertTrue(failure.toString().contains("HTTP/" + status), url + ": " + failure);
                });
    }
}
