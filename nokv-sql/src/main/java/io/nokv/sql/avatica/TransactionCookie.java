package io.nokv.sql.avatica;

import org.jspecify.annotations.Nullable;

/**
 * The HTTP cookie of one request, which says that the client is in a transaction that began with BEGIN. The client returns it to whichever server it
 * reaches next, so it covers the servers that do not have the {@link BegunTransactions} of the first. Its value identifies the connection and its
 * session, and grants nothing. Thread-safe.
 */
public final class TransactionCookie {
    private static final String PREFIX = "nokv-transaction=";

    /** The value in the request; empty if there is none. */
    private final String received;
    private volatile @Nullable String responseHeader;

    /** @param header the request's header {@code Cookie} */
    public TransactionCookie(@Nullable String header) {
        received = header == null ? "" : valueIn(header);
    }

    private static String valueIn(String header) {
        for (String pair : header.split(";", -1)) {
            if (pair.strip().startsWith(PREFIX)) {
                return pair.strip().substring(PREFIX.length());
            }
        }
        return "";
    }

    /** Returns the response's header {@code Set-Cookie}, or null if the cookie is unchanged. An error response needs it, too. */
    public @Nullable String responseHeader() {
        return responseHeader;
    }

    /** Returns whether the connection began its transaction in a session other than {@code session}. */
    boolean isOfOtherSession(String connectionId, String session) {
        return isOf(connectionId) && !received.equals(value(connectionId, session));
    }

    /** Makes the response set the cookie if the session is in a transaction, and remove it otherwise. */
    void update(String connectionId, String session, boolean inTransaction) {
        if (inTransaction) {
            String value = value(connectionId, session);
            responseHeader = value.equals(received) ? null : PREFIX + value + "; Path=/";
        } else {
            responseHeader = isOf(connectionId) ? PREFIX + "; Path=/; Max-Age=0" : null;
        }
    }

    /** A client may share its cookies among connections. */
    private boolean isOf(String connectionId) {
        return !received.isEmpty() && received.startsWith(value(connectionId, ""));
    }

    private static String value(String connectionId, String session) {
        return BegunTransactions.name(connectionId) + "." + session;
    }
}
