package io.nokv.server.cli.transfer;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.exec.recovery.GraceNotice;
import io.nokv.server.backup.Backup;
import io.nokv.server.backup.BackupDirectory;
import io.nokv.server.backup.BackupLocation;
import io.nokv.server.backup.ClusterRestore;
import io.nokv.server.backup.Restore;
import io.nokv.server.backup.RestorePoint;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.OpenNamespace;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.trees.SubtreeCopy;
import io.nokv.server.trees.TableCopy;
import io.nokv.sqlline.ControlCharacters;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv restore}. */
@Command(name = "restore", description = {
        "Restores a database, mount or directory from a backup.",
        "By default, it restores the whole database into a new data directory. With --mount or "
                + "--path, it restores one mount or directory into an existing database or a running "
                + "server, under an unused name.",
        "The whole backup is verified first. If it is damaged, nothing is restored."}, footer = {"",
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
            + "backups. nokv backup --list shows the times that they cover.")
    private String asOf;

    @Option(names = "--mount", paramLabel = "MOUNT", description = "Restores only this mount. With --path, the default is the configured mount.")
    private String mount;

    @Option(names = "--path", paramLabel = "P", description = "Restores only this directory tree.")
    private String path;

    @Option(names = "--to-mount", paramLabel = "MOUNT", description = "The target mount, which is created if necessary. Default: the mount of the same name.")
    private String toMount;

    @Option(names = "--to", paramLabel = "P", description = "The target directory, which must not exist yet. Default: the original path.")
    private String to;

    @Option(names = "--as-node", description = "Restores only the replicas of the node that cluster.node and cluster.members configure. "
            + "Run the command on each node.")
    private boolean asNode;

    @Mixin
    private S3Arguments s3;

    @Mixin
    private NamespaceArguments where;

    RestoreCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        s3.requireBucketIfGiven(directory);
        BackupMoment wanted = BackupMoment.parse(asOf);
        try (S3Arguments _ = s3;
                BackupDirectory backups = new BackupLocation(directory).open(() -> s3.connection(terminal))) {
            RestorePoint point = wanted.find(backups, name);
            point.warnings().forEach(this::warn);
            Backup backup = point.backup();
            String moment = wanted.describe(backup);
            if (asNode && (mount != null || path != null)) {
                throw new CommandFailure(ExitCode.USAGE, "--as-node restores all mounts; omit --mount and --path");
            }
            if (mount != null || path != null) {
                return part(backups, point, moment);
            }
            if (to != null || toMount != null || where.address() != null) {
                throw new CommandFailure(ExitCode.USAGE,
                        "--addr, --to and --to-mount require --mount or --path; "
                                + "a whole database can be restored only into an empty data directory (--data)");
            }
            Path target = where.dataDirectory();
            if (asNode) {
                ClusterRestore.Share share = Restore.asNode(backups, point, target, where.config());
                terminal.out().println(String.format(Locale.ROOT,
                        "restored %s as node %d of the cluster %s, with %,d of the %,d regions of the backup "
                                + "from %s. Start it once all members are restored",
                        target, where.config().cluster().node(), share.cluster(), share.replicas(), share.regions(),
                        moment));
                terminal.out().println(GraceNotice.ofStoppedCluster());
                return ExitCode.OK;
            }
            // The server that will use the directory may keep trash and history for longer than this command's configuration.
            try (Database database = Restore.whole(backups, point, target,
                    DatabaseOptions.of(where.config()).keepingTrash())) {
                terminal.out()
                        .println(String.format(Locale.ROOT, "restored %s from the backup of %s: %,d bytes, %,d mounts",
                                target, moment, backup.bytes(), database.namespace().mounts().size()));
                RestoreNotices.print(terminal, database);
                if (where.config().store().isElsewhere()) {
                    terminal.err().println("warning: the PostgreSQL store is unchanged; to serve the restored "
                            + "database, remove \"store.url\" from the configuration");
                }
            }
        }
        return ExitCode.OK;
    }

    private void warn(String warning) {
        terminal.err().println("warning: " + ControlCharacters.escape(warning));
    }

    private int part(BackupDirectory backups, RestorePoint point, String moment) {
        String from = mount == null ? where.config().mount() : mount;
        String directory = path == null ? "/" : path;
        String target = to == null ? directory : to;
        byte[] source = NamespacePath.bytes(directory);
        byte[] place = NamespacePath.bytes(target);
        try (Database old = Restore.look(backups, point, DatabaseOptions.of(where.config()));
                OpenNamespace open = where.openOrCreate();
                MountContents contents = MountContents.open(old.namespace(), from,
                        ContentOptions.DEFAULT.withS3(s3.settings()))) {
            String into = toMount == null ? from : toMount;
            long names = SubtreeCopy.run(contents, source, open.namespace(), into, place, this::warn);
            terminal.out()
                    .println(String.format(Locale.ROOT, "restored %s in mount %s from the backup of %s: %,d entries",
                            target, into,
                            moment, names));
            if (directory.equals("/")) {
                tables(old.namespace(), from, open.namespace(), into, target.equals("/"));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ExitCode.OK;
    }

    /** Restores the tables of a whole mount. They belong to no directory, so they follow only a mount that keeps its root. */
    private void tables(LocalNamespace backup, String from, Namespace target, String into, boolean keepsRoot) {
        if (!keepsRoot) {
            try (NamespaceView view = backup.view(0)) {
                if (!view.tables(from).list().isEmpty()) {
                    warn("the tables of mount " + from + " were not restored; omit --to to restore them too");
                }
            }
            return;
        }
        int count = TableCopy.run(backup, from, target, into, this::warn);
        if (count > 0) {
            terminal.out().println(String.format(Locale.ROOT, "restored %,d %s in mount %s", count,
                    count == 1 ? "table" : "tables", into));
            warn("the restored files have new inode numbers, but the tables are unchanged; a column that stores inode"
                    + " numbers still has the old ones, which may now belong to other files");
        }
    }
}
