package io.nokv.server.supervisor;

import io.grpc.InsecureServerCredentials;
import io.grpc.ServerBuilder;
import io.nokv.base.error.Closer;
import io.nokv.base.login.FailedLogins;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Authenticator;
import io.nokv.fsmeta.api.Caller;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.grpc.FsmetaGrpcServer;
import io.nokv.fsmeta.grpc.GrpcServerOptions;
import io.nokv.fsmeta.grpc.LeaderHints;
import io.nokv.fsmeta.grpc.RpcStats;
import io.nokv.server.access.AccessKeyLogins;
import io.nokv.server.access.LocalLogins;
import io.nokv.server.access.LoggedLogins;
import io.nokv.server.access.Logins;
import io.nokv.server.access.UserQuotas;
import io.nokv.server.avatica.AvaticaAddOn;
import io.nokv.server.avatica.AvaticaListener;
import io.nokv.server.blobs.BlobServer;
import io.nokv.server.config.Exposure;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.console.ConsoleClients;
import io.nokv.server.console.Statements;
import io.nokv.server.database.ServedDatabase;
import io.nokv.server.http.OperatorEndpoint.Readiness;
import io.nokv.server.http.StatsGroup;
import io.nokv.server.log.SlowOperations;
import io.nokv.server.metrics.MountMetrics;
import io.nokv.server.metrics.StatementMetrics;
import io.nokv.server.tls.ServerTls;
import io.nokv.server.token.TokenLogins;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.avatica.BegunTransactions;
import io.nokv.sql.avatica.MetaOptions;
import io.nokv.sql.http.AvaticaEndpoint;
import io.nokv.sql.http.BlockingRequests;
import io.nokv.sql.http.EndpointOptions;
import io.nokv.sql.postgres.PostgresEndpoint;
import io.nokv.sql.postgres.PostgresOptions;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What clients of one database connect to: SQL over JDBC and PostgreSQL's protocol, namespace calls over gRPC. A node of a cluster that is a
 * dedicated store has none of these ports, and knows its users for operators alone. Thread-safe.
 */
public final class ClientServers {
    private final String host;
    private final ServedDatabase database;
    private final Readiness readiness;
    private final Consumer<ServerBuilder<?>> grpcExtension;
    private final boolean mountNames;
    private final StatementMetrics statements = new StatementMetrics();
    private Statements running;
    private SlowOperations slow;
    private AccessControl access;
    private Authenticator logins;
    private Authenticator httpLogins;
    private UserQuotas quotas;
    /** Null in a dedicated store, as the next four. */
    private ConsoleClients.DataAccess consoleData;
    private BlobServer blobs;
    private FsmetaGrpcServer grpc;
    private AvaticaEndpoint jdbc;
    private PostgresEndpoint postgres;
    /** Null unless it is configured. */
    private AvaticaListener avatica;

    private ClientServers(ServedDatabase database, NokvConfig config, Readiness readiness,
            Consumer<ServerBuilder<?>> grpcExtension) {
        this.grpcExtension = grpcExtension;
        this.readiness = readiness;
        this.host = config.listen();
        this.database = database;
        this.mountNames = config.http().mountNames();
    }

    /**
     * Listens as {@code config} says. IO_ERROR naming the address when a port is taken; then none is left open.
     *
     * @param tls null for plain text
     */
    public static ClientServers start(ServedDatabase database, NokvConfig config, ServerTls tls) {
        return start(database, config, tls, () -> null);
    }

    /**
     * Starts servers whose gRPC health service follows {@code readiness}.
     *
     * @param readiness the source of {@code /readyz}; it runs on event loops, so it must not block
     */
    public static ClientServers start(ServedDatabase database, NokvConfig config, ServerTls tls, Readiness readiness) {
        return start(database, config, tls, readiness, _ -> {});
    }

    static ClientServers start(ServedDatabase database, NokvConfig config, ServerTls tls, Readiness readiness,
            Consumer<ServerBuilder<?>> grpcExtension) {
        ClientServers servers = new ClientServers(database, config, readiness, grpcExtension);
        try {
            servers.open(config, tls);
            return servers;
        } catch (RuntimeException | Error e) {
            servers.stop(Duration.ZERO);
            throw e;
        }
    }

    private void open(NokvConfig config, ServerTls tls) {
        slow = SlowOperations.start(config.log().slowMillis(), database.namespace());
        access = new AccessControl(database.namespace(), !Exposure.needsUsers(config));
        logins = LocalLogins.around(new Logins(access, database.namespace().users()), access::isOpen, config);
        if (!config.tokens().issuers().isEmpty()) {
            logins = new TokenLogins(logins, database.namespace().users(), config.tokens(), database.ports().clock());
        }
        httpLogins = logged("HTTP", logins, true);
        quotas = new UserQuotas(config.users(), access::isAdministrator, database.ports().clock(),
                database.ports().scheduler()::pause);
        SqlEngine sql = database.sqlForClients(access);
        running = new Statements(sql, config.log().slowMillis());
        if (!config.cluster().isStore()) {
            listen(sql, config, tls);
        }
    }

    private Authenticator logged(String port, Authenticator authenticator, boolean logsCertificates) {
        return new LoggedLogins(authenticator, new FailedLogins(port, database.ports().clock()::monotonicNanos),
                logsCertificates);
    }

    private void listen(SqlEngine ofClients, NokvConfig config, ServerTls tls) {
        AvaticaAddOn.check(config);
        long heap = Runtime.getRuntime().maxMemory();
        GrpcServerOptions grpcOptions = GrpcServerOptions.defaults().toBuilder().host(host).port(config.grpc().port())
                .maxRequestBytes(config.grpc().maxMessageBytes()).maxResponseBytes(config.grpc().maxResponseBytes())
                .maxLargeRequestsBytes(Math.max(heap / 8, 2L * config.grpc().maxMessageBytes()))
                .maxAnswersBytes(heap / 8)
                .maxCallsPerConnection(config.grpc().maxCallsPerConnection()).build();
        blobs = new BlobServer(database.namespace(), access, database.ports().memory().requests());
        grpc = FsmetaGrpcServer.start(access::as, quotas::of,
                logged("gRPC", new AccessKeyLogins(logins, database.namespace().users()), true),
                grpcOptions,
                tls == null ? InsecureServerCredentials.create() : tls.grpc(), slow.calls(),
                () -> readiness.reasonNotReady() == null, database.ports().memory(), database.leaderHints(),
                grpcExtension, blobs::as);

        EndpointOptions defaults = EndpointOptions.defaults();
        EndpointOptions jdbcOptions = defaults.withAddress(new InetSocketAddress(host, config.jdbc().port()))
                .withLimits(config.jdbc().maxRequestBytes(), defaults.maxChannels(), defaults.maxInFlight())
                .withBodyBytes(Math.max(heap / 8, 2L * config.jdbc().maxRequestBytes()))
                .withTls(tls == null ? null : tls.jdbc());
        MetaOptions metaDefaults = MetaOptions.defaults().withDefaultMount(config.mount())
                .withIdleNanos(config.jdbc().idleTimeoutMillis() * 1_000_000L)
                .withStatementTimeoutMillis(config.jdbc().statementTimeoutMillis()).withKeptFrameBytes(heap / 16)
                .withBegunTransactions(BegunTransactions.in(database.ports().vfs()));
        LeaderHints hints = database.leaderHints();
        MetaOptions metaOptions = metaDefaults.withLimits(config.jdbc().maxConnections(),
                metaDefaults.maxStatementsPerConnection(), metaDefaults.maxCursorsPerConnection())
                .withRemoteTables(hints == null ? _ -> false : hints::hasRemoteTables);
        SqlEngine sql = new ObservedSqlEngine(ofClients, running, quotas, this::ended);
        consoleData = new ConsoleClients.DataAccess(sql, database.ports().scheduler(), database::store, blobs::as);
        jdbc = AvaticaEndpoint.start(sql, metaOptions, jdbcOptions, logged("JDBC", logins, true),
                database.ports().clock(),
                database.ports().scheduler());
        PostgresOptions postgresOptions = PostgresOptions.defaults().withDefaultMount(config.mount())
                .withLimits(config.jdbc().maxRequestBytes(), config.jdbc().statementTimeoutMillis())
                .withIdleSeconds(config.jdbc().idleTimeoutMillis() / 1_000)
                .withTls(jdbcOptions.tls());
        postgres = FreePort.orChosen(config.postgres().port(), PostgresOptions.DEFAULT_PORT,
                port -> PostgresEndpoint.start(sql, postgresOptions.withAddress(new InetSocketAddress(host, port)),
                        logged("PostgreSQL", logins, false), jdbc.limits(), database.ports().scheduler(),
                        database.ports().clock()));
        if (config.avatica().port() != null) {
            avatica = AvaticaListener.start(config, tls, new BlockingRequests(jdbc), database.namespace().users());
        }
    }

    private void ended(String sql, SqlEngine.SessionOptions session, long nanos, SqlFailure failure) {
        running.ended(sql, session, nanos, failure);
        statements.ended(failure == null ? "OK" : failure.reason(), nanos);
        slow.statement(sql, session.mount(), session.user(), nanos,
                failure == null ? null : failure.sqlState() + " " + failure.reason());
    }

    /** Makes logins over PostgreSQL's protocol fail with the error that {@code reason} returns, unless that is null. It must not block. */
    public void rejectPostgresLogins(Supplier<SqlFailure> reason) {
        if (postgres != null) {
            postgres.rejectLogins(reason);
        }
    }

    /** Ends the connections of all clients of PostgreSQL's protocol with {@code reason}. */
    public void disconnectPostgresClients(SqlFailure reason) {
        if (postgres != null) {
            postgres.disconnectAll(reason);
        }
    }

    /** Whether clients can connect. */
    public boolean areListening() {
        return grpc != null;
    }

    /** "host:port" of the SQL server; empty in a dedicated store. */
    public String jdbcAddress() {
        return jdbc == null ? "" : host + ":" + jdbc.address().getPort();
    }

    /** "host:port" of the SQL server for clients of PostgreSQL; empty in a dedicated store. */
    public String postgresAddress() {
        return postgres == null ? "" : host + ":" + postgres.address().getPort();
    }

    /** "host:port" of the namespace server; empty in a dedicated store. */
    public String grpcAddress() {
        return grpc == null ? "" : host + ":" + grpc.port();
    }

    /** Returns HOST:PORT of the Avatica listener, or an empty string if it is off. */
    public String avaticaAddress() {
        return avatica == null ? "" : avatica.address();
    }

    /** For the console. */
    public ConsoleClients console() {
        return new ConsoleClients(access, httpLogins, running, this::counts,
                database::hotDirectories, database::holds, consoleData);
    }

    private ConsoleClients.Counts counts() {
        if (!areListening()) {
            return new ConsoleClients.Counts(statements.durations(), statements.failed(),
                    RpcMetricsText.durations(List.of()), 0, 0);
        }
        List<RpcStats> rpcs = grpc.metrics().rpcs();
        return new ConsoleClients.Counts(statements.durations(), statements.failed(), RpcMetricsText.durations(rpcs),
                rpcs.stream().flatMap(rpc -> rpc.failures().values().stream()).mapToLong(Long::longValue).sum(),
                grpc.metrics().connections() + jdbc.connectionCount() + postgres.connectionCount());
    }

    /** Whether the caller is an administrator, or everybody may do everything. */
    public boolean mayAdminister(Caller caller) {
        try {
            return access.isAdministrator(httpLogins.user(caller));
        } catch (NamespaceException e) {
            return false;
        }
    }

    /** What they count. */
    public List<StatsGroup> statsGroups() {
        StatsGroup memory = new StatsGroup("nokv_memory", () -> MemoryGauges.of(database.ports().memory()));
        return !areListening()
                ? List.of(memory)
                : List.of(memory, new StatsGroup("nokv_grpc", () -> GrpcGauges.of(grpc.metrics())),
                        new StatsGroup("nokv_jdbc", () -> new SqlGauges(jdbc.connectionCount(), jdbc.inFlight())),
                        new StatsGroup("nokv_postgres",
                                () -> new SqlGauges(postgres.connectionCount(), postgres.inFlight())));
    }

    /**
     * What clients did, as Prometheus text.
     *
     * @param mounts whether to tell what mounts hold, too: one server of a database does
     */
    public String metrics(boolean mounts) {
        String ofClients = areListening()
                ? RpcMetricsText.of(grpc.metrics())
                        + statements.text(jdbc.connectionCount() + postgres.connectionCount())
                        + quotas.metrics()
                : "";
        return ofClients + (mounts ? ofMounts() : "");
    }

    private String ofMounts() {
        try {
            return MountMetrics.text(database.namespace(), mountNames);
        } catch (NamespaceException e) {
            // The rest is wanted most when the database cannot be read.
            return "";
        }
    }

    /** Lets requests in progress end for as long as {@code drain}, then cuts them off. */
    public void stop(Duration drain) {
        try (Closer steps = new Closer()) {
            if (slow != null) {
                steps.register(slow);
            }
            if (blobs != null) {
                steps.register(blobs);
            }
            if (grpc != null) {
                steps.register(() -> grpc.close(drain));
            }
            if (avatica != null) { // It closes after the JDBC endpoint, which drains its requests.
                steps.register(avatica);
            }
            if (jdbc != null) {
                steps.register(() -> jdbc.stop(drain.toNanos()));
            }
            if (postgres != null) {
                steps.register(() -> postgres.stop(drain.toNanos()));
            }
        }
    }

    /** Groups {@code nokv_jdbc} and {@code nokv_postgres}. */
    private record SqlGauges(int connections, int requestsInFlight) {}
}
