package io.nokv.sqlline;

import io.nokv.jdbc.SessionStatus;
import io.nokv.jdbc.lexer.SqlLexer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import sqlline.DispatchCallback;

/**
 * The protection of one connection in the interactive shell. Unlike a script, the shell continues after an error, so the rest of a pasted transaction
 * must neither commit nor run in a new session. The shell enforces that itself, because the server
 * does not see errors such as a declined confirmation.
 */
final class InteractiveSession {
    private static final Pattern COMMAND_NAME = Pattern.compile("\\s*!\\s*([^\\s;]+)");
    private static final Set<String> BEGINS = Set.of("BEGIN", "START");
    private static final Set<String> COMMITS = Set.of("COMMIT", "END");
    private static final Set<String> ROLLBACKS = Set.of("ROLLBACK", "ABORT");
    /** The shell commands that do not use the session. */
    private static final List<String> LOCAL = List.of("quit", "exit", "done", "help", "?", "history", "list", "go",
            "connect", "reconnect", "closeall", "outputformat");
    /** The further commands that an aborted transaction allows. The statements of a script are checked one by one. */
    private static final List<String> HARMLESS = List.of("tables", "columns", "systemcolumns", "describe", "run");
    private static final List<String> WITH_STATEMENTS = List.of("run", "batch", "all", "call", "dropall");

    private enum State {
        USABLE, ABORTED,
        /** BEGIN has failed, so the statements that were meant for its transaction would commit one by one. */
        NOT_BEGUN
    }

    private final NokvSqlLine line;
    private final Connection connection;
    /** Tracks BEGIN and COMMIT, for when the status is unknown. */
    private final OpenTransaction typed = new OpenTransaction();
    private final @Nullable SessionStatus initial;
    /** The status after the last command, or null if it is unknown. */
    private @Nullable SessionStatus latest;
    private State state = State.USABLE;

    /** Creates the session of a connection that has not executed a command yet. */
    InteractiveSession(NokvSqlLine line, Connection connection) {
        this.line = line;
        this.connection = connection;
        initial = status();
        latest = initial;
    }

    static boolean isLocal(String command) {
        return isOneOf(command, LOCAL);
    }

    /** Returns whether a text is one of these shell commands, which can be abbreviated. */
    private static boolean isOneOf(String command, List<String> names) {
        Matcher name = COMMAND_NAME.matcher(command);
        return name.lookingAt() && names.stream().anyMatch(each -> each.startsWith(name.group(1)));
    }

    /** Returns whether the server has closed the session. The next statement reports any other problem. */
    boolean isClosed() {
        try {
            SessionStatus.of(connection);
            return false;
        } catch (SQLException e) {
            return "08003".equals(e.getSQLState());
        }
    }

    /** Returns a description of the state that a new session would lack, or null if there is none. */
    @Nullable
    String stateAtRisk() {
        if (initial == null || latest == null) {
            return "any transaction, settings and temporary tables";
        } else if (state != State.USABLE || latest.inTransaction()) {
            return "its open transaction";
        } else if (latest.hasObjects()) {
            return "its temporary tables, locks, cursors or prepared statements";
        }
        return latest.settings().equals(initial.settings()) ? null : "its settings";
    }

    /** Returns psql's mark: {@code *} in a transaction, {@code !} in a failed one, and otherwise nothing. */
    String transactionMark() {
        if (state != State.USABLE) {
            return "!";
        }
        return (latest == null ? typed.isInBlock() : latest.inTransaction()) ? "*" : "";
    }

    /** Describes a table. Its queries are part of an open transaction, but an unknown name does not abort that. */
    void describe(String table, DispatchCallback callback) {
        TableDescription.print(line, connection, table, callback);
        latest = status();
    }

    /** Executes one statement or shell command. */
    void execute(String command, DispatchCallback callback) {
        String verb = SqlLexer.firstWord(command);
        if (state == State.USABLE || isOneOf(command, HARMLESS) || ROLLBACKS.contains(verb)
                || (state == State.NOT_BEGUN && BEGINS.contains(verb))) {
            run(command, callback);
        } else if (COMMITS.contains(verb) || isOneOf(command, List.of("commit", "rollback"))) {
            run("ROLLBACK" + (verb.isEmpty() ? ";" : command.substring(verb.length())), callback);
            if (callback.isSuccess()) {
                line.error("ROLLBACK: nothing was committed, because a statement of the transaction had failed");
            }
        } else {
            line.error(new SQLException("current transaction is aborted, commands ignored until ROLLBACK", "25P02"));
            callback.setToFailure();
        }
    }

    private void run(String command, DispatchCallback callback) {
        String verb = SqlLexer.firstWord(command);
        line.executeUnguarded(command, callback);
        latest = status();
        if (callback.isSuccess()) {
            typed.succeeded(command);
            if (ROLLBACKS.contains(verb) || BEGINS.contains(verb)) {
                state = State.USABLE;
            }
        } else if (state == State.USABLE && (!command.startsWith("!") || isOneOf(command, WITH_STATEMENTS))) {
            boolean isOpen = latest == null ? typed.isInBlock() : latest.inTransaction();
            if (isOpen || (!COMMITS.contains(verb) && !isAutoCommit())) {
                state = State.ABORTED;
            } else if (BEGINS.contains(verb)) {
                state = State.NOT_BEGUN;
            }
        }
    }

    /** Returns false if the mode is unknown, which is the safe assumption. */
    private boolean isAutoCommit() {
        try {
            return latest == null ? connection.getAutoCommit() : latest.autoCommit();
        } catch (SQLException e) {
            return false;
        }
    }

    private @Nullable SessionStatus status() {
        try {
            return SessionStatus.of(connection);
        } catch (SQLException e) {
            return null;
        }
    }
}
