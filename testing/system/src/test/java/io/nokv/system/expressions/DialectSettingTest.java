package io.nokv.system.expressions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.server.config.ConfigException;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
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

/** Every way to choose a dialect, on a server whose default is postgresql. */
@Tag(Tier.SYSTEM)
final class DialectSettingTest {
    private static final String QUERY = "SELECT INTERVAL '36 hours'";
    private static final String AS_POSTGRES = "36:00:00";
    private static final String AS_NOKV = "129600000";

    private static LocalServer server;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        server = LocalServer.start(directory.resolve("data"),
                config(directory, "postgresql").withPorts(null, 0, 0, 0).withPostgresPort(0));
    }

    private static NokvConfig config(Path directory, String dialect) throws IOException {
        return ConfigFile.find(
                Files.writeString(directory.resolve("nokv.json"), "{\"jdbc\": {\"dialect\": \"" + dialect + "\"}}"),
                directory);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String value(WireClient client, String sql) throws IOException {
        return client.run(sql, false).rows().getFirst().getFirst();
    }

    @Test
    void setAndTheStartupMessageOverrideTheServersDefault() throws IOException {
        int port = RandomExpressionsTest.port(server.postgresAddress());
        try (WireClient client = new WireClient(port, Map.of("user", "test"));
                WireClient other = new WireClient(port, Map.of("user", "test", "options", "-c nokv.dialect=nokv"))) {
            assertEquals(AS_POSTGRES, value(client, QUERY));
            assertEquals(AS_NOKV, value(other, QUERY));
            client.run("PREPARE earlier AS " + QUERY, false);
            client.run("SET nokv.dialect = nokv", false);
            assertEquals(AS_NOKV, value(client, QUERY));
            assertEquals(AS_POSTGRES, value(client, "EXECUTE earlier"));
            client.run("RESET nokv.dialect", false);
            assertEquals("postgresql", value(client, "SHOW nokv.dialect"));
            client.send("SET nokv.dialect = oracle", List.of(), false);
            assertEquals("22023", client.receive().state());
        }
    }

    @Test
    void bothJdbcDriversChooseByProperty() throws SQLException {
        String ours = "jdbc:nokv://" + server.jdbcAddress();
        String stock = "jdbc:avatica:remote:url=http://" + server.jdbcAddress() + ";serialization=protobuf";
        assertEquals("INTERVAL " + AS_POSTGRES, overJdbc(ours, null));
        assertEquals("INTERVAL " + AS_POSTGRES, overJdbc(stock, null));
        assertEquals("BIGINT " + AS_NOKV, overJdbc(ours, "nokv"));
        assertEquals("BIGINT " + AS_NOKV, overJdbc(stock, "nokv"));
        assertEquals("22023", assertThrows(SQLException.class, () -> overJdbc(ours, "oracle")).getSQLState());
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
            return rows.getMetaData().getColumnTypeName(1) + " " + rows.getObject(1);
        }
    }

    @Test
    void theConfigurationRejectsAnUnknownDialect(@TempDir Path directory) {
        assertThrows(ConfigException.class, () -> config(directory, "oracle"));
    }
}
