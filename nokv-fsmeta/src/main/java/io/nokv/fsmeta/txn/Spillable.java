package io.nokv.fsmeta.txn;

import org.jspecify.annotations.Nullable;

/** The operations of a {@link Txn} that can outgrow its memory. Not thread-safe. */
public interface Spillable {
    /** Returns whether the buffered writes should be moved to disk. */
    boolean isFull();

    /**
     * Moves the buffered writes to a temporary file. After a failure the transaction can only be closed or rolled back to mark 0.
     *
     * @param oldestMark no mark between 0 and this one is used any more
     */
    void spill(int oldestMark);

    /**
     * Sends the spilled writes to the store, which locks their keys until the transaction ends. Later writes must have other keys. Does nothing if
     * nothing was spilled, or when called again.
     *
     * @param tick runs regularly; what it throws ends the transaction without a commit
     * @return null on success, otherwise why the transaction cannot commit
     */
    @Nullable
    CommitOutcome stage(Runnable tick);

    /** Returns a lifetime for rows that must last as long as the commit's entry in the change log. */
    long changeRetentionMillis();
}
