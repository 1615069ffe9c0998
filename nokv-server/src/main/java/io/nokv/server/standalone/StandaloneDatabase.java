package io.nokv.server.standalone;

import io.nokv.base.error.NokvException;
import io.nokv.kv.postgres.ActiveServer;
import io.nokv.lsm.EngineStats;
import io.nokv.server.access.FirstUser;
import io.nokv.server.config.Exposure;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.DirectoryLeaseSetting;
import io.nokv.server.database.LocalDatabases;
import io.nokv.server.database.PostgresDatabases;
import io.nokv.server.database.PostgresStore;
import io.nokv.server.http.StatsGroup;
import io.nokv.server.log.EngineLog;
import io.nokv.server.metrics.ProcessMetrics;
import io.nokv.server.metrics.StoreMetrics;
import io.nokv.server.peer.PeerOptions;
import io.nokv.server.supervisor.OpenDatabase;
import io.nokv.server.supervisor.ServerSupervisor;
import io.nokv.sql.api.SqlFailure;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** The database of a server without Raft: in its data directory, or in a PostgreSQL store. Thread-safe. */
public final class StandaloneDatabase implements OpenDatabase {
    private static final System.Logger LOG = System.getLogger(StandaloneDatabase.class.getName());
    private static final Duration DRAIN = Duration.ofSeconds(5);
    /** After the store has stopped, requests only need the time to send their errors. */
    private static final Duration DRAIN_WITHOUT_STORE = Duration.ofSeconds(1);

    private final NokvConfig config;
    private final Path directory;
    private final ExecutorService log = Executors.newSingleThreadExecutor(Thread.ofVirtual().name("log").factory());
    private final CompletableFuture<String> lost = new CompletableFuture<>();
    private final Database database;
    private volatile boolean closing;

    private StandaloneDatabase(ServerSupervisor server) {
        this.config = server.config();
        this.directory = server.directory();
        DatabaseOptions options = DatabaseOptions.of(config).withListener(new EngineLog(log));
        if (!config.store().isElsewhere()) {
            this.database = LocalDatabases.openForServer(directory, options);
            DirectoryLeaseSetting.apply(config, database.executor());
        } else if (config.store().active()) {
            this.database = PostgresDatabases.join(PostgresStore.of(config.store()), directory, options,
                    PeerOptions.of(config, server.tls()), lost::complete);
        } else {
            this.database = PostgresDatabases.open(PostgresStore.of(config.store()), directory, options,
                    lost::complete);
        }
    }

    /** Opens the database that the server's configuration names, and creates it if it does not exist. */
    public static StandaloneDatabase open(ServerSupervisor server) {
        StandaloneDatabase opened = new StandaloneDatabase(server);
        try {
            server.trustPeers(() -> opened.database.activeServers().stream().map(ActiveServer::host).toList());
            opened.requireUser();
            return opened;
        } catch (RuntimeException | Error e) {
            opened.close();
            throw e;
        }
    }

    private void requireUser() {
        FirstUser.make(database.namespace().users(), config);
        if (Exposure.needsUsers(config) && database.namespace().users().isEmpty()) {
            throw NokvException.invalid(config.listen()
                    + " accepts connections from other machines, but the database has no users; "
                    + "create an administrator with nokv user create NAME --superuser, set \"adminPasswordFile\" in "
                    + "nokv.json, or allow full access without a login with --insecure");
        }
    }

    /** Returns a future that completes with the reason when a PostgreSQL store stops serving. */
    CompletableFuture<String> lost() {
        return lost;
    }

    @Override
    public NokvConfig config() {
        return config;
    }

    @Override
    public Database served() {
        return database;
    }

    @Override
    public void start() {
        // It takes as long as all the rest, and gRPC and HTTP do not need it.
        Thread.ofPlatform().daemon().name("nokv-sql-warm-up").start(this::warmUp);
    }

    /** On a busy machine, planning may reach its deadline. That only slows down the first query. */
    private void warmUp() {
        try {
            database.sql().warmUp();
        } catch (SqlFailure e) {
            if (!closing) {
                LOG.log(Level.WARNING, "SQL warm-up failed, the first query will be slower: " + e.getMessage());
            }
        }
    }

    @Override
    public @Nullable String reasonNotReady() {
        return database.reasonNotReady();
    }

    @Override
    public String metrics() {
        return (config.store().active()
                ? ProcessMetrics.activeText(database.activeServers().size(), database.leads())
                : "") + (database.hasFiles() ? StoreMetrics.text(database.storeStats(), directory) : "");
    }

    @Override
    public boolean runsBackups() {
        return database.leads();
    }

    @Override
    public boolean reportsMounts(boolean isReady) {
        return database.hasFiles() || (isReady && database.leads());
    }

    @Override
    public List<StatsGroup> statsGroups() {
        return database.statsGroups();
    }

    @Override
    public EngineStats storeStats() {
        return database.storeStats();
    }

    @Override
    public Duration drainTime() {
        return lost.isDone() ? DRAIN_WITHOUT_STORE : DRAIN;
    }

    @Override
    public void beginClosing() {
        closing = true;
    }

    @Override
    public void close() {
        try (log) {
            database.close();
        }
    }
}
