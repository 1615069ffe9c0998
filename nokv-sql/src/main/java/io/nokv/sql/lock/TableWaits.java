package io.nokv.sql.lock;

import java.util.HashSet;
import java.util.Set;

/**
 * The waits of a statement for table locks, over all its attempts in one transaction. A statement that has met the holder of such a lock must read a
 * version from after it obtained the lock, so that it sees what the holder has committed. Used by one thread.
 */
public final class TableWaits {
    /** The lock of a table's rows, or of its definition. */
    record Lock(long table, String name, boolean isOfDefinition) {}

    private final boolean mayAdvance;
    /** The locks that the statement has obtained since its deferred locks were rejected. */
    private final Set<Lock> obtained = new HashSet<>();
    private boolean wasRejected;

    /** @param mayAdvance whether the statement may start again at a later version */
    public TableWaits(boolean mayAdvance) {
        this.mayAdvance = mayAdvance;
    }

    /** Records that an attempt may have failed on a deferred lock. The failure does not name the lock, so each table counts as awaited. */
    public void rejected() {
        wasRejected = true;
    }

    boolean mayAdvance() {
        return mayAdvance;
    }

    /** Records that the statement has obtained a lock, and returns whether it must start again. */
    boolean obtain(Lock lock, boolean wasBusy) {
        boolean mayHaveBeenBusy = wasRejected && obtained.add(lock);
        return mayAdvance && (wasBusy || mayHaveBeenBusy);
    }
}
