package io.nokv.sql.parse.syntax;

import io.nokv.jdbc.lexer.SqlLexer;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.calcite.sql.parser.SqlParserPos;

/** The source of {@link Token}s. {@link SqlLexer} finds the boundaries of comments and strings; this class decodes names and literals. */
final class Tokenizer {
    private static final int MAX_NAME_LENGTH = 1024;
    /** Converting digits takes quadratic time. PostgreSQL's NUMERIC has fewer. */
    private static final int MAX_NUMBER_LENGTH = 150_000;
    private static final Pattern NUMBER = Pattern
            .compile("0[xXoObB]\\w*+|(?:[0-9][0-9_]*+(?:\\.[0-9_]*+)?|\\.[0-9][0-9_]*+)(?:[eE][+-]?[0-9][0-9_]*+)?");
    private static final Pattern MISPLACED_UNDERSCORE = Pattern.compile("_(?![0-9a-fA-F])|(?<![0-9a-fA-FxXoObB])_");
    /** Prefixes that name the character set of a string. All text is Unicode, so they have no effect. */
    private static final Set<String> CHARACTER_SETS = Set.of("N", "_UTF8", "_UTF16", "_LATIN1");

    private final String sql;
    private final SqlLexer lexer;
    private int line = 1;
    private int lineStart;
    /** The offset up to which line breaks have been counted. */
    private int counted;

    Tokenizer(String sql) {
        this.sql = sql;
        this.lexer = new SqlLexer(sql);
    }

    /** Returns the next token. At the end of the text it returns END on every call. */
    Token next() {
        SqlLexer.Kind kind = lexer.nextSignificant();
        int start = lexer.start();
        requireTerminated();
        return switch (kind) {
            case WORD -> word(start);
            case NUMBER -> number(start);
            case PARAMETER -> token(Token.Kind.NUMBERED_PARAMETER, lexer.text().substring(1), "", start);
            case STRING -> token(Token.Kind.STRING, standardString(), "", start);
            case ESCAPE_STRING, DOLLAR_STRING ->
                token(Token.Kind.STRING, StringLiterals.value(lexer.text()), "", start);
            case QUOTED_NAME -> quotedName(unquoted(), start);
            case SYMBOL -> symbol(start);
            case END, SPACE, LINE_COMMENT, BLOCK_COMMENT -> token(Token.Kind.END, "", "", start);
        };
    }

    private void requireTerminated() {
        if (!lexer.isTerminated()) {
            throw error(lexer.kind() == SqlLexer.Kind.BLOCK_COMMENT
                    ? "a comment is not closed; add */"
                    : "a quote is not closed", lexer.start());
        }
    }

    private char charAt(int offset) {
        return offset < sql.length() ? sql.charAt(offset) : 0;
    }

    private Token symbol(int start) {
        char symbol = sql.charAt(start);
        char next = charAt(start + 1);
        if (symbol == '.' && next >= '0' && next <= '9') {
            return number(start);
        }
        if (symbol == '$' && Character.isLetter(next)) {
            lexer.next();
            return word(start);
        }
        String text = lexer.text();
        return token(symbol == ';' ? Token.Kind.END : Token.Kind.SYMBOL, text, text, start);
    }

    private Token word(int start) {
        int end = lexer.end();
        String text = sql.substring(start, end);
        String key = isAscii(text) ? text.toUpperCase(Locale.ROOT) : text;
        if (charAt(end) == '\'' && (key.equals("X") || key.equals("B") || CHARACTER_SETS.contains(key))) {
            lexer.next();
            requireTerminated();
            Token.Kind kind = switch (key) {
                case "X" -> Token.Kind.HEX_STRING;
                case "B" -> Token.Kind.BIT_STRING;
                default -> Token.Kind.STRING;
            };
            return token(kind, standardString(), "", start);
        }
        if (key.equals("U") && charAt(end) == '&' && (charAt(end + 1) == '\'' || charAt(end + 1) == '"')) {
            return unicode(start);
        }
        requireNameLength(text, start);
        return token(Token.Kind.WORD, text.toLowerCase(Locale.ROOT), key, start);
    }

    private static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= 0x80) {
                return false;
            }
        }
        return true;
    }

    private void requireNameLength(String name, int start) {
        if (name.length() > MAX_NAME_LENGTH) {
            throw error("a name exceeds the limit of " + MAX_NAME_LENGTH + " characters", start);
        }
    }

    private String unquoted() {
        return sql.substring(lexer.start() + 1, lexer.end() - 1).replace("\"\"", "\"");
    }

    private Token quotedName(String name, int start) {
        if (name.isEmpty()) {
            throw error("a quoted name is empty", start);
        }
        requireNameLength(name, start);
        return token(Token.Kind.QUOTED_NAME, name, "", start);
    }

    /** Returns the current string together with the parts that continue it on later lines. */
    private String standardString() {
        StringBuilder value = new StringBuilder(StringLiterals.value(lexer.text()));
        for (int at = SqlLexer.continuation(sql, lexer.end()); at >= 0; at = SqlLexer.continuation(sql, lexer.end())) {
            lexer.seek(at);
            lexer.next();
            requireTerminated();
            value.append(StringLiterals.value(lexer.text()));
        }
        return value.toString();
    }

    /** Reads {@code U&'...'} or {@code U&"..."} with an optional UESCAPE. */
    private Token unicode(int start) {
        lexer.seek(start + "U&".length());
        boolean isName = lexer.next() == SqlLexer.Kind.QUOTED_NAME;
        requireTerminated();
        String escaped = isName ? unquoted() : standardString();
        int end = lexer.end();
        char escape = '\\';
        lexer.nextSignificant();
        if (lexer.word().equals("UESCAPE")) {
            String given = lexer.nextSignificant().isString() && lexer.isTerminated()
                    ? StringLiterals.value(lexer.text())
                    : "";
            if (given.length() != 1 || "0123456789abcdefABCDEF+'\" \t\r\n".contains(given)) {
                throw error("UESCAPE must be a single character other than a hexadecimal digit, +, a quote or a space",
                        start);
            }
            escape = given.charAt(0);
        } else {
            lexer.seek(end);
        }
        String value = unescape(escaped, escape, start);
        return isName ? quotedName(value, start) : token(Token.Kind.STRING, value, "", start);
    }

    private String unescape(String text, char escape, int start) {
        StringBuilder value = new StringBuilder();
        int at = 0;
        while (at < text.length()) {
            char c = text.charAt(at++);
            if (c != escape) {
                value.append(c);
            } else if (at < text.length() && text.charAt(at) == escape) {
                value.append(text.charAt(at++));
            } else {
                int from = text.startsWith("+", at) ? at + 1 : at;
                at = from + (from > at ? 6 : 4);
                int codePoint = at <= text.length() && text.substring(from, at).chars().allMatch(HexFormat::isHexDigit)
                        ? HexFormat.fromHexDigits(text, from, at)
                        : -1;
                if (codePoint < 0 || codePoint > Character.MAX_CODE_POINT) {
                    throw error("invalid Unicode escape", start).withHint("use \\XXXX or \\+XXXXXX");
                }
                value.appendCodePoint(codePoint);
            }
        }
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(value)) {
            throw error("invalid Unicode surrogate pair", start);
        }
        return value.toString();
    }

    private Token number(int start) {
        Matcher number = NUMBER.matcher(sql).region(start, sql.length());
        if (!number.lookingAt() || number.end() - start > MAX_NUMBER_LENGTH) {
            throw SqlState.NUMERIC_OUT_OF_RANGE
                    .failure("a number exceeds the limit of " + MAX_NUMBER_LENGTH + " digits", locate(start));
        }
        lexer.seek(number.end());
        String written = number.group();
        String digits = written.replace("_", "");
        int radix = switch (digits.length() < 2 ? '0' : digits.charAt(1)) {
            case 'x', 'X' -> 16;
            case 'o', 'O' -> 8;
            case 'b', 'B' -> 2;
            default -> 10;
        };
        if (digits.length() < written.length() && MISPLACED_UNDERSCORE.matcher(written).find()) {
            throw invalidNumber(written, start);
        }
        try {
            return token(Token.Kind.NUMBER,
                    radix == 10 ? digits : new BigInteger(digits.substring(2), radix).toString(), "", start);
        } catch (NumberFormatException _) {
            throw invalidNumber(written, start);
        }
    }

    private SqlFailure invalidNumber(String written, int start) {
        return error("invalid number " + written.substring(0, Math.min(64, written.length())), start);
    }

    private Token token(Token.Kind kind, String value, String key, int start) {
        int end = lexer.end();
        int column = column(start);
        int firstLine = line;
        int lastColumn = column(Math.max(start, end - 1));
        SqlParserPos position = new SqlParserPos(firstLine, column, line, lastColumn);
        return new Token(kind, value, key, start, end, position.withQuoting(kind == Token.Kind.QUOTED_NAME));
    }

    /** Advances {@link #line} to the offset, and returns the offset's column. Offsets must not decrease. */
    private int column(int offset) {
        for (; counted < offset; counted++) {
            if (sql.charAt(counted) == '\n') {
                line++;
                lineStart = counted + 1;
            }
        }
        return offset - lineStart + 1;
    }

    private SqlParserPos locate(int offset) {
        int column = column(offset);
        return new SqlParserPos(line, column);
    }

    private SqlFailure error(String problem, int offset) {
        return SqlState.SYNTAX_ERROR.failure("syntax error: " + problem, locate(offset));
    }
}
