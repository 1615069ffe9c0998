package io.nokv.server.cli.transfer;

import io.nokv.fsmeta.api.BackupHold;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cli.support.Times;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code nokv hold}. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields.
@Command(name = "hold", description = "Lists and drops the holds of backups on blobs.", footer = {"",
        "Example: nokv hold list"}, subcommands = {HoldCommand.ListHolds.class, HoldCommand.Drop.class})
public final class HoldCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    HelpOption help;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing subcommand; use list or drop");
    }

    private static Table table(List<BackupHold> holds) {
        Table table = new Table("id", "destination", "backup", "created_at", "expires_at");
        holds.forEach(hold -> table.row(hold.id(), hold.destination(), hold.isFinished() ? hold.backup() : null,
                Times.ofMillis(hold.createdAtMillis()), Times.ofMillis(hold.expiresAtMillis())));
        return table;
    }

    @Command(name = "list", description = "Lists the holds that have not expired.", footer = {"",
            "Example: nokv hold list --addr 127.0.0.1:8090"})
    static final class ListHolds extends NamespaceCommand implements NamespaceCommand.Inspection {
        ListHolds(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected Table ask(Namespace namespace) {
            return table(namespace.contents().holds());
        }
    }

    @Command(name = "drop", description = "Drops a hold, so that the blobs of its backup can be released.", footer = {
            "", "Example: nokv hold drop 20261220T143005.123Z --addr 127.0.0.1:8090"})
    static final class Drop extends NamespaceCommand {
        @Parameters(paramLabel = "NAME", description = "The id of the hold, or the name of its backup.")
        private String name;

        Drop(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected Table ask(Namespace namespace) {
            List<BackupHold> named = namespace.contents().holds().stream()
                    .filter(hold -> hold.id().equals(name) || (hold.isFinished() && hold.backup().equals(name)))
                    .toList();
            if (named.size() != 1) {
                throw new CommandFailure(ExitCode.FAILED, named.isEmpty()
                        ? "NOT_FOUND: there is no hold " + name + "; see nokv hold list"
                        : "several backups have the name " + name + "; specify the id that nokv hold list shows");
            }
            namespace.contents().dropHold(named.getFirst().id());
            return table(named);
        }
    }
}
