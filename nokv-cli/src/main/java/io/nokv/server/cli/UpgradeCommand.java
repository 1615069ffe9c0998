package io.nokv.server.cli;

import io.nokv.base.format.StorageFormat;
import io.nokv.fsmeta.api.FormatStatus;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.OpenNamespace;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.database.Database;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code nokv upgrade}. */
@Command(name = "upgrade", description = {"Finalizes an upgrade by activating the newest storage format.",
        "Until then, the previous release can open the database again. The step needs an administrator, and cannot be undone.",
        "Every server of the database must run the new release, and may keep running. If the command is interrupted, repeat it."}, footer = {
                "", "Example: nokv upgrade --addr localhost:8090"})
final class UpgradeCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private NamespaceArguments where = new NamespaceArguments();

    UpgradeCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (OpenNamespace open = open()) {
            FormatStatus before = open.namespace().storageFormat();
            terminal.out().println(before.isPending()
                    ? "finalized the upgrade: the database has format " + activate(open.namespace())
                            + ", which earlier releases cannot open"
                    : "nothing to finalize: the database has format " + before.active());
            if (before.newest() < StorageFormat.NEWEST) {
                terminal.err().println("note: the server runs release " + StorageFormat.releaseOf(before.newest())
                        + "; format " + StorageFormat.NEWEST
                        + " needs this command again after every server is upgraded");
            }
        }
        return ExitCode.OK;
    }

    private static int activate(Namespace namespace) {
        try {
            return namespace.finalizeUpgrade().active();
        } catch (NamespaceException e) {
            if (e.reason() != Reason.LOCKED) {
                throw e;
            }
            // A server reports the details of this reason only in its log.
            throw new CommandFailure(ExitCode.UNAVAILABLE, "cannot finalize the upgrade while another program, such as"
                    + " pg_dump, uses the tables of the store; try again when it has finished");
        }
    }

    private OpenNamespace open() {
        if (where.address() != null) {
            return where.openExisting();
        }
        Database database = where.openKeepingTrash();
        return new OpenNamespace(database.namespace(), database::close);
    }
}
