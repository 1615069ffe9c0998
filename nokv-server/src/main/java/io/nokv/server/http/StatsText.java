package io.nokv.server.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nokv.server.metrics.Exposition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Groups as JSON and as Prometheus text. Field names become lower case with underscores. */
public final class StatsText {
    private static final JsonMapper JSON = JsonMapper.builder()
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE).enable(SerializationFeature.INDENT_OUTPUT)
            .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS).build();

    private StatsText() {}

    /**
     * One object with a field per group, in the order given.
     *
     * @param names whether names of users' files may be in it
     */
    public static String json(List<StatsGroup> groups, boolean names) {
        try {
            return JSON.writeValueAsString(tree(groups, names)) + "\n";
        } catch (JsonProcessingException e) {
            throw new AssertionError("a tree of numbers has a JSON form", e);
        }
    }

    /** The same as {@link #json} without names. */
    public static JsonNode tree(List<StatsGroup> groups) {
        return tree(groups, false);
    }

    private static ObjectNode tree(List<StatsGroup> groups, boolean names) {
        ObjectNode all = JSON.createObjectNode();
        for (StatsGroup group : groups) {
            all.set(group.name(), JSON.valueToTree((names ? group.named() : group.stats()).get()));
        }
        return all;
    }

    /**
     * Every number as a sample {@code group_path_to_field}; elements of a list carry their index as a label. Texts are left out. What ends in
     * {@code _total} is a counter; the names of the others do not say what they are.
     */
    public static String prometheus(List<StatsGroup> groups) {
        Map<String, List<Sample>> samples = new LinkedHashMap<>();
        for (var group : tree(groups, false).properties()) {
            flatten(group.getKey(), List.of(), group.getValue(), samples);
        }
        Exposition out = new Exposition();
        samples.forEach((name, series) -> {
            out.metric(name, name.endsWith("_total") ? "counter" : "untyped", "Internal statistic from /debug/vars.");
            series.forEach(sample -> out.sample(sample.value(), sample.labels().toArray(String[]::new)));
        });
        return out.toString();
    }

    /** @param labels names and values in turn */
    private record Sample(double value, List<String> labels) {}

    private static void flatten(String name, List<String> labels, JsonNode node, Map<String, List<Sample>> samples) {
        if (node.isObject()) {
            for (var field : node.properties()) {
                flatten(name + "_" + clean(field.getKey()), labels, field.getValue(), samples);
            }
        } else if (node.isArray()) {
            for (int i = 0; i < node.size(); i++) {
                List<String> indexed = new ArrayList<>(labels);
                indexed.add(labels.isEmpty() ? "index" : "index" + (labels.size() / 2 + 1));
                indexed.add(Integer.toString(i));
                flatten(name, indexed, node.get(i), samples);
            }
        } else if (node.isNumber() || node.isBoolean()) {
            samples.computeIfAbsent(name, _ -> new ArrayList<>())
                    .add(new Sample(node.asDouble(), labels));
        }
    }

    private static String clean(String field) {
        return field.replaceAll("[^a-zA-Z0-9_]", "_");
    }
}
