package io.nokv.jdbc;

import io.nokv.jdbc.lexer.SqlLexer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds to the text of a change the clause RETURNING for the columns that {@code getGeneratedKeys} is to give. */
final class KeysClause {
    private static final Set<String> CHANGES = Set.of("INSERT", "UPDATE", "DELETE", "MERGE");
    /** Tables whose new rows get an inode. */
    private static final Set<String> NUMBERED = Set.of("ENTRIES", "DENTRIES");

    private final String sql;
    private final boolean likePostgres;
    /** Words, names and symbols up to the table's name, in upper case. */
    private final List<String> beginning = new ArrayList<>();
    private boolean returning;
    /** Behind the last token that is no ';'. */
    private int end;

    private KeysClause(String sql, boolean likePostgres) {
        this.likePostgres = likePostgres;
        this.sql = sql == null ? "" : sql;
    }

    static KeysClause of(String sql, boolean likePostgres) {
        KeysClause clause = new KeysClause(sql, likePostgres);
        clause.scan();
        return clause;
    }

    /** Whether rows that the statement returns are those that it changed. */
    boolean isOfChange() {
        return !beginning.isEmpty() && CHANGES.contains(beginning.get(0));
    }

    /**
     * The text itself when the statement has a RETURNING or nothing to return.
     *
     * @param columns null for the inode or the identity columns of an INSERT, or for all columns as with pgJDBC
     */
    String with(String[] columns) {
        if (columns == null && !likePostgres && !returning && isOfChange() && beginning.get(0).equals("INSERT")
                && !makesInodes()) {
            return sql.substring(0, end) + SqlLexer.GENERATED_KEYS;
        }
        boolean isAll = columns == null ? likePostgres : columns.length == 1 && "*".equals(columns[0]);
        String wanted = isAll
                ? "*"
                : columns == null
                        ? makesInodes() ? "inode" : ""
                        : Stream.of(columns).map(name -> '"' + String.valueOf(name).replace("\"", "\"\"") + '"')
                                .collect(Collectors.joining(", "));
        return wanted.isEmpty() || returning || !isOfChange()
                ? sql
                : sql.substring(0, end) + " RETURNING " + wanted + sql.substring(end);
    }

    /** INSERT INTO [schema.]table */
    private boolean makesInodes() {
        int table = beginning.size() > 4 && beginning.get(3).equals(".") ? 4 : 2;
        return beginning.size() > table && beginning.get(0).equals("INSERT") && NUMBERED.contains(beginning.get(table));
    }

    private void scan() {
        SqlLexer lexer = new SqlLexer(sql);
        boolean inWith = likePostgres && SqlLexer.firstWord(sql).equals("WITH");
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
        if (beginning.size() < 5) {
            beginning.add(token.replace("\"", ""));
        }
    }
}
