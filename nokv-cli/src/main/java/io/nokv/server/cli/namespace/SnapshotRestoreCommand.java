package io.nokv.server.cli.namespace;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.PathRestore;
import io.nokv.fsmeta.api.ResolvedPath;
import io.nokv.fsmeta.api.RestoreResult.Missing;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.log.Amounts;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv snapshot restore}. */
@Command(name = "restore", description = {
        "Gives a path its state at an earlier version, and changes nothing elsewhere.",
        "It also works after the directory was renamed, replaced or deleted. Entries keep their inode numbers where possible, and "
                + "displaced entries go to the trash. A large restore commits in batches, and resumes after a crash."}, footer = {
                        "", "Example: nokv snapshot restore /datasets/imagenet run-42"})
final class SnapshotRestoreCommand extends NamespaceCommand.InMount {
    /** As people type it. */
    private enum MissingFiles {
        refuse, skip, recreate
    }

    @Parameters(index = "0", paramLabel = "PATH", description = "The directory or file.")
    private String path;

    @Parameters(index = "1", paramLabel = "VERSION", description = "The label of a snapshot that covers the path, a version number, or a time such as "
            + "2026-01-31T08:30:00Z.")
    private String version;

    @Option(names = "--missing-files", paramLabel = "HOW", description = "How to handle files without a content reference "
            + "that were deleted permanently or moved out of the directory, so that their bytes cannot be restored: "
            + "refuse fails the restore, skip omits them, and recreate creates them with only their attributes. Default: refuse.")
    private MissingFiles missing = MissingFiles.refuse;

    private final Terminal terminal;

    SnapshotRestoreCommand(Terminal terminal) {
        super(terminal);
        this.terminal = terminal;
    }

    @Override
    protected Table ask(Namespace namespace) {
        ResolvedPath found = SnapshotVersion.locate(namespace, mount(), path, version);
        long wanted = found.version();
        PathRestore.Result result = namespace.restorePath(mount(),
                PathRestore.resolve(namespace, mount(), NamespacePath.bytes(path), found.path().bytes(), wanted, true,
                        Missing.valueOf(missing.name().toUpperCase(Locale.ROOT))),
                _ -> {});
        result.warning().ifPresent(text -> terminal.warn(WarningCode.OMITTED_OBJECTS, text));
        if (result.changes() > 0) {
            ImportedBytes.warn(terminal, namespace, mount(), path, result.commitVersion());
        }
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
