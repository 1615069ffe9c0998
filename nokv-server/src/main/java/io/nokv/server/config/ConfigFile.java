package io.nokv.server.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Finds {@code nokv.json}. Comments are allowed in it; duplicate and unknown fields are not. */
public final class ConfigFile {
    /** The file that is read when none is named, if it exists in the working directory. */
    public static final String DEFAULT_NAME = "nokv.json";

    private static final int S_IFMT = 0170000;
    private static final int S_IFIFO = 0010000;
    /** The content of each pipe, because a command can read its configuration several times. Guarded by the class's monitor. */
    private static final Map<Path, byte[]> PIPES = new HashMap<>();

    private ConfigFile() {}

    /**
     * Reads {@code named}, or {@value #DEFAULT_NAME} of {@code directory} when null, or gives the defaults when that does
     * not exist either. ConfigException with every problem.
     */
    public static NokvConfig find(Path named, Path directory) {
        return layers(named, directory).config();
    }

    /** The same, for environment and command line to be laid over it. */
    public static ConfigLayers layers(Path named, Path directory) {
        Path file = path(named, directory);
        return file == null ? new ConfigLayers() : new ConfigLayers().file(file);
    }

    /** The file that is read; null when there is none. */
    public static Path path(Path named, Path directory) {
        Path usual = directory.resolve(DEFAULT_NAME);
        return named != null ? named : Files.exists(usual) ? usual : null;
    }

    /** Returns the nearest configuration above an absolute data directory that names it, or else the defaults. */
    public static NokvConfig ofDataDirectory(Path data) {
        for (Path above = data.getParent(); above != null; above = above.getParent()) {
            if (!Files.isRegularFile(above.resolve(DEFAULT_NAME))) {
                continue;
            }
            try {
                NokvConfig config = find(null, above);
                if (Files.isSameFile(above.resolve(config.data()), data)) {
                    return config;
                }
            } catch (ConfigException | IOException _) {
                // The user has not selected this file, and it may belong to another database or user.
            }
        }
        return NokvConfig.defaults();
    }

    /** Returns the content of a configuration file. An empty pipe is rejected, because it would select the defaults after another process has drained it. */
    static synchronized byte[] read(Path file) throws IOException {
        if (Files.isRegularFile(file) || ((Integer) Files.getAttribute(file, "unix:mode") & S_IFMT) != S_IFIFO) {
            return Files.readAllBytes(file);
        }
        byte[] content = PIPES.get(file);
        if (content == null) {
            content = Files.readAllBytes(file);
            PIPES.put(file, content);
        }
        if (content.length == 0) {
            throw new IOException("the pipe is empty, or the launcher has already read it; use a regular file");
        }
        return content;
    }
}
