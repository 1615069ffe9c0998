package io.nokv.server.cli.namespace;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.RestoreResult.Missing;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.log.Amounts;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv snapshot restore}: a tree as it was. */
@Command(name = "restore", description = {
        "Reverts a directory tree to an earlier version.",
        "Only the differences are written. Entries are matched by inode number, and a large restore commits in batches. Use "
                + "nokv snapshot rollback for a single file, for a directory that was replaced by another, or if the change must be "
                + "one transaction."}, footer = {
                        "", "Example: nokv snapshot restore /datasets/imagenet run-42"})
final class SnapshotRestoreCommand extends NamespaceCommand.InMount {
    /** As people type it. */
    private enum MissingFiles {
        refuse, skip, recreate
    }

    @Parameters(index = "0", paramLabel = "PATH", description = "The directory.")
    private String path;

    @Parameters(index = "1", paramLabel = "VERSION", description = "The label of a snapshot that covers the directory, a version number, or a time such as "
            + "2026-01-31T08:30:00Z.")
    private String version;

    @Option(names = "--missing-files", paramLabel = "HOW", description = "How to handle files without a content reference "
            + "that were deleted permanently or moved out of the directory, so that their bytes cannot be restored: "
            + "refuse fails the restore, skip omits them, and recreate creates them with only their attributes. Default: refuse.")
    private MissingFiles missing = MissingFiles.refuse;

    SnapshotRestoreCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected Table ask(Namespace namespace) {
        long directory = SnapshotVersion.present(namespace, mount(), path);
        long wanted = SnapshotVersion.findByInode(namespace, mount(), path, directory, version,
                this::warnOfReplacement);
        if (directory == 0) {
            directory = SnapshotVersion.removedDirectory(namespace, mount(), path, wanted, version);
        } else {
            SnapshotVersion.requireSameDirectory(namespace, mount(), path, directory, wanted, version);
        }
        RestoreResult result = namespace.restoreSubtree(mount(), directory, wanted,
                Missing.valueOf(missing.name().toUpperCase(Locale.ROOT)), _ -> {});
        explain("Restored " + path + " to " + version + " with " + Amounts.count(result.changes(), "change", "changes")
                + "."
                + (result.missing() == 0
                        ? ""
                        : " The bytes of " + Amounts.count(result.missing(), "file", "files")
                                + " could not be restored."));
        Table table = new Table("mount", "path", "version", "changes", "missing");
        table.row(mount(), path, wanted, result.changes(), result.missing());
        return table;
    }
}
