package io.nokv.server.config;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;

/**
 * Makes the records of a configuration from JSON. Making a mapper and having it look at the records takes a sixth of a start, so texts and
 * numbers, which is what command lines have, go without one.
 */
final class ConfigJson {
    private static final class Lazy {
        static final JsonMapper MAPPER = JsonMapper
                .builder(JsonFactory.builder()
                        .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(20).build()).build())
                .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
                .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                        DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
                .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT).disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
                .build();
    }

    private ConfigJson() {}

    static JsonMapper mapper() {
        return Lazy.MAPPER;
    }

    /** @throws IOException when {@code json} has another form than {@code field} */
    static Object value(JsonNode json, RecordComponent field) throws IOException {
        Class<?> type = field.getType();
        if (type == String.class && json.isTextual()) {
            return json.textValue();
        } else if (type == Long.class && json.isLong()) {
            return json.longValue();
        } else if (type == Integer.class && json.isLong() && json.canConvertToInt()) {
            return json.intValue();
        }
        return mapper().readerFor(mapper().constructType(field.getGenericType())).readValue(json);
    }

    /**
     * The record of an object; null stands for each field that the object lacks.
     *
     * @throws InvocationTargetException with the reason why a record refuses its fields
     */
    static <T> T section(JsonNode json, Class<T> type) throws IOException, InvocationTargetException {
        RecordComponent[] fields = type.getRecordComponents();
        Class<?>[] types = new Class<?>[fields.length];
        Object[] values = new Object[fields.length];
        for (int i = 0; i < fields.length; i++) {
            types[i] = fields[i].getType();
            JsonNode given = json.get(fields[i].getName());
            if (given != null) {
                values[i] = types[i].isRecord() ? section(given, types[i]) : value(given, fields[i]);
            }
        }
        try {
            return type.getConstructor(types).newInstance(values);
        } catch (NoSuchMethodException | InstantiationException | IllegalAccessException e) {
            throw new AssertionError("a public record has a public constructor", e);
        }
    }
}
