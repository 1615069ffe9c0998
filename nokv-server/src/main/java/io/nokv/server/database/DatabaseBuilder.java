package io.nokv.server.database;

import io.nokv.base.error.Closer;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.FormatGate;
import io.nokv.base.port.Clock;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.base.vfs.Vfs;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.runtime.RestoreMarker;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.LocalKv;
import io.nokv.kv.postgres.LeasedStore;
import io.nokv.lsm.Engine;
import io.nokv.server.blobs.OpenStore;
import io.nokv.server.config.MemoryPlan;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The steps that open the layers of a {@link Database}, from the store upwards. If a step fails, the layers that are already open are closed. */
final class DatabaseBuilder {
    /** The transaction layer with its storage: an engine or a PostgreSQL database. The other one is null. */
    record Store(TxnRunner transactions, @Nullable Engine engine, @Nullable LeasedStore postgres) {
        static Store of(KvTxnRunner local) {
            return new Store(local, local.kv().engine(), null);
        }
    }

    private final String shown;
    private final Ports ports;
    private final Closer opened;
    private @Nullable Path dataDirectory;

    private DatabaseBuilder(String shown, Ports ports, Closer opened) {
        this.shown = shown;
        this.ports = ports;
        this.opened = opened;
    }

    /**
     * Builds a database that has its own threads.
     *
     * @param shown the name of the database in messages
     */
    static Database build(String shown, Vfs files, Function<DatabaseBuilder, Database> steps) {
        return build(shown, files, new SystemClock(), steps);
    }

    static Database build(String shown, Vfs files, Clock clock, Function<DatabaseBuilder, Database> steps) {
        Closer opened = new Closer();
        ThreadScheduler scheduler = new ThreadScheduler();
        opened.register(scheduler);
        return new DatabaseBuilder(shown,
                new Ports(clock, new SystemEntropy(), scheduler, files, MemoryPlan.budgetOfProcess()),
                opened).run(steps);
    }

    /** Builds a database on the caller's ports. Closing the database does not close them. */
    static Database build(String shown, Ports ports, Function<DatabaseBuilder, Database> steps) {
        return new DatabaseBuilder(shown, ports, new Closer()).run(steps);
    }

    private Database run(Function<DatabaseBuilder, Database> steps) {
        try {
            return steps.apply(this);
        } catch (RuntimeException | Error e) {
            opened.close();
            throw e;
        }
    }

    /** Declares that the database is that of a single server in {@code directory}, beside which it can have blob stores. */
    DatabaseBuilder in(Path directory) {
        dataDirectory = directory;
        return this;
    }

    @Nullable
    Path dataDirectory() {
        return dataDirectory;
    }

    String shown() {
        return shown;
    }

    Ports ports() {
        return ports;
    }

    /** Returns {@code resource}, and closes it with the database, after everything that is opened later. */
    <T extends AutoCloseable> T own(T resource) {
        opened.register(resource);
        return resource;
    }

    /**
     * Opens the engine in a directory of the file system, and its transaction layer.
     *
     * @param format reads the storage format once the engine is locked
     * @throws NokvException LOCKED if another process has it open
     */
    KvTxnRunner openEngine(String directory, DatabaseOptions options, Supplier<FormatGate> format) {
        try {
            LocalKv kv = own(LocalKv.open(directory, options.engine(), options.transactions(), ports));
            return new KvTxnRunner(kv, format.get());
        } catch (NokvException e) {
            if (e.code() == FailureCode.LOCKED) {
                throw new NokvException(FailureCode.LOCKED, "the database in " + shown
                        + " is open in another process; stop that process, or connect to its server "
                        + "(jdbc:nokv://HOST:PORT)", e);
            }
            throw e;
        }
    }

    /** Opens the namespace and SQL on a store, without column files. */
    Database serve(Store store, DatabaseOptions options) {
        return serve(store, options, 0, executor -> executor);
    }

    /**
     * Opens the namespace and SQL on a store. A database without mounts gets the configured one.
     *
     * @param columnFileBytes the limit of the column files; 0 for none
     * @param forClients returns the namespace that clients call
     */
    Database serve(Store store, DatabaseOptions options, long columnFileBytes,
            Function<NamespaceExecutor, LocalNamespace> forClients) {
        if (store.postgres != null) {
            RestoreMarker.writeAfterLoss(store.transactions, store.postgres);
        }
        NamespaceExecutor executor = own(NamespaceExecutor.start(store.transactions, ports,
                options.namespace().withColumnFileBytes(columnFileBytes)));
        if (store.postgres != null ? store.postgres.isMigrated() : MigrationFile.isMigrated(ports.vfs())) {
            executor.recordMigration();
        }
        executor.completeUpgrade();
        LocalNamespace served = forClients.apply(executor);
        executor.findBlobsWith(OpenStore::isInDirectory);
        executor.createMountsWith(options.newMounts(),
                (place, owner) -> BlobDirectories.create(dataDirectory, place, owner));
        if (executor.mountNames().isEmpty()) {
            DatabaseSetup.initialize(executor, options);
        }
        if (dataDirectory != null) {
            Relocation.run(executor, dataDirectory, ports.vfs(),
                    store.transactions instanceof KvTxnRunner runner && runner.store() instanceof LocalKv local
                            ? local.fenceAtOpening().value()
                            : 0);
        }
        DatabaseSetup.migrateDefinitions(served, options,
                () -> SharedLayers.openSql(served, ports, options.tempFileBytes(), null));
        LazySql sql = own(new LazySql(() -> SharedLayers.openSql(served, ports, options.tempFileBytes(), null)));
        return new Database(shown, ports, opened, store, executor, served, sql);
    }
}
