package io.nokv.server.process;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;

/**
 * One piece of large but legal work: its random choices, its connections to one server, and the errors with which that server may reject it. Only
 * the job's own thread draws random numbers, so a seed determines the work, although not its timing.
 */
final class LargeJob implements AutoCloseable {
    static final String MOUNT = "default";

    /** The server is at a limit, or an unrelated commit came in between. */
    private static final Set<String> REJECTED_STATES = Set.of("53000", "53200", "53300", "53400", "54000", "54001",
            "40001", "57014", "57P03", "08007");
    /** A server without a descriptor to spare closes a new connection. */
    private static final Set<String> UNCONNECTED_STATES = Set.of("08001", "08004", "08006", "08S01");
    private static final Set<Reason> REJECTED_REASONS = Set.of(Reason.OVERLOADED, Reason.TOO_LARGE, Reason.CONFLICT,
            Reason.TIMEOUT, Reason.UNKNOWN_OUTCOME);

    /** The outcome of a request. */
    enum Outcome {
        DONE, REJECTED, UNKNOWN
    }

    /** A request, with the checks of its result. */
    interface Request {
        void run() throws Exception;
    }

    /** The work of one of several clients. */
    interface Client {
        void run(int number) throws Exception;
    }

    /** A read that has a result. */
    interface Read<T> {
        T get() throws Exception;
    }

    final Random random;
    final ChildProcess server;
    /** The name of the directory below the root in which the job may write. */
    final String directory;
    private final double scale;
    private final boolean speaksPostgres;
    private final Queue<AutoCloseable> opened = new ConcurrentLinkedQueue<>();
    private final Map<String, Integer> outcomes = new ConcurrentSkipListMap<>();
    private final List<Integer> sizes = new ArrayList<>();

    /** @param scale the share of its maximum that a costly size can reach */
    LargeJob(long seed, List<ChildProcess> servers, String directory, double scale) {
        this.random = new Random(seed);
        this.server = servers.get(random.nextInt(servers.size()));
        this.directory = directory;
        this.scale = scale;
        this.speaksPostgres = random.nextBoolean();
    }

    /** Returns a size from 1 to {@code max}. It is {@code max} in half of the cases, and otherwise of any order of magnitude. */
    int size(int max) {
        sizes.add(random.nextBoolean() ? max : (int) Math.ceil(Math.pow(max, random.nextDouble())));
        return sizes.getLast();
    }

    /** Returns a size that determines how long the job takes. Short runs scale it down. */
    int costlySize(int max) {
        return size((int) Math.ceil(max * scale));
    }

    /** Closes {@code resource} when the job ends. */
    <T extends AutoCloseable> T keep(T resource) {
        opened.add(resource);
        return resource;
    }

    Connection connect() throws SQLException {
        return connect(speaksPostgres);
    }

    Connection connect(boolean postgres) throws SQLException {
        try {
            return keep(DriverManager.getConnection(postgres
                    ? "jdbc:postgresql://" + server.address("postgres") + "/" + MOUNT + "?user=test&sslmode=disable"
                    : "jdbc:nokv://" + server.address("jdbc") + "/" + MOUNT));
        } catch (SQLException e) {
            throw UNCONNECTED_STATES.contains(e.getSQLState()) ? new SQLException(e.getMessage(), "53300", e) : e;
        }
    }

    NamespaceClient client() {
        String address = server.address("grpc");
        return keep(NamespaceClient.connect(NamespaceClientOptions
                .of("127.0.0.1", Integer.parseInt(address.substring(address.indexOf(':') + 1)))
                .withDeadline(Duration.ofSeconds(30))));
    }

    /** Runs a request that the server may reject. Any other error fails the test. */
    Outcome attempt(Request request) throws Exception {
        String code = "done";
        try {
            request.run();
        } catch (SQLException e) {
            code = String.valueOf(e.getSQLState());
            if (!REJECTED_STATES.contains(code)) {
                throw new AssertionError("unexpected error " + code, e);
            }
        } catch (NamespaceException e) {
            code = e.reason().name();
            if (!REJECTED_REASONS.contains(e.reason())) {
                throw e;
            }
        }
        outcomes.merge(code, 1, Integer::sum);
        return switch (code) {
            case "done" -> Outcome.DONE;
            case "08007", "UNKNOWN_OUTCOME" -> Outcome.UNKNOWN;
            default -> Outcome.REJECTED;
        };
    }

    /** Repeats a small, idempotent request until the server accepts it. A server that never does has hung. */
    <T> T insist(Read<T> read) throws Exception {
        AtomicReference<Optional<T>> result = new AtomicReference<>(Optional.empty());
        try {
            Await.until("a small request to succeed",
                    () -> attempt(() -> result.set(Optional.of(read.get()))) == Outcome.DONE);
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "; " + this, e);
        }
        return result.get().orElseThrow();
    }

    /** Runs several clients at once, and returns the outcome of each. */
    List<Outcome> together(int clients, Client client) throws Exception {
        List<Future<Outcome>> running = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < clients; i++) {
                int number = i;
                running.add(threads.submit(() -> attempt(() -> client.run(number))));
            }
        }
        List<Outcome> all = new ArrayList<>();
        for (Future<Outcome> one : running) {
            all.add(one.get());
        }
        return all;
    }

    /** Returns text of exactly {@code length} characters that does not compress. */
    String text(int length) {
        return random.ints(length, 'a', 'z' + 1)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append).toString();
    }

    /** Closes the connections that are open now. */
    void disconnect() throws Exception {
        for (AutoCloseable resource = opened.poll(); resource != null; resource = opened.poll()) {
            attempt(resource::close);
            outcomes.computeIfPresent("done", (_, count) -> count - 1);
        }
    }

    @Override
    public void close() {
        try {
            disconnect();
        } catch (Exception e) {
            throw new AssertionError("cannot close a connection", e);
        }
    }

    @Override
    public String toString() {
        return directory + (speaksPostgres ? " postgres" : " avatica") + " " + sizes + " " + outcomes;
    }
}
