package io.nokv.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.ScramVerifier;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users of a server, as clients of PostgreSQL log in: by SCRAM-SHA-256, which never sends the password. */
@Tag(Tier.SYSTEM)
class PostgresLoginTest {
    private static Connection connect(LocalServer server, String user, String password) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://" + server.postgresAddress() + "/default?connectTimeout=0&sslmode=disable", user,
                password);
    }

    private static String refusal(LocalServer server, String user, String password) {
        SQLException refused = assertThrows(SQLException.class, () -> connect(server, user, password).close());
        return refused.getSQLState() + " " + refused.getMessage();
    }

    @Test
    void onlyTheRightPasswordLetsIn(@TempDir Path directory) throws SQLException {
        try (LocalServer server = LocalServer.start(directory.resolve("data"))) {
            try (Connection first = connect(server, "anybody", "")) {
                RunningServer.change(first, "CREATE USER ada SUPERUSER PASSWORD 'l''ace'");
            }
            try (Connection ada = connect(server, "ada", "l'ace");
                    Statement statement = ada.createStatement();
                    ResultSet row = statement.executeQuery("SELECT current_user, count(*) FROM entries")) {
                assertTrue(row.next());
                assertEquals("ada", row.getString(1));
            }
            assertEquals("28P01 FATAL: password authentication failed for user ada", refusal(server, "ada", "lace"));
            assertEquals("28P01 FATAL: password authentication failed for user bob", refusal(server, "bob", "l'ace"));
        }
    }

    @Test
    void passwordsThatSaslPrepChangesOrForbidsWorkWithBothDrivers(@TempDir Path directory) throws SQLException {
        try (LocalServer server = LocalServer.start(directory.resolve("data"))) {
            try (Connection first = connect(server, "anybody", "")) {
                RunningServer.change(first, "CREATE USER root SUPERUSER PASSWORD 'root'");
            }
            String url = "jdbc:nokv://" + server.jdbcAddress() + "/default";
            try (Connection root = connect(server, "root", "root")) {
                RunningServer.change(root, "CREATE USER ada SUPERUSER");
                for (String password : List.of("pass\u00ADword", "love\u2764\uFE0F", "x\u00B2\uD83D\uDE00",
                        "a\u00A0\u00B2")) {
                    RunningServer.change(root, "ALTER USER ada PASSWORD '" + password + "'");
                    connect(server, "ada", password).close();
                    DriverManager.getConnection(url, "ada", password).close();
                }
                // The verifier of "pass\\u00ADword" as releases up to 0.2.0 computed it, with NFKC only.
                String legacy = "SCRAM-SHA-256$4096:AAAAAAAAAAAAAAAAAAAAAA==$"
                        + "OSLpxcCpGyfofgQgm9P7t2QQvt9gLf+76NwvDHWkSY8=:+uHPp7Z2LID5UH/m4s4X206uOy4PNcwVmhVpSE6bodk=";
                RunningServer.change(root, "ALTER USER ada PASSWORD '" + legacy + "'");
                DriverManager.getConnection(url, "ada", "pass\u00ADword").close();
                assertTrue(ScramVerifier.parse(legacy).matches("pass\u00ADword"));
                assertEquals("28P01", assertThrows(SQLException.class,
                        () -> DriverManager.getConnection(url, "ada", "pass\u00ADwort")).getSQLState());
            }
        }
    }
}
