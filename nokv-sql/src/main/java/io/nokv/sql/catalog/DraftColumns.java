package io.nokv.sql.catalog;

import static io.nokv.sql.catalog.TableColumn.bigint;
import static io.nokv.sql.catalog.TableColumn.text;
import static io.nokv.sql.catalog.TableColumn.timestamp;

import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.HeldSpace;
import io.nokv.fsmeta.api.MergeConflict;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.RollbackResult;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The columns and source rows of the functions on drafts, and of those that compare and roll back by path. */
public final class DraftColumns {
    /** A draft with its paths, which are null for a directory that is deleted or hidden from the user. */
    public record DraftRow(DraftInfo draft, @Nullable String path, @Nullable String originPath) {}

    /** A listed draft. The first use of each {@link HeldSpace} reads the store, so only its column uses it. */
    public record ListedDraft(DraftRow row, HeldSpace rows, HeldSpace blobs) {}

    /** A difference, with the version of the second tree. */
    public record PathDiffRow(Difference difference, long version) {}

    static final List<TableColumn> DRAFT = List.of(
            text("mount", EntryColumns.MOUNT_LENGTH, "Mount of the draft", (_, s) -> draft(s).draft.mount()),
            bigint("inode", "Inode number of the draft's directory", (_, s) -> draft(s).draft.inode()),
            text("draft_path", EntryColumns.PATH_LENGTH, "Path of the draft", (_, s) -> draft(s).path)
                    .asNullable(),
            text("origin_path", EntryColumns.PATH_LENGTH, "Path of the origin; NULL if it is deleted or not visible",
                    (_, s) -> draft(s).originPath).asNullable(),
            bigint("base_version", "Version of the draft at its creation, or the last one that was merged",
                    (_, s) -> draft(s).draft.baseVersion()),
            timestamp("created_at", "Time when the draft was created",
                    (_, s) -> draft(s).draft.createdAtMillis()));

    static final List<TableColumn> DRAFTS = Stream.concat(DRAFT.stream(), Stream.of(
            bigint("held_bytes", "Estimated size of the old rows that its base keeps; only for superusers",
                    (_, s) -> ((ListedDraft) s).rows.of(draft(s).draft)).asNullable(),
            bigint("held_blob_bytes", "Size of the blobs that its base holds and that no file uses any more",
                    (_, s) -> ((ListedDraft) s).blobs.of(draft(s).draft)).asNullable()))
            .toList();

    static final List<TableColumn> DIFFERENCES = List.of(
            text("kind", 8, "CREATED, REMOVED or CHANGED", (_, s) -> difference(s).kind().name()),
            text("relative_path", EntryColumns.PATH_LENGTH, "Path below the two directories; empty for themselves",
                    (_, s) -> NameEscapes.escape(
                            Objects.requireNonNullElse(difference(s).pathAfter(), difference(s).pathBefore()))),
            text("type", 12, "Type of the entry", (_, s) -> difference(s).attributes().type().name()),
            bigint("size_before", "Size in bytes in the first tree; NULL for a created entry",
                    (_, s) -> difference(s).before() == null ? null : difference(s).before().size()).asNullable(),
            bigint("size_after", "Size in bytes in the second tree; NULL for a removed entry",
                    (_, s) -> difference(s).after() == null ? null : difference(s).after().size()).asNullable(),
            text("changes", 48, "Comma-separated list of what differs: size, mode, uid, gid, mtime, xattrs, content",
                    (_, s) -> TableFunction.DiffRow.changes(difference(s))),
            bigint("to_version", "Version of the second tree", (_, s) -> ((PathDiffRow) s).version));

    static final List<TableColumn> CONFLICTS = List.of(
            text("relative_path", EntryColumns.PATH_LENGTH, "Path below the draft and the origin",
                    (_, s) -> NameEscapes.escape(((MergeConflict) s).path())),
            text("in_draft", 8, "CREATED, REMOVED, RENAMED or CHANGED", (_, s) -> ((MergeConflict) s).draft().name()),
            text("in_origin", 8, "CREATED, REMOVED, RENAMED or CHANGED", (_, s) -> ((MergeConflict) s).origin().name()),
            text("changed_path", EntryColumns.PATH_LENGTH,
                    "First changed path below a removed or renamed directory; otherwise relative_path",
                    (_, s) -> NameEscapes.escape(((MergeConflict) s).changedPath())),
            text("path_in_draft", EntryColumns.PATH_LENGTH, "Path to which the draft has moved the entry",
                    (_, s) -> escaped(((MergeConflict) s).pathInDraft())).asNullable().asSystem(),
            text("path_in_origin", EntryColumns.PATH_LENGTH,
                    "Path in the origin of an entry that the draft has moved or removed",
                    (_, s) -> escaped(((MergeConflict) s).pathInOrigin())).asNullable().asSystem());

    static final List<TableColumn> MERGE = List.of(
            bigint("changes", "Number of entries created, changed, renamed or removed",
                    (_, s) -> ((MergeResult) s).changes()),
            bigint("conflicts", "Number of conflicts that the winner decided",
                    (_, s) -> (long) ((MergeResult) s).conflicts().size()),
            bigint("base_version", "Version of the draft that was merged", (_, s) -> ((MergeResult) s).draftVersion()),
            bigint("commit_version", "First version at which the origin has the changes; NULL inside a transaction",
                    (_, s) -> ((MergeResult) s).commitVersion() == 0 ? null : ((MergeResult) s).commitVersion())
                    .asNullable());

    static final List<TableColumn> LABEL = List
            .of(text("label", EntryColumns.PATH_LENGTH, "Label that the commit gets", (_, s) -> s));

    static final List<TableColumn> ROLLBACK = List.of(
            bigint("changes", "Number of entries created, changed, renamed or removed",
                    (_, s) -> ((RollbackResult) s).changes()),
            bigint("commit_version", "First version that has the changes",
                    (_, s) -> ((RollbackResult) s).commitVersion()));

    private DraftColumns() {}

    private static @Nullable String escaped(byte @Nullable [] path) {
        return path == null ? null : NameEscapes.escape(path);
    }

    private static DraftRow draft(Object row) {
        return row instanceof ListedDraft listed ? listed.row : (DraftRow) row;
    }

    private static Difference difference(Object row) {
        return ((PathDiffRow) row).difference;
    }
}
