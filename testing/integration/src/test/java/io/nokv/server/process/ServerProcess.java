package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.server.cli.Main;
import io.nokv.server.config.MemoryPlan;
import io.nokv.testing.Tier;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A real {@code nokv} process with the class path of this test. Ended at the latest when closed. */
public final class ServerProcess implements AutoCloseable {
    private static final long LIMIT_SECONDS = 300;
    /** The optimizing compiler pays off only in the long runs of the slow tier. */
    private static final String COMPILERS = "-XX:TieredStopAtLevel=" + Tier.size(1, 4);

    private final Process process;
    private final BufferedReader out;
    private final Path log;
    private String ready;

    private ServerProcess(Process process, Path log) {
        this.process = process;
        this.log = log;
        this.out = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    }

    /** Starts {@code nokv ARGUMENTS}; its error stream goes to {@code log}. */
    static ServerProcess command(Path log, String... arguments) throws IOException {
        return run(Main.class, ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()), log, arguments);
    }

    /** Starts a server that may take so much memory, with the options that the launcher would give it, and waits until it is ready. */
    static ServerProcess within(long memoryBytes, Path data, Path log) throws IOException {
        List<String> options = new ArrayList<>(MemoryPlan.of(memoryBytes).jvmOptions());
        options.addAll(List.of("-XX:+UseParallelGC", COMPILERS));
        return ready(run(options, Main.class, ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()), log,
                "server", "--memory", Long.toString(memoryBytes), "--data", data.toString(), "--jdbc-port", "0",
                "--grpc-port", "0", "--http-port", "0"));
    }

    /** Starts a server as {@link #within} does, with a limit on its file descriptors. Does not wait until it is ready. */
    static ServerProcess limited(long memoryBytes, int descriptors, Path config, Path log) throws IOException {
        List<String> options = new ArrayList<>(MemoryPlan.of(memoryBytes).jvmOptions());
        options.addAll(List.of("-XX:+UseParallelGC", "-XX:+UseCompactObjectHeaders",
                "-Dio.netty.leakDetection.level=disabled", COMPILERS));
        return run(List.of("sh", "-c", "ulimit -n " + descriptors + " && MALLOC_ARENA_MAX=2 exec \"$@\"", "sh"),
                System.getProperty("java.class.path"), options, Main.class,
                ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()), log, "server", "--memory",
                Long.toString(memoryBytes), "--config", config.toString());
    }

    /** Starts a command of another version. */
    static ServerProcess commandOf(OtherVersion version, Path log, String... arguments) throws IOException {
        return run(version.classPath(), ClassArchive.SMALL, Main.class, ProcessBuilder.Redirect.PIPE, log, arguments);
    }

    /** Starts a client program, and waits for its ready line. */
    static ServerProcess client(Class<?> main, Path log, String... arguments) throws IOException {
        return ready(run(main, ProcessBuilder.Redirect.PIPE, log, arguments));
    }

    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** The most memory that the process has had, as Linux counts it. */
    long peakBytes() throws IOException {
        String line = Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
                .filter(l -> l.startsWith("VmHWM:")).findFirst().orElseThrow();
        return Long.parseLong(line.replaceAll("[^0-9]", "")) << 10;
    }

    private static ServerProcess run(Class<?> main, ProcessBuilder.Redirect input, Path log, String... arguments)
            throws IOException {
        return run(ClassArchive.CLASS_PATH, ClassArchive.options(), main, input, log, arguments);
    }

    private static ServerProcess run(List<String> options, Class<?> main, ProcessBuilder.Redirect input, Path log,
            String... arguments) throws IOException {
        return run(System.getProperty("java.class.path"), options, main, input, log, arguments);
    }

    private static ServerProcess run(String classPath, List<String> options, Class<?> main,
            ProcessBuilder.Redirect input, Path log, String... arguments) throws IOException {
        return run(List.of(), classPath, options, main, input, log, arguments);
    }

    /** @param wrapper the command that starts Java, or empty */
    private static ServerProcess run(List<String> wrapper, String classPath, List<String> options, Class<?> main,
            ProcessBuilder.Redirect input, Path log, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(wrapper);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.addAll(List.of("-XX:+ExitOnOutOfMemoryError", "-Djava.util.logging.config.file=",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow", "-cp", classPath, main.getName()));
        command.addAll(List.of(arguments));
        ServerLogs.add(log);
        Process process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .redirectInput(input).start();
        return new ServerProcess(process, log);
    }

    /** Starts a server on free ports and waits until it is ready. */
    public static ServerProcess server(Path data, Path log) throws IOException {
        return ready(command(log, "server", "--data", data.toString(), "--jdbc-port", "0", "--grpc-port", "0",
                "--http-port", "0"));
    }

    /** Starts a {@link StormNode} of the version on {@code classPath} and waits until it is ready. */
    static ServerProcess stormNode(String classPath, Path config, Path log, long clockAheadMillis, int proxy)
            throws IOException {
        List<String> options = classPath.equals(ClassArchive.CLASS_PATH) ? ClassArchive.options() : ClassArchive.SMALL;
        return ready(run(classPath, options, StormNode.class, ProcessBuilder.Redirect.PIPE, log, config.toString(),
                Long.toString(clockAheadMillis), Integer.toString(proxy)));
    }

    /** Starts a {@link DyingClient} and waits until it is in the middle of everything. */
    static ServerProcess dyingClient(Path log, String... arguments) throws IOException {
        return client(DyingClient.class, log, arguments);
    }

    /** Waits until {@code server} is ready. */
    static ServerProcess ready(ServerProcess server) throws IOException {
        server.ready = server.out.readLine();
        if (server.ready == null || !server.ready.startsWith("ready ")) {
            server.close();
            throw new AssertionError("the server did not get ready: " + server.ready + "\n" + server.errors());
        }
        return server;
    }

    /** Returns the line that the server printed when it became ready. */
    public String readyLine() {
        return ready;
    }

    /** "host:port" of "jdbc", "grpc" or "http". */
    public String address(String door) {
        for (String word : ready.split(" ")) {
            if (word.startsWith(door + "=")) {
                return word.substring(door.length() + 1);
            }
        }
        throw new AssertionError("no " + door + " in: " + ready);
    }

    /** Whether the ready line has {@code word}. */
    boolean isReadyAs(String word) {
        return List.of(ready.split(" ")).contains(word);
    }

    NamespaceClient connect() {
        String address = address("grpc");
        int colon = address.lastIndexOf(':');
        return NamespaceClient.connect(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    /** Connects a client that fails soon after the server is killed, instead of retrying until its deadline. */
    NamespaceClient connectWithFewRetries() {
        String address = address("grpc");
        int colon = address.lastIndexOf(':');
        return NamespaceClient.connect(NamespaceClientOptions
                .of(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))).withMaxAttempts(6));
    }

    /** Writes a line to its standard input. */
    void say(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    /** Ends its standard input, and waits for the end of the process; returns the exit code. */
    int endInput() throws IOException, InterruptedException {
        process.getOutputStream().close();
        return await();
    }

    /** Sends the signal of this name, such as STOP. */
    void signal(String name) throws IOException, InterruptedException {
        assertEquals(0, new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start().waitFor());
    }

    /** SIGKILL, and waits until the process is gone. */
    void kill() throws InterruptedException {
        process.destroyForcibly();
        await();
    }

    /** SIGTERM, and waits; returns the exit code. */
    int terminate() throws InterruptedException {
        process.destroy();
        return await();
    }

    /** Waits for the end; returns the exit code. */
    int await() throws InterruptedException {
        if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new AssertionError("the process did not end:\n" + errors());
        }
        return process.exitValue();
    }

    /** What it printed after the ready line. */
    String output() throws IOException {
        StringBuilder text = new StringBuilder();
        for (String line = out.readLine(); line != null; line = out.readLine()) {
            text.append(line).append('\n');
        }
        return text.toString();
    }

    String errors() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
