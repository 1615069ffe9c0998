package io.nokv.server.cli;

import io.nokv.server.cli.support.Terminal;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The arguments of a command that name local files. In the test's JVM, a relative one would start at the JVM's working directory. */
public final class LocalArguments {
    private static final Set<String> LABELS = Set.of("FILE", "DIR", "DIR|FILE", "SRC", "LOCATION", "LIST", "REPORT");

    private LocalArguments() {}

    /** Returns the arguments with each local path resolved against the terminal's directory. */
    public static String[] resolve(Terminal terminal, List<String> arguments) {
        String[] words = arguments.toArray(String[]::new);
        try {
            ParseResult parsed = NokvCommand.parser(terminal, words).setCaseInsensitiveEnumValuesAllowed(true)
                    .parseArgs(words);
            for (; parsed != null; parsed = parsed.subcommand()) {
                for (ArgSpec argument : parsed.matchedArgs()) {
                    if (LABELS.contains(argument.paramLabel())) {
                        argument.originalStringValues().forEach(value -> resolve(terminal, words, argument, value));
                    }
                }
            }
        } catch (ParameterException _) {
            // The command reports the same error when it runs.
        }
        return words;
    }

    private static void resolve(Terminal terminal, String[] words, ArgSpec argument, String value) {
        if (value.equals("-") || value.contains("://")) {
            return;
        }
        String absolute = terminal.environment().directory().resolve(value).normalize().toString();
        List<String> names = argument instanceof OptionSpec option ? List.of(option.names()) : List.of();
        for (int i = 1; i < words.length; i++) {
            if (words[i].equals(value) && (argument.isPositional() || names.contains(words[i - 1]))) {
                words[i] = absolute;
                return;
            }
            if (words[i].endsWith("=" + value) && names.contains(words[i].split("=", 2)[0])) {
                words[i] = words[i].split("=", 2)[0] + "=" + absolute;
                return;
            }
        }
    }
}
