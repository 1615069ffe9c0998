package io.nokv.sql.catalog;

import static io.nokv.sql.catalog.TableColumn.bigint;
import static io.nokv.sql.catalog.TableColumn.text;
import static io.nokv.sql.catalog.TableColumn.timestamp;

import com.google.common.base.Strings;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.Source;
import io.nokv.sql.api.Column;
import java.util.List;
import java.util.function.ToLongFunction;

/** A row of the table {@code imports}, or of {@code unread_directories}. */
public record ImportRow(Import source, String path) {
    private static List<TableColumn> key() {
        return List.of(EntryColumns.mount(),
                bigint("directory", "Inode number of the target directory", (_, s) -> of(s).directory()),
                text("address", Source.MAX_TEXT_BYTES, "URL of the file tree or the bucket, or the name of the list",
                        (_, s) -> of(s).address()));
    }

    private static TableColumn path(String remarks) {
        return text("path", 4 * NamespaceLimits.MAX_PATH_BYTES, remarks, (_, s) -> ((ImportRow) s).path);
    }

    static List<TableColumn> unreadColumns() {
        return NamespaceTable.concat(key(), List.of(path("Path of the unread directory")));
    }

    static List<TableColumn> columns() {
        return NamespaceTable.concat(key(), List.of(path("Path of the target directory"),
                text("kind", 16, "IMPORT, LOAD or FOLLOWER", (_, s) -> of(s).kind().name()),
                timestamp("started_at", "Time when the latest scan started, whether or not it has finished",
                        (_, s) -> of(s).startedAtMillis()),
                timestamp("scanned_at", "Time when the last finished scan started; NULL before the first",
                        (_, s) -> of(s).coverage().startedAtMillis() == 0 ? null : of(s).coverage().startedAtMillis())
                        .asNullable(),
                count("entries", "Number of entries that this scan has found", Import.Coverage::entries),
                count("stale_entries",
                        "0 if the scan has deleted the entries that the source no longer has, and otherwise NULL",
                        Import.Coverage::staleEntries),
                bigint("unread_directories", "Number of directories that this scan could not read",
                        (_, s) -> of(s).coverage().unreadDirectories()),
                count("capacity_bytes", "Size of the file system of the top directory; NULL for a bucket or a list",
                        Import.Coverage::capacityBytes),
                count("free_bytes", "Space that was available on that file system", Import.Coverage::freeBytes),
                TableColumn.of("maintains_atime", Column.Type.BOOLEAN, 0, 0, true).described(
                        "Whether atime is the time of the last read; false for a bucket and for a list without access times, NULL if unknown",
                        (_, s) -> SourceRow.maintainsAtime(of(s).coverage().accessTimes())),
                text("host", Source.MAX_TEXT_BYTES, "Machine that scanned a file tree last; NULL for other sources",
                        (_, s) -> Strings.emptyToNull(of(s).host())).asNullable().asSystem(),
                count("rejected_keys", "Number of a bucket's keys or a list's rows that this scan has rejected",
                        Import.Coverage::rejectedKeys).asSystem(),
                count("noncurrent_bytes", "Size of a bucket's noncurrent versions, which have no entries",
                        Import.Coverage::noncurrentBytes).asSystem()));
    }

    private static TableColumn count(String name, String remarks, ToLongFunction<Import.Coverage> field) {
        return bigint(name, remarks, (_, s) -> SourceRow.known(field.applyAsLong(of(s).coverage()))).asNullable();
    }

    private static Import of(Object row) {
        return ((ImportRow) row).source;
    }
}
