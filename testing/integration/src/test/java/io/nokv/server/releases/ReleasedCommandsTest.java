package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.format.StorageFormat;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.standalone.StandaloneServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command of the previous release, built from its commit, works with a current server of the newest format. */
@Tag(Tier.SYSTEM)
class ReleasedCommandsTest {
    @TempDir
    private Path directory;

    /** Creates the files of the recorded session of commands, and returns its lines. */
    private List<String> session(Endpoints server) throws IOException {
        Files.writeString(Files.createDirectories(directory.resolve("source/sub")).resolve("a.txt"), "hello");
        CapturedRun.of("backup", directory.resolve("backups").toString(), "--addr", server.grpc()).expect(0);
        return Release.lines(Release.RECORDS.resolve("command-session.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.replace("GRPC", server.grpc()).replace("HTTP", server.http())
                        .replace("DIRECTORY", directory.toString())
                        .replace("URL", "jdbc:nokv://" + server.jdbc() + "/data"))
                .toList();
    }

    @Test
    void theCommandsWork() throws Exception {
        try (StandaloneServer server = Endpoints.start(directory)) {
            assertEquals(StorageFormat.NEWEST, server.database().namespace().storageFormat().active());
            run(directory, session(Endpoints.of(server)));
        }
    }

    /** Runs lines of a session with the previous release. */
    static void run(Path directory, List<String> lines) throws IOException, InterruptedException {
        assertEquals(lines, Release.output(Release.previous()
                .java(ReleasedCommands.class, lines.toArray(String[]::new)).directory(directory.toFile())));
    }
}
