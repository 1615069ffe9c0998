package io.nokv.fsmeta.forward;

import java.util.function.Function;

/** The port to the executors of the nodes that lead regions. Thread-safe. */
public interface Leaders {
    /** The reason why a call may be sent more than once. */
    enum Retry {
        /** Repeating the call has no further effect. A call without a response fails with OVERLOADED. */
        IDEMPOTENT,
        /**
         * The call is a change with a request id. After an attempt without a response, further attempts are marked as retries in their
         * {@code CallContext}, and the call fails with UNKNOWN_OUTCOME unless one of them is conclusive.
         */
        BY_REQUEST_ID
    }

    /** Returns whether this node leads the region of {@code key}, from memory. */
    boolean isLocal(byte[] key);

    /**
     * Runs {@code call} with the current {@code CallContext} on the executor of the node that leads {@code key}, which may be this one. Repeats it
     * for some seconds while that node is unreachable or fails with OVERLOADED.
     */
    <T> T call(byte[] key, Retry retry, Function<ForwardedOperations, T> call);
}
