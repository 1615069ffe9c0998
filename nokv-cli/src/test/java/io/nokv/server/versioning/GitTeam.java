package io.nokv.server.versioning;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.UserShell;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A server, and Git repositories whose project names it. Their merge driver and their hooks run in this JVM, which saves the start of one each time. */
final class GitTeam implements AutoCloseable {
    /** An action of a test. */
    interface Step {
        void run() throws IOException;
    }

    static final String PROGRAMS = "team-programs";

    private static String interpreter = "";

    final UserShell admin;
    /** The errors of the merge driver. */
    final List<String> driverErrors = new CopyOnWriteArrayList<>();
    /** The lines that the merge driver has printed to its standard output. */
    final List<String> driverOutput = new CopyOnWriteArrayList<>();
    /** The pointers of the ancestor, of our side and of theirs in the last failed run of the driver. */
    volatile List<String> failedMerge = List.of();
    LocalServer server;
    private final NokvConfig config = LocalServer.config().withPorts("127.0.0.1", 0, HeldPorts.reserve(), 0);
    private final Path top;
    private final UserShell home;
    private final Thread driver;
    /** The repositories whose driver and hooks run with other variables, by their directories. */
    private final Map<Path, UserShell> shells = new ConcurrentHashMap<>();

    GitTeam(Path top) throws IOException, InterruptedException {
        this.top = top;
        home = UserShell.at(top.resolve("home")).with("GIT_CONFIG_GLOBAL", "/dev/null").with("GIT_CONFIG_NOSYSTEM",
                "1");
        admin = home.cd("server");
        admin.ok("init");
        server = LocalServer.start(admin.file("nokv-data"), config);
        ChildProcess.run(new ProcessBuilder("mkfifo", "request", "response").directory(top.toFile()));
        Path script = Files.writeString(top.resolve("driver"), """
                #!/bin/sh
                printf '%%s\\n' "$PWD" merge --driver "$1" "$2" "$3" -- "$4" >'%1$s/request'
                exit "$(cat '%1$s/response')"
                """.formatted(top));
        assertTrue(script.toFile().setExecutable(true));
        Path hook = Files.writeString(Files.createDirectory(top.resolve(PROGRAMS)).resolve("nokv"), """
                #!/bin/sh
                cat >'%1$s/input'
                printf '%%s\\n' "$PWD" "$@" >'%1$s/request'
                code=$(cat '%1$s/response')
                cat '%1$s/output' >&2
                exit "$code"
                """.formatted(top));
        assertTrue(hook.toFile().setExecutable(true));
        driver = Thread.ofPlatform().daemon().name("merge-driver").start(this::serve);
    }

    private void serve() {
        try {
            for (List<String> words = request(); !words.isEmpty(); words = request()) {
                UserShell repository = shells.getOrDefault(Path.of(words.getFirst()), home.cd(words.getFirst()));
                if (words.get(1).equals("hook")) {
                    CapturedRun run = repository.withInput(Files.readString(top.resolve("input")),
                            "hook " + words.get(2));
                    Files.writeString(top.resolve("output"), run.out() + run.err());
                    Files.writeString(top.resolve("response"), Integer.toString(run.code()));
                    continue;
                }
                List<String> pointers = new ArrayList<>();
                for (String pointer : words.subList(3, 6)) {
                    pointers.add(Files.readString(repository.file(pointer)));
                }
                CapturedRun run = repository.run(words.subList(1, words.size()).toArray(String[]::new));
                if (run.code() != 0) {
                    failedMerge = pointers;
                    driverErrors.add(run.err());
                }
                driverOutput.addAll(run.out().lines().toList());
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

    /** Makes the driver and the hooks of a repository use its variables, such as a login. */
    UserShell register(UserShell repository) {
        shells.put(repository.directory(), repository);
        return repository;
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

    /** Returns the number of the version that the text of a pointer names, which may be an unpublished merge. */
    String versionOf(String text) throws IOException {
        Pointer pointer = Pointer.parse(text, "the pointer");
        try (MountContents contents = MountContents.open(server.database().namespace(), pointer.mount(),
                ContentOptions.DEFAULT)) {
            return Long.toString(
                    new VersionFinder(new Dataset(contents, EntryPath.of(pointer.dataset())), new Transfers(1, _ -> {}))
                            .resolve(pointer).readVersion());
        }
    }

    /** Returns the label in the text of a pointer, or an empty string. */
    static String label(String pointer) {
        return pointer.lines().filter(line -> line.startsWith("label: ")).map(line -> line.substring(7)).findFirst()
                .orElse("");
    }

    /** Returns the names of the extended attributes of each file in a label of {@code /datasets/data}. */
    Map<String, Set<String>> attributesOf(String label) throws IOException {
        Map<String, Set<String>> names = new TreeMap<>();
        admin.run("sql", "--format", "csv", "-e",
                "SELECT path, xattrs FROM files FOR VERSION AS OF '/datasets/data@" + label
                        + "' WHERE path LIKE '/datasets/data/%'")
                .expect(0).out().lines().skip(1).forEach(row -> names.put(
                        row.substring(0, row.indexOf(',')).replace("\"", "").substring("/datasets/data/".length()),
                        Pattern.compile("user\\.\\w+").matcher(row).results().map(MatchResult::group)
                                .collect(Collectors.toCollection(TreeSet::new))));
        return names;
    }

    /** Runs something between a backup and the loss of the server's disk, and then restores that backup. */
    void loseAfterBackup(Step lost) throws IOException {
        Folders.delete(top.resolve("backup"));
        admin.ok("backup --blobs " + top.resolve("backup"));
        lost.run();
        whileStopped(() -> {
            Folders.delete(admin.directory());
            home.cd("server").ok("restore " + top.resolve("backup") + " --data ./nokv-data");
        });
    }

    void whileStopped(Step step) throws IOException {
        server.close();
        try {
            step.run();
        } finally {
            server = LocalServer.start(admin.file("nokv-data"), config);
        }
    }

    /** Runs a program with the package of the source tree, and returns its output. */
    static String python(UserShell shell, String program) throws IOException, InterruptedException {
        ProcessBuilder python = shell.prepare(new ProcessBuilder(findPython(), "-Bc", "import nokv\n" + program));
        python.environment().putAll(Map.of("PYTHONPATH", SourceTree.resolve("clients/python/src").toString(),
                "NOKV_CACHE_DIR", shell.file("../python-cache").toString()));
        return ChildProcess.run(python);
    }

    private static synchronized String findPython() throws InterruptedException {
        for (String candidate : List.of("python3", "/usr/bin/python3")) {
            try {
                if (interpreter.isEmpty()) {
                    ChildProcess.run(new ProcessBuilder(candidate, "-c", "import grpc, google.protobuf, fsspec"));
                    interpreter = candidate;
                }
            } catch (IOException | AssertionError unusable) {
                System.out.println(candidate + " cannot run the package: " + unusable);
            }
        }
        Tools.require("Python with grpc, protobuf and fsspec", !interpreter.isEmpty());
        return interpreter;
    }

    @Override
    public void close() throws IOException {
        try (LocalServer _ = server) {
            if (driver.isAlive()) {
                Files.writeString(top.resolve("request"), "");
            }
        }
    }
}
