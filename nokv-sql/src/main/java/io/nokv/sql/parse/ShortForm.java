package io.nokv.sql.parse;

import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.error.SqlState;
import java.util.Locale;
import java.util.Set;

/**
 * Statements that ask about tables and plans in few words, told by their first one, in words of the parser.
 *
 * @param body what is explained keeps its place in the text
 * @param explained null unless the plan of the body is asked for
 */
record ShortForm(String body, ExplainOptions explained) {
    private static final Set<String> FIRST_WORDS = Set.of("EXPLAIN", "SHOW", "DESCRIBE", "DESC");
    private static final Set<String> EXPLAINED = Set.of("SELECT", "WITH", "VALUES", "TABLE", "INSERT", "UPDATE",
            "DELETE", "");

    static boolean isOne(String firstWord) {
        return FIRST_WORDS.contains(firstWord);
    }

    /** @param text begins with a word for which {@link #isOne} holds */
    static ShortForm of(String text) {
        Tokens tokens = Tokens.of(text);
        return switch (tokens.word(0)) {
            case "EXPLAIN" -> explained(text, tokens);
            case "SHOW" -> new ShortForm(tokens.size() == 2 && tokens.word(1).equals("TABLES")
                    ? "SELECT table_name FROM information_schema.tables WHERE table_schema = CURRENT_SCHEMA"
                            + " ORDER BY table_name"
                    : text, null);
            default -> new ShortForm(described(text, tokens), null);
        };
    }

    private static ShortForm explained(String text, Tokens tokens) {
        int first = 1;
        if (tokens.is(1, '(') && !EXPLAINED.contains(tokens.word(2))) {
            first = Math.min(tokens.size(), Operands.end(tokens, 1) + 1);
        }
        while (Set.of("ANALYZE", "ANALYSE", "VERBOSE").contains(tokens.word(first))) {
            first++;
        }
        if (first == tokens.size() || !EXPLAINED.contains(tokens.word(first))) {
            return new ShortForm(text, null);
        }
        int start = tokens.get(first).start();
        return new ShortForm(StatementText.blank(text.substring(0, start)) + text.substring(start),
                ExplainOptions.of(text.substring(0, start)));
    }

    private static String described(String text, Tokens tokens) {
        int last = tokens.size() - 1;
        boolean name = last == 1 || last == 3 && tokens.is(2, '.');
        if (!name || tokens.word(1).equals("SELECT")) {
            return text;
        }
        String schema = last == 1 ? Catalog.SCHEMA : name(tokens, 1);
        String table = name(tokens, last);
        if (!Catalog.has(schema, table)) {
            throw SqlState.UNDEFINED_TABLE.failure("Object '" + table + "' not found");
        }
        return "SELECT column_name, data_type, character_maximum_length, is_nullable FROM information_schema.columns"
                + " WHERE lower(table_schema) = '" + schema.toLowerCase(Locale.ROOT) + "' AND table_name = '"
                + table.toLowerCase(Locale.ROOT) + "' ORDER BY ordinal_position";
    }

    private static String name(Tokens tokens, int i) {
        String name = tokens.text(i);
        return tokens.isKind(i, Tokens.Kind.QUOTED_NAME) ? name.substring(1, name.length() - 1) : name;
    }
}
