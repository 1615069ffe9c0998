package io.nokv.sql.parse;

import io.nokv.sql.error.SqlState;

/**
 * What stands between EXPLAIN and the statement, in PostgreSQL's words.
 *
 * @param analyze whether the statement is run
 * @param timing whether times are shown then
 */
public record ExplainOptions(boolean analyze, boolean timing, boolean json) {
    public static final ExplainOptions PLAIN = new ExplainOptions(false, true, false);

    /** @param text begins with EXPLAIN, and ends before the statement */
    static ExplainOptions of(String text) {
        WordReader words = new WordReader(text);
        words.expect("EXPLAIN");
        if (!words.accept('(')) {
            boolean analyze = words.accept("ANALYZE") || words.accept("ANALYSE");
            words.accept("VERBOSE");
            return words.end(new ExplainOptions(analyze, true, false));
        }
        ExplainOptions options = PLAIN;
        do {
            options = options.with(words);
        } while (words.acceptComma());
        words.expect(')');
        return words.end(options);
    }

    private ExplainOptions with(WordReader words) {
        String option = words.word();
        return switch (option) {
            case "ANALYZE", "ANALYSE" -> new ExplainOptions(isOn(words), timing, json);
            case "TIMING" -> new ExplainOptions(analyze, isOn(words), json);
            case "FORMAT" -> {
                String format = words.word();
                if (!format.equals("JSON") && !format.equals("TEXT")) {
                    throw SqlState.NOT_SUPPORTED.failure("EXPLAIN has the formats TEXT and JSON");
                }
                yield new ExplainOptions(analyze, timing, format.equals("JSON"));
            }
            // Tools send them unasked, and there is nothing to add or leave out.
            case "VERBOSE", "COSTS", "BUFFERS", "SETTINGS", "SUMMARY", "WAL" -> {
                isOn(words);
                yield this;
            }
            default -> throw SqlState.SYNTAX_ERROR.failure("EXPLAIN has no option " + option);
        };
    }

    private static boolean isOn(WordReader words) {
        Long number = words.number();
        if (number != null) {
            return number != 0;
        }
        return words.accept("ON") || words.accept("TRUE") || !(words.accept("OFF") || words.accept("FALSE"));
    }
}
