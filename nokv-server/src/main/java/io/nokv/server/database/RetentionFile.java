package io.nokv.server.database;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsIo;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.ConfigLayers;
import io.nokv.server.config.NokvConfig;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file in which a server records that it keeps history or trash for longer than the default. Without the record, a program that opens the data
 * directory with the default settings would delete them early.
 */
public final class RetentionFile {
    private static final String NAME = "nokv.retention";
    private static final Pattern CONTENT = Pattern.compile("retentionMillis=(\\d{1,18})\ntrashMillis=(\\d{1,18})\n");
    private static final System.Logger LOG = System.getLogger(RetentionFile.class.getName());

    private RetentionFile() {}

    /** Records the periods of a server. The caller has the engine open, which excludes other processes. */
    public static void save(Vfs files, DatabaseOptions options) {
        long retentionMillis = options.transactions().retentionMillis();
        if (!exceedsDefaults(options)) {
            if (files.exists(NAME)) {
                files.delete(NAME);
            }
            return;
        }
        byte[] content = ("retentionMillis=" + retentionMillis + "\ntrashMillis=" + options.trashMillis() + "\n")
                .getBytes(StandardCharsets.US_ASCII);
        try {
            if (!files.exists(NAME) || !Arrays.equals(content, VfsIo.readAll(files, NAME))) {
                VfsIo.replace(files, "", NAME, content);
            }
        } catch (NokvException e) {
            if (e.code() != FailureCode.NO_SPACE) {
                throw e;
            }
            // A server must start on a full disk.
            LOG.log(System.Logger.Level.WARNING, "cannot write " + NAME + " because the disk is full; until the next "
                    + "start, pass the server's configuration to every command that opens the data directory");
        }
    }

    /**
     * Returns {@code options} with each period that has its default value extended to the recorded one.
     *
     * @param shown the data directory, for messages
     * @throws NokvException CORRUPTION if the file is damaged
     */
    static DatabaseOptions extendDefaults(Vfs files, String shown, DatabaseOptions options) {
        if (!files.exists(NAME)) {
            return options;
        }
        Matcher recorded = CONTENT.matcher(new String(VfsIo.readAll(files, NAME), StandardCharsets.US_ASCII));
        if (!recorded.matches()) {
            throw new NokvException(FailureCode.CORRUPTION, "the file " + NAME + " in " + shown
                    + " is damaged; start the server with its configuration file to write it again, or delete it to use the default retention");
        }
        return extend(options, Long.parseLong(recorded.group(1)), Long.parseLong(recorded.group(2)));
    }

    /** Extends the default periods to the recorded ones, or to those of the directory's own configuration. A project may never have had a server. */
    static DatabaseOptions extendDefaults(Path directory, DatabaseOptions options) {
        Vfs files = new RealVfs(directory);
        DatabaseOptions recorded = extendDefaults(files, directory.toString(), DatabaseOptions.defaults());
        NokvConfig own = ConfigFile.ofDataDirectory(directory, ConfigurationRecord.read(files, directory)).config();
        return extend(options, Math.max(recorded.transactions().retentionMillis(), own.retentionMillis()),
                Math.max(recorded.trashMillis(), own.trashMillis()));
    }

    /**
     * Adds the periods that are recorded or configured for {@code directory} to a configuration, unless that sets them.
     *
     * @throws NokvException CORRUPTION if the file is damaged
     */
    public static ConfigLayers addTo(ConfigLayers layers, Path directory) {
        DatabaseOptions recorded = extendDefaults(directory, DatabaseOptions.defaults());
        if (!exceedsDefaults(recorded)) {
            return layers;
        }
        return layers.fallback(NAME, "retentionMillis", recorded.transactions().retentionMillis()).fallback(NAME,
                "trashMillis", recorded.trashMillis());
    }

    private static boolean exceedsDefaults(DatabaseOptions options) {
        NokvConfig defaults = NokvConfig.defaults();
        return options.transactions().retentionMillis() > defaults.retentionMillis()
                || options.trashMillis() > defaults.trashMillis();
    }

    private static DatabaseOptions extend(DatabaseOptions options, long retentionMillis, long trashMillis) {
        NokvConfig defaults = NokvConfig.defaults();
        return options
                .withRetentionMillis(
                        extend(options.transactions().retentionMillis(), defaults.retentionMillis(), retentionMillis))
                .withTrashMillis(extend(options.trashMillis(), defaults.trashMillis(), trashMillis));
    }

    private static long extend(long millis, long defaultMillis, long recorded) {
        return millis == defaultMillis ? Math.max(millis, recorded) : millis;
    }
}
