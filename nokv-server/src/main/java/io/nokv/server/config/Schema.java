package io.nokv.server.config;

import io.nokv.base.text.Spelling;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** The fields of {@code nokv.json} by their paths, as {@link NokvConfig} and its sections declare them. */
final class Schema {
    private static final Map<String, RecordComponent> FIELDS = new LinkedHashMap<>();
    private static final Map<String, Bounds> BOUNDS = NokvConfig.bounds().stream()
            .collect(Collectors.toMap(Bounds::field, bounds -> bounds));

    static {
        addFields("", NokvConfig.class);
    }

    private Schema() {}

    private static void addFields(String path, Class<?> section) {
        for (RecordComponent field : section.getRecordComponents()) {
            FIELDS.put(path + field.getName(), field);
            if (field.getType().isRecord()) {
                addFields(path + field.getName() + ".", field.getType());
            }
        }
    }

    /** Null when there is none. */
    static RecordComponent field(String path) {
        return FIELDS.get(path);
    }

    static boolean isSection(String path) {
        return FIELDS.get(path).getType().isRecord();
    }

    /** All that have a value. */
    static List<String> values() {
        return FIELDS.keySet().stream().filter(path -> !isSection(path)).toList();
    }

    /** Null for what is no number. */
    static Bounds bounds(String path) {
        return BOUNDS.get(path);
    }

    /** NOKV_JDBC_PORT for "jdbc.port". */
    static String variable(String path) {
        return "NOKV_" + path.replace('.', '_').replaceAll("([a-z])([A-Z])", "$1_$2").toUpperCase(Locale.ROOT);
    }

    /** Says what may stand where {@code path} does: the likeliest, then all. */
    static String suggestion(String path) {
        int dot = path.lastIndexOf('.') + 1;
        String section = path.substring(0, dot);
        String name = path.substring(dot);
        List<String> known = FIELDS.keySet().stream()
                .filter(field -> field.startsWith(section) && field.indexOf('.', dot) < 0)
                .map(field -> field.substring(dot)).sorted().toList();
        List<String> nearest = new ArrayList<>(Spelling.nearest(name, known));
        if (nearest.isEmpty()) {
            FIELDS.keySet().stream().filter(field -> field.substring(field.lastIndexOf('.') + 1).equalsIgnoreCase(name))
                    .forEach(nearest::add);
        }
        return (nearest.isEmpty() ? "" : "; did you mean \"" + String.join("\" or \"", nearest) + "\"?")
                + " (valid fields: " + String.join(", ", known) + ")";
    }
}
