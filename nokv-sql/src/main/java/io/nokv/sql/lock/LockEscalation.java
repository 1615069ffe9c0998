package io.nokv.sql.lock;

import io.nokv.fsmeta.api.StoredTable;
import java.util.HashSet;
import java.util.Set;

/**
 * The stronger locks of a statement's later attempts. The first attempt blocks no other plain change, so a steady writer could make every such attempt
 * conflict. Used by one thread.
 *
 * <p>A transaction locks only its first {@link RowLockRequest#MAX_WRITE_LOCKS} written rows. The next attempt therefore starts with an exclusive lock on each
 * table whose rows the statement could not all lock. An autocommitted statement that has conflicted repeatedly locks its rows exclusively.
 */
public final class LockEscalation {
    /** A single conflict is common in a cluster, where it also reports a busy deferred lock. */
    private static final int MAX_OPTIMISTIC_ATTEMPTS = 2;

    private final Set<Long> overflowed = new HashSet<>();
    private final Set<Long> escalated = new HashSet<>();
    private int transactions;

    /** Prepares for the next transaction of an autocommitted statement. */
    public void beginTransaction() {
        transactions++;
        escalate();
    }

    /** Returns whether no transaction of the statement has conflicted yet. */
    public boolean isFirstTransaction() {
        return transactions <= 1;
    }

    /** Returns whether the statement should wait for the other writers of its rows, and make them wait. */
    public boolean excludesWriters() {
        return transactions > MAX_OPTIMISTIC_ATTEMPTS;
    }

    /** Records that the running attempt changes rows of a table without holding their locks. */
    void overflow(StoredTable table) {
        overflowed.add(table.id());
    }

    /** Prepares for another attempt. Returns whether it locks a further table. */
    public boolean escalate() {
        return escalated.addAll(overflowed);
    }

    boolean covers(StoredTable table) {
        return escalated.contains(table.id());
    }
}
