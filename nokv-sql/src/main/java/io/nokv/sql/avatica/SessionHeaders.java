package io.nokv.sql.avatica;

import org.jspecify.annotations.Nullable;

/**
 * The headers with which NoKV's driver saves round trips. A request carries the calls that the driver has deferred, and its response reports the state
 * from which the driver decides what it may defer next. {@code SessionCache} is the driver's side.
 */
public final class SessionHeaders {
    /** A sequence number, and then the new modes and the ids of closed statements, separated by spaces. */
    public static final String REQUEST = "X-Nokv-Deferred";
    /** The milliseconds for which an idle session stays open, and then the words of its state. */
    public static final String RESPONSE = "X-Nokv-Session";
    /** Present in the response that opens a session if another node leads the tables of its mount. */
    public static final String REMOTE_TABLES = "X-Nokv-Remote-Tables";

    private final String deferred;
    private volatile @Nullable String state;
    private volatile boolean hasRemoteTables;

    public SessionHeaders(String deferred) {
        this.deferred = deferred;
    }

    /** Returns the value of {@link #RESPONSE}, or null if the request has not reached its session. */
    public @Nullable String state() {
        return state;
    }

    public boolean hasRemoteTables() {
        return hasRemoteTables;
    }

    void reportRemoteTables() {
        hasRemoteTables = true;
    }

    /** Applies the deferred calls, unless an earlier request has carried them. */
    void applyTo(ClientConnection c) {
        state = null;
        String[] words = deferred.split(" ", -1);
        long sequence = number(words[0]);
        if (sequence <= c.appliedDeferredCalls) {
            return;
        }
        for (int i = 1; i < words.length; i++) {
            switch (words[i]) {
                case "autocommit", "manual" -> {
                    boolean on = words[i].equals("autocommit");
                    if (on != c.session.autoCommit()) {
                        c.session.setAutoCommit(on);
                    }
                }
                case "read-only", "read-write" -> c.session.setReadOnly(words[i].equals("read-only"));
                default -> c.closeStatement((int) number(words[i]));
            }
        }
        c.appliedDeferredCalls = sequence;
    }

    private static long number(String word) {
        try {
            return Long.parseLong(word);
        } catch (NumberFormatException _) {
            throw Failures.of("08P01", "BAD_REQUEST", "the header " + REQUEST + " is malformed");
        }
    }

    /** Records the state in which the request leaves its session. */
    void report(ClientConnection c) {
        if (c.closed()) {
            return;
        }
        boolean isIdle = c.isBetweenTransactions();
        state = c.idleLimitMillis() + (c.session.autoCommit() ? " autocommit" : "")
                + (c.session.readOnly() ? " read-only" : "") + (isIdle ? " idle" : "")
                + (c.ranCommand ? " command" : "") + (c.ranDefinition ? " definition" : "");
        if (isIdle) {
            // Until the transaction has ended, it could still undo them.
            c.ranCommand = false;
            c.ranDefinition = false;
        }
    }
}
