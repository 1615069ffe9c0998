package io.nokv.load.input;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The rows of a JSON Lines file. Each field name becomes a column when it first occurs. */
final class JsonRows implements RowSource {
    static final JsonFactory JSON = JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private final TextLines lines;
    private final ColumnNames columns = new ColumnNames();

    JsonRows(TextLines lines) {
        this.lines = lines;
    }

    @Override
    public InputFormat format() {
        return InputFormat.JSONL;
    }

    @Override
    public List<String> columns() {
        return columns.list();
    }

    @Override
    public boolean hasOpenColumns() {
        return true;
    }

    @Override
    public boolean hasEscapes() {
        return true;
    }

    @Override
    public @Nullable Row next() {
        for (byte[] line = lines.next(); line != null; line = lines.next()) {
            try (JsonParser parser = JSON.createParser(line)) {
                JsonToken first = parser.nextToken();
                if (first != null) {
                    List<@Nullable Object> values = first == JsonToken.START_OBJECT ? fields(parser) : null;
                    return values == null || parser.nextToken() != null
                            ? Row.malformed(lines.number(), "expected exactly one JSON object per line")
                            : new Row(lines.number(), values);
                }
            } catch (JsonProcessingException e) {
                return Row.malformed(lines.number(), JsonErrors.describe(e, line));
            } catch (CharConversionException _) {
                return Row.malformed(lines.number(), "invalid JSON: " + JsonErrors.NOT_UTF8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return null;
    }

    private List<@Nullable Object> fields(JsonParser parser) throws IOException {
        List<@Nullable Object> values = new ArrayList<>(columns.list().size());
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            parser.nextToken();
            columns.set(values, name, value(parser), lines.number());
        }
        return values;
    }

    static @Nullable Object parse(String text) {
        try (JsonParser parser = JSON.createParser(text)) {
            Object value = parser.nextToken() == null ? null : value(parser);
            return parser.nextToken() == null ? value : null;
        } catch (IOException _) {
            return null;
        }
    }

    static @Nullable Object value(JsonParser parser) throws IOException {
        return switch (parser.currentToken()) {
            case VALUE_NULL -> null;
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            case VALUE_NUMBER_INT -> parser.getNumberValue();
            case VALUE_NUMBER_FLOAT -> parser.getDecimalValue();
            case START_ARRAY -> {
                List<@Nullable Object> list = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    list.add(value(parser));
                }
                yield list;
            }
            case START_OBJECT -> {
                Map<String, @Nullable Object> map = new LinkedHashMap<>();
                for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                    parser.nextToken();
                    map.put(name, value(parser));
                }
                yield map;
            }
            default -> parser.getText();
        };
    }
}
