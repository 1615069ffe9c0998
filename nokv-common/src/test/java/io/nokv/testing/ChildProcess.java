package io.nokv.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * A process that a test starts, such as a {@link Jvm}. Its output goes to files, so it neither blocks on a full pipe nor writes to the console.
 * A failed test shows the end of its log. It is killed when it is closed, or at the latest when the test's JVM exits.
 */
public class ChildProcess implements AutoCloseable {
    private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> RUNNING.forEach(Process::destroyForcibly)));
    }

    private final ProcessBuilder command;
    private final Path log;
    private final Path output;
    private volatile Process process;
    /** Empty until the process has printed it. */
    private volatile String readyLine = "";

    /**
     * Starts a process.
     *
     * @param log the file to which its standard error is appended; its standard output goes to a new file beside it
     */
    public ChildProcess(ProcessBuilder command, Path log) throws IOException {
        this.log = log;
        this.output = Files.createTempFile(log.toAbsolutePath().getParent(), log.getFileName() + ".", ".out");
        this.command = command.redirectOutput(output.toFile()).redirectError(Redirect.appendTo(log.toFile()));
        this.process = launch();
    }

    /** Runs a command without input, and returns its standard output. Fails unless it exits with 0. Only the test's timeout limits it. */
    public static String run(ProcessBuilder command) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("nokv-process");
        try (ChildProcess child = new ChildProcess(command, directory.resolve("log"))) {
            child.process.getOutputStream().close();
            int code = child.process.waitFor();
            if (code != 0) {
                throw new AssertionError("the process exited with " + code + ":\n" + child.allOutput());
            }
            return read(child.output);
        } finally {
            Directories.delete(directory);
        }
    }

    private Process launch() throws IOException {
        ProcessLogs.add(log);
        RUNNING.removeIf(earlier -> !earlier.isAlive());
        Process started = command.start();
        RUNNING.add(started);
        return started;
    }

    /** Kills the process if it runs, and starts the same command again. */
    public final void restart() throws IOException {
        kill();
        readyLine = "";
        process = launch();
    }

    public final long pid() {
        return process.pid();
    }

    public final boolean isAlive() {
        return process.isAlive();
    }

    /** Waits for a line of the standard output that starts with {@code prefix}, and returns the rest of it. */
    public final String awaitLine(String prefix) {
        return awaitLine(output, "a line that starts with \"" + prefix + "\"", line -> line.startsWith(prefix))
                .substring(prefix.length());
    }

    /** Waits for a line of the log that contains {@code text}, and returns that line. */
    public final String awaitLogged(String text) {
        return awaitLine(log, "a log line with \"" + text + "\"", line -> line.contains(text));
    }

    private String awaitLine(Path file, String what, Predicate<String> wanted) {
        return Await.value(what + " in " + file, () -> {
            // Checked first, because the process may print the line and then exit.
            boolean wasAlive = isAlive();
            String printed = read(file);
            Optional<String> line = printed.substring(0, printed.lastIndexOf('\n') + 1).lines().filter(wanted)
                    .findFirst();
            if (line.isEmpty() && !wasAlive) {
                throw new AssertionError(
                        "the process exited with " + process.exitValue() + " before " + what + ":\n" + allOutput());
            }
            return line;
        }, Optional::isPresent).orElseThrow();
    }

    /** Waits for the first line of the standard output, which must be a {@link ReadyLine}. Otherwise it kills the process and fails. */
    public final String readyLine() {
        if (readyLine.isEmpty()) {
            try {
                String first = awaitLine("");
                if (!first.startsWith("ready ")) {
                    throw new AssertionError("the first line does not start with \"ready\":\n" + allOutput());
                }
                readyLine = first;
            } catch (AssertionError e) {
                kill();
                throw e;
            }
        }
        return readyLine;
    }

    /** Waits until a server is ready, and returns its HOST:PORT for a protocol. */
    public final String address(String protocol) {
        return new ReadyLine(readyLine()).address(protocol);
    }

    /** Writes a line to the standard input. */
    public final void say(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
    }

    /** Closes the standard input, and returns the exit code. */
    public final int endInput() throws IOException {
        process.getOutputStream().close();
        return await();
    }

    /** Sends a signal, such as "STOP". */
    public final void signal(String name) throws IOException, InterruptedException {
        run(new ProcessBuilder("kill", "-" + name, Long.toString(pid())));
    }

    /** Sends SIGTERM, and returns the exit code. */
    public final int terminate() {
        process.destroy();
        return await();
    }

    /** Sends SIGKILL, and waits until the process has exited. Idempotent. */
    public final void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Waits until the process has exited, and returns its exit code. */
    public final int await() {
        Await.until("the exit of the process that logs to " + log, () -> !isAlive());
        return process.exitValue();
    }

    /** Waits until the process has exited, and returns its standard output. */
    public final String output() {
        await();
        return read(output);
    }

    /** Returns the log so far. */
    public final String errors() {
        return read(log);
    }

    /** Returns the peak of the resident memory. Works only on Linux. */
    public final long peakBytes() throws IOException {
        String line = Files.readAllLines(Path.of("/proc/" + pid() + "/status")).stream()
                .filter(each -> each.startsWith("VmHWM:")).findFirst().orElseThrow();
        return Long.parseLong(line.replaceAll("[^0-9]", "")) << 10;
    }

    private String allOutput() {
        return ProcessLogs.tail(output) + "\n" + ProcessLogs.tail(log);
    }

    /** Tolerates a file that ends within a character, because the process may be writing it. */
    private static String read(Path file) {
        try {
            return new String(Files.readAllBytes(file), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public final void close() {
        kill();
    }
}
