package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.Programs;
import io.nokv.server.process.OtherVersion;
import io.nokv.server.releases.AllowedDifferences.Kind;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Jvm;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tools;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A released commit: its sources in the Git history, its build, and its records. */
public record Release(String version, String commit) {
    static final Path RECORDS = SourceTree.resolve("testing/integration/src/test/resources/releases");
    /** The version of the previous release and its full commit id, by which a shallow clone can fetch it. */
    static final Path INDEX = RECORDS.resolve("releases.txt");

    /** Returns the newest release, whose programs run against the current code. */
    public static Release previous() {
        String[] words = lines(INDEX).getFirst().split(" ", -1);
        return new Release(words[0], words[1]);
    }

    /** Returns the version of the release after this one. */
    String nextVersion() {
        String[] numbers = version.split("\\.", -1);
        return numbers[0] + "." + (Integer.parseInt(numbers[1]) + 1) + ".0";
    }

    static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the file of one of this release's records. */
    Path record(String name) {
        return RECORDS.resolve(version).resolve(name);
    }

    /** Returns the paths of the commit's files that match {@code regex}. */
    public List<String> files(String regex) throws InterruptedException {
        requireCommit();
        return run(Map.of(), "git", "ls-tree", "-r", "--name-only", commit).lines()
                .filter(Pattern.compile(regex).asMatchPredicate()).toList();
    }

    public String source(String file) throws IOException, InterruptedException {
        return Files.readString(tree().resolve(file));
    }

    /** Returns the built source tree, from {@code -Dnokv.releases=DIR} or {@code .nokv-build/releases}. Builds it if it is missing. */
    public Path tree() throws IOException, InterruptedException {
        Path tree = Path.of(System.getProperty("nokv.releases", Programs.installed("releases").toString()), commit);
        // The tests of another JVM may need the same release.
        Path lock = Files.createDirectories(tree).resolveSibling(commit + ".lock");
        synchronized (Release.class) {
            try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    var _ = channel.lock()) {
                buildIfMissing(tree);
            }
        }
        return tree;
    }

    private void buildIfMissing(Path tree) throws IOException, InterruptedException {
        boolean isBuilt = Files.exists(tree.resolve(".nokv-build/class-path"));
        if (!isBuilt) {
            unpack(tree);
        }
        if (!isBuilt || OtherVersion.startupCache(tree).isEmpty()) {
            run(Map.of("JAVA_HOME", System.getProperty("java.home"), "NOKV_BUILD", "on", "NOKV_AOT", "on"),
                    tree.resolve("nokv").toString(), "build");
        }
    }

    /** Writes the commit's files into {@code tree}, and returns it. */
    public Path unpack(Path tree) throws IOException, InterruptedException {
        requireCommit();
        Path archive = Files.createDirectories(tree).resolve("sources.tar");
        run(Map.of(), "git", "archive", "--output", archive.toString(), commit);
        run(Map.of(), "tar", "-xf", archive.toString(), "-C", tree.toString());
        Files.delete(archive);
        return tree;
    }

    /** Unpacks the release into {@code tree}, and returns the directory of its Python tests. Disables those that are listed as outdated. */
    public Path pythonTests(Path tree) throws IOException, InterruptedException {
        Path tests = pythonProject(tree).resolve("tests");
        disable(tests, Kind.PYTHON);
        return tests;
    }

    /** Unpacks the release into {@code tree}, and returns its Python project. Disables the tests that expect the earlier server. */
    public Path pythonProject(Path tree) throws IOException, InterruptedException {
        Path project = unpack(tree).resolve("clients/python");
        disable(project.resolve("tests"), Kind.SERVER);
        return project;
    }

    private void disable(Path tests, Kind kind) throws IOException {
        for (String line : listed(kind)) {
            String[] words = line.split(" ", -1);
            Path module = tests.resolve(words[0] + ".py");
            String source = Files.readString(module);
            String definition = "def " + words[1] + "(";
            assertTrue(source.contains(definition), "no such test: " + line);
            Files.writeString(module, source.replace(definition, "def outdated_" + words[1] + "("));
        }
    }

    /** Returns the lines of a page of the manual, with the listed corrections. A skipped page has none. */
    public List<String> page(String name) throws IOException, InterruptedException {
        String text = source(name);
        for (String line : listed(Kind.PAGE)) {
            if (line.equals(name)) {
                return List.of();
            } else if (line.startsWith(name + " ")) {
                String[] results = line.substring(name.length() + 1).translateEscapes().split(" => ", 2);
                assertTrue(text.contains(results[0]), "no such result: " + line);
                text = text.replace(results[0], results[1]);
            }
        }
        return text.lines().toList();
    }

    private static List<String> listed(Kind kind) {
        return AllowedDifferences.read().lines(kind).stream().map(AllowedDifferences.Line::text).toList();
    }

    /** Fetches the commit if a shallow clone lacks it. If it is still missing, the test fails in CI, and is skipped elsewhere. */
    private void requireCommit() throws InterruptedException {
        String fetched = "";
        if (!hasCommit() && git("rev-parse", "--is-shallow-repository").out().strip().equals("true")) {
            fetched = "; git fetch printed: "
                    + git("fetch", "--no-tags", "--depth", "1", "origin", commit).out().strip();
        }
        if (!hasCommit()) {
            Tools.skipOrFail("commit " + commit + " of release " + version
                    + " is not in the Git history, so use a full clone" + fetched);
        }
    }

    private boolean hasCommit() throws InterruptedException {
        return git("cat-file", "-e", commit + "^{commit}").code() == 0;
    }

    private static Programs.Ended git(String... arguments) throws InterruptedException {
        return Programs.run(Map.of("GIT_TERMINAL_PROMPT", "0"),
                Stream.concat(Stream.of("git"), Stream.of(arguments)).toArray(String[]::new));
    }

    /** Returns a process that runs a test class with this release's classes and libraries. */
    ProcessBuilder java(Class<?> main, String... arguments) throws IOException, InterruptedException {
        String support = Await.class.getProtectionDomain().getCodeSource().getLocation().getPath();
        OtherVersion built = OtherVersion.in(tree().toString());
        return Jvm.of(main).withClassPath(built.classPath() + File.pathSeparator + support)
                .with(built.startOptions().toArray(String[]::new))
                .with("-Xmx1g", "-Dfile.encoding=UTF-8", "-Dstdout.encoding=UTF-8", "-Duser.timezone=UTC")
                .command(arguments);
    }

    /** Returns a process that runs this release's launcher. */
    public ProcessBuilder command(List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(tree().resolve("nokv").toString()));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(Map.of("JAVA_HOME", System.getProperty("java.home"), "NOKV_BUILD", "off",
                "NOKV_AOT", "on", "NOKV_JAVA_OPTS", "-Xmx1g -XX:TieredStopAtLevel=1"));
        return builder;
    }

    /** Runs a process without input, and returns the lines of its output. Fails unless it exits with 0. */
    static List<String> output(ProcessBuilder builder) throws IOException, InterruptedException {
        return ChildProcess.run(builder).lines().toList();
    }

    private static String run(Map<String, String> environment, String... command) throws InterruptedException {
        Programs.Ended ended = Programs.run(environment, command);
        assertEquals(0, ended.code(), () -> String.join(" ", command) + "\n" + ended.out());
        return ended.out();
    }

    @Override
    public String toString() {
        return version;
    }
}
