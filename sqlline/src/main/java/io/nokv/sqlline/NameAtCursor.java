package io.nokv.sqlline;

import io.nokv.jdbc.lexer.SqlLexer;
import java.util.List;
import org.jline.reader.CompletingParsedLine;

/**
 * An input with the name that Tab completes. Unlike sqlline's words, a name also ends at a dot, a comma or a parenthesis.
 *
 * @param word the part of the name before the cursor, with its opening quote
 * @param isInLiteral whether the cursor is in a string or a comment. The word is then empty, unless the string is a path.
 */
record NameAtCursor(String line, int cursor, String word, boolean isInLiteral) implements CompletingParsedLine {
    static NameAtCursor of(String line, int cursor) {
        SqlLexer lexer = new SqlLexer(line.substring(0, cursor));
        do {
            lexer.next();
        } while (lexer.end() < cursor);
        return switch (lexer.kind()) {
            case WORD, QUOTED_NAME -> new NameAtCursor(line, cursor, lexer.text(), false);
            case SPACE, SYMBOL, END -> new NameAtCursor(line, cursor, "", false);
            case STRING -> new NameAtCursor(line, cursor, openPath(lexer.text()), true);
            default -> new NameAtCursor(line, cursor, "", true);
        };
    }

    /** Returns the content of a string that starts with a slash and is not yet closed, or else an empty text. */
    private static String openPath(String string) {
        return string.startsWith("'/") && string.substring(1).replace("''", "").indexOf('\'') < 0
                ? string.substring(1)
                : "";
    }

    @Override
    public int wordCursor() {
        return word.length();
    }

    @Override
    public int wordIndex() {
        return 0;
    }

    @Override
    public List<String> words() {
        return List.of(word);
    }

    @Override
    public CharSequence escape(CharSequence candidate, boolean complete) {
        return candidate;
    }

    @Override
    public int rawWordCursor() {
        return word.length();
    }

    @Override
    public int rawWordLength() {
        return word.length();
    }
}
