package io.nokv.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.configuration.FluentConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Flyway with its default settings, through pgJDBC and through NoKV's driver. */
@Tag(Tier.SYSTEM)
class FlywayTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void migratesValidatesAndCleans(boolean withPgJdbc, @TempDir Path data, @TempDir Path scripts)
            throws IOException, SQLException {
        Files.writeString(scripts.resolve("V1__create.sql"),
                "CREATE TABLE snapshots (id serial PRIMARY KEY, taken timestamptz DEFAULT now());\n"
                        + "CREATE TABLE sessions (id int REFERENCES snapshots);\nINSERT INTO snapshots DEFAULT VALUES;");
        Files.writeString(scripts.resolve("V2__label.sql"),
                "ALTER TABLE snapshots ADD label text;\nCREATE INDEX ON snapshots (label);");
        try (LocalServer server = LocalServer.start(data)) {
            String url = "jdbc:postgresql://" + server.postgresAddress()
                    + "/default?connectTimeout=0&sslResponseTimeout=600000";
            FluentConfiguration config = (withPgJdbc
                    ? Flyway.configure().dataSource(url, "ada", "")
                    : Flyway.configure().dataSource(
                            new DriverManagerDataSource("jdbc:nokv://" + server.jdbcAddress() + "/default?user=ada")))
                    .locations("filesystem:" + scripts);
            assertEquals(2, config.load().migrate().migrationsExecuted);
            assertEquals(0, config.load().migrate().migrationsExecuted);

            Path third = Files.writeString(scripts.resolve("V3__fill.sql"),
                    "CREATE TABLE nodes (n int);\nINSERT INTO sessions VALUES (2);");
            assertTrue(assertThrows(FlywayException.class, config.load()::migrate).getMessage().contains("23503"));
            Files.writeString(third,
                    "CREATE TABLE nodes (n int);\nINSERT INTO sessions VALUES (1);\nINSERT INTO files (path) VALUES ('/kept');");
            assertEquals("3", config.load().migrate().targetSchemaVersion);
            assertTrue(config.load().validateWithResult().validationSuccessful);

            config.cleanDisabled(false).load().clean();
            try (Connection connection = DriverManager.getConnection(url, "ada", "");
                    ResultSet left = connection.createStatement().executeQuery(
                            "SELECT count(*), (SELECT count(*) FROM entries) FROM pg_tables WHERE schemaname = 'public'")) {
                assertTrue(left.next());
                assertEquals(List.of(0, 1), List.of(left.getInt(1), left.getInt(2)));
            }
        }
    }
}
