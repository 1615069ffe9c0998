package io.nokv.server.cli;

import io.nokv.server.cli.cluster.ClusterCommand;
import io.nokv.server.cli.cluster.ExecutionCommand;
import io.nokv.server.cli.cluster.MigrateCommand;
import io.nokv.server.cli.gateway.FuseCommand;
import io.nokv.server.cli.gateway.RelayCommand;
import io.nokv.server.cli.gateway.S3Command;
import io.nokv.server.cli.inspect.ConfigCommand;
import io.nokv.server.cli.inspect.DoctorCommand;
import io.nokv.server.cli.inspect.FsckCommand;
import io.nokv.server.cli.inspect.ManifestCommand;
import io.nokv.server.cli.inspect.StatsCommand;
import io.nokv.server.cli.inspect.VersionCommand;
import io.nokv.server.cli.inspect.VlogCommand;
import io.nokv.server.cli.namespace.AttributeCommands;
import io.nokv.server.cli.namespace.AuthorityCommand;
import io.nokv.server.cli.namespace.BlobsCommand;
import io.nokv.server.cli.namespace.DraftCommand;
import io.nokv.server.cli.namespace.MountCommand;
import io.nokv.server.cli.namespace.QuotaCommand;
import io.nokv.server.cli.namespace.RemoveCommand;
import io.nokv.server.cli.namespace.SnapshotCommand;
import io.nokv.server.cli.namespace.TrashCommand;
import io.nokv.server.cli.sql.McpCommand;
import io.nokv.server.cli.sql.SqlCommand;
import io.nokv.server.cli.sql.UserCommand;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cli.transfer.BackupCommand;
import io.nokv.server.cli.transfer.ExportCommand;
import io.nokv.server.cli.transfer.HoldCommand;
import io.nokv.server.cli.transfer.ImportCommand;
import io.nokv.server.cli.transfer.LoadCommand;
import io.nokv.server.cli.transfer.MarkRestoredCommand;
import io.nokv.server.cli.transfer.PullCommand;
import io.nokv.server.cli.transfer.PushCommand;
import io.nokv.server.cli.transfer.RestoreCommand;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code nokv} without a command: explains itself. */
@Command(name = "nokv", synopsisSubcommandLabel = "COMMAND", sortOptions = false, description = "NoKV is a database for file system metadata, with SQL and gRPC interfaces.", footerHeading = "%nExit codes: 0 success; 1 failure; 2 invalid arguments or configuration; 3 the database "
        + "is in use by another process, or the server is unreachable.%n%n", footer = {"Getting started:",
                "  nokv quickstart            imports /usr/share and opens the SQL shell",
                "  nokv COMMAND --help        shows the options of a command, and an example"})
final class NokvCommand implements Runnable {
    private static final List<Class<?>> COMMANDS = List.of(QuickstartCommand.class, SqlCommand.class,
            ServerCommand.class, ClusterCommand.class, MigrateCommand.class, ImportCommand.class, MountCommand.class,
            BlobsCommand.class, QuotaCommand.class, UserCommand.class, SnapshotCommand.class, DraftCommand.class,
            PushCommand.class, PullCommand.class,
            RemoveCommand.class,
            AttributeCommands.Chown.class, AttributeCommands.Chmod.class, AuthorityCommand.class, TrashCommand.class,
            BackupCommand.class, RestoreCommand.class, MarkRestoredCommand.class, HoldCommand.class,
            ExportCommand.class,
            LoadCommand.class, StatsCommand.class,
            ExecutionCommand.class, ConfigCommand.class, DoctorCommand.class, McpCommand.class, S3Command.class,
            FuseCommand.class, RelayCommand.class, FsckCommand.class,
            ManifestCommand.class, VlogCommand.class, VersionCommand.class, HelpCommand.class);

    @Spec
    private CommandSpec spec;

    @Mixin
    private HelpOption help;

    /** With the one command that {@code arguments} begin with, else with all: reading the options of all takes half a second. */
    static CommandLine parser(Terminal terminal, String... arguments) {
        List<Class<?>> named = COMMANDS.stream().filter(command -> arguments.length > 0 && command != HelpCommand.class
                && command.getAnnotation(Command.class).name().equals(arguments[0])).limit(1).toList();
        TerminalFactory factory = new TerminalFactory(terminal);
        CommandLine line = new CommandLine(new NokvCommand(), factory);
        (named.isEmpty() ? COMMANDS : named).forEach(command -> line.addSubcommand(new CommandLine(command, factory)));
        return line;
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing; nokv --help lists the commands");
    }
}
