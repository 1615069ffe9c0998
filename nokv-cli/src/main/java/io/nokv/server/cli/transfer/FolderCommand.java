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
import io.nokv.server.folders.Report;
import io.nokv.server.folders.Transfers;
import io.nokv.server.log.Amounts;
import io.nokv.sqlline.ControlCharacters;
import java.io.IOException;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options, the progress and the output that {@code nokv push} and {@code nokv pull} share. */
abstract class FolderCommand implements Callable<Integer>, Transfers.Listener {
    private static final int MAX_THREADS = 256;
    private static final int CONFLICTS_IN_MESSAGE = 10;

    private record Phase(String name, long bytes, LongAdder done) {}

    @Option(names = "--mount", paramLabel = "MOUNT", description = "The mount to use. Default: the configured mount, or \"default\".")
    private @Nullable String mount;

    @Option(names = "--dry-run", description = "Lists the differences, and changes nothing.")
    boolean dryRun;

    @Option(names = "--json", description = "Prints JSON instead of text.")
    private boolean json;

    @Option(names = "--threads", paramLabel = "N", description = "The number of files that are transferred at once. Default: 16.")
    private int threads = 16;

    @Option(names = "--state", paramLabel = "DIR", description = "The directory that records what was last pushed or pulled. Default: .nokv in the folder.")
    @Nullable
    Path state;

    @Mixin
    NamespaceArguments where = new NamespaceArguments();

    @Mixin
    S3Arguments s3 = new S3Arguments();

    final Terminal terminal;
    private final String verb;
    private volatile Phase phase = new Phase("opening the database", 0, new LongAdder());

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
        try (StatusLine _ = new StatusLine(terminal, this::status); S3Arguments _ = s3) {
            report = transfer(new Transfers(threads, this));
        } catch (IOException | InvalidPathException e) {
            throw failure(e.getMessage() + switch (e) {
                case AccessDeniedException _ -> ": permission denied";
                case NoSuchFileException _ -> ": no such file or directory";
                case FileAlreadyExistsException _,NotDirectoryException _ -> ": a file is in the way";
                case DirectoryNotEmptyException _ -> " has a new entry; run the command again";
                default -> "";
            });
        }
        int conflicts = report.conflicts().size();
        if (dryRun || (json && conflicts > 0)) {
            printDifferences(report);
        }
        if (conflicts > 0) {
            throw failure(explainConflicts(
                    report.conflicts().stream().limit(CONFLICTS_IN_MESSAGE).collect(Collectors.joining(", "))
                            + (conflicts > CONFLICTS_IN_MESSAGE
                                    ? " and " + (conflicts - CONFLICTS_IN_MESSAGE) + " more"
                                    : "")));
        }
        printSummary(report);
        return ExitCode.OK;
    }

    private CommandFailure failure(String reason) {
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

    /** Returns the local directories in which NoKV stores blobs or the folder's state. */
    final List<Path> ownDirectories(Namespace namespace) {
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
        return own;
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
