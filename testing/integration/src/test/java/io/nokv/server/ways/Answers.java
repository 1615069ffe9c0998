package io.nokv.server.ways;

import java.sql.Connection;
import java.sql.JDBCType;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What statements answer, as lines, through plain JDBC calls that every driver has. */
final class Answers {
    private final Way way;
    private final Connection connection;
    /** Alternates between the two ways to execute, and the fetch sizes: the answers must not depend on either. */
    private int turn;

    /** @param turn where to begin alternating */
    Answers(Way way, Connection connection, int turn) {
        this.way = way;
        this.connection = connection;
        this.turn = turn;
    }

    /** The lines that {@code sql} answers, each with its newline. */
    String of(String sql) {
        turn++;
        StringBuilder out = new StringBuilder();
        try (Statement s = turn % 2 == 0 ? connection.prepareStatement(sql) : connection.createStatement()) {
            s.setFetchSize(turn % 3 == 0 ? 0 : 3 * turn);
            boolean rows = s instanceof PreparedStatement p ? p.execute() : s.execute(sql);
            if (!rows) {
                out.append("= ").append(s.getLargeUpdateCount()).append('\n');
                return out.toString();
            }
            try (ResultSet result = s.getResultSet()) {
                columns(result.getMetaData(), out);
                rows(result, out);
            }
        } catch (SQLException | RuntimeException e) {
            out.append("! ").append(line(way.said(e))).append('\n');
        }
        return out.toString();
    }

    /**
     * Reduces the descriptions of columns to their labels and types. The scripts have those of Avatica's driver, and NoKV's
     * driver has pgJDBC's sizes, which {@code JdbcInterfacesTest} compares.
     */
    static String withoutSizes(String answers) {
        return Pattern.compile("(?m)^\\| .*").matcher(answers).replaceAll(header -> Matcher
                .quoteReplacement(header.group().replaceAll("(\\(\\d+,-?\\d+\\))?( NOT NULL| NULL\\?)?(?=, |$)", "")
                        .replace(" NULL", " VARCHAR")));
    }

    private static String typeName(ResultSetMetaData meta, int column) throws SQLException {
        return switch (meta.getColumnType(column)) {
            case Types.BIT -> "BOOLEAN";
            case Types.SMALLINT -> "INTEGER";
            case Types.REAL -> "DOUBLE";
            case Types.NUMERIC -> "DECIMAL";
            case Types.BINARY -> "VARBINARY";
            default -> JDBCType.valueOf(meta.getColumnType(column)).getName();
        };
    }

    static void columns(ResultSetMetaData meta, StringBuilder out) throws SQLException {
        out.append("| ");
        for (int i = 1; i <= meta.getColumnCount(); i++) {
            out.append(i == 1 ? "" : ", ").append(line(meta.getColumnLabel(i))).append(' ')
                    .append(typeName(meta, i));
            if (meta.getPrecision(i) != 0 || meta.getScale(i) != 0) {
                out.append('(').append(meta.getPrecision(i)).append(',').append(meta.getScale(i)).append(')');
            }
            out.append(switch (meta.isNullable(i)) {
                case ResultSetMetaData.columnNoNulls -> " NOT NULL";
                case ResultSetMetaData.columnNullable -> "";
                default -> " NULL?";
            });
        }
        out.append('\n');
    }

    static void rows(ResultSet rows, StringBuilder out) throws SQLException {
        ResultSetMetaData meta = rows.getMetaData();
        while (rows.next()) {
            out.append("> ");
            for (int i = 1; i <= meta.getColumnCount(); i++) {
                out.append(i == 1 ? "" : " | ").append(value(rows, meta, i));
            }
            out.append('\n');
        }
    }

    private static String value(ResultSet rows, ResultSetMetaData meta, int i) throws SQLException {
        String text = ValueText.of(rows, i);
        return text == null ? "NULL" : switch (typeName(meta, i)) {
            case "VARBINARY" -> "X'" + text.toUpperCase(Locale.ROOT) + "'";
            case "VARCHAR" -> "'" + line(text) + "'";
            default -> line(text);
        };
    }

    private static String line(String text) {
        return text.replace("\n", "\\n").replace("\t", "\\t");
    }
}
