package io.nokv.server.cli.namespace;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.server.backup.BackupDirectory;
import io.nokv.server.backup.BackupLocation;
import io.nokv.server.backup.BlobRepair;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.S3Options;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.s3.S3Connection;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The command {@code nokv blobs repair}. */
@Command(name = "repair", description = {"Replaces the missing and damaged blobs of a mount from a backup.",
        "It reads all blobs that the mount needs, with direct access to the store, and takes intact copies from the backups that include blobs. The "
                + "server can keep running. Exits with 1 if no backup has a needed blob."}, footer = {"",
                        "Example: nokv blobs repair /backup/nokv --mount datasets"})
final class BlobRepairCommand extends NamespaceCommand.InMount implements NamespaceCommand.Inspection {

    private final Terminal terminal;

    @Parameters(paramLabel = "DIR|FILE", description = "The backup directory or file, or s3://BUCKET/PREFIX.")
    private String location = "";

    @Mixin
    private S3Options s3 = new S3Options();

    private boolean hasLostBlobs;

    BlobRepairCommand(Terminal terminal) {
        super(terminal);
        this.terminal = terminal;
    }

    @Override
    protected Table ask(Namespace namespace) {
        BackupLocation source = new BackupLocation(location);
        try (S3Connection bucket = source.isBucket()
                ? new S3Connection(s3.settings().withDefaultEndpoint(), terminal.err()::println)
                : null;
                BackupDirectory backups = source.open(() -> Objects.requireNonNull(bucket))) {
            BlobRepair.Result result = BlobRepair.run(namespace, mount(), backups, s3.settings());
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
    }

    @Override
    protected int exitCode() {
        return hasLostBlobs ? ExitCode.FAILED : ExitCode.OK;
    }
}
