package io.nokv.server.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.project.Environment;
import io.nokv.server.versioning.Dataset;
import io.nokv.server.versioning.GitCommand;
import io.nokv.server.versioning.Pointer;
import io.nokv.server.versioning.TrackedPath;
import io.nokv.server.versioning.Transfers;
import io.nokv.server.versioning.VersionMerge;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv merge}: merges two versions of a tracked path, for Git or for the user. */
@Command(name = "merge", description = {"Merges two versions of a tracked folder or file.",
        "Without LABEL, it resolves the pointers at which a Git merge has stopped. It publishes the result, and updates the pointer. Run nokv pull afterwards."}, footer = {
                "", "Example: nokv merge --winner theirs", "         nokv merge relabelled --into images"})
public final class MergeCommand implements Callable<Integer> {
    @Parameters(arity = "0..1", paramLabel = "LABEL", description = "The version to merge into the one that the pointer names.")
    private @Nullable String other;

    @Option(names = "--into", paramLabel = "PATH", description = "The tracked path. Default: the only one, or all that have a conflict.")
    private @Nullable String into;

    @Option(names = "--base", paramLabel = "LABEL", description = "Merges from this version instead of the common ancestor.")
    private @Nullable String base;

    @Option(names = "--winner", paramLabel = "SIDE", description = "The side whose state a path gets if both have changed it: ours or theirs, as in Git.")
    private VersionMerge.@Nullable Side winner;

    @Option(names = "--label", paramLabel = "LABEL", description = "The name of the new version. Default: one that is made from the time.")
    private @Nullable String label;

    @Option(names = "--force", description = "Also discards the changes of the dataset that no label holds.")
    private boolean force;

    @Option(names = "--driver", arity = "3", paramLabel = "FILE", description = "Runs as Git's merge driver, with the pointers of the ancestor, of our side and of theirs. The argument is then the "
            + "path of the pointer.")
    private List<String> driver = new ArrayList<>();

    @Mixin
    private NamespaceArguments where = new NamespaceArguments();

    @Mixin
    private S3Arguments s3 = new S3Arguments();

    private final Terminal terminal;
    private final Environment environment;
    private final TransferProgress progress;
    private final Transfers transfers;

    public MergeCommand(Terminal terminal) {
        this.terminal = terminal;
        this.environment = terminal.environment();
        this.progress = new TransferProgress(terminal, "merging");
        this.transfers = new Transfers(TrackedSession.DEFAULT_THREADS, progress);
    }

    @Override
    public Integer call() {
        try (S3Arguments _ = s3) {
            if (!driver.isEmpty()) {
                runAsDriver();
            } else if (other == null) {
                resolveConflicts();
            } else {
                TrackedPath path = TrackedSession.single(TrackedSession.require(into, terminal));
                Pointer ours = Pointer.read(path.pointerFile());
                try (TrackedSession session = session()) {
                    Dataset dataset = session.open(path, ours);
                    VersionMerge.Result merged = merge(path, dataset, null, ours, dataset.version(other));
                    TrackedSession.update(path, ours, null, ours.isFile()).write(merged.version(), merged.digest());
                }
            }
            return ExitCode.OK;
        } catch (IOException | InvalidPathException e) {
            throw FolderCommand.failure("merge", e);
        }
    }

    private TrackedSession session() {
        return new TrackedSession(where, terminal, s3.settings());
    }

    private void runAsDriver() throws IOException {
        if (other == null || driver.size() != 3) {
            throw new CommandFailure(ExitCode.USAGE, "the driver needs the arguments --driver %O %A %B -- %P");
        }
        List<String> texts = new ArrayList<>();
        for (String file : driver) {
            texts.add(new String(Files.readAllBytes(environment.directory().resolve(file)), UTF_8));
        }
        // After any failure, Git keeps this file. It must not look like a result, which the user might commit.
        Path result = Files.writeString(environment.directory().resolve(driver.get(1)),
                "<<<<<<< ours\n" + texts.get(1) + "=======\n" + texts.get(2) + ">>>>>>> theirs\n");
        TrackedPath path = TrackedPath.of(environment.directory().resolve(other).normalize(), environment);
        try (TrackedSession session = session()) {
            Files.writeString(result, mergeTexts(session, path, texts.get(0), texts.get(1), texts.get(2)).text());
        }
    }

    private void resolveConflicts() throws IOException {
        boolean isResolved = false;
        try (TrackedSession session = session()) {
            for (TrackedPath path : TrackedSession.require(into, terminal)) {
                Map<Integer, String> stages = new GitCommand(path.directory(), environment)
                        .conflictStages(path.name() + Pointer.SUFFIX);
                String ours = stages.get(2);
                String theirs = stages.get(3);
                if (ours != null && theirs != null) {
                    mergeTexts(session, path, stages.getOrDefault(1, ""), ours, theirs).write(path.pointerFile());
                    new GitCommand(path.directory(), environment).run("add", "--force", "--",
                            ":(literal)" + path.name() + Pointer.SUFFIX);
                    isResolved = true;
                }
            }
        }
        if (!isResolved) {
            throw new CommandFailure(ExitCode.USAGE,
                    "Git has no conflict between two versions of a pointer; name the label to merge");
        }
    }

    /** Merges from Git's ancestor, which differs from the common one in a rebase or a revert. It is empty if both sides have added the pointer. */
    private Pointer mergeTexts(TrackedSession session, TrackedPath path, String ancestorText, String ourText,
            String theirText)
            throws IOException {
        String name = path.relative() + Pointer.SUFFIX;
        Pointer ours = Pointer.parse(ourText, "our " + name);
        Pointer theirs = Pointer.parse(theirText, "their " + name);
        if (base == null && ancestorText.contains("<<<<<<<")) {
            throw new IOException(
                    "the common ancestors of " + name + " conflict; name one with nokv merge --base LABEL");
        }
        Pointer ancestor = base != null || ancestorText.isBlank()
                ? null
                : Pointer.parse(ancestorText, "the ancestor of " + name);
        if (!ours.hasDatasetOf(theirs) || (ancestor != null && !ours.hasDatasetOf(ancestor))) {
            throw new IOException(
                    "the sides of " + name + " name different datasets, or the path has changed between a file and a"
                            + " folder; choose one with git checkout --ours or --theirs");
        }
        Dataset dataset = session.open(path, ours);
        VersionMerge.Result merged = merge(path, dataset, ancestor, ours, theirs.resolve(dataset, transfers));
        return Stream.of(ours, theirs).filter(side -> side.names(merged.version())).findFirst()
                .orElse(ours.to(merged.version(), merged.digest()));
    }

    private VersionMerge.Result merge(TrackedPath path, Dataset dataset, @Nullable Pointer ancestor, Pointer pointer,
            SnapshotInfo theirs) throws IOException {
        VersionMerge merge = new VersionMerge(dataset, transfers);
        SnapshotInfo ours = pointer.resolve(dataset, transfers);
        VersionMerge.Options options = new VersionMerge.Options(
                TrackedSession.label(label, "Merge " + theirs.label() + " into " + ours.label()), label != null,
                winner, force);
        SnapshotInfo from = base != null
                ? dataset.version(base)
                : ancestor == null ? null : ancestor.resolve(dataset, transfers);
        VersionMerge.Result merged;
        try (TransferProgress.Display _ = progress.show()) {
            merged = from == null ? merge.fromHistory(ours, theirs, options) : merge.from(from, ours, theirs, options);
        }
        // The standard output of the driver is Git's, which may be a patch.
        (driver.isEmpty() ? terminal.out() : terminal.err())
                .println("merged " + path.relative() + " as " + dataset.path() + "@" + merged.version().label()
                        + "; nokv pull updates the files");
        return merged;
    }
}
