package io.nokv.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The checksum of an indexed file lasts only while its source shows the same file. */
final class ImportedChecksumsTest {
    private static final String SUM = "a".repeat(64);

    @ParameterizedTest
    @ValueSource(strings = {"", " --locations"})
    void aRewriteOfTheSameSizeClearsTheChecksum(String firstOptions, @TempDir Path directory) throws IOException {
        UserShell project = UserShell.at(directory).cd("project");
        Path source = project.cd("source").directory();
        for (String name : List.of("copy", "original")) {
            Files.setLastModifiedTime(Files.writeString(source.resolve(name), "same"), FileTime.fromMillis(1_000_000));
        }
        Files.writeString(project.file("sums"), SUM + "  copy\n" + SUM + "  original\n");
        project.ok("init");
        project.ok("import ./source --path /" + firstOptions);
        project.ok("load ./sums --sync");

        Files.setLastModifiedTime(Files.writeString(source.resolve("copy"), "diff"), FileTime.fromMillis(2_000_000));
        project.ok("import ./source");
        assertEquals("/original", project.sql("SELECT string_agg(path, ',') FROM files WHERE checksum IS NOT NULL"));
        assertEquals("2", project.sql("SELECT count(*) FROM files WHERE size = 4"));
    }
}
