package io.nokv.sql.parse.syntax;

import io.nokv.jdbc.lexer.SqlLexer;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.ExplainOptions;
import io.nokv.sql.parse.ParsedStatement;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.SessionCommand;
import io.nokv.sql.parse.TypeName;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlWith;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the parser. A table maps the first keyword of each statement to the rule that reads it. Thread-safe.
 *
 * <p>
 * All methods fail with 42601 for a syntax error, 0A000 for a construct that NoKV lacks, and 54000 or 54001 for a statement that exceeds a
 * limit.
 */
public final class StatementParser {
    public static final int MAX_BYTES = 1 << 20;

    private static final Set<String> DEFINITIONS = Set.of("CREATE", "ALTER", "DROP", "GRANT", "REVOKE", "TRUNCATE",
            "ANALYZE", "ANALYSE", "VACUUM", "COMMENT", "REASSIGN");

    private static final Pattern INTO = Pattern.compile("INTO", Pattern.CASE_INSENSITIVE | Pattern.LITERAL);

    private StatementParser() {}

    /**
     * Parses one statement, which may end with a semicolon.
     *
     * @param deadline runs for each token, and throws to end parsing
     */
    public static ParsedStatement parse(@Nullable String sql, Runnable deadline) {
        if (sql == null) {
            throw SqlState.SYNTAX_ERROR.failure("the statement is missing: the SQL text is null");
        }
        if (!isWithinLimit(sql)) {
            throw SqlState.LIMIT_EXCEEDED.failure("statement exceeds the limit of " + MAX_BYTES + " bytes");
        }
        return parse(new TokenStream(sql, deadline));
    }

    static ParsedStatement parse(TokenStream in) {
        if (in.isEnd()) {
            throw SqlState.SYNTAX_ERROR.failure("the statement is empty");
        }
        try {
            ParsedStatement statement = statement(in);
            in.expectEnd();
            return statement;
        } catch (StackOverflowError e) {
            // The limits bound the recursion, but a small stack may not hold it. The planner then retries on a large one.
            throw SqlErrors.of(e);
        }
    }

    public static ParsedStatement parse(@Nullable String sql) {
        return parse(sql, () -> {});
    }

    /** Returns whether a text has at most {@link #MAX_BYTES} bytes. */
    public static boolean isWithinLimit(String sql) {
        return sql.length() <= MAX_BYTES / 3
                || (sql.length() <= MAX_BYTES && sql.getBytes(StandardCharsets.UTF_8).length <= MAX_BYTES);
    }

    /** Parses a session command. Returns null for any other statement, of which it reads only the first word. */
    public static @Nullable SessionCommand sessionCommand(String sql) {
        return SessionCommandParser.RULES.containsKey(SqlLexer.firstWord(sql))
                && parse(sql) instanceof SessionCommand command
                        ? command
                        : null;
    }

    /** Parses a statement about users, indexes, tables or views. Returns null for any other statement, which it does not parse. */
    public static @Nullable ParsedStatement definition(@Nullable String sql) {
        if (sql == null) {
            return null;
        }
        String first = SqlLexer.firstWord(sql);
        return DEFINITIONS.contains(first) || (first.equals("EXPLAIN") && new TokenStream(sql, () -> {}).is(1, "ALTER"))
                || ((first.equals("SELECT") || first.equals("WITH")) && hasInto(sql))
                        ? parse(sql)
                        : null;
    }

    /** Returns whether a text has the keyword INTO outside parentheses, other than in INSERT INTO or MERGE INTO. */
    private static boolean hasInto(String sql) {
        if (!INTO.matcher(sql).find()) {
            return false;
        }
        SqlLexer lexer = new SqlLexer(sql);
        int depth = 0;
        for (String previous = ""; lexer.nextSignificant() != SqlLexer.Kind.END; previous = lexer.word()) {
            depth += lexer.is('(') ? 1 : lexer.is(')') ? -1 : 0;
            if (depth == 0 && lexer.word().equals("INTO") && !previous.equals("INSERT") && !previous.equals("MERGE")) {
                return true;
            }
        }
        return false;
    }

    /** Returns the first keyword of a statement in upper case. For a statement that starts with WITH, it returns the keyword after the clause. */
    public static String verb(String change) {
        String first = SqlLexer.firstWord(change);
        if (!first.equals("WITH") || !(parse(change) instanceof ParsedStatement.Planned planned)) {
            return first;
        }
        return planned.tree() instanceof SqlWith with && with.body.isA(SqlKind.DML)
                ? with.body.getKind().name()
                : "SELECT";
    }

    /** Parses an expression that was parsed before as part of a statement. */
    public static SqlNode expression(String text) {
        return new QueryParser(new TokenStream(text, () -> {})).expressions().expression();
    }

    /** Parses the name of a type that was parsed before as part of a statement. */
    public static TypeName type(String text) {
        return new TypeParser(new TokenStream(text, () -> {})).type();
    }

    private static ParsedStatement statement(TokenStream in) {
        if (in.acceptUnlisted("SHOW", "TABLES")) {
            return parse(
                    "SELECT table_name FROM information_schema.tables WHERE lower(table_schema) IN ('public', 'nokv')"
                            + " ORDER BY table_name");
        }
        if (in.is("ALTER") && in.is(1, "SYSTEM") && in.is(2, "SET") && in.is(3, "NOKV")) {
            if (in.is(5, "POSTGRES_MODE")) {
                return restated(in, "nokv.postgres_mode", Set.of("on", "true"),
                        "every database has PostgreSQL's behavior since release 0.10.0");
            }
            if (in.is(5, "REGEX_RULES")) {
                return restated(in, "nokv.regex_rules", Set.of("dialect"), "queries have PostgreSQL's rules since"
                        + " release 0.10.0, and stored definitions keep theirs; adapt the patterns of your queries");
            }
        }
        RelationStatementParser relations = new RelationStatementParser(in);
        if (relations.applies()) {
            return relations.statement();
        }
        RelationStatement ofObject = new ObjectStatementParser(in).statement();
        if (ofObject != null) {
            return ofObject;
        }
        UnsupportedStatements.reject(in);
        Function<TokenStream, SessionCommand> command = SessionCommandParser.RULES.get(in.key());
        if (command != null) {
            return command.apply(in);
        }
        return switch (in.key()) {
            case "CREATE", "ALTER", "DROP" -> in.is(1, "INDEX") || in.is(1, "UNIQUE")
                    ? new IndexStatementParser(in).statement()
                    : new UserStatementParser(in).definition();
            case "GRANT", "REVOKE" -> new UserStatementParser(in).privileges();
            case "EXPLAIN" -> {
                ExplainOptions options = new ExplainParser(in).options();
                if (!options.analyze()) {
                    in.setOnlyPlanned();
                }
                UnsupportedStatements.reject(in);
                if (in.is("EXECUTE") || in.is("DECLARE")) {
                    throw in.unsupported("EXPLAIN " + in.key());
                }
                yield planned(in, options, "a query, INSERT, UPDATE, DELETE or MERGE");
            }
            case "DESCRIBE", "DESC" -> describe(in);
            case "SELECT", "WITH" -> queryOrTable(in);
            default -> planned(in, null, "a statement");
        };
    }

    private static ParsedStatement restated(TokenStream in, String name, Set<String> accepted, String hint) {
        in.expect("ALTER");
        in.expect("SYSTEM");
        SessionCommand set = Objects.requireNonNull(SessionCommandParser.RULES.get("SET")).apply(in);
        String value = set instanceof SessionCommand.Assign assign
                ? String.join(", ", assign.assignments().getFirst().values())
                : "";
        if (!accepted.contains(value.toLowerCase(Locale.ROOT))) {
            throw SqlState.INVALID_PARAMETER.failure("invalid value for parameter \"" + name + "\": \"" + value + "\"")
                    .withHint(hint);
        }
        return new ParsedStatement.RestatedSetting();
    }

    /** SELECT INTO becomes CREATE TABLE AS. Blanks replace the INTO clause, so that errors keep their positions. */
    private static ParsedStatement queryOrTable(TokenStream in) {
        Token first = in.peek();
        QueryParser queries = new QueryParser(in).acceptingInto();
        ParsedStatement statement = queries.statement(null);
        QueryParser.Into into = queries.intoClause();
        if (into == null) {
            return statement;
        }
        StringBuilder query = new StringBuilder(in.paddedTextFrom(first));
        int shift = query.length() - in.textFrom(first).length() - first.start();
        for (int at = into.start() + shift; at < into.end() + shift; at++) {
            query.setCharAt(at, query.charAt(at) == '\n' ? '\n' : ' ');
        }
        return new RelationStatement.CreateTableAs(into.table(), List.of(), TableDefinition.OnCommit.PRESERVE_ROWS,
                query.toString(), true);
    }

    private static ParsedStatement planned(TokenStream in, @Nullable ExplainOptions explain, String expected) {
        return switch (in.key()) {
            case "INSERT", "UPDATE", "DELETE", "MERGE", "WITH", "SELECT", "VALUES", "VALUE", "TABLE", "(" ->
                new QueryParser(in).statement(explain);
            default -> throw in.error(expected);
        };
    }

    /** Returns the lower-case name of the built-in table that a DESCRIBE lists. Returns null for any other statement. */
    public static @Nullable String describedBuiltIn(String sql) {
        List<String> names = SqlLexer.firstWord(sql).equals("DESCRIBE")
                ? describedName(new TokenStream(sql, () -> {}))
                : List.of();
        return !names.isEmpty() && isBuiltIn(names) ? names.getLast().toLowerCase(Locale.ROOT) : null;
    }

    /** Reads DESCRIBE with the name of a table, and returns its parts. Returns none if a statement follows instead. */
    private static List<String> describedName(TokenStream in) {
        in.next();
        in.acceptUnlisted("TABLE");
        return in.isName(0) && (in.peek(1).kind() == Token.Kind.END || in.is(1, "."))
                ? in.tableName().names
                : List.of();
    }

    private static boolean isBuiltIn(List<String> names) {
        return names.size() == 1
                ? Catalog.isProtected(names.getLast())
                : names.size() == 2 && Catalog.isReserved(names.getFirst(), names.getLast());
    }

    /** Reads DESCRIBE of a table, which lists its columns, or of a statement, which explains it. */
    private static ParsedStatement describe(TokenStream in) {
        List<String> names = describedName(in);
        if (names.isEmpty()) {
            in.acceptUnlisted("STATEMENT");
            return planned(in, ExplainOptions.PLAIN, "a table name or a statement");
        }
        String schema = names.size() == 1 ? Catalog.SCHEMA : names.getFirst();
        String columns = "SELECT column_name, data_type, character_maximum_length, is_nullable"
                + " FROM information_schema.columns";
        if (isBuiltIn(names)) {
            return parse(columns + " WHERE lower(table_schema) = '" + schema.toLowerCase(Locale.ROOT)
                    + "' AND table_name = '" + names.getLast().toLowerCase(Locale.ROOT)
                    + "' ORDER BY ordinal_position");
        }
        // The cast resolves the name when the statement runs, and fails with 42P01.
        String name = names.stream()
                .map(part -> part.matches("[a-zA-Z_]\\w*") ? part : '"' + part.replace("\"", "\"\"") + '"')
                .collect(Collectors.joining("."));
        return parse(columns + " JOIN pg_catalog.pg_namespace n ON nspname = lower(table_schema)"
                + " JOIN pg_catalog.pg_class c ON relnamespace = n.oid AND relname = table_name WHERE c.oid = '"
                + name.replace("'", "''") + "'::regclass ORDER BY ordinal_position");
    }
}
