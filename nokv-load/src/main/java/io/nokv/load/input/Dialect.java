package io.nokv.load.input;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The conventions of a program that writes a table as CSV, JSON or Parquet. All column names here are {@linkplain KnownColumns#normalize normalized}.
 *
 * @param required the columns that each such table has
 * @param typical the columns of which such a table has at least one
 * @param meanings the columns whose name does not say what they are; see {@link RowSource#meaningOf}
 * @param adapter corrects the values of a row
 */
record Dialect(InputFormat format, Set<String> required, Set<String> typical, Map<String, String> meanings,
        Consumer<Fields> adapter) {
    /** The values of one row, by column name. */
    interface Fields {
        boolean has(String column);

        @Nullable
        Object get(String column);

        /** Sets a value, and adds its column if necessary. */
        void set(String column, @Nullable Object value);

        /** Leaves the row out. */
        void skip();

        /** Declares that the row is a directory whose entries the listing omits. */
        void markUnlisted();

        /** Declares that the listing states a total of this many rows. */
        void announce(long rows);

        /** Returns a value as text, which is empty if there is none. */
        default String text(String column) {
            Object value = get(column);
            return value == null ? "" : Cells.text(value);
        }

        default void clearIf(String column, String text) {
            if (get(column) != null && text(column).equals(text)) {
                set(column, null);
            }
        }
    }

    /** rclone writes a control character as its Unicode picture, and quotes a picture that the name really has. */
    private static final Pattern RCLONE_ESCAPE = Pattern
            .compile("\u201B([\u201B\u2400-\u241F\u2421\uFF0F])|([\u2401-\u241F\u2421])");

    private static final List<Dialect> ALL = List.of(
            new Dialect(InputFormat.RCLONE, Set.of("path", "name", "isdir"), Set.of("modtime", "mimetype"),
                    Map.of("name", "-"), Dialect::rclone),
            new Dialect(InputFormat.MC_JSON, Set.of("status", "type", "key"), Set.of("versionordinal", "url"), Map.of(),
                    Dialect::mc),
            new Dialect(InputFormat.S3API, Set.of("key", "lastmodified"), Set.of("etag"), Map.of(), Dialect::s3api),
            new Dialect(InputFormat.GCS_INVENTORY, Set.of("bucket", "name"),
                    Set.of("project", "updated", "updatetime", "timecreated", "generation"),
                    Map.of("name", "key", "updated", "mtime", "updatetime", "mtime"), Dialect::gcs),
            new Dialect(InputFormat.AZURE_INVENTORY, Set.of("name"),
                    Set.of("blobtype", "accesstier", "hdiisfolder", "iscurrentversion", "contentmd5"),
                    Map.of("hdiisfolder", "is_directory"), Dialect::azure),
            // "Target" and "Mode" have other meanings than in POSIX.
            new Dialect(InputFormat.POWERSHELL, Set.of("fullname"),
                    Set.of("length", "lastwritetime", "lastwritetimeutc", "psiscontainer"),
                    Map.of("length", "size", "psiscontainer", "is_directory", "mode", "user.mode", "target",
                            "user.target"),
                    Dialect::powerShell));

    /** Returns the dialect that the user has named, or else the one that has these columns, or null. */
    static @Nullable Dialect find(InputFormat wanted, RowSource source) {
        Set<String> names = source.columns().stream().map(KnownColumns::normalize).collect(Collectors.toSet());
        boolean hasOwnPath = names.contains("path") || wanted == InputFormat.S3_INVENTORY;
        return ALL.stream().filter(dialect -> dialect.format == wanted).findFirst()
                .or(() -> ALL.stream()
                        .filter(dialect -> names.containsAll(dialect.required)
                                && !Collections.disjoint(names, dialect.typical)
                                && (!hasOwnPath || dialect.required.contains("path"))
                                && (dialect.format != InputFormat.S3API || source.format() == InputFormat.JSON))
                        .findFirst())
                .orElse(null);
    }

    private static void rclone(Fields row) {
        row.clearIf("size", "-1");
        row.clearIf("modtime", "");
        if (row.get("path") instanceof String path) {
            row.set("path", RCLONE_ESCAPE.matcher(path).replaceAll(escape -> escape.group(1) != null
                    ? escape.group(1)
                    : escape.group(2).equals("\u2421")
                            ? "\177"
                            : String.valueOf((char) (escape.group(2).charAt(0) - '\u2400'))));
        }
        if (row.get("hashes") instanceof Map<?, ?> hashes) {
            hashes.forEach((name, hash) -> row.set(KnownColumns.normalize(name.toString()), hash));
            row.set("hashes", null);
        }
    }

    private static void mc(Fields row) {
        row.clearIf("etag", "");
        if (row.get("totalobjects") != null) {
            row.announce(row.get("totalobjects") instanceof Number total ? total.longValue() : 0);
            row.skip();
        } else if (row.text("type").equals("folder") && row.get("etag") == null) {
            row.markUnlisted();
        }
    }

    /** An import of a bucket and an S3 Inventory have the ETag without quotes. */
    private static void s3api(Fields row) {
        if (row.get("etag") != null) {
            row.set("etag", row.text("etag").replace("\"", ""));
        }
    }

    private static void gcs(Fields row) {
        if (!row.text("timedeleted").isEmpty()) {
            row.skip();
        }
    }

    private static void azure(Fields row) {
        row.clearIf("hdiisfolder", "");
        row.clearIf("permissions", "");
        boolean isOldVersion = !row.text("versionid").isEmpty() && row.has("iscurrentversion")
                && !isTrue(row, "iscurrentversion");
        if (isOldVersion || isTrue(row, "deleted") || !row.text("snapshot").isEmpty()) {
            row.skip();
        }
    }

    /** Only a directory has no length. */
    private static void powerShell(Fields row) {
        if (!row.has("psiscontainer")
                && ((row.has("length") && row.get("length") == null) || row.text("mode").startsWith("d"))) {
            row.set("is_directory", true);
        }
        if (row.get("lastwritetimeutc") != null) {
            row.set("mtime", row.text("lastwritetimeutc").replaceFirst("(?<!Z)$", " UTC"));
        }
    }

    private static boolean isTrue(Fields row, String column) {
        return row.text(column).equalsIgnoreCase("true");
    }
}
