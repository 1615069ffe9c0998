package io.nokv.server.cli.transfer;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.error.WarningCode;
import io.nokv.base.format.StorageFormat;
import io.nokv.base.system.SystemClock;
import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.server.backup.Backup;
import io.nokv.server.backup.BackupDirectory;
import io.nokv.server.backup.BackupInventory;
import io.nokv.server.backup.BackupJob;
import io.nokv.server.backup.BackupLocation;
import io.nokv.server.backup.HeldBlobCheck;
import io.nokv.server.backup.Pace;
import io.nokv.server.backup.Pruning;
import io.nokv.server.backup.RestorePoint;
import io.nokv.server.backup.Retention;
import io.nokv.server.backup.ServerBlobs;
import io.nokv.server.backup.Verification;
import io.nokv.server.cli.support.ByteSize;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Millis;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.OldGenerationCollector;
import io.nokv.server.cli.support.OpenNamespace;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cli.support.Times;
import io.nokv.server.database.BlobDirectories;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.project.Project;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv backup}. */
@Command(name = "backup", description = {
        "Backs up the whole database.",
        "Adds a consistent backup to a directory, bucket or file. It backs up a running "
                + "server or cluster without blocking writes. It can also read a data directory that is "
                + "not in use.",
        "Later backups to the same destination copy only new data, and an interrupted backup "
                + "resumes when you repeat the command. nokv restore can restore any of the backups."}, footer = {"",
                        "Example: nokv backup /backup/nokv --addr 127.0.0.1:8090 --keep 7",
                        "         nokv backup /backup/nokv --verify"})
public final class BackupCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Parameters(paramLabel = "DIR|FILE", description = "The backup directory, s3://BUCKET/PREFIX, or a single file whose name ends in .tar. A directory or file is created "
            + "if necessary, and a file is appended to.")
    private String directory;

    @Option(names = "--keep", paramLabel = "N", description = "After the backup, deletes all but the newest N backups of this database, except the hourly, daily and monthly "
            + "backups that a schedule keeps. If the new backup neither holds nor includes its blobs, all held backups stay. Not available for a .tar file.")
    private Integer keep;

    @Option(names = "--rate", paramLabel = "BYTES", converter = ByteSize.class, description = "The maximum number of bytes to copy per second, such as 50M. Default: unlimited.")
    private Long rate;

    @Option(names = "--hold-for", paramLabel = "TIME", converter = Millis.class, description = "How long the database keeps the blobs of the backup, unless --keep deletes the backup earlier; "
            + "0 for no hold. Default: 30d, or until the backup has copied all its blobs.")
    private Long holdFor;

    @Option(names = "--blobs", description = "Includes the blobs, and copies those that the destination lacks. Without direct access to a blob store, it reads through the server. Exits with 1 if some "
            + "are missing or damaged there. Default: \"backup.blobs\" of the configuration, or else on if the server stores any blobs.")
    private boolean withBlobs;

    @Option(names = "--no-blobs", description = "Omits the blobs. With --verify, it does not contact the blob stores.")
    private boolean withoutBlobs;

    @Option(names = "--list", description = "Lists the existing backups, their databases and the times that they cover, instead of creating one. Exits with 1 if "
            + "a backup's NAME.json is unreadable.")
    private boolean list;

    @Option(names = "--verify", description = "Verifies every byte of the existing backups, and that the held blobs of those without blobs exist, instead of creating one. It marks "
            + "damaged files, which the next backup replaces. Exits with 1 if a backup is damaged, a held blob is missing or unreachable, or no "
            + "backup is complete.")
    private boolean verify;

    @Option(names = "--prune", description = "Deletes the files that no backup has, and with --keep the old backups, instead of creating one. It needs neither the "
            + "database nor free space, and never deletes the newest intact backup.")
    private boolean prune;

    @Option(names = "--database", paramLabel = "ID", description = "With --prune and --keep: the database whose backups are deleted, as --list shows it. It is required if the "
            + "destination has several.")
    private String database;

    @Option(names = "--json", description = "Prints JSON instead of text.")
    private boolean json;

    @Mixin
    private S3Arguments s3;

    @Mixin
    private NamespaceArguments where;

    BackupCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        OldGenerationCollector.startIfEnabled();
        if (keep != null && keep < 1) {
            throw new CommandFailure(ExitCode.USAGE, "--keep must be at least 1, not " + keep);
        }
        if (rate != null && rate < 1) {
            throw new CommandFailure(ExitCode.USAGE, "--rate must be at least 1, not " + rate);
        }
        if (withBlobs && withoutBlobs) {
            throw new CommandFailure(ExitCode.USAGE, "specify either --blobs or --no-blobs");
        }
        if (prune && (list || verify || withBlobs || withoutBlobs || holdFor != null)) {
            throw new CommandFailure(ExitCode.USAGE,
                    "--prune takes no backup and checks none; combine it only with --keep and --database");
        }
        if (database != null && (!prune || keep == null)) {
            throw new CommandFailure(ExitCode.USAGE, "--database requires --prune and --keep");
        }
        if (!verify && (list || prune || !Boolean.TRUE.equals(choiceOfBlobs()))) {
            s3.requireBucketIfGiven(directory);
        }
        try (S3Arguments _ = s3) {
            BackupLocation location = new BackupLocation(directory);
            return prune ? prune(location) : list || verify ? look(location) : add(location);
        } catch (NokvException e) {
            Optional<String> remedy = e.code() == FailureCode.IO_ERROR ? ownershipRemedy(e) : Optional.empty();
            throw remedy.isEmpty() ? e : new NokvException(e.code(), e.getMessage() + remedy.get(), e);
        }
    }

    /** Returns the remedy for a destination to which another user, such as root, has added private files. */
    private Optional<String> ownershipRemedy(NokvException failure) {
        if (!String.valueOf(failure.getMessage()).endsWith("permission denied")
                || new BackupLocation(directory).isBucket()) {
            return Optional.empty();
        }
        return Optional.of("; if another user, such as root, has written to " + directory
                + ", give its files back with chown -R");
    }

    private int prune(BackupLocation location) {
        if (location.isArchive()) {
            throw new CommandFailure(ExitCode.USAGE, "--prune cannot delete from a tar file; start a new file instead");
        }
        // A mistyped location must not be initialized.
        location.open(() -> s3.connection(terminal)).close();
        try (BackupDirectory backups = location.openOrCreate(() -> s3.connection(terminal), new SystemClock())) {
            Pruning pruning = Pruning.alone(backups, keep == null ? 0 : keep, database);
            pruning.warnings().forEach(text -> terminal.warn(WarningCode.BACKUP_PROTECTION, text));
            Table table = new Table("removed_backups", "kept_backups");
            table.row(pruning.removed().size(), backups.names().size());
            table.print(terminal.out(), json);
        }
        return ExitCode.OK;
    }

    /** Returns whether the user has chosen to include the blobs, or null if there is no choice. */
    private @Nullable Boolean choiceOfBlobs() {
        return withBlobs || withoutBlobs ? Boolean.valueOf(withBlobs) : where.config().backup().blobs();
    }

    /** Returns the credentials for the blob stores, or null if the backup omits the blobs. */
    private @Nullable S3Settings blobAccess(BackupLocation location, Namespace namespace) {
        Boolean choice = choiceOfBlobs();
        if (choice == null ? location.isArchive() && !ServerBlobs.exist(namespace) : !choice) {
            return null;
        }
        if (location.isArchive()) {
            requirePrivate(Path.of(directory));
            requireUnshared(Path.of(directory));
        }
        return s3.settings();
    }

    /** A new tar file is private, like all new files in a backup directory. */
    private static void requirePrivate(Path archive) {
        try {
            if (Files.exists(archive)
                    && !PosixFilePermissions.toString(Files.getPosixFilePermissions(archive)).matches("...-..-..")) {
                throw new CommandFailure(ExitCode.FAILED, "cannot add blobs to " + archive
                        + ", because other users can read it; run chmod 600 on it, or use --no-blobs");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Rejects a tar file in a project or a Git repository. Unlike a backup directory, it cannot carry its own ignore rules. */
    private static void requireUnshared(Path archive) {
        for (Path at = archive.toAbsolutePath().normalize().getParent(); at != null; at = at.getParent()) {
            if (Project.isMarked(at) || Files.exists(at.resolve(".git"))) {
                throw new CommandFailure(ExitCode.FAILED, "cannot add blobs to " + archive
                        + ", because Git or a push would publish all files of all users; choose a place outside " + at
                        + ", or a backup directory, which both skip");
            }
        }
    }

    private int add(BackupLocation location) {
        if (keep != null && location.isArchive()) {
            throw new CommandFailure(ExitCode.USAGE,
                    "--keep requires a directory, because backups cannot be deleted from a tar file; "
                            + "start a new file and delete the old one instead");
        }
        // A stopped node and a directory of an earlier format are read from a copy, which cannot store a hold.
        boolean isLocal = where.address() == null && !where.isElsewhere()
                && DataDirectory.holdsDatabase(where.dataDirectory());
        boolean isNode = isLocal && DataDirectory.kindOf(where.dataDirectory()) == DataDirectory.Kind.NODE;
        boolean canHold = !isNode && !(isLocal && DataDirectory.formatOf(where.dataDirectory()) < StorageFormat.OLDEST);
        long holdMillis = holdFor == null ? BackupJob.DEFAULT_HOLD_MILLIS : holdFor;
        try (OpenNamespace open = where.openToInspect()) {
            BackupJob.Options options = new BackupJob.Options(location.canonical(),
                    Retention.manual(keep == null ? 0 : keep), canHold ? holdMillis : 0,
                    blobAccess(location, open.namespace()), holdFor != null, choiceOfBlobs() == null);
            BackupJob.Result result;
            try (BackupDirectory backups = location.openOrCreate(() -> s3.connection(terminal), new SystemClock())) {
                result = BackupJob.run(open.namespace(), backups, options, new SystemClock(), new Pace(rate)::took);
            }
            boolean hasBlobs = Boolean.TRUE.equals(choiceOfBlobs()) || result.added().backup().includesBlobs();
            print(result);
            if (!canHold && holdMillis != 0 && !hasBlobs) {
                terminal.warn(WarningCode.BACKUP_PROTECTION, isNode
                        ? "a backup of a stopped node holds no blobs, so the bytes of its "
                                + "files can be deleted by the cluster; back up a running node instead"
                        : "a backup of a directory with an earlier format holds no blobs, so the bytes of its files "
                                + "can be deleted; add --blobs, or back up the running server");
            }
            result.warnings().forEach(text -> terminal.warn(WarningCode.BACKUP_PROTECTION, text));
            Path blobs = BlobDirectories.beside(where.dataDirectory());
            if (Boolean.FALSE.equals(choiceOfBlobs()) && where.choice().project() != null
                    && where.choice().url() == null
                    && Files.isDirectory(blobs)) {
                terminal.err().println(
                        "note: this backup contains no blobs; to keep the bytes of the files, add --blobs or also copy "
                                + blobs);
            }
            List<String> losses = result.added().backup().losses();
            if (!losses.isEmpty()) {
                throw new CommandFailure(ExitCode.FAILED, String.join("; ", losses));
            }
        } catch (NamespaceException e) {
            if (where.address() == null || e.reason() != Reason.IO_ERROR && e.reason() != Reason.CLOSED) {
                throw e;
            }
            throw new CommandFailure(ExitCode.UNAVAILABLE,
                    "the connection to the server was lost: " + e.getMessage() + "; repeat the command to resume");
        }
        return ExitCode.OK;
    }

    private void print(BackupJob.Result result) {
        BackupDirectory.Added added = result.added();
        int removed = result.removed();
        String heldUntil = result.hold() == null || result.sharesBlobs()
                ? null
                : Times.ofMillis(result.hold().expiresAtMillis());
        Backup backup = added.backup();
        if (json) {
            Table table = new Table("name", "version", "files", "bytes", "new_files", "new_bytes", "removed_backups",
                    "held_until", "blobs", "new_blobs", "new_blob_bytes");
            table.row(backup.name(), backup.version(), backup.parts().size(), backup.bytes(), added.newParts(),
                    added.newBytes(), removed, heldUntil, backup.includesBlobs() ? backup.blobCount() : null,
                    result.newBlobs().count(), result.newBlobs().bytes());
            table.print(terminal.out(), true);
            return;
        }
        terminal.out()
                .println(String.format(Locale.ROOT, "backup %s: %,d bytes in %,d files (new: %,d bytes in %,d files)",
                        backup.name(), backup.bytes(), backup.parts().size(), added.newBytes(), added.newParts()));
        if (backup.includesBlobs()) {
            terminal.out().println(String.format(Locale.ROOT, "it includes %,d blobs (new: %,d bytes in %,d blobs)",
                    backup.blobCount(), result.newBlobs().bytes(), result.newBlobs().count()));
        }
        if (added.directBytes() > 0) {
            terminal.out()
                    .println(String.format(Locale.ROOT, "the nodes wrote %,d bytes directly", added.directBytes()));
        }
        if (heldUntil != null) {
            terminal.out().println("its blobs are held until " + heldUntil);
        }
        if (removed > 0) {
            terminal.out().println("backups removed: " + removed);
        }
    }

    private int look(BackupLocation location) {
        try (BackupDirectory backups = location.open(() -> s3.connection(terminal))) {
            return verify ? verify(backups) : list(backups);
        }
    }

    private int list(BackupDirectory backups) {
        Table table = new Table("name", "version", "files", "bytes", "covers_from", "covers_to", "database", "kind",
                "blobs");
        BackupInventory inventory = BackupInventory.read(backups);
        boolean isMistimed = false;
        for (BackupInventory.Entry entry : inventory.entries()) {
            RestorePoint.Coverage coverage = RestorePoint.Coverage.of(entry, inventory, System.currentTimeMillis());
            isMistimed |= coverage == null;
            table.row(entry.name(), entry.version(), entry.files(), entry.bytes(),
                    coverage == null ? null : coverage.from().toString(),
                    coverage == null ? null : coverage.to().toString(), entry.origin().databaseId(),
                    kind(entry.origin()),
                    entry.isSelfContained() ? "included" : entry.includesBlobs() ? "incomplete" : null);
        }
        if (isMistimed) {
            terminal.warn(WarningCode.MISTIMED_BACKUP, RestorePoint.MISTIMED);
        }
        inventory.unreadable().keySet()
                .forEach(name -> table.row(name, null, null, null, null, null, null, null, null));
        table.print(terminal.out(), json);
        inventory.unreadable()
                .forEach((name, error) -> terminal.err().println("cannot read backup " + name + ": " + error));
        return inventory.unreadable().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    /** Returns null for a backup of a release that did not record it. */
    private static String kind(Backup.Origin origin) {
        if (!origin.tiers().isEmpty()) {
            return String.join(",", origin.tiers());
        }
        return origin.isScheduled() ? "scheduled" : origin.takenAtMillis() == 0 ? null : "manual";
    }

    private int verify(BackupDirectory backups) {
        if (backups.names().isEmpty()) {
            throw new CommandFailure(ExitCode.FAILED, directory + " contains no complete backup");
        }
        Verification verification = Verification.run(backups, new Pace(rate)::took);
        verification.warnings().forEach(text -> terminal.warn(WarningCode.DAMAGED_BACKUP, text));
        Map<String, List<String>> damages = new HashMap<>();
        verification.backups().forEach(backup -> damages.put(backup.name(), backup.damages()));
        BackupInventory inventory = BackupInventory.read(backups);
        for (BackupInventory.Entry newest : inventory.newestOfEachDatabase(
                entry -> !withoutBlobs && !entry.includesBlobs() && !entry.origin().hold().isEmpty()
                        && List.of().equals(damages.get(entry.name())))) {
            HeldBlobCheck blobs = new HeldBlobCheck(s3.settings());
            blobs.run(backups, inventory, backups.read(newest.name()), DatabaseOptions.of(where.config()));
            blobs.warnings().forEach(text -> terminal.warn(WarningCode.INCOMPLETE_CHECK, text));
            damages.put(newest.name(), blobs.damages());
        }
        Table table = new Table("name", "version", "files", "bytes", "damage");
        for (Verification.Result backup : verification.backups()) {
            List<String> found = damages.get(backup.name());
            String damage = found.isEmpty() ? "none" : String.join("; ", found);
            if (backup.size() == null) {
                table.row(backup.name(), null, null, null, damage);
            } else {
                table.row(backup.name(), backup.size().version(), backup.size().files(), backup.size().bytes(), damage);
            }
        }
        table.print(terminal.out(), json);
        return damages.values().stream().allMatch(List::isEmpty) ? ExitCode.OK : ExitCode.FAILED;
    }
}
