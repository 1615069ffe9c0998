package io.nokv.jdbc;

import io.nokv.jdbc.lexer.SqlLexer;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds to the text of a change the clause RETURNING for the columns that {@code getGeneratedKeys} is to give. */
final class KeysClause {
    private static final Set<String> CHANGES = Set.of("INSERT", "UPDATE", "DELETE", "MERGE");

    private final String sql;
    /** The first token of the main statement, in upper case. */
    private String verb = "";
    private boolean returning;
    /** Behind the last token that is no ';'. */
    private int end;

    private KeysClause(String sql) {
        this.sql = sql == null ? "" : sql;
    }

    static KeysClause of(String sql) {
        KeysClause clause = new KeysClause(sql);
        clause.scan();
        return clause;
    }

    /** Whether rows that the statement returns are those that it changed. */
    boolean isOfChange() {
        return CHANGES.contains(verb);
    }

    /**
     * The text itself when the statement has a RETURNING or nothing to return.
     *
     * @param columns null for all columns
     */
    String with(String[] columns) {
        String wanted = columns == null || (columns.length == 1 && "*".equals(columns[0]))
                ? "*"
                : Stream.of(columns).map(name -> '"' + String.valueOf(name).replace("\"", "\"\"") + '"')
                        .collect(Collectors.joining(", "));
        return wanted.isEmpty() || returning || !isOfChange()
                ? sql
                : sql.substring(0, end) + " RETURNING " + wanted + sql.substring(end);
    }

    private void scan() {
        SqlLexer lexer = new SqlLexer(sql);
        boolean inWith = SqlLexer.firstWord(sql).equals("WITH");
        boolean afterParenthesis = false;
        int depth = 0;
        while (lexer.nextSignificant() != SqlLexer.Kind.END) {
            // The main statement follows the closing parenthesis of the last WITH query.
            inWith &= !(depth == 0 && afterParenthesis && CHANGES.contains(lexer.word()));
            afterParenthesis = lexer.is(')');
            depth += lexer.is('(') ? 1 : afterParenthesis ? -1 : 0;
            if (!lexer.is(';') && !inWith) {
                token(lexer.text().toUpperCase(Locale.ROOT));
                end = lexer.end();
            }
        }
    }

    private void token(String token) {
        returning |= token.equals("RETURNING");
        if (verb.isEmpty()) {
            verb = token;
        }
    }
}
