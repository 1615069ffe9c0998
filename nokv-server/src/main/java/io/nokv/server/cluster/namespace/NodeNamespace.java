package io.nokv.server.cluster.namespace;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.cluster.member.Membership;
import io.nokv.control.node.GatewayLeases;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.NodeColumns;
import io.nokv.fsmeta.exec.column.ColumnCache;
import io.nokv.fsmeta.exec.lock.RowLocks;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.forward.ForwardingNamespace;
import io.nokv.fsmeta.forward.Leaders;
import io.nokv.fsmeta.runtime.ClusterTxnRunner;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.cluster.KvNode;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.lsm.Engine;
import io.nokv.server.access.FirstUser;
import io.nokv.server.backup.ConfiguredDestination;
import io.nokv.server.blobs.OpenStore;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.Exposure;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.BlobDirectories;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.DatabaseSetup;
import io.nokv.server.database.DirectoryLeaseSetting;
import io.nokv.server.database.MigrationFile;
import io.nokv.server.database.Relocation;
import io.nokv.server.database.SharedLayers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The namespace and the users as one node serves them: on the usual ports, and on those for reads. Thread-safe. */
public final class NodeNamespace implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(NodeNamespace.class.getName());
    private static final long RETRY_NANOS = 50_000_000L;

    private static final Call<byte[], byte[]> ROW_LOCKS = new Call<>(63, "row locks", Codec.BYTES, Codec.BYTES);

    private final KvNode kv;
    private final NokvConfig config;
    private final Membership membership;
    private final Nodes nodes;
    private final Ports ports;
    private final NodeExecutor executor;
    private final NodeExecutor readOnly;
    private final Leaders leaders;
    private final GatewayLeases gateways;
    /** The executor that migrates definitions during its opening. The migration takes row locks, which this node may have to serve. */
    private volatile @Nullable NamespaceExecutor migrating;

    public NodeNamespace(KvNode kv, NokvConfig config, Membership membership, Nodes nodes, Ports ports,
            GatewayLeases gateways) {
        this.gateways = gateways;
        this.kv = kv;
        this.config = config;
        this.membership = membership;
        this.nodes = nodes;
        this.ports = ports;
        this.executor = new NodeExecutor(ports, nodes::isIsolated);
        this.readOnly = new NodeExecutor(ports, nodes::isIsolated);
        this.leaders = new ForwardedCalls(kv, executor, membership::addressOf, nodes, ports);
    }

    /**
     * Opens the executors in the background.
     *
     * @param copies makes a copy of the database for a backup
     * @param cutOff whether the root's leader is out of reach, so that the users must count as they were last read
     * @param engine stores the replicas of this node, unless it is a gateway
     */
    public void start(Supplier<DatabaseCopy> copies, BooleanSupplier cutOff, Engine engine, Path directory) {
        Router.Endpoint<byte[], byte[]> rowLocks = kv.router().endpoint(ROW_LOCKS, this::serveRowLocks);
        byte[] lockLeader = VersionedKey.escapedBeginning(RowLocks.leaderKey());
        if (config.backup().isOn()) {
            kv.shareBackups(new ConfiguredDestination(config.backup()));
        }
        ExecutorOptions options = DatabaseOptions.of(config).namespace();
        Consumer<NamespaceExecutor> prepare = opened -> {
            opened.copyWith(copies);
            opened.findBlobsWith(OpenStore::isInDirectory);
            opened.createMountsWith(config.newMounts().defaults(),
                    (place, owner) -> BlobDirectories.create(null, place, owner));
            opened.keepUsersWhile(cutOff);
            if (MigrationFile.isMigrated(ports.vfs())) {
                opened.recordMigration();
            }
            opened.completeUpgrade();
        };
        if (config.engine().columnFileBytes() == 0 && !config.cluster().isGateway()) {
            ColumnCache.deleteAllFiles(ports.vfs());
        }
        TxnRunner runner = new ClusterTxnRunner(kv.store(), false, config.cluster().isGateway() ? null : engine);
        executor.start(runner, options.withColumnFileBytes(config.engine().columnFileBytes()),
                prepare.andThen(opened -> {
                    opened.whenUsersChange(this::tellOfUsers);
                    opened.rowLocks().connect(
                            request -> rowLocks.call(lockLeader, request, Patience.ofClient(ports, nodes::isIsolated)));
                    found(opened);
                    migrateDefinitions(opened);
                    if (!config.cluster().isGateway()) {
                        Relocation.runOnNode(opened, directory, membership.size() == 1);
                    }
                    // Last, because an executor whose opening is repeated must have granted nothing.
                    DirectoryLeaseSetting.apply(config, opened);
                }));
        readOnly.start(new ClusterTxnRunner(kv.store(), true), options,
                prepare.andThen(opened -> NodeColumns.share(executor.get(), opened)));
    }

    private byte[] serveRowLocks(long region, long version, byte[] request) {
        NamespaceExecutor opened = executor.ifOpen() != null ? executor.ifOpen() : migrating;
        if (opened == null) {
            throw Router.notLeader(region);
        }
        return opened.rowLocks().serve(request);
    }

    /** Waits until a new cluster has its first user and mount. The root's leader makes them, the mount last. */
    private void found(NamespaceExecutor opened) {
        Patience patience = Patience.ofClient(ports, nodes::isIsolated);
        while (opened.mountNames().isEmpty()) {
            if (kv.leadsRoot()) {
                FirstUser.make(opened.users(), config);
                DatabaseSetup.initialize(opened, DatabaseOptions.of(config));
            } else if (patience.isOver()) {
                throw patience.failure("the cluster is still starting and has no mount yet; try again shortly");
            } else {
                patience.pause();
            }
        }
    }

    private void migrateDefinitions(NamespaceExecutor opened) {
        DatabaseOptions options = DatabaseOptions.of(config);
        try {
            DatabaseSetup.migrateDefinitions(opened, options, () -> {
                migrating = opened;
                return SharedLayers.openSql(opened, ports, options.tempFileBytes(), null);
            });
        } catch (RuntimeException e) {
            migrating = null;
            throw e;
        }
    }

    /** Makes the first user if the cluster has none. Runs on each node that starts to lead the root, for as long as it {@code leads}. */
    public void ensureUser(BooleanSupplier leads) {
        while (leads.getAsBoolean()) {
            try {
                Users users = executor.get().users();
                FirstUser.make(users, config);
                if (Exposure.needsUsers(config) && users.isEmpty()) {
                    LOG.log(System.Logger.Level.WARNING,
                            "the server accepts remote connections but has no users, so all requests are "
                                    + "rejected; set \"adminPasswordFile\" in nokv.json to create the first administrator");
                }
                return;
            } catch (NokvException | NamespaceException e) {
                if (!NamespaceException.isRetryable(e)) {
                    LOG.log(leads.getAsBoolean() ? System.Logger.Level.WARNING : System.Logger.Level.DEBUG,
                            "cannot create the first user: {0}", e.toString());
                    return;
                }
                ports.scheduler().pause(RETRY_NANOS);
            }
        }
    }

    public NodeExecutor executor() {
        return executor;
    }

    /** Returns the namespace for clients; calls wait for a leader. */
    public LocalNamespace forClients() {
        return ForwardingNamespace.create(executor, () -> executor.ifOpen() != null, leaders, ports.entropy());
    }

    /** Returns the namespace of the ports for reads. Waits for it. */
    public LocalNamespace forReaders() {
        return readOnly.get();
    }

    /** Has the other nodes read the users again, or waits until what they know does not count any more. */
    private void tellOfUsers() {
        long begun = ports.clock().monotonicNanos();
        List<String> others = membership.addresses().entrySet().stream()
                .filter(node -> node.getKey() != membership.id())
                .map(Map.Entry::getValue).toList();
        boolean notified = nodes.lookAtUsers(others) && notifyGateways();
        if (!lookAtOwnUsers() || !notified) {
            ports.scheduler()
                    .pause(Math.max(1, begun + NamespaceExecutor.usersValidNanos() - ports.clock().monotonicNanos()));
        }
    }

    /** Returns whether every gateway that the root's leader knows has reloaded the users. Any other gateway cannot renew its cache. */
    private boolean notifyGateways() {
        try {
            return nodes.lookAtUsersOfGateways(otherGateways());
        } catch (NokvException _) {
            return false;
        }
    }

    private Map<Long, String> otherGateways() {
        long root = kv.router().locate(Bytes.EMPTY, Patience.ofClient(ports, nodes::isIsolated)).leader();
        Map<Long, String> all = root == membership.id() ? gateways.live() : gateways.liveAt(root);
        all.remove(membership.id());
        return all;
    }

    /**
     * Returns the addresses of the other members and gateways, by id.
     *
     * @throws NokvException if the root region has no leader, because only that leader knows the gateways
     */
    public Map<Long, String> otherNodes() {
        Map<Long, String> all = membership.addresses();
        all.remove(membership.id());
        all.putAll(otherGateways());
        return all;
    }

    private boolean lookAtOwnUsers() {
        try {
            lookAtUsers();
            return true;
        } catch (NokvException | NamespaceException _) {
            return false;
        }
    }

    /** Reloads the users, because a node has changed them. */
    public void lookAtUsers() {
        Stream.of(executor.ifOpen(), readOnly.ifOpen()).filter(Objects::nonNull)
                .forEach(opened -> opened.users().look());
    }

    @Override
    public void close() {
        readOnly.close();
        executor.close();
    }
}
