package io.nokv.sql.catalog;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.sql.api.Column;
import io.nokv.sql.type.Datum;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.calcite.sql.type.SqlTypeName;
import org.jspecify.annotations.Nullable;

/**
 * A source row of the table {@code files}.
 *
 * @param xattrs returns the {@code jsonb} object of its extended attributes; null unless they were requested
 */
public record FileRow(String path, Entry entry, @Nullable Supplier<Datum> xattrs) {
    /** Returns the number of names in a path. */
    public static int depth(String path) {
        int slashes = 0;
        for (int at = path.indexOf('/'); at >= 0; at = path.indexOf('/', at + 1)) {
            slashes++;
        }
        return slashes;
    }

    /** Returns the value of an extended attribute as JSON can hold it, or null if it is not UTF-8 or contains NUL. */
    public static @Nullable String textOf(byte[] value) {
        String text = EntryColumns.text(value);
        return text == null || text.indexOf(0) >= 0 ? null : text;
    }

    private @Nullable String extension() {
        int dot = path.lastIndexOf('.');
        return entry.attributes().isDirectory() || dot <= path.lastIndexOf('/') + 1 || dot == path.length() - 1
                ? null
                : path.substring(dot + 1);
    }

    private @Nullable Datum readXattrs() {
        return xattrs == null ? null : xattrs.get();
    }

    private @Nullable String target() {
        byte[] target = entry.attributes().target();
        return target == null ? null : NameEscapes.escape(target);
    }

    static List<TableColumn> columns() {
        Function<Object, Entry> entry = row -> ((FileRow) row).entry;
        Function<Object, Attributes> attributes = entry.andThen(Entry::attributes);
        return NamespaceTable.concat(
                List.of(EntryColumns.mount(),
                        TableColumn.text("path", EntryColumns.PATH_LENGTH,
                                "Absolute path within the mount, such as /data/run-1/log",
                                (_, row) -> ((FileRow) row).path),
                        TableColumn.integer("depth", "Number of components in the path",
                                (_, row) -> depth(((FileRow) row).path))),
                EntryColumns.key(entry).subList(1, 3),
                List.of(TableColumn.text("extension", EntryColumns.NAME_LENGTH,
                        "Text after the last dot of the name; NULL for directories and for names without an"
                                + " extension, such as .profile",
                        (_, row) -> ((FileRow) row).extension()).asNullable(), EntryColumns.inode(attributes)),
                EntryColumns.attributes(attributes),
                List.of(TableColumn
                        .text("target", EntryColumns.PATH_LENGTH, "Target of a symlink; NULL for other types",
                                (_, row) -> ((FileRow) row).target())
                        .asNullable(),
                        new TableColumn("xattrs", SqlTypeName.OTHER, 0, false,
                                "Extended attributes as an object of strings; a value that is not valid text is a JSON null",
                                (_, row) -> ((FileRow) row).readXattrs(), Column.Type.JSONB, 0)),
                FactColumn.all(attributes));
    }
}
