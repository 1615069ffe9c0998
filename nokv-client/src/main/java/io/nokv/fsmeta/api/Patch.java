package io.nokv.fsmeta.api;

import org.jspecify.annotations.Nullable;

/**
 * One attempt to publish a list of {@link PatchEdit}s in a directory. The edits are stored outside the tree, and only their user can read them.
 *
 * @param id chosen by the client, which uses the same one to resume
 * @param attempt a random number. A new attempt replaces the edits of the earlier one
 * @param baseVersion the version of the directory to which the edits apply; 0 if the patch has a lineage
 * @param lineage null if the edits apply to the live directory
 * @param isJob whether the edits apply to whatever the directory holds at the commit. Such a patch has no base and no lineage, and its label may have an
 *        empty name
 */
public record Patch(long directory, long id, long attempt, long baseVersion, CommitLabel label,
        @Nullable Lineage lineage, boolean isJob) {
    /** The time for which a batch and its uploads are kept. */
    public static final long LIFETIME_MILLIS = Uploads.MAX_LEASE_MILLIS;
    /** The limit on the sum of {@link PatchEdit#encodedBytes} in a batch. */
    public static final int MAX_BATCH_BYTES = 1_000_000;

    /** Creates the patch of a push. */
    public Patch(long directory, long id, long attempt, long baseVersion, CommitLabel label,
            @Nullable Lineage lineage) {
        this(directory, id, attempt, baseVersion, label, lineage, false);
    }

    /** Returns whether the commit gets a label. */
    public boolean hasLabel() {
        return (!isJob && lineage == null) || !label.name().isEmpty();
    }

    /** Creates a patch of the live directory. */
    public Patch(long directory, long id, long attempt, long baseVersion, CommitLabel label) {
        this(directory, id, attempt, baseVersion, label, null);
    }
}
