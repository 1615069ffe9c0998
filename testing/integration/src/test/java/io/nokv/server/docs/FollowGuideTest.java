package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.Programs;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands and statements of the guide to following a directory, and compares their output with the page. */
@Tag(Tier.SYSTEM)
final class FollowGuideTest {
    @TempDir
    private Path directory;
    private CompletableFuture<CapturedRun> follower = new CompletableFuture<>();

    @Test
    void theGuideRunsAsWritten() throws Exception {
        try (LocalServer server = LocalServer.start(directory.resolve("data"));
                Connection connection = DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress() + "/default");
                Statement statement = connection.createStatement()) {
            String output = "";
            for (Page.Block block : Page.of("docs/guides/follow.md").blocks()) {
                String code = block.text().replace("/tmp/photos", directory + "/photos").replace("localhost:8090",
                        server.grpcAddress());
                switch (block.info()) {
                    case "sh" -> {
                        for (String line : code.lines().toList()) {
                            shell(line, statement);
                        }
                    }
                    case "sql" -> output = sql(code, statement);
                    case "text result" -> assertEquals(block.text().strip(), output.strip(), "line " + block.line());
                    default -> assertTrue(code.contains("s3://"), code);
                }
            }
            assertTrue(follower.join().err().contains("the source was dropped"), follower.join().err());
        }
    }

    private void shell(String line, Statement statement) throws Exception {
        if (!line.startsWith("./nokv ")) {
            assertEquals(0, Programs.run(Map.of(), "sh", "-c", line).code(), line);
            return;
        }
        follower = CompletableFuture.supplyAsync(
                () -> CapturedRun.of(line.substring("./nokv ".length(), line.length() - " &".length()).split(" ", -1)),
                work -> Thread.ofPlatform().daemon().start(work));
        Await.until("the follower has started", () -> {
            assertTrue(!follower.isDone(), () -> follower.join().err());
            return !sql("SELECT path FROM sources", statement).isEmpty();
        });
    }

    /** Returns the rows of the last statement. */
    private static String sql(String script, Statement statement) throws SQLException {
        for (String each : script.strip().split(";\n", -1)) {
            statement.execute(each);
        }
        StringBuilder text = new StringBuilder();
        for (ResultSet rows = statement.getResultSet(); rows != null && rows.next(); text.append('\n')) {
            for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                text.append(i == 1 ? "" : " | ").append(rows.getString(i));
            }
        }
        return text.toString();
    }
}
