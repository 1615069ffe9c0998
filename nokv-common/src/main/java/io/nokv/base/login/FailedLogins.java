package io.nokv.base.login;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The log of the failed logins at one port. Anybody can cause them, so their rate and length are bounded. Thread-safe. */
public final class FailedLogins {
    public static final String LOGGER = "io.nokv.login";
    static final int MAX_PER_MINUTE = 60;
    private static final System.Logger LOG = System.getLogger(LOGGER);
    private static final long MINUTE_NANOS = 60_000_000_000L;
    private static final int MAX_USER_CHARS = 100;
    private static final int MAX_REASON_CHARS = 300;

    private final String port;
    private final LongSupplier nanos;
    private long minuteStart;
    private int logged;
    private long suppressed;

    /**
     * @param port the name of the protocol
     * @param nanos a monotonic clock
     */
    public FailedLogins(String port, LongSupplier nanos) {
        this.port = port;
        this.nanos = nanos;
        this.minuteStart = nanos.getAsLong();
    }

    /** Returns the IP address of a client, without a DNS lookup. */
    public static String addressOf(@Nullable SocketAddress client) {
        return client instanceof InetSocketAddress peer && !peer.isUnresolved()
                ? peer.getAddress().getHostAddress()
                : "unknown";
    }

    /**
     * Logs a failed login, or counts it if the limit is reached. No argument may contain a secret.
     *
     * @param user the name that the client has claimed; empty if it is unknown
     */
    public void log(String address, String user, String reason) {
        long earlier = admit();
        if (earlier >= 0) {
            // The address comes before the client's own text, so a tool that blocks addresses cannot be misled.
            LOG.log(System.Logger.Level.WARNING,
                    "failed " + port + " login from " + address + " as \""
                            + printable(user, MAX_USER_CHARS).replace('"', '?')
                            + "\": " + printable(reason, MAX_REASON_CHARS)
                            + (earlier == 0 ? "" : " (" + earlier + " earlier failures were not logged)"));
        }
    }

    /** Returns the number of failures that were suppressed since the last line, or -1 if this one is suppressed too. */
    private synchronized long admit() {
        long now = nanos.getAsLong();
        if (now - minuteStart >= MINUTE_NANOS) {
            minuteStart = now;
            logged = 0;
        }
        if (logged == MAX_PER_MINUTE) {
            suppressed++;
            return -1;
        }
        logged++;
        long earlier = suppressed;
        suppressed = 0;
        return earlier;
    }

    private static String printable(String text, int limit) {
        return (text.length() <= limit ? text : text.substring(0, limit) + "...").replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]",
                "?");
    }
}
