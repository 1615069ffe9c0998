package io.nokv.server.cli.transfer;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.exec.recovery.GraceNotice;
import io.nokv.server.backup.Backup;
import io.nokv.server.backup.BackupDirectory;
import io.nokv.server.backup.BackupLocation;
import io.nokv.server.backup.BlobRestore;
import io.nokv.server.backup.ClusterRestore;
import io.nokv.server.backup.Restore;
import io.nokv.server.backup.RestorePoint;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.OldGenerationCollector;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.ServerFile;
import io.nokv.sqlline.ControlCharacters;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv restore}. */
@Command(name = "restore", description = {
        "Restores a database, mount, directory or table from a backup.",
        "By default, it restores the whole database into a new data directory. With --mount, "
                + "--path or --table, it restores only that part into an existing database or a running "
                + "server, under an unused name.",
        "The backup of the database is verified first. If it is damaged, nothing is restored."}, footer = {"",
                "Example: nokv restore /backup/nokv --data /var/lib/nokv",
                "         nokv restore /backup/nokv --path /datasets/a --to /datasets/a-of-monday --addr 127.0.0.1:8090"})
public final class RestoreCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Parameters(paramLabel = "DIR|FILE", description = "The backup directory or file, or s3://BUCKET/PREFIX.")
    private String directory;

    @Option(names = "--backup", paramLabel = "NAME", description = "The backup to restore, as shown by nokv backup --list. Default: the newest, if all backups "
            + "are of one database.")
    private String name;

    @Option(names = "--as-of", paramLabel = "TIME", description = "Restores the state at this time, such as 2026-01-31T08:30Z, or version, from the history in the "
            + "backups. nokv backup --list shows the times that they cover. With --mount, --path or --table, it also accepts "
            + "the label or version of any snapshot in the backups.")
    private String asOf;

    @Mixin
    private PartialRestoreArguments part;

    @Option(names = "--as-node", description = "Restores only the replicas of the node that cluster.node and cluster.members configure. Run the command on each "
            + "node. It needs a backup of a running cluster or a PostgreSQL store.")
    private boolean asNode;

    @Option(names = "--blobs", paramLabel = "local|recorded|none", description = "Where a whole restore writes the blobs that the backup includes: beside the data directory, into the "
            + "stores that the mounts record, or nowhere. Default: local, or recorded with --as-node. With none, it reads them from the recorded stores, and verifies their checksums. Exits with 1 if some are damaged or missing.")
    private String blobTarget;

    @Mixin
    private S3Arguments s3;

    @Mixin
    private NamespaceArguments where;

    RestoreCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        OldGenerationCollector.startIfEnabled();
        BlobRestore.Target blobStores = blobStores();
        if (blobStores == BlobRestore.Target.LOCAL) {
            s3.requireBucketIfGiven(directory);
        }
        BlobRestore blobs = new BlobRestore(blobStores, s3.settings());
        part.validate(asNode, where.namesServer());
        BackupMoment wanted = BackupMoment.parse(part.isPartial() ? null : asOf);
        try (S3Arguments _ = s3;
                BackupDirectory backups = new BackupLocation(directory).open(() -> s3.connection(terminal))) {
            if (part.isPartial()) {
                new PartialRestoreRun(terminal, part, where, s3, backups).run(name, asOf);
                return ExitCode.OK;
            }
            RestorePoint point = wanted.find(backups, name);
            point.warnings().forEach(this::warn);
            Backup backup = point.backup();
            String moment = wanted.describe(backup);
            where.requireLocal();
            if (where.isElsewhere()) {
                throw new CommandFailure(ExitCode.USAGE, "cannot restore a whole backup into a PostgreSQL store;"
                        + " restore it into a directory with --data, and remove \"store.url\" to serve that");
            }
            Path target = where.dataDirectory();
            if (ServerFile.find(target) != null) {
                throw new CommandFailure(ExitCode.FAILED, "cannot restore into " + target
                        + ": the directory is not empty, and a server has it open; stop the server and move the directory away, or specify another one with --data");
            }
            if (asNode) {
                ClusterRestore.Share share = Restore.asNode(backups, point, target, where.config(), blobs);
                terminal.out().println(String.format(Locale.ROOT,
                        "restored %s as node %d of the cluster %s, with %,d of the %,d regions of the backup "
                                + "from %s. Start it once all members are restored",
                        target, where.config().cluster().node(), share.cluster(), share.replicas(), share.regions(),
                        moment));
                terminal.out().println(GraceNotice.ofStoppedCluster());
                RestoredAccess.printForNode(terminal, Restore.users(backups, point));
                return report(blobs);
            }
            // The server that will use the directory may keep trash and history for longer than this command's configuration.
            try (Database database = Restore.whole(backups, point, target,
                    DatabaseOptions.of(where.config()).keepingTrash(), blobs)) {
                terminal.out()
                        .println(String.format(Locale.ROOT, "restored %s from the backup of %s: %,d bytes, %,d mounts",
                                target, moment, backup.bytes(), database.namespace().mounts().size()));
                where.protectFromGit();
                RestoreNotices.print(terminal, database);
            }
        }
        return report(blobs);
    }

    private BlobRestore.Target blobStores() {
        if (blobTarget == null) {
            return asNode ? BlobRestore.Target.RECORDED : BlobRestore.Target.LOCAL;
        }
        if (part.isPartial()) {
            throw new CommandFailure(ExitCode.USAGE, "--blobs applies only to a restore of the whole database");
        }
        if (!blobTarget.matches(asNode ? "recorded|none" : "local|recorded|none")) {
            throw new CommandFailure(ExitCode.USAGE,
                    "--blobs must be " + (asNode ? "" : "local, ") + "recorded or none, not " + blobTarget);
        }
        return BlobRestore.Target.valueOf(blobTarget.toUpperCase(Locale.ROOT));
    }

    private int report(BlobRestore blobs) {
        blobs.notices().forEach(notice -> terminal.out().println(ControlCharacters.escape(notice)));
        blobs.warnings().forEach(warning -> terminal.warn(WarningCode.INCOMPLETE_CHECK, warning));
        blobs.damages().forEach(damage -> terminal.err().println("the restore is incomplete: " + damage));
        return blobs.damages().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    private void warn(String warning) {
        terminal.warn(WarningCode.OMITTED_OBJECTS, warning);
    }
}
