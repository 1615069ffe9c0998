package io.nokv.server.cli.namespace;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.PathRollback;
import io.nokv.fsmeta.api.ResolvedPath;
import io.nokv.fsmeta.api.RollbackResult;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code nokv snapshot rollback}. */
@Command(name = "rollback", description = {"Makes a path hold what it held at an earlier version, in one transaction.",
        "It is nokv snapshot restore with --missing-files recreate, except that it fails if the change is too large for one "
                + "transaction."}, footer = {
                        "",
                        "Example: nokv snapshot rollback /datasets/imagenet run-42"})
final class SnapshotRollbackCommand extends NamespaceCommand.InMount {
    @Parameters(index = "0", paramLabel = "PATH", description = "The directory or file.")
    private String path = "";

    @Parameters(index = "1", paramLabel = "VERSION", description = "The label of a snapshot that covers the path, a version number, or a time such as "
            + "2026-01-31T08:30:00Z.")
    private String version = "";

    private final Terminal terminal;

    SnapshotRollbackCommand(Terminal terminal) {
        super(terminal);
        this.terminal = terminal;
    }

    @Override
    protected Table ask(Namespace namespace) {
        ResolvedPath wanted = SnapshotVersion.locate(namespace, mount(), path, version);
        RollbackResult result = PathRollback.run(namespace, mount(), NamespacePath.bytes(path), wanted.path().bytes(),
                wanted.version(), _ -> {});
        result.warning().ifPresent(text -> terminal.warn(WarningCode.OMITTED_OBJECTS, text));
        ImportedBytes.warn(terminal, namespace, mount(), path, result.commitVersion());
        Table table = new Table("mount", "path", "version", "changes", "commit_version");
        table.row(mount(), path, wanted.version(), result.changes(), result.commitVersion());
        return table;
    }
}
