package io.nokv.server.cluster;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.exec.TableFragments;
import io.nokv.fsmeta.runtime.ClusterTxnRunner;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.lsm.Engine;
import io.nokv.server.database.Database;
import io.nokv.server.database.HotDirectory;
import io.nokv.server.database.HotPlaces;
import io.nokv.server.database.ServedDatabase;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.Topology;
import io.nokv.sql.engine.NokvSqlEngine;
import java.util.List;

/** The database for clients of one node. It can be had before there is a leader; calls wait for one then. Thread-safe. */
final class WholeDatabase implements ServedDatabase, AutoCloseable {
    private final LocalNamespace namespace;
    private final NodeRegions regions;
    private final Engine engine;
    private final Ports ports;
    private final NokvSqlEngine sql;

    WholeDatabase(LocalNamespace namespace, NodeRegions regions, Topology topology, Engine engine, Ports ports,
            long tempFileBytes) {
        this.namespace = namespace;
        this.regions = regions;
        this.engine = engine;
        this.ports = ports;
        this.sql = Database.openSql(namespace, ports, tempFileBytes, topology);
    }

    @Override
    public LocalNamespace namespace() {
        return namespace;
    }

    @Override
    public List<HotDirectory> hotDirectories() {
        return HotPlaces.directories(engine.stats().hot(), regions.namespace().executor().get().mountNames());
    }

    /** Those of this node. */
    @Override
    public List<History.Hold> holds() {
        return regions.kv().store().holds().stream()
                .map(hold -> new History.Hold(hold.version().value(), hold.holder())).toList();
    }

    @Override
    public TxnRunner store() {
        return new ClusterTxnRunner(regions.kv().store(), true);
    }

    @Override
    public Ports ports() {
        return ports;
    }

    /** Runs the fragments of other nodes' statements with this database's SQL engine. */
    void serveFragments() {
        ClusterTxnRunner.serveFragments(regions.kv().store(), TableFragments.handler(sql.fragmentRunner()));
    }

    SqlEngine sql() {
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
