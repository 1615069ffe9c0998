package io.nokv.server.cli.transfer;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.system.SystemClock;
import io.nokv.fsmeta.api.ClusterCopy;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.server.backup.Backup;
import io.nokv.server.backup.BackupDirectory;
import io.nokv.server.backup.Pruning;
import io.nokv.server.backup.RowBackups;
import io.nokv.server.cli.support.ByteSize;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.OpenNamespace;
import io.nokv.server.cli.support.Pace;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv backup}. */
@Command(name = "backup", description = {
        "Backs up the whole database.",
        "Adds a consistent backup to a directory or file. With --addr, it backs up a running "
                + "server or cluster without blocking writes. Otherwise it reads a data directory that is "
                + "not in use.",
        "Later backups to the same destination copy only new data, and an interrupted backup "
                + "resumes when you repeat the command. nokv restore can restore any of the backups."}, footer = {"",
                        "Example: nokv backup /backup/nokv --addr 127.0.0.1:8090 --keep 7",
                        "         nokv backup /backup/nokv --verify"})
public final class BackupCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Parameters(paramLabel = "DIR|FILE", description = "The backup directory, or a single file whose name ends in .tar. It is created if "
            + "necessary.")
    private Path directory;

    @Option(names = "--keep", paramLabel = "N", description = "After the backup, deletes all but the newest N backups of this database. Not available for a .tar file.")
    private Integer keep;

    @Option(names = "--rate", paramLabel = "BYTES", converter = ByteSize.class, description = "The maximum number of bytes to copy per second, such as 50M. Default: unlimited.")
    private Long rate;

    @Option(names = "--list", description = "Lists the existing backups instead of creating one.")
    private boolean list;

    @Option(names = "--verify", description = "Verifies every byte of the existing backups instead of creating one. Exits with 1 if a "
            + "backup is damaged or none is complete.")
    private boolean verify;

    @Option(names = "--json", description = "Prints JSON instead of text.")
    private boolean json;

    @Mixin
    private NamespaceArguments where;

    BackupCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (keep != null && keep < 1) {
            throw new CommandFailure(ExitCode.USAGE, "--keep must be at least 1, not " + keep);
        }
        if (rate != null && rate < 1) {
            throw new CommandFailure(ExitCode.USAGE, "--rate must be at least 1, not " + rate);
        }
        if (list || verify) {
            return look();
        }
        if (keep != null && BackupDirectory.isArchive(directory)) {
            throw new CommandFailure(ExitCode.USAGE,
                    "--keep requires a directory, because backups cannot be deleted from a tar file; "
                            + "start a new file and delete the old one instead");
        }
        try (OpenNamespace open = where.openExistingOrNode();
                BackupDirectory backups = BackupDirectory.openOrCreate(directory, new SystemClock())) {
            BackupDirectory.Added added = add(open.namespace(), backups);
            Pruning pruning = keep == null
                    ? new Pruning(0, List.of())
                    : Pruning.run(backups, open.namespace().mounts(), keep);
            print(added, pruning.removed());
            pruning.warnings().forEach(warning -> terminal.err().println("warning: " + warning));
        } catch (NamespaceException e) {
            if (where.address() == null || e.reason() != Reason.IO_ERROR && e.reason() != Reason.CLOSED) {
                throw e;
            }
            throw new CommandFailure(ExitCode.UNAVAILABLE,
                    "the connection to the server was lost: " + e.getMessage() + "; repeat the command to resume");
        }
        return ExitCode.OK;
    }

    /** Copies the rows of a cluster, or else the files of a single server, a stopped node or a node of release 0.2.0. */
    private BackupDirectory.Added add(Namespace namespace, BackupDirectory backups) {
        ClusterCopy rows;
        try {
            rows = namespace.copyCluster();
        } catch (NamespaceException e) {
            if (e.reason() != Reason.UNSUPPORTED) {
                throw e;
            }
            try (DatabaseCopy files = namespace.copyDatabase()) {
                return backups.add(files, new SystemClock(), new Pace(rate)::took);
            }
        }
        try (rows) {
            return new RowBackups(backups).add(rows, new SystemClock(), new Pace(rate)::took);
        }
    }

    private void print(BackupDirectory.Added added, int removed) {
        Backup backup = added.backup();
        if (json) {
            Table table = new Table("name", "version", "files", "bytes", "new_files", "new_bytes", "removed_backups");
            table.row(backup.name(), backup.version(), backup.parts().size(), backup.bytes(), added.newParts(),
                    added.newBytes(), removed);
            table.print(terminal.out(), true);
            return;
        }
        terminal.out()
                .println(String.format(Locale.ROOT, "backup %s: %,d bytes in %,d files (new: %,d bytes in %,d files)",
                        backup.name(), backup.bytes(), backup.parts().size(), added.newBytes(), added.newParts()));
        if (removed > 0) {
            terminal.out().println("backups removed: " + removed);
        }
    }

    private int look() {
        Table table = verify
                ? new Table("name", "version", "files", "bytes", "damage")
                : new Table("name", "version", "files", "bytes");
        boolean damaged = false;
        try (BackupDirectory backups = BackupDirectory.open(directory)) {
            if (verify && backups.names().isEmpty()) {
                throw new CommandFailure(ExitCode.FAILED, directory + " contains no complete backup");
            }
            for (String name : backups.names()) {
                Backup backup;
                try {
                    backup = backups.find(name);
                } catch (NokvException e) {
                    if (!verify || e.code() != FailureCode.CORRUPTION) {
                        throw e;
                    }
                    // The other backups may be whole.
                    damaged = true;
                    table.row(name, null, null, null, e.getMessage());
                    continue;
                }
                List<Object> row = new ArrayList<>(
                        List.of(name, backup.version(), backup.parts().size(), backup.bytes()));
                if (verify) {
                    List<String> damages = backups.verify(backup);
                    damaged |= !damages.isEmpty();
                    row.add(damages.isEmpty() ? "none" : String.join("; ", damages));
                }
                table.row(row.toArray());
            }
        }
        table.print(terminal.out(), json);
        return damaged ? ExitCode.FAILED : ExitCode.OK;
    }
}
