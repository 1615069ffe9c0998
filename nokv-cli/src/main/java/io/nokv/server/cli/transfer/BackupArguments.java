package io.nokv.server.cli.transfer;

import io.nokv.base.error.WarningCode;
import io.nokv.server.backup.BackupDirectory;
import io.nokv.server.backup.BackupLocation;
import io.nokv.server.backup.Restore;
import io.nokv.server.backup.RestorePoint;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.SharedDatabases;
import java.util.Objects;
import java.util.UUID;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options with which {@code nokv sql} opens a backup instead of a database. */
public final class BackupArguments {
    @Option(names = "--backup", paramLabel = "LOCATION", description = "Opens a backup read-only, with its clock stopped. "
            + "The location is a backup directory or file, or s3://BUCKET/PREFIX.")
    private @Nullable String location;

    @Option(names = "--backup-name", paramLabel = "NAME", description = "The backup to open, as shown by nokv backup --list. Default: the newest, if all backups are of one database.")
    private @Nullable String name;

    @Option(names = "--as-of", paramLabel = "TIME", description = "Opens the state at this time or version, from the history in the backups.")
    private @Nullable String asOf;

    @Mixin
    private S3Arguments s3 = new S3Arguments();

    /**
     * Returns whether the command line names a backup.
     *
     * @throws CommandFailure USAGE if it has only options that need one
     */
    public boolean isGiven() {
        if (location == null && (name != null || asOf != null || s3.given())) {
            throw new CommandFailure(ExitCode.USAGE, "--backup-name, --as-of and the S3 options require --backup");
        }
        return location != null;
    }

    /** Opens the backup, and returns the result of {@code work}, which receives a JDBC URL that is valid during the call. */
    public int withUrl(Terminal terminal, NokvConfig config, boolean isQuiet, ToIntFunction<String> work) {
        String address = Objects.requireNonNull(location);
        s3.requireBucketIfGiven(address);
        BackupMoment moment = BackupMoment.parse(asOf);
        try (S3Arguments _ = s3;
                BackupDirectory backups = new BackupLocation(address).open(() -> s3.connection(terminal))) {
            RestorePoint point = moment.find(backups, name);
            point.warnings()
                    .forEach(warning -> terminal.warn(WarningCode.OMITTED_OBJECTS, warning));
            String shared = "backup-" + UUID.randomUUID();
            try (SharedDatabases.Lease _ = SharedDatabases.named(shared,
                    () -> Restore.look(backups, point, DatabaseOptions.of(config)))) {
                if (!isQuiet) {
                    terminal.err().println("reading the backup of " + moment.describe(point.backup()));
                }
                return work.applyAsInt("jdbc:nokv:mem:" + shared);
            }
        }
    }
}
