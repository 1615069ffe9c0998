package io.nokv.fsmeta.exec.support;

import io.nokv.fsmeta.txn.TxnRunner;

/** The policy for the differences between the clocks of the processes that write to one store. */
public enum ClockSkew {
    /** One process writes, so its clock is the only one. */
    NONE {
        @Override
        long agreedMillis(long wallMillis, long version) {
            return wallMillis;
        }

        @Override
        public boolean explains(long aheadNanos) {
            return false;
        }
    },
    /** The clocks differ slightly. The store's versions follow the clock that the processes agree on. */
    BOUNDED {
        @Override
        long agreedMillis(long wallMillis, long version) {
            return version >>> TxnRunner.LOGICAL_BITS;
        }

        @Override
        public boolean explains(long aheadNanos) {
            return aheadNanos < MAX_NANOS;
        }
    };

    private static final long MAX_NANOS = 1_000_000_000L;

    /** Returns the time of {@code version} that all writers agree on, given the time of this process. */
    abstract long agreedMillis(long wallMillis, long version);

    /** Returns whether a stored time that is this far in the future can come from the faster clock of another writer. */
    public abstract boolean explains(long aheadNanos);
}
