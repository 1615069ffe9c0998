package io.nokv.sql.catalog;

import static io.nokv.sql.catalog.TableColumn.bigint;
import static io.nokv.sql.catalog.TableColumn.text;

import io.nokv.sql.api.Column;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A row of GRANTS(). */
public record GrantRow(String mount, String grantee, String kind, @Nullable String name, @Nullable Long directory,
        String privilege, boolean detached, boolean suspended, boolean followsPath) {
    static List<TableColumn> columns() {
        return List.of(text("mount", EntryColumns.MOUNT_LENGTH, "Name of the mount", (_, s) -> ((GrantRow) s).mount),
                text("grantee", 63, "Name of the user or role, or public", (_, s) -> ((GrantRow) s).grantee),
                text("kind", 16, "MOUNT, DIRECTORY, TABLE or VIEW", (_, s) -> ((GrantRow) s).kind),
                text("name", EntryColumns.PATH_LENGTH,
                        "Name or path of the object; NULL if a removed directory has no known path",
                        (_, s) -> ((GrantRow) s).name).asNullable(),
                bigint("directory", "Inode number of a granted directory", (_, s) -> ((GrantRow) s).directory)
                        .asNullable(),
                text("privilege", 16, "The privilege, or OWNER", (_, s) -> ((GrantRow) s).privilege),
                TableColumn.of("detached", Column.Type.BOOLEAN, 0, 0, false)
                        .described("Whether the granted directory was removed, or replaced in its source",
                                (_, s) -> ((GrantRow) s).detached),
                TableColumn.of("suspended", Column.Type.BOOLEAN, 0, 0, false)
                        .described(
                                "Whether a scan has replaced or removed the granted directory, so that the grant waits for its return",
                                (_, s) -> ((GrantRow) s).suspended)
                        .asSystem(),
                TableColumn.of("follows_path", Column.Type.BOOLEAN, 0, 0, false)
                        .described("Whether the grant is bound to its path", (_, s) -> ((GrantRow) s).followsPath)
                        .asSystem());
    }
}
