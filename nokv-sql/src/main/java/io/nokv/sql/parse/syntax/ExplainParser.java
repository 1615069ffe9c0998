package io.nokv.sql.parse.syntax;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.ExplainOptions;
import java.util.Locale;
import java.util.Set;

/** The parser for the words between EXPLAIN and its statement. */
final class ExplainParser {
    /** Tools send these options by default, and the plan has nothing to add or omit for them. */
    private static final Set<String> IGNORED = Keywords.words("VERBOSE BUFFERS SETTINGS SUMMARY WAL MEMORY");
    private static final Set<String> QUERY_STARTS = Keywords.words("SELECT WITH VALUES TABLE (");

    private final TokenStream in;

    ExplainParser(TokenStream in) {
        this.in = in;
    }

    ExplainOptions options() {
        in.expect("EXPLAIN");
        if (in.acceptUnlisted("PLAN")) {
            skipCalciteOptions();
            return new ExplainOptions(false, true, false, false);
        }
        if (!in.is("(") || QUERY_STARTS.contains(in.peek(1).key())) {
            boolean analyze = in.accept("ANALYZE") || in.acceptUnlisted("ANALYSE");
            in.accept("VERBOSE");
            return new ExplainOptions(analyze, true, false, null);
        }
        in.next();
        ExplainOptions options = ExplainOptions.PLAIN;
        do {
            options = option(options);
        } while (in.accept(","));
        in.expect(")");
        return options;
    }

    /** Reads the options of EXPLAIN PLAN FOR. There is one form of plan for all of them. */
    private void skipCalciteOptions() {
        if (in.acceptUnlisted("EXCLUDING") || in.acceptUnlisted("INCLUDING")) {
            in.accept("ALL");
            in.expect("ATTRIBUTES");
        }
        if ((in.acceptUnlisted("WITH") || in.acceptUnlisted("WITHOUT")) && !in.accept("TYPE")) {
            in.expect("IMPLEMENTATION");
        }
        if (in.acceptUnlisted("AS") && !in.accept("XML") && !in.accept("DOT")) {
            in.expect("JSON");
        }
        in.expect("FOR");
    }

    private ExplainOptions option(ExplainOptions before) {
        if (in.is("GENERIC_PLAN") || in.is("SERIALIZE")) {
            throw in.unsupported("EXPLAIN (" + in.key() + ")");
        }
        if (in.accept("ANALYZE") || in.acceptUnlisted("ANALYSE")) {
            return new ExplainOptions(isOn(), before.timing(), before.json(), before.costs());
        }
        if (in.accept("TIMING")) {
            return new ExplainOptions(before.analyze(), isOn(), before.json(), before.costs());
        }
        if (in.accept("COSTS")) {
            return new ExplainOptions(before.analyze(), before.timing(), before.json(), isOn());
        }
        if (in.accept("FORMAT")) {
            String format = (in.is(Token.Kind.STRING) ? in.string() : in.name()).toUpperCase(Locale.ROOT);
            if (!format.equals("JSON") && !format.equals("TEXT")) {
                throw SqlState.NOT_SUPPORTED
                        .failure("EXPLAIN format " + format + " is not supported").withHint("use TEXT or JSON");
            }
            return new ExplainOptions(before.analyze(), before.timing(), format.equals("JSON"), before.costs());
        }
        if (!IGNORED.contains(in.key())) {
            throw in.error("an option of EXPLAIN, such as ANALYZE or FORMAT");
        }
        in.next();
        isOn();
        return before;
    }

    private boolean isOn() {
        if (in.is(",") || in.is(")")) {
            return true;
        }
        boolean on = switch (in.peek().value().toLowerCase(Locale.ROOT)) {
            case "on", "true", "1" -> true;
            case "off", "false", "0" -> false;
            default -> throw in.error("ON or OFF");
        };
        in.next();
        return on;
    }
}
