package io.nokv.server.config;

import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.grpc.GrpcServerOptions;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.EngineOptions;
import io.nokv.sql.avatica.MetaOptions;
import io.nokv.sql.http.EndpointOptions;
import java.util.List;

/**
 * Everything that can be configured. A field that is absent from the file has the default of the layer it configures;
 * {@link #bounds()} says what a number may be. The manual is generated from the descriptions of the fields, here and in each section.
 *
 * @param data The data directory.
 * @param store the database of somebody else that has the namespace, when there is one
 * @param mount The mount that clients use by default. A new database is created with it.
 * @param memoryBytes The memory limit of the process. With 0, the heap can use a quarter of the machine's memory.
 * @param retentionMillis How long old versions stay readable, and occupy disk space.
 * @param trashMillis How long removed trees stay in the trash.
 * @param engine sizes of the store
 * @param listen The address of the client and HTTP ports.
 * @param jdbc the SQL server
 * @param postgres the same for clients of PostgreSQL
 * @param grpc the namespace server
 * @param http the operator's door
 * @param cluster the other nodes, when there are any
 * @param tls certificate and key, for encrypted connections
 * @param adminPasswordFile A file with a password. If the database has no users yet, the server creates the superuser {@code admin} with
 *     it.
 * @param insecure Whether other machines may connect without TLS or users.
 * @param log what the log of a server has
 * @param users what each user may use of the server
 * @param backup the schedule of backups
 * @param tokens the issuers whose JSON Web Tokens log in
 * @param avatica the listener of the Avatica add-on
 * @param newMounts the storage settings of the mounts of a new database
 */
public record NokvConfig(String data, StoreSection store, String mount, Long memoryBytes, Long retentionMillis,
        Long trashMillis,
        EngineSection engine,
        String listen, JdbcSection jdbc, PostgresSection postgres, GrpcSection grpc, HttpSection http,
        ClusterSection cluster, TlsSection tls,
        String adminPasswordFile, Boolean insecure, LogSection log, UsersSection users, BackupSection backup,
        TokensSection tokens, AvaticaSection avatica, NewMountsSection newMounts) {
    static final Bounds MEMORY_BYTES = new Bounds("memoryBytes", 0, 512L << 20, 1L << 40);
    static final Bounds RETENTION_MILLIS = new Bounds("retentionMillis", KvOptions.defaults().retentionMillis(), 60_000,
            365 * 86_400_000L);

    static final Bounds TRASH_MILLIS = new Bounds("trashMillis", ExecutorOptions.DEFAULT.trashMillis(), 0,
            365 * 86_400_000L);

    public NokvConfig {
        data = LocalPath.field("data", text("data", data, "nokv-data"));
        store = store == null ? new StoreSection(null, null) : store;
        mount = text("mount", mount, "default");
        memoryBytes = MEMORY_BYTES.of(memoryBytes);
        retentionMillis = RETENTION_MILLIS.of(retentionMillis);
        trashMillis = TRASH_MILLIS.of(trashMillis);
        engine = engine == null ? new EngineSection(null, null, null) : engine;
        listen = text("listen", listen, GrpcServerOptions.defaults().host());
        jdbc = jdbc == null ? new JdbcSection(null, null, null, null, null, null) : jdbc;
        postgres = postgres == null ? new PostgresSection(null, null) : postgres;
        grpc = grpc == null ? new GrpcSection(null, null, null, null) : grpc;
        http = http == null ? new HttpSection(null, null) : http;
        cluster = cluster == null ? new ClusterSection(null, null) : cluster;
        tls = tls == null ? new TlsSection(null, null, null, null) : tls;
        adminPasswordFile = adminPasswordFile == null ? "" : LocalPath.field("adminPasswordFile", adminPasswordFile);
        insecure = insecure != null && insecure;
        log = log == null ? new LogSection(null, null, null, null) : log;
        users = users == null ? UsersSection.none() : users;
        backup = backup == null ? BackupSection.none() : backup;
        tokens = tokens == null ? new TokensSection(null) : tokens;
        avatica = avatica == null ? new AvaticaSection(null, null, null) : avatica;
        newMounts = newMounts == null ? new NewMountsSection(null, null, null, null) : newMounts;
        if (store.isElsewhere() && !cluster.isAlone()) {
            throw ConfigException.ofField("store.url",
                    "cannot be used in a cluster; "
                            + "to run several servers on one PostgreSQL database, remove the \"cluster\" section and "
                            + "set \"store.active\"");
        }
        if (store.active() && store.peerAddress(listen).getHostString().matches("0\\.0\\.0\\.0|\\[?::0?\\]?")) {
            throw ConfigException.ofField("store.peerAddress",
                    "must be a HOST:PORT that the other active servers can reach; "
                            + "they cannot connect to " + store.peerAddress(listen).getHostString());
        }
        if (store.active() && tls.isOn() && tls.authority().isEmpty()) {
            throw ConfigException.ofField("tls.authority",
                    "is missing; active servers need it to verify each other's certificates");
        }
        if (tls.isOn() && tls.authority().isEmpty() && !cluster.isAlone()) {
            throw ConfigException.ofField("tls.authority",
                    "is missing; "
                            + "cluster nodes need it to verify each other's certificates");
        }
    }

    /** Creates a configuration without settings for new mounts. */
    public NokvConfig(String data, StoreSection store, String mount, Long memoryBytes, Long retentionMillis,
            Long trashMillis, EngineSection engine, String listen, JdbcSection jdbc, PostgresSection postgres,
            GrpcSection grpc, HttpSection http, ClusterSection cluster, TlsSection tls, String adminPasswordFile,
            Boolean insecure, LogSection log, UsersSection users, BackupSection backup, TokensSection tokens,
            AvaticaSection avatica) {
        this(data, store, mount, memoryBytes, retentionMillis, trashMillis, engine, listen, jdbc, postgres, grpc, http,
                cluster, tls, adminPasswordFile, insecure, log, users, backup, tokens, avatica, null);
    }

    /** Creates a configuration without scheduled backups, token issuers or the Avatica listener. */
    public NokvConfig(String data, StoreSection store, String mount, Long memoryBytes, Long retentionMillis,
            Long trashMillis, EngineSection engine, String listen, JdbcSection jdbc, PostgresSection postgres,
            GrpcSection grpc, HttpSection http, ClusterSection cluster, TlsSection tls, String adminPasswordFile,
            Boolean insecure, LogSection log, UsersSection users) {
        this(data, store, mount, memoryBytes, retentionMillis, trashMillis, engine, listen, jdbc, postgres, grpc, http,
                cluster, tls, adminPasswordFile, insecure, log, users, null, null, null);
    }

    public static NokvConfig defaults() {
        return new NokvConfig(null, null, null, null, null, null, null, null, null, null, null, null, null, null, null,
                null, null, null);
    }

    /** The same with what the command line says; null leaves a value alone. ConfigException. */
    public NokvConfig withPorts(String listenAt, Integer jdbcPort, Integer grpcPort, Integer httpPort) {
        return new NokvConfig(data, store, mount, memoryBytes, retentionMillis, trashMillis, engine,
                listenAt == null ? listen : listenAt,
                jdbcPort == null ? jdbc : jdbc.withPort(jdbcPort),
                postgres, grpcPort == null ? grpc : grpc.withPort(grpcPort),
                httpPort == null ? http : new HttpSection(httpPort, http.mountNames(), http.dataPages()), cluster, tls,
                adminPasswordFile,
                insecure, log, users, backup, tokens, avatica, newMounts);
    }

    /** The same with another port for clients of PostgreSQL. ConfigException. */
    public NokvConfig withPostgresPort(int port) {
        return new NokvConfig(data, store, mount, memoryBytes, retentionMillis, trashMillis, engine, listen, jdbc,
                new PostgresSection(port, postgres.replicaPort()),
                grpc, http,
                cluster, tls,
                adminPasswordFile,
                insecure, log, users, backup, tokens, avatica, newMounts);
    }

    /** The same as a node of a cluster. */
    public NokvConfig withCluster(ClusterSection as) {
        return new NokvConfig(data, store, mount, memoryBytes, retentionMillis, trashMillis, engine, listen, jdbc,
                postgres,
                grpc, http, as,
                tls,
                adminPasswordFile, insecure, log, users, backup, tokens, avatica, newMounts);
    }

    /** The same with other certificates. */
    public NokvConfig withTls(TlsSection other) {
        return new NokvConfig(data, store, mount, memoryBytes, retentionMillis, trashMillis, engine, listen, jdbc,
                postgres,
                grpc, http,
                cluster,
                other, adminPasswordFile,
                insecure, log, users, backup, tokens, avatica, newMounts);
    }

    /** The same with a password for the first user. */
    public NokvConfig withAdminPasswordFile(String file) {
        return new NokvConfig(data, store, mount, memoryBytes, retentionMillis, trashMillis, engine, listen, jdbc,
                postgres,
                grpc, http,
                cluster, tls,
                file, insecure, log, users, backup, tokens, avatica, newMounts);
    }

    /** The same with other quotas of users. */
    public NokvConfig withUsers(UsersSection quotas) {
        return new NokvConfig(data, store, mount, memoryBytes, retentionMillis, trashMillis, engine, listen, jdbc,
                postgres, grpc, http, cluster, tls, adminPasswordFile, insecure, log, quotas, backup, tokens, avatica,
                newMounts);
    }

    /** Returns a copy with other token issuers. */
    public NokvConfig withTokens(TokensSection other) {
        return new NokvConfig(data, store, mount, memoryBytes, retentionMillis, trashMillis, engine, listen, jdbc,
                postgres, grpc, http, cluster, tls, adminPasswordFile, insecure, log, users, backup, other, avatica,
                newMounts);
    }

    /** Returns a copy with another Avatica listener, or with none for null. */
    public NokvConfig withAvatica(AvaticaSection other) {
        return new NokvConfig(data, store, mount, memoryBytes, retentionMillis, trashMillis, engine, listen, jdbc,
                postgres, grpc, http, cluster, tls, adminPasswordFile, insecure, log, users, backup, tokens, other,
                newMounts);
    }

    /** Returns a copy with other settings for the mounts of a new database. */
    public NokvConfig withNewMounts(NewMountsSection other) {
        return new NokvConfig(data, store, mount, memoryBytes, retentionMillis, trashMillis, engine, listen, jdbc,
                postgres, grpc, http, cluster, tls, adminPasswordFile, insecure, log, users, backup, tokens, avatica,
                other);
    }

    /** The same, open to others or not. */
    public NokvConfig withInsecure(boolean allowed) {
        return new NokvConfig(data, store, mount, memoryBytes, retentionMillis, trashMillis, engine, listen, jdbc,
                postgres,
                grpc, http,
                cluster, tls,
                adminPasswordFile, allowed, log, users, backup, tokens, avatica, newMounts);
    }

    /**
     * @param memtableBytes The size at which a memtable is flushed.
     * @param blockCacheBytes The block cache size, at most half the heap.
     * @param rowCacheBytes The size of the row cache for point reads. 0 disables it.
     * @param columnFileBytes The disk space of the column cache. With 0, it uses only memory, and the server deletes its files on startup.
     */
    public record EngineSection(Long memtableBytes, Long blockCacheBytes, Long rowCacheBytes, Long columnFileBytes) {
        private static final EngineOptions LAYER = EngineOptions.defaults();
        static final Bounds MEMTABLE_BYTES = new Bounds("engine.memtableBytes", LAYER.memtableBytes(), 1L << 20,
                1L << 30);
        static final Bounds BLOCK_CACHE_BYTES = new Bounds("engine.blockCacheBytes", LAYER.blockCacheBytes(), 1L << 20,
                64L << 30);
        static final Bounds ROW_CACHE_BYTES = new Bounds("engine.rowCacheBytes", LAYER.rowCacheBytes(), 0, 64L << 30);
        static final Bounds COLUMN_FILE_BYTES = new Bounds("engine.columnFileBytes", 8L << 30, 0, 1L << 40);

        public EngineSection(Long memtableBytes, Long blockCacheBytes, Long rowCacheBytes) {
            this(memtableBytes, blockCacheBytes, rowCacheBytes, null);
        }

        public EngineSection {
            memtableBytes = MEMTABLE_BYTES.of(memtableBytes);
            blockCacheBytes = BLOCK_CACHE_BYTES.of(blockCacheBytes);
            rowCacheBytes = ROW_CACHE_BYTES.of(rowCacheBytes);
            columnFileBytes = COLUMN_FILE_BYTES.of(columnFileBytes);
        }
    }

    /**
     * @param port The JDBC port.
     * @param maxRequestBytes The size of a request.
     * @param maxConnections JDBC and PostgreSQL connections together. The JDBC port accepts at most 2,048. Replica ports count separately.
     * @param statementTimeoutMillis The default time limit of a statement. 0 means none.
     * @param idleTimeoutMillis The idle time after which a JDBC connection is closed.
     * @param replicaPort The replica port of a cluster node for JDBC.
     * @param dialect With {@code postgresql}, the migration of a database without PostgreSQL mode gives this dialect to the definitions that have recorded none.
     * @param tempFileBytes The total disk space for temporary tables, spilled rows and {@code COPY} input.
     */
    public record JdbcSection(Integer port, Integer maxRequestBytes, Integer maxConnections,
            Integer statementTimeoutMillis, Integer idleTimeoutMillis, Integer replicaPort, String dialect,
            Long tempFileBytes) {
        private static final EndpointOptions LAYER = EndpointOptions.defaults();
        static final Bounds PORT = Bounds.port("jdbc.port", LAYER.address().getPort());
        static final Bounds MAX_REQUEST_BYTES = new Bounds("jdbc.maxRequestBytes", LAYER.maxRequestBytes(), 64 << 10,
                EndpointOptions.MOST_REQUEST_BYTES);
        static final Bounds MAX_CONNECTIONS = new Bounds("jdbc.maxConnections",
                MetaOptions.defaults().maxConnections(), 1, MetaOptions.MOST_CONNECTIONS);
        static final Bounds STATEMENT_TIMEOUT_MILLIS = new Bounds("jdbc.statementTimeoutMillis",
                MetaOptions.defaults().statementTimeoutMillis(), 0, 1_000_000_000);
        static final Bounds IDLE_TIMEOUT_MILLIS = new Bounds("jdbc.idleTimeoutMillis",
                MetaOptions.defaults().idleNanos() / 1_000_000, 10_000, 7 * 86_400_000);
        static final Bounds REPLICA_PORT = Bounds.port("jdbc.replicaPort", 0);
        static final Bounds TEMP_FILE_BYTES = new Bounds("jdbc.tempFileBytes", 16L << 30, 0, 64L << 40);

        public JdbcSection {
            port = PORT.of(port);
            maxRequestBytes = MAX_REQUEST_BYTES.of(maxRequestBytes);
            maxConnections = MAX_CONNECTIONS.of(maxConnections);
            statementTimeoutMillis = STATEMENT_TIMEOUT_MILLIS.of(statementTimeoutMillis);
            idleTimeoutMillis = IDLE_TIMEOUT_MILLIS.of(idleTimeoutMillis);
            replicaPort = REPLICA_PORT.of(replicaPort);
            tempFileBytes = TEMP_FILE_BYTES.of(tempFileBytes);
            if (dialect != null && !dialect.equals("postgresql")) {
                throw ConfigException.ofField("jdbc.dialect", FixedFields.dialectRejection(dialect));
            }
        }

        public JdbcSection(Integer port, Integer maxRequestBytes, Integer maxConnections,
                Integer statementTimeoutMillis, Integer idleTimeoutMillis, Integer replicaPort) {
            this(port, maxRequestBytes, maxConnections, statementTimeoutMillis, idleTimeoutMillis, replicaPort, null,
                    null);
        }

        JdbcSection withPort(int other) {
            return new JdbcSection(other, maxRequestBytes, maxConnections, statementTimeoutMillis, idleTimeoutMillis,
                    replicaPort, dialect, tempFileBytes);
        }
    }

    /**
     * @param port The gRPC port.
     * @param maxMessageBytes The size of a request.
     * @param maxCallsPerConnection Concurrent calls on one connection.
     * @param replicaPort The replica port of a cluster node for gRPC.
     * @param maxResponseBytes The default response limit.
     * @param directoryLeases Whether FUSE mounts may lease directories. Give all nodes of a cluster the same value.
     */
    public record GrpcSection(Integer port, Integer maxMessageBytes, Integer maxCallsPerConnection,
            Integer replicaPort, Integer maxResponseBytes, Boolean directoryLeases) {
        private static final GrpcServerOptions LAYER = GrpcServerOptions.defaults();
        static final Bounds PORT = Bounds.port("grpc.port", LAYER.port());
        static final Bounds MAX_MESSAGE_BYTES = new Bounds("grpc.maxMessageBytes", LAYER.maxRequestBytes(), 64 << 10,
                GrpcServerOptions.MOST_REQUEST_BYTES);
        static final Bounds MAX_CALLS_PER_CONNECTION = new Bounds("grpc.maxCallsPerConnection",
                LAYER.maxCallsPerConnection(), 1, GrpcServerOptions.MOST_CALLS_PER_CONNECTION);
        static final Bounds REPLICA_PORT = Bounds.port("grpc.replicaPort", 0);
        static final Bounds MAX_RESPONSE_BYTES = new Bounds("grpc.maxResponseBytes", LAYER.maxResponseBytes(),
                LAYER.maxResponseBytes(), GrpcServerOptions.MAX_RESPONSE_BYTES);

        public GrpcSection {
            port = PORT.of(port);
            maxMessageBytes = MAX_MESSAGE_BYTES.of(maxMessageBytes);
            maxCallsPerConnection = MAX_CALLS_PER_CONNECTION.of(maxCallsPerConnection);
            replicaPort = REPLICA_PORT.of(replicaPort);
            maxResponseBytes = MAX_RESPONSE_BYTES.of(maxResponseBytes);
            directoryLeases = directoryLeases == null || directoryLeases;
        }

        /** Creates a section with directory leases. */
        public GrpcSection(Integer port, Integer maxMessageBytes, Integer maxCallsPerConnection, Integer replicaPort,
                Integer maxResponseBytes) {
            this(port, maxMessageBytes, maxCallsPerConnection, replicaPort, maxResponseBytes, null);
        }

        /** Creates a section with the default of {@code maxResponseBytes}. */
        public GrpcSection(Integer port, Integer maxMessageBytes, Integer maxCallsPerConnection, Integer replicaPort) {
            this(port, maxMessageBytes, maxCallsPerConnection, replicaPort, null);
        }

        GrpcSection withPort(int other) {
            return new GrpcSection(other, maxMessageBytes, maxCallsPerConnection, replicaPort, maxResponseBytes,
                    directoryLeases);
        }
    }

    /**
     * @param port The port for the console, health checks and metrics.
     * @param mountNames Whether metrics show mount names.
     * @param dataPages Who can use the console's data pages: {@code local}, {@code all} or {@code off}.
     */
    public record HttpSection(Integer port, Boolean mountNames, String dataPages) {
        static final Bounds PORT = Bounds.port("http.port", 9101);

        public HttpSection {
            port = PORT.of(port);
            mountNames = mountNames != null && mountNames;
            dataPages = dataPages == null ? "local" : dataPages;
            if (!List.of("off", "local", "all").contains(dataPages)) {
                throw ConfigException.ofField("http.dataPages",
                        "is \"" + dataPages + "\" and must be off, local or all");
            }
        }

        public HttpSection(Integer port, Boolean mountNames) {
            this(port, mountNames, null);
        }
    }

    /** What every numeric field may be. */
    public static List<Bounds> bounds() {
        return List.of(MEMORY_BYTES, RETENTION_MILLIS, TRASH_MILLIS, EngineSection.MEMTABLE_BYTES,
                EngineSection.BLOCK_CACHE_BYTES,
                EngineSection.ROW_CACHE_BYTES, EngineSection.COLUMN_FILE_BYTES, JdbcSection.PORT,
                JdbcSection.MAX_REQUEST_BYTES, JdbcSection.MAX_CONNECTIONS,
                JdbcSection.STATEMENT_TIMEOUT_MILLIS, JdbcSection.IDLE_TIMEOUT_MILLIS, JdbcSection.REPLICA_PORT,
                JdbcSection.TEMP_FILE_BYTES,
                PostgresSection.PORT, PostgresSection.REPLICA_PORT,
                GrpcSection.PORT,
                GrpcSection.MAX_MESSAGE_BYTES, GrpcSection.MAX_CALLS_PER_CONNECTION, GrpcSection.REPLICA_PORT,
                GrpcSection.MAX_RESPONSE_BYTES,
                HttpSection.PORT, LogSection.SLOW_MILLIS, ClusterSection.REPLACE_AFTER_MILLIS,
                UsersSection.MAX_CONNECTIONS, UsersSection.MAX_REQUESTS_PER_SECOND, UsersSection.MAX_WATCHES,
                UsersSection.MAX_STATEMENT_MILLIS, BackupSection.INTERVAL_MILLIS, BackupSection.KEEP,
                BackupSection.HOLD_MILLIS, BackupSection.RATE_BYTES, BackupSection.HOURLY,
                BackupSection.DAILY, BackupSection.MONTHLY, BackupSection.VERIFY_INTERVAL_MILLIS, AvaticaSection.PORT,
                NewMountsSection.INLINE_BYTES);
    }

    private static String text(String field, String value, String whenAbsent) {
        if (value != null && value.isBlank()) {
            throw ConfigException.ofField(field, "is empty");
        }
        return value == null ? whenAbsent : value;
    }
}
