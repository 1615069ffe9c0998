package io.nokv.server.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.server.config.ConfigFile;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/** The data that COPY stores temporarily counts towards {@code jdbc.tempFileBytes}. */
@Tag(Tier.SYSTEM)
final class CopySpaceTest {
    @Test
    void aCopyFailsAtTheLimitAndReleasesItsSpace(@TempDir Path directory) throws SQLException, IOException {
        Path config = Files.writeString(directory.resolve("nokv.json"), "{\"jdbc\": {\"tempFileBytes\": 1000000}}");
        try (LocalServer server = LocalServer.start(directory.resolve("data"),
                ConfigFile.find(config, directory).withPorts(null, 0, 0, 0).withPostgresPort(0));
                Connection connection = DriverManager
                        .getConnection("jdbc:postgresql://" + server.postgresAddress() + "/default")) {
            try (Statement statement = connection.createStatement()) {
                statement.execute("CREATE TEMP TABLE t (name text)");
            }
            CopyManager copies = connection.unwrap(PGConnection.class).getCopyAPI();
            for (List<String> copy : List.of(List.of("COPY files FROM STDIN", "/a\n"),
                    List.of("COPY t FROM STDIN (FORMAT jsonl)", "{\"name\": \"a\"}\n"))) {
                assertEquals("53400", assertThrows(SQLException.class,
                        () -> copies.copyIn(copy.get(0), new StringReader(copy.get(1) + "\n".repeat(1_100_000))))
                        .getSQLState());
                assertEquals(1, copies.copyIn(copy.get(0), new StringReader(copy.get(1) + "\n".repeat(600_000))));
            }
        }
    }
}
