package io.nokv.server.console;

import io.nokv.jdbc.lexer.SqlLexer;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.expr.DataTypes;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One run of the SQL page: executes the statements of a text in one session and collects a bounded result. Used once, by one thread. */
final class SqlScript {
    private static final int MAX_STATEMENTS = 100;
    private static final int MAX_NOTICES = 5;
    private static final int MAX_NOTICE_CHARACTERS = 2_000;
    private static final int MAX_ROWS = 10_000;
    private static final long MAX_CHARACTERS = 4_000_000;
    /** The cost of a cell in addition to its text, so that empty cells are bounded too. */
    private static final int CELL_OVERHEAD = 8;
    private static final Set<Column.Type> NUMBERS = EnumSet.of(Column.Type.SMALLINT, Column.Type.INTEGER,
            Column.Type.BIGINT, Column.Type.OID, Column.Type.REAL, Column.Type.DOUBLE, Column.Type.DECIMAL);

    record Heading(String name, Column.Type type, boolean number) {}

    /**
     * The result of one statement.
     *
     * @param command its first keyword
     * @param rows the values in PostgreSQL's text form
     * @param truncated whether the statement has more rows
     * @param changed the number of changed rows; null for other statements than changes
     * @param notices its first warnings and notices
     */
    record Result(String command, List<Heading> columns, List<List<@Nullable String>> rows, boolean truncated,
            @Nullable Long changed, double seconds, List<String> notices) {}

    /**
     * The error that ended the run.
     *
     * @param statement the number of the failed statement, from 1; 0 if the error concerns the whole text
     * @param offset the position of the error in the text, in UTF-16 units from 0; null if it has none
     */
    record Failure(String state, String message, int statement, @Nullable Integer offset) {
        static Failure ofScript(SqlFailure failure) {
            return new Failure(failure.sqlState(), String.valueOf(failure.getMessage()), 0, null);
        }
    }

    /**
     * The results of the statements that succeeded, and the error after them.
     *
     * @param rolledBack whether a transaction was still open at the end, so that its changes are undone
     */
    record Outcome(int statements, List<Result> results, @Nullable Failure failure, boolean rolledBack) {}

    private final SqlSession session;
    private final String text;
    private final List<String> statements;
    private final long limitMillis;
    private final long startNanos = System.nanoTime();
    private long characters;

    /** Creates a run whose statements may take {@code limitMillis} together. */
    SqlScript(SqlSession session, String text, long limitMillis) {
        this.session = session;
        this.text = text;
        this.statements = SqlLexer.split(text);
        this.limitMillis = limitMillis;
    }

    /** Executes the statements in order until one fails. A syntax error anywhere prevents all of them. */
    Outcome run(boolean explain) {
        String problem = problem(explain);
        if (problem != null) {
            return new Outcome(statements.size(), List.of(), new Failure("22023", problem, 0, null), false);
        }
        List<Result> results = new ArrayList<>();
        Failure failure = null;
        int index = 0;
        try {
            for (; statements.size() > 1 && index < statements.size(); index++) {
                session.checkSyntax(statements.get(index));
            }
            for (index = 0; index < statements.size(); index++) {
                results.add(execute(statements.get(index), index + 1, explain));
            }
        } catch (SqlFailure e) {
            failure = locate(e, index);
        }
        return new Outcome(statements.size(), results, failure, session.inTransaction());
    }

    /** Returns why the text cannot be run, or null if it can. */
    private @Nullable String problem(boolean explain) {
        if (statements.isEmpty()) {
            return "the text contains no statement";
        }
        if (explain && statements.size() > 1) {
            return "cannot explain " + statements.size() + " statements at once; select one of them";
        }
        return statements.size() <= MAX_STATEMENTS
                ? null
                : "the text has " + statements.size() + " statements, and the limit is " + MAX_STATEMENTS
                        + "; use nokv sql for long scripts";
    }

    private Result execute(String sql, int id, boolean explain) {
        long start = System.nanoTime();
        List<String> notices = new ArrayList<>();
        session.sendNoticesTo(notice -> {
            if (notices.size() < MAX_NOTICES) {
                notices.add(notice.substring(0, Math.min(notice.length(), MAX_NOTICE_CHARACTERS)));
            }
        });
        // The statement is prepared by itself first, so that an error has its position in the user's text.
        PreparedSql statement = session.prepare(sql);
        String command = SqlLexer.firstWord(sql);
        if (explain && !command.equals("EXPLAIN")) {
            statement = explained(sql);
            command = "EXPLAIN";
        }
        long remainingMillis = limitMillis - (System.nanoTime() - startNanos) / 1_000_000;
        if (remainingMillis <= 0) {
            throw new SqlFailure("57014", "CANCELLED",
                    "the statements exceeded the time limit of " + limitMillis + " ms",
                    null);
        }
        List<Column> columns = statement.columns();
        List<List<@Nullable String>> rows = new ArrayList<>();
        boolean isQuery = statement.kind() == PreparedSql.Kind.QUERY;
        try (SqlResult result = session.execute(statement, List.of(), id, isQuery ? MAX_ROWS + 1 : 0,
                remainingMillis)) {
            boolean truncated = statement.returnsRows() && collect(result, columns, rows);
            boolean isCounted = statement.kind() == PreparedSql.Kind.CHANGE && !statement.returnsRows()
                    && !statement.isAboutUsers();
            return new Result(command,
                    columns.stream().map(c -> new Heading(c.label(), c.type(), NUMBERS.contains(c.type()))).toList(),
                    rows, truncated, isCounted ? result.updateCount() : null, (System.nanoTime() - start) / 1e9,
                    List.copyOf(notices));
        }
    }

    private PreparedSql explained(String sql) {
        try {
            return session.prepare("EXPLAIN PLAN FOR " + sql);
        } catch (SqlFailure e) {
            if (!e.sqlState().equals("42601")) {
                throw e;
            }
            throw new SqlFailure("0A000", "NOT_SUPPORTED", "a " + SqlLexer.firstWord(sql) + " statement has no plan"
                    + " to explain",
                    e);
        }
    }

    /** Adds rows until the result ends or a limit is reached. Returns whether rows were left out. */
    private boolean collect(SqlResult result, List<Column> columns, List<List<@Nullable String>> rows) {
        for (Object[] row = result.next(); row != null; row = result.next()) {
            if (rows.size() == MAX_ROWS) {
                return true;
            }
            List<@Nullable String> cells = new ArrayList<>(columns.size());
            long size = 0;
            for (int i = 0; i < columns.size(); i++) {
                String cell = row[i] == null
                        ? null
                        : DataTypes.of(columns.get(i).type()).format(row[i], session.zone());
                size += CELL_OVERHEAD + (cell == null ? 0 : cell.length());
                if (characters + size > MAX_CHARACTERS) {
                    return true;
                }
                cells.add(cell);
            }
            characters += size;
            rows.add(cells);
        }
        return false;
    }

    /** Converts the line and column of a failure, which refer to one statement, to an offset in the whole text. */
    private Failure locate(SqlFailure failure, int index) {
        String message = failure.message(true, false);
        if (failure.line() == 0) {
            return new Failure(failure.sqlState(), message, index + 1, null);
        }
        int start = 0;
        int end = 0;
        for (String statement : statements.subList(0, index + 1)) {
            start = text.indexOf(statement, end);
            end = start + statement.length();
        }
        for (int line = failure.line(); line > 1 && start < end; line--) {
            int newline = text.indexOf('\n', start, end);
            start = newline < 0 ? end : newline + 1;
        }
        return new Failure(failure.sqlState(), message, index + 1,
                Math.clamp(start + failure.column() - 1L, start, end));
    }
}
