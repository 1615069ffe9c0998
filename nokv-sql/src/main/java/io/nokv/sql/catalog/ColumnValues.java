package io.nokv.sql.catalog;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.WatchEvent;
import java.util.List;
import java.util.stream.Stream;

/** The text columns of built-in tables and table functions that have only a few values. */
public final class ColumnValues {
    private ColumnValues() {}

    /** Returns all values of a column, or an empty list if it can have any. The names are in lower case. */
    public static List<String> of(String relation, String column) {
        return switch (column) {
            case "type" -> names(relation.equals("locks") ? FileLock.Type.values() : FileType.values());
            case "operation" -> relation.contains("changes") ? names(JournalEntry.Kind.values()) : List.of();
            case "in_draft", "in_origin" -> List.of("CREATED", "REMOVED", "RENAMED", "CHANGED");
            default -> switch (relation + "." + column) {
                case "contents.kind" -> names(Content.Kind.values());
                case "locks.kind" -> names(FileLock.Kind.values());
                case "snapshot_diff.kind" -> names(Difference.Kind.values());
                case "tree_diff.kind", "draft_diff.kind", "attach_draft.kind" ->
                    List.of("CREATED", "REMOVED", "CHANGED");
                case "detached.kind", "drop_detached.kind" -> List.of("GRANT", "QUOTA", "SCHEDULE", "SOURCE");
                case "watch_subtree.event" ->
                    Stream.concat(names(WatchEvent.Kind.values()).stream(), Stream.of("PROGRESS")).toList();
                case "mounts.state" -> names(Mount.State.values());
                case "indexes.state" -> List.of("READY", "BUILDING");
                case "consumers.state" -> List.of("ACTIVE", "DIRECTORY_GONE", "EXPIRED");
                case "set_aside_changes.state" -> List.of("SET_ASIDE", "REQUEUED");
                case "owner_quotas.owner" -> List.of("USER", "GROUP");
                case "grants.kind" -> List.of("MOUNT", "DIRECTORY", "TABLE", "VIEW");
                default -> List.of();
            };
        };
    }

    private static List<String> names(Enum<?>[] values) {
        return Stream.of(values).map(Enum::name).toList();
    }
}
