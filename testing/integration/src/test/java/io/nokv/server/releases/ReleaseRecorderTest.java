package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Builds a release and writes its records: {@code ./nokv test --all ReleaseRecorderTest -Dnokv.record=VERSION:COMMIT}, with the full commit id. */
@Tag(Tier.SLOW)
@EnabledIfSystemProperty(named = "nokv.record", matches = ".+:.+")
class ReleaseRecorderTest {
    static final String COMMANDS = "commands.txt";
    private static final Pattern OPTION = Pattern.compile("`(--?[\\w-]+)");

    @TempDir
    private Path directory;

    /** Returns the release to record, and makes it the previous release. */
    private static Release release() throws IOException {
        String[] words = System.getProperty("nokv.record").split(":", -1);
        assertEquals(40, words[1].length(), "give the full commit id, because a shallow clone can fetch no other");
        Release release = new Release(words[0], words[1]);
        Files.write(Release.INDEX, List.of(words[0] + " " + words[1]));
        return release;
    }

    private static void write(Path file, List<String> lines) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, lines);
    }

    @Test
    void recordsTheStatements() throws Exception {
        Release release = release();
        List<String> lines = SqlRecorder.record(release, directory);
        assertFalse(lines.isEmpty(), "the release has no statements");
        write(release.record(SqlRecorder.FILE), lines);
    }

    @Test
    void recordsTheCalls() throws Exception {
        Release release = release();
        try (ReleasedServer server = new ReleasedServer(release, directory)) {
            write(release.record(ClientCalls.FILE),
                    Release.output(release.java(ClientCalls.class, server.endpoints().grpc())));
        }
    }

    /** Writes a line for each command of the reference, with its options. */
    @Test
    void recordsTheCommands() throws Exception {
        Release release = release();
        List<String> lines = new ArrayList<>();
        for (String page : release.files("docs/reference/commands/.*\\.md")) {
            String shared = "";
            for (String section : release.source(page).split("(?m)^#+ (?!Server options)", -1)) {
                if (section.startsWith("`nokv ")) {
                    String command = section.substring(1, section.indexOf('`', 1));
                    String arguments = section.lines()
                            .filter(line -> line.matches("\\| `-.*|Also.*|Accepts.*|`" + command + " .*"))
                            .map(line -> line.replaceFirst("^(`nokv [^`]*).*", "$1").replace("[-", "`-"))
                            .map(line -> line.replaceFirst(" \\| (?!-).*", "").replace(" -", "`-"))
                            .collect(Collectors.joining());
                    if (command.matches("nokv \\S+")) {
                        shared = section.lines().filter(line -> line.startsWith("Each subcommand accepts"))
                                .collect(Collectors.joining());
                    } else {
                        arguments += shared;
                    }
                    lines.add(command + OPTION.matcher(arguments.replace("[client options]", "`--addr` `--json`"))
                            .results().map(option -> " " + option.group(1)).distinct().collect(Collectors.joining()));
                }
            }
        }
        write(release.record(COMMANDS), lines);
    }

    @Test
    void recordsTheSignatures() throws Exception {
        Release release = release();
        write(release.record(ApiRecorder.FILE), ApiRecorder.record(release, directory));
    }
}
