package io.nokv.server.clients;

import static io.nokv.server.clients.ClientServer.columns;
import static io.nokv.server.clients.ClientServer.execute;
import static io.nokv.server.clients.ClientServer.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.Programs;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import io.nokv.testing.Tools;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** PostgreSQL mode as commands, drivers and stock programs see it. */
@Tag(Tier.SYSTEM)
class PostgresModeClientsTest {
    @TempDir
    private Path directory;

    private LocalServer start() {
        return LocalServer.start(directory.resolve("data"));
    }

    private static String url(LocalServer server) {
        return "jdbc:postgresql://" + server.postgresAddress()
                + "/default?user=ada&connectTimeout=0&sslResponseTimeout=600000";
    }

    @Test
    void theApacheDriversFirstRequestOfALevelTakesEffect() throws SQLException {
        try (LocalServer server = start();
                Connection connection = DriverManager.getConnection(
                        "jdbc:avatica:remote:serialization=protobuf;url=http://" + server.jdbcAddress())) {
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            connection.setAutoCommit(false);
            assertEquals(List.of("repeatable read"), rows(connection, "SHOW transaction_isolation"));
            connection.commit();
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            assertEquals(List.of("read committed"), rows(connection, "SHOW transaction_isolation"));
        }
    }

    @Test
    void allDriversAgreeAndKeepMicroseconds() throws SQLException {
        List<Object> times = List.of(OffsetDateTime.parse("1969-12-31T23:59:59.999001Z"),
                LocalDateTime.parse("2026-01-01T01:02:03.000001"), LocalTime.parse("01:02:03.123456"));
        try (LocalServer server = start()) {
            for (String url : List.of(url(server), url(server) + "&prepareThreshold=-1",
                    "jdbc:nokv://" + server.jdbcAddress() + "/default")) {
                try (Connection connection = DriverManager.getConnection(url)) {
                    assertEquals(List.of("1"), rows(connection, "SELECT 1 WHERE 'a' LIKE '\\a'"));
                    assertEquals(Connection.TRANSACTION_READ_COMMITTED, connection.getTransactionIsolation());
                    execute(connection, "CREATE TABLE snapshots (a timestamptz PRIMARY KEY, b timestamp, c time)");
                    assertEquals(List.of("snapshots"), columns(connection.getMetaData().getTables(null,
                            connection.getSchema(), "%", new String[]{"TABLE"}), "TABLE_NAME"));
                    assertEquals(List.of("01:02:03.123456"), rows(connection,
                            "INSERT INTO snapshots VALUES (?, ?, ?) RETURNING c::text", times.toArray()));
                    try (ResultSet row = connection.prepareStatement("SELECT * FROM snapshots").executeQuery()) {
                        assertTrue(row.next());
                        for (int i = 0; i < times.size(); i++) {
                            assertEquals(times.get(i), row.getObject(i + 1, times.get(i).getClass()), url);
                        }
                        assertEquals(List.of("1"),
                                rows(connection, "SELECT 1 FROM snapshots WHERE a = ?", row.getTimestamp(1)));
                    }
                    execute(connection, "DROP TABLE snapshots");
                }
            }
        }
    }

    @Test
    void aDumpOfATableNamedFilesCreatesNoFile() throws SQLException {
        try (LocalServer server = start(); Connection connection = DriverManager.getConnection(url(server))) {
            assertEquals("42P01",
                    assertThrows(SQLException.class, () -> connection.unwrap(PGConnection.class).getCopyAPI()
                            .copyIn("COPY public.files (path) FROM STDIN", new StringReader("/a\n"))).getSQLState());
        }
    }

    @Test
    void typeOrmFindsNoChangeInItsSecondRun() throws InterruptedException {
        Tools.require("TypeORM (it needs npm)", Files.exists(Programs.installed("typeorm/installed")));
        try (LocalServer server = start()) {
            assertEquals(new Programs.Ended(0, "ok\n"),
                    Programs.run(Map.of("NODE_PATH", Programs.installed("typeorm/node_modules").toString()), "node",
                            "--no-deprecation",
                            "testing/integration/src/test/resources/io/nokv/server/clients/with_typeorm.js",
                            "postgres://ada@" + server.postgresAddress() + "/default"));
        }
    }

    @Test
    void alembicFindsNoChangeAndCopyKeepsMicroseconds() throws InterruptedException {
        Tools.require("the conda-forge environment programs (it needs micromamba)",
                Files.exists(Programs.installed("programs/installed")));
        try (LocalServer server = start()) {
            assertEquals(new Programs.Ended(0, "generate ok\ncopy ok\nevolve ok\ndowngrade ok\nprotect_files ok\n"),
                    Programs.run(Map.of(), Programs.installed("programs/bin/python").toString(),
                            "testing/integration/src/test/resources/io/nokv/server/clients/tables_with_alembic.py",
                            "postgresql+psycopg://ada@" + server.postgresAddress() + "/default", directory.toString()));
        }
    }
}
