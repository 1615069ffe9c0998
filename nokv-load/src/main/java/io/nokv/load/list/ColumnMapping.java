package io.nokv.load.list;

import static io.nokv.load.input.KnownColumns.attributeName;
import static io.nokv.load.input.KnownColumns.isAttributeName;
import static io.nokv.load.input.KnownColumns.normalize;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.load.input.Cells;
import io.nokv.load.input.InputException;
import io.nokv.load.input.InputFormat;
import io.nokv.load.input.InputOptions;
import io.nokv.load.input.Row;
import io.nokv.load.input.RowSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The meaning of each column of one file: a field, an extended attribute, or nothing. Options take precedence over names. If several
 * columns could supply a field, the one with the preferred name does, and the others become attributes.
 */
final class ColumnMapping {
    /** Names that also occur as values, so that they identify a header only with further evidence. */
    private static final Set<String> WEAK_PATH_NAMES = Set.of("file", "name");
    private static final Set<String> BASE_NAMES = Set.of("filename", "file", "name");
    private static final Set<String> KEY_NAMES = Set.of("key", "objectkey", "s3key");

    /** Columns of the tables {@code files} and {@code entries} that the database computes. */
    private static final Set<String> COMPUTED_COLUMNS = Set.of("depth", "parent", "name", "name_bytes", "extension",
            "created_at", "version");

    /** A column with a field, with an attribute, or with neither if it is ignored. */
    record Column(String name, @Nullable PathField field, @Nullable XattrName attribute) {}

    private final RowSource source;
    private final List<Row> sample;
    private final InputOptions options;
    /** Whether the file has all columns of the table {@code files}. Its text then has escapes. */
    final boolean isSqlTable;
    private final List<Column> columns = new ArrayList<>();
    /** The normalized name of the column that supplies each field. */
    private final Map<PathField, String> chosen = new EnumMap<>(PathField.class);

    /** @param sample the first rows, which show whether a column holds URIs */
    ColumnMapping(RowSource source, InputOptions options, List<Row> sample) {
        this.sample = sample;
        this.source = source;
        this.options = options;
        List<String> names = source.columns();
        this.isSqlTable = names.containsAll(List.of("path", "parent", "link_count", "created_at", "version"));
        for (Map.Entry<String, String> pair : options.mapping()) {
            int index = require("map", pair.getValue());
            if (!isAttributeName(pair.getKey())) {
                chosen.put(requireField(pair.getKey()),
                        index < 0 ? normalize(pair.getValue()) : normalize(names.get(index)));
            }
        }
        options.ignored().forEach(name -> require("ignore", name));
        List<String> meanings = IntStream.range(0, names.size()).mapToObj(i -> normalize(source.meaningOf(i))).toList();
        for (PathField field : PathField.values()) {
            for (String alias : field.aliases()) {
                for (int i = 0; i < names.size(); i++) {
                    if (meanings.get(i).equals(alias) && mappedTo(i) == null && !isIgnored(i)
                            && applies(field)) {
                        chosen.putIfAbsent(field, normalize(names.get(i)));
                    }
                }
            }
        }
        if (!chosen.containsKey(PathField.PATH) && !source.hasOpenColumns()) {
            throw new InputException("cannot identify the path among the columns " + names + "; specify it, as in "
                    + options.example("map", "path=" + (names.isEmpty() ? "NAME" : names.getFirst())));
        }
    }

    /** Returns whether a row of text is the header of a list. */
    static boolean isHeader(List<String> cells, InputOptions options) {
        List<String> names = cells.stream().map(cell -> normalize(cell)).toList();
        for (Map.Entry<String, String> pair : options.mapping()) {
            if (PathField.of(pair.getKey()) == PathField.PATH) {
                String column = pair.getValue();
                return column.matches("\\d+")
                        ? cells.size() >= Long.parseLong(column)
                        : names.contains(normalize(column));
            }
        }
        if (cells.stream().anyMatch(cell -> cell.startsWith("/") || cell.startsWith("./"))) {
            return false;
        }
        long known = cells.stream().filter(cell -> PathField.of(cell) != null).count();
        for (int i = 0; i < cells.size(); i++) {
            if (PathField.of(cells.get(i)) == PathField.PATH && cells.get(i).matches("[^/.]*")
                    && (!WEAK_PATH_NAMES.contains(names.get(i)) || known > 1
                            || cells.stream().allMatch(cell -> cell.matches("[^/.\\d]*")))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the index of a column that an option names. JSON may still bring the column, so it returns -1 there. */
    private int require(String option, String reference) {
        for (int i = 0; i < source.columns().size(); i++) {
            if (refersTo(reference, i)) {
                return i;
            }
        }
        if (source.hasOpenColumns()) {
            return -1;
        }
        throw new InputException(options.name(option) + " names the column \"" + reference + "\", but the file has"
                + " only the columns "
                + source.columns());
    }

    private PathField requireField(String name) {
        PathField field = PathField.of(name);
        if (field == null) {
            throw new InputException(options.name("map") + " names the unknown field \"" + name
                    + "\"; use a field such as path, size or mtime, or an attribute such as user." + name);
        }
        return field;
    }

    private boolean refersTo(String reference, int index) {
        return normalize(reference).equals(normalize(source.columns().get(index)))
                || reference.equals(Integer.toString(index + 1));
    }

    private @Nullable String mappedTo(int index) {
        return options.mapping().stream().filter(pair -> refersTo(pair.getValue(), index)).map(Map.Entry::getKey)
                .findFirst().orElse(null);
    }

    /** The first column is unnamed where pandas or R wrote its row numbers. */
    private boolean isIgnored(int index) {
        String name = source.columns().get(index);
        return source.meaningOf(index).equals("-") || (index == 0 && name.isEmpty())
                || name.startsWith("__index_level_")
                || (isSqlTable && COMPUTED_COLUMNS.contains(name))
                || options.ignored().stream().anyMatch(reference -> refersTo(reference, index));
    }

    private boolean hasColumn(PathField field) {
        return chosen.containsKey(field) || IntStream.range(0, source.columns().size())
                .anyMatch(i -> PathField.of(source.meaningOf(i)) == field);
    }

    /** Returns whether a name means its field in this file. In a table of labels, "target" is an ordinary column. */
    private boolean applies(PathField field) {
        return switch (field) {
            case TARGET -> hasColumn(PathField.TYPE) || hasColumn(PathField.PERMISSIONS) || hasColumn(PathField.MODE);
            case DIRECTORY -> BASE_NAMES.contains(chosen.getOrDefault(PathField.PATH, ""));
            case LOCATION -> hasColumn(PathField.CONTENT_KIND) || chosen.containsKey(field) || hasUris();
            case EXTENTS, INLINE_DATA, LOCATION_VERSION_ID, LOCATION_ETAG, ALLOCATED_BYTES, OWNER_NAME, GROUP_NAME,
                    SOURCE_INODE, SOURCE_BIRTH_NS, SOURCE_CTIME_NS, SOURCE_LINK_COUNT ->
                hasColumn(PathField.CONTENT_KIND);
            case LAST -> source.format() == InputFormat.JSONL;
            case IS_LATEST, IS_DELETE_MARKER -> hasObjectKeys();
            default -> true;
        };
    }

    /** In a table of labels, "location" may be the name of a place. */
    private boolean hasUris() {
        for (int i = 0; i < source.columns().size(); i++) {
            for (Row row : PathField.of(source.meaningOf(i)) == PathField.LOCATION ? sample : List.<Row>of()) {
                Object value = row.get(i);
                if (value != null && !ContentValues.isUri(Cells.text(value))) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns whether the file lists a file system, so that a column such as "owner" has its POSIX meaning. */
    boolean listsFileSystem() {
        return source.format() == InputFormat.FIND || source.format().isListing() || hasColumn(PathField.PERMISSIONS)
                || hasColumn(PathField.MODE);
    }

    /** Returns whether a column names the bucket of the object keys. */
    boolean isBucket(int index) {
        return hasObjectKeys() && normalize(source.columns().get(index)).equals("bucket") && !isIgnored(index);
    }

    /** Returns whether the paths are keys of an object store, where every key is an object and no slash is redundant. */
    boolean hasObjectKeys() {
        String path = chosen.getOrDefault(PathField.PATH, "");
        return KEY_NAMES.contains(path) || IntStream.range(0, source.columns().size())
                .anyMatch(i -> source.meaningOf(i).equals("key") && normalize(source.columns().get(i)).equals(path));
    }

    /** Returns whether a file has a column for object keys. Unlike {@link #hasObjectKeys}, it needs no rows. */
    static boolean hasKeyColumn(RowSource source) {
        return source.columns().stream().anyMatch(name -> KEY_NAMES.contains(normalize(name)));
    }

    /** Returns whether NoKV has written the file, so that its modes are decimal and its link counts are not facts. */
    boolean isWrittenByNokv() {
        return source.columns().containsAll(List.of("link_count", "rdev")) || isSqlTable;
    }

    /** Returns all columns that the source has shown so far. */
    List<Column> columns() {
        while (columns.size() < source.columns().size()) {
            columns.add(bind(columns.size()));
        }
        return columns;
    }

    private Column bind(int index) {
        String name = source.columns().get(index);
        String normalized = normalize(name);
        String mapped = mappedTo(index);
        if (mapped != null) {
            return isAttributeName(mapped)
                    ? attribute(name, mapped)
                    : new Column(name, requireField(mapped), null);
        }
        if (isIgnored(index) || (normalized.equals("bucket") && hasObjectKeys()
                && (options.format() == InputFormat.S3_INVENTORY))) {
            return new Column(name, null, null);
        }
        String meaning = source.meaningOf(index);
        PathField field = PathField.of(meaning);
        if (field != null && applies(field)
                && Objects.equals(chosen.computeIfAbsent(field, _ -> normalized), normalized)) {
            return new Column(name, field, null);
        }
        return attribute(name, attributeName(isAttributeName(meaning) ? meaning : name, index));
    }

    private static Column attribute(String column, String name) {
        try {
            return new Column(column, null, XattrName.of(name));
        } catch (NamespaceException e) {
            throw new InputException("column \"" + column + "\" cannot become an attribute: " + e.getMessage(), e);
        }
    }

    /** Returns the columns whose meaning is not their name, for the user; or null if there are none. */
    @Nullable
    String describe() {
        List<String> parts = new ArrayList<>();
        for (Column column : columns) {
            String meaning = column.field != null
                    ? column.field.label()
                    : column.attribute != null ? column.attribute.escaped() : "ignored";
            boolean isOwnName = source.format().isListing() && column.field != null;
            if (!isOwnName && !meaning.equalsIgnoreCase(column.name)
                    && !(column.name.isEmpty() && column.attribute != null)) {
                parts.add("\"" + column.name + "\" is " + meaning);
            }
        }
        return parts.isEmpty() ? null : "columns: " + String.join(", ", parts.subList(0, Math.min(parts.size(), 40)));
    }
}
