package io.nokv.base.port;

import io.nokv.base.error.AdmissionRejected;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The gate for a node's bulk work. Heartbeats, timestamps and short calls do not pass it, and thereby have priority. Thread-safe. */
public interface AdmissionControl {

    /** The gate of a process that is no node of a cluster. It treats no work as bulk work. */
    AdmissionControl NONE = new AdmissionControl() {
        @Override
        public boolean isBulk(long bytes) {
            return false;
        }

        @Override
        public <T> T run(Priority priority, long bytes, @Nullable Object request, Supplier<T> work) {
            return work.get();
        }

        @Override
        public void watchReplication(BooleanSupplier isLagging) {}
    };

    /** In place of a request: the work goes ahead of the others of its priority, because its caller has an unknown outcome to resolve. */
    Object FIRST = new Object();

    /** The kinds of bulk work, most urgent first. Admitted work may wait for work of a higher priority, but never needs its own priority again. */
    enum Priority {
        /** A step of a transaction whose locks block others. */
        LOCK_HOLDER,
        /** A commit at its home, before it takes any lock. */
        COMMIT,
        /** A batch of a large transaction, such as a COPY or an index build. */
        STAGING,
        /** A client's transaction of many steps, before it reads anything. */
        CALL,
        /** A page of a backup, or a chunk of a replica that moves. */
        BACKGROUND
    }

    /** Returns whether work of this size must be admitted. */
    boolean isBulk(long bytes);

    /**
     * Waits until the node has room for {@code work}, and runs it on the calling task.
     *
     * @param request identifies the work by {@code equals}, so that it keeps its place when it is repeated after a rejection
     * @throws AdmissionRejected if the work has not started
     */
    <T> T run(Priority priority, long bytes, @Nullable Object request, Supplier<T> work);

    /** Sets the check of whether the node's replicated writes fall behind. One task calls it, and it must not wait. */
    void watchReplication(BooleanSupplier isLagging);
}
