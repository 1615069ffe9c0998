package io.nokv.server.cli.inspect;

import io.nokv.server.cli.support.ConfigArguments;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.ServerOptions;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.config.ConfigLayers;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code nokv config}. */
@Command(name = "config", description = "Validates and shows the server configuration.", footer = {
        "", "Example: nokv config check && nokv config show"}, subcommands = {
                ConfigCommand.Check.class, ConfigCommand.Show.class})
public final class ConfigCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Mixin
    private HelpOption help;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(),
                "a command is missing; nokv config --help lists the subcommands");
    }

    /** {@code nokv config check}. */
    @Command(name = "check", description = {
            "Validates the configuration.",
            "Reports invalid or misspelled fields with their line numbers, and exits with 2 if there are any. Accepts the "
                    + "options of nokv server, and reads the same environment variables."}, footer = {"",
                            "Example: nokv config check --config /etc/nokv/nokv.json"})
    static final class Check implements Callable<Integer> {
        private final Terminal terminal;

        @Mixin
        private ServerOptions server;

        @Mixin
        private ConfigArguments where = new ConfigArguments().ofServer();

        Check(Terminal terminal) {
            this.terminal = terminal;
        }

        @Override
        public Integer call() {
            List<String> problems = server.over(where.layers()).problems();
            problems.forEach(terminal.err()::println);
            if (!problems.isEmpty()) {
                return ExitCode.USAGE;
            }
            terminal.out().println(where.file() == null
                    ? "no nokv.json found; the settings from options and the environment are valid"
                    : where.file() + " is valid");
            return ExitCode.OK;
        }
    }

    /** {@code nokv config show}. */
    @Command(name = "show", description = {
            "Shows the effective configuration.",
            "Lists every field with its value and its source: default, file, environment or flag. "
                    + "Accepts the options of nokv server. For passwords and keys, it shows only the file "
                    + "names."}, footer = {
                            "", "Example: nokv config show --memory 2G"})
    static final class Show implements Callable<Integer> {
        private final Terminal terminal;

        @Option(names = "--json", description = "Prints JSON instead of a table.")
        private boolean json;

        @Mixin
        private ServerOptions server;

        @Mixin
        private ConfigArguments where = new ConfigArguments().ofServer();

        Show(Terminal terminal) {
            this.terminal = terminal;
        }

        @Override
        public Integer call() {
            Table table = new Table("field", "value", "from");
            for (ConfigLayers.Shown field : ConfigArguments.usable(() -> server.over(where.layers()).show())) {
                table.row(field.name(), json ? field.value() : field.text(), field.origin());
            }
            table.print(terminal.out(), json);
            return ExitCode.OK;
        }
    }
}
