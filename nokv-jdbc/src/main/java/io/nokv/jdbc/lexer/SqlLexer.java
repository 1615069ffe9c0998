package io.nokv.jdbc.lexer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;

/**
 * A lexer with PostgreSQL's rules: block comments nest, a line comment ends at LF or CR, and only an escape string treats a backslash as an
 * escape. It accepts any input: a literal or comment without an end extends to the end of the text. Not thread-safe.
 *
 * <p>
 * Comments did not nest up to release 0.2.0. If nesting leaves a comment without an end, it ends at its first closing
 * delimiter. A comment can therefore contain a pattern such as <code>/data/&#42;</code>.
 */
public final class SqlLexer {
    /** The end of an INSERT by which the driver of release 0.9.0 requests the serial and identity columns. */
    public static final String GENERATED_KEYS = " /* nokv: return generated keys */";
    /** The start of a prepared statement whose client fetches the rows of a batch, as its generated keys. */
    public static final String BATCH_KEYS = "/* nokv: keep the keys of batches */";

    /** The kinds of token. */
    public enum Kind {
        /** A keyword or an unquoted identifier. */
        WORD,
        /** A digit and the digits, letters and underscores after it. A decimal point is a separate symbol. */
        NUMBER,
        /** A numbered parameter, such as {@code $1}. */
        PARAMETER,
        /** A string in single quotes. */
        STRING,
        /** A string with backslash escapes, {@code E'...'}. */
        ESCAPE_STRING,
        /** A dollar-quoted string, {@code $tag$...$tag$}. */
        DOLLAR_STRING,
        /** An identifier in double quotes. */
        QUOTED_NAME,
        /** Any other single character. */
        SYMBOL,
        /** A run of white space. */
        SPACE,
        /** A comment from two hyphens to the end of the line, without the line break. */
        LINE_COMMENT,
        /** A block comment with the comments nested in it. */
        BLOCK_COMMENT,
        /** The end of the text. */
        END;

        /** Returns whether tokens of this kind only separate other tokens. */
        public boolean isBlank() {
            return this == SPACE || this == LINE_COMMENT || this == BLOCK_COMMENT;
        }

        public boolean isString() {
            return this == STRING || this == ESCAPE_STRING || this == DOLLAR_STRING;
        }
    }

    private final String sql;
    private Kind kind = Kind.SPACE;
    private int start;
    private int end;
    private boolean terminated = true;
    /** Whether the current token is a comment that does not nest. */
    private boolean flat;
    /** The starts of the comments that nesting leaves without an end. They are recorded so that each does not search the whole text again. */
    private final BitSet unclosed = new BitSet(0);
    /** The position from which no comment nests. */
    private int flatFrom = Integer.MAX_VALUE;

    public SqlLexer(String sql) {
        this.sql = sql;
    }

    /** Splits a text at its semicolons. Omits the semicolons, and the parts that have only white space and comments. */
    public static List<String> split(String sql) {
        List<String> statements = new ArrayList<>(1);
        SqlLexer lexer = new SqlLexer(sql);
        int from = 0;
        boolean empty = true;
        do {
            lexer.next();
            if (lexer.kind == Kind.END || lexer.is(';')) {
                if (!empty) {
                    statements.add(sql.substring(from, lexer.start));
                }
                from = lexer.end;
                empty = true;
            } else if (!lexer.kind.isBlank() || !lexer.terminated) {
                empty = false;
            }
        } while (lexer.kind != Kind.END);
        return statements;
    }

    /** Returns the first keyword of a statement in upper case, or an empty string. Skips opening parentheses. */
    public static String firstWord(String sql) {
        SqlLexer lexer = new SqlLexer(sql);
        do {
            lexer.nextSignificant();
        } while (lexer.is('('));
        return lexer.word();
    }

    /** Makes the next token start at {@code position}. */
    public void seek(int position) {
        end = position;
    }

    /** Advances to the next token that is neither white space nor a terminated comment. */
    public Kind nextSignificant() {
        do {
            next();
        } while (kind.isBlank() && terminated);
        return kind;
    }

    /** Advances to the next token. */
    public Kind next() {
        start = end;
        terminated = true;
        kind = start < sql.length() ? scan(sql.charAt(end++)) : Kind.END;
        return kind;
    }

    public Kind kind() {
        return kind;
    }

    public int start() {
        return start;
    }

    /** Returns the position after the token's last character. */
    public int end() {
        return end;
    }

    /** Returns false for a literal, quoted name or block comment whose closing delimiter is missing. */
    public boolean isTerminated() {
        return terminated;
    }

    /**
     * Returns whether the token is a comment that ends only because it does not nest, although a comment seems to begin in it: after white space. More
     * text could close it, so a reader of incomplete input must not execute what follows.
     */
    public boolean mayContinue() {
        if (kind != Kind.BLOCK_COMMENT || !flat) {
            return false;
        }
        for (int at = start + 2; at < end; at++) {
            if (sql.startsWith("/*", at) && (at == start + 2 || isSpace(sql.charAt(at - 1)))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the token as it is written. */
    public String text() {
        return sql.substring(start, end);
    }

    /** Returns the token in upper case if it is a word, and otherwise an empty string. */
    public String word() {
        return kind == Kind.WORD ? text().toUpperCase(Locale.ROOT) : "";
    }

    public boolean is(char symbol) {
        return kind == Kind.SYMBOL && sql.charAt(start) == symbol;
    }

    /**
     * Finds the continuation of a string: SQL joins two quoted parts if white space with a line break is all that separates them.
     *
     * @param from the position after a closing quote
     * @return the position of the next part's opening quote, or -1
     */
    public static int continuation(String sql, int from) {
        boolean lineBreak = false;
        int at = from;
        while (at < sql.length() && (isSpace(sql.charAt(at)) || sql.startsWith("--", at))) {
            lineBreak |= isLineBreak(sql.charAt(at));
            at = sql.charAt(at) == '-' ? endOfLine(sql, at) : at + 1;
        }
        return lineBreak && sql.startsWith("'", at) ? at : -1;
    }

    private Kind scan(char first) {
        if (isSpace(first)) {
            while (isSpace(peek())) {
                end++;
            }
            return Kind.SPACE;
        }
        if (first == '\'' || first == '"') {
            quoted(first, false);
            return first == '"' ? Kind.QUOTED_NAME : Kind.STRING;
        }
        if (first == '-' && peek() == '-') {
            end = endOfLine(sql, end);
            return Kind.LINE_COMMENT;
        }
        if (first == '/' && peek() == '*') {
            return blockComment();
        }
        if (first == '$') {
            return dollar();
        }
        if ((first == 'E' || first == 'e') && peek() == '\'') {
            return escapeString();
        }
        if (isLetter(first) || isDigit(first)) {
            while (isLetter(peek()) || isDigit(peek()) || (peek() == '$' && isLetter(first))) {
                end++;
            }
            return isDigit(first) ? Kind.NUMBER : Kind.WORD;
        }
        return Kind.SYMBOL;
    }

    /** Returns the next character, or 0 at the end of the text. */
    private char peek() {
        return end < sql.length() ? sql.charAt(end) : 0;
    }

    private void quoted(char quote, boolean escapes) {
        while (end < sql.length()) {
            char c = sql.charAt(end++);
            if (c == quote && peek() != quote) {
                return;
            }
            if (c == quote || (escapes && c == '\\')) {
                end++;
            }
        }
        unterminated();
    }

    private Kind escapeString() {
        for (int quote = end; quote >= 0; quote = continuation(sql, end)) {
            end = quote + 1;
            quoted('\'', true);
        }
        return Kind.ESCAPE_STRING;
    }

    private Kind blockComment() {
        int body = ++end;
        flat = start >= flatFrom || unclosed.get(start);
        if (!flat && skipNestedComment()) {
            return Kind.BLOCK_COMMENT;
        }
        if (!flat) {
            flat = true;
            recordUnclosed();
        }
        int close = sql.indexOf("*/", body);
        if (close < 0) {
            unterminated();
        } else {
            end = close + 2;
        }
        return Kind.BLOCK_COMMENT;
    }

    private boolean skipNestedComment() {
        int depth = 1;
        while (depth > 0 && end < sql.length()) {
            int change = sql.startsWith("/*", end) ? 1 : sql.startsWith("*/", end) ? -1 : 0;
            depth += change;
            end += change == 0 ? 1 : 2;
        }
        return depth == 0;
    }

    private void recordUnclosed() {
        if (!unclosed.isEmpty()) {
            // The first search split the delimiters differently. Further searches could take quadratic time.
            flatFrom = start;
            return;
        }
        int[] open = new int[8];
        int depth = 0;
        for (int at = start; at < sql.length(); at++) {
            if (sql.startsWith("/*", at)) {
                open = depth < open.length ? open : Arrays.copyOf(open, 2 * depth);
                open[depth++] = at++;
            } else if (sql.startsWith("*/", at)) {
                depth--;
                at++;
            }
        }
        Arrays.stream(open, 0, depth).forEach(unclosed::set);
    }

    private Kind dollar() {
        if (isDigit(peek())) {
            while (isDigit(peek())) {
                end++;
            }
            return Kind.PARAMETER;
        }
        while (isLetter(peek()) || isDigit(peek())) {
            end++;
        }
        if (peek() != '$') {
            end = start + 1;
            return Kind.SYMBOL;
        }
        String tag = sql.substring(start, ++end);
        int close = sql.indexOf(tag, end);
        if (close < 0) {
            unterminated();
        } else {
            end = close + tag.length();
        }
        return Kind.DOLLAR_STRING;
    }

    private void unterminated() {
        end = sql.length();
        terminated = false;
    }

    private static int endOfLine(String sql, int from) {
        int at = from;
        while (at < sql.length() && !isLineBreak(sql.charAt(at))) {
            at++;
        }
        return at;
    }

    private static boolean isLineBreak(char c) {
        return c == '\n' || c == '\r';
    }

    private static boolean isSpace(char c) {
        return c == ' ' || (c >= '\t' && c <= '\r');
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isLetter(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c >= 0x80;
    }
}
