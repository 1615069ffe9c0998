package io.nokv.sql.parse;

import io.nokv.sql.error.SqlState;
import java.util.Locale;

/** The transaction control statements that the engine executes. The PostgreSQL endpoint builds the others on top of these. */
public enum ControlStatement {
    BEGIN, BEGIN_READ_ONLY, BEGIN_REPEATABLE_READ, COMMIT, ROLLBACK, DISCARD_TEMP;

    /** Returns the statement for a command. Fails with 0A000 for the commands that only the PostgreSQL endpoint executes. */
    public static ControlStatement of(SessionCommand command) {
        return switch (command) {
            case SessionCommand.Begin begin -> begin(begin);
            case SessionCommand.End end when end.chain() ->
                throw SqlState.NOT_SUPPORTED.failure(
                        "AND CHAIN is not supported over JDBC; use BEGIN to start the next transaction after"
                                + " a plain COMMIT or ROLLBACK");
            case SessionCommand.End end -> end.commit() ? COMMIT : ROLLBACK;
            case SessionCommand.Assign set when set.assignments().getFirst().name().equals("TimeZone") ->
                throw SqlState.NOT_SUPPORTED
                        .failure("cannot set the time zone with SET over JDBC; use the connection property timeZone");
            case SessionCommand.Discard discard when discard.target().equals("TEMP") -> DISCARD_TEMP;
            case SessionCommand.Savepoint _,SessionCommand.Release _,SessionCommand.RollbackTo _ ->
                throw SqlState.NOT_SUPPORTED.failure("savepoints are not supported over JDBC; use a PostgreSQL client");
            default -> throw SqlState.NOT_SUPPORTED
                    .failure(name(command) + " is not supported over JDBC; use a PostgreSQL client");
        };
    }

    private static String name(SessionCommand command) {
        return switch (command) {
            case SessionCommand.Assign assign -> assign.tag();
            case SessionCommand.ResetAll _ -> "RESET";
            case SessionCommand.Cursor _ -> "a cursor";
            default -> command.getClass().getSimpleName().toUpperCase(Locale.ROOT);
        };
    }

    /** A request for a weaker isolation level gets REPEATABLE READ, as the SQL standard allows. */
    private static ControlStatement begin(SessionCommand.Begin begin) {
        boolean readOnly = false;
        for (SessionCommand.Assignment mode : begin.modes()) {
            if (mode.values().contains("serializable")) {
                throw SqlState.NOT_SUPPORTED
                        .failure("ISOLATION LEVEL SERIALIZABLE is not supported; transactions run at REPEATABLE READ");
            }
            if (mode.name().equals("transaction_read_only")) {
                readOnly = mode.values().contains("on");
            }
        }
        if (readOnly) {
            return BEGIN_READ_ONLY;
        }
        return begin.modes().stream().anyMatch(mode -> mode.values().contains("repeatable read"))
                ? BEGIN_REPEATABLE_READ
                : BEGIN;
    }
}
