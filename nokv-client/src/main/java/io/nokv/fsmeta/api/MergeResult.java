package io.nokv.fsmeta.api;

import java.util.List;

/**
 * The result of {@link Drafts#merge}.
 *
 * @param merged false after a dry run, and if conflicts prevented the merge. Nothing has changed then
 * @param draftVersion the version of the draft that was compared. After a merge it is the draft's base version
 * @param commitVersion the first version at which the origin has the changes; 0 unless {@code merged}
 * @param changes the number of entries that were created, changed, renamed or removed. A renamed or removed directory counts once
 * @param conflicts in the order of their paths, including those that a winner has decided
 */
public record MergeResult(boolean merged, long draftVersion, long commitVersion, long changes,
        List<MergeConflict> conflicts) {}
