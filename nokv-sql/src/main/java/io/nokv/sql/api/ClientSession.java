package io.nokv.sql.api;

/** The session of a connected client, over either SQL protocol. Thread-safe. */
public interface ClientSession {
    /** Returns the principal that logged in; empty on a server without users. */
    String principal();

    Backend.Activity activity();

    /** Cancels the running statement, if there is one. Does not wait. */
    void cancel();

    /** Rolls back the transaction and closes the session. Does not wait. */
    void terminate();
}
