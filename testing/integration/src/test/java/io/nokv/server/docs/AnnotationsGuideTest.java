package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the statements of {@code docs/guides/annotations.md} in one session, and compares their results with the page. */
@Tag(Tier.SYSTEM)
final class AnnotationsGuideTest {
    @Test
    void theGuideRunsAsWritten(@TempDir Path directory) throws SQLException {
        try (LocalServer server = LocalServer.start(directory);
                Connection connection = DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress() + "/default");
                Statement statement = connection.createStatement()) {
            String output = "";
            for (Page.Block block : Page.of("docs/guides/annotations.md").blocks()) {
                if (block.info().equals("sql")) {
                    output = FollowGuideTest.sql(block.text(), statement);
                } else {
                    assertEquals(block.text(), output, "line " + block.line());
                }
            }
        }
    }
}
