package io.nokv.server.ways;

import io.nokv.server.process.ClassArchive;
import io.nokv.testing.Await;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** The command {@code nokv sql} in a pseudo-terminal, which the program {@code script} provides. */
final class ShellTerminal implements AutoCloseable {
    /** The line editor turns bracketed paste on whenever it starts to read an input. */
    private static final String READING = "\033[?2004h";
    private static final String INPUT_ACCEPTED = "\033[?2004l";

    private final Path screen;
    private final Process process;

    ShellTerminal(Path directory, String url) throws IOException {
        this(directory, url, 500);
    }

    ShellTerminal(Path directory, String url, int columns) throws IOException {
        Tools.require("script", Files.isExecutable(Path.of("/usr/bin/script")));
        Path home = Files.createTempDirectory(directory, "terminal");
        screen = home.resolve("screen");
        Files.writeString(home.resolve("nokv.sh"),
                "stty rows 50 cols " + columns + "\n" + ClassArchive.nokv().shellLine(""));
        // A background job ignores SIGINT, and its descendants inherit that.
        ProcessBuilder command = new ProcessBuilder("env", "--default-signal", "script", "-qefc",
                "sh nokv.sh sql '" + url + "'", "/dev/null")
                .directory(home.toFile()).redirectErrorStream(true).redirectOutput(screen.toFile());
        command.environment().putAll(Map.of("TERM", "xterm", "XDG_STATE_HOME", home.toString()));
        process = command.start();
        awaitPrompt(0);
    }

    /** Types keys and Enter, and returns the output up to the next prompt, with runs of blanks reduced to one. */
    String type(String keys) throws IOException {
        return outputSince(send(keys + "\r"));
    }

    /** Works like {@link #type}, but presses Ctrl-C as soon as the condition holds. */
    <E extends Exception> String interrupt(String keys, Await.Condition<E> isRunning) throws IOException, E {
        int from = send(keys + "\r");
        Await.until("the statement runs", isRunning);
        send("\003");
        return outputSince(from);
    }

    /** Returns the earlier length of the output. */
    private int send(String keys) throws IOException {
        int from = Math.toIntExact(Files.size(screen));
        process.getOutputStream().write(keys.getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
        return from;
    }

    private String outputSince(int from) throws IOException {
        String shown = awaitPrompt(from);
        return shown.substring(shown.indexOf(INPUT_ACCEPTED), shown.indexOf(READING))
                .replaceAll("\033(\\[[0-9;?]*[a-zA-Z]|[=>])|\r", "").replaceAll(" +", " ");
    }

    /** Waits until the prompt for the next input is a text. */
    void awaitPrompt(String prompt) throws IOException {
        Await.value("the prompt " + prompt, Duration.ofMinutes(2),
                () -> Files.readString(screen, StandardCharsets.ISO_8859_1),
                shown -> shown.substring(shown.lastIndexOf(READING)).contains(prompt));
    }

    /** Leaves the shell, and returns its output since then. */
    String exit() throws IOException {
        int from = send("exit\r");
        Await.until("the shell ends", () -> !process.isAlive());
        return Files.readString(screen, StandardCharsets.ISO_8859_1).substring(from);
    }

    String history() throws IOException {
        return Files.readString(screen.resolveSibling("nokv/history"));
    }

    /** Pastes a text as one input, and presses Enter. */
    String paste(String text) throws IOException {
        return type("\033[200~" + text + "\033[201~");
    }

    private String awaitPrompt(int from) throws IOException {
        return Await.value("the prompt", Duration.ofMinutes(2),
                () -> Files.readString(screen, StandardCharsets.ISO_8859_1).substring(from),
                shown -> shown.contains(READING));
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
