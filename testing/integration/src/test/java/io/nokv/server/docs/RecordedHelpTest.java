package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.CommandModel;
import io.nokv.testing.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The launcher prints recorded help without a build; the texts are those of the commands. */
class RecordedHelpTest {
    private static final String CURE = "; ./nokv docs-reference records what the commands say";
    private static final boolean REWRITE = Boolean.getBoolean("nokv.rewrite");

    private final Path directory = SourceTree.resolve("build-tools/help");

    @Test
    void eachTextIsWhatTheCommandSays() throws IOException {
        TreeSet<String> commands = new TreeSet<>();
        for (String command : CommandModel.commands().keySet()) {
            if (command.equals("nokv help") || command.chars().filter(c -> c == ' ').count() > 1) {
                continue;
            }
            String file = command.replace(' ', '-') + ".txt";
            commands.add(file);
            List<String> arguments = new ArrayList<>(
                    Arrays.asList(command.split(" ")).subList(1, command.split(" ").length));
            arguments.add("--help");
            String said = CapturedRun.of(arguments.toArray(String[]::new)).expect(0).out();
            if (REWRITE) {
                Files.writeString(directory.resolve(file), said);
            }
            assertEquals(said, Files.readString(directory.resolve(file)), file + CURE);
        }
        String all = CapturedRun.of("help", "commands").expect(0).out();
        if (REWRITE) {
            Files.writeString(directory.resolve("nokv-commands.txt"), all);
        }
        assertEquals(all, Files.readString(directory.resolve("nokv-commands.txt")), CURE);
        commands.add("nokv-commands.txt");
        try (Stream<Path> files = Files.list(directory)) {
            assertEquals(commands,
                    files.map(f -> f.getFileName().toString()).collect(Collectors.toCollection(TreeSet::new)));
        }
    }
}
