package io.nokv.sql.json;

import io.nokv.sql.api.Column;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.array.ArrayValue.Dimension;
import io.nokv.sql.array.CompositeLimit;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.DataType;
import io.nokv.sql.type.RowValue;
import java.time.ZoneId;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds JSON text from SQL values, as PostgreSQL's {@code to_json} converts them. */
public final class JsonWriter {
    private final StringBuilder out = new StringBuilder();
    private final ZoneId zone;

    public JsonWriter(ZoneId zone) {
        this.zone = zone;
    }

    /** Appends punctuation. */
    public JsonWriter raw(String text) {
        CompositeLimit.checkText(out.append(text));
        return this;
    }

    /** Appends the key of a member, which must be a scalar other than NULL. */
    public JsonWriter key(@Nullable Object key, DataType type) {
        if (key == null) {
            throw SqlState.NULL_NOT_ALLOWED.failure("the key of a JSON object must not be null");
        }
        if (key instanceof JsonValue || key instanceof ArrayValue) {
            throw SqlState.INVALID_PARAMETER.failure("the key of a JSON object must be a scalar, not an array or JSON");
        }
        return string(text(key, type));
    }

    public JsonWriter string(String text) {
        CompositeLimit.checkText(JsonSyntax.quote(text, out));
        return this;
    }

    public JsonWriter value(@Nullable Object value, DataType type) {
        return switch (value) {
            case null -> raw("null");
            case JsonValue json -> raw(json.toString());
            case ArrayValue array -> array(array, ",");
            case RowValue row -> {
                raw("{");
                for (int i = 0; i < row.fields().size(); i++) {
                    RowValue.Field field = row.fields().get(i);
                    raw(i == 0 ? "" : ",").string(field.name()).raw(":").value(row.values().get(i), field.type());
                }
                yield raw("}");
            }
            case Boolean truth -> raw(truth.toString());
            case Number number when isNumeric(type.id())
                    && !(number instanceof Double real && !Double.isFinite(real)) ->
                raw(text(value, type));
            default -> string(text(value, type));
        };
    }

    /** Appends an array, with the separator between the items of its first dimension. */
    public JsonWriter array(ArrayValue array, String separator) {
        return array.isEmpty()
                ? raw("[]")
                : items(array.dimensions(), array.elements().iterator(), array.elementType(), separator);
    }

    private JsonWriter items(List<Dimension> dimensions, Iterator<@Nullable Object> elements, DataType type,
            String separator) {
        for (int i = 0; i < dimensions.getFirst().length(); i++) {
            raw(i == 0 ? "[" : separator);
            if (dimensions.size() == 1) {
                value(elements.next(), type);
            } else {
                items(dimensions.subList(1, dimensions.size()), elements, type, ",");
            }
        }
        return raw("]");
    }

    private static boolean isNumeric(Column.Type type) {
        return switch (type) {
            case SMALLINT, INTEGER, BIGINT, REAL, DOUBLE, DECIMAL -> true;
            default -> false;
        };
    }

    /** Returns the text of a scalar. Timestamps have the form of ISO 8601. */
    private String text(Object value, DataType type) {
        String text = value instanceof Boolean ? value.toString() : type.format(value, zone);
        return switch (type.id()) {
            case TIMESTAMP ->
                text.replaceFirst(" ", "T").replaceFirst("(:\\d\\d(?:\\.\\d+)?[+-]\\d\\d)( BC)?$", "$1:00$2");
            case LOCAL_TIMESTAMP -> text.replaceFirst(" ", "T");
            default -> text;
        };
    }

    /** Returns the text as a value. */
    public JsonValue build(JsonType type) {
        String text = out.toString();
        return type == JsonType.JSON ? new Json(text) : Jsonb.parse(text);
    }
}
