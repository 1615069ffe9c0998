package io.nokv.sql.catalog;

import static io.nokv.sql.catalog.TableColumn.bigint;
import static io.nokv.sql.catalog.TableColumn.text;

import io.nokv.fsmeta.api.DetachedObject;
import java.util.List;

/** The columns of DETACHED and DROP_DETACHED, whose source rows are {@link DetachedObject}s. */
final class DetachedColumns {
    private DetachedColumns() {}

    static List<TableColumn> all() {
        return List.of(
                text("mount", EntryColumns.MOUNT_LENGTH, "Name of the mount", (_, s) -> ((DetachedObject) s).mount()),
                text("kind", 16, "GRANT, QUOTA, SCHEDULE or SOURCE", (_, s) -> ((DetachedObject) s).kind().name()),
                bigint("directory", "Inode number of the removed directory",
                        (_, s) -> ((DetachedObject) s).directory()),
                text("path", EntryColumns.PATH_LENGTH, "Its former path, if known",
                        (_, s) -> ((DetachedObject) s).paths().stream().findFirst().orElse(null)).asNullable(),
                text("details", 4_096, "The grantee, the limits, the numbers of snapshots, or the address",
                        (_, s) -> ((DetachedObject) s).details()),
                bigint("replacement", "Inode number of the directory that now has the path but no such object",
                        (_, s) -> ((DetachedObject) s).replacement() == 0 ? null : ((DetachedObject) s).replacement())
                        .asNullable());
    }
}
