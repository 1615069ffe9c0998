package io.nokv.sql.postgres;

import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.catalog.PostgresType;
import io.nokv.sql.parse.CopyStatement;
import io.nokv.sql.parse.CursorStatement;
import io.nokv.sql.parse.DollarQuotes;
import java.util.List;

/** Makes the {@link Statement}s of a session from their texts. */
record Preparer(SqlSession sql, Portals portals) {
    /**
     * @param declared OIDs of the parameters, as far as the client named them
     * @param failed whether the transaction has failed, so that only its end is accepted
     */
    Statement prepare(String written, int[] declared, boolean failed) {
        String text = DollarQuotes.translated(written);
        String verb = Script.verb(text);
        if (failed && !new Statement(text, verb, null, List.of(), declared).endsTransaction()) {
            throw new SqlFailure("25P02", "FAILED_TRANSACTION",
                    "current transaction is aborted, commands ignored until end of transaction block", null);
        }
        switch (verb) {
            case "" -> {
                if (Script.split(text).isEmpty()) {
                    return new Statement(text, verb, null, List.of(), declared);
                }
            }
            case "SET", "RESET", "SHOW" -> {
                return new Statement(text, verb, null, SettingCommand.columns(verb, text), declared);
            }
            case "BEGIN", "START", "COMMIT", "END", "ROLLBACK", "ABORT", "DISCARD", "DEALLOCATE", "SAVEPOINT",
                    "RELEASE" -> {
                return new Statement(text, verb, null, List.of(), declared);
            }
            case "COPY" -> {
                CopyStatement copy = CopyStatement.of(text);
                return copy.from()
                        ? new Statement(text, verb, null, List.of(), new int[0])
                        : around(text, verb, copy.source(), declared);
            }
            case "DECLARE" -> {
                return around(text, verb, ((CursorStatement.Declare) CursorStatement.of(text)).query(), declared);
            }
            case "FETCH", "MOVE", "CLOSE" -> {
                return new Statement(text, verb, null, CursorStatement.of(text) instanceof CursorStatement.Fetch fetch
                        && fetch.show() ? portals.get(fetch.cursor(), "cursor").statement.columns() : List.of(),
                        declared);
            }
            default -> {
            }
        }
        PreparedSql prepared = sql.prepare(text);
        int[] types = new int[prepared.parameters().size()];
        for (int i = 0; i < types.length; i++) {
            boolean told = i < declared.length && declared[i] != 0 && declared[i] != PostgresType.UNKNOWN.oid();
            types[i] = told ? declared[i] : PostgresType.of(prepared.parameters().get(i)).oid();
        }
        ArrayParameters.describe(text, sql.catalog(), declared, types);
        return new Statement(text, verb, prepared, prepared.returnsRows() ? prepared.columns() : List.of(), types);
    }

    /** A command that takes the rows of a query elsewhere. */
    private Statement around(String text, String verb, String query, int[] declared) {
        Statement inner = prepare(query, declared, false);
        if (inner.columns().isEmpty() || inner.prepared() == null) {
            throw new SqlFailure("42601", "SYNTAX_ERROR", "syntax error: " + verb + " wants a query with rows", null);
        }
        return new Statement(text, verb, null, List.of(), inner.types(), inner);
    }
}
