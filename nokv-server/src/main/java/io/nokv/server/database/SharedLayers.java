package io.nokv.server.database;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.lsm.Engine;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.server.http.StatsGroup;
import io.nokv.sql.api.Topology;
import io.nokv.sql.engine.NokvSqlEngine;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The parts that a node of a cluster sets up in the same way as a {@link Database}: SQL, statistics and copies of the engine's files. */
public final class SharedLayers {
    /** Without a disk, temporary files may take a quarter of the heap. */
    private static final int TEMPORARY_FILES_SHARE = 4;

    private SharedLayers() {}

    /**
     * Opens the SQL engine of a server.
     *
     * @param topology null if this process has the database alone
     */
    public static NokvSqlEngine openSql(LocalNamespace namespace, Ports ports, long tempFileBytes,
            @Nullable Topology topology) {
        long share = Runtime.getRuntime().maxMemory() / TEMPORARY_FILES_SHARE;
        return NokvSqlEngine.open(namespace, ports, ports.memory().operators().limitBytes(),
                ports.vfs() instanceof MemVfs ? Math.min(share, tempFileBytes) : tempFileBytes, topology);
    }

    /**
     * Returns a source of copies of a running node's files.
     *
     * @param catchUp waits until the node has every acknowledged commit, and returns a version up to which it has them
     */
    public static Supplier<DatabaseCopy> copiesOfNode(Engine engine, Ports ports, LongSupplier catchUp) {
        return new StoreCopy.Source(engine, ports, ports.vfs(), DataDirectory.ENGINE, true,
                catchUp)::copy;
    }

    /** Returns the statistics of an engine. */
    public static StatsGroup storeGroup(Engine store) {
        return new StatsGroup("nokv_engine", () -> HotPlaces.withoutNames(store.stats()), store::stats);
    }

    /** Returns the statistics of a namespace. */
    public static List<StatsGroup> statsGroups(NamespaceExecutor namespace) {
        return List.of(new StatsGroup("nokv_fsmeta_executor", () -> namespace.stats().executor()),
                new StatsGroup("nokv_fsmeta_watch", () -> namespace.stats().watch()),
                new StatsGroup("nokv_fsmeta_quota", () -> namespace.stats().quota()),
                new StatsGroup("nokv_fsmeta_mount", () -> namespace.stats().mount()));
    }
}
