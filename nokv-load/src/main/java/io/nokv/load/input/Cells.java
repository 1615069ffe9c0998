package io.nokv.load.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nokv.fsmeta.api.NameEscapes;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Conversions for the values of a {@link Row}. A value is a {@code String}, a {@code byte[]}, a {@link Padded}, a {@code Number}, a
 * {@code Boolean}, a class of {@code java.time}, or a {@code List} or {@code Map} of these.
 */
public final class Cells {
    private static final int MAX_SHOWN_CHARS = 100;

    /** Unquoted text that starts or ends with white space, which may or may not belong to the value. */
    public static final class Padded {
        private final byte[] exact;

        Padded(byte[] exact) {
            this.exact = exact;
        }
    }

    private Cells() {}

    /** Returns the value of unquoted text, or null if it is empty. */
    static @Nullable Object unquoted(byte[] text, InputOptions.Spaces spaces) {
        if (text.length == 0) {
            return null;
        }
        if (spaces == InputOptions.Spaces.KEEP || !(isSpace(text[0]) || isSpace(text[text.length - 1]))) {
            return text;
        }
        byte[] trimmed = trim(text);
        return trimmed.length == 0 ? null : spaces == InputOptions.Spaces.TRIM ? trimmed : new Padded(text);
    }

    static boolean isSpace(byte b) {
        return b == ' ' || b == '\t';
    }

    static byte[] trim(byte[] text) {
        int from = 0;
        int to = text.length;
        while (from < to && isSpace(text[from])) {
            from++;
        }
        while (to > from && isSpace(text[to - 1])) {
            to--;
        }
        return Arrays.copyOfRange(text, from, to);
    }

    /** Returns a value as bytes, without padding. */
    public static byte[] bytes(Object value) {
        return switch (value) {
            case byte[] bytes -> bytes;
            case Padded padded -> trim(padded.exact);
            default -> text(value).getBytes(UTF_8);
        };
    }

    /** Returns a value as text, without padding. Lists and maps become JSON. */
    public static String text(Object value) {
        return switch (value) {
            case byte[] _,Padded _ -> new String(bytes(value), UTF_8);
            case List<?> _,Map<?, ?> _ -> json(value).toString();
            case BigDecimal number when Math.abs(number.scale()) < MAX_SHOWN_CHARS -> number.toPlainString();
            default -> value.toString();
        };
    }

    /** Returns a value in quotes and shortened, for a message. */
    public static String show(Object value) {
        String text = switch (value) {
            case byte[] bytes -> NameEscapes.escape(bytes);
            case Padded padded -> NameEscapes.escape(padded.exact);
            default -> text(value);
        };
        return '"' + (text.length() > MAX_SHOWN_CHARS ? text.substring(0, MAX_SHOWN_CHARS) + "..." : text)
                .replace("\0", "\\x00") + '"';
    }

    /** Returns the value of a JSON text, or null if the text is not valid JSON. */
    public static @Nullable Object parseJson(String text) {
        return JsonRows.parse(text);
    }

    public static String toJson(Object value) {
        return json(value).toString();
    }

    private static JsonNode json(@Nullable Object value) {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        return switch (value) {
            case null -> nodes.nullNode();
            case Boolean flag -> nodes.booleanNode(flag);
            case Number number when Double.isFinite(number.doubleValue()) ->
                nodes.numberNode(new BigDecimal(number.toString()));
            case List<?> list -> {
                ArrayNode array = nodes.arrayNode();
                list.forEach(item -> array.add(json(item)));
                yield array;
            }
            case Map<?, ?> map -> {
                ObjectNode object = nodes.objectNode();
                map.forEach((key, item) -> object.set(text(key), json(item)));
                yield object;
            }
            case byte[] bytes -> nodes.textNode(NameEscapes.escape(bytes));
            default -> nodes.textNode(text(value));
        };
    }
}
