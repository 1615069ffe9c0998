package io.nokv.fsmeta.api;

import org.jspecify.annotations.Nullable;

/**
 * The options of {@link Drafts#merge}.
 *
 * @param version the version of the draft to merge, such as the one that was reviewed; 0 for the latest
 * @param dryRun whether to only list the conflicts
 * @param requiresUnchangedOrigin whether the merge fails with CONDITION_FAILED unless the whole origin equals the draft's base when it commits
 * @param label creates a fixed snapshot of the origin at exactly the merge's commit; a dry run only checks it
 */
public record MergeOptions(long version, Winner winner, boolean dryRun, boolean requiresUnchangedOrigin,
        @Nullable CommitLabel label) {
    /** Merges the latest version, unless there is a conflict. */
    public static final MergeOptions DEFAULT = new MergeOptions(0, Winner.NONE, false);

    /** The side whose state a conflicting path gets. */
    public enum Winner {
        /** A conflict prevents the merge. */
        NONE, DRAFT, ORIGIN
    }

    public MergeOptions(long version, Winner winner, boolean dryRun) {
        this(version, winner, dryRun, false, null);
    }

    public MergeOptions requiringUnchangedOrigin(boolean requires) {
        return new MergeOptions(version, winner, dryRun, requires, label);
    }

    public MergeOptions withLabel(@Nullable CommitLabel given) {
        return new MergeOptions(version, winner, dryRun, requiresUnchangedOrigin, given);
    }

    public MergeOptions withVersion(long reviewed) {
        return new MergeOptions(reviewed, winner, dryRun, requiresUnchangedOrigin, label);
    }

    public MergeOptions withWinner(Winner side) {
        return new MergeOptions(version, side, dryRun, requiresUnchangedOrigin, label);
    }

    public MergeOptions asDryRun() {
        return new MergeOptions(version, winner, true, requiresUnchangedOrigin, label);
    }
}
