package io.nokv.sql.avatica;

import io.nokv.sql.api.Backend;
import io.nokv.sql.limit.Backends;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A session of a JDBC driver, as SQL functions see it. Its addresses are those of the request that opened it. */
record JdbcBackend(Backends server, Connections connections, ClientConnection connection, int processId, String user,
        @Nullable InetSocketAddress clientAddress, @Nullable InetSocketAddress serverAddress, long connectedMillis)
        implements
            Backend {
    @Override
    public String principal() {
        return connection.principal;
    }

    @Override
    public long serverStartMillis() {
        return connections.startMillis();
    }

    @Override
    public Activity activity() {
        var last = connection.lastStatement();
        return new Activity(connection.session.mount(), user, connection.session.applicationName(), clientAddress,
                connectedMillis, connection.state(), last.sql(), last.millis());
    }

    @Override
    public List<Backend> all() {
        return server.all();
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
