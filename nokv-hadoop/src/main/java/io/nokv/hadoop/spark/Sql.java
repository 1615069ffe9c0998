package io.nokv.hadoop.spark;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Helpers that build and run statements. */
final class Sql {
    static final String NO_TABLE = "42P01";
    static final String NO_PRIVILEGE = "42501";

    private Sql() {}

    static String name(String identifier) {
        return "\"" + identifier.replace("\"", "\"\"") + "\"";
    }

    static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    /** Runs a statement, and returns the number of rows that it has changed. */
    static long execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            statement.execute(sql);
            return statement.getLargeUpdateCount();
        }
    }

    /** Returns the rows of a query as text. It must return no NULL. */
    static List<List<String>> rows(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            try (ResultSet result = statement.executeQuery(sql)) {
                List<List<String>> rows = new ArrayList<>();
                while (result.next()) {
                    List<String> row = new ArrayList<>();
                    for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                        row.add(result.getString(i));
                    }
                    rows.add(row);
                }
                return rows;
            }
        }
    }

    /** Returns the first column of a query. */
    static List<String> values(Connection connection, String sql) throws SQLException {
        return rows(connection, sql).stream().map(row -> row.get(0)).toList();
    }

    /** Makes a session read at a version, a label or a time. */
    static void pin(Connection connection, Object version) throws SQLException {
        execute(connection, "SET nokv.snapshot = " + literal(version.toString()));
    }

    /** @param action completes "cannot" */
    static UncheckedIOException failure(String action, SQLException cause) {
        String message = "cannot " + action + ": " + cause.getMessage() + " (SQLSTATE " + cause.getSQLState() + ")";
        return new UncheckedIOException(message, new IOException(message, cause));
    }
}
