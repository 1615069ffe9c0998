package io.nokv.server.cli.namespace;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv rm}: removes an entry, or a whole tree into the trash. */
@Command(name = "rm", description = {
        "Removes a file or directory.",
        "Without -r, a directory must be empty. With -r, the entry and everything below it move "
                + "to the trash in one step; nokv trash restore brings them back."}, footer = {
                        "", "Example: nokv rm -r /datasets/old"})
public final class RemoveCommand extends NamespaceCommand.InMount {
    @Option(names = {"-r", "--recursive"}, description = "Moves the entry and everything below it to the trash.")
    private boolean recursive;

    @Parameters(paramLabel = "PATH", description = "The entry to remove.")
    private String path;

    RemoveCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected Table ask(Namespace namespace) {
        Entry entry = namespace.lookupPath(mount(), NamespacePath.bytes(path), false, 0);
        if (entry.name() == null) {
            throw new CommandFailure(ExitCode.USAGE, "cannot remove the root directory: " + path);
        }
        namespace.apply(recursive
                ? new Mutation.RemoveSubtree(mount(), entry.parent(), entry.name())
                : entry.attributes().isDirectory()
                        ? new Mutation.RemoveDir(mount(), entry.parent(), entry.name())
                        : new Mutation.Unlink(mount(), entry.parent(), entry.name()),
                null);
        explain("Removed " + path
                + (entry.attributes().facts().source() == 0 ? "." : " from the index; its source is unchanged.")
                + (recursive ? " nokv trash list shows what can be restored." : ""));
        Table table = new Table("mount", "removed", "type", "inode");
        table.row(mount(), path, entry.attributes().type().toString(), entry.inode());
        return table;
    }
}
