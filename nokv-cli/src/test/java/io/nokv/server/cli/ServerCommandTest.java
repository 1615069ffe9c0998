package io.nokv.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.cli.support.Terminal;
import io.nokv.server.config.NokvConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The configuration with which {@code nokv server} starts. */
class ServerCommandTest {
    @TempDir
    private Path directory;

    private static List<Long> periods(String... arguments) {
        ServerCommand server = new ServerCommand(new Terminal(System.in, System.out, System.err, false, false));
        new CommandLine(server).parseArgs(arguments);
        NokvConfig config = server.configWithRecordedPeriods();
        return List.of(config.retentionMillis(), config.trashMillis());
    }

    @Test
    void aForgottenConfigurationFileShortensNoPeriod() throws IOException {
        String data = directory.toString();
        assertEquals(List.of(3_600_000L, 86_400_000L), periods("--data", data));
        Files.writeString(directory.resolve("nokv.retention"), "retentionMillis=604800000\ntrashMillis=2592000000\n");
        assertEquals(List.of(604_800_000L, 2_592_000_000L), periods("--data", data));
        Path file = Files.writeString(directory.resolve("nokv.json"), "{\"trashMillis\": 5}");
        assertEquals(List.of(3_600_000L, 5L), periods("--data", data, "--config", file.toString()));
    }
}
