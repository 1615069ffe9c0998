package io.nokv.fsmeta.api;

import java.util.List;
import java.util.Optional;

/**
 * The result of {@link Drafts#merge}.
 *
 * @param merged false after a dry run, and if conflicts prevented the merge. Nothing has changed then
 * @param draftVersion the version of the draft that was compared. After a merge it is the draft's base version
 * @param commitVersion the first version at which the origin has the changes; 0 unless {@code merged}
 * @param changes the number of entries that were created, changed, renamed or removed. A renamed or removed directory counts once
 * @param conflicts in the order of their paths, including those that a winner has decided
 * @param undonePaths a sample of the escaped paths that earlier merges wrote, and that the origin has changed since, as by a rollback
 */
public record MergeResult(boolean merged, long draftVersion, long commitVersion, long changes,
        List<MergeConflict> conflicts, List<String> undonePaths) {
    public MergeResult(boolean merged, long draftVersion, long commitVersion, long changes,
            List<MergeConflict> conflicts) {
        this(merged, draftVersion, commitVersion, changes, conflicts, List.of());
    }

    /** Returns advice to append to the error if an attached draft conflicts as a whole tree, or else an empty string. */
    public String attachAdvice() {
        return conflicts.stream().anyMatch(one -> one.path().length == 0 && one.draft() == Difference.Kind.CREATED
                && one.origin() == Difference.Kind.CHANGED)
                        ? ". A winner decides the whole tree; to preview what the draft would delete, attach it again with nokv draft attach or ATTACH_DRAFT"
                        : "";
    }

    /** Returns the warning about {@link #undonePaths}, if there are any. */
    public Optional<String> undoneWarning() {
        return undonePaths.stream().findFirst()
                .map(path -> "the origin no longer has an earlier merge's result at paths such as ./" + path
                        + ", and this merge has published only the later changes; to publish the whole draft, attach it again"
                        + " with nokv draft attach or ATTACH_DRAFT");
    }
}
