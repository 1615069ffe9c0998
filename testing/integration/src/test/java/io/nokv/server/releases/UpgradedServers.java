package io.nokv.server.releases;

import io.nokv.server.process.OtherVersion;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Jvm;
import io.nokv.testing.ServerConfigs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The server processes of one database. Each can run the previous release or the current one. */
final class UpgradedServers implements AutoCloseable {
    private final Path directory;
    private final List<ChildProcess> processes = new ArrayList<>();
    private int starts;

    UpgradedServers(Path directory) {
        this.directory = directory;
    }

    /** Returns the command of the previous release. */
    static Jvm previous() throws IOException, InterruptedException {
        return OtherVersion.in(Release.previous().tree().toString()).nokv();
    }

    /** Starts another server with a project's settings, and further members of its configuration. Does not wait until it is ready. */
    void add(Jvm release, String... settings) throws IOException {
        ServerConfigs.write(config(size()), data(size()), List.of(settings));
        processes.add(start(size(), release, "--project-defaults"));
    }

    /** Works like {@link #add} with the defaults of the release. */
    void addPlain(Jvm release, String... settings) throws IOException {
        ServerConfigs.write(config(size()), data(size()), List.of(settings));
        processes.add(start(size(), release));
    }

    private ChildProcess start(int server, Jvm release, String... options) throws IOException {
        return new ChildProcess(
                release.command(Stream.concat(Stream.of("server", "--config", config(server).toString()),
                        Stream.of(options)).toArray(String[]::new)),
                directory.resolve("start-" + starts++ + "-of-" + server + ".log"));
    }

    /** Stops a server if it runs, and starts it with a release. Does not wait until it is ready. */
    ChildProcess replace(int server, Jvm release) throws IOException {
        if (get(server).isAlive()) {
            get(server).terminate();
        }
        get(server).close();
        processes.set(server, start(server, release));
        return get(server);
    }

    /** Kills all servers, and starts them with a release. */
    void restartAll(Jvm release) throws IOException {
        kill();
        for (int server = 0; server < size(); server++) {
            replace(server, release);
        }
        awaitReady();
    }

    void awaitReady() {
        for (ChildProcess server : processes) {
            server.readyLine();
            // On a busy machine, a node can lose its leader while the others start.
            Await.until("the server to respond", () -> ThreeJobs.nokv(server, "mount", "list").code() == 0);
        }
    }

    void kill() {
        processes.forEach(ChildProcess::kill);
    }

    int size() {
        return processes.size();
    }

    ChildProcess get(int server) {
        return processes.get(server);
    }

    Path config(int server) {
        return directory.resolve("server-" + server + ".json");
    }

    Path data(int server) {
        return directory.resolve("data-" + server);
    }

    /** Returns the text of a server's {@code nokv.format}. */
    String mark(int server) throws IOException {
        return markOf(data(server));
    }

    /** Returns the text of a directory's {@code nokv.format}, or an empty string if it has none. */
    static String markOf(Path data) throws IOException {
        Path file = data.resolve("nokv.format");
        return Files.exists(file) ? Files.readString(file).strip() : "";
    }

    @Override
    public void close() {
        processes.forEach(ChildProcess::close);
    }
}
