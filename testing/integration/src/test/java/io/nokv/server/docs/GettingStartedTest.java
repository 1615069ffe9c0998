package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.Programs;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.UserShell;
import io.nokv.server.process.ServerProcess;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the {@code sh} blocks of {@code docs/getting-started.md} in order, and compares the output of each with the {@code text} block that follows it. To
 * save JVM starts, only the server is a separate process. It listens on free ports, which replace the default ports of the page.
 */
@Tag(Tier.INTEGRATION)
class GettingStartedTest {
    private static final String LAUNCHER = "./nokv ";
    private static final Map<String, String> DEFAULT_PORTS = Map.of("jdbc", "8765", "grpc", "8090", "http", "9101",
            "postgres", "8432");

    private Page page;
    private ServerProcess server;

    @TempDir
    Path directory;

    @AfterEach
    void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag(Tier.SYSTEM)
    void everyCommandPrintsWhatThePageShows(Edition edition) throws Exception {
        page = edition.page("docs/getting-started.md");
        Programs.require("psql", "psql", "--version");
        List<Page.Block> blocks = page.blocks();
        for (int i = 0; i < blocks.size(); i++) {
            Page.Block command = blocks.get(i);
            assertEquals("sh", command.info(), "the block at line " + command.line() + " follows no command");
            String actual = run(withActualPorts(command.text().strip()));
            assertFalse(actual.toLowerCase(Locale.ROOT).contains("warning:"), actual);
            boolean hasOutput = i + 1 < blocks.size() && blocks.get(i + 1).info().equals("text");
            String expected = hasOutput ? withActualPorts(blocks.get(++i).text()) : "";
            assertTrue(matches(expected, actual),
                    "line " + command.line() + ": " + command.text() + "expected:\n" + expected + "actual:\n" + actual);
        }
        assertConsoleOpens();
    }

    @Test
    void anEllipsisIsTheOnlyWildcard() {
        assertTrue(matches("a  ...  c\n...\n", "a 12 c\nd\ne\n"));
        assertFalse(matches("a ... c\n", "a 12 d\n"));
        assertFalse(matches("a.c\n", "abc\n"));
        assertFalse(matches("a\n", "a\nb\n"));
    }

    private String run(String command) throws IOException, InterruptedException {
        if (command.equals(LAUNCHER + "server")) {
            return startServer();
        }
        return command.startsWith(LAUNCHER) ? runNokv(command.substring(LAUNCHER.length())) : runShell(command);
    }

    private String runShell(String script) throws InterruptedException {
        Programs.Ended ended = Programs.run(Map.of("PSQLRC", "/dev/null"), "bash", "-ec",
                "cd '" + directory + "'\n" + script);
        assertEquals(0, ended.code(), script + "\n" + ended.out());
        return ended.out();
    }

    /** Lets the shell split the arguments. Makes relative paths absolute, because a JVM cannot change its working directory. */
    private String runNokv(String commandLine) throws InterruptedException {
        List<String> arguments = new ArrayList<>();
        for (String word : runShell("printf '%s\\n' " + commandLine).lines().toList()) {
            boolean isLocalFile = word.matches("[\\w.-]+") && Files.exists(directory.resolve(word));
            arguments.add(isLocalFile ? directory.resolve(word).toString() : word);
        }
        String[] words = arguments.toArray(String[]::new);
        // The page shows what a terminal gets. The SQL shell would take the size of the real one.
        UserShell shell = UserShell.at(directory);
        CapturedRun run = (words[0].equals("sql") ? shell.run(words) : shell.onTerminal(words))
                .expect(0);
        return run.out() + run.err();
    }

    private Path dataDirectory() {
        return directory.resolve("nokv-data");
    }

    private String startServer() throws IOException {
        server = ServerProcess.server(dataDirectory(), directory.resolve("server.log"));
        return server.readyLine();
    }

    private String withActualPorts(String text) {
        if (server == null) {
            return text;
        }
        String names = String.join("|", DEFAULT_PORTS.values());
        return Pattern.compile("(?<=:|-p )(" + names + ")\\b").matcher(text).replaceAll(port -> {
            String protocol = DEFAULT_PORTS.entrySet().stream().filter(entry -> entry.getValue().equals(port.group()))
                    .findFirst().orElseThrow().getKey();
            String address = server.address(protocol);
            return address.substring(address.lastIndexOf(':') + 1);
        });
    }

    private void assertConsoleOpens() throws IOException, InterruptedException {
        Matcher link = Pattern.compile("<(http://[^>]+)>").matcher(String.join("\n", page.lines()));
        assertTrue(link.find(), "the page has no link to the console");
        try (HttpClient client = HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NORMAL).build()) {
            HttpResponse<String> response = client.send(
                    HttpRequest.newBuilder(URI.create(withActualPorts(link.group(1)))).build(),
                    HttpResponse.BodyHandlers.ofString());
            assertEquals(200, response.statusCode());
            assertEquals("/console/", response.uri().getPath());
        }
    }

    /** Compares the texts without their column padding. In {@code expected}, three dots match any text. */
    private static boolean matches(String expected, String actual) {
        String pattern = Stream.of(withoutPadding(expected).split("\\.\\.\\.", -1)).map(Pattern::quote)
                .collect(Collectors.joining(".+"));
        return Pattern.compile(pattern, Pattern.DOTALL).matcher(withoutPadding(actual)).matches();
    }

    private static String withoutPadding(String text) {
        return text.strip().lines().map(line -> line.strip().replaceAll(" +", " ")).collect(Collectors.joining("\n"));
    }
}
