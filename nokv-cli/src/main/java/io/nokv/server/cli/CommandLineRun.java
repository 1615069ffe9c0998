package io.nokv.server.cli;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.load.input.InputException;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.config.ConfigException;
import io.nokv.server.log.ProcessLog;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sqlline.ControlCharacters;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** One run of the command: parses the arguments, runs the command they name, turns failures into a sentence and an exit code. */
public final class CommandLineRun {
    private CommandLineRun() {}

    /** Returns the exit code; prints to {@code terminal} only. */
    public static int run(Terminal terminal, String... given) {
        String[] arguments = List.of(given).equals(List.of("--version")) ? new String[]{"version"} : given;
        if (List.of(arguments).equals(List.of("help", "commands"))) {
            terminal.help().print(NokvCommand.allCommands());
            return ExitCode.OK;
        }
        CommandLine line = NokvCommand.parser(terminal, arguments);
        line.setOut(new PrintWriter(terminal.help(), true, StandardCharsets.UTF_8));
        line.setErr(new PrintWriter(terminal.err(), true, StandardCharsets.UTF_8));
        line.setUsageHelpWidth(110);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setAbbreviatedOptionsAllowed(false);
        line.setParameterExceptionHandler(usageErrors(terminal));
        line.setExecutionExceptionHandler(failures(terminal));
        line.setExecutionStrategy(parsed -> {
            PathArguments.check(parsed);
            return FailOnWarnings.apply(parsed, terminal, new CommandLine.RunLast().execute(parsed));
        });
        return line.execute(arguments);
    }

    private static IParameterExceptionHandler usageErrors(Terminal terminal) {
        return (ParameterException e, String[] _) -> {
            terminal.err().println("nokv: " + sentence(e));
            String hint = e instanceof UnmatchedArgumentException unmatched && !unmatched.isUnknownOption()
                    ? WrongGuesses.hint(e.getCommandLine().getCommandSpec().qualifiedName(" "),
                            unmatched.getUnmatched().getFirst())
                    : null;
            if (hint != null) {
                terminal.err().println(hint);
                return ExitCode.USAGE;
            }
            UnmatchedArgumentException.printSuggestions(e, terminal.err());
            terminal.err().println("Try: nokv " + path(e.getCommandLine()) + "--help");
            return ExitCode.USAGE;
        };
    }

    /** Picocli counts arguments, also where a command was meant. */
    private static String sentence(ParameterException e) {
        if (!(e instanceof UnmatchedArgumentException unmatched) || unmatched.isUnknownOption()) {
            return e.getMessage();
        }
        String first = unmatched.getUnmatched().getFirst();
        return e.getCommandLine().getSubcommands().isEmpty()
                ? "unexpected argument '" + first + "'"
                : "unknown command '" + path(e.getCommandLine()) + first + "'";
    }

    private static String path(CommandLine line) {
        String name = line.getCommandSpec().qualifiedName(" ");
        return name.equals("nokv") ? "" : name.substring("nokv ".length()) + " ";
    }

    private static IExecutionExceptionHandler failures(Terminal terminal) {
        return (Exception e, CommandLine _, CommandLine.ParseResult _) -> {
            terminal.out().flush();
            ProcessLog.fail(terminal.err(), "nokv: " + sentence(e));
            return code(e);
        };
    }

    private static String sentence(Throwable failure) {
        return switch (failure) {
            case NamespaceException e -> ControlCharacters.escape(e.reason() + ": " + e.getMessage());
            case NokvException e -> e.code() + ": " + e.getMessage();
            case SqlFailure e -> e.sqlState() + " " + e.reason() + ": " + e.getMessage();
            case CommandFailure e -> e.getMessage();
            case ConfigException e -> e.getMessage();
            case InputException e -> ControlCharacters.escape(e.getMessage());
            default -> {
                StringBuilder text = new StringBuilder("unexpected failure, please report it: ").append(failure);
                for (StackTraceElement frame : failure.getStackTrace()) {
                    text.append(System.lineSeparator()).append("    at ").append(frame);
                }
                yield text.toString();
            }
        };
    }

    private static int code(Throwable failure) {
        return switch (failure) {
            case CommandFailure e -> e.exitCode();
            case ConfigException _ -> ExitCode.USAGE;
            case NokvException e when e.code() == FailureCode.LOCKED -> ExitCode.UNAVAILABLE;
            case NamespaceException e when e.reason() == Reason.LOCKED || e.reason() == Reason.OVERLOADED
                    || e.reason() == Reason.TIMEOUT ->
                ExitCode.UNAVAILABLE;
            default -> ExitCode.FAILED;
        };
    }
}
