package io.nokv.jdbc;

import io.nokv.base.release.ProductRelease;
import io.nokv.base.token.TokenFile;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import javax.net.ssl.SSLHandshakeException;
import org.apache.calcite.avatica.AvaticaClientRuntimeException;
import org.apache.calcite.avatica.remote.RemoteProtobufService;
import org.apache.calcite.avatica.remote.Service;

/**
 * A link to a server: Avatica's protobuf over one kept-alive HTTP connection. A request that fails on the way is sent
 * again over a new connection, under the same request id: the server answers a repeated id with the first answer, so
 * nothing happens twice. If the server does not know the JDBC connection any more (it was restarted), it refuses the
 * repetition instead of executing it, and of what may have been a change the outcome is then called unknown (08007): its
 * first sending may have taken effect before the restart.
 */
final class HttpLink implements DatabaseLink {
    /** The server has no such connection; of a commit, its transaction is gone. */
    static final Set<String> CONNECTION_GONE = Set.of("08003", "08006");

    private static final String CANNOT_CONNECT_NOW = "57P03";
    /** The class of these SQLSTATEs. */
    private static final String NOT_AUTHENTICATED = "28";
    private static final String OVERLOADED = "53000";
    private static final String MALFORMED_REQUEST = "08P01";
    /** A cluster has another leader within this, and a server that restarts is often back. */
    private static final long RETURN_NANOS = 3_000_000_000L;
    private static final long RETRY_NANOS = 20_000_000L;
    /** More than two, as a port that closes still takes connections and then resets them. */
    private static final int MAX_SENDS = 5;
    private static final String USUAL_PORT = "; the default JDBC port is 8765";

    /** Each leads to the same database. */
    private final List<ServerAddress> servers;
    private final int connectMillis;
    /** Null for plain text. */
    private final TlsSettings tls;
    /** Null without a password. */
    private final PasswordLogin login;
    /** Null without a token. */
    private final TokenFile token;
    private final Service service;
    private final ReentrantLock turn = new ReentrantLock();

    /** Guarded by {@link #turn}, as all below. */
    private volatile HttpExchange exchange;
    /** The one that was reached last. */
    private volatile ServerAddress server;
    private CallOptions options = CallOptions.NONE;
    private String connectionId = "";
    private final SessionCache cache = new SessionCache();
    private long requests;
    /** Whether the last answer was given to a repetition. */
    private boolean repeated;
    /** Whether the other side has ever spoken this protocol. */
    private boolean answered;
    private boolean hasSession;
    private final String requestPrefix = UUID.randomUUID() + "-";
    private volatile boolean closed;

    HttpLink(List<ServerAddress> servers, int connectMillis, TlsSettings tls, PasswordLogin login, TokenFile token) {
        this.servers = servers;
        this.server = servers.get(0);
        this.connectMillis = connectMillis;
        this.tls = tls;
        this.login = login;
        this.token = token;
        service = new RemoteProtobufService(this::send, new LeanTranslation());
    }

    /** Sets the server that is tried first. Call it before the first request. */
    void startAt(ServerAddress first) {
        server = first;
    }

    ServerAddress server() {
        return server;
    }

    /** Returns whether another node leads the tables of the session that has just been opened. */
    boolean hasRemoteTables() {
        HttpExchange current = exchange;
        return current != null && current.hasRemoteTables;
    }

    /** The id that requests name in their header. */
    void name(String id) {
        connectionId = id;
    }

    SessionCache cache() {
        return cache;
    }

    @Override
    public <T> T call(CallOptions with, Function<Service, T> request) {
        turn.lock();
        try {
            options = with;
            repeated = false;
            return callAvailable(request);
        } catch (AvaticaClientRuntimeException e) {
            if (repeated && with.mayChange() && CONNECTION_GONE.contains(String.valueOf(e.getSqlState()))) {
                throw new LinkFailure("08007", "the response from " + server
                        + " was lost, and the connection no longer exists on the server, which may have restarted; "
                        + "the request may or may not have taken effect [UNKNOWN_OUTCOME]", e);
            }
            if (repeated && with.mayChange() && String.valueOf(e.getSqlState()).startsWith(NOT_AUTHENTICATED)) {
                throw new LinkFailure("08007", "the response from " + server + " was lost, and the server rejected the "
                        + "login of the retry; the request may or may not have taken effect [UNKNOWN_OUTCOME]", e);
            }
            throw e;
        } finally {
            options = CallOptions.NONE;
            turn.unlock();
        }
    }

    /** Leaves a node that is cut off from its cluster. The first request opens the session, so it is repeated at the next node. */
    private <T> T callAvailable(Function<Service, T> request) {
        for (int tried = 1;; tried++) {
            try {
                T result = request.apply(service);
                hasSession = true;
                return result;
            } catch (AvaticaClientRuntimeException e) {
                boolean unavailable = CANNOT_CONNECT_NOW.equals(e.getSqlState())
                        || !hasSession && OVERLOADED.equals(e.getSqlState());
                if (!unavailable || servers.size() == 1) {
                    throw e;
                }
                drop();
                server = servers.get((servers.indexOf(server) + 1) % servers.size());
                if (hasSession || tried == servers.size()) {
                    throw e;
                }
            }
        }
    }

    private byte[] send(byte[] message) {
        if (closed) {
            throw new LinkFailure("08003", "the connection is closed", null);
        }
        byte[] answer = null;
        try {
            answer = send(WireNames.toWire(message), cache.beginRequest());
            return answer;
        } finally {
            cache.endRequest(answer == null ? null : exchange.session, answer != null && exchange.status == 200);
        }
    }

    private byte[] send(byte[] body, String deferred) {
        StringBuilder headers = new StringBuilder(200).append("X-Nokv-Connection: ").append(connectionId)
                .append("\r\n" + SessionCache.REQUEST_HEADER + ": ").append(deferred)
                .append("\r\nX-Nokv-Request-Id: ").append(requestPrefix).append(++requests).append("\r\n");
        if (!hasSession) {
            headers.append(ProductRelease.HEADER + ": " + ProductRelease.CURRENT + "\r\n");
        }
        if (options.timeoutMillis() > 0) {
            headers.append("X-Nokv-Timeout-Millis: ").append(options.timeoutMillis()).append("\r\n");
        }
        if (options.maxRows() > 0) {
            headers.append("X-Nokv-Max-Rows: ").append(options.maxRows()).append("\r\n");
        }
        IOException first = null;
        for (int sends = 0;; sends++) {
            boolean sent = false;
            try {
                if (exchange == null || !exchange.reusable()) {
                    drop();
                    connect(first == null ? 0 : RETURN_NANOS);
                } else if (exchange.wasClosedWhileIdle()) {
                    drop();
                    connect(RETURN_NANOS);
                }
                sent = true;
                HttpExchange used = exchange;
                byte[] answer = used.post("/", headers + authorization(), body, options.networkTimeoutMillis(),
                        this::isRequestLost);
                if (exchange.status != 200 && exchange.status != 500 && exchange.status != 401) {
                    throw new LinkFailure("08001",
                            server + " is not a NoKV JDBC port (HTTP status " + exchange.status + ")" + USUAL_PORT,
                            null);
                }
                used.notices.forEach(options.notices());
                answered = true;
                repeated = sends > 0;
                return WireNames.fromWire(answer);
            } catch (SocketTimeoutException e) {
                drop();
                if (!sent && first != null) {
                    throw unknown(first);
                }
                throw new LinkFailure(sent ? "08S01" : "08001", sent
                        ? "no response from " + server + " within " + options.networkTimeoutMillis()
                                + " ms; the request may or may not have taken effect"
                        : "cannot connect to " + server + " within " + connectMillis + " ms", e);
            } catch (IOException e) {
                drop();
                if (!sent) {
                    throw first == null
                            ? new LinkFailure("08001", "cannot connect to "
                                    + (servers.size() == 1 ? server + ": " : "any server: ") + e.getMessage(), e)
                            : unknown(first);
                }
                if (e instanceof SSLHandshakeException && first == null) {
                    // With TLS 1.3 a client hears with the first answer that its certificate is refused.
                    throw new LinkFailure("08001", server + " rejected the connection: " + e.getMessage(), e);
                }
                // Who closed the link waits for no answer: the server ends what it does for it.
                if (closed || sends + 1 == MAX_SENDS) {
                    throw unknown(e);
                }
                if (first == null) {
                    first = e;
                } else {
                    LockSupport.parkNanos(RETRY_NANOS);
                }
            }
        }
    }

    /**
     * To the server of last time, or the next one that can be reached.
     *
     * @param patienceNanos how long to go on trying: what was there a moment ago may be back soon
     */
    private void connect(long patienceNanos) throws IOException {
        long begun = System.nanoTime();
        while (true) {
            IOException failure = null;
            StringJoiner reasons = new StringJoiner("; ");
            int from = servers.indexOf(server);
            for (int i = 0; i < servers.size(); i++) {
                ServerAddress next = servers.get((from + i) % servers.size());
                try {
                    exchange = open(next);
                    server = next;
                    return;
                } catch (IOException e) {
                    failure = e;
                    reasons.add(next + ": " + e.getMessage());
                }
            }
            if (closed || System.nanoTime() - begun >= patienceNanos) {
                throw servers.size() == 1 ? failure : new IOException(reasons.toString(), failure);
            }
            LockSupport.parkNanos(RETRY_NANOS);
        }
    }

    /** Each connection is logged in by itself. */
    private HttpExchange open(ServerAddress to) throws IOException {
        HttpExchange opened = new HttpExchange(to.host(), to.port(), connectMillis, tls, token != null);
        boolean done = false;
        try {
            if (login != null) {
                synchronized (login) {
                    login.run(message -> logIn(opened, to, message));
                }
            }
            done = true;
            return opened;
        } finally {
            if (!done) {
                opened.close();
            }
        }
    }

    /** Returns the header line with the current token, or nothing. */
    private String authorization() {
        return token == null ? "" : "Authorization: " + token.authorization() + "\r\n";
    }

    private String logIn(HttpExchange on, ServerAddress to, String message) throws IOException {
        byte[] answer = on.post("/-/login", "", message.getBytes(StandardCharsets.UTF_8), connectMillis);
        String text = new String(answer, StandardCharsets.UTF_8);
        if (on.status == 200) {
            return text;
        }
        if (on.status == 503) {
            throw new IOException(text);
        }
        if (on.status == 401) {
            throw new LinkFailure("28P01", text, null);
        }
        // A server that has no login takes the message for a malformed request.
        if (on.status == 500
                && new LeanTranslation()
                        .parseResponse(WireNames.fromWire(answer)) instanceof Service.ErrorResponse error
                && !MALFORMED_REQUEST.equals(error.sqlState)) {
            throw new LinkFailure(error.sqlState, error.errorCode, error.errorMessage, null);
        }
        throw new LinkFailure("28000", to + " does not accept passwords; connect without one", null);
    }

    private LinkFailure unknown(IOException e) {
        if (!answered) { // the first request makes a session and changes nothing
            return new LinkFailure("08001", server + " closed the connection without a response (" + e.getMessage()
                    + "): either its cluster has no leader, or this is not a JDBC port" + USUAL_PORT, e);
        }
        return new LinkFailure("08S01", "the connection to " + server + " was lost (" + e.getMessage()
                + "); the last request may or may not have taken effect", e);
    }

    /** Returns whether the server has stated its release when the session opened. Release 0.9.0 does not. */
    boolean hasStatedRelease() {
        HttpExchange current = exchange;
        return current != null && current.hasRelease;
    }

    private void drop() {
        if (exchange != null) {
            exchange.close();
            exchange = null;
        }
    }

    /**
     * Distinguishes a stalled connection from a long statement, by a probe on another connection. Only the server that has the session reports a loss, so a
     * load balancer ends no statement.
     */
    private boolean isRequestLost() {
        if (!hasSession) {
            return true;
        }
        try (HttpExchange own = open(server)) {
            byte[] answer = own.post("/-/probe",
                    "Connection: close\r\nX-Nokv-Probed-Connection: " + connectionId + "\r\nX-Nokv-Probed-Request: "
                            + requestPrefix + requests + "\r\n" + authorization(),
                    new byte[0], connectMillis);
            return new String(answer, StandardCharsets.US_ASCII).equals("lost");
        } catch (IOException | LinkFailure e) {
            // The server may be finishing its statements before a shutdown. TCP's keep-alive detects a lost machine.
            return false;
        }
    }

    /** On a connection of its own, as the link's is busy with the statement to be cancelled. */
    @Override
    public boolean cancel(String id, int statementId) {
        try (HttpExchange own = open(server)) {
            byte[] answer = own.post("/-/cancel", "Connection: close\r\n" + authorization(),
                    (id + "\n" + statementId).getBytes(StandardCharsets.UTF_8), connectMillis);
            return new String(answer, StandardCharsets.US_ASCII).equals("true");
        } catch (IOException e) {
            throw new LinkFailure("08001", "cannot reach " + server + " to cancel the statement: "
                    + e.getMessage(), e);
        }
    }

    /** Also ends a request that waits for its answer: from another thread, its socket is closed under it. */
    @Override
    public void close() {
        closed = true;
        cache.close();
        HttpExchange current = exchange;
        if (current != null) {
            current.close();
        }
    }
}
