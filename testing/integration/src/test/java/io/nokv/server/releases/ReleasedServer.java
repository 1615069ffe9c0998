package io.nokv.server.releases;

import io.nokv.testing.ChildProcess;
import io.nokv.testing.ReadyLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The server process of a release, on free ports and with a new database that has the settings of a project. */
final class ReleasedServer implements AutoCloseable {
    private static final String SETTINGS = """
            {"jdbc": {"port": 0}, "grpc": {"port": 0}, "http": {"port": 0}, "postgres": {"port": 0, "mode": true},
             "newMounts": {"inlineBytes": 4096, "serveBlobs": true, "posixDefaults": true%s}}""";

    private final ChildProcess process;
    private final Endpoints endpoints;
    private final Path data;

    ReleasedServer(Release release, Path directory) throws IOException, InterruptedException {
        data = Files.createTempDirectory(directory, "server").resolve("data");
        Path blobs = Files.createDirectory(data.resolveSibling("blobs"));
        Path config = Files.writeString(data.resolveSibling("server.json"),
                SETTINGS.formatted(", \"blobStores\": \"" + blobs + "\""));
        process = new ChildProcess(
                release.command(List.of("server", "--data", data.toString(), "--config", config.toString())),
                directory.resolve("server-" + release.version() + ".log"));
        ReadyLine ready = new ReadyLine(process.readyLine());
        endpoints = new Endpoints(ready.address("jdbc"), ready.address("grpc"), ready.address("http"),
                ready.address("postgres"));
    }

    /** Writes the settings of a project without a blob store into {@code file}, and returns it. */
    static Path writeSettings(Path file) throws IOException {
        return Files.writeString(file, SETTINGS.formatted(""));
    }

    Path data() {
        return data;
    }

    Endpoints endpoints() {
        return endpoints;
    }

    @Override
    public void close() {
        process.close();
    }
}
