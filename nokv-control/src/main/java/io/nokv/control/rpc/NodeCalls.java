package io.nokv.control.rpc;

import io.nokv.base.port.Net;
import io.nokv.base.port.Promise;

/** The connections from one node to the others. Thread-safe. */
public interface NodeCalls {
    /** The size limit of a request. */
    int MAX_REQUEST_BYTES = 60 << 20;

    /** The size limit of a response. A larger message would break the connection, and with it all other calls. */
    int MAX_RESPONSE_BYTES = Net.MAX_MESSAGE_BYTES - 16;

    /**
     * Delivers {@code request} at most once to {@link Rpc#handle} of {@code node}, on a flow of its own. Does not wait. The promise fails with
     * OVERLOADED if the request was certainly not delivered, and with UNKNOWN_OUTCOME if the connection broke. It may never be settled; a caller that
     * gives up fails it.
     */
    Promise<byte[]> call(long node, byte[] request);
}
