package io.nokv.kv.mvcc;

import io.nokv.lsm.WriteBatch;

/** Keeps what is derived from rows in step with the writes. Must not wait and must not fail. */
public interface WriteObserver {
    /** {@code writes} are about to become visible. */
    void applying(WriteBatch writes);

    /** {@code writes} have become visible; they may not be durable yet. */
    void applied(WriteBatch writes);

    /** The engine rejected {@code writes} after {@link #applying}; they never became visible. */
    void refused(WriteBatch writes);
}
