package io.nokv.jdbc;

import io.nokv.jdbc.lexer.SqlLexer;
import java.sql.Types;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import org.apache.calcite.avatica.AvaticaParameter;
import org.apache.calcite.avatica.Meta;
import org.jspecify.annotations.Nullable;

/**
 * A text with several statements. The driver sends them one by one, and reads all their rows. In autocommit mode they are one transaction, unless they
 * begin or end transactions themselves, as in PostgreSQL.
 */
final class MultiStatement {
    private static final Set<String> BEGINS = Set.of("BEGIN", "START");
    private static final Set<String> ENDS = Set.of("COMMIT", "END", "ROLLBACK", "ABORT");

    private final ClientMeta client;
    private final List<String> statements;
    /** The results of the last execution that the caller has not reached yet. */
    private final Deque<Meta.MetaResultSet> results = new ArrayDeque<>();
    private volatile boolean isCancelled;

    MultiStatement(ClientMeta client, List<String> statements) {
        this.client = client;
        this.statements = statements;
    }

    /** Returns the statements of a text that has several, and otherwise an empty list. */
    static List<String> split(@Nullable String sql) {
        List<String> statements = sql == null || sql.indexOf(';') < 0 ? List.of() : SqlLexer.split(sql);
        return statements.size() > 1 ? statements : List.of();
    }

    static boolean beginsOrEndsTransaction(String sql) {
        String verb = SqlLexer.firstWord(sql);
        return BEGINS.contains(verb) || ENDS.contains(verb);
    }

    /**
     * Returns a signature with an untyped parameter for each mark. The server cannot describe a statement before the earlier ones have run, so a
     * question mark that is an operator adds an unused parameter.
     */
    Meta.Signature signature() {
        String sql = String.join(";", statements);
        List<AvaticaParameter> parameters = new ArrayList<>();
        for (SqlLexer lexer = new SqlLexer(sql); lexer.next() != SqlLexer.Kind.END;) {
            if (lexer.is('?')) {
                parameters.add(new AvaticaParameter(false, 0, 0, Types.OTHER, "OTHER", Object.class.getName(),
                        "?" + (parameters.size() + 1) + "::unknown"));
            }
        }
        return Meta.Signature.create(List.of(), sql, parameters, Meta.CursorFactory.LIST,
                Meta.StatementType.OTHER_DDL);
    }

    /**
     * Executes the statements up to the first error, and returns the first result.
     *
     * @param options the options of the call, whose time limit applies to all statements together
     * @param executor executes one statement, and returns its complete result
     */
    Meta.MetaResultSet execute(CallOptions options, BiFunction<String, CallOptions, Meta.MetaResultSet> executor) {
        results.clear();
        isCancelled = false;
        long startNanos = System.nanoTime();
        boolean ownsTransaction = false;
        boolean mayBeOutside = true;
        try {
            for (int i = 0; i < statements.size(); i++) {
                String sql = statements.get(i);
                boolean isLast = i == statements.size() - 1;
                String verb = SqlLexer.firstWord(sql);
                boolean isControl = beginsOrEndsTransaction(sql);
                if (!isControl && (mayBeOutside || (ownsTransaction && isLast))) {
                    ownsTransaction = client.continueText(isLast);
                }
                if (ownsTransaction && verb.equals("SAVEPOINT")) {
                    throw new LinkFailure("25P01", "SAVEPOINT can only be used in transaction blocks", null);
                }
                results.add(executor.apply(sql, client.remaining(options, startNanos, isCancelled)));
                ownsTransaction &= !isControl;
                mayBeOutside = isControl;
            }
            if (ownsTransaction) {
                client.command("COMMIT");
            }
            return results.remove();
        } catch (RuntimeException | Error e) {
            results.clear();
            if (ownsTransaction) {
                client.rollBackOrClose(e);
            }
            throw e;
        }
    }

    /** Prevents the statements of the running call that have not started. Any thread may call it. */
    void cancel() {
        isCancelled = true;
    }

    /** Returns the next result, or null after the last. */
    Meta.@Nullable MetaResultSet nextResult() {
        return results.poll();
    }
}
