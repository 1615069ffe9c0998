package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.server.cli.CommandModel;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.config.Bounds;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.CommandSpec;

/** The reference pages on commands, configuration and metrics, compared with the program. */
class CommandsReferenceTest {
    /** An option with its value, or a positional argument. */
    private static final Pattern ARGUMENT = Pattern
            .compile("(?<![\\w-])(--?[a-zA-Z][\\w-]*)(?: [A-Z:]+)?|[A-Z_]+(?:\\[:/PATH])?");
    private static final Pattern SHARED = Pattern.compile("Each subcommand (.*)accepts (.*)");

    private final Page page = Page.joined("docs/reference/commands.md", "docs/reference/configuration.md",
            "docs/reference/metrics.md");
    private final Page commands = Page.joined(
            Page.allIn("docs/reference/commands").stream().map(Page::name).toArray(String[]::new));

    @Test
    void everyCommandIsDescribedWithEveryOption() {
        Map<String, TreeSet<String>> expected = new TreeMap<>();
        Map<String, TreeSet<String>> described = new TreeMap<>();
        for (Map.Entry<String, CommandSpec> command : CommandModel.commands().entrySet()) {
            String name = command.getKey();
            if (!name.equals("nokv") && !name.equals("nokv help")) {
                expected.put(name, arguments(command.getValue()));
                described.put(name, described(name));
            }
        }
        assertEquals(expected, described);
        assertEquals(List.copyOf(expected.keySet()), Stream.of(2, 3).flatMap(level -> commands.headings(level).stream())
                .filter(heading -> heading.startsWith("nokv ")).sorted().toList());
    }

    private static TreeSet<String> arguments(CommandSpec command) {
        TreeSet<String> names = new TreeSet<>();
        command.options().forEach(option -> names.addAll(List.of(option.names())));
        command.positionalParameters().forEach(parameter -> names.add(parameter.paramLabel()));
        return names;
    }

    /** Returns the arguments in a command's synopsis and table, and those that it or its parent "accepts". */
    private TreeSet<String> described(String command) {
        Page section = ownText(command);
        TreeSet<String> names = new TreeSet<>(List.of("-h", "--help"));
        if (section.lines().contains("| argument | meaning |")) {
            names.addAll(argumentsIn(section));
        }
        for (String line : section.lines()) {
            if (line.startsWith("Accepts ") || line.startsWith("Also accepts ")) {
                names.addAll(accepted(line));
            } else if (line.startsWith("`" + command + " ")) {
                ARGUMENT.matcher(Page.code(line).getFirst()).results()
                        .forEach(found -> names.add(found.group(1) == null ? found.group() : found.group(1)));
            }
        }
        String[] words = command.split(" ");
        if (words.length == 3) {
            for (String line : ownText(words[0] + " " + words[1]).lines()) {
                Matcher shared = SHARED.matcher(line);
                if (shared.matches() && !Page.code(shared.group(1)).contains(words[2])) {
                    names.addAll(accepted(shared.group(2)));
                }
            }
        }
        return names;
    }

    /** Returns the section of a command without those of its subcommands. */
    private Page ownText(String command) {
        return new Page(command,
                commands.section(command).lines().stream().takeWhile(line -> !line.startsWith("#")).toList());
    }

    /** Returns the options that a sentence names, and those of the groups that it links to. */
    private List<String> accepted(String sentence) {
        Map<String, List<Page>> groups = Map.of("[database options]", List.of(page.section("Database options")),
                "[connection options]", List.of(page.section("Connection options")), "[client options]",
                Stream.of("Client options", "Database options", "Connection options").map(page::section).toList(),
                "[S3 options]", List.of(page.section("S3 options")), "[cluster options]",
                List.of(page.section("Cluster options")), "[server options]", List.of(commands.section("nokv server")),
                "[import options]", List.of(commands.section("Import options")));
        List<String> names = new ArrayList<>(Page.code(sentence));
        groups.forEach((link, sections) -> {
            if (sentence.contains(link)) {
                sections.forEach(section -> names.addAll(argumentsIn(section)));
            }
        });
        return names;
    }

    private static List<String> argumentsIn(Page section) {
        return section.table("argument", "meaning").stream().flatMap(row -> Page.code(row.getFirst()).stream())
                .map(span -> span.split(" ")[0]).toList();
    }

    @Test
    void everyFieldOfTheConfigurationIsListedWithItsDefault() throws ReflectiveOperationException {
        Map<String, String> expected = new TreeMap<>();
        fields("", NokvConfig.defaults(), expected);
        assertEquals(expected, configurationColumn(1));
    }

    @Test
    void everyNumberOfTheConfigurationIsListedWithItsRange() {
        Map<String, String> expected = new TreeMap<>();
        NokvConfig.bounds().forEach(b -> expected.put(b.field(),
                amount(b, b.least()) + " to " + amount(b, b.most())));
        Map<String, String> described = configurationColumn(2);
        described.values().removeIf(String::isEmpty);
        assertEquals(expected, described);
    }

    /** Returns one column of the configuration page's tables, by field name. */
    private static Map<String, String> configurationColumn(int column) {
        Page configuration = Page.of("docs/reference/configuration.md");
        Map<String, String> values = new TreeMap<>();
        configuration.headings(2).stream().filter(heading -> !heading.equals("Configuration"))
                .forEach(heading -> values
                        .putAll(configuration.section(heading).map(0, column, "field", "default", "range", "meaning")));
        return values;
    }

    /** "64 KiB" for bytes, "65,536" for what is counted. */
    private static String amount(Bounds bounds, long value) {
        String shown = bounds.show(value);
        return shown.contains(" ") ? shown : String.format(Locale.ROOT, "%,d", value);
    }

    private static void fields(String path, Record record, Map<String, String> into)
            throws ReflectiveOperationException {
        for (RecordComponent field : record.getClass().getRecordComponents()) {
            Object value = field.getAccessor().invoke(record);
            if (value instanceof Record section) {
                fields(path + field.getName() + ".", section, into);
            } else {
                into.put(path + field.getName(), String.valueOf(value));
            }
        }
    }

    @Test
    void everyExitCodeIsListed() throws IOException, IllegalAccessException {
        TreeSet<String> expected = new TreeSet<>();
        for (Field code : ExitCode.class.getFields()) {
            expected.add(String.valueOf(code.getInt(null)));
        }
        String launcher = Files.readString(SourceTree.resolve("nokv"))
                + Files.readString(SourceTree.resolve("build-tools/source-tree.bash"));
        for (String added : List.of("4", "5")) {
            assertTrue(launcher.contains("die " + added + " "), "the launcher never ends with " + added);
            expected.add(added);
        }
        expected.add("130");
        expected.add("143");
        assertEquals(expected, new TreeSet<>(page.map(0, 1, "exit code", "meaning").keySet()));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aRunningServerHasTheEndpointsAndGroupsThatAreListed(@TempDir Path directory) throws Exception {
        NokvConfig config = LocalServer.config();
        try (LocalServer server = LocalServer.start(directory.resolve("data"), config);
                HttpClient client = HttpClient.newHttpClient()) {
            List<String> answered = new ArrayList<>();
            for (String path : page.map(0, 1, "path", "response").keySet()) {
                answered.add(path + " " + get(client, server, path).statusCode());
            }
            assertEquals(List.of("/console/ 200", "/debug/vars 200", "/healthz 200", "/metrics 200", "/readyz 200"),
                    answered);

            Map<String, List<String>> groups = new TreeMap<>();
            JsonNode vars = new ObjectMapper().readTree(get(client, server, "/debug/vars").body());
            vars.properties().forEach(group -> groups.put(group.getKey(),
                    group.getValue().properties().stream().map(Map.Entry::getKey).toList()));
            Map<String, List<String>> described = new TreeMap<>();
            page.table("group", "fields", "subject")
                    .forEach(row -> described.put(Page.plain(row.get(0)), Page.code(row.get(1))));
            assertEquals(groups, described);
        }
    }

    private static HttpResponse<String> get(HttpClient client, LocalServer server, String path)
            throws IOException, InterruptedException {
        URI uri = URI.create("http://" + server.httpAddress() + path);
        return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }
}
