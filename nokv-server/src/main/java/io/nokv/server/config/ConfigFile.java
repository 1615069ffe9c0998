package io.nokv.server.config;

import io.nokv.base.error.NokvException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds {@code nokv.json}. Comments are allowed in it; duplicate and unknown fields are not. */
public final class ConfigFile {
    /** The file that is read when none is named, if it exists in the working directory. */
    public static final String DEFAULT_NAME = "nokv.json";

    /** The file that marks the directory of a project. */
    public static final String PROJECT_MARKER = "nokv.project";

    private static final Set<String> PERIOD_FIELDS = Set.of("data", "retentionMillis", "trashMillis");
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

    /**
     * The retention and trash periods of a data directory.
     *
     * @param dataPath the directory's path relative to the configuration; empty if none names it
     */
    public record Periods(NokvConfig config, String dataPath) {}

    /**
     * Returns the retention and trash periods of the nearest configuration above an absolute data directory that names it, or else the defaults.
     *
     * @param recordedPath the {@link Periods#dataPath} that the directory has recorded; null if it has no such record
     * @throws NokvException INVALID_ARGUMENT if that configuration may set periods, but they cannot be read
     */
    public static Periods ofDataDirectory(Path data, @Nullable String recordedPath) {
        Periods periods = nearest(data, recordedPath);
        if (periods == null) {
            try {
                periods = nearest(data.toRealPath(), recordedPath);
            } catch (IOException _) {
                // The directory is new, or opening it reports the cause.
            }
        }
        return periods == null ? new Periods(NokvConfig.defaults(), "") : periods;
    }

    private static @Nullable Periods nearest(Path data, @Nullable String recordedPath) {
        for (Path above = data.getParent(); above != null; above = above.getParent()) {
            Path file = above.resolve(DEFAULT_NAME);
            if (!Files.isRegularFile(file)) {
                continue;
            }
            try {
                ConfigLayers layers = new ConfigLayers().file(file);
                NokvConfig config = layers.only(PERIOD_FIELDS).config();
                Path named = above.resolve(config.data());
                boolean isNamed = Files.exists(named) && Files.isSameFile(named, data);
                String path = above.relativize(data).toString();
                // After a syntax error, the field that names the directory may be in the unparsed text.
                // The record of a directory that was renamed since its last opening names no configuration.
                boolean isOutdated = recordedPath != null && !recordedPath.isEmpty() && !isNamed
                        && !data.endsWith(recordedPath);
                if (!layers.hasRead(PERIOD_FIELDS) && (recordedPath == null || isOutdated
                        ? mayHidePeriodsInFormat8(file, data, isNamed)
                        : path.equals(recordedPath) || (isNamed && (isInProject(file) || Files.isReadable(file))))) {
                    throw NokvException.invalid("cannot read how long " + data + " keeps its history and trash: "
                            + String.join("; ", layers.problems()) + "; correct that file");
                }
                if (isNamed) {
                    return new Periods(config, path);
                }
            } catch (ConfigException | IOException _) {
                // The user has not selected this file, and it may belong to another database or user.
            }
        }
        return null;
    }

    private static boolean isInProject(Path file) {
        return Files.exists(file.resolveSibling(PROJECT_MARKER));
    }

    /** Searches the text of an unreadable configuration, because the data directory has no record of it. */
    private static boolean mayHidePeriodsInFormat8(Path file, Path data, boolean isNamed) throws IOException {
        return (isInProject(file) || mentionsPeriod(file)) && (isNamed || mentions(file, data));
    }

    private static boolean mentionsPeriod(Path file) throws IOException {
        String text = Files.readString(file);
        return text.contains("retentionMillis") || text.contains("trashMillis");
    }

    private static boolean mentions(Path file, Path data) throws IOException {
        return Files.getOwner(file).equals(Files.getOwner(data))
                && Files.readString(file).contains(data.getFileName() + "\"");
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
