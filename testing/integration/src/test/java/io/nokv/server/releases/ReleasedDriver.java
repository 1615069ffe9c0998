package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.testing.ProcessLogs;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** A {@link SqlRunner} in a process with the classes of a release. */
final class ReleasedDriver implements AutoCloseable {
    private final Path file;
    private final Process process;
    private final Writer requests;
    private final BufferedReader responses;

    /** Starts the process. A statement is cancelled after {@code timeoutSeconds}, unless that is 0. */
    ReleasedDriver(Release release, Path directory, int timeoutSeconds) throws IOException, InterruptedException {
        file = directory.resolve("script");
        ProcessBuilder builder = release.java(SqlRunner.class, file.toString(),
                ReleasedServer.writeSettings(directory.resolve("embedded.json")).toString());
        builder.command().add(1, "-Dnokv.timeoutSeconds=" + timeoutSeconds);
        Path log = directory.resolve("driver.log");
        ProcessLogs.add(log);
        process = builder.redirectError(log.toFile()).start();
        requests = process.outputWriter(StandardCharsets.UTF_8);
        responses = process.inputReader(StandardCharsets.UTF_8);
    }

    SqlScript run(String url, SqlScript script) throws IOException {
        Files.write(file, script.lines());
        requests.append(url).append('\n').flush();
        assertEquals(SqlRunner.DONE, responses.readLine(), script.name());
        return SqlScript.parse(Files.readAllLines(file)).getFirst();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
