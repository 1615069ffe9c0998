package io.nokv.sql.parse.syntax;

import io.nokv.sql.parse.CopyStatement;
import io.nokv.sql.parse.HistoricalTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.util.SqlBasicVisitor;
import org.jspecify.annotations.Nullable;

/** The rewriting of an expression that is kept as text. */
public final class ExpressionText {
    private static final Pattern PLAIN = Pattern.compile("[a-z_][a-z0-9_]*+");

    private ExpressionText() {}

    /** Returns the names that an expression without subqueries uses as columns, in lower case and without qualifiers. */
    public static List<String> columns(String expression) {
        return identifiers(expression).values().stream().map(name -> name.names.getLast().toLowerCase(Locale.ROOT))
                .distinct().sorted().toList();
    }

    /** Removes the qualifiers of the columns in an expression without subqueries, and applies {@code rename} to their names. */
    public static String withColumns(String expression, UnaryOperator<String> rename) {
        Map<Long, SqlIdentifier> columns = identifiers(expression);
        TokenStream in = new TokenStream(expression, () -> {});
        StringBuilder text = new StringBuilder();
        int copied = 0;
        while (!in.isEnd()) {
            Token first = in.next();
            SqlIdentifier column = columns.get(start(first.position()));
            if (column == null || !first.isName() || !first.value().equalsIgnoreCase(column.names.getFirst())) {
                continue;
            }
            Token last = first;
            for (int i = 1; i < column.names.size(); i++) {
                in.next();
                last = in.next();
            }
            String name = rename.apply(last.value());
            text.append(expression, copied, first.start())
                    .append(name.equals(last.value()) ? expression.substring(last.start(), last.end()) : quoted(name));
            copied = last.end();
        }
        return text.append(expression, copied, expression.length()).toString();
    }

    /** Omits the quotes if the name is read as a column without them. */
    private static String quoted(String name) {
        boolean isPlain = PLAIN.matcher(name).matches() && !name.startsWith("current_") && !name.startsWith("local")
                && !name.endsWith("user") && !Keywords.mayBeKeyword(name.toUpperCase(Locale.ROOT));
        return isPlain ? name : CopyStatement.quoted(name);
    }

    private static Map<Long, SqlIdentifier> identifiers(String expression) {
        Map<Long, SqlIdentifier> found = new HashMap<>();
        StatementParser.expression(expression).accept(new SqlBasicVisitor<@Nullable Void>() {
            @Override
            public @Nullable Void visit(SqlIdentifier name) {
                found.put(start(name.getParserPosition()), name);
                return null;
            }
        });
        return found;
    }

    private static long start(SqlParserPos position) {
        return ((long) position.getLineNum() << Integer.SIZE) | position.getColumnNum();
    }

    /**
     * Returns the query for the argument of AS OF.
     *
     * @param firstParameter the index of the first {@code ?} in the expression
     */
    static HistoricalTable.VersionQuery versionQuery(String expression, boolean isTime, int firstParameter) {
        TokenStream in = new TokenStream(expression, () -> {});
        List<Integer> parameters = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        int copied = 0;
        while (!in.isEnd()) {
            Token token = in.next();
            if (token.isParameter()) {
                parameters.add(token.kind() == Token.Kind.NUMBERED_PARAMETER
                        ? Integer.parseInt(token.value()) - 1
                        : firstParameter + parameters.size());
                text.append(expression, copied, token.start()).append('?');
                copied = token.end();
            }
        }
        text.append(expression, copied, expression.length());
        return new HistoricalTable.VersionQuery(
                "SELECT version_of(" + (isTime ? "CAST((" + text + ") AS timestamp)" : text) + ")",
                List.copyOf(parameters));
    }
}
