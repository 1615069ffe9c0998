package io.nokv.sql.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.nokv.sql.array.CompositeLimit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A value of type {@code json}: valid JSON text, kept with its white space, key order and duplicate keys. */
public final class Json implements JsonValue {
    private final String text;

    /** Wraps a text that is known to be valid. */
    Json(String text) {
        CompositeLimit.check(text.length());
        this.text = text;
    }

    /** Validates a text. Fails with 22P02 if it is not JSON. */
    public static Json parse(String text) {
        JsonSyntax.read(text, JsonSyntax::skip);
        return new Json(text);
    }

    @Override
    public JsonType type() {
        return JsonType.JSON;
    }

    @Override
    public long weight() {
        return 64L + text.length();
    }

    @Override
    public Kind kind() {
        int at = 0;
        while (text.charAt(at) <= ' ') {
            at++;
        }
        return switch (text.charAt(at)) {
            case '{' -> Kind.OBJECT;
            case '[' -> Kind.ARRAY;
            case '"' -> Kind.STRING;
            case 't', 'f' -> Kind.BOOLEAN;
            case 'n' -> Kind.NULL;
            default -> Kind.NUMBER;
        };
    }

    @Override
    public List<Json> elements() {
        return kind() != Kind.ARRAY ? List.of() : JsonSyntax.read(text, tokens -> {
            List<Json> elements = new ArrayList<>();
            while (tokens.nextToken() != JsonToken.END_ARRAY) {
                elements.add(current(tokens));
            }
            return elements;
        });
    }

    @Override
    public List<Map.Entry<String, Json>> members() {
        return kind() != Kind.OBJECT ? List.of() : JsonSyntax.read(text, tokens -> {
            List<Map.Entry<String, Json>> members = new ArrayList<>();
            while (tokens.nextToken() != JsonToken.END_OBJECT) {
                String key = JsonSyntax.string(tokens);
                tokens.nextToken();
                members.add(Map.entry(key, current(tokens)));
            }
            return members;
        });
    }

    private Json current(JsonParser tokens) throws IOException {
        int start = JsonSyntax.start(tokens);
        return new Json(text.substring(start, JsonSyntax.skip(tokens)));
    }

    @Override
    public @Nullable Json member(String key) {
        for (Map.Entry<String, Json> member : members().reversed()) {
            if (member.getKey().equals(key)) {
                return member.getValue();
            }
        }
        return null;
    }

    @Override
    public @Nullable String unquoted() {
        return switch (kind()) {
            case NULL -> null;
            case STRING -> JsonSyntax.read(text, JsonSyntax::string);
            default -> text.strip();
        };
    }

    /** Returns the value without white space around it. */
    public Json stripped() {
        return new Json(text.strip());
    }

    /** Returns the value without white space and without the object members that are null, at every level. */
    public Json withoutNulls() {
        return new Json(JsonSyntax.read(text, tokens -> withoutNulls(tokens, new StringBuilder())).toString());
    }

    private static StringBuilder withoutNulls(JsonParser tokens, StringBuilder out) throws IOException {
        if (!tokens.currentToken().isStructStart()) {
            return tokens.currentToken() == JsonToken.VALUE_STRING
                    ? JsonSyntax.quote(JsonSyntax.string(tokens), out)
                    : out.append(tokens.getText());
        }
        int empty = out.append(tokens.getText()).length();
        while (!tokens.nextToken().isStructEnd()) {
            String key = tokens.currentToken() == JsonToken.FIELD_NAME ? JsonSyntax.string(tokens) : null;
            if (key == null || tokens.nextToken() != JsonToken.VALUE_NULL) {
                out.append(out.length() == empty ? "" : ",");
                withoutNulls(tokens, key == null ? out : JsonSyntax.quote(key, out).append(':'));
            }
        }
        return out.append(tokens.getText());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Json json && text.equals(json.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
