package io.nokv.server.cli.namespace;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code nokv snapshot clone}: a tree as it was, beside what there is. */
@Command(name = "clone", description = {
        "Copies an earlier version of a directory tree to a new path.",
        "The copy consists of new inodes."}, footer = {
                "", "Example: nokv snapshot clone /datasets/imagenet run-42 /datasets/imagenet-42"})
final class SnapshotCloneCommand extends NamespaceCommand.InMount {
    @Parameters(index = "0", paramLabel = "PATH", description = "The directory to copy, by the path that it had at that version.")
    private String path;

    @Parameters(index = "1", paramLabel = "VERSION", description = "The label of a snapshot that covers the directory, a version number, or a time such as "
            + "2026-01-31T08:30:00Z.")
    private String version;

    @Parameters(index = "2", paramLabel = "TO", description = "The path of the copy.")
    private String to;

    SnapshotCloneCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected Table ask(Namespace namespace) {
        TreeRef from = SnapshotVersion.tree(namespace, mount(), path, version, 0);
        int slash = to.lastIndexOf('/');
        long parent = NamespacePath.find(namespace, mount(), slash <= 0 ? "/" : to.substring(0, slash)).inode();
        Table table = new Table("mount", "path", "inode");
        table.row(mount(), to, namespace.cloneSubtree(mount(), from.directory(), from.version(), parent,
                FileName.ofEscaped(to.substring(slash + 1)), _ -> {}));
        return table;
    }
}
