package io.nokv.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Configuration files for servers in child processes. */
public final class ServerConfigs {
    private ServerConfigs() {}

    /**
     * Writes the configuration of a server that lets the system choose its ports for clients, and returns {@code file}.
     *
     * @param settings further members, in JSON, such as {@code "trashMillis": 0}
     */
    public static Path write(Path file, Path data, List<String> settings) throws IOException {
        return Files.writeString(file,
                """
                        {"data": "%s", "jdbc": {"port": 0}, "postgres": {"port": 0}, "grpc": {"port": 0}, "http": {"port": 0}%s}
                        """
                        .formatted(data,
                                settings.stream().map(setting -> ", " + setting).collect(Collectors.joining())));
    }

    /** Returns the members of the section {@code cluster} for a founder. The founders have the ids 1, 2 and so on. */
    public static String founder(int id, List<String> addresses) {
        return IntStream.range(0, addresses.size()).mapToObj(i -> "\"" + (i + 1) + "\": \"" + addresses.get(i) + "\"")
                .collect(Collectors.joining(", ", "\"node\": " + id + ", \"members\": {", "}"));
    }
}
