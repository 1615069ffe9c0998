package io.nokv.server.versioning;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.UserShell;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.ChildProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** A server, and Git repositories whose project names it. Their merge driver runs in this JVM, which saves the start of one for each merge. */
final class GitTeam implements AutoCloseable {
    final UserShell admin;
    final LocalServer server;
    /** The errors of the merge driver. */
    final List<String> driverErrors = new CopyOnWriteArrayList<>();
    private final Path top;
    private final UserShell home;
    private final Thread driver;

    GitTeam(Path top) throws IOException, InterruptedException {
        this.top = top;
        home = UserShell.at(top.resolve("home")).with("GIT_CONFIG_GLOBAL", "/dev/null").with("GIT_CONFIG_NOSYSTEM",
                "1");
        admin = home.cd("server");
        admin.ok("init");
        server = LocalServer.start(admin.file("nokv-data"));
        ChildProcess.run(new ProcessBuilder("mkfifo", "request", "response").directory(top.toFile()));
        Path script = Files.writeString(top.resolve("driver"), """
                #!/bin/sh
                printf '%%s\\n' "$PWD" merge --driver "$1" "$2" "$3" -- "$4" >'%1$s/request'
                exit "$(cat '%1$s/response')"
                """.formatted(top));
        assertTrue(script.toFile().setExecutable(true));
        driver = Thread.ofPlatform().daemon().name("merge-driver").start(this::serve);
    }

    private void serve() {
        try {
            for (List<String> words = request(); !words.isEmpty(); words = request()) {
                CapturedRun run = home.cd(words.getFirst()).run(words.subList(1, words.size()).toArray(String[]::new));
                if (run.code() != 0) {
                    driverErrors.add(run.err());
                }
                Files.writeString(top.resolve("response"), Integer.toString(run.code()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> request() throws IOException {
        return Files.readAllLines(top.resolve("request"));
    }

    UserShell newRepository(String name) throws IOException {
        UserShell repository = home.cd(name);
        repository.ok("init --url nokv://" + server.grpcAddress());
        Git.run(repository.directory(), "init -q -b main");
        return withDriver(repository);
    }

    UserShell cloneOf(UserShell repository, String name) throws IOException {
        Git.run(home.directory(), "clone -q " + repository.directory() + " " + name);
        return withDriver(home.cd(name));
    }

    private UserShell withDriver(UserShell repository) throws IOException {
        Files.writeString(repository.file(".git/config"),
                "[merge \"nokv\"]\ndriver = " + top.resolve("driver") + " %O %A %B %P\n", StandardOpenOption.APPEND);
        return repository;
    }

    /** Returns the files of a label of {@code /datasets/data}. */
    Map<String, String> filesOf(String label) throws IOException {
        Folders.delete(admin.file("check"));
        admin.ok("pull /datasets/data@" + label + " check");
        return Folders.read(admin.file("check"));
    }

    @Override
    public void close() throws IOException {
        try (server) {
            if (driver.isAlive()) {
                Files.writeString(top.resolve("request"), "");
            }
        }
    }
}
