package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.SharedDatabases;
import io.nokv.server.releases.Release;
import io.nokv.server.ways.ValueText;
import io.nokv.sql.api.SqlCatalog;
import io.nokv.sql.api.SqlEngine.SessionOptions;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code docs/reference/sql} against a real database: its lists are the catalog's, its statements do what it says. */
class SqlReferenceTest {
    @Test
    void everyScalarFunctionOfTheCatalogIsDescribed() {
        assertEquals(
                catalog().functions(null, null).stream()
                        .filter(row -> row.get(4).equals((short) DatabaseMetaData.functionNoTable))
                        .map(row -> row.get(3).toString().replaceFirst(": .*", ""))
                        .sorted().toList(),
                List.copyOf(Page.of("docs/reference/sql/functions.md").map(0, 1, "scalar function", "description")
                        .keySet()));
    }

    /** Runs each page on a database of its own, which contains the example data of the overview page. */
    @Test
    @Tag(Tier.INTEGRATION)
    void everyStatementRuns() throws SQLException {
        runPages(Page.of("docs/reference/sql/README.md"), Page.allIn("docs/reference/sql"));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void everyStatementOfThePreviousReleaseRuns() throws Exception {
        List<Page> pages = new ArrayList<>();
        for (String name : Release.previous().files("docs/reference/sql/[^/]*\\.md")) {
            pages.add(Edition.PREVIOUS.page(name));
        }
        runPages(Edition.PREVIOUS.page("docs/reference/sql/README.md"), pages);
    }

    private static void runPages(Page overview, List<Page> pages) throws SQLException {
        List<String> failures = new ArrayList<>();
        for (Page page : pages) {
            try (Connection connection = inPostgresMode(
                    "jdbc:nokv:mem:" + Path.of(page.name()).getFileName().toString().replace(".md", "-page"))) {
                failures.addAll(run(connection, overview));
                if (!page.equals(overview)) {
                    failures.addAll(run(connection, page));
                }
            }
        }
        assertEquals(List.of(), failures);
    }

    /** Runs the examples of a page in order, and returns the differences from the page. */
    private static List<String> run(Connection connection, Page page) {
        List<Page.Block> blocks = page.blocks();
        List<String> failures = new ArrayList<>();
        for (int i = 0; i < blocks.size(); i++) {
            Page.Block block = blocks.get(i);
            if (!block.info().equals("sql") && !block.info().startsWith("sql ")) {
                continue;
            }
            Page.Block next = i + 1 < blocks.size() ? blocks.get(i + 1) : null;
            String result = next != null && next.info().equals("text result") ? next.text() : null;
            String problem = run(connection, block, result);
            if (problem != null) {
                failures.add(page.name() + ":" + block.line() + ": " + problem);
            }
        }
        return failures;
    }

    /** Null when all went as the page says. */
    private static String run(Connection connection, Page.Block block, String expectedResult) {
        String expectedState = block.info().startsWith("sql error=")
                ? block.info().substring("sql error=".length())
                : null;
        List<String> statements = Stream.of(block.text().split(";\\s*(?:\n|$)")).filter(s -> !s.isBlank()).toList();
        String result = "";
        for (int i = 0; i < statements.size(); i++) {
            boolean shouldFail = expectedState != null && i == statements.size() - 1;
            try {
                result = execute(connection, statements.get(i));
                if (shouldFail) {
                    return "should fail with " + expectedState + ": " + statements.get(i);
                }
            } catch (SQLException e) {
                if (!shouldFail || !expectedState.equals(e.getSQLState())) {
                    return statements.get(i) + "\n  failed: " + e.getSQLState() + " " + e.getMessage();
                }
            }
        }
        return expectedResult == null || expectedResult.strip().equals(result.strip())
                ? null
                : "gives\n" + result + "\n  and not\n" + expectedResult;
    }

    private static String execute(Connection connection, String sql) throws SQLException {
        StringBuilder text = new StringBuilder();
        try (Statement statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                try (ResultSet rows = statement.getResultSet()) {
                    int columns = rows.getMetaData().getColumnCount();
                    while (rows.next()) {
                        for (int c = 1; c <= columns; c++) {
                            text.append(c == 1 ? "" : " | ").append(ValueText.of(rows, c));
                        }
                        text.append('\n');
                    }
                }
            }
        }
        return text.toString();
    }

    private static SqlCatalog catalog() {
        DatabaseOptions options = DatabaseOptions.defaults();
        try (SharedDatabases.Lease lease = SharedDatabases.inMemory("catalog of the documentation", options);
                SqlSession session = lease.database().sql().open(new SessionOptions(options.mount(), ""))) {
            return session.catalog();
        }
    }

    private static Connection inPostgresMode(String url) throws SQLException {
        try (Connection first = DriverManager.getConnection(url); Statement statement = first.createStatement()) {
            statement.execute("ALTER SYSTEM SET nokv.postgres_mode = on");
            return DriverManager.getConnection(url);
        }
    }
}
