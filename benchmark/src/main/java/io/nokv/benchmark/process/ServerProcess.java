package io.nokv.benchmark.process;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A {@code nokv server} in a process of its own. Its ports are on loopback, and are free ones unless the options name them. */
public final class ServerProcess implements AutoCloseable {
    private static final long START_MINUTES = 10;
    private static final long STOP_MINUTES = 2;

    private final ProcessBuilder command;
    private final @Nullable Path log;
    private Process process;
    /** The host and port of each protocol, by the name that the server prints when it is ready. */
    private CompletableFuture<Map<String, String>> addresses;

    private ServerProcess(ProcessBuilder command, @Nullable Path log) throws IOException {
        this.command = command;
        this.log = log;
        this.process = command.start();
        this.addresses = follow(process);
    }

    /** Starts a server whose log goes to the benchmark's errors, and waits until it is ready. */
    public static ServerProcess start(NokvProgram program, Path data, String... options) throws IOException {
        ServerProcess server = launch(program, data, null, List.of(options));
        server.awaitReady();
        return server;
    }

    /**
     * Starts a server without waiting for it.
     *
     * @param log the file for its log, whose directory becomes the working directory; null for the benchmark's errors
     */
    public static ServerProcess launch(NokvProgram program, Path data, @Nullable Path log, List<String> options)
            throws IOException {
        List<String> arguments = new ArrayList<>(List.of("server", "--data", data.toAbsolutePath().toString()));
        for (String port : List.of("--jdbc-port", "--grpc-port", "--http-port")) {
            if (!options.contains(port)) {
                arguments.addAll(List.of(port, "0"));
            }
        }
        arguments.addAll(options);
        ProcessBuilder command = program.builder(arguments).redirectInput(new File("/dev/null"));
        // The first release has no option for this port, and ignores the variable.
        command.environment().put("NOKV_POSTGRES_PORT", "0");
        if (log != null) {
            command.directory(log.resolveSibling(".").toFile()).redirectError(log.toFile());
        }
        return new ServerProcess(command, log);
    }

    private static CompletableFuture<Map<String, String>> follow(Process process) {
        CompletableFuture<Map<String, String>> ready = new CompletableFuture<>();
        // A read of a pipe pins the carrier of a virtual thread, and the embedded database needs those.
        Thread.ofPlatform().daemon().name("server-output").start(() -> {
            try (BufferedReader out = process.inputReader()) {
                for (String line = out.readLine(); line != null; line = out.readLine()) {
                    if (line.startsWith("ready ")) {
                        ready.complete(parseAddresses(line));
                    }
                }
            } catch (IOException _) {
                // Ending the process closes its output.
            }
            ready.completeExceptionally(new IOException("it ended before it was ready"));
        });
        return ready.orTimeout(START_MINUTES, TimeUnit.MINUTES);
    }

    private static Map<String, String> parseAddresses(String readyLine) {
        Map<String, String> addresses = new HashMap<>();
        for (String word : readyLine.split(" ", -1)) {
            int equals = word.indexOf('=');
            if (equals > 0) {
                addresses.put(word.substring(0, equals), word.substring(equals + 1));
            }
        }
        return addresses;
    }

    /** Waits until the server accepts clients. Kills it and throws if it does not. */
    public void awaitReady() throws IOException {
        try {
            addresses.join();
        } catch (CompletionException e) {
            kill();
            throw new IOException("a server did not start: " + e.getCause() + logText(), e);
        }
    }

    private String logText() throws IOException {
        return log == null ? "" : "\n" + Files.readString(log);
    }

    /** Returns the host and port of each protocol of a server that is ready. */
    public Map<String, String> addresses() {
        return addresses.join();
    }

    /** Connects with PostgreSQL's driver. */
    public Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://" + addresses().get("postgres") + "/default",
                "benchmark", "");
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    /** Returns the CPU time that the process has used, on all cores together. */
    public Duration cpuTime() {
        return process.info().totalCpuDuration().orElseThrow(() -> new IllegalStateException(
                "a server ended during the measurement" + (log == null ? "" : "; its log is " + log)));
    }

    /** Ends the process with SIGKILL. */
    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Starts a killed server again with the same options, and waits until it is ready. */
    public void restart() throws IOException {
        process = command.start();
        addresses = follow(process);
        awaitReady();
    }

    /** Asks the server to shut down, and kills it if it does not. */
    @Override
    public void close() {
        process.destroy();
        process.onExit().completeOnTimeout(process, STOP_MINUTES, TimeUnit.MINUTES).join();
        kill();
    }
}
