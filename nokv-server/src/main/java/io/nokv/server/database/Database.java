package io.nokv.server.database;

import io.nokv.base.error.Closer;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.fsck.Finding;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.fsck.FsckReport;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.postgres.ActiveServer;
import io.nokv.kv.postgres.LeasedStore;
import io.nokv.kv.postgres.SharedPostgresKv;
import io.nokv.lsm.DiskSpace;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineStats;
import io.nokv.lsm.Range;
import io.nokv.server.http.StatsGroup;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.table.StoredTableCodec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** An open database: its store, transactions, namespace and SQL. The package description lists the other ways to open one. Thread-safe. */
public final class Database implements ServedDatabase, AutoCloseable {
    private static final long LARGE_MEMTABLE_BYTES = 8 << 20;

    private final String shown;
    private final Ports ports;
    private final Closer opened;
    private final TxnRunner transactions;
    /** Null if the rows are in a PostgreSQL database. */
    private final Engine engine;
    /** Null unless the rows are in a PostgreSQL database. */
    private final LeasedStore postgres;
    private final NamespaceExecutor namespace;
    /** The namespace for clients: the executor, or on an active server one that forwards some calls. */
    private final LocalNamespace served;
    private final LazySql sql;

    Database(String shown, Ports ports, Closer opened, DatabaseBuilder.Store store, NamespaceExecutor namespace,
            LocalNamespace served, LazySql sql) {
        this.shown = shown;
        this.ports = ports;
        this.opened = opened;
        this.transactions = store.transactions();
        this.engine = store.engine();
        this.postgres = store.postgres();
        this.namespace = namespace;
        this.served = served;
        this.sql = sql;
        namespace.checkTablesWith(new StoredTableCodec());
    }

    /**
     * Opens the database in {@code directory}, and creates both if they do not exist. A retention or trash period that has its default value is
     * extended to that of the directory's last server.
     *
     * @throws NokvException LOCKED if another process has it open; INVALID_ARGUMENT if the directory is a symlink, is writable by everybody, or
     *         belongs to another user; CORRUPTION
     */
    public static Database open(Path directory, DatabaseOptions options) {
        return LocalDatabases.open(directory, options);
    }

    /** Opens the database at the root of the file system of {@code ports}. Closing the database does not close the ports. */
    public static Database open(String shown, Ports ports, DatabaseOptions options) {
        return DatabaseBuilder.build(shown, ports, builder -> LocalDatabases.open(builder, options));
    }

    /** See {@link NamespaceExecutor#serveAsBackup}. */
    public void serveAsBackup() {
        namespace.serveAsBackup();
    }

    /** Sets the source from which backups copy the engine's files. */
    void copyWith(Supplier<DatabaseCopy> copies) {
        namespace.copyWith(copies);
    }

    /** Records that the database comes from format 6 or earlier. */
    public void recordMigration() {
        namespace.recordMigration();
    }

    @Override
    public LocalNamespace namespace() {
        return served;
    }

    @Override
    public TxnRunner store() {
        return transactions;
    }

    public SqlEngine sql() {
        return sql.get();
    }

    @Override
    public SqlEngine sqlForClients(AccessControl access) {
        return sql.get().forClients(access::as, access::isAdministrator);
    }

    /** Checks every invariant of every mount at the present version; {@code findings} hears of each as it is found. */
    public FsckReport check(Consumer<Finding> findings) {
        return Fsck.check(transactions, new StoredTableCodec(), transactions.latest(), findings);
    }

    /** Releases the blobs that nothing keeps any more, and waits for that. */
    public void collectBlobs() {
        namespace.collectBlobs();
    }

    /** Discards the versions that only the retention period keeps, and releases their blobs. The database must be in a data directory. */
    public void discardHistory() {
        files();
        namespace.awaitReclaimed();
        ((KvTxnRunner) transactions).kv().discardHistory();
        namespace.collectBlobs();
    }

    /** Returns the namespace with the methods that clients cannot call. */
    public NamespaceExecutor executor() {
        return namespace;
    }

    /** Returns why the store cannot serve all requests now, or null if it can. Does not block. */
    public String reasonNotReady() {
        if (hasFiles()) {
            if ((engine.hasFailed() || engine.diskSpace() != DiskSpace.AMPLE)
                    && engine.stats().failure() instanceof String why) {
                return "cannot write: " + why;
            }
            return transactions instanceof KvTxnRunner local ? local.kv().commitProblem() : null;
        }
        return postgres == null ? null : postgres.reasonNotReady();
    }

    /** Returns the active servers of the PostgreSQL store, the leader first. The list is empty unless this is one of them. */
    public List<ActiveServer> activeServers() {
        return postgres instanceof SharedPostgresKv kv ? kv.servers() : List.of();
    }

    /** Returns whether this server runs the background work. Only one of several active servers does. */
    public boolean leads() {
        return !(postgres instanceof SharedPostgresKv kv) || kv.leads();
    }

    /** Returns whether another server has taken over the PostgreSQL store. */
    public boolean wasTakenOver() {
        return postgres != null && postgres.wasTakenOver();
    }

    /** Whether the rows are in files of ours. */
    public boolean hasFiles() {
        return engine != null;
    }

    /** See {@link Engine#isEndedByFullDevice}. */
    public boolean isEndedByFullDisk() {
        return hasFiles() && engine.isEndedByFullDevice();
    }

    /** What the store counts; nothing when it has no files. */
    public EngineStats storeStats() {
        return hasFiles() ? engine.stats() : PostgresStore.NO_FILES;
    }

    /** Writes large memtables to tables. Call it before closing after a bulk write, so that the next start need not replay their log. */
    public void flushIfLarge() {
        if (hasFiles() && !engine.hasFailed() && engine.stats().memory().memtables() > LARGE_MEMTABLE_BYTES) {
            engine.flush();
        }
    }

    private Engine files() {
        if (!hasFiles()) {
            throw NokvException.invalid("the data is stored in " + shown
                    + ", not in NoKV's own files; use PostgreSQL's tools to see its size, and autovacuum to reclaim space");
        }
        return engine;
    }

    @Override
    public List<HotDirectory> hotDirectories() {
        return HotPlaces.directories(storeStats().hot(), namespace.mountNames());
    }

    @Override
    public List<History.Hold> holds() {
        return transactions.history().holds();
    }

    /** The engine's value files. */
    public List<EngineStats.ValueFile> valueFiles() {
        return files().valueFiles();
    }

    /** Rewrites the tables of families that have value files, then moves values until no value file has garbage. */
    public void collectValues() {
        files().valueFiles().stream().map(EngineStats.ValueFile::family).distinct()
                .forEach(family -> engine.compact(family, Range.ALL));
        engine.collectValues(0);
    }

    @Override
    public Ports ports() {
        return ports;
    }

    /** The directory, or "mem:NAME". */
    @Override
    public String toString() {
        return shown;
    }

    /** Everything the layers count, by layer. */
    public List<StatsGroup> statsGroups() {
        List<StatsGroup> groups = new ArrayList<>();
        if (hasFiles()) {
            groups.add(SharedLayers.storeGroup(engine));
        }
        groups.addAll(SharedLayers.statsGroups(namespace));
        return groups;
    }

    /** Closes the layers from the top down. Idempotent. */
    @Override
    public synchronized void close() {
        opened.close();
    }
}
