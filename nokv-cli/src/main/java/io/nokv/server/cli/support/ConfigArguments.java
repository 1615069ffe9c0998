package io.nokv.server.cli.support;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.lsm.file.ScrubReport;
import io.nokv.server.config.ConfigException;
import io.nokv.server.config.ConfigLayers;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.DataScrub;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.PostgresDatabases;
import io.nokv.server.database.PostgresStore;
import io.nokv.server.database.ReadOnlyDatabases;
import io.nokv.server.database.ServerFile;
import io.nokv.server.project.DatabaseChoice;
import io.nokv.server.project.Environment;
import io.nokv.server.project.GitCleanGuard;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code --config}, {@code --data} and {@code --help}: for every command that works on a database. */
public class ConfigArguments {
    @Option(names = "--config", paramLabel = "FILE", description = "The JSON configuration file. Default: nokv.json in the working directory or in the project.")
    private Path configFile;

    @Option(names = "--data", paramLabel = "DIR", description = "The data directory. Default: the configured one, or nokv-data.")
    private Path data;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Shows this help.")
    private boolean help;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    private NokvConfig config;
    private DatabaseChoice choice;
    private boolean isServer;
    private boolean hasAcceptedHosts;

    final Terminal terminal() {
        return Terminal.of(command);
    }

    /** Declares that the command configures a server, so that NOKV_URL does not apply to it. */
    public final ConfigArguments ofServer() {
        isServer = true;
        return this;
    }

    /** Returns the choice of an option that names a server, or null if there is none. */
    DatabaseChoice namedServer(Path namedConfig) {
        return null;
    }

    /** Returns the database that the options, the environment or the working directory select. */
    public final DatabaseChoice choice() {
        if (choice == null) {
            choice = usable(this::choose);
        }
        return choice;
    }

    private DatabaseChoice choose() {
        Environment environment = terminal().environment();
        DatabaseChoice named = namedServer(configFile);
        if (named != null) {
            return named;
        }
        if (data != null) {
            return DatabaseChoice.ofData(data, configFile, environment);
        }
        return configFile != null
                ? DatabaseChoice.ofConfig(configFile, environment)
                : DatabaseChoice.find(environment, !isServer);
    }

    /**
     * Replaces the choice, before the database is opened.
     *
     * @param dataDirectory takes the place of {@code --data}; may be null
     */
    public void use(DatabaseChoice other, Path dataDirectory) {
        choice = other;
        data = dataDirectory;
        config = null;
        hasAcceptedHosts = false;
    }

    /** Read once. CommandFailure with {@link ExitCode#USAGE} when it cannot be used. */
    public final NokvConfig config() {
        if (config == null) {
            config = usable(() -> choice().project() == null
                    ? layers().config()
                    : choice().project().requireOwnData(layers().config()));
        }
        return config;
    }

    /** What file, environment and {@code --data} say. */
    public final ConfigLayers layers() {
        if (!hasAcceptedHosts) {
            HostConfirmation.require(choice(), terminal());
            hasAcceptedHosts = true;
        }
        return choice().layers(terminal().environment()).flag("--data", "data", data);
    }

    /** The file that is read; null when there is none. */
    public final Path file() {
        return choice().configFile();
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
        return terminal().environment().directory().resolve(config().data()).normalize();
    }

    /** Whether the configuration says that the namespace is in somebody else's database, and the command line names no data directory. */
    public final boolean isElsewhere() {
        return choice().url() == null && config().store().isElsewhere() && !dataGiven();
    }

    /** Fails if a URL has selected a server, for a command that needs a data directory. */
    public final void requireLocal() {
        if (choice().url() != null) {
            throw new CommandFailure(ExitCode.USAGE, "this command needs a data directory, but " + choice().reason()
                    + " names the server " + choice().url().text()
                    + "; run it on that server's machine, or specify a directory with --data");
        }
    }

    /** Announces that the command will create the database, if there is none. Only {@code nokv init} creates that of a project. */
    public final void announceCreation() {
        requireLocal();
        if (choice().project() != null && !isElsewhere()) {
            requireDatabase();
            protectFromGit();
        } else if (!isElsewhere()) {
            announceCreation(terminal(), dataDirectory());
        }
    }

    /** Keeps {@code git clean} from deleting the database of the project, if there is one. */
    public final void protectFromGit() {
        if (choice().project() != null && !dataGiven() && DataDirectory.holdsDatabase(dataDirectory())) {
            GitCleanGuard.protect(choice().project(), dataDirectory());
        }
    }

    /** Reports on standard error if opening {@code directory} will create a database. */
    public static void announceCreation(Terminal terminal, Path directory) {
        if (DataDirectory.isVacant(directory)) {
            terminal.err().println("nokv: " + creationNotice(directory));
        }
    }

    public static String creationNotice(Path directory) {
        return "creating a new database in " + directory;
    }

    /** CommandFailure when the namespace is in no data directory, for what works on files. */
    public final void requireFiles() {
        requireLocal();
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
        if (choice().project() != null && DataDirectory.isVacant(dataDirectory())) {
            throw new CommandFailure(ExitCode.FAILED, "the project has no database in " + dataDirectory()
                    + "; restore a backup, or create an empty one with nokv init " + choice().project().directory());
        }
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

    /** As {@link #openExistingDatabase}, but migrates nothing, and also opens a stopped node of a cluster. */
    public final Database openToRead() {
        return openToRead(DatabaseOptions.of(config()));
    }

    final Database openToRead(DatabaseOptions options) {
        if (isElsewhere()) {
            PostgresDatabases.requireMigrated(PostgresStore.of(config().store()));
        } else {
            requireDatabase();
        }
        return open(ReadOnlyDatabases::open, options);
    }

    /** Close it. */
    final Database openOrCreateDatabase() {
        announceCreation();
        return open(Database::open);
    }

    /** Opens the database with {@linkplain DatabaseOptions#forOnePass a small cache}. */
    final Database openForOnePass(boolean isDryRun) {
        DatabaseOptions options = DatabaseOptions.of(config()).forOnePass();
        if (isDryRun) {
            return openToRead(options);
        }
        announceCreation();
        Database database = open(Database::open, options);
        database.executor().postponeColumnFills();
        return database;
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
                    + " is open in another process; " + (ServerFile.find(dataDirectory()) == null
                            ? "stop that process first" + wayToServer()
                            : "this command needs a stopped database, so stop its server first"));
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
