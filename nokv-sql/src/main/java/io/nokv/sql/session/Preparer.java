package io.nokv.sql.session;

import io.nokv.jdbc.lexer.SqlLexer;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlExecutor;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.PostgresType;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.parse.CopyStatement;
import io.nokv.sql.parse.CursorStatement;
import io.nokv.sql.parse.SessionCommand;
import io.nokv.sql.parse.syntax.DatabasePrefixes;
import io.nokv.sql.parse.syntax.StatementParser;
import io.nokv.sql.setting.Settings;
import io.nokv.sql.type.DataType;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The factory for a session's {@link Statement}s. It parses and plans, but executes nothing. */
public record Preparer(SqlExecutor executor, String mount, Transaction transaction, Portals portals,
        PreparedStatements statements) {
    public static final int[] NO_TYPES = {};
    private static final int VOID = 2278;
    private static final Pattern RESULT_ARGUMENT = Pattern.compile("^([^(]*+\\()\\s*+\\$1\\s*+(?:,|(?=\\)))");
    private static final Set<String> DEFERRED = Stream
            .of(SqlState.NOT_SUPPORTED, SqlState.UNDEFINED_TABLE, SqlState.UNDEFINED_FUNCTION,
                    SqlState.UNDEFINED_PARAMETER,
                    SqlState.INVALID_PARAMETER, SqlState.GROUPING_ERROR, SqlState.INVALID_COLUMN_REFERENCE,
                    SqlState.NUMERIC_OUT_OF_RANGE)
            .map(SqlState::code).collect(Collectors.toUnmodifiableSet());

    /** Prepares the text of a Parse message, which has at most one statement. */
    public Statement prepareMessage(String text, int[] declared) {
        List<String> parts = SqlLexer.split(text);
        if (parts.size() > 1) {
            throw SqlState.SYNTAX_ERROR.failure("cannot insert multiple commands into a prepared statement");
        }
        return parts.isEmpty()
                ? new Statement(text, "", null, null, List.of(), declared, null)
                : prepare(withoutResultParameter(parts.getFirst(), declared), declared);
    }

    /** pgJDBC passes the result of {@code {? = call f(?)}} as a first argument of type void, which PostgreSQL ignores. */
    private static String withoutResultParameter(String text, int[] declared) {
        return declared.length > 0 && declared[0] == VOID ? RESULT_ARGUMENT.matcher(text).replaceFirst("$1") : text;
    }

    /**
     * Prepares one statement. In a failed transaction a syntax error takes precedence over 25P02.
     *
     * @param declared the OIDs of the parameters that the client declared
     */
    public Statement prepare(String written, int[] declared) {
        String text = DatabasePrefixes.remove(written, mount);
        SessionCommand command;
        try {
            command = StatementParser.sessionCommand(text);
        } catch (SqlFailure e) {
            if (isDeferred(e)) {
                transaction.requireNotFailed();
            }
            throw e;
        }
        if (transaction.isFailed()) {
            checkSyntax(text);
        }
        transaction.admit(command);
        String verb = SqlLexer.firstWord(text);
        if (command == null) {
            return plan(text, verb, declared);
        }
        if (command instanceof SessionCommand.Execute execute) {
            // EXECUTE has the columns and the command tag of the statement that it runs.
            Statement target = statements.get(execute.name());
            return new Statement(text, target.verb(), command, null, target.columns(), types(List.of(), declared),
                    null);
        }
        String query = queryOf(command);
        if (query == null) {
            return new Statement(text, verb, command, null, columns(command), types(List.of(), declared), null);
        }
        Statement inner = plan(query, SqlLexer.firstWord(query), declared);
        if (inner.columns().isEmpty() || (inner.changes() && command instanceof SessionCommand.Cursor)) {
            throw SqlState.SYNTAX_ERROR.failure("syntax error: " + verb + " needs a query that returns rows");
        }
        return new Statement(text, verb, command, null, List.of(), inner.types(), inner);
    }

    /** Returns a session command with other declared types. The query of DECLARE or COPY keeps its dialect. */
    Statement retype(Statement command, int[] declared) {
        Statement query = command.inner();
        if (query == null || query.prepared() == null) {
            return command;
        }
        Statement inner = describe(query.sql(), query.verb(),
                executor.retype(query.prepared(), declaredTypes(declared)), declared);
        return new Statement(command.sql(), command.verb(), command.command(), null, List.of(), inner.types(), inner);
    }

    /** Checks the syntax of a statement without preparing it. An unsupported statement fails only when its turn comes. */
    public void checkSyntax(String written) {
        String text = DatabasePrefixes.remove(written, mount);
        try {
            SessionCommand command = StatementParser.sessionCommand(text);
            String query = switch (command) {
                case null -> text;
                case SessionCommand.Prepare prepare -> prepare.statement();
                default -> queryOf(command);
            };
            if (query != null) {
                executor.checkSyntax(query);
            }
        } catch (SqlFailure e) {
            if (!isDeferred(e)) {
                throw e;
            }
        }
    }

    /** Returns whether PostgreSQL reports an error of the parser only when it analyzes the statement. */
    private static boolean isDeferred(SqlFailure failure) {
        return DEFERRED.contains(failure.sqlState());
    }

    /** Returns the query inside DECLARE or COPY TO, or null. */
    private String queryOf(SessionCommand command) {
        return switch (command) {
            case SessionCommand.Cursor(CursorStatement.Declare declare) ->
                DatabasePrefixes.remove(declare.query(), mount);
            case SessionCommand.Copy(CopyStatement copy) when !copy.from() ->
                DatabasePrefixes.remove(copy.source(), mount);
            default -> null;
        };
    }

    private Statement plan(String text, String verb, int[] declared) {
        return describe(text, verb, executor.prepare(text, declaredTypes(declared)), declared);
    }

    private static Statement describe(String text, String verb, PreparedSql prepared, int[] declared) {
        int[] types = types(prepared.describedParameters(), declared);
        if (verb.equals("WITH") && prepared.kind() == PreparedSql.Kind.CHANGE) {
            return new Statement(text, StatementParser.verb(text), null, prepared, prepared.columns(), types, null);
        }

        return new Statement(text, verb, null, prepared, prepared.returnsRows() ? prepared.columns() : List.of(), types,
                null);
    }

    private static List<Column.Type> declaredTypes(int[] oids) {
        return oids.length == 0 ? List.of() : Arrays.stream(oids).mapToObj(Preparer::declaredType).toList();
    }

    private static Column.Type declaredType(int oid) {
        if (oid == VOID) {
            return Column.Type.TEXT;
        }
        DataType type = oid == PostgresType.UNKNOWN.oid() ? null : DataTypes.ofOid(oid);
        return type == null ? Column.Type.NULL : type.id();
    }

    private static int[] types(List<Column.Type> inferred, int[] declared) {
        int[] types = Arrays.copyOf(declared, Math.max(declared.length, inferred.size()));
        for (int i = 0; i < inferred.size(); i++) {
            if (types[i] == 0 || types[i] == PostgresType.UNKNOWN.oid()) {
                types[i] = DataTypes.of(inferred.get(i)).oid();
            }
        }
        for (int i = inferred.size(); i < types.length; i++) {
            if (types[i] == 0) {
                throw SqlState.INDETERMINATE_PARAMETER
                        .failure("could not determine data type of parameter $" + (i + 1));
            }
        }
        return types;
    }

    /** Returns the columns of a statement at this moment. Those of FETCH depend on the cursor that is open. */
    public List<Column> columns(Statement statement) {
        return statement.command() instanceof SessionCommand.Cursor
                ? columns(statement.command())
                : statement.columns();
    }

    private List<Column> columns(SessionCommand command) {
        return switch (command) {
            case SessionCommand.Show show -> show.name() == null
                    ? List.of(column("name"), column("setting"), column("description"))
                    : List.of(column(Settings.label(Settings.key(show.name()))));
            case SessionCommand.Cursor(CursorStatement.Fetch fetch) when fetch.show()
                    && portals.find(fetch.cursor()) instanceof Portal cursor ->
                cursor.columns;
            default -> List.of();
        };
    }

    private static Column column(String label) {
        return new Column(label, "", Column.Type.VARCHAR, 0, 0, true, "");
    }
}
