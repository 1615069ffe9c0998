package io.nokv.sql.avatica;

import io.nokv.base.memory.Reservation;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * What a request carries beside Avatica's protocol. Immutable; bound to the flow that serves the request.
 *
 * @param principal who asks, as the transport authenticated it; empty without authentication; never null
 * @param mount default mount when the connection opens without naming one; empty when the request names none
 * @param timeoutMillis limit for a statement executed by this request; 0 for none
 * @param maxRows rows after which a query executed by this request ends; 0 for all
 * @param responseMemory receives the size of the rows in the response, and is released by the transport; null if the response is not encoded
 * @param cookie null if the request did not come over HTTP
 * @param notices receives the notices of the statements that this request executes
 * @param session null unless the client is NoKV's driver over HTTP
 * @param client null unless the request came to the JDBC port
 */
public record RequestContext(String principal, String mount, long timeoutMillis, long maxRows,
        Reservation responseMemory, TransactionCookie cookie, Consumer<String> notices, SessionHeaders session,
        InetSocketAddress client) {
    /** No principal, no limits: what a plain call of the Java API means. */
    public static final RequestContext NONE = new RequestContext("", "", 0, 0);

    private static final ScopedValue<RequestContext> CURRENT = ScopedValue.newInstance();

    public RequestContext {
        Objects.requireNonNull(principal, "principal");
        Objects.requireNonNull(mount, "mount");
    }

    /** Creates the context of a request whose client defers no calls. */
    public RequestContext(String principal, String mount, long timeoutMillis, long maxRows, Reservation responseMemory,
            TransactionCookie cookie, Consumer<String> notices) {
        this(principal, mount, timeoutMillis, maxRows, responseMemory, cookie, notices, null, null);
    }

    /** Creates the context of a request whose client cannot receive notices. */
    public RequestContext(String principal, String mount, long timeoutMillis, long maxRows, Reservation responseMemory,
            TransactionCookie cookie) {
        this(principal, mount, timeoutMillis, maxRows, responseMemory, cookie, _ -> {});
    }

    /** Creates the context of a call within this process. */
    public RequestContext(String principal, String mount, long timeoutMillis, long maxRows) {
        this(principal, mount, timeoutMillis, maxRows, null, null);
    }

    /** Runs {@code call} with this context and returns its result; its exceptions pass. */
    public <T> T run(ScopedValue.CallableOp<T, RuntimeException> call) {
        return ScopedValue.where(CURRENT, this).call(call);
    }

    /** The context of the calling flow, or {@link #NONE}. */
    static RequestContext current() {
        return CURRENT.isBound() ? CURRENT.get() : NONE;
    }
}
