package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.format.StorageFormat;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.standalone.StandaloneServer;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The command of each release, built from its commit, works with a current server of the newest format. CI runs those since 0.5.0. */
@Tag(Tier.SYSTEM)
class ReleasedCommandsTest {
    @TempDir
    private Path directory;

    static List<Release> recent() {
        return Release.all().stream().dropWhile(release -> !release.version().equals("0.5.0")).toList();
    }

    static List<Release> early() {
        return Release.of("0.5.0").predecessors();
    }

    private List<String> session(Release release, StandaloneServer server) throws IOException {
        Files.writeString(Files.createDirectories(directory.resolve("source/sub")).resolve("a.txt"), "hello");
        CapturedRun.of("backup", directory.resolve("backups").toString(), "--addr", server.grpcAddress()).expect(0);
        List<String> versions = Release.all().subList(0, release.predecessors().size() + 1).stream()
                .map(Release::version).toList();
        return Release.lines(Release.RECORDS.resolve("command-session.txt")).stream()
                .filter(line -> versions.contains(line.split(" ", -1)[0]))
                .map(line -> line.replace("GRPC", server.grpcAddress()).replace("HTTP", server.httpAddress())
                        .replace("DIRECTORY", directory.toString())
                        .replace("URL", "jdbc:nokv://" + server.jdbcAddress() + "/data"))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("recent")
    void theCommandsWork(Release release) throws Exception {
        try (StandaloneServer server = Endpoints.start(directory)) {
            assertEquals("nokv " + StorageFormat.NEWEST, layoutOf(server));
            run(release, directory, session(release, server));
        }
    }

    @ParameterizedTest
    @MethodSource("early")
    @Tag(Tier.SLOW)
    void theCommandsOfEarlyReleasesWork(Release release) throws Exception {
        try (StandaloneServer server = Endpoints.start(directory)) {
            List<String> lines = new ArrayList<>(session(release, server));
            if (List.of("0.2.0", "0.3.0").contains(release.version())) {
                lines.add("0.2.0 | backup own --addr " + server.grpcAddress() + " | .");
            }
            run(release, directory, lines);
        }
    }

    private static String layoutOf(StandaloneServer server) {
        try (DatabaseCopy copy = server.database().namespace().copyDatabase()) {
            return copy.layout();
        }
    }

    /** Runs lines of a session. The early releases have other classes, so each of their commands runs through the launcher. */
    static void run(Release release, Path directory, List<String> lines) throws IOException, InterruptedException {
        if (recent().contains(release)) {
            assertEquals(lines, Release.output(
                    release.java(ReleasedCommands.class, lines.toArray(String[]::new)).directory(directory.toFile())));
            return;
        }
        for (String line : lines) {
            String[] fields = line.split(" \\| ", -1);
            String output = ChildProcess.run(release.command(ReleasedCommands.words(fields[1]))
                    .directory(directory.toFile()).redirectErrorStream(true));
            assertTrue(Pattern.compile(fields[2]).matcher(output).find(), () -> line + "\n" + output);
        }
    }
}
