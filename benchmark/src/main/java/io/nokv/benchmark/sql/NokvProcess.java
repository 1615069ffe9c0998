package io.nokv.benchmark.sql;

import io.nokv.server.cli.Main;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A server in a process of its own, which the benchmarks reach with PostgreSQL's driver. */
record NokvProcess(Process process, String postgresAddress) implements AutoCloseable {
    private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");
    private static final Pattern READY = Pattern.compile("^ready .*postgres=(\\S+)");

    /** Starts the {@code nokv} command with the JVM options of the launcher. */
    static Process command(List<String> jvmOptions, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:+UseParallelGC",
                        "-XX:+UseCompactObjectHeaders", "-XX:+ExitOnOutOfMemoryError",
                        "-Djava.util.logging.config.file=", "-Dio.netty.leakDetection.level=disabled",
                        "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        if (arguments[0].equals("server") && Files.isReadable(HUGE_PAGES)
                && Files.readString(HUGE_PAGES).contains("[madvise]")) {
            command.add("-XX:+UseTransparentHugePages");
        }
        command.addAll(jvmOptions);
        String extra = System.getenv("NOKV_JAVA_OPTS");
        if (extra != null && !extra.isBlank()) {
            command.addAll(List.of(extra.strip().split("\\s+")));
        }
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    /** Returns the JVM options of {@code nokv load}: those of the launcher, and a heap limit. */
    static List<String> loadOptions(String heap) {
        return List.of("-Xmx" + heap, "-XX:MaxNewSize=128m");
    }

    static NokvProcess serve(Path data) throws IOException {
        return serve(data, "2g");
    }

    static NokvProcess serve(Path data, String heap) throws IOException {
        Process process = command(List.of("-Xmx" + heap), "server", "--data", data.toString(), "--jdbc-port", "0",
                "--grpc-port", "0", "--http-port", "0", "--postgres-port", "0");
        BufferedReader out = process.inputReader();
        for (String line = out.readLine(); line != null; line = out.readLine()) {
            Matcher ready = READY.matcher(line);
            if (ready.find()) {
                return new NokvProcess(process, ready.group(1));
            }
        }
        throw new IOException("the server on " + data + " ended before it was ready");
    }

    Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://" + postgresAddress + "/default", "benchmark", "");
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}
