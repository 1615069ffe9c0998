package io.nokv.server.reference;

import static io.nokv.server.reference.Markdown.code;
import static io.nokv.server.reference.Markdown.codes;
import static io.nokv.server.reference.Markdown.header;
import static io.nokv.server.reference.Markdown.row;
import static io.nokv.server.reference.Markdown.text;

import io.nokv.server.cli.CommandModel;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The lists of commands and options, with the texts of {@code --help}. */
final class CommandListings {
    private static final String HEADER = header("argument", "meaning");

    /** A set of options that several commands share, and that the manual lists once. */
    private record Group(String name, String target, List<OptionSpec> options) {}

    private final Map<String, CommandSpec> commands = CommandModel.commands();
    private final Group database = group("database", "../commands.md#database-options", "nokv rm", "--data");
    private final Group connection = group("connection", "../commands.md#connection-options", "nokv rm", "--user");
    private final Group client = group("client", "../commands.md#client-options", "nokv rm", "--addr", "--json");
    private final List<Group> groups = List.of(group("server", "server.md#server-options", "nokv server", "--listen"),
            group("import", "transfer.md#import-options", "nokv import", "--delete"),
            group("cluster", "../commands.md#cluster-options", "nokv cluster nodes", "--addr"),
            group("S3", "../commands.md#s3-options", "nokv import", "--profile"), client, database, connection);

    /** Creates the group of all options that are declared in the same classes as the given ones. */
    private Group group(String name, String target, String command, String... samples) {
        CommandSpec spec = Objects.requireNonNull(commands.get(command), command);
        return new Group(name, target,
                Stream.of(samples).map(spec::findOption).flatMap(sample -> spec.options().stream()
                        .filter(option -> isListed(option) && declarer(option).equals(declarer(sample)))).toList());
    }

    private static Class<?> declarer(OptionSpec option) {
        return ((Member) option.userObject()).getDeclaringClass();
    }

    private static boolean isListed(OptionSpec option) {
        // The manual describes these two once for all commands.
        return !option.usageHelp() && !option.longestName().equals("--fail-on-warnings");
    }

    Listing options() {
        return new Listing(HEADER,
                groups.stream().collect(Collectors.toMap(Group::name, group -> rows(group.options))));
    }

    Listing commands() {
        Map<String, String> items = new TreeMap<>();
        commands.forEach((name, command) -> {
            if (!name.equals("nokv") && !name.equals("nokv help")) {
                items.put(name, describe(command));
            }
        });
        return new Listing("", items);
    }

    private String describe(CommandSpec command) {
        List<String> paragraphs = new ArrayList<>();
        if (!command.positionalParameters().isEmpty()) {
            paragraphs.add(code(command.qualifiedName(" ") + command.positionalParameters().stream().map(parameter -> {
                String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
                return parameter.arity().min() == 0 ? " [" + label + "]" : " " + label;
            }).collect(Collectors.joining())));
        }
        List<String> help = Stream.of(command.usageMessage().header(), command.usageMessage().description())
                .flatMap(Stream::of).filter(line -> !line.isBlank()).map(Markdown::text).toList();
        // The first line is only a summary, so it joins the next paragraph.
        paragraphs.add(help.stream().limit(2).collect(Collectors.joining(" ")));
        help.stream().skip(2).forEach(paragraphs::add);

        List<ArgSpec> own = new ArrayList<>(command.positionalParameters());
        command.options().stream().filter(CommandListings::isListed).forEach(own::add);
        List<String> shared = removeShared(own);
        if (!own.isEmpty()) {
            paragraphs.add((HEADER + rows(own)).strip());
        }
        if (!shared.isEmpty()) {
            paragraphs.add((own.isEmpty() ? "Accepts " : "Also accepts ")
                    + String.join(", ", shared).replaceFirst(", ([^,]*)$", " and $1") + ".");
        }
        return String.join("\n\n", paragraphs);
    }

    /** Removes the options that the manual lists in another place, and returns references to them. */
    private List<String> removeShared(List<ArgSpec> arguments) {
        List<String> references = new ArrayList<>();
        if (removeAll(arguments, List.of(Objects.requireNonNull(commands.get("nokv rm")).findOption("--mount")))) {
            references.add("[`--mount`](../commands.md#common-options)");
        }
        for (Group group : groups) {
            List<Group> parts = group.equals(client) ? List.of(client, database, connection) : List.of(group);
            if (removeAll(arguments, parts.stream().flatMap(part -> part.options.stream()).toList())) {
                references.add("the [" + group.name + " options](" + group.target + ")");
            }
        }
        return references;
    }

    /** Removes the options if the arguments include all of them, with the same descriptions. */
    private static boolean removeAll(List<ArgSpec> arguments, List<OptionSpec> options) {
        List<String> wanted = options.stream().map(CommandListings::identity).toList();
        return arguments.stream().map(CommandListings::identity).toList().containsAll(wanted)
                && arguments.removeIf(argument -> wanted.contains(identity(argument)));
    }

    private static String identity(ArgSpec argument) {
        return names(argument) + String.join(" ", argument.description());
    }

    /** Returns the positional arguments, and then the options by name, because reflection finds annotated methods in no fixed order. */
    private static String rows(List<? extends ArgSpec> arguments) {
        return arguments.stream()
                .sorted(Comparator
                        .comparing(argument -> argument instanceof OptionSpec option ? option.longestName() : ""))
                .map(argument -> row(names(argument),
                        text(String.join(" ", argument.description()))
                                + (argument.isOption() && argument.required() ? " Required." : "")))
                .collect(Collectors.joining());
    }

    private static String names(ArgSpec argument) {
        if (!(argument instanceof OptionSpec option)) {
            return code(argument.paramLabel());
        }
        String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
        return codes(Stream.of(option.names()).map(name -> name + value).toList());
    }
}
