package io.nokv.server.cli.namespace;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.server.backup.BackupDirectory;
import io.nokv.server.backup.BackupLocation;
import io.nokv.server.backup.BlobRepair;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.S3Options;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.s3.S3Connection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code nokv blobs repair}. */
@Command(name = "repair", description = {
        "Replaces the missing and damaged blobs of a mount from a backup or from local files.",
        "It reads all blobs that the mount needs, with direct access to the store, and takes intact copies from the backups that include blobs. The "
                + "server can keep running. Exits with 1 if it finds no copy of a needed blob."}, footer = {"",
                        "Example: nokv blobs repair /backup/nokv --mount datasets",
                        "         nokv blobs repair --from-files ./images"})
final class BlobRepairCommand extends NamespaceCommand.InMount implements NamespaceCommand.Inspection {

    private final Terminal terminal;

    @Parameters(paramLabel = "DIR|FILE", description = "The backup directory or file, or s3://BUCKET/PREFIX.")
    private String location = "";

    @Option(names = "--from-files", description = "Takes the bytes from the local files in DIR, or from FILE, instead of a backup. It uses a file only if it has the SHA-256 "
            + "that a push has recorded.")
    private boolean fromFiles;

    @Mixin
    private S3Options s3 = new S3Options();

    private boolean hasLostBlobs;

    BlobRepairCommand(Terminal terminal) {
        super(terminal);
        this.terminal = terminal;
    }

    @Override
    protected Table ask(Namespace namespace) {
        BlobRepair.Result result = fromFiles ? repairFromFiles(namespace) : repairFromBackups(namespace);
        hasLostBlobs = !result.lost().isEmpty();
        if (hasLostBlobs) {
            terminal.err().println("the repair is incomplete: " + location + " has no intact copy of "
                    + result.lost().size() + " blobs, such as " + result.lost().getFirst()
                    + "; list their files with nokv blobs check");
        }
        Table table = new Table("mount", "checked", "repaired", "lost");
        table.row(mount(), result.checked(), result.repaired(), result.lost().size());
        return table;
    }

    private BlobRepair.Result repairFromBackups(Namespace namespace) {
        BackupLocation source = new BackupLocation(location);
        try (S3Connection bucket = source.isBucket()
                ? new S3Connection(s3.settings().withDefaultEndpoint(), terminal.err()::println)
                : null;
                BackupDirectory backups = source.open(() -> Objects.requireNonNull(bucket))) {
            return BlobRepair.run(namespace, mount(), backups, s3.settings());
        }
    }

    private BlobRepair.Result repairFromFiles(Namespace namespace) {
        Path top = Path.of(location);
        if (!Files.exists(top)) {
            throw new CommandFailure(ExitCode.USAGE,
                    "--from-files needs a local directory or file, but " + location + " does not exist");
        }
        return BlobRepair.fromFiles(namespace, mount(), top, s3.settings(),
                warning -> terminal.warn(WarningCode.INCOMPLETE_CHECK, warning));
    }

    @Override
    protected int exitCode() {
        return hasLostBlobs ? ExitCode.FAILED : ExitCode.OK;
    }
}
