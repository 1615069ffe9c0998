package io.nokv.sql.composite;

import static io.nokv.sql.api.Column.Type.BOOLEAN;
import static io.nokv.sql.api.Column.Type.INTEGER;
import static io.nokv.sql.api.Column.Type.JSON;
import static io.nokv.sql.api.Column.Type.JSONB;
import static io.nokv.sql.api.Column.Type.VARCHAR;
import static io.nokv.sql.api.Column.Type.VARCHAR_ARRAY;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.json.Json;
import io.nokv.sql.json.JsonValue;
import io.nokv.sql.json.JsonValue.Kind;
import io.nokv.sql.json.Jsonb;
import io.nokv.sql.json.JsonbOperations;
import io.nokv.sql.json.JsonbOperations.Edit;
import io.nokv.sql.typing.Coercions;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Signature;
import io.nokv.sql.unnest.SetFunctions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The operators and functions that read or modify JSON. */
final class JsonFunctions {
    private JsonFunctions() {}

    static void register(FunctionTable table) {
        // Text that is used as JSON without a cast takes the first overload.
        for (Column.Type type : List.of(JSONB, JSON)) {
            extraction(table, type);
            inspection(table, type, type.name().toLowerCase(Locale.ROOT));
        }
        tests(table);
        modifications(table);
        table.add(ArrayFunctions.SUBSCRIPT, (resolver, operands) -> operands.getFirst().id() != JSONB
                ? null
                : pathSignature(ArrayFunctions.SUBSCRIPT, JSONB, JSONB, operands.size()).resolve(resolver, operands));
        table.addTotal("nokv_is_json", BOOLEAN, List.of(VARCHAR, VARCHAR), v -> isJson((String) v[0], (String) v[1]));
    }

    private static JsonValue json(Object value) {
        return (JsonValue) value;
    }

    private static Jsonb jsonb(Object value) {
        return (Jsonb) value;
    }

    private static List<?> texts(Object array) {
        return ((ArrayValue) array).elements();
    }

    private static @Nullable Object as(Column.Type result, @Nullable JsonValue value) {
        return result == VARCHAR && value != null ? value.unquoted() : value;
    }

    private static void extraction(FunctionTable table, Column.Type type) {
        for (Column.Type result : List.of(type, VARCHAR)) {
            String suffix = result == VARCHAR ? ">" : "";
            table.add("->" + suffix, result, List.of(type, VARCHAR), v -> as(result, json(v[0]).member((String) v[1])));
            table.add("->" + suffix, result, List.of(type, INTEGER),
                    v -> as(result, element(json(v[0]), (Number) v[1])));
            table.add("#>" + suffix, result, List.of(type, VARCHAR_ARRAY),
                    v -> as(result, at(json(v[0]), texts(v[1]))));
            String name = type + "_EXTRACT_PATH" + (result == VARCHAR ? "_TEXT" : "");
            table.add(name, (resolver, operands) -> operands.size() > 1
                    && (resolver.lenient() || (Coercions.isImplicit(operands.getFirst().id(), type)
                            && operands.stream().skip(1).allMatch(step -> Coercions.isImplicit(step.id(), VARCHAR))))
                                    ? pathSignature(name, result, type, operands.size()).resolve(resolver, operands)
                                    : null);
        }
    }

    private static Signature pathSignature(String name, Column.Type result, Column.Type type, int arity) {
        List<Column.Type> parameters = new ArrayList<>(Collections.nCopies(arity, VARCHAR));
        parameters.set(0, type);
        return Signature.of(result, parameters,
                Computed.strict(name, v -> as(result, at(json(v[0]), Arrays.asList(v).subList(1, v.length)))));
    }

    /** PostgreSQL stores a jsonb scalar as an array of one element, and this operator exposes that. */
    private static @Nullable JsonValue element(JsonValue value, Number index) {
        if (value instanceof Jsonb && value.isScalar()) {
            return index.intValue() == 0 || index.intValue() == -1 ? value : null;
        }
        return value.element(index.longValue());
    }

    private static @Nullable JsonValue at(JsonValue root, List<?> path) {
        JsonValue value = root instanceof Json text ? text.stripped() : root;
        for (Object each : path) {
            if (value == null || !(each instanceof String step)) {
                return null;
            }
            Integer index = value.kind() == Kind.ARRAY ? JsonbOperations.index(step) : null;
            value = value.kind() != Kind.ARRAY
                    ? value.member(step)
                    : index != null ? value.element(index) : null;
        }
        return value;
    }

    private static void inspection(FunctionTable table, Column.Type type, String prefix) {
        List<Column.Type> one = List.of(type);
        table.addTotal(prefix + "_typeof", VARCHAR, one, v -> json(v[0]).kind().name().toLowerCase(Locale.ROOT));
        table.addTotal(prefix + "_array_length", INTEGER, one, v -> elements(v[0], prefix + "_array_length").size());
        table.addTotal(prefix + "_strip_nulls", type, one,
                v -> v[0] instanceof Json text ? text.withoutNulls() : JsonbOperations.withoutNulls(jsonb(v[0])));
        keys(table, SetFunctions.setOf(prefix + "_object_keys"), prefix + "_object_keys", type);
        for (Column.Type result : List.of(type, VARCHAR)) {
            String suffix = result == VARCHAR ? "_text" : "";
            String ofArray = prefix + "_array_elements" + suffix;
            table.add(SetFunctions.setOf(ofArray), result.array(), one,
                    v -> elements(v[0], ofArray).stream().map(element -> as(result, element)).toList());
            String ofObject = prefix + "_each" + suffix;
            keys(table, SetFunctions.setOf(ofObject, "key"), ofObject, type);
            table.add(SetFunctions.setOf(ofObject, "value"), result.array(), one,
                    v -> members(v[0], ofObject).stream().map(member -> as(result, member.getValue())).toList());
        }
    }

    private static void keys(FunctionTable table, String set, String function, Column.Type type) {
        table.add(set, VARCHAR_ARRAY, List.of(type),
                v -> members(v[0], function).stream().map(Map.Entry::getKey).toList());
    }

    private static List<? extends JsonValue> elements(Object value, String function) {
        return require(json(value), Kind.ARRAY, function).elements();
    }

    private static List<? extends Map.Entry<String, ? extends JsonValue>> members(Object value, String function) {
        return require(json(value), Kind.OBJECT, function).members();
    }

    private static JsonValue require(JsonValue value, Kind kind, String function) {
        if (value.kind() != kind) {
            throw SqlState.INVALID_PARAMETER.failure(function + " needs a JSON " + kind.name().toLowerCase(Locale.ROOT)
                    + ", but the value is of type " + value.kind().name().toLowerCase(Locale.ROOT));
        }
        return value;
    }

    private static void tests(FunctionTable table) {
        for (String name : List.of("@>", "jsonb_contains", "<@", "jsonb_contained")) {
            int whole = name.equals("@>") || name.equals("jsonb_contains") ? 0 : 1;
            table.add(name, Signature.of(BOOLEAN, List.of(JSONB, JSONB), Resolution.Builder.of(new Computed(name, false,
                    (_, operands) -> Computed.strict(operands,
                            (v, frame) -> JsonbOperations.contains(jsonb(v[whole]), jsonb(v[1 - whole]),
                                    frame::tick)))))
                    .asTotal());
        }
        for (String name : List.of("?", "jsonb_exists")) {
            table.addTotal(name, BOOLEAN, List.of(JSONB, VARCHAR),
                    v -> JsonbOperations.has(jsonb(v[0]), (String) v[1]));
        }
        for (String name : List.of("?|", "jsonb_exists_any", "?&", "jsonb_exists_all")) {
            boolean all = name.equals("?&") || name.endsWith("all");
            table.addTotal(name, BOOLEAN, List.of(JSONB, VARCHAR_ARRAY), v -> all != texts(v[1]).stream()
                    .anyMatch(key -> key != null && JsonbOperations.has(jsonb(v[0]), (String) key) != all));
        }
    }

    private static void modifications(FunctionTable table) {
        table.addTotal("||", JSONB, List.of(JSONB, JSONB), v -> JsonbOperations.concatenate(jsonb(v[0]), jsonb(v[1])));
        table.addTotal("-", JSONB, List.of(JSONB, VARCHAR),
                v -> JsonbOperations.withoutKeys(jsonb(v[0]), List.of(v[1])));
        table.addTotal("-", JSONB, List.of(JSONB, VARCHAR_ARRAY),
                v -> JsonbOperations.withoutKeys(jsonb(v[0]), flat(v[1])));
        table.addTotal("-", JSONB, List.of(JSONB, INTEGER),
                v -> JsonbOperations.withoutElement(jsonb(v[0]), ((Number) v[1]).intValue()));
        table.addTotal("#-", JSONB, List.of(JSONB, VARCHAR_ARRAY),
                v -> JsonbOperations.edit(jsonb(v[0]), flat(v[1]), Edit.DELETE, Jsonb.NULL));
        for (List<Column.Type> parameters : List.of(List.of(JSONB, VARCHAR_ARRAY, JSONB),
                List.of(JSONB, VARCHAR_ARRAY, JSONB, BOOLEAN))) {
            table.addTotal("jsonb_set", JSONB, parameters, v -> JsonbOperations.edit(jsonb(v[0]), flat(v[1]),
                    v.length < 4 || (Boolean) v[3] ? Edit.REPLACE_OR_ADD : Edit.REPLACE, jsonb(v[2])));
            table.addTotal("jsonb_insert", JSONB, parameters, v -> JsonbOperations.edit(jsonb(v[0]), flat(v[1]),
                    v.length > 3 && (Boolean) v[3] ? Edit.INSERT_AFTER : Edit.INSERT_BEFORE, jsonb(v[2])));
        }
        table.addTotal("jsonb_pretty", VARCHAR, List.of(JSONB), v -> jsonb(v[0]).pretty());
    }

    private static List<?> flat(Object array) {
        if (((ArrayValue) array).dimensions().size() > 1) {
            throw SqlState.ARRAY_SUBSCRIPT
                    .failure("an array that is passed as a JSON path or as a list of keys must be one-dimensional");
        }
        return texts(array);
    }

    /** @param wanted value, scalar, array or object */
    private static boolean isJson(String text, String wanted) {
        try {
            Json value = Json.parse(text);
            return wanted.equals("value")
                    || (wanted.equals("scalar") ? value.isScalar() : value.kind().name().equalsIgnoreCase(wanted));
        } catch (SqlFailure failure) {
            if (!failure.sqlState().equals(SqlState.INVALID_TEXT.code())) {
                throw failure;
            }
            return false;
        }
    }
}
