package io.nokv.sql.composite;

import static io.nokv.sql.api.Column.Type.VARCHAR;
import static io.nokv.sql.api.Column.Type.VARCHAR_ARRAY;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.array.CompositeLimit;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Casts;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.Patterns;
import io.nokv.sql.regex.Matches;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Signature;
import io.nokv.sql.unnest.SetFunctions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The functions that split a text into an array or a set. */
final class TextSplitting {
    private static final Pattern IDENTIFIER = Pattern
            .compile("\\s*(?:\"((?:[^\"]|\"\")+)\"|([\\pL_][\\pL\\d_$]*))\\s*(\\.|\\z)");

    private interface PatternBody {
        @Nullable
        Object apply(String text, Matches matcher, Frame frame);
    }

    private TextSplitting() {}

    static void register(FunctionTable table) {
        for (int arity = 2; arity <= 3; arity++) {
            add(table, "string_to_array", arity, (v, _) -> v[0] == null ? null : array(split(v)));
            add(table, SetFunctions.setOf("string_to_table"), arity, (v, _) -> v[0] == null ? null : split(v));
            table.add("regexp_split_to_array", ofPattern(table, "regexp_split_to_array", arity,
                    (text, matcher, frame) -> array(split(text, matcher, frame))));
            table.add(SetFunctions.setOf("regexp_split_to_table"),
                    ofPattern(table, "regexp_split_to_table", arity, TextSplitting::split));
            table.add("regexp_match",
                    ofPattern(table, "regexp_match", arity,
                            (_, matcher, _) -> matcher.find() ? groups(matcher) : null));
            table.add(SetFunctions.setOf("regexp_matches"), matches(table, arity));
        }
        table.add("parse_ident", VARCHAR_ARRAY, List.of(VARCHAR), v -> identifiers((String) v[0]));
    }

    private static void add(FunctionTable table, String name, int arity, Computed.SessionBody body) {
        table.add(name,
                signature(arity, new Computed(name, false, (_, operands) -> Polymorphic.withNulls(operands, body))));
    }

    private static Signature signature(int arity, Computed operator) {
        return Signature.of(VARCHAR_ARRAY, Collections.nCopies(arity, VARCHAR), Resolution.Builder.of(operator));
    }

    private static Signature ofPattern(FunctionTable table, String name, int arity, PatternBody body) {
        return signature(arity, new Computed(name, false, (_, operands) -> {
            Patterns.Cache cache = new Patterns.Cache(table.dialect());
            return Computed.strict(operands, (v, frame) -> {
                if (flags(v).contains("g")) {
                    throw SqlState.INVALID_PARAMETER.failure(name + " does not support the flag g"
                            + " (global); remove it");
                }
                return body.apply((String) v[0],
                        cache.matches(table.matchContext(frame), (String) v[0], (String) v[1], flags(v)),
                        frame);
            });
        }));
    }

    private static String flags(Object[] arguments) {
        return arguments.length > 2 ? (String) arguments[2] : "";
    }

    /** The elements of this set are arrays. */
    private static Signature matches(FunctionTable table, int arity) {
        return signature(arity, new Computed("regexp_matches", false, (_, operands) -> {
            Patterns.Cache cache = new Patterns.Cache(table.dialect());
            return Computed.strict(operands, (v, frame) -> {
                Matches matcher = cache.matches(table.matchContext(frame), (String) v[0], (String) v[1], flags(v));
                List<ArrayValue> matches = new ArrayList<>();
                for (long bytes = 0; (matches.isEmpty() || flags(v).contains("g"))
                        && matcher.find(); frame.tick()) {
                    matches.add(groups(matcher));
                    bytes = CompositeLimit.check(bytes + matches.getLast().weight());
                }
                return matches;
            });
        })).returning((resolver, _) -> resolver.types().createArrayType(resolver.type(VARCHAR_ARRAY), -1));
    }

    private static ArrayValue array(List<?> texts) {
        return ArrayValue.of(DataTypes.of(VARCHAR), texts);
    }

    private static ArrayValue groups(Matches match) {
        List<@Nullable String> groups = new ArrayList<>();
        long bytes = 0;
        for (int number = Math.min(1, match.groupCount()); number <= match.groupCount(); number++) {
            // Each of several nested groups copies the same text.
            String group = match.group(number);
            bytes = CompositeLimit.check(bytes + (group == null ? 0 : group.length()));
            groups.add(group);
        }
        return array(groups);
    }

    /** The arguments are a text, a delimiter (NULL: between all characters), and optionally the text of NULL. */
    private static List<@Nullable String> split(Object[] arguments) {
        String text = (String) arguments[0];
        CompositeLimit.check(arguments[1] == null ? (long) ArrayValue.ELEMENT_BYTES * text.length() : 0);
        List<@Nullable String> parts = new ArrayList<>();
        if (!(arguments[1] instanceof String delimiter) || text.isEmpty()) {
            text.codePoints().mapToObj(Character::toString).forEach(parts::add);
        } else {
            int from = 0;
            for (int at; !delimiter.isEmpty()
                    && (at = text.indexOf(delimiter, from)) >= 0; from = at + delimiter.length()) {
                parts.add(text.substring(from, at));
                CompositeLimit.check((long) ArrayValue.ELEMENT_BYTES * parts.size());
            }
            parts.add(text.substring(from));
        }
        parts.replaceAll(part -> arguments.length > 2 && part != null && part.equals(arguments[2]) ? null : part);
        return parts;
    }

    /** An empty match at either end of the text, or directly after a match, does not split. */
    private static List<String> split(String text, Matches matcher, Frame frame) {
        List<String> parts = new ArrayList<>();
        int from = 0;
        while (matcher.find()) {
            frame.tick();
            if (matcher.start() < text.length() && matcher.end() > from) {
                parts.add(text.substring(from, matcher.start()));
                from = matcher.end();
                CompositeLimit.check((long) ArrayValue.ELEMENT_BYTES * parts.size());
            }
        }
        parts.add(text.substring(from));
        return parts;
    }

    private static ArrayValue identifiers(String name) {
        List<String> parts = new ArrayList<>();
        Matcher next = IDENTIFIER.matcher(name);
        for (int at = 0; next.find(at) && next.start() == at; at = next.end()) {
            parts.add(next.group(1) == null
                    ? Objects.requireNonNull(next.group(2)).toLowerCase(Locale.ROOT)
                    : next.group(1).replace("\"\"", "\""));
            if ("".equals(next.group(3))) {
                return array(parts);
            }
        }
        throw SqlState.INVALID_PARAMETER.failure("string is not a valid identifier: \"" + Casts.shorten(name) + "\"");
    }
}
