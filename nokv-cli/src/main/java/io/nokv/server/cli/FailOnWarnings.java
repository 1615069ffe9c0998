package io.nokv.server.cli;

import io.nokv.base.error.WarningCode;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Terminal;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** The option that turns the warnings of a command into a failure. The help of {@code nokv} describes it once for all commands. */
final class FailOnWarnings {
    private static final String NAME = "--fail-on-warnings";
    /** The commands that report through a log or a shell instead. They reject the option, which could not have any effect. */
    private static final Set<String> UNSUPPORTED = Set.of("server", "fuse", "s3", "relay", "mcp", "sql", "quickstart",
            "help");

    private FailOnWarnings() {}

    /** Adds the option to a command and its subcommands. */
    static CommandLine addTo(CommandLine command) {
        if (!UNSUPPORTED.contains(command.getCommandName())) {
            addBelow(command);
        }
        return command;
    }

    private static void addBelow(CommandLine command) {
        // An alias lists a subcommand twice.
        if (command.getCommandSpec().findOption(NAME) == null) {
            command.getCommandSpec().addOption(OptionSpec.builder(NAME).arity("0").hidden(true).build());
            command.getSubcommands().values().forEach(FailOnWarnings::addBelow);
        }
    }

    /** Returns the exit code of a command that has returned {@code code}. */
    static int apply(ParseResult parsed, Terminal terminal, int code) {
        if (code != ExitCode.OK || terminal.warnings().isEmpty() || !isGiven(parsed)) {
            return code;
        }
        terminal.err().println("nokv: the command has completed, but " + NAME + " fails it for: "
                + terminal.warnings().stream().map(WarningCode::label).collect(Collectors.joining(", ")));
        return ExitCode.FAILED;
    }

    private static boolean isGiven(ParseResult parsed) {
        return parsed.hasMatchedOption(NAME) || (parsed.hasSubcommand() && isGiven(parsed.subcommand()));
    }
}
