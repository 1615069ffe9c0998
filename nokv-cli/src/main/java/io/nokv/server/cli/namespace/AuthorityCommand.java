package io.nokv.server.cli.namespace;

import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code nokv authority}: who owns which subtree, and the way out when an owner is lost. */
@Command(name = "authority", description = {
        "Lists or revokes subtree authorities.",
        "A subtree authority gives one owner exclusive write access to a directory tree."}, footer = {
                "", "Example: nokv authority --revoke /runs/42"})
public final class AuthorityCommand extends NamespaceCommand.InMount implements NamespaceCommand.Inspection {
    @Option(names = "--revoke", paramLabel = "PATH", description = "First revokes the authority on this directory, which fences its owner and lets others "
            + "write again. For administrators only.")
    private String revoked;

    AuthorityCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public boolean onlyReads() {
        return revoked == null;
    }

    @Override
    protected Table ask(Namespace namespace) {
        if (revoked != null) {
            long directory = namespace.lookupPath(mount(), NamespacePath.bytes(revoked), true, 0).inode();
            if (namespace.authorities(mount()).stream().noneMatch(one -> one.directory() == directory)) {
                throw new CommandFailure(ExitCode.FAILED, revoked + " has no subtree authority of its own to revoke; "
                        + "nokv authority lists the directories that have one");
            }
            long era = namespace.changeAuthority(mount(), directory, SubtreeAuthority.Action.SEIZE, "nokv authority", 0)
                    .era();
            namespace.changeAuthority(mount(), directory, SubtreeAuthority.Action.RELEASE, "", era);
        }
        Table table = new Table("directory", "owner", "era", "successor");
        namespace.authorities(mount())
                .forEach(one -> table.row(one.directory(), shown(one.owner()), one.era(), shown(one.successor())));
        return table;
    }

    private static String shown(String name) {
        return name.isEmpty() ? null : NameEscapes.escape(name.getBytes(StandardCharsets.UTF_8));
    }
}
