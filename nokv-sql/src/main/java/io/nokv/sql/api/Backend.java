package io.nokv.sql.api;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** A connection over PostgreSQL's protocol, as the session functions  see it. Thread-safe. */
public interface Backend extends ClientSession {
    /**
     * The state of a connection at one moment.
     *
     * @param client null if the session is embedded in the client, or is on the Avatica port
     * @param state as in {@code pg_stat_activity.state}
     * @param query the running or last statement; empty before the first
     * @param queryMillis when that statement started; 0 before the first
     */
    record Activity(String mount, String user, String application, @Nullable InetSocketAddress client,
            long connectedMillis,
            String state, String query, long queryMillis) {}

    InetSocketAddress serverAddress();

    long serverStartMillis();

}
