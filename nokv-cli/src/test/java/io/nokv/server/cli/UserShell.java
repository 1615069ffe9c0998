package io.nokv.server.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.project.Environment;
import io.nokv.server.project.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** A user who runs commands in a directory, with a home directory and variables of their own. */
public record UserShell(Path directory, Map<String, String> variables) {
    /** Returns a shell in {@code home}, from which no project above that directory is found. */
    public static UserShell at(Path home) {
        return new UserShell(home,
                Map.of("XDG_CONFIG_HOME", home.resolve(".config").toString(), Project.CEILING,
                        home.getParent().toString()));
    }

    /** Returns a shell in another directory, which is created if necessary. */
    public UserShell cd(String path) throws IOException {
        return new UserShell(Files.createDirectories(directory.resolve(path).normalize()), variables);
    }

    public UserShell with(String variable, String value) {
        Map<String, String> all = new HashMap<>(variables);
        all.put(variable, value);
        return new UserShell(directory, all);
    }

    public Path file(String name) {
        return directory.resolve(name).normalize();
    }

    /** Runs a command. An argument that starts with "./" is a path in the shell's directory. */
    public CapturedRun run(String... arguments) {
        return CapturedRun.in(new Environment(directory, variables), resolve(arguments));
    }

    /** Works like {@link #run} for a command whose output is a terminal. */
    public CapturedRun onTerminal(String... arguments) {
        return CapturedRun.onTerminal(new Environment(directory, variables), resolve(arguments));
    }

    private String[] resolve(String... arguments) {
        return Stream.of(arguments).map(word -> word.startsWith("./") ? file(word).toString() : word)
                .toArray(String[]::new);
    }

    /** Runs a command that must succeed. Its arguments are separated by spaces. */
    public CapturedRun ok(String line) {
        return run(line.split(" ", -1)).expect(0);
    }

    /** Runs a command with a standard input. Its arguments are separated by spaces. */
    public CapturedRun withInput(String input, String line) {
        return CapturedRun.run(new Environment(directory, variables), false, input, line.split(" ", -1));
    }

    public void fails(int code, String message, String line) {
        assertContains(message, run(line.split(" ", -1)).expect(code).err());
    }

    /** Returns the last row of a query as CSV without quotes. */
    public String sql(String query) {
        return run("sql", "--format", "csv", "-e", query).expect(0).out().lines().reduce("", (_, last) -> last)
                .replace("\"", "");
    }

    /** Returns a line of {@code nokv status}. */
    public String status(String name) {
        return ok("status").out().lines().filter(line -> line.startsWith(name + ":")).findFirst().orElseThrow()
                .substring(name.length() + 1).strip();
    }

    /** Copies a tree as {@code cp -a} does. */
    public void copy(String from, String to) throws IOException {
        try (Stream<Path> files = Files.walk(file(from))) {
            for (Path source : files.toList()) {
                Files.copy(source, file(to).resolve(file(from).relativize(source)), StandardCopyOption.COPY_ATTRIBUTES,
                        LinkOption.NOFOLLOW_LINKS);
            }
        }
    }

    /** Gives a process the directory and the variables of this shell. */
    public ProcessBuilder prepare(ProcessBuilder process) {
        process.environment().putAll(variables);
        return process.directory(directory.toFile());
    }

    public static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), () -> "expected \"" + expected + "\" in: " + text);
    }
}
