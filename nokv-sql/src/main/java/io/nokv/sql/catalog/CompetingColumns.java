package io.nokv.sql.catalog;

import java.util.List;

/**
 * The system columns that make a name in a subquery ambiguous if an outer query has it too. The list is that of release 0.7.0, and must never grow: a new
 * system column yields to every other column, so that it breaks no statement.
 */
public final class CompetingColumns {
    private static final String FACTS = "allocated_bytes owner_name group_name source_inode source_birth_time source_ctime"
            + " source_ctime_ns is_mount_point is_unread is_excluded";
    private static final String CHANGES = "changed_fields size_delta tree_bytes principal";

    private CompetingColumns() {}

    /** Returns the columns of a built-in table or table function. All names are in lower case. */
    public static List<String> of(String relation) {
        String names = switch (relation) {
            case "files" -> FACTS + " content location version_id etag checksum";
            case "inodes" -> FACTS;
            case "snapshots" -> "held_blob_bytes fixed path message author";
            case "changes", "changes_after", "set_aside_changes" -> CHANGES;
            case "claim_changes" -> CHANGES + " attempts requeued";
            case "consumers" -> "follow_path max_attempts retry_delay_ms quiet_ms set_aside attempts last_error";
            case "sources" -> "last_event_at rejected_events repaired_entries maintains_atime problems scan_started_at"
                    + " scanned_entries queued_directories";
            case "du" -> "allocated_bytes";
            case "draft_conflicts" -> "path_in_draft path_in_origin";
            case "mount_storage", "set_mount_storage" -> "inline_bytes";
            default -> "";
        };
        return names.isEmpty() ? List.of() : List.of(names.split(" ", -1));
    }
}
