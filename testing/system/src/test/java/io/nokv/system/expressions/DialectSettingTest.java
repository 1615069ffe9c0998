package io.nokv.system.expressions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Period;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every way in which a client can name a dialect accepts only postgresql. */
@Tag(Tier.SYSTEM)
final class DialectSettingTest {
    private static final String QUERY = "SELECT INTERVAL '36 hours'";
    private static final String AS_POSTGRES = "36:00:00";

    private static LocalServer server;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        server = LocalServer.start(directory);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String value(WireClient client, String sql) throws IOException {
        return client.run(sql, false).rows().getFirst().getFirst();
    }

    @Test
    void setAndTheStartupMessageAcceptOnlyPostgresql() throws IOException {
        int port = RandomExpressionsTest.port(server.postgresAddress());
        try (WireClient client = new WireClient(port,
                Map.of("user", "test", "options", "-c nokv.dialect=postgresql"))) {
            assertEquals(AS_POSTGRES, value(client, QUERY));
            client.run("SET nokv.dialect = postgresql", false);
            assertEquals("postgresql", value(client, "SHOW nokv.dialect"));
            client.send("SET nokv.dialect = nokv", List.of(), false);
            assertEquals("22023", client.receive().state());
        }
    }

    @Test
    void bothJdbcDriversAcceptOnlyPostgresql() throws SQLException {
        String ours = "jdbc:nokv://" + server.jdbcAddress();
        String stock = "jdbc:avatica:remote:url=http://" + server.jdbcAddress() + ";serialization=protobuf";
        for (String url : List.of(ours, stock)) {
            assertEquals(AS_POSTGRES, overJdbc(url, null));
            assertEquals(AS_POSTGRES, overJdbc(url, "postgresql"));
            Exception rejected = assertThrows(Exception.class, () -> overJdbc(url, "nokv"));
            assertTrue(rejected.getMessage().contains("dialect"), rejected::getMessage);
        }
    }

    @Test
    void ourDriverConvertsIntervalsToJavaTime() throws SQLException {
        Duration duration = Duration.ofMillis(-129_600_500);
        Period period = Period.of(1, 2, -3);
        try (Connection connection = DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress());
                PreparedStatement statement = connection.prepareStatement("SELECT ?::interval, ?::interval")) {
            statement.setObject(1, duration);
            statement.setObject(2, period);
            try (ResultSet rows = statement.executeQuery()) {
                rows.next();
                assertEquals(duration, rows.getObject(1, Duration.class));
                assertEquals(period, rows.getObject(2, Period.class));
                assertEquals("22005",
                        assertThrows(SQLException.class, () -> rows.getObject(2, Duration.class)).getSQLState());
            }
        }
    }

    private static String overJdbc(String url, String dialect) throws SQLException {
        Properties properties = new Properties();
        if (dialect != null) {
            properties.setProperty("dialect", dialect);
        }
        try (Connection connection = DriverManager.getConnection(url, properties);
                PreparedStatement statement = connection.prepareStatement(QUERY);
                ResultSet rows = statement.executeQuery()) {
            rows.next();
            return rows.getString(1);
        }
    }
}
