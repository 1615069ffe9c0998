package io.nokv.fsmeta.grpc;

/** Keeps the calls of one user within that user's quotas. Thread-safe. A refusal is a NamespaceException with OVERLOADED. */
public interface Admission {
    /** Admits everything. */
    Admission ALL = new Admission() {
        @Override
        public void admitRequest() {}

        @Override
        public Slot admitWatch() {
            return () -> {};
        }
    };

    /** A place under a quota, until it is closed; that happens once. */
    interface Slot extends AutoCloseable {
        @Override
        void close();
    }

    /** Called before a request is served. May delay the caller; WouldWait, with nothing counted, on a thread that must not wait. */
    void admitRequest();

    /** Undoes {@link #admitRequest} for a request that another thread will start again, so that it counts once. */
    default void refundRequest() {}

    /** Called before a watch is opened. */
    Slot admitWatch();
}
