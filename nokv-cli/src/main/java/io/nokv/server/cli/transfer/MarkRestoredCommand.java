package io.nokv.server.cli.transfer;

import io.nokv.fsmeta.runtime.RestoreMarker;
import io.nokv.server.cli.support.ConfigArguments;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.database.Database;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code nokv mark-restored}. */
@Command(name = "mark-restored", description = {
        "Prepares a copied data directory or a restored PostgreSQL store for use.",
        "Like nokv restore, it ends all sessions, skips inode numbers and fencing tokens, and stops the release of blobs. Run it before you start a server on the copy."}, footer = {
                "", "Example: nokv mark-restored --data /var/lib/nokv"})
public final class MarkRestoredCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private ConfigArguments where = new ConfigArguments();

    MarkRestoredCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (Database database = where.openKeepingTrash()) {
            RestoreMarker.write(database.store());
        }
        // Opening the database completes the restore.
        try (Database database = where.openKeepingTrash()) {
            terminal.out().println("marked " + database + " as restored");
            RestoreNotices.print(terminal, database);
        }
        return ExitCode.OK;
    }
}
