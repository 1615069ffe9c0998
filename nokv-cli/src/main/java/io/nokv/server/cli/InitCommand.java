package io.nokv.server.cli;

import io.nokv.base.error.WarningCode;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ConfigArguments;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.HostConfirmation;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cluster.ClusterNode;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NewMountsSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.ServerFile;
import io.nokv.server.project.AcceptedHosts;
import io.nokv.server.project.DatabaseChoice;
import io.nokv.server.project.Environment;
import io.nokv.server.project.GitCleanGuard;
import io.nokv.server.project.Project;
import io.nokv.server.project.ProjectFiles;
import io.nokv.server.project.ServerUrl;
import io.nokv.sqlline.ControlCharacters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code nokv init}. Each step can be repeated, and the project is marked last, so an interrupted run is completed by the next one. */
@Command(name = "init", description = {"Creates a project: a configuration, a database and a blob store.",
        "Commands find the project from any directory below it. Running the command again only adds what is missing."}, footer = {
                "", "Example: nokv init", "         nokv init --url nokv://db.example/default"})
final class InitCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Parameters(arity = "0..1", paramLabel = "DIR", description = "The directory, which is created if necessary. Default: the working directory.")
    private Path target = Path.of("");

    @Option(names = "--url", paramLabel = "URL", description = "Uses this server in place of a local database: nokv://HOST[:PORT][,...][/MOUNT].")
    private @Nullable String url;

    @Option(names = "--bucket", paramLabel = "URL", description = "Stores the bytes of files below s3://BUCKET/PREFIX instead of in the project.")
    private @Nullable String bucket;

    @Option(names = "--endpoint", paramLabel = "URL", description = "With --bucket: the address of an S3 service other than AWS.")
    private @Nullable String endpoint;

    @Option(names = "--region", paramLabel = "REGION", description = "With --bucket: the S3 region.")
    private @Nullable String region;

    @Option(names = "--convert", description = "Gives the stopped database that the directory already has the settings of a project. Without this option, the "
            + "command lists what would change, and creates no project.")
    private boolean convert;

    @Option(names = "--accept", description = "Accepts the hosts that the files of a cloned project name, so that commands may send them your credentials.")
    private boolean accept;

    @Mixin
    @SuppressWarnings("UnusedVariable") // Picocli reads it.
    private @Nullable HelpOption help;

    InitCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        Project project = initialize();
        DatabaseChoice choice = DatabaseChoice
                .find(new Environment(project.directory(), terminal.environment().variables()), true);
        if (choice.source() == DatabaseChoice.Source.ENVIRONMENT) {
            terminal.warn(WarningCode.DATABASE_CHOICE, choice.reason() + " overrides the project; unset it");
        }
        if (terminal.outputIsTerminal()) {
            terminal.out().println(
                    "Next: index a directory with nokv import DIR --same-path, or version one with nokv track DIR.");
        }
        return ExitCode.OK;
    }

    Project initialize() {
        Environment environment = terminal.environment();
        Path directory = environment.directory().resolve(target).normalize();
        NewMountsSection storage = requestedStorage();
        ServerUrl server = url == null ? null : ServerUrl.parse(url, "--url", directory);
        try {
            Project.requireOwned(Files.createDirectories(directory), environment);
            boolean exists = Project.isMarked(directory);
            Project project = exists ? Project.read(directory) : new Project(directory, server);
            requireUnchanged(project, server, storage);
            acceptHosts(project, server);
            if (project.url() == null) {
                prepareDatabase(project, storage);
            }
            if (!exists) {
                ProjectFiles.mark(project);
            }
            terminal.out()
                    .println((exists
                            ? "The project in " + directory + " is ready."
                            : "Created a project in " + directory + "."));
            return project;
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILED, "cannot create a project in " + directory + ": " + e);
        }
    }

    private NewMountsSection requestedStorage() {
        if (url != null && (bucket != null || convert)) {
            throw new CommandFailure(ExitCode.USAGE,
                    "--url cannot be combined with --bucket or --convert, because the server has its own settings");
        }
        if (bucket == null ? endpoint != null || region != null : !bucket.startsWith("s3://")) {
            throw new CommandFailure(ExitCode.USAGE, "specify the bucket as --bucket s3://BUCKET/PREFIX");
        }
        return new NewMountsSection(null, bucket, endpoint, region);
    }

    /** Rejects options that contradict what the directory already has. */
    private void requireUnchanged(Project project, @Nullable ServerUrl server, NewMountsSection storage) {
        Path directory = project.directory();
        if (server != null ? !server.equals(project.url()) : project.url() != null && (bucket != null || convert)) {
            throw new CommandFailure(ExitCode.FAILED,
                    "the project already uses " + (project.url() == null ? "a local database" : project.url().text())
                            + "; to change that, edit " + directory.resolve(Project.FILE));
        }
        NokvConfig config = project.requireOwnData(project.layers().config());
        if (server != null && !Project.isMarked(directory) && DataDirectory.holdsDatabase(Path.of(config.data()))) {
            throw new CommandFailure(ExitCode.FAILED, "--url would hide the database in " + config.data()
                    + "; move it away, or choose another directory");
        }
        if (bucket != null && ConfigFile.path(null, directory) != null
                && !config.newMounts().storage().equals(storage.storage())) {
            throw new CommandFailure(ExitCode.FAILED,
                    "--bucket differs from the section \"newMounts\" of " + directory.resolve(ConfigFile.DEFAULT_NAME)
                            + "; edit that section, and run nokv init again");
        }
    }

    private void acceptHosts(Project project, @Nullable ServerUrl server) {
        Environment environment = terminal.environment();
        Stream.of(server == null ? null : server.fingerprint(), bucket, endpoint).filter(Objects::nonNull)
                .forEach(typed -> new AcceptedHosts(environment).add(typed));
        if (accept) {
            for (String host : project.unacceptedHosts(environment)) {
                new AcceptedHosts(environment).add(host);
                terminal.out().println("Accepted " + ControlCharacters.escape(host));
            }
        }
        HostConfirmation.require(DatabaseChoice.ofProject(project), terminal);
    }

    private void prepareDatabase(Project project, NewMountsSection storage) throws IOException {
        NokvConfig config = project.layers().flag("--bucket", "newMounts.blobStores", bucket)
                .flag("--endpoint", "newMounts.endpoint", endpoint)
                .flag("--region", "newMounts.region", region).config();
        Path data = Path.of(config.data()).normalize();
        boolean isServed = ServerFile.find(data) != null;
        if (isServed || config.store().isElsewhere() || ClusterNode.isNode(data, config)) {
            if (Project.isMarked(project.directory()) && !convert) {
                return;
            }
            throw new CommandFailure(isServed ? ExitCode.UNAVAILABLE : ExitCode.FAILED,
                    "this command needs the stopped database of a single server in " + data
                            + "; stop the server, or run nokv init --url in another directory");
        }
        boolean isNew = DataDirectory.isVacant(data);
        if (!isNew) {
            new DatabaseConversion(terminal, data, config).run(convert, Project.isMarked(project.directory()));
        }
        ProjectFiles.configure(project, storage);
        if (isNew) {
            if (!terminal.outputIsTerminal()) {
                terminal.err().println("nokv: " + ConfigArguments.creationNotice(data));
            }
            Database.open(data, DatabaseOptions.of(config)).close();
        }
        ProjectFiles.ignoreInGit(project, data);
        GitCleanGuard.protect(project, data);
    }
}
