package io.nokv.fsmeta.api;

import java.util.List;

/**
 * A request of a transaction to lock inodes, in the given order. A lock covers the names, the attributes and the extended attributes of its inode.
 * It orders only the transactions that request locks. The conflict check of the commit applies to all.
 *
 * @param wanted with {@link Policy#SKIP}, the request ends when so many inodes are locked
 */
public record RowLockRequest(String mount, List<Long> inodes, Mode mode, Policy policy, int wanted) {
    /** The limit for the {@link Mode#SHARE} and {@link Mode#EXCLUSIVE} locks of one transaction. */
    public static final int MAX_LOCKS = 100_000;
    /** A transaction holds at most this many {@link Mode#WRITE} locks. For further inodes it only waits. */
    public static final int MAX_WRITE_LOCKS = 10_000;

    public enum Mode {
        /** The lock of FOR SHARE. */
        SHARE,
        /** The lock of a plain UPDATE or DELETE. Two of them are compatible, and the first commit wins. */
        WRITE,
        /** The lock of FOR UPDATE. */
        EXCLUSIVE;

        public boolean conflictsWith(Mode other) {
            return this != other || this == EXCLUSIVE;
        }
    }

    /** The action at an inode on which another transaction holds a conflicting lock. */
    public enum Policy {
        /** Waits for a fraction of a second, and then ends the request. The caller repeats it to wait longer. */
        WAIT,
        /** Ends the request. */
        NOWAIT,
        /** Continues with the next inode. */
        SKIP
    }

    public enum Outcome {
        LOCKED,
        /**
         * Another transaction has changed the inode after this transaction's version. It is locked, unless the policy is {@link Policy#SKIP}. A
         * {@link Mode#WRITE} request reports this only with {@link Policy#WAIT}.
         */
        CHANGED,
        /** Another transaction holds a conflicting lock. */
        BUSY,
        /** The holder waits for this transaction, directly or through others. */
        DEADLOCK
    }
}
