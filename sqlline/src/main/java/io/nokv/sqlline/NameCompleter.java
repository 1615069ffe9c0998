package io.nokv.sqlline;

import io.nokv.jdbc.SearchPathCatalog;
import io.nokv.jdbc.lexer.SqlLexer;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;
import org.jspecify.annotations.Nullable;

/** The completion of tables, columns, system columns, NoKV's functions and paths. It reads the names at each Tab, so they follow the session's definitions and privileges. */
final class NameCompleter implements Completer {
    private static final Pattern TABLE_COMMAND = Pattern
            .compile("\\s*!(describe|columns|systemcolumns|primarykeys|indexes|importedkeys|exportedkeys)\\s.*");
    private static final Pattern PLAIN_NAME = Pattern.compile("[a-z_][a-z0-9_]*");
    private static final Set<String> BEFORE_TABLE = Set.of("from", "join", "into", "update", "table", "truncate",
            "describe", "view", "references");
    private static final Set<String> BEFORE_FUNCTION = Set.of("from", "join");
    /** The tokens after which a table function can follow within FROM. */
    private static final Set<String> BEFORE_FURTHER_FUNCTION = Set.of(",", "(", "lateral");

    private final Completer ofSqlLine;
    private final Supplier<@Nullable Connection> connection;

    /** Creates a completer that leaves keywords and shell commands to {@code ofSqlLine}. */
    NameCompleter(Completer ofSqlLine, Supplier<@Nullable Connection> connection) {
        this.ofSqlLine = ofSqlLine;
        this.connection = connection;
    }

    static boolean appliesTo(String input) {
        return !input.stripLeading().startsWith("!") || TABLE_COMMAND.matcher(input).matches();
    }

    @Override
    public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
        if (!(line instanceof NameAtCursor name)) {
            ofSqlLine.complete(reader, line, candidates);
            return;
        }
        // A tab at the start of a line is the indentation of pasted text.
        boolean isIndentation = name.line()
                .substring(name.line().lastIndexOf('\n', name.cursor() - 1) + 1, name.cursor()).isBlank();
        Connection current = (name.isInLiteral() && name.word().isEmpty()) || isIndentation ? null : connection.get();
        if (current == null) {
            return;
        }
        List<String> before = tokens(name.line().substring(0, name.cursor() - name.word().length()));
        String previous = before.isEmpty() ? ";" : before.getLast();
        Set<String> names = new TreeSet<>();
        try {
            DatabaseMetaData catalog = SearchPathCatalog.of(current);
            if (name.isInLiteral()) {
                PathCompleter.complete(current, name.word(), candidates);
            } else if (previous.equals(".") && before.size() > 1) {
                addQualified(catalog, before.get(before.size() - 2), tokens(name.line()), names);
            } else if (BEFORE_TABLE.contains(previous) || TABLE_COMMAND.matcher(name.line()).matches()) {
                names.addAll(tables(catalog, null));
                if (BEFORE_FUNCTION.contains(previous)) {
                    addFunctions(catalog, DatabaseMetaData.functionReturnsTable, name.word(), candidates);
                }
            } else {
                ofSqlLine.complete(reader, line, candidates);
                if (!previous.equals(";")) {
                    addUnqualified(catalog, tokens(name.line()), names);
                    addFunctions(catalog, DatabaseMetaData.functionNoTable, name.word(), candidates);
                    if (BEFORE_FURTHER_FUNCTION.contains(previous) && before.contains("from")) {
                        addFunctions(catalog, DatabaseMetaData.functionReturnsTable, name.word(), candidates);
                    }
                }
            }
        } catch (SQLException e) {
            reader.printAbove(ControlCharacters.escape("cannot complete the name: " + e.getMessage()));
        }
        // The terminal would interpret the control characters of a name.
        names.stream().filter(each -> ControlCharacters.escape(each).equals(each))
                .map(each -> PLAIN_NAME.matcher(each).matches() && !name.word().startsWith("\"")
                        ? each
                        : '"' + each.replace("\"", "\"\"") + '"')
                .forEach(each -> candidates.add(new Candidate(each)));
    }

    /** Returns the tokens of a text in lower case, and names without their quotes. */
    private static List<String> tokens(String sql) {
        List<String> tokens = new ArrayList<>();
        for (SqlLexer lexer = new SqlLexer(sql); lexer.nextSignificant() != SqlLexer.Kind.END;) {
            tokens.add(lexer.text().replaceAll("^\"|\"$", "").replace("\"\"", "\"").toLowerCase(Locale.ROOT));
        }
        return tokens;
    }

    /** Adds the tables of a schema, or the columns of a table or its alias. */
    private static void addQualified(DatabaseMetaData catalog, String qualifier, List<String> tokens, Set<String> names)
            throws SQLException {
        names.addAll(tables(catalog, exactly(qualifier)));
        for (String table : tables(catalog, null)) {
            String lower = table.toLowerCase(Locale.ROOT);
            if (lower.equals(qualifier) || Collections.indexOfSubList(tokens, List.of(lower, qualifier)) >= 0
                    || Collections.indexOfSubList(tokens, List.of(lower, "as", qualifier)) >= 0) {
                addColumns(catalog, exactly(table), names);
            }
        }
    }

    /** Adds all tables, and the columns of those that the input names. Before it names one, any column can follow. */
    private static void addUnqualified(DatabaseMetaData catalog, List<String> tokens, Set<String> names)
            throws SQLException {
        Set<String> tables = tables(catalog, null);
        List<String> named = tables.stream().filter(table -> tokens.contains(table.toLowerCase(Locale.ROOT)))
                .map(NameCompleter::exactly).toList();
        for (String pattern : named.isEmpty() ? List.of("%") : named) {
            addColumns(catalog, pattern, names);
        }
        names.addAll(tables);
    }

    /** Adds the functions of one kind with their opening parenthesis, in the case in which the user has begun the name. */
    private static void addFunctions(DatabaseMetaData catalog, int kind, String word, List<Candidate> candidates)
            throws SQLException {
        boolean isLowerCase = word.equals(word.toLowerCase(Locale.ROOT));
        try (ResultSet functions = catalog.getFunctions(null, null, exactly(word) + "%")) {
            while (functions.next()) {
                String name = functions.getString("FUNCTION_NAME");
                String call = (isLowerCase ? name.toLowerCase(Locale.ROOT) : name.toUpperCase(Locale.ROOT)) + "(";
                if (functions.getInt("FUNCTION_TYPE") == kind) {
                    candidates.add(new Candidate(call, call, null, null, null, null, false));
                }
            }
        }
    }

    private static Set<String> tables(DatabaseMetaData catalog, @Nullable String schema) throws SQLException {
        return values(catalog.getTables(null, schema, "%", null), "TABLE_NAME");
    }

    private static void addColumns(DatabaseMetaData catalog, String pattern, Set<String> names) throws SQLException {
        names.addAll(values(catalog.getColumns(null, null, pattern, "%"), "COLUMN_NAME"));
        names.addAll(values(catalog.getPseudoColumns(null, null, pattern, "%"), "COLUMN_NAME"));
    }

    private static Set<String> values(ResultSet rows, String column) throws SQLException {
        try (rows) {
            Set<String> values = new TreeSet<>();
            while (rows.next()) {
                values.add(rows.getString(column));
            }
            return values;
        }
    }

    private static String exactly(String name) {
        return name.replaceAll("[\\\\%_]", "\\\\$0");
    }
}
