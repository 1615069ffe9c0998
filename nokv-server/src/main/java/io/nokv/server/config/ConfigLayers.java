package io.nokv.server.config;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A configuration as it comes together: what the file says, over it the environment, over that the command line. Every problem is noted,
 * and nothing ends at the first one. Not thread-safe.
 */
public final class ConfigLayers {
    /** Where a value is from that nobody gave. */
    public static final String DEFAULT = "default";

    private static final long MAX_BYTES = 1 << 20;
    private static final String QUOTAS_BY_NAME = "users.byName";
    private static final List<String> PATH_FIELDS = List.of("data", "adminPasswordFile", "store.passwordFile",
            "tls.certificate", "tls.key",
            "tls.authority", "avatica.passwordFile", "backup.destination", "backup.credentialsFile", "backup.caBundle");

    /**
     * @param origin of what kind its place is
     * @param place where exactly it stands, with what to call it in a sentence
     */
    private record Given(JsonNode value, String origin, String place) {}

    private final Map<String, Given> values = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();
    private final Map<String, String> sectionPlaces = new HashMap<>();
    /** Sections with values that were refused. */
    private final Set<String> incomplete = new HashSet<>();

    /** Whether a file was parsed up to the end of its content. */
    private boolean isFileParsed;

    /** Returns whether the file was parsed, and has no invalid value for any of these top-level fields. */
    boolean hasRead(Set<String> fields) {
        return isFileParsed && fields.stream().noneMatch(incomplete::contains);
    }

    /** Returns new layers with the accepted values of {@code fields}, and without any problems of other fields. */
    ConfigLayers only(Set<String> fields) {
        ConfigLayers selected = new ConfigLayers();
        selected.values.putAll(values);
        selected.values.keySet().retainAll(fields);
        return selected;
    }

    /** Adds what {@code file} says. */
    ConfigLayers file(Path file) {
        String origin = "file " + file;
        try {
            if (Files.size(file) > MAX_BYTES) {
                problems.add(file + ": the configuration file is larger than " + MAX_BYTES + " bytes");
                return this;
            }
            try (JsonParser parser = ConfigJson.mapper().createParser(ConfigFile.read(file))) {
                JsonToken first = parser.nextToken();
                if (first == JsonToken.START_OBJECT) {
                    section(parser, "", file, origin);
                    first = parser.nextToken();
                } else if (first == JsonToken.VALUE_NULL) {
                    first = parser.nextToken();
                }
                isFileParsed = first == null;
                if (first != null) {
                    problems.add(place(file, parser) + "invalid JSON: the file must contain exactly one object");
                }
            }
        } catch (JsonProcessingException e) {
            // What is not quoted may be a password.
            String why = e.getOriginalMessage().lines().findFirst().orElse("")
                    .replaceAll("^Unrecognized token '.*?'", "a word without quotes");
            problems.add(file + ": line " + e.getLocation().getLineNr() + ", column " + e.getLocation().getColumnNr()
                    + ": invalid JSON: " + why);
        } catch (NoSuchFileException e) {
            problems.add(file + ": no such file");
        } catch (IOException e) {
            problems.add(file + ": cannot be read: " + e.getMessage());
        }
        return this;
    }

    private static String place(Path file, JsonParser parser) {
        return file + ": line " + parser.currentTokenLocation().getLineNr() + ": ";
    }

    private void section(JsonParser parser, String path, Path file, String origin) throws IOException {
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String field = path + parser.currentName();
            String place = place(file, parser);
            parser.nextToken();
            if (FixedFields.names().contains(field)) {
                JsonNode value = ConfigJson.mapper().readTree(parser);
                if (!value.isNull()) {
                    checkFixed(field, value.isTextual() ? value.textValue() : value.toString(), place);
                }
            } else if (Schema.field(field) == null) {
                problems.add(place + "unknown field \"" + field + "\"" + Schema.suggestion(field));
                parser.skipChildren();
            } else if (values.containsKey(field) || sectionPlaces.containsKey(field)) {
                problems.add(place + "Duplicate field \"" + field + "\"");
                parser.skipChildren();
            } else if (!Schema.isSection(field)) {
                take(field, ConfigJson.mapper().readTree(parser), origin, place);
            } else if (parser.currentToken() == JsonToken.START_OBJECT) {
                sectionPlaces.put(field, place);
                section(parser, field + ".", file, origin);
            } else if (parser.currentToken() != JsonToken.VALUE_NULL) {
                problems.add(place + "field \"" + field + "\" must be an object: {...}");
                parser.skipChildren();
            }
        }
    }

    private void checkFixed(String field, String value, String place) {
        String rejection = FixedFields.rejection(field, value);
        if (rejection != null) {
            problems.add(place + rejection);
        }
    }

    /** The variables that {@link #environment} reads. */
    public static List<String> variables() {
        return Stream.concat(Schema.values().stream(), FixedFields.names().stream()).map(Schema::variable).toList();
    }

    /** Lays what {@code environment} says over it: NOKV_JDBC_PORT is "jdbc.port". */
    public ConfigLayers environment(Map<String, String> environment) {
        for (String field : Schema.values()) {
            String variable = Schema.variable(field);
            String text = environment.get(variable);
            // Kubernetes tells of a service "nokv-jdbc" in the same variable.
            if (text != null && !text.isEmpty() && !text.startsWith("tcp://")) {
                text(field, text, "environment " + variable, variable + ": ");
            }
        }
        for (String field : FixedFields.names()) {
            String text = environment.getOrDefault(Schema.variable(field), "");
            if (!text.isEmpty()) {
                checkFixed(field, text, Schema.variable(field) + ": ");
            }
        }
        return this;
    }

    /** Lays what the command line says over it; null leaves a value alone. */
    public ConfigLayers flag(String option, String field, Object value) {
        if (value != null) {
            text(field, value instanceof List<?> list
                    ? String.join(",", list.stream().map(Object::toString).toList())
                    : value.toString(), "flag " + option, option + ": ");
        }
        return this;
    }

    /** Sets a field that no other layer has set. */
    public ConfigLayers fallback(String origin, String field, Object value) {
        if (!values.containsKey(field)) {
            text(field, value.toString(), origin, origin + ": ");
        }
        return this;
    }

    /** Resolves the relative paths of the layers so far against {@code directory} instead of the working directory. */
    public ConfigLayers relativeTo(Path directory) {
        PATH_FIELDS.forEach(field -> values.computeIfPresent(field,
                (_, given) -> new Given(resolved(directory, given.value()), given.origin(), given.place())));
        Given issuers = values.get(TokensSection.ISSUERS);
        if (issuers != null) {
            issuers.value()
                    .forEach(issuer -> issuer.properties().stream().filter(field -> field.getKey().endsWith("File"))
                            .forEach(field -> field.setValue(resolved(directory, field.getValue()))));
        }
        return this;
    }

    /** Returns the addresses of other services in the layers so far, without any password. */
    public List<String> remoteAddresses() {
        List<String> addresses = new ArrayList<>();
        for (String field : List.of("store.url", "newMounts.blobStores", "newMounts.endpoint", "backup.destination",
                "backup.endpoint")) {
            addresses.add(values.containsKey(field) ? values.get(field).value().asText() : "");
        }
        Given issuers = values.get(TokensSection.ISSUERS);
        if (issuers != null) {
            issuers.value().properties()
                    .forEach(issuer -> addresses.add(issuer.getValue().path("keysUrl").asText(issuer.getKey())));
        }
        return addresses.stream().filter(address -> address.contains("://"))
                .map(address -> address.replaceFirst("//[^/]*@", "//").replaceAll("(?i)password=[^&]*", "password="))
                .toList();
    }

    private static JsonNode resolved(Path directory, JsonNode path) {
        String text = path.asText();
        return !path.isTextual() || text.isBlank() || text.startsWith("/") || LocalPath.rejection("", text) != null
                ? path
                : TextNode.valueOf(directory + "/" + text);
    }

    /** What stands outside of a JSON file has no quotes and brackets. */
    private void text(String field, String text, String origin, String place) {
        Class<?> type = Schema.field(field).getType();
        JsonNode value = TextNode.valueOf(text);
        try {
            if (type == List.class) {
                value = ConfigJson.mapper().valueToTree(List.of(text.split(",")));
            } else if (type == Boolean.class || type == Map.class
                    || (type == Integer.class && Schema.bounds(field) == null)) {
                value = ConfigJson.mapper().readTree(text);
            } else if (Schema.bounds(field) != null && Schema.bounds(field).parse(text) != null) {
                value = LongNode.valueOf(Schema.bounds(field).parse(text));
            }
        } catch (JsonProcessingException | ArithmeticException e) {
            // Refused below, as a text.
            value = TextNode.valueOf(text);
        }
        take(field, value, origin, place);
    }

    private void take(String field, JsonNode value, String origin, String place) {
        if (value.isNull()) {
            return;
        }
        RecordComponent declared = Schema.field(field);
        Bounds bounds = Schema.bounds(field);
        try {
            JsonNode taken = value;
            if (bounds != null) {
                taken = LongNode.valueOf(bounds.of(amount(bounds, value)));
            } else if (field.equals(QUOTAS_BY_NAME)) {
                taken = quotasByName(value);
            } else if (field.equals(TokensSection.ISSUERS)) {
                checkIssuers(value, declared);
            } else {
                ConfigJson.value(value, declared);
            }
            values.put(field, new Given(taken, origin, place));
        } catch (ConfigException e) {
            incomplete.add(field.split("\\.")[0]);
            problems.add(place + e.getMessage());
        } catch (IOException e) {
            incomplete.add(field.split("\\.")[0]);
            problems.add(place + "field \"" + field + "\" must be " + form(declared.getType()));
        }
    }

    /** Checks the nested objects of the issuers, and names the innermost field that is wrong. */
    private static void checkIssuers(JsonNode issuers, RecordComponent declared) throws IOException {
        try {
            ConfigJson.value(issuers, declared);
        } catch (JsonMappingException e) {
            StringBuilder path = new StringBuilder(TokensSection.ISSUERS);
            e.getPath().forEach(step -> path
                    .append(step.getFieldName() == null ? "[" + step.getIndex() + "]" : "." + step.getFieldName()));
            if (e instanceof UnrecognizedPropertyException unknown) {
                throw new ConfigException("unknown field \"" + path + "\" (valid fields: " + String.join(", ",
                        unknown.getKnownPropertyIds().stream().map(Object::toString).sorted().toList()) + ")");
            }
            throw ConfigException.ofField(path.toString(), e.getCause() instanceof ConfigException invalid
                    ? "is invalid: " + invalid.getMessage()
                    : "has the wrong type; see \"Tokens\" in docs/reference/configuration.md");
        }
    }

    /** The quotas of single users have the units and bounds of those of all users. */
    private static JsonNode quotasByName(JsonNode users) {
        if (!users.isObject() || !users.valueStream().allMatch(JsonNode::isObject)) {
            throw ConfigException.ofField(QUOTAS_BY_NAME,
                    "must be an object with an object for each user: {\"ada\": {\"maxConnections\": 5}}");
        }
        ObjectNode checked = JsonNodeFactory.instance.objectNode();
        users.properties().forEach(user -> user.getValue().properties().forEach(quota -> {
            String field = QUOTAS_BY_NAME + "." + user.getKey() + "." + quota.getKey();
            Bounds ofAll = Schema.bounds("users." + quota.getKey());
            if (ofAll == null) {
                throw new ConfigException(
                        "unknown field \"" + field + "\"" + Schema.suggestion("users." + quota.getKey()));
            }
            if (!quota.getValue().isNull()) {
                Bounds bounds = new Bounds(field, 0, ofAll.least(), ofAll.most());
                checked.withObjectProperty(user.getKey()).put(quota.getKey(),
                        bounds.of(amount(bounds, quota.getValue())));
            }
        }));
        return checked;
    }

    private static Long amount(Bounds bounds, JsonNode value) {
        try {
            Long amount = value.isIntegralNumber() && value.canConvertToLong()
                    ? (Long) value.longValue()
                    : value.isTextual() && bounds.hasUnit() ? bounds.parse(value.textValue()) : null;
            if (amount != null) {
                return amount;
            }
        } catch (ArithmeticException e) {
            // Said below.
        }
        throw ConfigException.ofField(bounds.field(), "is " + value + " and must be a whole number"
                + (!bounds.hasUnit()
                        ? ""
                        : bounds.field().endsWith("Bytes")
                                ? ", or a size like \"64 MiB\","
                                : ", or a time like \"30 s\",")
                + " " + bounds.range());
    }

    private static String form(Class<?> type) {
        return type == Boolean.class
                ? "true or false"
                : type == List.class
                        ? "a list of strings: [\"...\"]"
                        : type == Map.class ? "an object with string values: {\"...\": \"...\"}" : "a text: \"...\"";
    }

    /** Everything that is wrong, with its place; empty when the configuration can be used. */
    public List<String> problems() {
        List<String> all = new ArrayList<>(problems);
        // What does not go together, section by section; the whole has rules of its own.
        for (RecordComponent section : NokvConfig.class.getRecordComponents()) {
            if (section.getType().isRecord() && !incomplete.contains(section.getName())) {
                build(tree().path(section.getName()), section.getType(), section.getName(), all);
            }
        }
        if (all.isEmpty()) {
            build(tree(), NokvConfig.class, "", all);
        }
        return all;
    }

    private <T> T build(JsonNode tree, Class<T> type, String section, List<String> into) {
        try {
            return tree.isMissingNode() ? null : ConfigJson.section(tree, type);
        } catch (JsonMappingException | InvocationTargetException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            String field = cause instanceof ConfigException wrong ? wrong.field() : "";
            into.add(place(field, section) + cause.getMessage());
            return null;
        } catch (IOException e) {
            throw new AssertionError("what was checked field by field can be read", e);
        }
    }

    /** Of a field, else of its section, else of the first thing that was said there. */
    private String place(String field, String section) {
        Given given = values.get(field);
        return given != null
                ? given.place()
                : sectionPlaces.containsKey(section)
                        ? sectionPlaces.get(section)
                        : values.entrySet().stream().filter(value -> value.getKey().startsWith(section))
                                .map(value -> value.getValue().place()).findFirst().orElse("");
    }

    private ObjectNode tree() {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        values.forEach((field, given) -> {
            int dot = field.indexOf('.');
            ObjectNode section = dot < 0 ? root : root.withObjectProperty(field.substring(0, dot));
            section.set(field.substring(dot + 1), given.value());
        });
        JsonNode memory = root.path("memoryBytes");
        if (memory.asLong() > 0) {
            ObjectNode engine = root.withObjectProperty("engine");
            MemoryPlan.of(memory.asLong()).engine().forEach((field, bytes) -> {
                if (!engine.has(field)) {
                    engine.put(field, bytes);
                }
            });
        }
        return root;
    }

    /** ConfigException with all {@link #problems}, a line each. */
    public NokvConfig config() {
        List<String> wrong = problems();
        if (!wrong.isEmpty()) {
            throw new ConfigException(String.join(System.lineSeparator(), wrong));
        }
        return build(tree(), NokvConfig.class, "", new ArrayList<>());
    }

    /**
     * A field of a configuration that can be used.
     *
     * @param value a number, a text, a truth value, or what a list or a map is in JSON
     * @param text the same for people, with its unit
     * @param origin "default", "file nokv.json", "environment NOKV_DATA" or "flag --data"
     */
    public record Shown(String name, Object value, String text, String origin) {}

    /** Every field as a server would have it. ConfigException as {@link #config}. */
    public List<Shown> show() {
        JsonNode effective = ConfigJson.mapper().valueToTree(config());
        return Schema.values().stream().map(field -> {
            JsonNode value = effective.at("/" + field.replace('.', '/'));
            Bounds bounds = Schema.bounds(field);
            return new Shown(field, ConfigJson.mapper().convertValue(value, Object.class),
                    value.isNull()
                            ? ""
                            : bounds == null
                                    ? value.isTextual() ? value.textValue() : value.toString()
                                    : bounds.show(value.longValue()),
                    origin(field));
        }).toList();
    }

    private String origin(String field) {
        Given given = values.get(field);
        return given != null
                ? given.origin()
                : tree().at("/" + field.replace('.', '/')).isMissingNode()
                        ? DEFAULT
                        : "derived from memoryBytes";
    }
}
