package io.nokv.sql.api;

import java.net.InetSocketAddress;
import java.util.List;

/** A connection over PostgreSQL's protocol, as the session functions and {@code pg_stat_activity} see it. Thread-safe unless noted. */
public interface Backend {
    /**
     * The state of a connection at one moment.
     *
     * @param state as in {@code pg_stat_activity.state}
     * @param query the running or last statement; empty before the first
     * @param queryMillis when that statement started; 0 before the first
     */
    record Activity(String mount, String user, String application, InetSocketAddress client, long connectedMillis,
            String state, String query, long queryMillis) {}

    /** Returns the number that the client received in BackendKeyData. */
    int processId();

    /** Returns the principal that logged in; empty on a server without users. */
    String principal();

    InetSocketAddress serverAddress();

    long serverStartMillis();

    Activity activity();

    /** Returns the connections of all users to the same server, including this one. */
    List<Backend> all();

    /** Cancels the running statement, if there is one. Does not wait. */
    void cancel();

    /** Closes the connection with 57P01. Does not wait. */
    void terminate();
}
