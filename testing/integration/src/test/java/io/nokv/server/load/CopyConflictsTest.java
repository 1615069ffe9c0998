package io.nokv.server.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** A COPY of paths conflicts with a concurrent move of their directories, as an INSERT does. */
@Tag(Tier.SYSTEM)
final class CopyConflictsTest {
    @Test
    void filesDoNotFollowADirectoryThatWasMoved(@TempDir Path directory) throws SQLException, IOException {
        try (LocalServer server = LocalServer.start(directory)) {
            String url = "jdbc:postgresql://" + server.postgresAddress() + "/default";
            try (Connection copying = DriverManager.getConnection(url);
                    Connection other = DriverManager.getConnection(url);
                    Statement moves = other.createStatement()) {
                moves.execute("INSERT INTO files (path) VALUES ('/in/d/old')");
                copying.setAutoCommit(false);
                assertEquals(1, copying.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY files FROM STDIN",
                        new StringReader("/in/d/new\n")));
                moves.execute("UPDATE files SET path = '/published' WHERE path = '/in'");
                assertEquals("40001", assertThrows(SQLException.class, copying::commit).getSQLState());
            }
        }
    }
}
