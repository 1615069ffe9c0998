package io.nokv.server.cli.transfer;

import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.project.Environment;
import io.nokv.server.versioning.Dataset;
import io.nokv.server.versioning.GitCommand;
import io.nokv.server.versioning.Pointer;
import io.nokv.server.versioning.Report;
import io.nokv.server.versioning.TrackedPath;
import io.nokv.server.versioning.Transfers;
import io.nokv.server.versioning.VersionFinder;
import io.nokv.server.versioning.WorkingCopy;
import io.nokv.sqlline.ControlCharacters;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv diff}: lists the differences of tracked paths between two Git revisions or labels. */
@Command(name = "diff", description = {
        "Lists the files that differ between two Git revisions or labels of tracked paths.",
        "With one argument or none, it compares with the local files."}, footer = {"",
                "Example: nokv diff main relabel", "         nokv diff @v1 @v2 --path images"})
public final class DiffCommand implements Callable<Integer> {
    /**
     * One side of the comparison.
     *
     * @param label null for a Git revision
     * @param pointers those of the revision, by their files
     */
    private record Side(@Nullable String label, Map<Path, Pointer> pointers) {}

    @Parameters(index = "0", arity = "0..1", paramLabel = "FROM", description = "A Git revision, or else a label. @LABEL is always a label. Default: HEAD.")
    private String from = "HEAD";

    @Parameters(index = "1", arity = "0..1", paramLabel = "TO", description = "Another revision or label. Default: the local files.")
    private @Nullable String to;

    @Option(names = "--path", paramLabel = "PATH", description = "The tracked path. Default: all of them, or the only one if a label is named.")
    private @Nullable String only;

    @Option(names = "--json", description = "Prints JSON instead of a table.")
    private boolean json;

    @Mixin
    private NamespaceArguments where = new NamespaceArguments();

    @Mixin
    private S3Arguments s3 = new S3Arguments();

    private final Terminal terminal;
    private final Environment environment;
    private final Transfers transfers;

    public DiffCommand(Terminal terminal) {
        this.terminal = terminal;
        this.environment = terminal.environment();
        this.transfers = new Transfers(TrackedSession.DEFAULT_THREADS, new TransferProgress(terminal, "comparing"));
    }

    @Override
    public Integer call() {
        Table table = new Table("kind", "path");
        try (S3Arguments _ = s3; TrackedSession session = new TrackedSession(where, terminal, s3.settings())) {
            Side before = read(from);
            Side after = to == null ? null : read(to);
            for (TrackedPath path : select(before, after)) {
                compare(session, path, before, after, table);
            }
        } catch (IOException | InvalidPathException e) {
            throw FolderCommand.failure("compare the versions", e);
        }
        table.print(terminal.out(), json);
        return ExitCode.OK;
    }

    private Side read(String name) throws IOException {
        // For Git, @ alone and @ before a suffix such as ~1 mean HEAD.
        if (name.matches("@[^~^{].*")) {
            return new Side(name.substring(1), Map.of());
        }
        Path root = TrackedPath.findRoot(environment.directory(), environment);
        GitCommand git = new GitCommand(root == null ? environment.directory() : root, environment);
        String commit = git.isInRepository() ? git.findCommit(name) : null;
        return commit == null ? new Side(name, Map.of()) : new Side(null, git.pointersIn(commit));
    }

    private List<TrackedPath> select(Side before, @Nullable Side after) throws IOException {
        if (before.label != null || (after != null && after.label != null)) {
            return List.of(TrackedSession.single(TrackedSession.require(only, terminal)));
        }
        List<TrackedPath> paths = Stream.concat(Stream.of(before, after).filter(Objects::nonNull)
                .flatMap(side -> side.pointers.keySet().stream()).map(file -> TrackedPath.of(file, environment)),
                after == null ? TrackedSession.select(only, terminal).stream() : Stream.empty())
                .filter(path -> only == null
                        || path.equals(TrackedPath.of(environment.directory().resolve(only).normalize(), environment)))
                .distinct().sorted(Comparator.comparing(TrackedPath::data)).toList();
        if (paths.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, ControlCharacters.escape(only == null ? "nothing" : only)
                    + (only == null ? " is" : " is not") + " tracked on either side; start with nokv track");
        }
        return paths;
    }

    private void compare(TrackedSession session, TrackedPath path, Side before, @Nullable Side after, Table table)
            throws IOException {
        Pointer old = pointer(path, before);
        Pointer next = pointer(path, after);
        Pointer any = Objects.requireNonNull(next == null ? old : next);
        if (old != null && !old.withType(any.isFile()).hasDatasetOf(any)) {
            throw new IOException("the two sides of " + path.relative()
                    + " name different datasets; compare those with nokv snapshot compare");
        } else if (after != null && before.label == null && after.label == null && any.equals(old)
                && any.equals(next)) {
            return;
        }
        Dataset dataset = session.open(path, any);
        SnapshotInfo first = version(dataset, before, old);
        SortedMap<String, Report.Kind> differences;
        if (after == null && next != null) {
            try (WorkingCopy copy = session.workingCopy(path, next.isFile(), dataset, transfers, true)) {
                differences = copy.changesSince(first);
            }
        } else {
            differences = dataset.compare(first, after == null ? null : version(dataset, after, next), transfers);
        }
        differences.forEach((file, kind) -> table.row(kind.name(), FolderCommand.prefix(path, any) + file));
    }

    /** Returns the pointer of a revision, or that of the work tree for a label and for the local files. It is null if that side lacks one. */
    private static @Nullable Pointer pointer(TrackedPath path, @Nullable Side side) throws IOException {
        if (side != null && side.label == null) {
            return side.pointers.get(path.pointerFile());
        }
        return path.hasPointer() ? Pointer.read(path.pointerFile()) : null;
    }

    private @Nullable SnapshotInfo version(Dataset dataset, Side side, @Nullable Pointer pointer) throws IOException {
        if (side.label != null) {
            return dataset.version(side.label);
        }
        return pointer == null ? null : new VersionFinder(dataset, transfers).resolve(pointer);
    }
}
