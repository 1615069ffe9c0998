package io.nokv.server.clients;

import static io.nokv.server.clients.Protocol.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.config.ConfigException;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.ConfigLayers;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.config.PostgresSection;
import io.nokv.server.testing.LocalServer;
import io.nokv.sql.type.Dialect;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The settings that the configuration gives to the sessions of each port. */
@Tag(Tier.INTEGRATION)
class PortDefaultsTest {
    private static final String AVERAGE = "SELECT pg_size_pretty(avg(n)) FROM generate_series(1023, 1025) n";

    private static final Path PACKAGED = SourceTree.resolve("build-tools/package/nokv.json");

    @TempDir
    private Path directory;

    @Test
    @Tag(Tier.SYSTEM)
    void thePackagedConfigurationCreatesADatabaseInPostgresMode() throws SQLException {
        NokvConfig config = ConfigFile.find(PACKAGED, directory)
                .withPorts(null, 0, 0, 0).withPostgresPort(0);
        try (LocalServer server = LocalServer.start(directory, config);
                Connection jdbc = DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress() + "/default");
                Connection postgres = DriverManager.getConnection("jdbc:postgresql://" + server.postgresAddress()
                        + "/default?user=me&connectTimeout=0&sslResponseTimeout=600000")) {
            assertEquals("postgresql", run(jdbc, "SHOW nokv.dialect"));
            assertTrue(run(postgres, AVERAGE).endsWith(" bytes"));
            assertEquals("interval", run(postgres, "SELECT pg_typeof(now() - mtime)::text FROM inodes"));
            for (Connection connection : List.of(jdbc, postgres)) {
                run(connection, "BEGIN");
                assertEquals("read committed", run(connection, "SHOW transaction_isolation"));
            }
        }
    }

    @Test
    void theOptionChangesOnlyTheFieldsThatAreNotSet() {
        NokvConfig plain = ConfigFile.layers(null, directory).config();
        assertEquals("nokv", plain.postgres().effectiveDialect(plain.jdbc(), false));
        assertFalse(plain.jdbc().grantsReadCommitted(false));

        ConfigLayers layers = ConfigFile.layers(null, directory).flag("--postgres-defaults", "postgres.defaults", true);
        NokvConfig packaged = ConfigFile.find(PACKAGED, directory);
        assertEquals(packaged.jdbc(), layers.config().jdbc());
        assertEquals(packaged.postgres().dialect(), layers.config().postgres().dialect());

        assertFalse(layers.config().postgres().mode());
        layers.environment(Map.of("NOKV_JDBC_READ_COMMITTED", "false"));
        assertFalse(layers.config().jdbc().readCommitted());
        assertEquals(List.of("postgresql, derived from postgres.defaults"),
                layers.show().stream().filter(field -> field.name().equals("postgres.dialect"))
                        .map(field -> field.text() + ", " + field.origin()).toList());
    }

    @Test
    void theDialectOfThePostgresPortDefaultsToThatOfJdbc() {
        NokvConfig.JdbcSection jdbc = new NokvConfig.JdbcSection(null, null, null, null, null, null, "postgresql",
                null);
        assertEquals("postgresql", new PostgresSection(null, null, null).sessionDefaults(jdbc).get(Dialect.SETTING));
        assertEquals("nokv", new PostgresSection(null, null, "nokv").sessionDefaults(jdbc).get(Dialect.SETTING));
        assertThrows(ConfigException.class, () -> new PostgresSection(null, null, "oracle"));
    }
}
