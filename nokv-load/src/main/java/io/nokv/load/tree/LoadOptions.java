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
 * @param reach the entries that a scan may delete
 */
public record LoadOptions(boolean sync, boolean delete, boolean dryRun, int batch, int inFlight, boolean adoptBlobs,
        long token, Reach reach) {
    /** The entries that a scan deletes if its source lacks them. Each constant includes the earlier ones. */
    public enum Reach {
        /** The entries that the source has brought. */
        OWN,
        /** The entries that no recorded source has brought, unless NoKV stores their bytes. */
        UNOWNED,
        /** The entries of the source that has the target so far. */
        REPLACED,
        /** The entries of nested sources, and the files whose bytes NoKV stores. */
        ALL
    }

    public static final LoadOptions DEFAULTS = new LoadOptions(false, false, false, 1_000, 4);

    public LoadOptions(boolean sync, boolean delete, boolean dryRun, int batch, int inFlight) {
        this(sync, delete, dryRun, batch, inFlight, false, 0, Reach.UNOWNED);
    }

    public LoadOptions withAdoptBlobs(boolean value) {
        return new LoadOptions(sync, delete, dryRun, batch, inFlight, value, token, reach);
    }

    public LoadOptions withoutDelete() {
        return new LoadOptions(sync, false, dryRun, batch, inFlight, adoptBlobs, token, Reach.UNOWNED);
    }

    public LoadOptions withToken(long value) {
        return new LoadOptions(sync, delete, dryRun, batch, inFlight, adoptBlobs, value, reach);
    }

    public LoadOptions withReach(Reach value) {
        return new LoadOptions(sync, delete, dryRun, batch, inFlight, adoptBlobs, token, value);
    }

    public LoadOptions asDryRun() {
        return new LoadOptions(sync, delete, true, batch, inFlight, adoptBlobs, token, reach);
    }

    public boolean mirrors() {
        return reach == Reach.ALL;
    }

    /** Returns whether the scan takes the place of a different source that has its target. */
    boolean replaces() {
        return delete && reach.compareTo(Reach.REPLACED) >= 0;
    }

    /** Returns whether the scan deletes although the user has not requested that. */
    public boolean deletesByDefault() {
        return delete && reach == Reach.OWN;
    }
}
