package io.nokv.server.cli.namespace;

import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.OwnedReport;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cli.support.Times;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code nokv mount}: the life of namespace trees. */
@Command(name = "mount", description = {
        "Registers, retires, purges and lists mounts.",
        "A mount is an independent directory tree in the database."}, footer = {
                "",
                "Example: nokv mount register datasets"}, subcommands = {
                        MountCommand.Register.class, MountCommand.Retire.class, MountCommand.Purge.class,
                        MountStorageCommands.Show.class, MountStorageCommands.Change.class,
                        MountCommand.ListMounts.class, ConfirmBlobsCommand.class})
public final class MountCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private HelpOption help;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(),
                "missing subcommand; use register, retire, purge, storage, set-storage, confirm-blobs or list");
    }

    private static Table table(List<Mount> mounts) {
        Table table = new Table("mount", "root_inode", "schema_version", "state", "registered_at", "retired_at");
        for (Mount mount : mounts) {
            table.row(mount.name(), mount.rootInode(), mount.schemaVersion(),
                    mount.state().name().toLowerCase(Locale.ROOT), Times.ofMillis(mount.registeredAtMillis()),
                    Times.ofMillis(mount.retiredAtMillis()));
        }
        return table;
    }

    @Command(name = "register", description = {
            "Creates a mount with an empty root directory.",
            "If the mount already exists, nothing changes."}, footer = {
                    "", "Example: nokv mount register datasets"})
    static final class Register extends NamespaceCommand {
        @Parameters(paramLabel = "MOUNT", description = "The name of the mount.")
        private String name;

        Register(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected boolean makesDatabase() {
            return true;
        }

        @Override
        protected Table ask(Namespace namespace) {
            return table(List.of(namespace.registerMount(name)));
        }
    }

    @Command(name = "retire", description = {
            "Makes a mount permanently read-only.",
            "Its name cannot be reused. Asks for confirmation if standard input is a terminal."}, footer = {
                    "", "Example: nokv mount retire datasets"})
    static final class Retire extends NamespaceCommand {
        @Parameters(paramLabel = "MOUNT", description = "The name of the mount.")
        private String name;

        @Option(names = "--yes", description = "Skips the confirmation.")
        private boolean yes;

        private final Terminal terminal;

        Retire(Terminal terminal) {
            super(terminal);
            this.terminal = terminal;
        }

        @Override
        protected Table ask(Namespace namespace) {
            if (!yes && terminal.interactiveInput() && namespace.mount(name).state() == Mount.State.ACTIVE
                    && !terminal.confirms("Retire mount " + name + "? It will be permanently read-only.")) {
                throw new CommandFailure(ExitCode.FAILED,
                        "mount " + name + " was not changed, because the prompt was not confirmed");
            }
            return table(List.of(namespace.retireMount(name)));
        }
    }

    @Command(name = "purge", description = {
            "Permanently deletes all entries of a retired mount.",
            "The server deletes them in the background. Snapshots keep their entries. Asks for "
                    + "confirmation if standard input is a terminal."}, footer = {
                            "", "Example: nokv mount purge datasets"})
    static final class Purge extends NamespaceCommand {
        @Parameters(paramLabel = "MOUNT", description = "The name of the mount.")
        private String name;

        @Option(names = "--yes", description = "Skips the confirmation.")
        private boolean yes;

        private final Terminal terminal;

        Purge(Terminal terminal) {
            super(terminal);
            this.terminal = terminal;
        }

        @Override
        protected Table ask(Namespace namespace) {
            if (namespace.mount(name).state() == Mount.State.RETIRED) {
                OwnedReport.ofPurge(terminal, namespace, name, Namespace.ROOT_INODE);
            }
            if (!yes && terminal.interactiveInput()
                    && !terminal.confirms("Permanently delete all entries of mount " + name + "?")) {
                throw new CommandFailure(ExitCode.FAILED,
                        "mount " + name + " was not changed, because the prompt was not confirmed");
            }
            return table(List.of(namespace.purgeMount(name)));
        }
    }

    @Command(name = "list", description = "Lists all mounts, including retired ones.", footer = {"",
            "Example: nokv mount list --json"})
    static final class ListMounts extends NamespaceCommand implements NamespaceCommand.Inspection {
        ListMounts(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected Table ask(Namespace namespace) {
            return table(namespace.mounts());
        }
    }
}
