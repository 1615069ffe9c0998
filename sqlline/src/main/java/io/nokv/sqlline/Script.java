package io.nokv.sqlline;

import io.nokv.jdbc.lexer.SqlLexer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Cuts a script into commands: SQL statements end at a semicolon outside quotes and comments, or with the script; sqlline's
 * commands start with '!' and end with their line, like psql's backslash commands and comments that start with '#'. Lines end with LF, CRLF or CR. Comments
 * between statements are dropped.
 */
final class Script {
    /**
     * @param text a statement with its ';', or a command of sqlline
     * @param script the name of the script, or empty
     * @param line where it begins, from 1
     */
    record Command(String text, String script, int line) {}

    /** What a statement leaves open at its end. */
    enum Open {
        NOTHING("", ""), QUOTE("the quote", "quote"), DOUBLE_QUOTE("the double quote", "dquote"), COMMENT("the comment",
                "*/"),
        PARENTHESIS("the parenthesis", ")"), SEMICOLON("the statement", "semicolon");

        private final String said;
        private final String prompt;

        Open(String said, String prompt) {
            this.said = said;
            this.prompt = prompt;
        }

        /** What a terminal shows in front of the next line. */
        String prompt() {
            return prompt;
        }
    }

    /** The commands of sqlline that contain SQL. */
    private static final Set<String> WITH_SQL = Set.of("SQL", "ALL", "CALL");

    private final String text;
    private final SqlLexer lexer;
    private int at;
    /** Of the statement that was read last. */
    private Open open = Open.NOTHING;
    private int openSince;
    /** Where the last comment ends that ends with its line. */
    private int lineCommentEnd;
    private int counted;
    private int line = 1;

    private Script(String text) {
        this.text = text;
        this.lexer = new SqlLexer(text);
    }

    /**
     * @param name what messages call the script, or empty for one that was typed
     * @throws ScriptException when any statement lacks its end: a stray quote may be far before the place where it shows, and
     *         statements that are cut at the wrong places must not run
     */
    static List<Command> split(String name, String text) throws ScriptException {
        Script script = new Script(text);
        List<Command> out = new ArrayList<>();
        while (script.skipBlank()) {
            int line = script.lineOf(script.at);
            out.add(new Command(script.isAtCommand() ? script.command() : script.statement(), name, line));
            script.requireComplete(name);
        }
        script.requireComplete(name);
        return out;
    }

    /** Returns what the last statement of an input needs before the input can run; {@link Open#SEMICOLON} if only that. */
    static Open unfinished(String input) {
        Script script = new Script(input);
        while (script.open == Open.NOTHING && script.skipBlank()) {
            if (script.isAtCommand()) {
                script.command();
                continue;
            }
            script.statement();
            if (script.open == Open.NOTHING && script.at == input.length()) {
                return Open.SEMICOLON;
            }
        }
        return script.open;
    }

    private boolean isAtCommand() {
        return text.charAt(at) == '!' || text.charAt(at) == '\\';
    }

    private void requireComplete(String name) throws ScriptException {
        if (open != Open.NOTHING) {
            String from = text.substring(openSince, Math.min(text.length(), openSince + 30)).lines().findFirst().get();
            throw new ScriptException((name.isEmpty() ? "" : name + ", ") + "line " + lineOf(openSince) + ": "
                    + open.said + " that starts here is not terminated; nothing was executed: " + from.strip());
        }
    }

    /** @param position not before that of the last call */
    private int lineOf(int position) {
        for (; counted < position; counted++) {
            char c = text.charAt(counted);
            if (c == '\n' || c == '\r' && !text.startsWith("\n", counted + 1)) {
                line++;
            }
        }
        return line;
    }

    /** To the next character of a command; false at the end. */
    private boolean skipBlank() {
        while (at < text.length()) {
            char c = text.charAt(at);
            if (Character.isWhitespace(c) || c == ';' || c == '\uFEFF') {
                at++;
            } else if (c == '#') {
                at = endOfLine();
            } else if (lex().isBlank()) {
                at = lexer.end();
            } else {
                return true;
            }
        }
        return false;
    }

    private int endOfLine() {
        int end = at;
        while (end < text.length() && text.charAt(end) != '\n' && text.charAt(end) != '\r') {
            end++;
        }
        return end;
    }

    /** A line. Some of sqlline's commands have SQL in it, which is left out in silence when it is unfinished. */
    private String command() {
        int start = at;
        int end = endOfLine();
        if (WITH_SQL.contains(SqlLexer.firstWord(text.substring(start + 1, end)))) {
            Script sql = new Script(text.substring(0, end));
            sql.at = start;
            do {
                sql.statement();
                sql.at++;
            } while (sql.open == Open.NOTHING && sql.at < end);
            open = sql.open;
            openSince = sql.openSince;
        }
        at = end;
        return text.substring(start, end).strip();
    }

    /** To its ';' or, without one, to the end of the script. */
    private String statement() {
        int start = at;
        int depth = 0;
        int parenthesis = at;
        while (at < text.length() && text.charAt(at) != ';') {
            if (lex() == SqlLexer.Kind.LINE_COMMENT) {
                lineCommentEnd = lexer.end();
            } else if (lexer.is('(')) {
                parenthesis = depth == 0 ? at : parenthesis;
                depth++;
            } else if (lexer.is(')') && depth > 0) {
                depth--;
            }
            at = lexer.end();
        }
        if (open == Open.NOTHING && depth > 0) {
            open = Open.PARENTHESIS;
            openSince = parenthesis;
        }
        String statement = text.substring(start, at).stripTrailing();
        return statement + (start + statement.length() <= lineCommentEnd ? "\n;" : ";");
    }

    /** Reads the token at the current position, and records it if it is not terminated. */
    private SqlLexer.Kind lex() {
        lexer.seek(at);
        SqlLexer.Kind kind = lexer.next();
        if (!lexer.isTerminated() || lexer.mayContinue()) {
            open = kind.isString() ? Open.QUOTE : kind.isBlank() ? Open.COMMENT : Open.DOUBLE_QUOTE;
            openSince = at;
        }
        return kind;
    }
}
