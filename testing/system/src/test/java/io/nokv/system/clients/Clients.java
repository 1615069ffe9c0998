package io.nokv.system.clients;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.nokv.server.testing.LocalServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The connections to a server, one for each {@link Login} and {@link Port} that has been drawn. */
public final class Clients implements AutoCloseable {
    /** A connection, and its description for a failure. */
    public record Client(String name, Connection connection) {}

    private final LocalServer server;
    private final Map<String, Client> open = new HashMap<>();

    /** Creates the users on a server that has none. */
    public Clients(LocalServer server) throws SQLException {
        this.server = server;
        Login.createAll(server);
    }

    /** Returns the connection of a user. A new one first runs {@code setUp}. */
    public Client of(Login login, Port port, List<String> setUp) {
        return open.computeIfAbsent("as " + login + " over " + port, name -> assertDoesNotThrow(() -> {
            Connection connection = login.connect(server, port);
            try (Statement statement = connection.createStatement()) {
                for (String sql : setUp) {
                    statement.execute(sql);
                }
            }
            return new Client(name, connection);
        }));
    }

    @Override
    public void close() throws SQLException {
        for (Client client : open.values()) {
            client.connection.close();
        }
    }
}
