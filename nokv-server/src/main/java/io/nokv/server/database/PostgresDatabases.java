package io.nokv.server.database;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.StorageFormat;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.runtime.SharedPostgresTxnRunner;
import io.nokv.kv.postgres.Finalization;
import io.nokv.kv.postgres.LeasedStore;
import io.nokv.kv.postgres.PostgresKv;
import io.nokv.kv.postgres.SharedPostgresKv;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.peer.ActiveNamespace;
import io.nokv.server.peer.PeerOptions;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Function;

/** The opener of databases whose rows are stored in PostgreSQL. It creates the tables if they do not exist. */
public final class PostgresDatabases {
    private PostgresDatabases() {}

    /**
     * Opens a database as its only server.
     *
     * @param directory the place for the temporary files of sessions
     * @param whenLost receives the reason when the store stops serving, as in {@link PostgresKv#open}
     * @throws NokvException LOCKED while another process serves it
     */
    public static Database open(PostgresStore store, Path directory, DatabaseOptions options,
            Consumer<String> whenLost) {
        return build(store, directory, builder -> {
            LeasedStore kv = store.open(options, builder.ports(), whenLost);
            return builder.serve(new DatabaseBuilder.Store(builder.own(new KvTxnRunner(kv)), null, kv), options);
        });
    }

    /**
     * Opens a database as one of its active servers.
     *
     * @throws NokvException LOCKED while another process serves it alone
     */
    public static Database join(PostgresStore store, Path directory, DatabaseOptions options, PeerOptions peers,
            Consumer<String> whenLost) {
        return build(store, directory, builder -> {
            ActiveNamespace active = builder.own(new ActiveNamespace(peers, builder.ports().memory()));
            SharedPostgresKv kv = store.join(active.address(), options, builder.ports(), whenLost);
            return builder.serve(new DatabaseBuilder.Store(builder.own(new SharedPostgresTxnRunner(kv)), null, kv),
                    options, 0, executor -> active.serve(kv, executor, builder.ports()));
        });
    }

    /** Returns the format of a store, or that of a new one if it has no tables yet. It takes no lease and changes nothing. */
    public static int formatOf(PostgresStore store) {
        try (ThreadScheduler scheduler = new ThreadScheduler(1)) {
            return Finalization.readFormat(store.address(), store.password(),
                    new Ports(new SystemClock(), new SystemEntropy(), scheduler, new MemVfs()));
        }
    }

    /** Throws UNSUPPORTED_VERSION if opening the store would migrate it. */
    public static void requireMigrated(PostgresStore store) {
        int format = formatOf(store);
        if (format < StorageFormat.OLDEST) {
            throw new NokvException(FailureCode.UNSUPPORTED_VERSION, "the store in " + store.address() + " has format "
                    + format + ", and this command does not migrate it; run the command of the store's release, or"
                    + " start a server of this release, which migrates the store to format " + StorageFormat.OLDEST);
        }
    }

    private static Database build(PostgresStore store, Path directory, Function<DatabaseBuilder, Database> steps) {
        Database database = DatabaseBuilder.build(store.address().toString(),
                new RealVfs(LocalDatabases.prepare(directory)), steps);
        database.copyWith(() -> {
            throw new NamespaceException(Reason.UNSUPPORTED, "the data is stored in " + store.address()
                    + "; back it up with nokv backup of release 0.3.0 or later, or with PostgreSQL's tools, such as pg_dump --schema=nokv or a base backup");
        });
        return database;
    }
}
