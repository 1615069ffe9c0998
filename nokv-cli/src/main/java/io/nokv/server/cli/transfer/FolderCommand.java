package io.nokv.server.cli.transfer;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.log.Amounts;
import io.nokv.server.project.DatabaseChoice;
import io.nokv.server.project.Project;
import io.nokv.server.project.ServerUrl;
import io.nokv.server.versioning.Dataset;
import io.nokv.server.versioning.FolderState;
import io.nokv.server.versioning.FolderTarget;
import io.nokv.server.versioning.LocalTree;
import io.nokv.server.versioning.Pointer;
import io.nokv.server.versioning.Report;
import io.nokv.server.versioning.TrackedPath;
import io.nokv.server.versioning.Transfers;
import io.nokv.server.versioning.WorkingCopy;
import io.nokv.sqlline.ControlCharacters;
import java.io.IOException;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options, the progress and the output that {@code nokv push} and {@code nokv pull} share. */
abstract class FolderCommand implements Callable<Integer> {
    private static final int MAX_THREADS = 256;

    /**
     * The result for one folder.
     *
     * @param prefix precedes its paths in a list of differences
     * @param advice explains conflicts at the given paths, with a remedy
     */
    record Outcome(String mount, String path, @Nullable String label, String prefix, Report report,
            UnaryOperator<String> advice) {}

    /** The push or pull of one tracked path. */
    interface TrackedTransfer {
        Outcome run(TrackedPath path, Pointer pointer, Dataset dataset, WorkingCopy copy) throws IOException;
    }

    @Option(names = "--mount", paramLabel = "MOUNT", description = "The mount to use. Default: the configured mount, or \"default\".")
    private @Nullable String mount;

    @Option(names = "--dry-run", description = "Lists the differences, and changes nothing.")
    boolean dryRun;

    @Option(names = "--json", description = "Prints JSON instead of text.")
    private boolean json;

    @Option(names = "--threads", paramLabel = "N", description = "The number of files that are transferred at once, 1 to 256. Default: 16.")
    private int threads = TrackedSession.DEFAULT_THREADS;

    @Option(names = "--state", paramLabel = "DIR", description = "Records what was last pushed or pulled in this directory, and nothing in the folder, which may be read-only. Give "
            + "each folder its own.")
    @Nullable
    Path state;

    @Option(names = "--accept", description = "Accepts, without a prompt, a symlink in place of a tracked folder, the host and the dataset that a folder's target names, or the sharing of a private folder.")
    boolean accept;

    @Mixin
    NamespaceArguments where = new NamespaceArguments();

    @Mixin
    S3Arguments s3 = new S3Arguments();

    final Terminal terminal;
    /** Whether the folder has selected another database than the working directory. */
    boolean isRedirected;
    private final String verb;
    final TransferProgress progress;
    /** The errors of single tracked paths, after which the command has continued with the others. */
    private final List<String> errors = new ArrayList<>();

    FolderCommand(Terminal terminal, String verb) {
        this.terminal = terminal;
        this.verb = verb;
        this.progress = new TransferProgress(terminal, verb + "ing", () -> accept);
    }

    abstract List<Outcome> transfer(Transfers transfers) throws IOException;

    @Override
    public final Integer call() {
        if (threads < 1 || threads > MAX_THREADS) {
            throw new CommandFailure(ExitCode.USAGE,
                    "--threads must be between 1 and " + MAX_THREADS + ", not " + threads);
        }
        List<Outcome> outcomes;
        try (S3Arguments _ = s3) {
            outcomes = transfer(new Transfers(threads, progress));
        } catch (IOException | InvalidPathException e) {
            throw failure(verb, e);
        }
        List<Outcome> rejected = outcomes.stream().filter(one -> !one.report.conflicts().isEmpty()).toList();
        if (dryRun || (json && !rejected.isEmpty())) {
            printDifferences(dryRun ? outcomes : rejected);
        }
        if (!json || (!dryRun && rejected.isEmpty())) {
            printSummaries(outcomes.stream().filter(one -> one.report.conflicts().isEmpty()).toList());
        }
        rejected.forEach(one -> errors.add(one.advice
                .apply(Report.sample(one.report.conflicts().stream().map(path -> one.prefix + path).toList()))));
        if (!errors.isEmpty()) {
            errors.stream().skip(1).forEach(error -> progress.notice("cannot " + verb + ": " + error));
            throw failure(verb, errors.getFirst());
        }
        return ExitCode.OK;
    }

    /** Returns the tracked paths that a command means, or none if it means a folder with a target. */
    final List<TrackedPath> selectTracked(@Nullable String argument) throws IOException {
        return state == null ? TrackedSession.select(argument, terminal) : List.of();
    }

    /**
     * Runs a transfer for each tracked path. The failure of one does not stop the others.
     *
     * @param named the dataset that the command line names, or null
     */
    final List<Outcome> forEachTracked(List<TrackedPath> paths, @Nullable String named, Transfers transfers,
            TrackedTransfer transfer) throws IOException {
        List<Outcome> outcomes = new ArrayList<>();
        try (TrackedSession session = new TrackedSession(where, terminal, s3.settings())) {
            for (TrackedPath path : paths) {
                try {
                    Pointer pointer = Pointer.read(path.pointerFile());
                    if ((named != null && !parse(named).equals(parse(pointer.dataset())))
                            || (mount != null && !mount.equals(pointer.mount()))) {
                        throw new IOException(
                                path.relative() + " is tracked in " + pointer.mount() + ":" + pointer.dataset()
                                        + "; to use another dataset once, pass --state DIR");
                    }
                    Dataset dataset = session.open(path, pointer);
                    try (WorkingCopy copy = session.workingCopy(path, pointer.isFile(), dataset, transfers, dryRun);
                            TransferProgress.Display _ = progress.show()) {
                        copy.confirmSymlink(TrackedSession.symlinkConfirmation(progress, accept));
                        outcomes.add(transfer.run(path, pointer, dataset, copy));
                    }
                } catch (IOException | NamespaceException | CommandFailure e) {
                    if (paths.size() == 1
                            || (e instanceof CommandFailure failure && failure.exitCode() == ExitCode.UNAVAILABLE)) {
                        throw e;
                    }
                    errors.add(path.relative() + ": " + describe(e));
                }
            }
        }
        return outcomes;
    }

    /** Returns the text that makes the paths of a version relative to its root. */
    static String prefix(TrackedPath path, Pointer pointer) {
        return pointer.isFile()
                ? path.relative().substring(0, path.relative().length() - path.name().length())
                : path.relative() + "/";
    }

    static CommandFailure failure(String verb, Exception e) {
        return failure(verb, describe(e));
    }

    static String describe(Exception e) {
        return e.getMessage() + switch (e) {
            case AccessDeniedException _ -> ": permission denied";
            case NoSuchFileException _ -> ": no such file or directory";
            case FileAlreadyExistsException _,NotDirectoryException _ -> ": a file is in the way";
            case DirectoryNotEmptyException _ -> " has a new entry; run the command again";
            default -> "";
        };
    }

    private static CommandFailure failure(String verb, String reason) {
        return new CommandFailure(ExitCode.FAILED, ControlCharacters.escape("cannot " + verb + ": " + reason));
    }

    private void printDifferences(List<Outcome> outcomes) {
        Map<String, String> kinds = new TreeMap<>();
        for (Outcome one : outcomes) {
            one.report.differences().forEach((path, kind) -> kinds.put(one.prefix + path, kind.name()));
            one.report.conflicts().forEach(path -> kinds.put(one.prefix + path, "CONFLICT"));
        }
        Table table = new Table("kind", "path");
        kinds.forEach((path, kind) -> table.row(kind, path));
        table.print(terminal.out(), json);
    }

    private void printSummaries(List<Outcome> outcomes) {
        Table table = new Table("mount", "path", "label", "version", "created", "changed", "removed",
                "transferred_files",
                "transferred_bytes", "kept_changes");
        for (Outcome one : outcomes) {
            Report report = one.report;
            table.row(one.mount, one.path, one.label, report.version(), report.count(Report.Kind.CREATED),
                    report.count(Report.Kind.CHANGED), report.count(Report.Kind.REMOVED), report.files(),
                    report.bytes(),
                    report.keptChanges());
            if (!json) {
                terminal.out()
                        .println(summary(terminal, dryRun ? "would " + verb : verb + "ed", one.path, one.label, report,
                                dryRun));
            }
        }
        if (json) {
            table.print(terminal.out(), true);
        }
    }

    static String summary(Terminal terminal, String action, String path, @Nullable String label, Report report,
            boolean isDryRun) {
        return action + " " + path + (label == null ? "" : "@" + label) + ": " + report.count(Report.Kind.CREATED)
                + " created, " + report.count(Report.Kind.CHANGED) + " changed, " + report.count(Report.Kind.REMOVED)
                + " removed; "
                + (terminal.outputIsTerminal() ? Amounts.bytes(report.bytes()) + " " : report.bytes() + " bytes ")
                + (isDryRun ? "to transfer" : "transferred")
                + (report.keptChanges() == 0 ? "" : "; local changes kept: " + report.keptChanges());
    }

    final String mount() {
        return mount == null ? where.config().mount() : mount;
    }

    /** Returns a path of the mount in one spelling, because a folder records its base by path. */
    static EntryPath parse(String path) {
        return EntryPath.of(NamespacePath.bytes(path.replaceAll("/+", "/"))).withoutTrailingSlash();
    }

    /** Returns the folder that an argument names, or the versioned folder around the working directory. */
    final Path folder(@Nullable String argument) throws IOException {
        Path here = terminal.environment().directory();
        Path folder = argument == null ? FolderTarget.findFolder(here) : here.resolve(argument);
        if (folder == null) {
            throw new CommandFailure(ExitCode.USAGE,
                    "neither the working directory nor one above it has been pushed or pulled;"
                            + " start with nokv track, or name the folder and the dataset, as nokv " + verb
                            + " --help shows");
        }
        // The parent of a symlink's target is not the directory of the symlink.
        return Files.exists(folder) && folder.toString().contains("..") ? folder.toRealPath() : folder.normalize();
    }

    /** Selects the database of a folder, and returns its target. With {@code --state}, it has none. */
    final @Nullable FolderTarget selectDatabase(Path folder) throws IOException {
        FolderTarget target = state == null ? FolderTarget.read(folder) : null;
        boolean hasOther = where.choice().source() != DatabaseChoice.Source.DEFAULT;
        ServerUrl login = hasOther ? null : where.choice().url();
        isRedirected = target != null
                && new RecordedDatabase(folder, where, terminal).select(target.database(), accept);
        ServerUrl selected = where.choice().url();
        hasOther |= login != null && (selected == null || !login.servers().containsAll(selected.servers()));
        if (target != null && isRedirected && hasOther) {
            progress.notice("using the database of the folder: " + target.database());
        }
        return target;
    }

    /** Selects the mount of a target, for a command line that names no dataset. */
    final FolderTarget adopt(@Nullable FolderTarget target) {
        if (target == null) {
            throw new CommandFailure(ExitCode.USAGE, "name the dataset too, because "
                    + (state == null ? "the folder has no " + FolderTarget.FILE : "--state does not record it"));
        }
        mount = mount == null ? target.mount() : mount;
        return target;
    }

    final FolderState openState(Path folder, Dataset dataset) throws IOException {
        return state == null
                ? FolderState.ofFolder(folder, terminal.environment(), dataset, dryRun, progress)
                : FolderState.inDirectory(state, dataset, dryRun, progress);
    }

    /** Writes the folder's target after a successful command. */
    final void record(Path folder, Dataset dataset, String label, Report report, FolderState base) throws IOException {
        if (state == null && !dryRun && report.conflicts().isEmpty()) {
            new FolderTarget(new RecordedDatabase(folder, where, terminal).describe(), mount(),
                    dataset.path().toString(),
                    label, report.version(), label.isEmpty() ? base.mark() : null).write(folder);
            if (label.isEmpty()) {
                progress.warn(WarningCode.UNKEPT_VERSION,
                        "no label has this version of " + dataset.path() + ", so it expires with the"
                                + " retention period; before you commit it, label it with nokv push --label LABEL");
            }
        }
    }

    /** Returns the local directories in which NoKV stores blobs or the folder's state, the configured secrets, and whether the folder belongs to a project. */
    static LocalTree.Exclusions exclusions(Path folder, Namespace namespace, NamespaceArguments where,
            @Nullable Path state) {
        return exclusions(folder, namespace.mounts(), where, state);
    }

    static LocalTree.Exclusions exclusions(Path folder, List<Mount> mounts, NamespaceArguments where,
            @Nullable Path state) {
        List<Path> own = new ArrayList<>(List.of(DefaultBlobStore.beside(where.dataDirectory())));
        for (Mount each : mounts) {
            String store = each.storage().blobStore();
            if (store.startsWith("/") || store.startsWith("file:")) {
                own.add(store.startsWith("/") ? Path.of(store) : Path.of(URI.create(store)));
            }
        }
        if (state != null) {
            own.add(state);
        }
        NokvConfig config = where.config();
        Stream.of(config.tls().key(), config.adminPasswordFile(), config.store().passwordFile(),
                config.avatica().passwordFile(), config.backup().credentialsFile())
                .filter(file -> !file.isEmpty()).map(Path::of).filter(Files::isRegularFile).forEach(own::add);
        return new LocalTree.Exclusions(own, where.choice().project() != null
                || Stream.iterate(folder, Objects::nonNull, Path::getParent).anyMatch(Project::isMarked));
    }
}
