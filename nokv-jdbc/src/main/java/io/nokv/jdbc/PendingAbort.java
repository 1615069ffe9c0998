package io.nokv.jdbc;

import org.apache.calcite.avatica.AvaticaClientRuntimeException;
import org.apache.calcite.avatica.remote.AvaticaRuntimeException;
import org.apache.calcite.avatica.remote.Service;

/**
 * A statement's error that its session has not seen, such as the rejection of a request for its size. Every error of a
 * statement aborts the transaction, so the driver reports this error to the session before its next request. Thread-safe.
 */
final class PendingAbort {
    /** No statement has this id. */
    private static final int NO_STATEMENT = 0;

    private volatile boolean isPending;

    void set() {
        isPending = true;
    }

    void clear() {
        isPending = false;
    }

    /**
     * Aborts the transaction if an error is pending. The request is a fetch that fails in the session,
     * because the server aborts a transaction for that. If it does not reach the session either, the error stays pending.
     */
    void deliver(Service service, String connectionId) {
        if (!isPending) {
            return;
        }
        try {
            service.apply(new Service.FetchRequest(connectionId, NO_STATEMENT, 0, 0));
        } catch (AvaticaClientRuntimeException | AvaticaRuntimeException e) {
            String state = String.valueOf(Errors.ofServer(e).sqlState);
            // If the session has ended, the caller's request reports that.
            if (!state.equals("24000") && !HttpLink.CONNECTION_GONE.contains(state)) {
                throw e;
            }
        }
        isPending = false;
    }
}
