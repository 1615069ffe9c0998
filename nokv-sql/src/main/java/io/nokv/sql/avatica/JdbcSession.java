package io.nokv.sql.avatica;

import io.nokv.fsmeta.api.SessionLock;
import io.nokv.sql.api.Backend;
import io.nokv.sql.api.ClientSession;
import io.nokv.sql.session.Executions;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A JDBC connection, as {@code pg_stat_activity} and the functions that signal a session see it. */
record JdbcSession(Connections connections, ClientConnection connection, int processId, String user,
        @Nullable InetSocketAddress clientAddress, long connectedMillis) implements ClientSession {
    @Override
    public String principal() {
        return connection.principal;
    }

    @Override
    public Backend.Activity activity() {
        Executions.Started last = connection.lastStatement();
        return new Backend.Activity(connection.session.mount(), user, connection.session.applicationName(),
                clientAddress, connectedMillis, connection.state(), last.sql(), last.millis());
    }

    @Override
    public SessionLock.State locks(@Nullable List<SessionLock> contended) {
        return connection.session.locks(contended);
    }

    @Override
    public void cancel() {
        connection.cancelRunning();
    }

    @Override
    public void terminate() {
        connections.terminate(connection);
    }
}
