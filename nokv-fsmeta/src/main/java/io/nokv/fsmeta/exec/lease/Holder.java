package io.nokv.fsmeta.exec.lease;

import io.nokv.base.port.Promise;
import io.nokv.fsmeta.api.DirectoryLease;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A client with leases in one mount. They all expire together. Guarded by the {@link LeaseTable}. */
final class Holder {
    /** A lease that has not been released. */
    static final class Lease {
        final Holder holder;
        final DirectoryLease name;
        /** Null until the lease is recalled. */
        @Nullable
        Recall recall;

        Lease(Holder holder, DirectoryLease name) {
            this.holder = holder;
            this.name = name;
        }
    }

    /**
     * The end of a recalled lease.
     *
     * @param deadlineNanos the holder's expiry at the time of the recall. Each later renewal returns the recall, so it does not extend this lease
     * @param ended is completed at the release, at the deadline, or when the leadership ends
     */
    record Recall(long deadlineNanos, Promise<Void> ended) {}

    final long id;
    final long mount;
    /** The id of the user. */
    final long owner;
    /** By directory, the oldest first. */
    final Map<Long, Lease> leases = new LinkedHashMap<>();
    final Set<Lease> recalled = new LinkedHashSet<>();
    /**
     * For a user with directory grants: the directories on the paths to those that it has requested. Each has the {@link #pathEpoch} in which all
     * directories above it were added too.
     */
    final Map<Long, Integer> paths = new HashMap<>();
    /** Counts the moves that may have taken a directory of {@link #paths} below others. */
    int pathEpoch;
    long expiryNanos;
    /** Whether there is a recall that no response has contained yet. */
    boolean hasNewRecall;
    /** The wait of the latest renewal for a recall. */
    @Nullable
    Promise<Void> poll;
    /** Whether the holder gets no more leases or renewals. It is kept until its time has run out. */
    boolean isRetired;

    Holder(long id, long mount, long owner, long expiryNanos) {
        this.id = id;
        this.mount = mount;
        this.owner = owner;
        this.expiryNanos = expiryNanos;
    }

    /** Returns the number of table entries that this holder uses. */
    int weight() {
        return 1 + leases.size() + paths.size();
    }

    void wake() {
        if (poll != null) {
            poll.complete(null);
            poll = null;
        }
    }
}
