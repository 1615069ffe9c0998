package io.nokv.server.releases;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The server process of a release, on free ports and with a new database. */
final class ReleasedServer implements AutoCloseable {
    private final Process process;
    private final Endpoints endpoints;

    ReleasedServer(Release release, Path directory) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("server", "--data",
                Files.createTempDirectory(directory, "server").resolve("data").toString(), "--jdbc-port", "0",
                "--grpc-port", "0", "--http-port", "0"));
        if (hasPostgresPort(release)) {
            arguments.addAll(List.of("--postgres-port", "0"));
        }
        process = release.command(arguments).start();
        String ready = String.valueOf(process.inputReader(StandardCharsets.UTF_8).readLine());
        if (!ready.startsWith("ready ")) {
            close();
            throw new AssertionError("the server of release " + release + " did not start: " + ready);
        }
        endpoints = new Endpoints(address(ready, "jdbc"), address(ready, "grpc"), address(ready, "http"),
                address(ready, "postgres"));
    }

    static boolean hasPostgresPort(Release release) {
        return !release.version().equals("0.1.0");
    }

    private static String address(String ready, String name) {
        return List.of(ready.split(" ", -1)).stream().filter(word -> word.startsWith(name + "="))
                .map(word -> word.substring(name.length() + 1)).findFirst().orElse("");
    }

    Endpoints endpoints() {
        return endpoints;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
