package io.nokv.server.database;

import io.nokv.base.port.Ports;
import io.nokv.base.vfs.Vfs;
import io.nokv.cluster.member.DirectoryFormat;
import io.nokv.fsmeta.exec.column.ColumnCache;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.lsm.DiskReserve;
import io.nokv.lsm.Engine;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.lsm.vfs.RealVfs;
import java.nio.file.Path;

/** The opener of databases that have their own engine, in a data directory or in memory. It creates and converts the directory. */
public final class LocalDatabases {
    private LocalDatabases() {}

    /** Opens the database with a disk reserve, and records the retention and trash periods for {@link Database#open(Path, DatabaseOptions)}. */
    public static Database openForServer(Path directory, DatabaseOptions options) {
        Path absolute = prepare(directory);
        return DatabaseBuilder.build(absolute.toString(), new RealVfs(absolute), builder -> {
            Database database = open(builder.in(absolute), options.withDiskReserve(absolute));
            RetentionFile.save(builder.ports().vfs(), options);
            return database;
        });
    }

    /** See {@link Database#open(Path, DatabaseOptions)}. */
    static Database open(Path directory, DatabaseOptions options) {
        Path absolute = prepare(directory);
        RealVfs vfs = new RealVfs(absolute);
        DatabaseOptions extended = RetentionFile.extendDefaults(absolute, options);
        // A server's reserve may be the only space that is left.
        boolean hasReserve = vfs.exists(DataDirectory.ENGINE + "/" + DiskReserve.FILE);
        return DatabaseBuilder.build(absolute.toString(), vfs,
                builder -> open(builder.in(absolute), hasReserve ? extended.withDiskReserve(absolute) : extended));
    }

    /** Opens an empty database that is discarded when it is closed. */
    static Database inMemory(String name, DatabaseOptions options) {
        return open("mem:" + name, new MemVfs(), options);
    }

    /** Opens the database at the root of {@code files}, which messages call {@code shown}. */
    static Database open(String shown, Vfs files, DatabaseOptions options) {
        return DatabaseBuilder.build(shown, files, builder -> open(builder, options));
    }

    static Database open(DatabaseBuilder builder, DatabaseOptions options) {
        Ports ports = builder.ports();
        Vfs files = ports.vfs();
        DataDirectory.mark(files, builder.shown());
        KvTxnRunner store = builder.openEngine(DataDirectory.ENGINE, options, () -> openFormat(builder));
        Engine engine = store.kv().engine();
        if (!engine.isEndedByFullDevice()) {
            MigrationFile.beforeConversion(files);
            DataDirectory.convert(files, false);
        }
        if (options.columnFileBytes() == 0) {
            ColumnCache.deleteAllFiles(files);
        }
        Database database = builder.serve(DatabaseBuilder.Store.of(store), options,
                files instanceof RealVfs ? options.columnFileBytes() : 0, executor -> executor);
        if (!(files instanceof MemVfs)) {
            StoreCopy.Source source = new StoreCopy.Source(engine, ports, files, DataDirectory.ENGINE, false,
                    store::readVersion);
            database.copyWith(source::copy);
        }
        return database;
    }

    private static DirectoryFormat openFormat(DatabaseBuilder builder) {
        DirectoryFormat format = new DirectoryFormat(builder.ports(), false);
        Path directory = builder.dataDirectory();
        if (directory != null) {
            ConfigurationRecord.update(directory, builder.ports().vfs());
        }
        return format;
    }

    /** Creates or checks a data directory, and returns its absolute path. */
    static Path prepare(Path directory) {
        Path absolute = directory.toAbsolutePath().normalize();
        DataDirectory.prepare(absolute);
        LinkedLogFiles.separate(absolute);
        return absolute;
    }
}
