package io.nokv.fsmeta.client;

import io.grpc.ClientInterceptor;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.Journals;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.SnapshotRetention;
import io.nokv.fsmeta.api.Sources;
import java.security.SecureRandom;
import java.util.List;

/**
 * A namespace on a server. Thread-safe: create one for the whole program, and all threads share its connection. Each interface that it implements
 * encodes one group of calls.
 *
 * <p>In addition to the errors of a {@link Namespace}, a call can fail with IO_ERROR (no connection, and nothing happened), TIMEOUT (of a read), CANCELLED
 * (interrupted, or the client was closed), OVERLOADED or UNKNOWN_OUTCOME. After UNKNOWN_OUTCOME, a caller that has passed its own request id can send the
 * change again to learn the result. The client gives an id to each change without one, for its own retries.
 *
 * <p>The methods that end in {@code Async} return at once. Their futures complete on the callback executor, by default on a virtual thread each.
 */
public final class NamespaceClient
        implements
            ClientReads,
            ClientChanges,
            ClientSnapshots,
            ClientSessions,
            ClientAdministration {
    private static final SecureRandom RANDOM = new SecureRandom();

    final ClientConnection connection;

    private NamespaceClient(ClientConnection connection) {
        this.connection = connection;
    }

    /** Creates a client, which connects on its first call. */
    public static NamespaceClient connect(NamespaceClientOptions options) {
        return new NamespaceClient(new ClientConnection(options, List.of(), false, true));
    }

    /** Creates a client whose gRPC calls pass through {@code interceptor}, for headers and tracing. */
    public static NamespaceClient connect(NamespaceClientOptions options, ClientInterceptor interceptor) {
        return new NamespaceClient(new ClientConnection(options, List.of(interceptor), false, true));
    }

    /**
     * Creates the client with which a server forwards calls to another server of its database. It does not check the
     * release of that server, because the storage format decides which releases run together. The port for such calls
     * may also lack {@code GetCapabilities}.
     */
    public static NamespaceClient connectToPeer(NamespaceClientOptions options, ClientInterceptor interceptor) {
        return new NamespaceClient(new ClientConnection(options, List.of(interceptor), false, false));
    }

    /**
     * Creates a client for a program that mostly makes one blocking call at a time. Such a call does its own network I/O, instead of passing through
     * another thread. In return, the client shares no thread with others, and watch events can be 4 ms late.
     */
    public static NamespaceClient connectForSerialCalls(NamespaceClientOptions options) {
        return new NamespaceClient(new ClientConnection(options, List.of(), true, true));
    }

    /** Creates a client with the default options. */
    public static NamespaceClient connect(String host, int port) {
        return connect(NamespaceClientOptions.of(host, port));
    }

    /** Returns a random id, for a caller that may have to send a change again after UNKNOWN_OUTCOME. */
    public static RequestId newRequestId() {
        return new RequestId(RANDOM.nextLong(), RANDOM.nextLong());
    }

    /**
     * Returns a client whose calls follow {@code policy}. Their deadline is the policy's timeout, if that is longer than this client's deadline. The two
     * clients share the connection, so closing either closes both.
     */
    public NamespaceClient withRetries(RetryPolicy policy) {
        return new NamespaceClient(new ClientConnection(connection, policy));
    }

    @Override
    public Journals journals() {
        return new RemoteJournals(connection);
    }

    @Override
    public Contents contents() {
        return new RemoteContents(connection);
    }

    @Override
    public Sources sources() {
        return new RemoteSources(connection);
    }

    @Override
    public SnapshotRetention retention() {
        return new RemoteRetention(connection);
    }

    /** Fails the calls in flight with CANCELLED, and changes that may have arrived with UNKNOWN_OUTCOME. Idempotent. */
    @Override
    public void close() {
        connection.close();
    }
}
