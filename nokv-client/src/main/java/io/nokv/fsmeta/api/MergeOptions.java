package io.nokv.fsmeta.api;

/**
 * The options of {@link Drafts#merge}.
 *
 * @param version the version of the draft to merge, such as the one that was reviewed; 0 for the latest
 * @param dryRun whether to only list the conflicts
 */
public record MergeOptions(long version, Winner winner, boolean dryRun) {
    /** Merges the latest version, unless there is a conflict. */
    public static final MergeOptions DEFAULT = new MergeOptions(0, Winner.NONE, false);

    /** The side whose state a conflicting path gets. */
    public enum Winner {
        /** A conflict prevents the merge. */
        NONE, DRAFT, ORIGIN
    }

    public MergeOptions withVersion(long reviewed) {
        return new MergeOptions(reviewed, winner, dryRun);
    }

    public MergeOptions withWinner(Winner side) {
        return new MergeOptions(version, side, dryRun);
    }

    public MergeOptions asDryRun() {
        return new MergeOptions(version, winner, true);
    }
}
