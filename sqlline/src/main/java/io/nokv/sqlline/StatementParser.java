package io.nokv.sqlline;

import io.nokv.sqlline.Script.Open;
import org.jline.reader.ParsedLine;
import sqlline.SqlLine;
import sqlline.SqlLineParser;

/**
 * Tells sqlline where a statement ends. Its own parser takes a backslash for an escape and counts square brackets; what it
 * believes to be unfinished it does not execute, and says nothing.
 */
final class StatementParser extends SqlLineParser {
    StatementParser(SqlLine line) {
        super(line);
    }

    @Override
    public ParsedLine parse(String line, int cursor, ParseContext context) {
        return context == ParseContext.COMPLETE && NameCompleter.appliesTo(line)
                ? NameAtCursor.of(line, cursor)
                : super.parse(line, cursor, context);
    }

    @Override
    public SqlLineArgumentList parseState(String line, int cursor, ParseContext context) {
        SqlLineArgumentList theirs = super.parseState(line, cursor, context);
        if (context == ParseContext.COMPLETE || line.stripLeading().startsWith("!")) {
            return theirs;
        }
        Open open = Script.unfinished(line);
        SqlParserState state = switch (open) {
            case NOTHING -> SqlParserState.OK;
            case QUOTE, DOUBLE_QUOTE -> SqlParserState.QUOTED;
            case COMMENT -> SqlParserState.MULTILINE_COMMENT;
            case PARENTHESIS -> SqlParserState.ROUND_BRACKET_BALANCE_FAILED;
            case SEMICOLON -> SqlParserState.SEMICOLON_REQUIRED;
        };
        if (state == theirs.getState()) {
            return theirs;
        }
        return new SqlLineArgumentList(state, open::prompt, line, theirs.words(), theirs.wordIndex(),
                theirs.wordCursor(), cursor, null, theirs.rawWordCursor(), theirs.rawWordLength());
    }
}
