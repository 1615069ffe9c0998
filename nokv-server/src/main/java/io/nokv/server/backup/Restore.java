package io.nokv.server.backup;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.kv.backup.BackupReader;
import io.nokv.kv.replica.ReplicaCopy;
import io.nokv.lsm.Engine;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.DirectoryRestore;
import io.nokv.server.database.ReadOnlyDatabases;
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
        Backup backup = point.backup();
        requireWhole(backups, backup);
        if (backup.hasRows()) {
            DirectoryRestore.fromRows(directory, options, rows(backups, point)::restore);
        } else {
            DirectoryRestore.fromFiles(directory, backup.layout(), point.version(), options,
                    files -> backups.copyStore(backup, files, DataDirectory.ENGINE), engine -> rewind(point, engine));
        }
        return Database.open(directory, options);
    }

    /** As {@link #whole}, but makes {@code directory} that of the node which {@code config} describes, with only its share of the rows. */
    public static ClusterRestore.Share asNode(BackupDirectory backups, RestorePoint point, Path directory,
            NokvConfig config) {
        Backup backup = point.backup();
        if (!backup.hasRows()) {
            throw NokvException.invalid("backup " + backup.name()
                    + " was taken from a single server; "
                    + "restore it without --as-node, and then join the other nodes to that server");
        }
        requireWhole(backups, backup);
        return ClusterRestore.run(rows(backups, point), directory, config);
    }

    /**
     * The database as it was, to read from: it works on the files of the backup, which stay as they are. Rows, a bucket and an earlier
     * time are restored into a temporary directory first. Every byte is checked first, as for
     * {@link #whole}.
     */
    public static Database look(BackupDirectory backups, RestorePoint point, DatabaseOptions options) {
        requireWhole(backups, point.backup());
        return lookVerified(backups, point, options);
    }

    /** As {@link #look}, for a backup that the caller has verified. */
    static Database lookVerified(BackupDirectory backups, RestorePoint point, DatabaseOptions options) {
        Backup backup = point.backup();
        if (backup.hasRows()) {
            return ReadOnlyDatabases.temporary(options, _ -> {}, rows(backups, point)::restore);
        }
        if (point.rewind() != null || backups.isRemote()) {
            return ReadOnlyDatabases.temporary(options, files -> backups.copyStore(backup, files, DataDirectory.ENGINE),
                    engine -> {
                        if (DataDirectory.isOfNode(backup.layout())) {
                            ReplicaCopy.detach(engine);
                        }
                        rewind(point, engine);
                    });
        }
        return ReadOnlyDatabases.borrowed("the backup " + backup.name(), backups.borrow(backup, DataDirectory.ENGINE),
                backup.layout(), options);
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
        if (!backup.hasRows()) {
            DirectoryRestore.checkLayout(backup.layout());
        }
        List<String> damages = backups.verify(backup);
        if (!damages.isEmpty()) {
            throw new NokvException(FailureCode.CORRUPTION, "nothing was restored, because the backup " + backup.name()
                    + " is damaged: " + String.join("; ", damages));
        }
    }
}
