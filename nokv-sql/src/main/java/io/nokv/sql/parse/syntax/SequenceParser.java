package io.nokv.sql.parse.syntax;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.SequenceOptions;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.Alteration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/** The parser for the options of a sequence or an identity column. */
final class SequenceParser {
    private static final Set<String> NUMBERS = Keywords.words("INCREMENT MINVALUE MAXVALUE START CACHE RESTART");

    private final TokenStream in;
    private final Map<String, OptionalLong> numbers = new HashMap<>();
    private Column.@Nullable Type type;
    private @Nullable Boolean cycles;
    private @Nullable String name;
    private @Nullable List<String> ownedBy;

    SequenceParser(TokenStream in) {
        this.in = in;
    }

    /** Reads the options of CREATE SEQUENCE or ALTER SEQUENCE. */
    SequenceOptions ofSequence() {
        while (!in.isEnd()) {
            if (in.accept("OWNED", "BY")) {
                ownedBy = in.accept("NONE") ? List.of() : in.columnName().names;
            } else {
                option();
            }
        }
        return options();
    }

    /** Reads the options in parentheses that may follow AS IDENTITY. */
    SequenceOptions ofIdentity() {
        if (in.accept("(")) {
            while (!in.accept(")")) {
                if (in.acceptUnlisted("SEQUENCE", "NAME")) {
                    name = RelationStatementParser.name(in).name();
                } else {
                    option();
                }
            }
        }
        return options();
    }

    /** Returns whether ALTER COLUMN continues with a change of the column's sequence. */
    boolean isAtAlteration() {
        return in.is("RESTART") || (in.is("SET") && (NUMBERS.contains(in.peek(1).key())
                || Set.of("GENERATED", "NO", "CYCLE").contains(in.peek(1).key())));
    }

    Alteration alteration(String column) {
        TableDefinition.Identity identity = null;
        while (isAtAlteration()) {
            if (in.accept("SET") && in.accept("GENERATED")) {
                identity = generated(in);
            } else {
                option();
            }
        }
        return new Alteration.AlterSequence(column, identity, options());
    }

    /** Reads ALWAYS or BY DEFAULT. */
    static TableDefinition.Identity generated(TokenStream in) {
        if (in.accept("BY", "DEFAULT")) {
            return TableDefinition.Identity.BY_DEFAULT;
        }
        in.expect("ALWAYS");
        return TableDefinition.Identity.ALWAYS;
    }

    private SequenceOptions options() {
        return new SequenceOptions(type, Map.copyOf(numbers), cycles, name, ownedBy);
    }

    private void option() {
        SqlParserPos position = in.position();
        boolean negated = in.accept("NO");
        String option = in.key();
        if (in.accept("CYCLE")) {
            cycles = !negated;
        } else if (!negated && in.accept("AS")) {
            type = type(in.name());
        } else if (NUMBERS.contains(option) && (!negated || option.endsWith("VALUE"))) {
            in.next();
            boolean hasValue = !negated && (in.acceptUnlisted(option.endsWith("START") ? "WITH" : "BY")
                    || !option.equals("RESTART") || in.is(Token.Kind.NUMBER) || in.is("-") || in.is("+"));
            if (numbers.put(option, hasValue ? OptionalLong.of(number(in)) : OptionalLong.empty()) != null) {
                throw in.invalid("conflicting or redundant options", position);
            }
        } else {
            throw in.error("an option of a sequence");
        }
    }

    /** Returns the type with a name, or fails with 22023 if a sequence cannot have it. */
    static Column.Type type(String name) {
        return switch (name.toUpperCase(Locale.ROOT)) {
            case "SMALLINT", "INT2" -> Column.Type.SMALLINT;
            case "INTEGER", "INT", "INT4" -> Column.Type.INTEGER;
            case "BIGINT", "INT8" -> Column.Type.BIGINT;
            default -> throw SqlState.INVALID_PARAMETER.failure(
                    "the type of a sequence or identity column must be smallint, integer or bigint, not " + name);
        };
    }

    private static long number(TokenStream in) {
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
