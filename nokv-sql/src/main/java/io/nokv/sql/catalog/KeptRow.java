package io.nokv.sql.catalog;

import static io.nokv.sql.catalog.TableColumn.bigint;
import static io.nokv.sql.catalog.TableColumn.text;
import static io.nokv.sql.catalog.TableColumn.timestamp;

import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.sql.api.Column;
import java.util.List;
import org.apache.calcite.sql.type.SqlTypeName;

/** A row of the table {@code kept_attributes}. */
public record KeptRow(KeptAttributes kept, Xattr xattr) {
    static List<TableColumn> columns() {
        return List.of(EntryColumns.mount(),
                bigint("inode", "Inode number that the entry had", (_, s) -> of(s).kept.entry().inode()),
                timestamp("kept_at", "Time when the entry was removed, or lost the attribute",
                        (_, s) -> of(s).kept.keptAtMillis()),
                text("name", EntryColumns.NAME_LENGTH, "Attribute name, such as user.label",
                        (_, s) -> of(s).xattr.name().escaped()),
                text("path", 4 * NamespaceLimits.MAX_PATH_BYTES, "Path that the entry had",
                        (_, s) -> of(s).kept.path()),
                new TableColumn("value", SqlTypeName.VARBINARY, NamespaceLimits.MAX_XATTR_BYTES, false,
                        "Attribute value as raw bytes", (_, s) -> of(s).xattr.value()),
                text("text", NamespaceLimits.MAX_XATTR_BYTES, "Attribute value as text; NULL if it is not valid UTF-8",
                        (_, s) -> EntryColumns.text(of(s).xattr.value())).asNullable(),
                TableColumn.of("may_return", Column.Type.BOOLEAN, 0, 0, false).described(
                        "Whether the attribute returns when a scan finds its file again",
                        (_, s) -> of(s).kept.fate() == KeptAttributes.Fate.REMOVED));
    }

    private static KeptRow of(Object row) {
        return (KeptRow) row;
    }
}
