package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.cli.CapturedRun;
import io.nokv.server.standalone.StandaloneServer;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A comment may contain a path pattern, as in release 0.2.0, however the statement reaches the server. */
@Tag(Tier.SYSTEM)
class PatternCommentsTest {
    private static final String QUERY = "SELECT name /* all of /data/* */ FROM entries WHERE name = 'top'";
    private static final String SCRIPT = QUERY + ";\nSELECT 'x' AS name /* a /* nested */ ; comment */;\n" + QUERY;

    @Test
    void everyClientAcceptsThem(@TempDir Path directory) throws Exception {
        try (StandaloneServer server = Endpoints.start(directory)) {
            Endpoints endpoints = Endpoints.of(server).planted();
            String url = endpoints.jdbcUrl();
            String top = "\"name\"\n\"top\"\n";
            for (String text : List.of(QUERY, QUERY + ";", SCRIPT)) {
                String file = Files.writeString(directory.resolve("script.sql"), text).toString();
                for (CapturedRun run : List.of(CapturedRun.of("sql", url, "--format", "csv", "-e", text),
                        CapturedRun.of("sql", url, "--format", "csv", "-f", file),
                        CapturedRun.withInput(text, "sql", url, "--format", "csv"))) {
                    assertEquals(text.equals(SCRIPT) ? top + "\"name\"\n\"x\"\n" + top : top, run.out(), run.err());
                    assertEquals(0, run.code());
                }
            }
            String simple = endpoints.postgresUrl() + "?preferQueryMode=simple";
            for (String each : List.of(url, endpoints.postgresUrl(), simple)) {
                assertEquals(List.of("top"), names(each, QUERY), each);
            }
            assertEquals(List.of("top", "x", "top"), names(simple, SCRIPT));
        }
    }

    private static List<String> names(String url, String sql) throws SQLException {
        List<String> names = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            // PostgreSQL's driver would reject the comment itself while it searches for JDBC escapes.
            statement.setEscapeProcessing(url.startsWith("jdbc:nokv:"));
            for (boolean more = statement.execute(sql); more; more = statement.getMoreResults()) {
                try (ResultSet rows = statement.getResultSet()) {
                    while (rows.next()) {
                        names.add(rows.getString(1));
                    }
                }
            }
        }
        return names;
    }
}
