package io.nokv.system.answers;

import java.math.BigDecimal;
import java.math.MathContext;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** What a statement gave: its rows as text, sorted unless their order was asked for, or the SQLSTATE of its failure. */
record Answer(List<String> rows, String state, String message) {
    private static final int SECONDS = 3;
    static final int MOST_ROWS = 3000;
    private static final Answer LATE = new Answer(List.of(), "57014", "too much to compare");
    /** Digits that a DOUBLE of NoKV and a NUMERIC of PostgreSQL have in common. */
    private static final MathContext DIGITS = new MathContext(9);

    static Answer of(Connection connection, Tree query) {
        try (PreparedStatement statement = connection.prepareStatement(query.sql())) {
            statement.setQueryTimeout(SECONDS);
            if (query.kind().equals(Changes.CHANGE)) {
                return change(connection, statement, query);
            }
            statement.setMaxRows(MOST_ROWS + 1);
            bind(statement, query);
            if (query.kind().equals(CountedQueries.COUNTED)) {
                of(connection, Tree.text(CountedQueries.RESET));
                return rows(statement, false).after(of(connection, Tree.text(CountedQueries.COUNT)).rows + " calls");
            }
            return rows(statement, query.kind().equals(Queries.ORDERED));
        } catch (SQLException failure) {
            return new Answer(List.of(), String.valueOf(failure.getSQLState()), failure.getMessage());
        }
    }

    private static Answer change(Connection connection, PreparedStatement statement, Tree change) throws SQLException {
        connection.setAutoCommit(false);
        try {
            bind(statement, change);
            String changed = statement.execute()
                    ? rows(statement.getResultSet(), false).rows + " returned"
                    : statement.getUpdateCount() + " changed";
            try (Statement read = connection.createStatement(); ResultSet left = read.executeQuery(Changes.STATE)) {
                Answer answer = rows(left, false);
                return answer.after(changed);
            }
        } finally {
            connection.rollback();
            connection.setAutoCommit(true);
        }
    }

    private static Answer rows(PreparedStatement query, boolean ordered) throws SQLException {
        try (ResultSet result = query.executeQuery()) {
            return rows(result, ordered);
        }
    }

    private static Answer rows(ResultSet result, boolean ordered) throws SQLException {
        List<String> rows = new ArrayList<>();
        int columns = result.getMetaData().getColumnCount();
        while (result.next()) {
            List<Object> row = new ArrayList<>();
            for (int i = 1; i <= columns; i++) {
                row.add(result.getObject(i));
            }
            rows.add(line(row));
        }
        return of(rows, ordered);
    }

    static Answer of(List<String> rows, boolean ordered) {
        if (!ordered) {
            rows.sort(null);
        }
        return rows.size() > MOST_ROWS ? LATE : new Answer(rows, null, null);
    }

    static String line(List<Object> row) {
        return String.join(" | ", row.stream().map(Answer::show).toList());
    }

    static void bind(PreparedStatement statement, Tree query) throws SQLException {
        int index = 0;
        for (Object value : query.parameters()) {
            statement.setObject(++index, value);
        }
    }

    private static String show(Object value) {
        return switch (value) {
            case null -> "NULL";
            case Number number -> number(new BigDecimal(number.toString()));
            default -> value.toString();
        };
    }

    private static String number(BigDecimal number) {
        return (number.stripTrailingZeros().scale() <= 0 ? number : number.round(DIGITS)).stripTrailingZeros()
                .toPlainString();
    }

    /** With a first line about the change that left these rows. */
    Answer after(String change) {
        if (!failed()) {
            rows.addFirst(change);
        }
        return this;
    }

    boolean failed() {
        return state != null;
    }

    /** Past a limit of time, rows or memory: no answer to compare. */
    boolean late() {
        return "57014".equals(state) || "54001".equals(state) || "53200".equals(state);
    }

    boolean agrees(Answer other) {
        return failed()
                ? other.failed() && state.substring(0, 2).equals(other.state.substring(0, 2))
                : !other.failed() && rows.equals(other.rows);
    }

    /** Whether this pair of answers differs in the way that another pair does. */
    boolean sameKind(Answer other) {
        return failed() ? state.equals(other.state) : !other.failed();
    }

    @Override
    public String toString() {
        return failed()
                ? state + " " + message
                : rows.size() + " rows\n    "
                        + String.join("\n    ", rows.subList(0, Math.min(rows.size(), 12)));
    }
}
