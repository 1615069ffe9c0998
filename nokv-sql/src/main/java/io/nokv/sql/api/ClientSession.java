package io.nokv.sql.api;

import io.nokv.fsmeta.api.SessionLock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The session of a connected client, over either SQL protocol. Thread-safe. */
public interface ClientSession {
    /** Returns the principal that logged in; empty on a server without users. */
    String principal();

    /** Returns the number from {@link SessionRegistry#newProcessId}. A client of PostgreSQL's protocol receives it in BackendKeyData. */
    int processId();

    Backend.Activity activity();

    /** See {@link io.nokv.fsmeta.api.AdvisoryLockSource#locksOf}. Callable from any thread. */
    SessionLock.State locks(@Nullable List<SessionLock> contended);

    /** Cancels the running statement, if there is one. Does not wait. */
    void cancel();

    /** Rolls back the transaction and closes the session. Does not wait. */
    void terminate();
}
