package io.nokv.server.cluster.namespace;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.exec.NodeColumns;
import io.nokv.fsmeta.grpc.LeaderHints;
import io.nokv.fsmeta.runtime.ClusterTxnRunner;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.cluster.KvNode;
import io.nokv.lsm.Engine;
import io.nokv.server.database.HotDirectory;
import io.nokv.server.database.HotPlaces;
import io.nokv.server.database.ServedDatabase;
import io.nokv.server.database.SharedLayers;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.Topology;
import io.nokv.sql.engine.NokvSqlEngine;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The database for clients of one node. It can be had before there is a leader; calls wait for one then. Thread-safe. */
public final class WholeDatabase implements ServedDatabase, AutoCloseable {
    private final LocalNamespace namespace;
    private final KvNode kv;
    private final NodeExecutor executor;
    private final Engine engine;
    private final Ports ports;
    private final NokvSqlEngine sql;
    private final @Nullable LeaderHints hints;

    /** @param hints null on the ports for reads, whose clients must stay there */
    public WholeDatabase(LocalNamespace namespace, KvNode kv, NodeExecutor executor, Topology topology, Engine engine,
            Ports ports,
            long tempFileBytes, @Nullable LeaderHints hints) {
        this.hints = hints;
        this.namespace = namespace;
        this.kv = kv;
        this.executor = executor;
        this.engine = engine;
        this.ports = ports;
        this.sql = SharedLayers.openSql(namespace, ports, tempFileBytes, topology);
    }

    @Override
    public LocalNamespace namespace() {
        return namespace;
    }

    @Override
    public List<HotDirectory> hotDirectories() {
        return HotPlaces.directories(engine.stats().hot(), executor.get().mountNames());
    }

    /** Those of this node. */
    @Override
    public List<History.Hold> holds() {
        return kv.store().holds().stream()
                .map(hold -> new History.Hold(hold.version().value(), hold.holder())).toList();
    }

    @Override
    public TxnRunner store() {
        return new ClusterTxnRunner(kv.store(), true);
    }

    @Override
    public @Nullable LeaderHints leaderHints() {
        return hints;
    }

    @Override
    public Ports ports() {
        return ports;
    }

    /** Runs the fragments of other nodes' statements with this database's SQL engine. */
    public void serveFragments() {
        ClusterTxnRunner.serveFragments(kv.store(),
                NodeColumns.fragmentHandler(sql.fragmentRunner(), executor::ifOpen));
    }

    public SqlEngine sql() {
        return sql;
    }

    @Override
    public SqlEngine sqlForClients(AccessControl access) {
        return sql.forClients(access::as, access::isAdministrator);
    }

    @Override
    public void close() {
        sql.close();
    }
}
