package io.nokv.server.supervisor;

import io.nokv.base.error.NokvException;
import io.nokv.lsm.EngineStats;
import io.nokv.server.backup.BackupSchedule;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.console.Console;
import io.nokv.server.console.ConsoleClients;
import io.nokv.server.console.ConsoleHost;
import io.nokv.server.console.NodesPage;
import io.nokv.server.database.ServedDatabase;
import io.nokv.server.database.ServerFile;
import io.nokv.server.doctor.Doctor;
import io.nokv.server.doctor.Finding;
import io.nokv.server.doctor.PipelineCheck;
import io.nokv.server.http.StatsGroup;
import io.nokv.server.metrics.ProcessMetrics;
import io.nokv.server.tls.ServerTls;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.Topology;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The client ports and the console of one open database. Thread-safe. */
final class DatabasePorts implements ConsoleHost {
    private final OpenDatabase database;
    private final Path directory;
    private final Supplier<String> httpAddress;
    private final @Nullable ServerTls tls;
    private final ClientServers clients;
    private final ReplicaPorts replica = new ReplicaPorts();
    private final @Nullable BackupSchedule backups;
    /** Overrides the readiness of the database while the ports open and close. */
    private volatile @Nullable String transition = "starting";

    /** @throws NokvException IO_ERROR, naming the address, if a port is in use; then none is left open */
    DatabasePorts(OpenDatabase database, Path directory, @Nullable ServerTls tls, Supplier<String> httpAddress) {
        this.httpAddress = httpAddress;
        this.database = database;
        this.directory = directory;
        this.tls = tls;
        this.clients = listen(database.served(), database.config());
        this.backups = database.config().backup().isOn() && database.hasOperatorPort()
                ? new BackupSchedule(database.config().backup(), database.served(), database::runsBackups)
                : null;
    }

    private ClientServers listen(ServedDatabase served, NokvConfig config) {
        DiscoveryService discovery = new DiscoveryService(ServerFile.idOf(directory), httpAddress,
                database::clusterAddress, new DatabaseFingerprint(served));
        ClientServers servers = ClientServers.start(served, config, tls, this::reasonNotReady,
                grpc -> grpc.addService(discovery).intercept(discovery));
        discovery.announce(ClientAddresses.of(servers));
        servers.rejectPostgresLogins(database::loginFailure);
        return servers;
    }

    /** Returns the content of the HTTP port. */
    OperatorPort.Content content(Console console) {
        return new OperatorPort.Content(this::statsGroups, () -> metrics(true), this::reasonNotReady,
                clients::mayAdminister,
                console);
    }

    /** Starts the database, whose readiness is the server's from now on. */
    void start() {
        transition = null;
        database.start();
        if (backups != null) {
            backups.start();
        }
        Supplier<OpenDatabase.ReadReplica> reads = database.readReplica();
        if (reads != null && clients.areListening()) {
            NokvConfig config = database.config();
            NokvConfig forReads = config.withPorts(null, config.jdbc().replicaPort(), config.grpc().replicaPort(), null)
                    .withPostgresPort(config.postgres().replicaPort()).withAvatica(null);
            replica.start(reads, served -> listen(served, forReads));
        }
    }

    ClientAddresses addresses() {
        return ClientAddresses.of(clients);
    }

    ClientAddresses replicaAddresses() {
        ClientServers servers = replica.servers();
        return servers == null ? ClientAddresses.NONE : ClientAddresses.of(servers);
    }

    void disconnectPostgresClients(SqlFailure reason) {
        listening().forEach(servers -> servers.disconnectPostgresClients(reason));
    }

    private List<ClientServers> listening() {
        ClientServers reads = replica.servers();
        return reads == null ? List.of(clients) : List.of(clients, reads);
    }

    /** Stops accepting requests, waits for those in flight until the database's drain time is over, and then disconnects all clients. */
    void drain() {
        transition = "closing";
        database.beginClosing();
        try (backups; replica) {
            clients.stop(database.drainTime());
        }
    }

    /** The one source of {@code /readyz}, {@code nokv_ready}, gRPC health and the console. Returns null when ready. Does not block. */
    @Override
    public @Nullable String reasonNotReady() {
        String reason = transition;
        return reason != null ? reason : database.reasonNotReady();
    }

    private String metrics(boolean withMounts) {
        boolean isReady = reasonNotReady() == null;
        return ProcessMetrics.text(isReady) + database.metrics()
                + clients.metrics(withMounts && database.reportsMounts(isReady))
                + (backups == null ? "" : backups.metrics());
    }

    private List<StatsGroup> statsGroups() {
        return Stream.concat(database.statsGroups().stream(), clients.statsGroups().stream()).toList();
    }

    @Override
    public NokvConfig config() {
        return database.config();
    }

    @Override
    public Path directory() {
        return directory;
    }

    @Override
    public List<ConsoleClients> clients() {
        return listening().stream().map(ClientServers::console).toList();
    }

    @Override
    public EngineStats store() {
        return database.storeStats();
    }

    @Override
    public List<Finding> findings() {
        return Stream.concat(Doctor.examineSelf(config(), directory, statsGroups(), metrics(false)).stream(),
                database.reportsMounts(reasonNotReady() == null)
                        ? PipelineCheck.withNames(database.served().namespace()).stream()
                        : Stream.empty())
                .toList();
    }

    @Override
    public @Nullable NodesPage nodes() {
        return database.nodesPage();
    }

    @Override
    public BackupSchedule.@Nullable Status backups() {
        return backups == null ? null : backups.status();
    }

    @Override
    public List<Topology.Region> regions() {
        return database.regions();
    }
}
