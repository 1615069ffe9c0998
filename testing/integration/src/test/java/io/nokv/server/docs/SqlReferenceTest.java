package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.SharedDatabases;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlCatalog;
import io.nokv.sql.api.SqlEngine.SessionOptions;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code docs/reference/sql} against a real database: its lists are the catalog's, its statements do what it says. */
class SqlReferenceTest {
    @Test
    void everyTableIsDescribedWithEveryColumn() {
        Page page = Page.of("docs/reference/sql/tables.md");
        SqlCatalog catalog = catalog();
        List<String> names = catalog.tables().stream().map(SqlCatalog.Table::name).toList();
        assertEquals(names, page.headings(3));
        for (SqlCatalog.Table table : catalog.tables()) {
            Page section = page.section(table.name());
            List<String> expected = table.columns().stream()
                    .map(c -> c.label() + " " + type(c) + (c.nullable() ? ", nullable" : "")).toList();
            List<String> described = columnsOf(page, table.name()).stream()
                    .map(column -> column + " " + typeOf(page, table.name(), column)).toList();
            assertEquals(expected, described, table.name());
            if (!table.type().equals("VIEW")) {
                assertEquals(table.primaryKey(), Page.code(section.line("Primary key:")), table.name());
            }
        }
    }

    /** Returns the names in a table's line "Columns:", or else those of its rows, after {@code mount}. */
    private static List<String> columnsOf(Page page, String table) {
        Page section = page.section(table);
        if (section.lines().stream().anyMatch(line -> line.startsWith("Columns:"))) {
            List<String> listed = Page.code(section.line("Columns:"));
            assertTrue(listed.containsAll(typesIn(section).keySet()), table + " describes a column that it lacks");
            return listed;
        }
        boolean clusterView = page.section("Cluster views").headings(3).contains(table);
        return Stream.concat(clusterView ? Stream.empty() : Stream.of("mount"), typesIn(section).keySet().stream())
                .toList();
    }

    /** Returns the type of a column, which the page may describe in the table that it is shared with. */
    private static String typeOf(Page page, String table, String column) {
        String own = typesIn(page.section(table)).get(column);
        if (own != null) {
            return own;
        }
        if (column.equals("mount")) {
            return "VARCHAR(1020)";
        }
        if (table.equals("set_aside_changes")) {
            return typeOf(page, "changes", column);
        }
        if (table.equals("changes")) {
            return typeOf(page, "files", column.replaceFirst("^old_", "")).replace(", nullable", "") + ", nullable";
        }
        return typesIn(page.section("dentries")).getOrDefault(column,
                typesIn(page.section("inodes")).getOrDefault(column, "not described"));
    }

    private static Map<String, String> typesIn(Page section) {
        Map<String, String> types = new LinkedHashMap<>();
        section.table("column", "type", "description")
                .forEach(row -> Page.code(row.getFirst()).forEach(column -> types.put(column, row.get(1))));
        return types;
    }

    @Test
    void everyFunctionIsDescribedWithItsSignatureAndColumns() {
        Page page = Page.of("docs/reference/sql/functions.md");
        Map<String, String> signatures = new TreeMap<>();
        for (SqlCatalog.Function function : catalog().functions()) {
            signatures.put(function.signature(), function.table() ? "table" : "scalar");
        }
        assertEquals(signatures, page.map(0, 1, "function", "kind", "description"));
        for (TableFunction function : TableFunction.values()) {
            if (function.isView()) {
                continue;
            }
            String line = page.section(function.name()).line("Result columns:");
            List<String> columns = new ArrayList<>(Page.code(line));
            if (line.contains("those of ")) {
                columns.addAll(columnsOf(Page.of("docs/reference/sql/tables.md"), columns.removeLast()));
            }
            assertEquals(TableColumn.ordinary(function.columns()).stream().map(TableColumn::name).toList(), columns,
                    function.name());
        }
    }

    /** Runs each page on a database of its own, which contains the example data of the overview page. */
    @Test
    @Tag(Tier.INTEGRATION)
    void everyStatementRuns() throws SQLException {
        List<String> failures = new ArrayList<>();
        Page overview = Page.of("docs/reference/sql/README.md");
        for (Page page : Page.allIn("docs/reference/sql")) {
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
                            text.append(c == 1 ? "" : " | ").append(rows.getString(c));
                        }
                        text.append('\n');
                    }
                }
            }
        }
        return text.toString();
    }

    private static String type(Column column) {
        return column.precision() > 0 ? column.type() + "(" + column.precision() + ")" : column.type().toString();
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
