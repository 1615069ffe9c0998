package io.nokv.server.cli.transfer;

import io.nokv.server.backup.Backup;
import io.nokv.server.backup.BackupDirectory;
import io.nokv.server.backup.Restore;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.OpenNamespace;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cluster.ClusterRestore;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.load.SubtreeCopy;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv restore}. */
@Command(name = "restore", description = {
        "Makes a data directory of a backup: the whole database as it was, for a server to be started on.",
        "With --mount or --path it brings one mount or one directory back into a database that exists or is served, under a name that is free.",
        "Every byte of the backup is checked first; of a damaged one nothing is restored."}, footer = {"",
                "Example: nokv restore /backup/nokv --data /var/lib/nokv",
                "         nokv restore /backup/nokv --path /datasets/a --to /datasets/a-of-monday --addr 127.0.0.1:8090"})
public final class RestoreCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Parameters(paramLabel = "DIR|FILE", description = "The directory with the backups, or their file.")
    private Path directory;

    @Option(names = "--backup", paramLabel = "NAME", description = "Which one, as nokv backup --list names it; default: the newest.")
    private String name;

    @Option(names = "--mount", paramLabel = "MOUNT", description = "Only this mount of the backup; with --path the default is that of the configuration.")
    private String mount;

    @Option(names = "--path", paramLabel = "P", description = "Only this directory of the mount, with all below.")
    private String path;

    @Option(names = "--to-mount", paramLabel = "MOUNT", description = "Takes what --mount or --path names; made when it does not exist; default: the same.")
    private String toMount;

    @Option(names = "--to", paramLabel = "P", description = "The directory that it becomes, which does not exist yet; default: the same path.")
    private String to;

    @Option(names = "--as-node", description = "Restores only the share of the node that \"cluster.node\" and \"cluster.members\" configure. Run it for each member.")
    private boolean asNode;

    @Mixin
    private NamespaceArguments where;

    RestoreCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (BackupDirectory backups = BackupDirectory.open(directory)) {
            Backup backup = backups.find(name);
            if (asNode && (mount != null || path != null)) {
                throw new CommandFailure(ExitCode.USAGE, "--as-node restores all mounts; omit --mount and --path");
            }
            if (mount != null || path != null) {
                return part(backups, backup);
            }
            if (to != null || toMount != null || where.address() != null) {
                throw new CommandFailure(ExitCode.USAGE,
                        "--addr, --to and --to-mount go with --mount or --path; the whole database"
                                + " becomes an empty data directory, --data");
            }
            Path target = where.dataDirectory();
            if (asNode) {
                ClusterRestore.Share share = Restore.asNode(backups, backup, target, where.config());
                terminal.out().println(String.format(Locale.ROOT,
                        "%s is node %d of the cluster %s, with %,d of the %,d regions of %s. Start it once all members"
                                + " are restored",
                        target, where.config().cluster().node(), share.cluster(), share.replicas(), share.regions(),
                        backup.created()));
                return ExitCode.OK;
            }
            try (Database database = Restore.whole(backups, backup, target, DatabaseOptions.of(where.config()))) {
                terminal.out().println(String.format(Locale.ROOT, "%s is the database of %s: %,d bytes, %,d mounts",
                        target, backup.created(), backup.bytes(), database.namespace().mounts().size()));
            }
        }
        return ExitCode.OK;
    }

    private int part(BackupDirectory backups, Backup backup) {
        String from = mount == null ? where.config().mount() : mount;
        String directory = path == null ? "/" : path;
        String target = to == null ? directory : to;
        byte[] source = NamespacePath.bytes(directory);
        byte[] place = NamespacePath.bytes(target);
        try (Database old = Restore.look(backups, backup, DatabaseOptions.of(where.config()));
                OpenNamespace open = where.openOrCreate()) {
            String into = toMount == null ? from : toMount;
            long names = SubtreeCopy.run(old.namespace(), from, source, open.namespace(), into, place);
            terminal.out().println(String.format(Locale.ROOT, "%s of mount %s is that of %s: %,d names", target, into,
                    backup.created(), names));
        }
        return ExitCode.OK;
    }
}
