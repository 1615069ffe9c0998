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
import io.nokv.server.cli.team.LoginCommand;
import io.nokv.server.cli.team.LogoutCommand;
import io.nokv.server.cli.team.SecureCommand;
import io.nokv.server.cli.transfer.BackupCommand;
import io.nokv.server.cli.transfer.DiffCommand;
import io.nokv.server.cli.transfer.ExportCommand;
import io.nokv.server.cli.transfer.HoldCommand;
import io.nokv.server.cli.transfer.HookCommand;
import io.nokv.server.cli.transfer.ImportCommand;
import io.nokv.server.cli.transfer.LoadCommand;
import io.nokv.server.cli.transfer.LogCommand;
import io.nokv.server.cli.transfer.MarkRestoredCommand;
import io.nokv.server.cli.transfer.MergeCommand;
import io.nokv.server.cli.transfer.PruneCommand;
import io.nokv.server.cli.transfer.PullCommand;
import io.nokv.server.cli.transfer.PushCommand;
import io.nokv.server.cli.transfer.RecheckCommand;
import io.nokv.server.cli.transfer.RestoreCommand;
import io.nokv.server.cli.transfer.TrackCommand;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code nokv} without a command: explains itself. */
@Command(name = "nokv", synopsisSubcommandLabel = "COMMAND", sortOptions = false, description = "NoKV is a database for file system metadata, with SQL and gRPC interfaces.", footer = {
        "",
        "New here? Run nokv quickstart --init --same-path. nokv COMMAND --help explains a command.",
        "nokv help commands lists all commands, such as those for teams, backups and clusters."})
final class NokvCommand implements Runnable, Terminal.Owner {
    private static final String EXIT_CODES = """

            Exit codes: 0 success; 1 failure; 2 invalid arguments or configuration; 3 the database is in use by another
            process, or the server is unreachable. With --fail-on-warnings, a command that has printed a warning exits
            with 1.
            """;
    /** The commands that the top-level help lists, so that it fits a screen of 24 lines. */
    private static final Set<Class<?>> FIRST_COMMANDS = Set.of(InitCommand.class, StatusCommand.class, SqlCommand.class,
            ServerCommand.class, ImportCommand.class, LoadCommand.class, TrackCommand.class, PushCommand.class,
            PullCommand.class, LogCommand.class, FuseCommand.class, S3Command.class);

    /** The commands of one job, which the help lists under a heading. */
    private record Group(String heading, List<Class<?>> commands) {}

    private static final List<Group> GROUPS = List.of(
            new Group("Start here",
                    List.of(InitCommand.class, StatusCommand.class, QuickstartCommand.class, SqlCommand.class,
                            ServerCommand.class, VersionCommand.class,
                            HelpCommand.class)),
            new Group("Index existing storage",
                    List.of(ImportCommand.class, LoadCommand.class, ExportCommand.class, RecheckCommand.class,
                            RelayCommand.class,
                            McpCommand.class)),
            new Group("Version datasets",
                    List.of(TrackCommand.class, PushCommand.class, PullCommand.class, MergeCommand.class,
                            LogCommand.class, DiffCommand.class,
                            PruneCommand.class, HookCommand.class, SnapshotCommand.class, DraftCommand.class)),
            new Group("Serve files", List.of(FuseCommand.class, S3Command.class, BlobsCommand.class)),
            new Group("Work in a team", List.of(SecureCommand.class, LoginCommand.class, LogoutCommand.class)),
            new Group("Manage the namespace",
                    List.of(MountCommand.class, UserCommand.class, QuotaCommand.class, RemoveCommand.class,
                            TrashCommand.class, AttributeCommands.Chown.class, AttributeCommands.Chmod.class)),
            new Group("Back up and restore",
                    List.of(BackupCommand.class, RestoreCommand.class, MarkRestoredCommand.class, HoldCommand.class)),
            new Group("Operate servers",
                    List.of(ClusterCommand.class, MigrateCommand.class, ConfigCommand.class,
                            UpgradeCommand.class, DoctorCommand.class,
                            StatsCommand.class, FsckCommand.class)),
            new Group("Inspect internals",
                    List.of(ManifestCommand.class, VlogCommand.class, ExecutionCommand.class, AuthorityCommand.class)));
    private static final List<Class<?>> COMMANDS = GROUPS.stream().flatMap(group -> group.commands().stream()).toList();

    @Spec
    private CommandSpec spec;

    @Mixin
    private HelpOption help;

    private final Terminal terminal;

    private NokvCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Terminal terminal() {
        return terminal;
    }

    /**
     * Returns a parser with the command that the arguments start with. Reading the options of all commands takes half a second, so it does that only
     * if the first argument is {@code help}, an option or absent. For an unknown command it has only the names, from which it makes suggestions.
     */
    static CommandLine parser(Terminal terminal, String... arguments) {
        List<Class<?>> named = COMMANDS.stream().filter(command -> arguments.length > 0 && command != HelpCommand.class
                && command.getAnnotation(Command.class).name().equals(arguments[0])).limit(1).toList();
        TerminalFactory factory = new TerminalFactory(terminal);
        CommandLine line = new CommandLine(new NokvCommand(terminal), factory);
        if (named.isEmpty() && arguments.length > 0 && arguments[0].matches("[^-@].*")
                && !arguments[0].equals("help")) {
            COMMANDS.forEach(
                    command -> line.addSubcommand(command.getAnnotation(Command.class).name(), CommandSpec.create()));
            // Otherwise "nokv du -h" prints the help and exits with 0.
            line.getCommandSpec().parser().stopAtUnmatched(true);
        } else {
            (named.isEmpty() ? COMMANDS : named)
                    .forEach(command -> line.addSubcommand(FailOnWarnings.addTo(new CommandLine(command, factory))));
        }
        line.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_OPTION_LIST);
        line.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
                _ -> groupedCommands(FIRST_COMMANDS::contains, ""));
        return line;
    }

    /** Returns the output of {@code nokv help commands}. */
    static String allCommands() {
        return groupedCommands(_ -> true, "\n").stripLeading() + EXIT_CODES;
    }

    private static String groupedCommands(Predicate<Class<?>> isListed, String separator) {
        StringBuilder text = new StringBuilder();
        for (Group group : GROUPS) {
            List<Class<?>> listed = group.commands().stream().filter(isListed).toList();
            if (!listed.isEmpty()) {
                text.append("%s%s:%n".formatted(text.isEmpty() ? "\n" : separator, group.heading()));
            }
            for (Class<?> type : listed) {
                Command command = type.getAnnotation(Command.class);
                String[] summary = command.header().length > 0 ? command.header() : command.description();
                text.append("  %-14s %s%n".formatted(command.name(), summary[0]));
            }
        }
        return text.toString();
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing; nokv --help lists the commands");
    }
}
