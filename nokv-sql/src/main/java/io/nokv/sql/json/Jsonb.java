package io.nokv.sql.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.nokv.sql.array.CompositeLimit;
import io.nokv.sql.error.SqlState;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A value of type {@code jsonb}: an immutable tree whose objects have unique keys, sorted by length and then by bytes. */
public final class Jsonb implements JsonValue, Comparable<Jsonb> {
    public static final Jsonb NULL = new Jsonb(Kind.NULL, "null", List.of(), List.of());

    private static final int NODE_BYTES = 40;
    private static final int MAX_INTEGER_DIGITS = 131_072;
    private static final int MAX_FRACTION_DIGITS = 16_383;
    private static final Comparator<String> BYTE_ORDER = (a, b) -> Arrays
            .compareUnsigned(a.getBytes(StandardCharsets.UTF_8), b.getBytes(StandardCharsets.UTF_8));
    private static final Comparator<String> KEY_ORDER = (a, b) -> {
        if (a.equals(b)) {
            return 0;
        }
        int order = Integer.compare(utf8Length(a), utf8Length(b));
        return order != 0 ? order : BYTE_ORDER.compare(a, b);
    };

    private final Kind kind;
    /** A String, BigDecimal or Boolean. Containers have an empty string. */
    private final Object scalar;
    private final List<String> keys;
    /** The elements of an array, or the values of an object in the order of its keys. */
    private final List<Jsonb> children;
    private final long weight;
    private final int depth;
    private final boolean isAttributes;

    private Jsonb(Kind kind, Object scalar, List<String> keys, List<Jsonb> children) {
        this(kind, scalar, keys, children, false);
    }

    private Jsonb(Kind kind, Object scalar, List<String> keys, List<Jsonb> children, boolean isAttributes) {
        this.isAttributes = isAttributes;
        this.kind = kind;
        this.scalar = scalar;
        this.keys = keys;
        this.children = children;
        long bytes = (long) NODE_BYTES + switch (scalar) {
            case String text -> text.length();
            case BigDecimal number -> number.precision() + number.scale();
            default -> 0;
        };
        int below = 0;
        for (Jsonb child : children) {
            bytes += child.weight;
            below = Math.max(below, child.depth);
        }
        for (String key : keys) {
            bytes += NODE_BYTES + key.length();
        }
        this.weight = CompositeLimit.check(bytes);
        this.depth = isScalar() ? 0 : below + 1;
        if (depth > JsonSyntax.MAX_DEPTH) {
            throw SqlState.LIMIT_EXCEEDED
                    .failure("JSON exceeds the limit of " + JsonSyntax.MAX_DEPTH + " nested levels");
        }
    }

    /** Parses a text. Fails with 22P02 if it is not JSON. */
    public static Jsonb parse(String text) {
        return JsonSyntax.read(text, Jsonb::read);
    }

    private static Jsonb read(JsonParser tokens) throws IOException {
        return switch (tokens.currentToken()) {
            case START_ARRAY -> {
                List<Jsonb> elements = new ArrayList<>();
                for (long bytes = 0; tokens.nextToken() != JsonToken.END_ARRAY;) {
                    elements.add(read(tokens));
                    bytes = CompositeLimit.check(bytes + elements.getLast().weight);
                }
                yield array(elements);
            }
            case START_OBJECT -> {
                List<Map.Entry<String, Jsonb>> members = new ArrayList<>();
                for (long bytes = 0; tokens.nextToken() != JsonToken.END_OBJECT;) {
                    String key = JsonSyntax.string(tokens);
                    tokens.nextToken();
                    members.add(Map.entry(key, read(tokens)));
                    bytes = CompositeLimit.check(bytes + members.getLast().getValue().weight);
                }
                yield object(members);
            }
            case VALUE_STRING -> of(JsonSyntax.string(tokens));
            case VALUE_TRUE, VALUE_FALSE -> of(tokens.getBooleanValue());
            case VALUE_NULL -> NULL;
            default -> number(tokens.getText());
        };
    }

    static Jsonb number(String text) {
        try {
            return of(new BigDecimal(text));
        } catch (NumberFormatException e) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure("the exponent of a JSON number is out of range", e);
        }
    }

    public static Jsonb of(String text) {
        return new Jsonb(Kind.STRING, text, List.of(), List.of());
    }

    public static Jsonb of(boolean truth) {
        return new Jsonb(Kind.BOOLEAN, truth, List.of(), List.of());
    }

    public static Jsonb of(BigDecimal number) {
        if (number.scale() > MAX_FRACTION_DIGITS || (long) number.precision() - number.scale() > MAX_INTEGER_DIGITS) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure("a JSON number is out of the range of NUMERIC");
        }
        return new Jsonb(Kind.NUMBER, number.scale() < 0 ? number.setScale(0) : number, List.of(), List.of());
    }

    public static Jsonb array(Collection<Jsonb> elements) {
        return new Jsonb(Kind.ARRAY, "", List.of(), List.copyOf(elements));
    }

    /** Creates an object. Of members with the same key, the last one is used. */
    static Jsonb object(Collection<Map.Entry<String, Jsonb>> members) {
        TreeMap<String, Jsonb> sorted = new TreeMap<>(KEY_ORDER);
        members.forEach(member -> sorted.put(member.getKey(), member.getValue()));
        return sortedObject(List.copyOf(sorted.keySet()), List.copyOf(sorted.values()));
    }

    /** Creates an object from immutable lists whose keys are unique and in the order of {@link #members}. */
    static Jsonb sortedObject(List<String> keys, List<Jsonb> values) {
        return new Jsonb(Kind.OBJECT, "", keys, values);
    }

    /** Creates an object of strings. A null value becomes JSON's null. */
    public static Jsonb ofTexts(Map<String, @Nullable String> members) {
        return object(members.entrySet().stream()
                .map(member -> Map.entry(member.getKey(), member.getValue() == null ? NULL : of(member.getValue())))
                .toList());
    }

    /** Returns this object of strings as a value of the column {@code xattrs}. Only containment tests distinguish the two: see {@link AttributeJson}. */
    public Jsonb asAttributes() {
        return new Jsonb(kind, scalar, keys, children, true);
    }

    boolean isAttributes() {
        return isAttributes;
    }

    private static int utf8Length(String text) {
        int bytes = text.length();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            bytes += c < 0x80 ? 0 : c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
        }
        return bytes;
    }

    @Override
    public JsonType type() {
        return JsonType.JSONB;
    }

    @Override
    public Kind kind() {
        return kind;
    }

    /** Returns the String, BigDecimal or Boolean of a scalar of that kind. */
    Object scalar() {
        return scalar;
    }

    /** Returns the scalar for a cast, or fails with 22023 if the value is of another kind. */
    public Object as(Kind wanted) {
        if (kind != wanted) {
            throw SqlState.INVALID_PARAMETER
                    .failure(("cannot cast jsonb " + kind + " to a " + wanted).toLowerCase(Locale.ROOT));
        }
        return scalar;
    }

    @Override
    public List<Jsonb> elements() {
        return kind == Kind.ARRAY ? children : List.of();
    }

    /** Returns a new, modifiable list. */
    @Override
    public List<Map.Entry<String, Jsonb>> members() {
        List<Map.Entry<String, Jsonb>> members = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            members.add(Map.entry(keys.get(i), children.get(i)));
        }
        return members;
    }

    @Override
    public @Nullable Jsonb member(String key) {
        int at = Collections.binarySearch(keys, key, KEY_ORDER);
        return at < 0 ? null : children.get(at);
    }

    @Override
    public @Nullable String unquoted() {
        return switch (kind) {
            case NULL -> null;
            case STRING -> (String) scalar;
            default -> toString();
        };
    }

    @Override
    public long weight() {
        return weight;
    }

    /** Compares as PostgreSQL does, where an empty array at the top level sorts before every scalar. */
    @Override
    public int compareTo(Jsonb other) {
        if (isScalar() != other.isScalar() && (isEmptyArray() || other.isEmptyArray())) {
            return isScalar() ? 1 : -1;
        }
        return compare(this, other);
    }

    private boolean isEmptyArray() {
        return kind == Kind.ARRAY && children.isEmpty();
    }

    private static int compare(Jsonb a, Jsonb b) {
        int order = a.kind != b.kind ? a.kind.compareTo(b.kind) : switch (a.kind) {
            case NULL -> 0;
            case STRING -> BYTE_ORDER.compare((String) a.scalar, (String) b.scalar);
            case NUMBER -> ((BigDecimal) a.scalar).compareTo((BigDecimal) b.scalar);
            case BOOLEAN -> ((Boolean) a.scalar).compareTo((Boolean) b.scalar);
            case ARRAY, OBJECT -> Integer.compare(a.children.size(), b.children.size());
        };
        for (int i = 0; order == 0 && i < a.children.size(); i++) {
            order = a.kind == Kind.OBJECT ? BYTE_ORDER.compare(a.keys.get(i), b.keys.get(i)) : 0;
            order = order != 0 ? order : compare(a.children.get(i), b.children.get(i));
        }
        return order;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Jsonb jsonb && compare(this, jsonb) == 0;
    }

    @Override
    public int hashCode() {
        return Objects.hash(scalar instanceof BigDecimal number ? (Object) number.doubleValue() : scalar, keys,
                children);
    }

    @Override
    public String toString() {
        return write(new StringBuilder(), -1).toString();
    }

    /** Returns the text of {@code jsonb_pretty}. */
    public String pretty() {
        return write(new StringBuilder(), 0).toString();
    }

    /** Appends the text. A negative {@code level} writes it on one line. */
    private StringBuilder write(StringBuilder out, int level) {
        if (isScalar()) {
            return kind == Kind.STRING
                    ? JsonSyntax.quote((String) scalar, out)
                    : out.append(scalar instanceof BigDecimal number ? number.toPlainString() : scalar);
        }
        int inner = level < 0 ? level : level + 1;
        out.append(kind == Kind.ARRAY ? '[' : '{');
        for (int i = 0; i < children.size(); i++) {
            indent(out.append(i == 0 ? "" : level < 0 ? ", " : ","), inner);
            if (kind == Kind.OBJECT) {
                JsonSyntax.quote(keys.get(i), out).append(": ");
            }
            CompositeLimit.checkText(children.get(i).write(out, inner));
        }
        return indent(out, level).append(kind == Kind.ARRAY ? ']' : '}');
    }

    private static StringBuilder indent(StringBuilder out, int level) {
        return level < 0 ? out : out.append('\n').repeat(' ', 4 * level);
    }
}
