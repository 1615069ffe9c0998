package io.nokv.sql.json;

import io.nokv.sql.api.SqlFailure;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The JSON values that the text of an extended attribute can stand for. Attributes are stored as bytes and read as strings, so the JSON number 3
 * becomes the string "3" when it is written. A containment test therefore parses the string if it is compared with another kind of value.
 */
public final class AttributeJson {
    /** Decimal and scientific notation. {@link #spellings} must cover every text that this accepts. */
    private static final Pattern NUMBER = Pattern
            .compile("-?(?:(?:0|[1-9][0-9]*+)(?:\\.[0-9]++)?|[1-9](?:\\.[0-9]++)?[eE][+-]?[0-9]++)");

    /**
     * A set of stored texts.
     *
     * @param isPrefix whether the set has all texts that start with {@code text}, or only that text
     */
    public record Spelling(String text, boolean isPrefix) {}

    private AttributeJson() {}

    /** Returns the value of the given kind that an attribute's text spells. Returns the attribute unchanged if there is none. */
    static Jsonb readAs(Jsonb attribute, JsonValue.Kind kind) {
        if (!(attribute.kind() == JsonValue.Kind.STRING && attribute.scalar() instanceof String text)) {
            return attribute;
        }
        boolean isCandidate = switch (kind) {
            case NULL, STRING -> false;
            case NUMBER -> NUMBER.matcher(text).matches();
            case BOOLEAN -> text.equals("true") || text.equals("false");
            case ARRAY -> text.startsWith("[");
            case OBJECT -> text.startsWith("{");
        };
        try {
            return !isCandidate
                    ? attribute
                    : kind == JsonValue.Kind.NUMBER ? Jsonb.number(text) : Jsonb.parse(text);
        } catch (SqlFailure _) {
            // The text only resembles JSON, or exceeds the limits of jsonb.
            return attribute;
        }
    }

    /**
     * Returns whether an attribute contains a value.
     *
     * @param text null for an attribute that is not valid text
     */
    public static boolean contains(@Nullable String text, Jsonb wanted, Runnable tick) {
        return JsonbOperations.containsNested(readAs(text == null ? Jsonb.NULL : Jsonb.of(text), wanted.kind()), wanted,
                tick);
    }

    /** Returns sets that include the text of every attribute that {@link #contains} a value. */
    public static List<Spelling> spellings(Jsonb wanted) {
        return switch (wanted.kind()) {
            case NULL -> List.of(new Spelling("", true));
            case STRING, BOOLEAN -> List.of(new Spelling(wanted.scalar().toString(), false));
            case NUMBER -> spellings(((BigDecimal) wanted.scalar()).stripTrailingZeros());
            case ARRAY -> List.of(new Spelling("[", true));
            case OBJECT -> List.of(new Spelling("{", true));
        };
    }

    private static List<Spelling> spellings(BigDecimal number) {
        String plain = number.toPlainString();
        List<Spelling> all = new ArrayList<>(List.of(new Spelling(plain, false), withTrailingZeros(plain)));
        if (number.signum() == 0) {
            all.addAll(List.of(new Spelling("-0", false), withTrailingZeros("-0")));
        } else {
            String mantissa = new BigDecimal(number.unscaledValue(), number.precision() - 1).toPlainString();
            all.addAll(List.of(new Spelling(mantissa + "e", true), new Spelling(mantissa + "E", true),
                    withTrailingZeros(mantissa)));
        }
        return all;
    }

    private static Spelling withTrailingZeros(String digits) {
        return new Spelling(digits + (digits.contains(".") ? "0" : ".0"), true);
    }
}
