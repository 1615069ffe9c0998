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
    /** Words, names and symbols up to the table's name, in upper case. */
    private final List<String> beginning = new ArrayList<>();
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
        return !beginning.isEmpty() && CHANGES.contains(beginning.get(0));
    }

    /**
     * The text itself when the statement has a RETURNING or nothing to return.
     *
     * @param columns null for the inode or the identity columns of an INSERT
     */
    String with(String[] columns) {
        if (columns == null && !returning && isOfChange() && beginning.get(0).equals("INSERT") && !makesInodes()) {
            return sql.substring(0, end) + SqlLexer.GENERATED_KEYS;
        }
        String wanted = columns == null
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
        while (lexer.nextSignificant() != SqlLexer.Kind.END) {
            if (!lexer.is(';')) {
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
