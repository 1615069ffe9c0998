package io.nokv.sql.parse;

import io.nokv.sql.error.SqlState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * One statement as text, looked at before Calcite does: at most 1 MiB, at most 200 open parentheses, one statement with
 * or without a ';' behind it.
 *
 * @param body the statement without the ';'
 * @param words the first words in upper case, at most 8, when the statement begins with words only; else empty
 * @param explained null unless it is EXPLAIN of the body
 * @param returning what stands behind the RETURNING of a change, as a SELECT in the same place of the text; else null
 */
public record StatementText(String body, List<String> words, ExplainOptions explained, String returning) {
    public static final int MAX_BYTES = 1 << 20;
    public static final int MAX_DEPTH = 200;
    private static final int MAX_WORDS = 8;
    private static final int MAX_JOINED = 400;
    private static final Set<String> CHANGES = Set.of("INSERT", "UPDATE", "DELETE", "EXPLAIN");

    /** 54000, 54001 or 42601. */
    public static StatementText of(String sql) {
        if (sql == null) {
            throw SqlState.SYNTAX_ERROR.failure("the statement is missing");
        }
        if (sql.length() > MAX_BYTES || sql.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
            throw SqlState.LIMIT_EXCEEDED.failure("a statement has at most " + MAX_BYTES + " bytes");
        }
        Scanner scanner = new Scanner(sql);
        scanner.scan();
        if (scanner.out.toString().isBlank()) {
            throw SqlState.SYNTAX_ERROR.failure("the statement is empty");
        }
        String text = scanner.out.toString();
        String returning = null;
        if (scanner.returning > 0) {
            returning = blank(text.substring(0, scanner.returning)) + "SELECT   "
                    + text.substring(scanner.returning + "RETURNING".length());
            text = text.substring(0, scanner.returning);
        }
        ExplainOptions explained = null;
        if (!scanner.words.isEmpty() && ShortForm.isOne(scanner.words.getFirst())) {
            ShortForm form = ShortForm.of(text);
            text = form.body();
            explained = form.explained();
        }
        return new StatementText(translated(text), List.copyOf(scanner.words), explained,
                returning == null ? null : translated(returning));
    }

    private static String translated(String text) {
        return EverydayNames.quoted(PostgresTypes.translated(CatalogNames.translated(JdbcEscapes.translated(text))));
    }

    /** As many lines and columns of nothing. */
    static String blank(String text) {
        return text.replaceAll("[^\r\n]", " ");
    }

    /** Walks over quotes and comments; quotes words that are keywords to Calcite but columns to us. */
    private static final class Scanner {
        private final String sql;
        private final StringBuilder out;
        private final List<String> words = new ArrayList<>();
        private boolean onlyWords = true;
        private int depth;
        private int joints;
        private int at;
        /** Where in {@link #out} the RETURNING of a change is; 0: nowhere. */
        private int returning;

        Scanner(String sql) {
            this.sql = sql;
            this.out = new StringBuilder(sql.length() + 16);
        }

        void scan() {
            while (at < sql.length()) {
                char c = sql.charAt(at);
                if (c == '\'' || c == '"') {
                    onlyWords = false;
                    copyTo(endOfQuote(c));
                } else if (sql.startsWith("--", at)) {
                    copyTo(endOfLine(at));
                } else if (sql.startsWith("/*", at) && !sql.startsWith("/*+", at)) {
                    int end = sql.indexOf("*/", at + 2);
                    if (end < 0) {
                        throw SqlState.SYNTAX_ERROR.failure("syntax error: a comment is not closed");
                    }
                    copyTo(end + 2);
                } else if (sql.startsWith("//", at)) {
                    // Calcite would pass over the rest of the line.
                    throw SqlState.SYNTAX_ERROR.failure("syntax error: // ; comments begin with -- or /*");
                } else if (c == ';') {
                    requireNothingAfter();
                    return;
                } else if (Character.isJavaIdentifierStart(c)) {
                    word();
                } else if (c >= '0' && c <= '9') {
                    onlyWords = false;
                    at = Numerals.copy(sql, at, out);
                } else {
                    structure(c);
                    copyTo(at + 1);
                }
            }
        }

        private void structure(char c) {
            requireFewJoined(c);
            if (!Character.isWhitespace(c) && c != ',') {
                onlyWords = false;
            }
            if (c == '(') {
                if (++depth > MAX_DEPTH) {
                    throw SqlState.STATEMENT_TOO_COMPLEX.failure("more than " + MAX_DEPTH + " open parentheses");
                }
            } else if (c == ')') {
                depth--;
            }
        }

        /** Calcite reads from each word to the end of all that hang together, to see whether it is a collation. */
        private void requireFewJoined(char c) {
            joints = c == '.' || c == '-' || c == ':' ? joints + 1 : 0;
            if (joints > MAX_JOINED) {
                throw SqlState.STATEMENT_TOO_COMPLEX
                        .failure("more than " + MAX_JOINED + " words joined by '" + c + "' without a space");
            }
        }

        private void word() {
            int end = at;
            while (end < sql.length() && Character.isJavaIdentifierPart(sql.charAt(end))) {
                end++;
            }
            String upper = sql.substring(at, end).toUpperCase(Locale.ROOT);
            if (onlyWords && words.size() < MAX_WORDS) {
                words.add(upper);
            }
            if (depth == 0 && returning == 0 && upper.equals("RETURNING") && !words.isEmpty()
                    && CHANGES.contains(words.getFirst()) && !isBehindAs()) {
                returning = out.length();
            }
            if (upper.equals("SCOPE")) {
                out.append("\"scope\"");
                at = end;
            } else {
                copyTo(end);
            }
        }

        private boolean isBehindAs() {
            String before = out.toString().stripTrailing();
            return before.length() > 2
                    && before.substring(before.length() - 3).toUpperCase(Locale.ROOT).matches("\\sAS");
        }

        private int endOfLine(int from) {
            int end = from;
            while (end < sql.length() && sql.charAt(end) != '\n' && sql.charAt(end) != '\r') {
                end++;
            }
            return end;
        }

        private int endOfQuote(char quote) {
            int end = at + 1;
            while (true) {
                end = sql.indexOf(quote, end);
                if (end < 0) {
                    throw SqlState.SYNTAX_ERROR.failure("syntax error: a quote is not closed: "
                            + sql.substring(at, Math.min(sql.length(), at + 20)).strip());
                }
                if (end + 1 < sql.length() && sql.charAt(end + 1) == quote) {
                    end += 2;
                } else {
                    return end + 1;
                }
            }
        }

        private void requireNothingAfter() {
            int next = at;
            while (next < sql.length()) {
                char c = sql.charAt(next);
                int end = next + 1;
                if (sql.startsWith("--", next)) {
                    end = endOfLine(next);
                } else if (sql.startsWith("/*", next)) {
                    end = sql.indexOf("*/", next + 2) + 2;
                }
                if (end == next + 1 && c != ';' && !Character.isWhitespace(c) || end == 1) {
                    throw SqlState.SYNTAX_ERROR.failure("one statement at a time; there is more behind the ';'");
                }
                next = end < 0 ? sql.length() : end;
            }
        }

        private void copyTo(int end) {
            out.append(sql, at, end);
            at = end;
        }
    }
}
