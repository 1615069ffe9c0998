package io.nokv.load.input;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.FilterInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a JSON document, which is streamed. The rows are the elements of an array, either at the top or in a field such as "Contents".
 * An object without such a field is one row. Several documents can follow each other.
 */
final class JsonArrayRows implements RowSource {
    /** An array, an object that spans lines, or a response of S3. */
    private static final Pattern START = Pattern.compile(
            "\\[\\s*(\\{\\s*[\"}]|\\[?\\s*\"|]\\s*\\z)|\\{[ \\t]*\\R|\\{\\s*\"(Contents|Versions|DeleteMarkers|CommonPrefixes|IsTruncated)\"\\s*:");
    /** The normalized names of the fields that hold the rows. */
    private static final Set<String> ROW_FIELDS = Set.of("contents", "versions", "deletemarkers", "commonprefixes",
            "items", "files",
            "objects", "entries", "data", "results", "value");
    /** The fields by which a response announces another page. */
    private static final List<String> NEXT_PAGE_FIELDS = List.of("NextToken", "NextContinuationToken", "nextPageToken");
    /** Fields that other services use for that purpose. They are not conclusive, so they only prevent deletions. */
    private static final List<String> CONTINUATION_FIELDS = List.of("NextMarker", "nextMarker", "NextKeyMarker",
            "nextLink", "@odata.nextLink", "next_page_token", "nextToken");
    /** The fields of a response of S3 that lists no object. */
    private static final Set<String> EMPTY_RESPONSE_FIELDS = Set.of("RequestCharged", "KeyCount", "Prefix");
    /** The parser reads this much ahead. */
    private static final int READ_AHEAD_BYTES = 1 << 14;

    private final InputOptions options;
    private final JsonParser parser;
    private final ColumnNames columns = new ColumnNames();
    /** The bytes that the current row may still have. */
    private long budget;
    /** The other fields of the open object at the top, or null if none is open. */
    private @Nullable Map<String, @Nullable Object> outer;
    private long outerLine;
    private boolean outerHasRows;
    /** The normalized name of the open array of rows, which is empty at the top; or null. */
    private @Nullable String array;
    private boolean hasNextPage;
    private boolean mayHaveNextPage;
    private final UnlistedDirectories unlisted = new UnlistedDirectories();

    JsonArrayRows(TextLines lines, InputOptions options) throws IOException {
        this.options = options;
        this.budget = options.maxLineBytes();
        this.parser = JsonRows.JSON.createParser(new FilterInputStream(lines.bytes()) {
            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                if (budget < -READ_AHEAD_BYTES) {
                    throw new IOException("a row exceeds the limit of " + options.maxLineBytes() + " bytes");
                }
                int count = super.read(into, offset, length);
                budget -= count;
                return count;
            }
        });
    }

    static boolean matches(TextLines lines) {
        return START.matcher(lines.start()).lookingAt();
    }

    @Override
    public InputFormat format() {
        return InputFormat.JSON;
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
    public @Nullable Row next() {
        budget = options.maxLineBytes();
        try {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                Row row = array != null ? element(token, array) : outer != null ? field(token, outer) : document(token);
                if (row != null) {
                    return row;
                }
            }
        } catch (JsonProcessingException e) {
            throw new InputException("line " + parser.currentLocation().getLineNr() + ", character "
                    + parser.currentLocation().getColumnNr() + ": " + JsonErrors.describe(e), e);
        } catch (IOException e) {
            throw new InputException("line " + parser.currentLocation().getLineNr() + ": " + TextLines.describe(e), e);
        }
        if (!hasNextPage) {
            return null;
        }
        hasNextPage = false;
        return Row.malformed(outerLine,
                "the listing is incomplete, because it announces another page; list again without a limit such as --max-items");
    }

    private long line() {
        return parser.currentTokenLocation().getLineNr();
    }

    private @Nullable Row document(JsonToken token) {
        if (token == JsonToken.START_ARRAY) {
            array = "";
        } else if (token == JsonToken.START_OBJECT) {
            outer = new LinkedHashMap<>();
            outerLine = line();
            outerHasRows = false;
        } else {
            return Row.malformed(line(), "expected a JSON array or object");
        }
        return null;
    }

    private @Nullable Row field(JsonToken token, Map<String, @Nullable Object> fields) throws IOException {
        if (token == JsonToken.END_OBJECT) {
            outer = null;
            if (fields.containsKey("sourceBucket") || fields.containsKey("destinationContainer")) {
                throw new InputException(
                        "the file is the manifest of an inventory; load it uncompressed, with nokv load");
            }
            hasNextPage = Objects.equals(fields.get("IsTruncated"), true)
                    || NEXT_PAGE_FIELDS.stream().anyMatch(name -> fields.get(name) != null);
            mayHaveNextPage = CONTINUATION_FIELDS.stream()
                    .anyMatch(name -> fields.get(name) instanceof String text && !text.isEmpty());
            boolean isEmptyResponse = !Collections.disjoint(fields.keySet(), EMPTY_RESPONSE_FIELDS);
            return outerHasRows || isEmptyResponse ? null : row(outerLine, fields);
        }
        String name = parser.currentName();
        if (parser.nextToken() == JsonToken.START_ARRAY && ROW_FIELDS.contains(KnownColumns.normalize(name))) {
            array = KnownColumns.normalize(name);
            outerHasRows = true;
        } else {
            fields.put(name, JsonRows.value(parser));
        }
        return null;
    }

    private @Nullable Row element(JsonToken token, String arrayName) throws IOException {
        if (token == JsonToken.END_ARRAY) {
            array = null;
            return null;
        }
        long line = line();
        return switch (JsonRows.value(parser)) {
            case Map<?, ?> prefix when arrayName.equals("commonprefixes") -> {
                Row row = row(line, Collections.singletonMap("Key", prefix.get("Prefix")));
                unlisted.add(String.valueOf(prefix.get("Prefix")), row);
                yield row;
            }
            case Map<?, ?> marker when arrayName.equals("deletemarkers") -> {
                Map<Object, @Nullable Object> fields = new LinkedHashMap<>(marker);
                fields.put("IsLatest", false);
                yield row(line, fields);
            }
            case Map<?, ?> fields -> row(line, fields);
            case String path -> row(line, Map.of("path", path));
            case List<?> values when values.size() == options.columns().size() -> {
                Map<String, @Nullable Object> fields = new LinkedHashMap<>();
                IntStream.range(0, values.size()).forEach(i -> fields.put(options.columns().get(i), values.get(i)));
                yield row(line, fields);
            }
            case List<?> values ->
                Row.malformed(line, "the row is a list of " + values.size() + " values; name them by position, as in "
                        + options.example("columns", "path,size"));
            case null, default -> Row.malformed(line, "expected an object or a path as the element of the array");
        };
    }

    private Row row(long line, Map<?, ?> fields) {
        List<@Nullable Object> values = new ArrayList<>(columns.list().size());
        fields.forEach((name, value) -> columns.set(values, name.toString(), value, line));
        return new Row(line, values);
    }

    @Override
    public InputEnd end() {
        return unlisted.end(InputEnd.Terminator.PRESENT, -1,
                mayHaveNextPage ? "the listing announces another page" : null);
    }
}
