package io.nokv.server.cli.support;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.lsm.file.ScrubReport;
import io.nokv.server.config.ConfigException;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.ConfigLayers;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.DataScrub;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.PostgresDatabases;
import io.nokv.server.database.PostgresStore;
import io.nokv.server.database.ReadOnlyDatabases;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code --config}, {@code --data} and {@code --help}: for every command that works on a database. */
public class ConfigArguments {
    @Option(names = "--config", paramLabel = "FILE", description = "The JSON configuration file. Default: nokv.json in the working directory, if it exists.")
    private Path configFile;

    @Option(names = "--data", paramLabel = "DIR", description = "The data directory. Default: the configured one, or nokv-data.")
    private Path data;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Shows this help.")
    private boolean help;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    private NokvConfig config;

    /** Read once. CommandFailure with {@link ExitCode#USAGE} when it cannot be used. */
    public final NokvConfig config() {
        if (config == null) {
            config = usable(() -> layers().config());
        }
        return config;
    }

    /** What file, environment and {@code --data} say. */
    public final ConfigLayers layers() {
        return ConfigFile.layers(configFile, Path.of("")).environment(System.getenv()).flag("--data", "data", data);
    }

    /** The file that is read; null when there is none. */
    public final Path file() {
        return ConfigFile.path(configFile, Path.of(""));
    }

    /** CommandFailure with {@link ExitCode#USAGE} when the configuration cannot be used. */
    public static <T> T usable(Supplier<T> configuration) {
        try {
            return configuration.get();
        } catch (ConfigException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage());
        }
    }

    /** The command line wins over the configuration. Absolute. */
    public final Path dataDirectory() {
        return Path.of(config().data()).toAbsolutePath().normalize();
    }

    /** Whether the configuration says that the namespace is in somebody else's database, and the command line names no data directory. */
    private boolean isElsewhere() {
        return config().store().isElsewhere() && !dataGiven();
    }

    /** CommandFailure when the namespace is in no data directory, for what works on files. */
    public final void requireFiles() {
        if (isElsewhere()) {
            throw new CommandFailure(ExitCode.USAGE,
                    "cannot open the database directly: the namespace is stored in " + config().store().address()
                            + " (\"store.url\"), not in a data directory; "
                            + "specify a directory with --data, or connect to the server (jdbc:nokv://HOST:PORT)");
        }
    }

    /** CommandFailure naming the directory when it holds no database. */
    public final void requireDatabase() {
        requireFiles();
        String reason = DataDirectory.reasonForNone(dataDirectory());
        if (reason != null) {
            throw new CommandFailure(ExitCode.FAILED, reason);
        }
    }

    /** CommandFailure naming the directory when it holds no database. Close it. */
    public final Database openExistingDatabase() {
        if (!isElsewhere()) {
            requireDatabase();
        }
        return openOrCreateDatabase();
    }

    /** Opens the database like {@link #openExistingDatabase}, but lets nothing expire. Its server may use a longer trash period. */
    public final Database openKeepingTrash() {
        if (!isElsewhere()) {
            requireDatabase();
        }
        return open(Database::open, DatabaseOptions.of(config()).keepingTrash());
    }

    /** As {@link #openExistingDatabase}; that of a stopped node of a cluster as well. */
    public final Database openToRead() {
        if (!isElsewhere()) {
            requireDatabase();
        }
        return open(ReadOnlyDatabases::open);
    }

    /** Close it. */
    final Database openOrCreateDatabase() {
        return open(Database::open);
    }

    /** Opens the database with {@linkplain DatabaseOptions#forOnePass a small cache}. */
    final Database openForOnePass(boolean mustExist) {
        if (mustExist && !isElsewhere()) {
            requireDatabase();
        }
        return open(Database::open, DatabaseOptions.of(config()).forOnePass());
    }

    /** Verifies the checksums of the data directory. The report is empty if the rows are in PostgreSQL. */
    public final ScrubReport scrub() {
        if (isElsewhere()) {
            return new ScrubReport();
        }
        requireDatabase();
        return explainingLock(() -> DataScrub.run(dataDirectory(), DatabaseOptions.of(config())));
    }

    private Database open(BiFunction<Path, DatabaseOptions, Database> how) {
        return open(how, DatabaseOptions.of(config()));
    }

    private Database open(BiFunction<Path, DatabaseOptions, Database> how, DatabaseOptions options) {
        return explainingLock(() -> isElsewhere()
                ? PostgresDatabases.open(PostgresStore.of(config().store()), dataDirectory(),
                        options, reason -> {})
                : how.apply(dataDirectory(), options));
    }

    private <T> T explainingLock(Supplier<T> action) {
        try {
            return action.get();
        } catch (NokvException e) {
            if (e.code() != FailureCode.LOCKED) {
                throw e;
            }
            if (isElsewhere()) {
                throw new CommandFailure(ExitCode.UNAVAILABLE,
                        "LOCKED: " + e.getMessage() + "; stop that process first" + wayToServer());
            }
            throw new CommandFailure(ExitCode.UNAVAILABLE, "LOCKED: the database in " + dataDirectory()
                    + " is open in another process; stop that process first" + wayToServer());
        }
    }

    /** Only what this command can do. */
    private String wayToServer() {
        for (String option : List.of("--addr", "--http")) {
            if (command.findOption(option) != null) {
                return ", or connect to its server with " + option + " HOST:PORT";
            }
        }
        return "";
    }

    public final boolean dataGiven() {
        return data != null;
    }
}
