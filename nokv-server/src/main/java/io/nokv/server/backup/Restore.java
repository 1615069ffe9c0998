package io.nokv.server.backup;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.time.Timestamp;
import io.nokv.server.cluster.ClusterRestore;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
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
    public static Database whole(BackupDirectory backups, Backup backup, Path directory, DatabaseOptions options) {
        requireWhole(backups, backup);
        if (backup.hasRows()) {
            return Database.restore(directory, options, new RowBackups(backups).reader(backup)::restore);
        }
        return Database.restore(directory, backup.layout(), new Timestamp(backup.version()), options,
                files -> backups.copyStore(backup, files, DataDirectory.ENGINE));
    }

    /** As {@link #whole}, but makes {@code directory} that of the node which {@code config} describes, with only its share of the rows. */
    public static ClusterRestore.Share asNode(BackupDirectory backups, Backup backup, Path directory,
            NokvConfig config) {
        if (!backup.hasRows()) {
            throw NokvException.invalid("backup " + backup.name()
                    + " was taken from a single server; "
                    + "restore it without --as-node, and then join the other nodes to that server");
        }
        requireWhole(backups, backup);
        return ClusterRestore.run(new RowBackups(backups).reader(backup), directory, config);
    }

    /**
     * The database as it was, to read from: it works on the files of the backup, which stay as they are. The rows of a cluster are
     * restored into a temporary directory first. Every byte is checked first, as for
     * {@link #whole}.
     */
    public static Database look(BackupDirectory backups, Backup backup, DatabaseOptions options) {
        requireWhole(backups, backup);
        if (backup.hasRows()) {
            return Database.temporary(options, new RowBackups(backups).reader(backup)::restore);
        }
        return Database.look("the backup " + backup.name(), backups.borrow(backup, DataDirectory.ENGINE),
                backup.layout(), options);
    }

    private static void requireWhole(BackupDirectory backups, Backup backup) {
        if (!backup.hasRows()) {
            Database.checkLayout(backup.layout());
        }
        List<String> damages = backups.verify(backup);
        if (!damages.isEmpty()) {
            throw new NokvException(FailureCode.CORRUPTION, "nothing was restored, because the backup " + backup.name()
                    + " is damaged: " + String.join("; ", damages));
        }
    }
}
