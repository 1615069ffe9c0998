package io.nokv.server.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsIo;
import io.nokv.server.config.ConfigFile;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The file in which a data directory records which {@code nokv.json} above it sets its retention and trash periods. It
 * holds the directory's path relative to that configuration, or an empty path if none has named the directory. While
 * that configuration is unreadable, the directory does not open with the default periods.
 */
public final class ConfigurationRecord {
    private static final String NAME = "nokv.configured";
    private static final Pattern CONTENT = Pattern.compile("data=(.*)\n", Pattern.DOTALL);
    private static final System.Logger LOG = System.getLogger(ConfigurationRecord.class.getName());

    private ConfigurationRecord() {}

    /**
     * Writes or updates the record. The caller has the engine open, which excludes other processes.
     *
     * @param directory the absolute path of {@code files}
     */
    public static void update(Path directory, Vfs files) {
        try {
            String recorded = read(files, directory);
            String path = ConfigFile.ofDataDirectory(directory, recorded).dataPath();
            // Finding no configuration proves nothing, because another path to the directory may pass below one.
            if (recorded == null || (!path.isEmpty() && !path.equals(recorded))) {
                VfsIo.replace(files, "", NAME, ("data=" + path + "\n").getBytes(UTF_8));
            }
        } catch (NokvException e) {
            // A server must start on a full disk, and with a configuration other than the one above its directory.
            LOG.log(System.Logger.Level.WARNING, "cannot update " + NAME + " until the next start: " + e.getMessage());
        }
    }

    /**
     * Returns the recorded path, or null if the directory has not been opened since format 8.
     *
     * @throws NokvException CORRUPTION if the file is damaged
     */
    static @Nullable String read(Vfs files, Path directory) {
        if (!files.exists(NAME)) {
            return null;
        }
        Matcher content = CONTENT.matcher(new String(VfsIo.readAll(files, NAME), UTF_8));
        if (!content.matches()) {
            throw new NokvException(FailureCode.CORRUPTION, "the file " + NAME + " in " + directory
                    + " is damaged; check that the database's nokv.json is valid, and then delete " + NAME);
        }
        return content.group(1);
    }
}
