package io.nokv.server.cli.transfer;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.LabelResolver;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.OpenNamespace;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.project.DatabaseChoice;
import io.nokv.server.project.Environment;
import io.nokv.server.project.Project;
import io.nokv.server.versioning.Dataset;
import io.nokv.server.versioning.FolderTarget;
import io.nokv.server.versioning.GitSetup;
import io.nokv.server.versioning.Pointer;
import io.nokv.server.versioning.Report;
import io.nokv.server.versioning.TrackedPath;
import io.nokv.server.versioning.Transfers;
import io.nokv.server.versioning.WorkingCopy;
import io.nokv.sqlline.ControlCharacters;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The tracked paths of one command, and the databases of their projects. Not thread-safe. */
final class TrackedSession implements AutoCloseable {
    static final int DEFAULT_THREADS = 16;
    private static final DateTimeFormatter LABEL_TIME = DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final NamespaceArguments where;
    private final Environment environment;
    private final S3Settings s3;
    private final DatabaseChoice initial;
    private @Nullable OpenNamespace database;
    private final Map<String, MountContents> mounts = new HashMap<>();

    TrackedSession(NamespaceArguments where, Terminal terminal, S3Settings s3) {
        this.where = where;
        this.environment = terminal.environment();
        this.s3 = s3;
        this.initial = where.choice();
    }

    /**
     * Returns the tracked path that an argument names. Without one, it returns the tracked folder around the working
     * directory, or else all tracked paths of its repository or project whose pointers Git does not ignore. The list is
     * empty if there is none.
     */
    static List<TrackedPath> select(@Nullable String argument, Terminal terminal) throws IOException {
        Environment environment = terminal.environment();
        Path here = environment.directory();
        if (argument != null) {
            Path named = here.resolve(argument).normalize();
            return argument.isEmpty() || named.getParent() == null
                    ? List.of()
                    : Stream.of(TrackedPath.of(named, environment)).filter(TrackedPath::hasPointer).toList();
        }
        TrackedPath around = TrackedPath.around(here, environment);
        if (around != null || FolderTarget.findFolder(here) != null) {
            return Stream.ofNullable(around).toList();
        }
        Path root = TrackedPath.findRoot(here, environment);
        return root == null
                ? List.of()
                : GitSetup.withoutIgnored(root, TrackedPath.findAll(root, environment), environment,
                        new TransferProgress(terminal, "searching"));
    }

    /** Works like {@link #select}, but fails unless it finds a path. */
    static List<TrackedPath> require(@Nullable String argument, Terminal terminal) throws IOException {
        List<TrackedPath> paths = select(argument, terminal);
        if (paths.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE,
                    ControlCharacters.escape(argument == null ? "nothing here" : argument)
                            + (argument == null ? " is" : " is not") + " tracked; start with nokv track");
        }
        return paths;
    }

    /** Returns the only path of a selection, for a command that names one version. */
    static TrackedPath single(List<TrackedPath> paths) {
        if (paths.size() > 1) {
            throw new CommandFailure(ExitCode.USAGE, ControlCharacters.escape("name one of the tracked paths: "
                    + Report.sample(paths.stream().map(TrackedPath::relative).toList())));
        }
        return paths.getFirst();
    }

    /** Returns the label of a new version. Without a name, it gets one from the time. */
    static CommitLabel label(@Nullable String name, String message) {
        if (name != null && (!name.matches("[^/@]+") || LabelResolver.literalVersion(name) != 0)) {
            throw PushCommand.invalidLabel();
        }
        return new CommitLabel(name != null
                ? name
                : LABEL_TIME.format(Instant.now()) + "-" + UUID.randomUUID().toString().substring(0, 6), message,
                System.getProperty("user.name", ""));
    }

    /** Selects the database of the project around a directory, unless an option or the environment names another. */
    void selectDatabase(Path directory) {
        if (initial.source() != DatabaseChoice.Source.OPTION && initial.source() != DatabaseChoice.Source.ENVIRONMENT) {
            Project project = Project.find(directory, environment);
            DatabaseChoice choice = project == null ? initial : DatabaseChoice.ofProject(project);
            if (!choice.equals(where.choice())) {
                close();
                where.use(choice, null);
            }
        }
    }

    Namespace namespace() {
        if (database == null) {
            database = where.openForImport(true);
        }
        return database.namespace();
    }

    Dataset open(TrackedPath path, Pointer pointer) throws IOException {
        selectDatabase(path.directory());
        return open(pointer);
    }

    /** Opens the dataset of a pointer in the selected database. */
    Dataset open(Pointer pointer) throws IOException {
        return new Dataset(open(pointer.mount(), pointer.dataset()).contents(), FolderCommand.parse(pointer.dataset()),
                FolderCommand.parse(pointer.top()));
    }

    Dataset open(String mount, String dataset) throws IOException {
        MountContents contents = mounts.get(mount);
        if (contents == null) {
            contents = MountContents.open(namespace(), mount, ContentOptions.DEFAULT.withS3(s3));
            mounts.put(mount, contents);
        }
        return new Dataset(contents, FolderCommand.parse(dataset));
    }

    /** Locks a tracked path, unless this is a dry run. */
    WorkingCopy workingCopy(TrackedPath path, boolean isFile, Dataset dataset, Transfers transfers, boolean dryRun)
            throws IOException {
        return new WorkingCopy(path, isFile, dataset, new WorkingCopy.Setting(environment,
                FolderCommand.exclusions(path.data(), namespace(), where, path.localDirectory()), transfers, dryRun));
    }

    /**
     * Returns the writer of a pointer. It fails if a checkout has changed the file since the command read it.
     *
     * @param resolved the versions that the pointer stands for. It keeps its text for them
     */
    static WorkingCopy.PointerUpdate update(TrackedPath path, Pointer read, Set<SnapshotInfo> resolved,
            boolean isFile) {
        return (version, digest) -> {
            Pointer next = (resolved.contains(version) || read.names(version) ? read : read.to(version, digest))
                    .withType(isFile);
            if (!Pointer.read(path.pointerFile()).equals(read)) {
                throw new IOException(
                        path.pointerFile() + " changed while the command was running; select the version with"
                                + " nokv pull " + path.relative() + "@" + version.label());
            } else if (!next.equals(read)) {
                next.write(path.pointerFile());
            }
        };
    }

    static WorkingCopy.Confirmation symlinkConfirmation(TransferProgress progress, boolean isAccepted) {
        return fact -> {
            if (!isAccepted) {
                progress.confirm(fact, "Read and write the files there?",
                        "if you have created it, push or pull with --accept");
            }
        };
    }

    @Override
    public void close() {
        mounts.values().forEach(MountContents::close);
        mounts.clear();
        if (database != null) {
            database.close();
            database = null;
        }
    }
}
