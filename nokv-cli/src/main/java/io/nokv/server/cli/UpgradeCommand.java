package io.nokv.server.cli;

import io.nokv.base.format.StorageFormat;
import io.nokv.fsmeta.api.FormatStatus;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.UpgradeCheck;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.OpenNamespace;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.sqlline.ControlCharacters;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code nokv upgrade}. */
@Command(name = "upgrade", description = {
        "Finalizes an upgrade by activating the newest storage format, and private files on all mounts.",
        "It first lists the entries that become private to their creators.",
        "Until then, the previous release can open the database again. The step needs an administrator, and cannot be undone.",
        "Every server of the database must run the new release, and may keep running. If the command is interrupted, repeat it."}, footer = {
                "", "Example: nokv upgrade --addr localhost:8090"})
final class UpgradeCommand implements Callable<Integer> {
    /** The server scans the inodes of each mount within the call. */
    private static final Duration SCAN_TIMEOUT = Duration.ofDays(1);

    private final Terminal terminal;

    @Mixin
    private NamespaceArguments where = new NamespaceArguments();

    @Option(names = "--check", description = "Only lists the entries that other logins would lose.")
    private boolean checks;

    @Option(names = "--keep-shared", description = "Keeps all existing entries shared. Only later entries can then be private.")
    private boolean keepsShared;

    UpgradeCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (checks && keepsShared) {
            throw new CommandFailure(ExitCode.USAGE,
                    "--check changes nothing, so it cannot be combined with --keep-shared");
        }
        try (OpenNamespace open = open()) {
            FormatStatus before = open.namespace().storageFormat();
            boolean lists = checks || (before.newest() == StorageFormat.NEWEST && !keepsShared);
            long listed = lists ? listLostEntries(open.namespace()) : 0;
            if (checks) {
                terminal.out().println(listed == 0
                        ? "no entry becomes private"
                        : "to keep one of these entries shared, run chmod g+r on it; to keep all, finalize with --keep-shared");
                return ExitCode.OK;
            }
            // An interrupted finalization can have activated the format already.
            int active = open.namespace().finalizeUpgrade(keepsShared).active();
            terminal.out().println(before.isPending()
                    ? "finalized the upgrade: the database has format " + active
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

    /** Prints the entries that become private, and returns their number. */
    private long listLostEntries(Namespace namespace) {
        long count = 0;
        for (Mount mount : namespace.mounts()) {
            long from = 0;
            do {
                UpgradeCheck page = namespace.checkUpgrade(mount.name(), from);
                page.entries().forEach(entry -> terminal.out().println(ControlCharacters
                        .escape(mount.name() + ":" + entry.path() + " becomes private to " + entry.creator())));
                count += page.entries().size();
                from = page.next();
            } while (from != 0);
        }
        return count;
    }

    private OpenNamespace open() {
        if (where.address() != null) {
            return where.remote(SCAN_TIMEOUT);
        }
        if (checks) {
            return where.openToInspect(DatabaseOptions.of(where.config()).keepingTrash());
        }
        Database database = where.openKeepingTrash();
        return new OpenNamespace(database.namespace(), database::close);
    }
}
