package io.nokv.sql.parse;

import io.nokv.sql.error.SqlState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Clauses of PostgreSQL that Calcite's grammar does not have, as calls that {@link RowChoice} and {@link ZonedTimes} know.
 * They are looked for only in a text that the parser did not take.
 */
final class PostgresClauses {
    /** Where in a query a token stands. */
    private enum Place {
        NO_QUERY, BEHIND_SELECT, IN_FROM, BEHIND_FROM
    }

    private static final Pattern AMOUNT = Pattern
            .compile("'\\s*([+-]?\\d{1,8})\\s*(SECOND|MINUTE|HOUR|DAY|WEEK|MONTH|YEAR)S?\\s*'");
    private static final Set<String> ENDS_OF_FROM = Set.of("WHERE", "GROUP", "HAVING", "WINDOW", "ORDER", "LIMIT",
            "UNION", "INTERSECT", "EXCEPT");

    private final String sql;
    private final Tokens tokens;
    private final TokenEdits edits;
    private boolean changed;

    private PostgresClauses(String sql) {
        this.sql = sql;
        this.tokens = Tokens.of(sql);
        this.edits = new TokenEdits(sql, tokens);
    }

    /** The text itself when it has none of them. */
    static String translated(String sql) {
        PostgresClauses clauses = new PostgresClauses(sql);
        clauses.look();
        return clauses.changed ? clauses.edits.written() : sql;
    }

    private void look() {
        Deque<Place> places = new ArrayDeque<>();
        places.push(Place.NO_QUERY);
        int zonedStart = -1;
        int zonedEnd = -1;
        for (int i = 0; i < tokens.size(); i++) {
            if (tokens.is(i, '(')) {
                places.push(Place.NO_QUERY);
            } else if (tokens.is(i, ')') && places.size() > 1) {
                places.pop();
            }
            if (places.peek() == Place.IN_FROM && ENDS_OF_FROM.contains(tokens.word(i))) {
                enter(places, Place.BEHIND_FROM);
            } else if (places.peek() == Place.IN_FROM) {
                functionAsTable(i);
            }
            switch (tokens.word(i)) {
                case "SELECT" -> enter(places, Place.BEHIND_SELECT);
                case "FROM" -> enter(places,
                        tokens.word(i - 1).equals("DISTINCT")
                                ? places.peek()
                                : places.peek() == Place.BEHIND_SELECT ? Place.IN_FROM : Place.BEHIND_FROM);
                case "WHERE", "GROUP", "HAVING" -> oneRow(places, i);
                case "DISTINCT" -> distinctOn(i);
                case "FETCH" -> fetch(i);
                case "INTERVAL" -> interval(i + 1);
                case "LIKE", "ILIKE" -> likeAny(i);
                case "UNNEST" -> {
                    boolean inFrom = Set.of("FROM", "JOIN", "LATERAL").contains(tokens.word(i - 1))
                            || tokens.is(i - 1, ',') && places.peek().compareTo(Place.IN_FROM) >= 0;
                    if (!inFrom && tokens.is(i + 1, '(')) {
                        edits.instead(i, ListedRows.UNNEST);
                        changed = true;
                    }
                }
                case "AT" -> {
                    if (i > 0 && tokens.word(i + 1).equals("TIME") && tokens.word(i + 2).equals("ZONE")) {
                        zonedStart = zonedEnd == i - 1 ? zonedStart : Operands.start(tokens, i - 1);
                        zonedEnd = zoned(i, zonedStart);
                    }
                }
                default -> {
                }
            }
        }
    }

    private static void enter(Deque<Place> places, Place place) {
        places.pop();
        places.push(place);
    }

    /** Without TABLE(...) the parser takes an argument that begins with a name for the definition of a column. */
    private void functionAsTable(int name) {
        boolean isTable = tokens.is(name - 1, ',') || Set.of("FROM", "JOIN", "LATERAL").contains(tokens.word(name - 1))
                && !tokens.word(name - 2).equals("DISTINCT");
        if (isTable && tokens.is(name + 1, '(')
                && (FunctionOperator.find(tokens.word(name)) != null || CatalogFunctions.has(tokens.word(name)))) {
            edits.before(name, "TABLE(");
            edits.behind(Operands.end(tokens, name + 1), ")");
            changed = true;
        }
    }

    /** INTERVAL '30 days' is INTERVAL '30' DAY. */
    private void interval(int text) {
        Matcher amount = AMOUNT
                .matcher(tokens.isKind(text, Tokens.Kind.TEXT) ? tokens.text(text).toUpperCase(Locale.ROOT) : "");
        if (amount.matches()) {
            boolean isWeeks = amount.group(2).equals("WEEK");
            edits.instead(text, "'" + Long.parseLong(amount.group(1)) * (isWeeks ? 7 : 1) + "' "
                    + (isWeeks ? "DAY" : amount.group(2)) + "(9)");
            changed = true;
        }
    }

    /** SELECT without FROM is over one row. */
    private void oneRow(Deque<Place> places, int clause) {
        if (places.peek() == Place.BEHIND_SELECT && !tokens.word(clause - 1).equals("WITHIN")) {
            edits.before(clause, "FROM (VALUES (0)) AS nokv_row ");
            enter(places, Place.BEHIND_FROM);
            changed = true;
        }
    }

    /** SELECT DISTINCT ON (a, b) c: the first item of the list says what is distinct. */
    private void distinctOn(int distinct) {
        if (tokens.word(distinct + 1).equals("ON") && tokens.is(distinct + 2, '(')) {
            edits.instead(distinct, RowChoice.DISTINCT_ON);
            edits.instead(distinct + 1, "");
            edits.behind(Operands.end(tokens, distinct + 2), ",");
            changed = true;
        }
    }

    /** x LIKE ANY (array): x = ANY (LIKE of the array). */
    private void likeAny(int like) {
        boolean quantified = Set.of("ANY", "SOME", "ALL").contains(tokens.word(like + 1)) && tokens.is(like + 2, '(');
        if (quantified) {
            boolean negated = tokens.word(like - 1).equals("NOT");
            edits.instead(like, "=");
            if (negated) {
                edits.instead(like - 1, "");
            }
            edits.behind(like + 2, "NOKV_" + (negated ? "NOT_" : "") + tokens.word(like) + "(");
            edits.before(Operands.end(tokens, like + 2), ")");
            changed = true;
        }
    }

    /** FETCH FIRST [n] ROWS WITH TIES: the last item of ORDER BY says so. */
    private void fetch(int fetch) {
        int rows = fetch + 2;
        if (tokens.word(rows).startsWith("ROW")) {
            edits.before(rows, "1 ");
            changed = true;
        } else {
            rows = Operands.end(tokens, rows) + 1;
        }
        if (tokens.word(rows + 1).equals("WITH") && tokens.word(rows + 2).equals("TIES")) {
            edits.instead(rows + 1, "ONLY");
            edits.instead(rows + 2, "");
            int behindOrder = fetch;
            for (int i = fetch - 1; i >= Math.max(0, fetch - 3); i--) {
                behindOrder = tokens.word(i).equals("OFFSET") ? i : behindOrder;
            }
            requireOrder(behindOrder);
            edits.before(behindOrder, ", " + RowChoice.WITH_TIES + "() ");
            changed = true;
        }
    }

    private void requireOrder(int end) {
        int depth = 0;
        for (int i = end - 1; i >= 0 && depth >= 0; i--) {
            depth += tokens.is(i, ')') ? 1 : tokens.is(i, '(') ? -1 : 0;
            if (depth == 0 && tokens.word(i).equals("ORDER")) {
                return;
            }
        }
        throw SqlState.SYNTAX_ERROR.failure("syntax error: WITH TIES needs an ORDER BY");
    }

    /** The last token of the whole expression. */
    private int zoned(int at, int start) {
        int end = Operands.end(tokens, at + 3);
        if (end >= tokens.size()) {
            return at;
        }
        edits.before(start, ZonedTimes.AT_TIME_ZONE + "(");
        edits.instead(at, ",");
        edits.instead(at + 1, "");
        edits.instead(at + 2, "");
        edits.behind(end, ")");
        changed = true;
        return end;
    }
}
