package io.nokv.fsmeta.runtime;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.kv.postgres.PostgresKv;
import io.nokv.testing.Await;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tier;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A PostgreSQL server of the tests, from the binaries that the machine has, on the loopback address. It ends with the process; until then it can be killed
 * and started again.
 */
public final class InstalledPostgres implements AutoCloseable {
    private static final AtomicInteger DATABASES = new AtomicInteger();
    private static final String EMPTY_STORE = """
            DELETE FROM nokv.rows; DELETE FROM nokv.past; DELETE FROM nokv.leftovers; DELETE FROM nokv.changes;
            DELETE FROM nokv.openings; DELETE FROM nokv.marks; DELETE FROM nokv.claims;
            DELETE FROM nokv.segments; DELETE FROM nokv.decisions; DELETE FROM nokv.facts;
            UPDATE nokv.writers SET owner = '', batch = 0, version = 0, logged = 0;
            UPDATE nokv.store SET leader = '', token = 0, batch = 0, timestamps = 0, safe_point = 0, forgotten = 0,
            lifetime = 0;
            UPDATE nokv.readable SET versions = int8send(0); DELETE FROM nokv.servers""";
    private static InstalledPostgres shared;

    private final Path binaries;
    private final Path directory;
    private final Deque<PostgresAddress> unused = new ArrayDeque<>();
    private final IdentityHashMap<Object, PostgresAddress> borrowed = new IdentityHashMap<>();
    private int port;
    private Process server;

    /** @param primary the server to replicate, or null for an empty one */
    private InstalledPostgres(Path binaries, InstalledPostgres primary) throws IOException {
        this.binaries = binaries;
        this.directory = Files.createTempDirectory("nokv-postgres");
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        String data = directory.resolve("data").toString();
        if (primary == null) {
            run("initdb", "-D", data, "-U", "postgres", "-A", "trust", "--no-sync", "--no-locale", "-E", "UTF8");
        } else {
            run("pg_basebackup", "-D", data, "-h", "127.0.0.1", "-p", Integer.toString(primary.port), "-U", "postgres",
                    "--write-recovery-conf", "--checkpoint=fast", "--no-sync", "--no-manifest");
        }
        if (!startsAt(HeldPorts.reserve())) {
            throw ended();
        }
    }

    private IOException ended() throws IOException {
        return new IOException("postgres ended: " + Files.readString(directory.resolve("log")));
    }

    /** The one that tests share; ends the test that asks as skipped, and says why, when the machine has none. */
    public static synchronized InstalledPostgres shared() {
        Tier.requireSystem();
        if (shared == null) {
            shared = own();
        }
        return shared;
    }

    /** As {@link #shared}, for a test that stops it. */
    public static synchronized InstalledPostgres own() {
        Tier.requireSystem();
        Path binaries = binaries();
        Tools.require("the PostgreSQL server", binaries != null);
        try {
            return new InstalledPostgres(binaries, null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The newest; null when there are none. */
    public static Path binaries() {
        List<Path> places = new ArrayList<>();
        Path packages = Path.of("/usr/lib/postgresql");
        if (Files.isDirectory(packages)) {
            try (Stream<Path> versions = Files.list(packages)) {
                versions.sorted(Comparator.reverseOrder()).map(version -> version.resolve("bin")).forEach(places::add);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        Stream.of(System.getenv("PATH").split(":")).map(Path::of).forEach(places::add);
        return places.stream().filter(place -> Files.isExecutable(place.resolve("initdb"))).findFirst().orElse(null);
    }

    /** Starts an asynchronous streaming replica of this server. */
    public InstalledPostgres replica() throws IOException {
        return new InstalledPostgres(binaries, this);
    }

    public int port() {
        return port;
    }

    /** Starts {@code program}, which is one of PostgreSQL's or an absolute path, as an unprivileged user. */
    Process begin(String program, String... arguments) throws IOException {
        return new ProcessBuilder(unprivileged(binaries.resolve(program).toString(), arguments))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve("log").toFile())).start();
    }

    /** Returns a command that runs a program as another user than root, which PostgreSQL rejects. In its user namespace, that user owns root's files. */
    public static List<String> unprivileged(String program, String... arguments) {
        List<String> command = new ArrayList<>();
        if (System.getProperty("user.name").equals("root")) {
            command.addAll(List.of("unshare", "--user"));
        }
        command.add(program);
        command.addAll(List.of(arguments));
        return command;
    }

    private void run(String program, String... arguments) throws IOException {
        if (await(begin(program, arguments)) != 0) {
            throw new IOException(program + " failed: " + Files.readString(directory.resolve("log")));
        }
    }

    private static int await(Process process) {
        try {
            return process.waitFor();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns when it answers, at the port that it had. */
    public void start() throws IOException {
        if (!startsAt(port)) {
            throw ended();
        }
    }

    /** False when it ended at once. Nobody connects before it says itself that it listens: the port may be that of another program. */
    private boolean startsAt(int wantedPort) throws IOException {
        port = wantedPort;
        Path status = directory.resolve("data/postmaster.pid");
        Files.deleteIfExists(status);
        server = begin("postgres", "-D", directory.resolve("data").toString(), "-p", Integer.toString(port), "-c",
                "listen_addresses=127.0.0.1", "-c", "unix_socket_directories=", "-c", "fsync=off", "-c",
                "max_connections=200");
        Await.until("PostgreSQL to start",
                () -> !server.isAlive() || (Files.exists(status) && Files.readString(status).contains("ready")));
        return server.isAlive();
    }

    /** As a power cut does, but for the disk. Returns when all its processes are gone. */
    public void kill() {
        List<ProcessHandle> all = server.toHandle().descendants().toList();
        server.destroyForcibly();
        all.forEach(ProcessHandle::destroyForcibly);
        await(server);
        all.forEach(process -> process.onExit().join());
    }

    public void execute(String database, String sql) throws SQLException {
        try (Connection connection = connect(database); Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    public Connection connect(String database) throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + port + "/" + database, "postgres", null);
    }

    /** Returns the number in the first row and column of the result. */
    public long count(String database, String query) {
        try (Connection connection = connect(database);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            rows.next();
            return rows.getLong(1);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** An empty database. */
    public PostgresAddress database() {
        String name = "test" + DATABASES.incrementAndGet();
        try {
            execute("postgres", "CREATE DATABASE " + name);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
        return PostgresAddress.parse("postgresql://postgres@127.0.0.1:" + port + "/" + name);
    }

    /** Returns a database with no store or an empty one, until {@code user} calls {@link #release}. Reusing it is much cheaper than creating it. */
    synchronized PostgresAddress emptyDatabase(Object user) {
        PostgresAddress address = unused.isEmpty() ? database() : unused.pop();
        borrowed.put(user, address);
        return address;
    }

    /** Opens a store in a reused database. A later call takes the database back if the store has been closed by then. */
    public synchronized PostgresKv openStore(Function<PostgresAddress, PostgresKv> open) {
        List.copyOf(borrowed.keySet()).stream().filter(user -> user instanceof PostgresKv store && isClosed(store))
                .forEach(this::release);
        PostgresAddress address = unused.isEmpty() ? database() : unused.pop();
        PostgresKv store = open.apply(address);
        borrowed.put(store, address);
        return store;
    }

    private static boolean isClosed(PostgresKv store) {
        try {
            store.requireOpen();
            return false;
        } catch (NokvException e) {
            return e.code() == FailureCode.CLOSED;
        }
    }

    /** Takes back the database of {@code user}, who has closed its connections. Idempotent. */
    synchronized void release(Object user) {
        PostgresAddress address = borrowed.remove(user);
        if (address != null) {
            try {
                execute(address.database(), EMPTY_STORE);
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
            unused.push(address);
        }
    }

    /** Kills the server and deletes its files. Idempotent. */
    @Override
    public synchronized void close() {
        if (!Files.exists(directory)) {
            return;
        }
        if (server != null) {
            kill();
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
