package io.nokv.server.project;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.server.config.ConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** An editor of the top-level fields of a valid configuration. It keeps all other text, including comments. */
public final class ConfigEditor {
    private static final JsonFactory JSON = JsonFactory.builder().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build();

    private final Path file;
    private String text;

    public ConfigEditor(Project project) throws IOException {
        this(project.directory().resolve(ConfigFile.DEFAULT_NAME));
    }

    public ConfigEditor(Path named) throws IOException {
        file = Files.exists(named) ? named.toRealPath() : named;
        text = Files.exists(file) ? Files.readString(file).replaceFirst("^\\uFEFF", "") : "";
    }

    /** Returns whether the file sets a field. */
    public boolean has(String field) throws IOException {
        return new ObjectMapper(JSON.copy()).readTree(text).has(field);
    }

    /** Replaces the value of a field, or adds the field at the top. */
    public void set(String field, JsonNode value) throws IOException {
        String json = value.toPrettyString().replace("\n", "\n  ");
        String line = "\n  \"" + field + "\" : " + json;
        try (JsonParser parser = JSON.createParser(text.toCharArray())) {
            JsonToken first = parser.nextToken();
            if (first == null) {
                text += (text.isEmpty() ? "{" : "\n{") + line + "\n}\n";
                return;
            } else if (first == JsonToken.VALUE_NULL) {
                replaceValue(parser, "{" + line + "\n}");
                return;
            }
            int top = (int) parser.currentLocation().getCharOffset();
            String separator = "\n";
            while (parser.nextValue() != JsonToken.END_OBJECT) {
                if (field.equals(parser.currentName())) {
                    replaceValue(parser, json);
                    return;
                }
                parser.skipChildren();
                separator = ",";
            }
            text = text.substring(0, top) + line + separator + text.substring(top);
        }
    }

    private void replaceValue(JsonParser parser, String json) throws IOException {
        int start = (int) parser.currentTokenLocation().getCharOffset();
        parser.skipChildren().finishToken();
        text = text.substring(0, start) + json + text.substring((int) parser.currentLocation().getCharOffset());
    }

    /** Writes all changes atomically. */
    public void save() throws IOException {
        PrivateFiles.write(file, text,
                Files.exists(file)
                        ? Files.getPosixFilePermissions(file)
                        : PosixFilePermissions.fromString("rw-r--r--"));
    }
}
