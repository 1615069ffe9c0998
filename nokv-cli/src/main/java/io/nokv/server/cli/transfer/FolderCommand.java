package io.nokv.server.cli.transfer;

import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.folders.Dataset;
import io.nokv.server.folders.FolderState;
import io.nokv.server.folders.FolderTarget;
import io.nokv.server.folders.LocalTree;
import io.nokv.server.folders.Report;
import io.nokv.server.folders.Transfers;
import io.nokv.server.log.Amounts;
import io.nokv.server.project.DatabaseChoice;
import io.nokv.server.project.Project;
import io.nokv.server.project.ServerUrl;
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
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options, the progress and the output that {@code nokv push} and {@code nokv pull} share. */
abstract class FolderCommand implements Callable<Integer>, Transfers.Listener {
    private static final int MAX_THREADS = 256;

    private record Phase(String name, long bytes, LongAdder done) {}

    @Option(names = "--mount", paramLabel = "MOUNT", description = "The mount to use. Default: the configured mount, or \"default\".")
    private @Nullable String mount;

    @Option(names = "--dry-run", description = "Lists the differences, and changes nothing.")
    boolean dryRun;

    @Option(names = "--json", description = "Prints JSON instead of text.")
    private boolean json;

    @Option(names = "--threads", paramLabel = "N", description = "The number of files that are transferred at once, 1 to 256. Default: 16.")
    private int threads = 16;

    @Option(names = "--state", paramLabel = "DIR", description = "Records what was last pushed or pulled in this directory, and nothing in the folder, which may be read-only. Give "
            + "each folder its own.")
    @Nullable
    Path state;

    @Option(names = "--accept", description = "Accepts the host and the dataset that the folder's file names, without a prompt.")
    boolean accept;

    @Mixin
    NamespaceArguments where = new NamespaceArguments();

    @Mixin
    S3Arguments s3 = new S3Arguments();

    final Terminal terminal;
    /** Whether the folder has selected another database than the working directory. */
    boolean isRedirected;
    private final String verb;
    private volatile Phase phase = new Phase("starting", 0, new LongAdder());

    FolderCommand(Terminal terminal, String verb) {
        this.terminal = terminal;
        this.verb = verb;
    }

    abstract Report transfer(Transfers transfers) throws IOException;

    /** Returns the path of the dataset. */
    abstract String path();

    abstract @Nullable String label();

    /** Returns the explanation of conflicts at {@code paths}, with a remedy. */
    abstract String explainConflicts(String paths);

    @Override
    public final Integer call() {
        if (threads < 1 || threads > MAX_THREADS) {
            throw new CommandFailure(ExitCode.USAGE,
                    "--threads must be between 1 and " + MAX_THREADS + ", not " + threads);
        }
        Report report;
        try (S3Arguments _ = s3) {
            report = transfer(new Transfers(threads, this));
        } catch (IOException | InvalidPathException e) {
            throw failure(verb, e);
        }
        int conflicts = report.conflicts().size();
        if (dryRun || (json && conflicts > 0)) {
            printDifferences(report);
        }
        if (conflicts > 0) {
            throw failure(verb, explainConflicts(Report.sample(report.conflicts())));
        }
        printSummary(report);
        return ExitCode.OK;
    }

    static CommandFailure failure(String verb, Exception e) {
        return failure(verb, e.getMessage() + switch (e) {
            case AccessDeniedException _ -> ": permission denied";
            case NoSuchFileException _ -> ": no such file or directory";
            case FileAlreadyExistsException _,NotDirectoryException _ -> ": a file is in the way";
            case DirectoryNotEmptyException _ -> " has a new entry; run the command again";
            default -> "";
        });
    }

    private static CommandFailure failure(String verb, String reason) {
        return new CommandFailure(ExitCode.FAILED, ControlCharacters.escape("cannot " + verb + ": " + reason));
    }

    private void printDifferences(Report report) {
        Map<String, String> kinds = new TreeMap<>();
        report.differences().forEach((path, kind) -> kinds.put(path, kind.name()));
        report.conflicts().forEach(path -> kinds.put(path, "CONFLICT"));
        Table table = new Table("kind", "path");
        kinds.forEach((path, kind) -> table.row(kind, path));
        table.print(terminal.out(), json);
    }

    private void printSummary(Report report) {
        long created = report.count(Report.Kind.CREATED);
        long changed = report.count(Report.Kind.CHANGED);
        long removed = report.count(Report.Kind.REMOVED);
        if (!json) {
            terminal.out()
                    .println((dryRun ? "would " + verb : verb + "ed") + " " + path()
                            + (label() == null ? "" : "@" + label()) + ": " + created + " created, "
                            + changed + " changed, " + removed + " removed; " + report.bytes() + " bytes "
                            + (dryRun ? "to transfer" : "transferred")
                            + (report.keptChanges() == 0 ? "" : "; local changes kept: " + report.keptChanges()));
        } else if (!dryRun) {
            Table table = new Table("mount", "path", "label", "version", "created", "changed", "removed",
                    "transferred_files", "transferred_bytes", "kept_changes");
            table.row(mount(), path(), label(), report.version(), created, changed, removed, report.files(),
                    report.bytes(), report.keptChanges());
            table.print(terminal.out(), true);
        }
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
                            + " name the folder and the dataset, as nokv " + verb + " --help shows");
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
            notice("using the database of the folder: " + target.database());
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
                ? FolderState.inFolder(folder, dataset, dryRun, this)
                : FolderState.inDirectory(state, dataset, dryRun, this);
    }

    /** Writes the folder's target after a successful command. */
    final void record(Path folder, Dataset dataset, String label, Report report, FolderState base) throws IOException {
        if (state == null && !dryRun && report.conflicts().isEmpty()) {
            new FolderTarget(new RecordedDatabase(folder, where, terminal).describe(), mount(),
                    dataset.path().toString(),
                    label, report.version(), label.isEmpty() ? base.mark() : null).write(folder);
        }
    }

    /** Returns the local directories in which NoKV stores blobs or the folder's state, the configured secrets, and whether the folder belongs to a project. */
    static LocalTree.Exclusions exclusions(Path folder, Namespace namespace, NamespaceArguments where,
            @Nullable Path state) {
        List<Path> own = new ArrayList<>(List.of(DefaultBlobStore.beside(where.dataDirectory())));
        for (Mount each : namespace.mounts()) {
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

    /** Starts showing the progress. A prompt must come before that. */
    final StatusLine showProgress() {
        return new StatusLine(terminal, this::status);
    }

    private String status() {
        Phase now = phase;
        return (terminal.interactiveOutput() ? StatusLine.bar(now.done.sum(), now.bytes) : verb + "ing: ") + now.name
                + (now.bytes == 0 ? "" : ", " + Amounts.bytes(now.done.sum()) + " of " + Amounts.bytes(now.bytes));
    }

    @Override
    public final void phase(String name, long bytes) {
        phase = new Phase(name, bytes, new LongAdder());
    }

    @Override
    public final void advance(long bytes) {
        phase.done.add(bytes);
    }

    @Override
    public final void notice(String message) {
        StatusLine.print(terminal, message);
    }
}
