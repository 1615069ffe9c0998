package io.nokv.server.releases;

import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The recorded form of a statement's result, and its comparison. A result is one of:
 *
 * <ul>
 * <li>{@code > LABELS} and a tab before each row, with {@code |} between the values;
 * <li>{@code = COUNT} for a change;
 * <li>{@code ? COUNT} for a statement with parameters, which is only prepared;
 * <li>{@code ! SQLSTATE} for an error;
 * <li>{@code ~} for a success whose result is too large, or differs from run to run.
 * </ul>
 */
final class SqlAnswers {
    static final String SUCCESS = "~";
    private static final int MAX_ROWS = 1_000;

    private SqlAnswers() {}

    static String of(ResultSet rows) throws SQLException {
        ResultSetMetaData columns = rows.getMetaData();
        List<String> cells = new ArrayList<>();
        for (int i = 1; i <= columns.getColumnCount(); i++) {
            cells.add(cell(columns.getColumnLabel(i)));
        }
        StringBuilder out = new StringBuilder("> ").append(String.join("|", cells));
        for (int count = 0; count < MAX_ROWS && rows.next(); count++) {
            for (int i = 1; i <= cells.size(); i++) {
                Object value = rows.getObject(i);
                out.append(i == 1 ? '\t' : '|').append(value == null
                        ? "\\N"
                        : cell(value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : rows.getString(i)));
            }
        }
        return out.toString();
    }

    private static String cell(String text) {
        return SqlScript.escape(text).replace("|", "\\174");
    }

    /** Returns whether {@code actual} keeps the promise of {@code recorded}. It may have further columns, and any order without ORDER BY. */
    static boolean match(String sql, String recorded, String actual) {
        // Allowed: released-additions
        if (recorded.equals(SUCCESS)) {
            return !actual.startsWith("!");
        }
        if (!recorded.startsWith(">") || !actual.startsWith(">")) {
            return recorded.equals(actual) || (recorded.startsWith("!") && actual.startsWith(recorded + " "));
        }
        List<List<String>> before = table(recorded);
        List<List<String>> now = table(actual);
        List<String> labels = before.getFirst();
        List<Integer> columns = IntStream.range(0, labels.size())
                .map(i -> i < now.getFirst().size()
                        && (labels.get(i).startsWith("EXPR$") || labels.get(i).equals(now.getFirst().get(i)))
                                ? i
                                : now.getFirst().indexOf(labels.get(i)))
                .boxed().toList();
        boolean ordered = sql.toUpperCase(Locale.ROOT).contains("ORDER BY");
        return !columns.contains(-1) && rows(before, IntStream.range(0, labels.size()).boxed().toList(), ordered)
                .equals(rows(now, columns, ordered));
    }

    private static List<List<String>> table(String answer) {
        return List.of(answer.substring(2).split("\t", -1)).stream().map(row -> List.of(row.split("\\|", -1))).toList();
    }

    private static List<String> rows(List<List<String>> table, List<Integer> columns, boolean ordered) {
        List<String> rows = table.stream().skip(1)
                .map(row -> columns.stream().map(row::get).collect(Collectors.joining("|"))).toList();
        return ordered ? rows : rows.stream().sorted().toList();
    }
}
