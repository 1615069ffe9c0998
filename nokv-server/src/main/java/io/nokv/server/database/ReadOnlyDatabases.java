package io.nokv.server.database;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.FormatGate;
import io.nokv.base.format.StorageFormat;
import io.nokv.base.port.Clock;
import io.nokv.base.vfs.Vfs;
import io.nokv.cluster.member.FormatMark;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.lsm.Engine;
import io.nokv.lsm.vfs.RealVfs;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The opener of databases that the caller only reads: stopped nodes, directories of earlier releases, and backups. Writes do not reach such a source. */
public final class ReadOnlyDatabases {
    /** The format of a scratch copy, whose source must not change. */
    private record FixedFormat(int format) implements FormatGate {
        @Override
        public @Nullable String pendingUpgrade(int wanted) {
            return wanted <= format ? null : NOT_FINALIZED;
        }

        @Override
        public void finalizeUpgrade() {
            throw new NokvException(FailureCode.READ_ONLY,
                    "cannot finalize the upgrade of a backup or a stopped node; connect to the running database");
        }
    }

    private ReadOnlyDatabases() {}

    /**
     * Opens a copy of a stopped node's data. The directory of a single server is opened in place, as by {@link Database#open(Path, DatabaseOptions)},
     * unless it has an earlier format: its migration then stays in memory.
     *
     * @throws NokvException LOCKED if the node or server is running
     */
    public static Database open(Path directory, DatabaseOptions options) {
        Path absolute = directory.toAbsolutePath().normalize();
        RealVfs files = new RealVfs(absolute);
        if (!DataDirectory.isNode(files)) {
            return DataDirectory.holdsDatabase(absolute) && DataDirectory.isOlder(files)
                    ? migratedInMemory(absolute, files, options.keepingDefinitions())
                    : LocalDatabases.open(absolute, options.keepingDefinitions());
        }
        return DatabaseBuilder.build(absolute.toString(), files, builder -> {
            StoppedNode node = builder.own(StoppedNode.copy(builder.ports(), options.engine()));
            KvTxnRunner store = builder.openEngine(StoppedNode.COPY, options,
                    () -> new FixedFormat(FormatMark.read(files).migrated(false).format()));
            Database database = builder.serve(DatabaseBuilder.Store.of(store), options.keepingDefinitions());
            database.copyWith(new StoreCopy.Source(store.kv().engine(), builder.ports(), files, StoppedNode.COPY,
                    false, () -> backupVersion(node))::copy);
            return database;
        });
    }

    private static long backupVersion(StoppedNode node) {
        Timestamp version = node.version();
        if (version == null) {
            throw NokvException.invalid(StoppedNode.NO_VERSION + "; back up a running node with --addr");
        }
        // The node may have lagged, so it need not have the latest version.
        return version.equals(Timestamp.MAX) ? node.lastCommit().value() : version.value();
    }

    private static Database migratedInMemory(Path directory, Vfs files, DatabaseOptions options) {
        AutoCloseable lock = DataDirectory.lock(files, directory.toString());
        return DatabaseBuilder.build(directory.toString(), DataDirectory.borrow(files), builder -> {
            builder.own(lock);
            return LocalDatabases.open(builder.in(directory),
                    options.withEngine(DatabaseOptions.toLook(options.engine())));
        });
    }

    /**
     * Opens the files of an engine where they are stored.
     *
     * @param layout the layout of the data directory that the files come from
     */
    public static Database borrowed(String shown, BorrowedFiles files, String layout, DatabaseOptions options,
            Clock clock) {
        DatabaseOptions reading = new DatabaseOptions(DatabaseOptions.toLook(options.engine()), options.transactions(),
                Long.MAX_VALUE, options.mount(), options.tempFileBytes());
        return DatabaseBuilder.build(shown, files, clock, builder -> {
            if (DataDirectory.isOfNode(layout)) {
                StoppedNode.detach(DataDirectory.ENGINE, reading.engine(), builder.ports());
            }
            return serve(builder, reading);
        });
    }

    /** Opens a database in a temporary directory that closing deletes. {@code store} writes its files, and then {@code rows} writes its rows. */
    public static Database temporary(DatabaseOptions options, Clock clock, Consumer<Vfs> store, Consumer<Engine> rows) {
        TemporaryDirectory directory = new TemporaryDirectory();
        RealVfs files = new RealVfs(directory.path());
        return DatabaseBuilder.build(directory.path().toString(), files, clock, builder -> {
            builder.own(directory);
            store.accept(files);
            DirectoryRestore.writeRows(files, options, rows);
            return serve(builder, options.withTrashMillis(Long.MAX_VALUE));
        });
    }

    private static Database serve(DatabaseBuilder builder, DatabaseOptions options) {
        return builder.serve(DatabaseBuilder.Store.of(
                builder.openEngine(DataDirectory.ENGINE, options, () -> new FixedFormat(StorageFormat.NEWEST))),
                options.keepingDefinitions());
    }
}
