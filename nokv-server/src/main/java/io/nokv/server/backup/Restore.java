package io.nokv.server.backup;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Clock;
import io.nokv.base.system.SystemClock;
import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.User;
import io.nokv.kv.backup.BackupReader;
import io.nokv.kv.replica.ReplicaCopy;
import io.nokv.lsm.Engine;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.BackupCatalog;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.DirectoryRestore;
import io.nokv.server.database.MigrationFile;
import io.nokv.server.database.ReadOnlyDatabases;
import io.nokv.server.database.Relocation;
import java.nio.file.Path;
import java.util.List;

/** Makes databases of backups. */
public final class Restore {
    private Restore() {}

    /**
     * Makes {@code directory}, which is empty or does not exist, the data directory of the database as it was. Every byte of the backup is
     * checked before anything is written: CORRUPTION naming all damaged parts. What is interrupted is no database, and the same call begins
     * anew. Returns the database, open.
     */
    public static Database whole(BackupDirectory backups, RestorePoint point, Path directory, DatabaseOptions options) {
        return whole(backups, point, directory, options, new BlobRestore(BlobRestore.Target.LOCAL, S3Settings.DEFAULT));
    }

    /** Restores the database, and lets {@code blobs} restore the included blobs. */
    public static Database whole(BackupDirectory backups, RestorePoint point, Path directory, DatabaseOptions options,
            BlobRestore blobs) {
        Backup backup = point.backup();
        requireWhole(backups, backup);
        if (backup.hasRows()) {
            DirectoryRestore.fromRows(directory, backup.directoryLayout(), options, engine -> {
                blobs.run(backups, backup, directory);
                rows(backups, point).restore(engine);
            });
        } else {
            DirectoryRestore.fromFiles(directory, backup.layout(), point.version(), options,
                    files -> {
                        blobs.run(backups, backup, directory);
                        backups.copyStore(backup, files, DataDirectory.ENGINE);
                    }, engine -> rewind(point, engine));
        }
        Database database = Database.open(directory, options);
        try {
            // The backup contains its own hold, which the original has dropped.
            if (backup.isSelfContained() && BackupJob.endsWithCopy(backup.origin().hold())) {
                database.namespace().contents().dropHold(backup.origin().hold());
            }
            return database;
        } catch (RuntimeException e) {
            database.close();
            throw e;
        }
    }

    /** Returns the users and roles that {@link #asNode} restores. */
    public static List<User> users(BackupDirectory backups, RestorePoint point) {
        try (BackupCatalog catalog = BackupCatalog.of(rows(backups, point))) {
            return List.copyOf(catalog.users());
        }
    }

    /** As {@link #whole}, but makes {@code directory} that of the node which {@code config} describes, with only its share of the rows. It reads no others. */
    public static ClusterRestore.Share asNode(BackupDirectory backups, RestorePoint point, Path directory,
            NokvConfig config, BlobRestore blobs) {
        Backup backup = point.backup();
        if (!backup.hasRows()) {
            throw NokvException.invalid("backup " + backup.name()
                    + " was taken from a single server; "
                    + "restore it without --as-node, and then join the other nodes to that server");
        }
        requireIntact(backups, backup, List.of(backup.parts().getLast()));
        return ClusterRestore.run(rows(backups, point), backup.directoryLayout(), directory, config,
                layers -> requireIntact(backups, backup,
                        backup.parts().stream().filter(part -> layers.contains(part.file())).toList()),
                () -> blobs.run(backups, backup, directory));
    }

    /**
     * Opens a backup read-only, with its clock stopped at the time at which it was taken, so that nothing in it expires. The backup is verified first, and
     * stays unchanged. Rows, a bucket and an earlier version are restored into a temporary directory.
     */
    public static Database look(BackupDirectory backups, RestorePoint point, DatabaseOptions options) {
        Backup backup = point.backup();
        requireWhole(backups, backup);
        long takenAtMillis = backup.origin() == null || backup.origin().takenAtMillis() == 0
                ? backup.created().toEpochMilli()
                : backup.origin().takenAtMillis();
        Database database = openScratchCopy(backups, point, options.keepingTrash(),
                new StoppedClock(takenAtMillis, new SystemClock()));
        if (MigrationFile.isEarlier(backup.directoryLayout())) {
            database.recordMigration();
        }
        Relocation.followMoves(database.executor());
        database.serveAsBackup();
        return database;
    }

    /** Opens a verified backup as a database whose changes are discarded when it is closed. */
    static Database openScratchCopy(BackupDirectory backups, RestorePoint point, DatabaseOptions options, Clock clock) {
        Backup backup = point.backup();
        if (backup.hasRows()) {
            return ReadOnlyDatabases.temporary(options, clock, _ -> {}, rows(backups, point)::restore);
        }
        if (point.rewind() != null || backups.isRemote()) {
            return ReadOnlyDatabases.temporary(options, clock,
                    files -> backups.copyStore(backup, files, DataDirectory.ENGINE),
                    engine -> {
                        if (DataDirectory.isOfNode(backup.layout())) {
                            ReplicaCopy.detach(engine);
                        }
                        rewind(point, engine);
                    });
        }
        return ReadOnlyDatabases.borrowed("the backup " + backup.name(), backups.borrow(backup, DataDirectory.ENGINE),
                backup.layout(), options, clock);
    }

    private static BackupReader rows(BackupDirectory backups, RestorePoint point) {
        return new RowBackups(backups).reader(point.backup()).rewound(point.rewind());
    }

    private static void rewind(RestorePoint point, Engine engine) {
        if (point.rewind() != null) {
            point.rewind().apply(engine);
        }
    }

    private static void requireWhole(BackupDirectory backups, Backup backup) {
        requireIntact(backups, backup, backup.parts());
    }

    private static void requireIntact(BackupDirectory backups, Backup backup, List<Part> parts) {
        DirectoryRestore.checkLayout(backup.directoryLayout());
        List<String> damages = parts.stream().flatMap(part -> backups.verify(part, _ -> {}).stream()).toList();
        if (!damages.isEmpty()) {
            throw new NokvException(FailureCode.CORRUPTION, "nothing was restored, because the backup " + backup.name()
                    + " is damaged: " + String.join("; ", damages));
        }
    }
}
