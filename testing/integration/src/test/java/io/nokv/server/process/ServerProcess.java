package io.nokv.server.process;

import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.server.config.MemoryPlan;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Jvm;
import io.nokv.testing.Tier;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A {@code nokv} process that starts from the {@link ClassArchive}, with shortcuts to connect to it. */
public final class ServerProcess extends ChildProcess {
    /** The optimizing compiler pays off only in the long runs of the slow tier. */
    private static final String COMPILERS = "-XX:TieredStopAtLevel=" + Tier.size(1, 4);

    ServerProcess(ProcessBuilder command, Path log) throws IOException {
        super(command, log);
    }

    /** Starts {@code nokv ARGUMENTS} without input. */
    static ServerProcess command(Path log, String... arguments) throws IOException {
        return new ServerProcess(ClassArchive.nokv().command(arguments).redirectInput(new File("/dev/null")), log);
    }

    /** Starts a command of another version. */
    static ServerProcess commandOf(OtherVersion version, Path log, String... arguments) throws IOException {
        return new ServerProcess(version.nokv().command(arguments), log);
    }

    /** Starts a server with a project's settings on free ports, and waits until it is ready. */
    public static ServerProcess server(Path data, Path log, String... options) throws IOException {
        return ready(
                command(log, Stream
                        .concat(Stream.of("server", "--data", data.toString(), "--jdbc-port", "0", "--grpc-port", "0",
                                "--http-port", "0", "--postgres-port", "0"), Stream.of(options))
                        .toArray(String[]::new)));
    }

    /** Starts a server with a memory budget and the options that the launcher would give it, and waits until it is ready. */
    public static ServerProcess within(long memoryBytes, Path data, Path log) throws IOException {
        return ready(new ServerProcess(budgeted(memoryBytes).command("server", "--memory", Long.toString(memoryBytes),
                "--data", data.toString(), "--jdbc-port", "0", "--grpc-port", "0", "--http-port", "0",
                "--postgres-port", "0"), log));
    }

    /** Starts a server as {@link #within} does, with a limit on its file descriptors. Does not wait until it is ready. */
    static ServerProcess limited(long memoryBytes, int descriptors, Path config, Path log) throws IOException {
        return new ServerProcess(
                limitedCommand(memoryBytes, descriptors, List.of("server", "--config", config.toString())), log);
    }

    /** Returns a server's command with a memory budget and a limit on its file descriptors. */
    static ProcessBuilder limitedCommand(long memoryBytes, int descriptors, List<String> arguments) {
        ProcessBuilder command = budgeted(memoryBytes)
                .with("-XX:+UseCompactObjectHeaders", "-Dio.netty.leakDetection.level=disabled").command(arguments);
        command.command().addAll(List.of("--memory", Long.toString(memoryBytes)));
        command.command().addAll(0,
                List.of("sh", "-c", "ulimit -n " + descriptors + " && MALLOC_ARENA_MAX=2 exec \"$@\"", "sh"));
        return command;
    }

    private static Jvm budgeted(long memoryBytes) {
        List<String> tuning = new ArrayList<>(MemoryPlan.of(memoryBytes).jvmOptions());
        tuning.addAll(List.of("-XX:+UseParallelGC", COMPILERS));
        return Jvm.nokv().withTuning(tuning);
    }

    /** Starts a client program, and waits for its ready line. */
    static ServerProcess client(Class<?> main, Path log, String... arguments) throws IOException {
        return ready(new ServerProcess(ClassArchive.nokv().withMain(main).command(arguments), log));
    }

    /** Waits until {@code server} is ready, and returns it. */
    static ServerProcess ready(ServerProcess server) {
        server.readyLine();
        return server;
    }

    /** Returns whether the ready line has {@code word}. */
    boolean isReadyAs(String word) {
        return List.of(readyLine().split(" ")).contains(word);
    }

    NamespaceClient connect() {
        return NamespaceClient.connect(clientOptions());
    }

    /** Connects a client that fails soon after the server is killed, instead of retrying until its deadline. */
    NamespaceClient connectWithFewRetries() {
        return NamespaceClient.connect(clientOptions().withMaxAttempts(6));
    }

    private NamespaceClientOptions clientOptions() {
        return NamespaceClientOptions.of(address("grpc"), 1);
    }
}
