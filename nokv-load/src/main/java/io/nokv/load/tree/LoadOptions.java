package io.nokv.load.tree;

/**
 * The options for writing a tree.
 *
 * @param sync whether the target may have entries, which are then updated
 * @param delete whether entries that the source does not have are deleted
 * @param dryRun whether changes are only counted
 * @param batch the number of steps per transaction
 * @param inFlight the number of concurrent transactions
 * @param adoptBlobs whether the mount takes over the blobs that the source refers to
 * @param token the {@linkplain io.nokv.fsmeta.api.Source.Lease#token token} of the follower that writes; 0 for none
 * @param mirrors whether a scan also deletes the entries of other sources, and the files whose bytes NoKV stores
 */
public record LoadOptions(boolean sync, boolean delete, boolean dryRun, int batch, int inFlight, boolean adoptBlobs,
        long token, boolean mirrors) {
    public static final LoadOptions DEFAULTS = new LoadOptions(false, false, false, 1_000, 4);

    public LoadOptions(boolean sync, boolean delete, boolean dryRun, int batch, int inFlight) {
        this(sync, delete, dryRun, batch, inFlight, false, 0, false);
    }

    public LoadOptions withAdoptBlobs(boolean value) {
        return new LoadOptions(sync, delete, dryRun, batch, inFlight, value, token, mirrors);
    }

    public LoadOptions withoutDelete() {
        return new LoadOptions(sync, false, dryRun, batch, inFlight, adoptBlobs, token, false);
    }

    public LoadOptions withToken(long value) {
        return new LoadOptions(sync, delete, dryRun, batch, inFlight, adoptBlobs, value, mirrors);
    }

    public LoadOptions withMirror(boolean value) {
        return new LoadOptions(sync, delete, dryRun, batch, inFlight, adoptBlobs, token, value);
    }
}
