package io.nokv.sql.catalog;

import static io.nokv.sql.catalog.TableColumn.bigint;
import static io.nokv.sql.catalog.TableColumn.text;
import static io.nokv.sql.catalog.TableColumn.timestamp;

import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.SourceScans;
import io.nokv.sql.api.Column;
import io.nokv.sql.type.Datum;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A row of the table of sources, as of {@code nowMillis}. */
public record SourceRow(Source source, String path, long nowMillis, Datum problems) {
    static List<TableColumn> columns() {
        return List.of(EntryColumns.mount(),
                bigint("directory", "Inode number of the directory", (_, s) -> of(s).directory()),
                text("path", 4 * NamespaceLimits.MAX_PATH_BYTES, "Path of the directory",
                        (_, s) -> ((SourceRow) s).path),
                text("address", Source.MAX_TEXT_BYTES, "URL of the bucket or the file tree", (_, s) -> of(s).address()),
                text("events", Source.MAX_NAME_BYTES, "How the follower learns of changes", (_, s) -> of(s).events()),
                text("follower", Source.MAX_NAME_BYTES,
                        "Host and process of the active follower; NULL if there is none",
                        (_, s) -> of(s).isActive() ? of(s).follower() : null).asNullable(),
                bigint("lag_ms",
                        "Time since the follower was last up to date, with every known change applied or set aside. The follower reports "
                                + "once a second.",
                        (_, s) -> ((SourceRow) s).lagMillis()).asNullable(),
                timestamp("compared_at", "Time when the last complete comparison started; NULL before the first",
                        (_, s) -> of(s).comparedAtMillis() == 0 ? null : of(s).comparedAtMillis()).asNullable(),
                text("problem", Source.MAX_TEXT_BYTES,
                        "Messages of the follower's open problems, as far as they fit; NULL if there is none",
                        (_, s) -> of(s).problem().isEmpty() ? null : of(s).problem()).asNullable(),
                timestamp("last_event_at",
                        "Time when the last event arrived, by the follower's clock; NULL before the first",
                        (_, s) -> health(s).lastEventAtMillis() == 0 ? null : health(s).lastEventAtMillis())
                        .asNullable().asSystem(),
                bigint("rejected_events", "Number of events that were rejected since the source was created",
                        (_, s) -> known(health(s).rejectedEvents())).asNullable().asSystem(),
                bigint("repaired_entries", "Number of entries that the last comparison created, updated or deleted",
                        (_, s) -> known(health(s).repairedEntries())).asNullable().asSystem(),
                TableColumn.of("maintains_atime", Column.Type.BOOLEAN, 0, 0, true)
                        .described(
                                "Whether the source updates access times; NULL for a bucket or an unknown type of file system",
                                (_, s) -> maintainsAtime(health(s).accessTimes()))
                        .asSystem(),
                TableColumn.of("problems", Column.Type.JSONB, 0, 0, false)
                        .described(
                                "Array of up to 100 open problems, each with the fields path, message, since and fails_waits",
                                (_, s) -> ((SourceRow) s).problems())
                        .asSystem(),
                timestamp("scan_started_at",
                        "Time when the oldest running comparison of a file tree started; NULL if none is running",
                        (_, s) -> progress(s, SourceScans.Progress::startedAtMillis)).asNullable().asSystem(),
                bigint("scanned_entries",
                        "Number of entries that the running comparisons have read; NULL if none is running",
                        (_, s) -> progress(s, SourceScans.Progress::entries)).asNullable().asSystem(),
                bigint("queued_directories",
                        "Number of directories that the running comparisons have found and not read yet; NULL if none is running",
                        (_, s) -> progress(s, SourceScans.Progress::queued)).asNullable().asSystem());
    }

    private static @Nullable Long progress(Object row, ToLongFunction<SourceScans.Progress> field) {
        SourceScans scans = of(row).scans();
        return scans == null || scans.progress().startedAtMillis() == 0 ? null : field.applyAsLong(scans.progress());
    }

    private static SourceHealth health(Object row) {
        return of(row).health();
    }

    static @Nullable Long known(long count) {
        return count < 0 ? null : count;
    }

    static @Nullable Boolean maintainsAtime(SourceHealth.AccessTimes accessTimes) {
        return switch (accessTimes) {
            case UNKNOWN -> null;
            case MAINTAINED -> true;
            case NOT_MAINTAINED -> false;
        };
    }

    private static Source of(Object row) {
        return ((SourceRow) row).source;
    }

    private @Nullable Long lagMillis() {
        return source.caughtUpAtMillis() == 0 ? null : Math.max(0, nowMillis - source.caughtUpAtMillis());
    }
}
