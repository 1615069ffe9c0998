package io.nokv.sql.json;

import io.nokv.sql.type.Datum;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The read operations that {@code json} and {@code jsonb} share. {@code toString} returns PostgreSQL's output form. */
public interface JsonValue extends Datum {
    /** The kinds of JSON values, in the ascending sort order of {@code jsonb}. */
    enum Kind {
        NULL, STRING, NUMBER, BOOLEAN, ARRAY, OBJECT
    }

    Kind kind();

    /** Returns the elements of an array, or an empty list for any other kind. */
    List<? extends JsonValue> elements();

    /** Returns the members of an object, or an empty list for any other kind. */
    List<? extends Map.Entry<String, ? extends JsonValue>> members();

    /** Returns the last member with this key, or null if there is none. */
    @Nullable
    JsonValue member(String key);

    /** Returns the result of {@code ->>}: a string without quotes, null for JSON null, and otherwise the JSON text. */
    @Nullable
    String unquoted();

    /** Returns an element by its index from 0, or null if there is none. A negative index counts from the end. */
    default @Nullable JsonValue element(long index) {
        List<? extends JsonValue> elements = elements();
        long at = index < 0 ? elements.size() + index : index;
        return at < 0 || at >= elements.size() ? null : elements.get((int) at);
    }

    default boolean isScalar() {
        return kind() != Kind.ARRAY && kind() != Kind.OBJECT;
    }
}
