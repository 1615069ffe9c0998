package io.nokv.server.clients;

import static io.nokv.server.clients.Protocol.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** UUIDs, special times and notices on a server with the default configuration, through both drivers. */
@Tag(Tier.SYSTEM)
final class EverydayValuesTest {
    private static LocalServer server;

    @BeforeAll
    static void start(@TempDir Path directory) {
        server = LocalServer.start(directory);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    /** @param client "nokv", or the format in which pgJDBC receives values: "text" or "binary" */
    private static Connection connect(String client) throws SQLException {
        return DriverManager.getConnection(client.equals("nokv")
                ? "jdbc:nokv://" + server.jdbcAddress()
                : "jdbc:postgresql://" + server.postgresAddress() + "/default?user=me&connectTimeout=0"
                        + "&sslResponseTimeout=600000&"
                        + (client.equals("binary") ? "prepareThreshold=-1" : "binaryTransfer=false"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"nokv", "text", "binary"})
    void aUuidIsBoundStoredAndRead(String client) throws SQLException {
        UUID id = UUID.fromString("a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11");
        try (Connection connection = connect(client)) {
            assertNull(run(connection, "CREATE TEMP TABLE u (id uuid PRIMARY KEY)"));
            try (PreparedStatement insert = connection.prepareStatement("INSERT INTO u VALUES (?)");
                    PreparedStatement select = connection
                            .prepareStatement("SELECT id, NULL::uuid FROM u WHERE id = ? AND id = ANY (?)")) {
                insert.setObject(1, id);
                insert.executeUpdate();
                select.setObject(1, id);
                select.setArray(2, connection.createArrayOf("uuid", new UUID[]{new UUID(1, 2), id}));
                ResultSet row = select.executeQuery();
                assertTrue(row.next());
                assertEquals(id, row.getObject(1));
                assertEquals(id, row.getObject(1, UUID.class));
                assertEquals(id.toString(), row.getString(1));
                assertNull(row.getObject(2));
                assertEquals(UUID.class.getName(), row.getMetaData().getColumnClassName(1));
            }
            assertEquals("22P02", run(connection, "SELECT 'a0eebc99'::uuid"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"nokv", "text", "binary"})
    void specialTimesAreBoundAndRead(String client) throws SQLException {
        try (Connection connection = connect(client);
                PreparedStatement select = connection.prepareStatement("SELECT CAST(? AS timestamptz),"
                        + " '-infinity'::date, current_date - CAST(? AS date)")) {
            select.setString(1, "infinity");
            select.setString(2, "yesterday");
            ResultSet row = select.executeQuery();
            assertTrue(row.next());
            assertEquals("infinity", row.getString(1));
            assertEquals("-infinity", row.getString(2));
            // Midnight may pass between the binding and the execution.
            assertTrue(row.getInt(3) == 1 || row.getInt(3) == 2);
            if (!client.equals("nokv")) {
                assertEquals(OffsetDateTime.MAX, row.getObject(1, OffsetDateTime.class));
                assertEquals(LocalDate.MIN, row.getObject(2, LocalDate.class));
            }
        }
    }

    @Test
    void anAverageSizeIsPrintedWithItsScale() throws SQLException {
        try (Connection connection = connect("nokv")) {
            String query = "SELECT pg_size_pretty(avg(size)) FROM (VALUES (1), (%d)) v(size)";
            assertEquals("1.5000000000000000 bytes", run(connection, query.formatted(2)));
            assertEquals("49 kB", run(connection, query.formatted(100_000)));
        }
    }
}
