package io.nokv.fsmeta.txn;

import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The old versions of a store, and the holds that keep them readable. All versions from the safe point on are readable, and below it only those that are
 * held. A hold on a version that is not readable fails with VERSION_TOO_OLD. Thread-safe.
 */
public interface History {
    /** Keeps exactly {@code version} readable until closed. {@code holder} names the hold in lists. */
    Retention retain(long version, String holder);

    /** Throws VERSION_TOO_OLD unless a {@link #retain} of this version is known to every node. Work that must not stop halfway calls this first. */
    default void confirm(long version) {}

    /**
     * Lets garbage collection start, and tells it how to read the holds that are stored as rows. Until this call, the store drops no version. The
     * store calls both functions in each round, until it is closed or this method is called again. A round in which one fails gives up no version.
     *
     * @param versions reads the versions that the latest rows need
     * @param changesNeededAfter reads the version above which the commit log is needed, or {@link Long#MAX_VALUE}
     */
    void protect(Supplier<NeededVersions> versions, LongSupplier changesNeededAfter);

    /** Returns the version below which only held versions are readable. */
    long safePoint();

    /** Returns the start of the retention window: older versions are readable only as long as they are held. */
    default long retainedFrom() {
        return safePoint();
    }

    /** Returns the holds of this process and that of the journals, the oldest version first. */
    default List<Hold> holds() {
        return List.of();
    }

    /**
     * Estimates the stored bytes of the replaced rows that holds keep. A row that several of them keep is divided equally among them.
     *
     * @param exact the ascending versions of the holds that keep one version
     * @param from the ascending versions of the holds that keep all later versions too
     * @return the bytes of each hold, in the order of the arguments
     */
    List<Long> estimateBytes(long[] exact, long[] from);

    /** A hold. */
    interface Retention extends AutoCloseable {
        @Override
        void close();
    }

    /** A version that is kept, and who reads it or has promised it. */
    record Hold(long version, String holder) {}
}
