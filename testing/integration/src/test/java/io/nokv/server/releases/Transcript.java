package io.nokv.server.releases;

import io.nokv.fsmeta.api.NamespaceException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** The results of Java calls. A line has the name of a call, and a word {@code PATH=VALUE} for each value in its result. */
final class Transcript {
    /** The components of records that differ between two databases. */
    private static final Pattern VARIABLE = Pattern
            .compile(".*([vV]ersion|Ns|Millis)|cursor|mount|id|session|token|blob|blobStore|era");
    private static final Set<String> MOUNT_NAMES = Set.of("pipelined", "unary", "pipelined-gone", "unary-gone");

    private final List<String> lines = new ArrayList<>();

    void add(String name, Supplier<Object> call) {
        List<String> words = new ArrayList<>(List.of(name));
        try {
            flatten("", call.get(), words);
        } catch (NamespaceException e) {
            words.add("error=" + e.reason());
        }
        lines.add(String.join(" ", words));
    }

    List<String> lines() {
        return lines;
    }

    private static void flatten(String path, Object value, List<String> words) {
        if (value instanceof Record) {
            for (RecordComponent component : value.getClass().getRecordComponents()) {
                // Allowed: released-variable-values
                if (!VARIABLE.matcher(component.getName()).matches()) {
                    flatten(path + "." + component.getName(), valueOf(component, value), words);
                }
            }
        } else if (value instanceof Collection<?> items) {
            words.add(path + ".count=" + items.size());
            int index = 0;
            for (Object item : items) {
                flatten(path + "." + index++, item, words);
            }
        } else if (!MOUNT_NAMES.contains(String.valueOf(value))) {
            words.add(path + "=" + (value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : value));
        }
    }

    private static Object valueOf(RecordComponent component, Object record) {
        try {
            return component.getAccessor().invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Returns the recorded values that {@code actual} lacks, each after the name of its call, with the actual line. A
     * later release may return further values.
     */
    static Map<String, String> missing(List<String> recorded, List<String> actual) {
        // Allowed: released-additions
        Map<String, String> missing = new LinkedHashMap<>();
        for (int i = 0; i < recorded.size(); i++) {
            List<String> words = List.of(recorded.get(i).split(" ", -1));
            List<String> found = List.of(actual.get(i).split(" ", -1));
            for (String word : words) {
                if (!found.contains(word)) {
                    missing.put(words.getFirst() + " " + word, actual.get(i));
                }
            }
        }
        return missing;
    }
}
