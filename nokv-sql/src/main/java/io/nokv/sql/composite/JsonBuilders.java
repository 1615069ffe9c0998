package io.nokv.sql.composite;

import static io.nokv.sql.api.Column.Type.VARCHAR_ARRAY;

import io.nokv.sql.api.Column;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.json.JsonType;
import io.nokv.sql.json.JsonValue;
import io.nokv.sql.json.JsonWriter;
import io.nokv.sql.type.DataType;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Operand;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Rule;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The functions that build JSON from SQL values. */
final class JsonBuilders {
    /** A row as JSON. The operands are the names and values of its fields, after a value that is NULL if the row is. */
    static final Rule ROW = rule("nokv_row", JsonType.JSON, true, _ -> true, (out, v, types) -> {
        out.raw("{");
        for (int i = 1; i < v.length; i += 2) {
            out.raw(i == 1 ? "" : ",").string((String) v[i]).raw(":").value(v[i + 1], types.get(i + 1));
        }
        out.raw("}");
    });

    private interface Body {
        void write(JsonWriter out, Object[] values, List<DataType> types);
    }

    private JsonBuilders() {}

    static void register(FunctionTable table) {
        Body value = (out, v, types) -> out.value(v[0], types.getFirst());
        for (JsonType type : JsonType.values()) {
            add(table, "TO_" + type, type, true, operands -> operands.size() == 1, value);
            add(table, type + "_BUILD_ARRAY", type, false, _ -> true, JsonBuilders::array);
            add(table, type + "_BUILD_OBJECT", type, false, _ -> true, JsonBuilders::object);
            table.addTotal(type + "_OBJECT", type.id(), List.of(VARCHAR_ARRAY), v -> ofPairs(type, (ArrayValue) v[0]));
            table.addTotal(type + "_OBJECT", type.id(), List.of(VARCHAR_ARRAY, VARCHAR_ARRAY),
                    v -> ofKeysAndValues(type, (ArrayValue) v[0], (ArrayValue) v[1]));
        }
        table.alias("JSON_BUILD_OBJECT", "NOKV_JSON_OBJECT");
        add(table, "row_to_json", JsonType.JSON, true,
                operands -> operands.size() == 1 && (operands.getFirst().id() == Column.Type.JSON
                        || operands.getFirst().id() == Column.Type.RECORD),
                value);
        // Unlike json_build_array, the standard's function omits NULLs.
        add(table, "json_array", JsonType.JSON, false, _ -> true, (out, v, types) -> {
            int[] present = IntStream.range(0, v.length).filter(i -> v[i] != null).toArray();
            array(out, Arrays.stream(present).mapToObj(i -> v[i]).toArray(),
                    Arrays.stream(present).mapToObj(types::get).toList());
        });
        add(table, "array_to_json", JsonType.JSON, true,
                operands -> operands.size() == 1 && operands.getFirst().id().element() != null, value);
    }

    private static void add(FunctionTable table, String name, JsonType type, boolean strict,
            Predicate<List<Operand>> accepts, Body body) {
        table.add(name, rule(name, type, strict, accepts, body));
    }

    /** @param strict whether the result is NULL if the first operand is */
    private static Rule rule(String name, JsonType type, boolean strict, Predicate<List<Operand>> accepts, Body body) {
        return (resolver, operands) -> {
            if (!accepts.test(operands)) {
                return null;
            }
            List<DataType> types = operands.stream().map(operand -> DataTypes.of(resolver.printedType(operand)))
                    .toList();
            boolean zoned = types.stream().anyMatch(each -> each.id().array() == Column.Type.TIMESTAMP_ARRAY
                    || each.id().array() == Column.Type.RECORD_ARRAY);
            Computed.SessionBody build = (Object[] values, Frame frame) -> {
                if (strict && values[0] == null) {
                    return null;
                }
                JsonWriter out = new JsonWriter(zoned ? frame.zone() : ZoneOffset.UTC);
                body.write(out, values, types);
                return out.build(type);
            };
            return new Resolution(operands.stream().map(resolver::printedType).toList(),
                    resolver.nullable(resolver.type(type.id()), strict),
                    Resolution.Builder
                            .of(new Computed(name, zoned, (_, values) -> Polymorphic.withNulls(values, build))));
        };
    }

    private static void array(JsonWriter out, Object[] values, List<DataType> types) {
        out.raw("[");
        for (int i = 0; i < values.length; i++) {
            out.raw(i == 0 ? "" : ", ").value(values[i], types.get(i));
        }
        out.raw("]");
    }

    private static void object(JsonWriter out, Object[] values, List<DataType> types) {
        if (values.length % 2 != 0) {
            throw SqlState.INVALID_PARAMETER
                    .failure(
                            "a JSON object needs an even number of arguments; pass alternating keys and values");
        }
        out.raw("{");
        for (int i = 0; i < values.length; i += 2) {
            out.raw(i == 0 ? "" : ", ").key(values[i], types.get(i)).raw(" : ").value(values[i + 1], types.get(i + 1));
        }
        out.raw("}");
    }

    private static JsonValue ofPairs(JsonType type, ArrayValue pairs) {
        int dimensions = pairs.dimensions().size();
        if (pairs.elements().size() % 2 != 0 || dimensions > 2
                || (dimensions == 2 && pairs.dimensions().getLast().length() != 2)) {
            throw SqlState.ARRAY_SUBSCRIPT.failure("the array must have an even number of elements, or two columns,"
                    + " to form the key-value pairs of a JSON object");
        }
        return ofTexts(type, pairs.elements());
    }

    private static JsonValue ofKeysAndValues(JsonType type, ArrayValue keys, ArrayValue values) {
        if (keys.dimensions().size() > 1 || values.dimensions().size() > 1
                || keys.elements().size() != values.elements().size()) {
            throw SqlState.ARRAY_SUBSCRIPT
                    .failure(
                            keys.dimensions().size() > 1 || values.dimensions().size() > 1
                                    ? "the key and value arrays of a JSON object must be one-dimensional"
                                    : "cannot build a JSON object from " + keys.elements().size() + " keys and "
                                            + values.elements().size() + " values; pass arrays of equal length");
        }
        return ofTexts(type, IntStream.range(0, 2 * keys.elements().size())
                .mapToObj(i -> (i % 2 == 0 ? keys : values).elements().get(i / 2)).toList());
    }

    private static JsonValue ofTexts(JsonType type, List<@Nullable Object> pairs) {
        JsonWriter out = new JsonWriter(ZoneOffset.UTC);
        object(out, pairs.toArray(), Collections.nCopies(pairs.size(), DataTypes.of(Column.Type.VARCHAR)));
        return out.build(type);
    }
}
