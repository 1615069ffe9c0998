package io.nokv.server.endtoend;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.testing.Await;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;

/** A client of one server, through one protocol. It repeats a request after an error that the manual lists as retryable, and after no other. */
interface Client {
    String MOUNT = "default";
    /** Selects the latest version. */
    long LATEST = 0;

    /** Creates an empty file in the root directory. */
    void create(String name) throws SQLException;

    /** Returns the sorted names in the root directory. */
    List<String> names(long version) throws SQLException;

    /** Returns a client for each of gRPC, JDBC and the PostgreSQL protocol, in this order. */
    static List<Client> all(String grpcAddress, String jdbcAddress, String postgresAddress) {
        return List.of(new Grpc(grpcAddress), new Sql("jdbc:nokv://" + jdbcAddress + "/" + MOUNT, Set.of()),
                // Without these options, pgJDBC gives a busy server only seconds.
                new Sql("jdbc:postgresql://" + postgresAddress + "/" + MOUNT
                        + "?user=nokv&sslmode=disable&connectTimeout=0", Sql.CONNECTION_CLOSED));
    }

    /** The Java client. Every attempt of a change has the same request ID, so the change is applied once. */
    record Grpc(String address) implements Client {
        @Override
        public void create(String name) {
            UUID unique = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
            RequestId id = new RequestId(unique.getMostSignificantBits(), unique.getLeastSignificantBits());
            call(client -> client.apply(Change.create(MOUNT, EntryPath.of("/" + name), NewInode.file(0644)), id));
        }

        @Override
        public List<String> names(long version) {
            return call(client -> client.readDir(MOUNT, Namespace.ROOT_INODE, null, 100, version)).items().stream()
                    .map(item -> item.name().toString()).toList();
        }

        <T> T call(Function<Namespace, T> request) {
            try (NamespaceClient client = NamespaceClient
                    .connect(NamespaceClientOptions.of(address, 1).withDeadline(Duration.ofMinutes(1)))) {
                return retry(error -> error instanceof NamespaceException e && e.reason().retryable(),
                        () -> request.apply(client));
            }
        }
    }

    /**
     * A JDBC driver. Every attempt has a new connection, and its statements are idempotent.
     *
     * @param driverStates further SQLSTATEs to retry
     */
    record Sql(String url, Set<String> driverStates) implements Client {
        /** See docs/reference/errors.md. A node returns 57P03 while it has no contact with the others. */
        private static final Set<String> RETRYABLE = Set.of("08007", "40001", "53000", "57014", "57P03");
        /** A node that loses contact closes its PostgreSQL connections. pgJDBC reports that with these, during and after the login. */
        private static final Set<String> CONNECTION_CLOSED = Set.of("08001", "08006");

        private boolean isRetryable(Exception error) {
            return error instanceof SQLException e && e.getSQLState() != null
                    && (RETRYABLE.contains(e.getSQLState()) || driverStates.contains(e.getSQLState()));
        }

        @Override
        public void create(String name) throws SQLException {
            retry(this::isRetryable, () -> {
                try (Connection connection = DriverManager.getConnection(url);
                        Statement statement = connection.createStatement()) {
                    return statement
                            .executeUpdate("INSERT INTO files (path) VALUES ('/" + name + "') ON CONFLICT DO NOTHING");
                }
            });
        }

        @Override
        public List<String> names(long version) throws SQLException {
            String table = version == LATEST ? "files" : "files FOR VERSION AS OF " + version;
            return retry(this::isRetryable, () -> {
                try (Connection connection = DriverManager.getConnection(url);
                        Statement statement = connection.createStatement();
                        ResultSet rows = statement
                                .executeQuery("SELECT name FROM " + table + " WHERE type = 'FILE' ORDER BY name")) {
                    List<String> names = new ArrayList<>();
                    while (rows.next()) {
                        names.add(rows.getString(1));
                    }
                    return names;
                }
            });
        }
    }

    private static <T, E extends Exception> T retry(Predicate<Exception> isRetryable, Await.Probe<T, E> request)
            throws E {
        // The error is kept so that a timeout reports it.
        record Attempt<R>(Optional<R> result, String error) {}

        return Await.<Attempt<T>, E>value("a request to succeed", () -> {
            try {
                return new Attempt<>(Optional.of(request.get()), "");
            } catch (Exception e) {
                if (!isRetryable.test(e)) {
                    throw e;
                }
                return new Attempt<>(Optional.empty(), e.toString());
            }
        }, attempt -> attempt.result().isPresent()).result().orElseThrow();
    }
}
