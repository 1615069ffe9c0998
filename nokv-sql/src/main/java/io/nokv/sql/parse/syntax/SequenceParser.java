package io.nokv.sql.parse.syntax;

import io.nokv.sql.catalog.SequenceDefinition;
import io.nokv.sql.error.SqlState;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.sql.parser.SqlParserPos;

/** The parser for the options of a sequence or an identity column. */
final class SequenceParser {
    private static final Map<String, Long> MAX_OF_TYPE = Map.of("SMALLINT", (long) Short.MAX_VALUE, "INT2",
            (long) Short.MAX_VALUE, "INTEGER", (long) Integer.MAX_VALUE, "INT", (long) Integer.MAX_VALUE, "INT4",
            (long) Integer.MAX_VALUE, "BIGINT", Long.MAX_VALUE, "INT8", Long.MAX_VALUE);
    private static final Set<String> NUMBERS = Keywords.words("INCREMENT MINVALUE MAXVALUE START CACHE");

    private SequenceParser() {}

    /**
     * Reads any number of options.
     *
     * @param type the type of the values, unless an option names another
     */
    static SequenceDefinition options(TokenStream in, String name, String type) {
        Map<String, Long> given = new HashMap<>();
        boolean cycles = false;
        while (true) {
            SqlParserPos position = in.position();
            String option = in.key();
            if (NUMBERS.contains(option)) {
                in.next();
                in.acceptUnlisted(option.equals("START") ? "WITH" : "BY");
                if (given.put(option, number(in)) != null) {
                    throw in.invalid("conflicting or redundant options", position);
                }
            } else if (in.accept("AS")) {
                type = in.name();
            } else if (in.accept("CYCLE")) {
                cycles = true;
            } else if (!in.accept("NO", "CYCLE") && !in.accept("NO", "MINVALUE") && !in.accept("NO", "MAXVALUE")) {
                in.reject("OWNED", "BY");
                return definition(name, type, given, cycles);
            }
        }
    }

    static SequenceDefinition defaults(String name, String type) {
        return definition(name, type, Map.of(), false);
    }

    private static SequenceDefinition definition(String name, String type, Map<String, Long> given, boolean cycles) {
        Long largest = MAX_OF_TYPE.get(type.toUpperCase(Locale.ROOT));
        if (largest == null) {
            throw SqlState.INVALID_PARAMETER
                    .failure("the type of a sequence or identity column must be smallint, integer or bigint, not "
                            + type);
        }
        long increment = given.getOrDefault("INCREMENT", 1L);
        long min = given.getOrDefault("MINVALUE", increment > 0 ? 1 : -largest - 1);
        long max = given.getOrDefault("MAXVALUE", increment > 0 ? largest : -1);
        if (min < -largest - 1 || max > largest) {
            throw SqlState.INVALID_PARAMETER.failure("MINVALUE or MAXVALUE is out of range for the type " + type);
        }
        long start = given.getOrDefault("START", increment > 0 ? min : max);
        return new SequenceDefinition(name, null, start, start, increment, min, max, cycles);
    }

    static long number(TokenStream in) {
        String sign = in.acceptUnlisted("-") ? "-" : "";
        in.acceptUnlisted("+");
        if (!in.is(Token.Kind.NUMBER)) {
            throw in.error("an integer");
        }
        String text = sign + in.next().value();
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException _) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure("value " + text + " is not a bigint");
        }
    }
}
