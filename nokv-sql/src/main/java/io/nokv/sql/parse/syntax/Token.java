package io.nokv.sql.parse.syntax;

import org.apache.calcite.sql.parser.SqlParserPos;

/**
 * A token of a statement. Each character of an operator is a token, because a {@code ?} next to it may be a parameter.
 *
 * @param value a name after case folding, a decoded string, or a number in decimal notation
 * @param key a word in upper case, or a symbol; empty for other tokens
 * @param end the offset after the last character
 */
record Token(Kind kind, String value, String key, int start, int end, SqlParserPos position) {
    enum Kind {
        WORD, QUOTED_NAME, NUMBER, STRING, HEX_STRING, BIT_STRING, NUMBERED_PARAMETER, SYMBOL,
        /** The end of the text, or a semicolon. */
        END
    }

    boolean isName() {
        return kind == Kind.WORD || kind == Kind.QUOTED_NAME;
    }

    boolean isParameter() {
        return kind == Kind.NUMBERED_PARAMETER || key.equals("?");
    }
}
