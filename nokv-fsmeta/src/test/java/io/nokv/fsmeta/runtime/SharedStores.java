package io.nokv.fsmeta.runtime;

import io.nokv.base.port.Clock;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.kv.KvOptions;
import io.nokv.kv.gc.DurableHolds;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.kv.postgres.SharedOptions;
import io.nokv.kv.postgres.SharedPostgresKv;
import io.nokv.testing.Await;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The stores of several active servers on one database, each behind a {@link PostgresRelay}. The first one leads. */
public final class SharedStores implements AutoCloseable {
    /** No lease expires by itself, however busy the machine is. */
    private static final long LEASE_MILLIS = 600_000;
    /** Injected errors would each be logged. */
    private static final Logger STORE_LOG = Logger.getLogger(SharedPostgresKv.class.getPackageName());

    /** One server. {@code stopped} receives the reason when its store stops serving. */
    public record Server(SharedPostgresKv kv, SharedPostgresTxnRunner runner, PostgresRelay relay,
            CompletableFuture<String> stopped) {}

    final InstalledPostgres postgres;
    final PostgresAddress database;
    final ThreadScheduler scheduler = new ThreadScheduler(1);
    private final Clock versionClock;
    private final List<Server> servers = new CopyOnWriteArrayList<>();

    /** @param versionClock null for the clock of the database */
    public SharedStores(int count, Clock versionClock) {
        this(InstalledPostgres.shared(), count, versionClock);
    }

    SharedStores(InstalledPostgres postgres, int count, Clock versionClock) {
        this.postgres = postgres;
        this.database = postgres.emptyDatabase(this);
        STORE_LOG.setLevel(Level.OFF);
        this.versionClock = versionClock;
        for (int i = 0; i < count; i++) {
            join(LEASE_MILLIS);
        }
    }

    Server join() {
        return join(LEASE_MILLIS);
    }

    Server join(long leaseMillis) {
        PostgresRelay relay = new PostgresRelay(postgres.port());
        CompletableFuture<String> stopped = new CompletableFuture<>();
        try {
            SharedPostgresKv kv = SharedPostgresKv.open(relay.address(database), null,
                    new SharedOptions("server " + servers.size(), "127.0.0.1:1", leaseMillis, versionClock),
                    KvOptions.defaults(), ports(), stopped::complete);
            kv.protect(DurableHolds.NONE);
            servers.add(new Server(kv, new SharedPostgresTxnRunner(kv), relay, stopped));
            return servers.getLast();
        } catch (RuntimeException e) {
            relay.close();
            throw e;
        }
    }

    Ports ports() {
        return new Ports(new SystemClock(), new SystemEntropy(), scheduler, null);
    }

    public Server get(int number) {
        return servers.get(number);
    }

    /** Ends the lease of a server that cannot reach the database, and waits until the others have evicted it. */
    public void evict(Server server) {
        String row = " nokv.servers WHERE id = '" + server.kv.id() + "'";
        Await.until("the eviction", () -> {
            execute("UPDATE nokv.servers SET until = now() WHERE id = '" + server.kv.id() + "' AND until > now()");
            return count("SELECT count(*) FROM" + row) == 0;
        });
    }

    /** Runs garbage collection until every server has adopted the leader's safe point. */
    void collect() {
        for (int round = 0; round < 2; round++) {
            servers.reversed().forEach(server -> server.kv.collectGarbage());
        }
    }

    void execute(String sql) {
        try {
            postgres.execute(database.database(), sql);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    long count(String query) {
        return postgres.count(database.database(), query);
    }

    @Override
    public void close() {
        for (Server server : servers) {
            server.relay.heal();
            server.relay.disconnect();
            server.runner.close();
            server.relay.close();
        }
        scheduler.close();
        postgres.release(this);
        STORE_LOG.setLevel(null);
    }
}
