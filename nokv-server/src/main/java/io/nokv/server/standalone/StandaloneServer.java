package io.nokv.server.standalone;

import io.nokv.base.error.NokvException;
import io.nokv.kv.postgres.ActiveServer;
import io.nokv.lsm.EngineStats;
import io.nokv.server.access.FirstUser;
import io.nokv.server.config.Exposure;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.console.Console;
import io.nokv.server.console.ConsoleClients;
import io.nokv.server.console.ConsoleHost;
import io.nokv.server.console.NodesPage;
import io.nokv.server.database.Closer;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.PostgresStore;
import io.nokv.server.doctor.Doctor;
import io.nokv.server.doctor.Finding;
import io.nokv.server.http.StatsGroup;
import io.nokv.server.log.EngineLog;
import io.nokv.server.metrics.ProcessMetrics;
import io.nokv.server.metrics.StoreMetrics;
import io.nokv.server.peer.PeerOptions;
import io.nokv.server.supervisor.ClientServers;
import io.nokv.server.supervisor.OperatorPort;
import io.nokv.server.tls.ServerTls;
import io.nokv.sql.api.SqlFailure;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The three servers and their database. Thread-safe. */
public final class StandaloneServer implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(StandaloneServer.class.getName());

    /** How long requests in progress get when the server closes. */
    private static final Duration DRAIN = Duration.ofSeconds(5);

    private final ExecutorService log = Executors.newSingleThreadExecutor(Thread.ofVirtual().name("log").factory());
    private volatile String notReady = "starting";
    private boolean closed;
    private volatile Database database;
    private OperatorPort http;
    private ClientServers clients;
    private Console console;
    private String host;
    /** Null without TLS. */
    private ServerTls tls;

    private StandaloneServer() {}

    /**
     * Opens the database in {@code directory}, making it when it does not exist, and listens. LOCKED when another process
     * has it open, IO_ERROR naming the address when a port is taken; then nothing is left open.
     */
    public static StandaloneServer start(Path directory, NokvConfig config) {
        return start(directory, config, reason -> {});
    }

    /**
     * The same, also of a database that somebody else keeps.
     *
     * @param whenLost receives the reason when that store stops serving; the caller must then close this server
     */
    public static StandaloneServer start(Path directory, NokvConfig config, Consumer<String> whenLost) {
        return start(directory, config, whenLost, null);
    }

    /** @param http a port that stays open if the start fails, or null to open one */
    static StandaloneServer start(Path directory, NokvConfig config, Consumer<String> whenLost, OperatorPort http) {
        StandaloneServer server = new StandaloneServer();
        server.http = http;
        try {
            server.open(directory, config, whenLost);
            return server;
        } catch (RuntimeException | Error e) {
            server.close(DRAIN, http == null);
            throw e;
        }
    }

    private void open(Path directory, NokvConfig config, Consumer<String> whenLost) {
        Exposure.check(config);
        host = config.listen();
        tls = config.tls().isOn() ? ServerTls.open(config.tls(), this::peerHosts) : null;
        database = openDatabase(directory, config, whenLost);
        FirstUser.make(database.namespace().users(), config.adminPasswordFile());
        if (Exposure.needsUsers(config) && database.namespace().users().isEmpty()) {
            throw NokvException.invalid(host
                    + " accepts connections from other machines, but the database has no users; "
                    + "create an administrator with nokv user create NAME --superuser, set \"adminPasswordFile\" in "
                    + "nokv.json, or allow full access without a login with --insecure");
        }
        clients = ClientServers.start(database, config, tls, this::reasonNotReady);

        Supplier<String> metrics = () -> {
            // Reading the usage of mounts would wait for a store that is unavailable.
            String ofClients = clients.metrics(database.hasFiles() || (reasonNotReady() == null && database.leads()));
            return ProcessMetrics.text(reasonNotReady() == null)
                    + (config.store().active()
                            ? ProcessMetrics.activeText(database.activeServers().size(), database.leads())
                            : "")
                    + (database.hasFiles() ? StoreMetrics.text(database.storeStats(), directory) : "") + ofClients;
        };
        console = Console.of(new ShownServer(this, config, directory, metrics));
        if (http == null) {
            http = new OperatorPort(config, tls);
        }
        http.show(new OperatorPort.Content(this::statsGroups, metrics, this::reasonNotReady, clients::mayAdminister,
                console));
        http.listen();
        notReady = null;
        // It takes as long as all the rest, and gRPC and HTTP do not need it.
        Thread.ofPlatform().daemon().name("nokv-sql-warm-up").start(this::warmUp);
    }

    private Database openDatabase(Path directory, NokvConfig config, Consumer<String> whenLost) {
        DatabaseOptions options = DatabaseOptions.of(config).withListener(new EngineLog(log));
        if (!config.store().isElsewhere()) {
            return Database.openForServer(directory, options);
        }
        PostgresStore store = PostgresStore.of(config.store());
        return config.store().active()
                ? Database.inSharedPostgres(store, directory, options, PeerOptions.of(config, tls), whenLost)
                : Database.inPostgres(store, directory, options, whenLost);
    }

    /** Returns the hosts whose certificates count as those of active servers. */
    private Collection<String> peerHosts() {
        return database == null ? List.of() : database.activeServers().stream().map(ActiveServer::host).toList();
    }

    /** The one source of {@code /readyz}, {@code nokv_ready}, gRPC health and the console. Returns null when ready. Does not block. */
    private String reasonNotReady() {
        String reason = notReady;
        return reason != null ? reason : database.reasonNotReady();
    }

    /** On a machine that is busy with other things planning may hit its deadline; then the first user pays, no more. */
    private void warmUp() {
        try {
            database.sql().warmUp();
        } catch (SqlFailure e) {
            if (notReady == null) {
                LOG.log(Level.WARNING, "SQL warm-up failed, the first query will be slower: " + e.getMessage());
            }
        }
    }

    /** What the console shows. */
    private record ShownServer(StandaloneServer server, NokvConfig config, Path directory, Supplier<String> metrics)
            implements
                ConsoleHost {
        @Override
        public String reasonNotReady() {
            return server.reasonNotReady();
        }

        @Override
        public List<ConsoleClients> clients() {
            return List.of(server.clients.console());
        }

        @Override
        public EngineStats store() {
            return server.database.storeStats();
        }

        @Override
        public NodesPage nodes() {
            return null;
        }

        @Override
        public List<Finding> findings() {
            return Doctor.examineSelf(config, directory, server.statsGroups(), metrics.get());
        }
    }

    private List<StatsGroup> statsGroups() {
        List<StatsGroup> groups = new ArrayList<>(database.statsGroups());
        groups.addAll(clients.statsGroups());
        return groups;
    }

    /** "host:port" of the SQL server. */
    public String jdbcAddress() {
        return clients.jdbcAddress();
    }

    /** "host:port" of the SQL server for clients of PostgreSQL. */
    public String postgresAddress() {
        return clients.postgresAddress();
    }

    /** "host:port" of the namespace server. */
    public String grpcAddress() {
        return clients.grpcAddress();
    }

    /** "host:port" of health and metrics. */
    public String httpAddress() {
        return http.address();
    }

    public Database database() {
        return database;
    }

    /**
     * Lets requests in progress end, for a few seconds, then closes everything; {@code /readyz} says so meanwhile.
     * Idempotent; a second caller waits for the first.
     */
    @Override
    public void close() {
        close(DRAIN, true);
    }

    /** Closes a server whose store has stopped. Requests only get the time to send their errors. */
    void closeExceptHttp() {
        close(Duration.ofSeconds(1), false);
    }

    private synchronized void close(Duration drain, boolean withHttp) {
        if (closed) {
            return;
        }
        closed = true;
        notReady = "closing";
        try (Closer steps = new Closer()) {
            steps.register(log::close);
            steps.register(this::closeTls);
            steps.register(this::closeDatabase);
            steps.register(() -> closeHttp(withHttp));
            steps.register(() -> closeClients(drain));
        }
    }

    private void closeClients(Duration drain) {
        if (clients != null) {
            clients.stop(drain);
        }
    }

    private void closeHttp(boolean withPort) {
        if (http != null && withPort) {
            http.close();
        }
        if (console != null) {
            console.close();
        }
    }

    private void closeTls() {
        if (tls != null) {
            tls.close();
        }
    }

    private void closeDatabase() {
        if (database != null) {
            database.close();
        }
    }
}
