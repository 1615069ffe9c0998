package io.nokv.sql.catalog;

import static io.nokv.sql.catalog.TableColumn.bigint;
import static io.nokv.sql.catalog.TableColumn.integer;
import static io.nokv.sql.catalog.TableColumn.text;
import static io.nokv.sql.catalog.TableColumn.timestamp;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.FailedAttempts;
import io.nokv.fsmeta.api.JournalConsumer;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalEntry.State;
import io.nokv.fsmeta.api.JournalInfo;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.SetAsideChange;
import io.nokv.sql.api.Column;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.calcite.sql.type.SqlTypeName;
import org.jspecify.annotations.Nullable;

/** The columns of the tables {@code changes}, {@code journals}, {@code consumers} and {@code set_aside_changes}. */
final class JournalColumns {
    private static final int NAME_LENGTH = 63;

    private JournalColumns() {}

    private static TableColumn.Reader ofChange(Function<JournalEntry, @Nullable Object> value) {
        return (_, row) -> value.apply(((ChangeRow) row).change());
    }

    private static @Nullable String escaped(byte @Nullable [] bytes) {
        return bytes == null ? null : NameEscapes.escape(bytes);
    }

    private static @Nullable String unlessEmpty(String text) {
        return text.isEmpty() ? null : text;
    }

    private static TableColumn json(String name, String remarks, TableColumn.Reader reader) {
        return new TableColumn(name, SqlTypeName.OTHER, 0, true, remarks, reader, Column.Type.JSONB, 0);
    }

    static List<TableColumn> changes() {
        List<TableColumn> columns = new ArrayList<>(List.of(EntryColumns.mount(),
                bigint("id", "Unique number that orders the changes", ofChange(JournalEntry::id)),
                bigint("version", "Version of the commit", ofChange(JournalEntry::version)),
                timestamp("changed_at", "Time of the commit", ofChange(JournalEntry::timeMillis)),
                text("operation", 16, "CREATE, UPDATE, RENAME, DELETE, or an operation such as GRANT",
                        ofChange(e -> e.kind().name()))));
        Stream.of(
                text("cause", 16, "LINK, EXCHANGE, TRASH, RESTORE or CLONE; otherwise NULL",
                        ofChange(e -> e.cause() == JournalEntry.Cause.NONE ? null : e.cause().name())),
                text("path", EntryColumns.PATH_LENGTH, "Path at the time of the change",
                        ofChange(e -> escaped(e.path()))),
                text("old_path", EntryColumns.PATH_LENGTH, "Path before a rename", ofChange(e -> escaped(e.oldPath()))),
                text("user_name", NAME_LENGTH,
                        "User who made the change; NULL without authentication, and for background work",
                        ofChange(e -> unlessEmpty(e.user()))),
                bigint("inode", "Inode number", ofChange(e -> e.inode() == 0 ? null : e.inode())),
                text("type", EntryColumns.TYPE_LENGTH, "Type of the inode",
                        ofState(JournalColumns::either, s -> s.attributes().type().name())),
                text("target", EntryColumns.PATH_LENGTH, "Target of a symlink",
                        ofState(JournalColumns::either, s -> escaped(s.attributes().target()))))
                .map(TableColumn::asNullable).forEach(columns::add);
        columns.addAll(state("", " after the transaction", JournalEntry::after));
        columns.addAll(state("old_", " before the transaction", JournalEntry::before));
        columns.add(json("details", "Further information, such as the grantee of a grant",
                (_, row) -> ((ChangeRow) row).details()));
        Stream.of(TableColumn.of("changed_fields", Column.Type.TEXT_ARRAY, 0, 0, true)
                .described("Fields that differ between the two states", (_, row) -> ((ChangeRow) row).changedFields()),
                bigint("size_delta", "The change's share of the mount's growth, in bytes",
                        ofChange(JournalEntry::sizeDelta)),
                bigint("tree_bytes",
                        "Size of a renamed or deleted entry with everything below it, before the transaction",
                        ofChange(JournalEntry::treeBytes)),
                text("principal", CallContext.MAX_ON_BEHALF_OF_LENGTH,
                        "Who made the change in the source, such as a followed bucket",
                        ofChange(e -> unlessEmpty(e.principal()))))
                .map(column -> column.asNullable().asSystem()).forEach(columns::add);
        return columns;
    }

    /** Returns the columns of CLAIM_CHANGES. */
    static List<TableColumn> claimed() {
        return NamespaceTable.concat(changes(), List.of(
                integer("attempts", "Number of failed attempts so far", ofChange(JournalEntry::attempts)).asSystem(),
                TableColumn.of("requeued", Column.Type.BOOLEAN, 0, 0, false)
                        .described("Whether the change was set aside before", ofChange(JournalEntry::requeued))
                        .asSystem()));
    }

    static List<TableColumn> setAside() {
        List<TableColumn> ofChange = changes();
        return NamespaceTable.concat(List.of(EntryColumns.mount(),
                text("consumer", NAME_LENGTH, "Consumer name", ofCopy(SetAsideChange::consumer)), ofChange.get(1),
                text("state", 16, "SET_ASIDE, or REQUEUED until a worker has finished the change",
                        ofCopy(copy -> copy.requeued() ? "REQUEUED" : "SET_ASIDE")),
                integer("attempts", "Number of failed attempts", ofCopy(copy -> copy.failures().count())),
                text("last_error", FailedAttempts.MAX_ERROR_LENGTH, "Reason of the last failure",
                        ofCopy(copy -> copy.failures().error())),
                timestamp("set_aside_at", "Time when the change was set aside",
                        ofCopy(SetAsideChange::setAsideAtMillis))),
                ofChange.subList(2, ofChange.size()));
    }

    private static TableColumn.Reader ofCopy(Function<SetAsideChange, Object> value) {
        return (_, row) -> value.apply(Objects.requireNonNull(((ChangeRow) row).setAside()));
    }

    private static @Nullable State either(JournalEntry change) {
        return change.after() != null ? change.after() : change.before();
    }

    private static TableColumn.Reader ofState(Function<JournalEntry, @Nullable State> side,
            Function<State, @Nullable Object> value) {
        return ofChange(change -> {
            State state = side.apply(change);
            return state == null ? null : value.apply(state);
        });
    }

    private static List<TableColumn> state(String prefix, String when, Function<JournalEntry, @Nullable State> side) {
        return Stream.of(bigint(prefix + "size", "Size in bytes" + when, ofState(side, s -> s.attributes().size())),
                integer(prefix + "mode", "Permission bits" + when, ofState(side, s -> s.attributes().mode())),
                bigint(prefix + "uid", "User ID" + when,
                        ofState(side, s -> Integer.toUnsignedLong(s.attributes().uid()))),
                bigint(prefix + "gid", "Group ID" + when,
                        ofState(side, s -> Integer.toUnsignedLong(s.attributes().gid()))),
                bigint(prefix + "link_count", "Number of hard links" + when,
                        ofState(side, s -> s.attributes().linkCount())),
                timestamp(prefix + "mtime", "Modification time" + when,
                        ofState(side, s -> EntryColumns.millis(s.attributes().mtimeNs()))),
                bigint(prefix + "mtime_ns", "Modification time in nanoseconds" + when,
                        ofState(side, s -> s.attributes().mtimeNs())),
                json(prefix + "xattrs", "Extended attributes" + when, (_, row) -> ((ChangeRow) row).xattrs(side)),
                text(prefix + "location", Content.MAX_LOCATION_BYTES, "Location of the bytes" + when,
                        ofState(side, s -> unlessEmpty(s.location()))),
                text(prefix + "version_id", 1_024, "Pinned version of the location" + when,
                        ofState(side, s -> unlessEmpty(s.versionId()))),
                text(prefix + "etag", 1_024, "ETag of the location" + when, ofState(side, s -> unlessEmpty(s.etag()))),
                text(prefix + "checksum", Content.MAX_CHECKSUM_BYTES, "Checksum" + when,
                        ofState(side, s -> unlessEmpty(s.checksum()))))
                .map(TableColumn::asNullable).toList();
    }

    static List<TableColumn> journals() {
        return List.of(EntryColumns.mount(),
                bigint("retention_ms", "Age at which a change is deleted; the default is 7 days",
                        (_, row) -> ((JournalInfo) row).retentionMillis()),
                bigint("max_bytes", "Size above which the oldest changes are deleted; the default is 1 GiB",
                        (_, row) -> ((JournalInfo) row).maxBytes()),
                bigint("used_bytes",
                        "Size of the stored changes with their indexes; 0 unless the user sees the whole mount",
                        (_, row) -> ((JournalInfo) row).bytes()),
                bigint("stored_changes", "Number of stored changes; 0 unless the user sees the whole mount",
                        (_, row) -> ((JournalInfo) row).changes()),
                bigint("complete_after", "Version above which the journal has every change",
                        (_, row) -> ((JournalInfo) row).completeAfter()),
                TableColumn.of("omits_link_changes", Column.Type.BOOLEAN, 0, 0, false).described(
                        "Whether the journal leaves out the updates that change only the link count and the ctime of a hard-linked file; the default is false",
                        (_, row) -> ((JournalInfo) row).omitsLinkChanges()).asSystem());
    }

    private static TableColumn.Reader ofConsumer(Function<JournalConsumer, @Nullable Object> value) {
        return (_, row) -> value.apply((JournalConsumer) row);
    }

    static List<TableColumn> consumers() {
        return List.of(EntryColumns.mount(),
                text("name", NAME_LENGTH, "Consumer name", ofConsumer(JournalConsumer::name)),
                bigint("directory", "Inode number of the directory whose tree it follows; the default is the root",
                        ofConsumer(JournalConsumer::directory)),
                bigint("after_version",
                        "The consumer receives the changes after this version, by default the latest. To receive all changes that the "
                                + "journal still has, pass 1, which starts at journals.complete_after.",
                        ofConsumer(JournalConsumer::afterVersion)),
                TableColumn.of("audit", Column.Type.BOOLEAN, 0, 0, false).described(
                        "Whether it also receives the changes of users, grants, quotas and snapshots",
                        ofConsumer(JournalConsumer::audit)),
                bigint("position", "ID of the oldest unfinished change; NULL if all are finished",
                        ofConsumer(c -> c.position() == 0 ? null : c.position())).asNullable(),
                bigint("lag_ms", "Age of the oldest unfinished change; 0 if all are finished",
                        ofConsumer(JournalConsumer::lagMillis)),
                text("state", 16, "ACTIVE, DIRECTORY_GONE, or EXPIRED if the journal has lost an unfinished change",
                        ofConsumer(c -> c.expired() ? "EXPIRED" : c.directoryGone() ? "DIRECTORY_GONE" : "ACTIVE")),
                text("follow_path", EntryColumns.PATH_LENGTH,
                        "Followed path, relative to the directory; at most 4,096 bytes",
                        ofConsumer(JournalColumns::followPath)).asNullable().asSystem(),
                integer("max_attempts",
                        "Failed attempts after which a change is set aside, up to 1,000,000; 0, the default, for no limit",
                        ofConsumer(c -> c.options().maxAttempts())).asSystem(),
                bigint("retry_delay_ms", "Pause after the first failed attempt, up to 30 days; 0 by default",
                        ofConsumer(c -> c.options().retryDelayMillis())).asSystem(),
                bigint("quiet_ms",
                        "Time for which a file must be unchanged before its changes can be claimed, up to 30 days; 0 by default",
                        ofConsumer(c -> c.options().quietMillis())).asSystem(),
                bigint("set_aside", "Number of changes that are set aside and not requeued",
                        ofConsumer(JournalConsumer::setAside)).asSystem(),
                integer("attempts", "Failed attempts of the oldest unfinished change",
                        ofConsumer(c -> c.failures().count())).asSystem(),
                text("last_error", FailedAttempts.MAX_ERROR_LENGTH, "Reason of that change's last failure",
                        ofConsumer(c -> unlessEmpty(c.failures().error()))).asNullable().asSystem());
    }

    private static @Nullable String followPath(JournalConsumer consumer) {
        return consumer.followPath().isEmpty()
                ? null
                : (consumer.directory() == Namespace.ROOT_INODE ? "/" : "") + consumer.followPath();
    }
}
