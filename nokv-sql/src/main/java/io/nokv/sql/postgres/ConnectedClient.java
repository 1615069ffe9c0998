package io.nokv.sql.postgres;

import io.nokv.fsmeta.api.SessionLock;
import io.nokv.sql.api.Backend;
import io.nokv.sql.session.Executions;
import io.nokv.sql.session.Transaction;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client that has logged in, as SQL functions see it. */
record ConnectedClient(PostgresEndpoint endpoint, ClientHandler handler, PostgresSession session, int processId,
        String principal, String mount, String user, InetSocketAddress clientAddress, InetSocketAddress serverAddress,
        long connectedMillis) implements Backend {
    @Override
    public long serverStartMillis() {
        return endpoint.startMillis();
    }

    @Override
    public Activity activity() {
        Transaction transaction = session.transaction();
        Executions.Started last = session.lastStatement();
        String state = session.isExecuting() ? "active" : switch (transaction.status()) {
            case 'T' -> "idle in transaction";
            case 'E' -> "idle in transaction (aborted)";
            default -> "idle";
        };
        return new Activity(mount, user, transaction.settings().get("application_name"), clientAddress, connectedMillis,
                state, last.sql(), last.millis());
    }

    @Override
    public SessionLock.State locks(@Nullable List<SessionLock> contended) {
        return session.locks(contended);
    }

    @Override
    public void cancel() {
        handler.cancel();
    }

    @Override
    public void terminate() {
        handler.cutOff();
    }
}
