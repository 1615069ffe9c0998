package io.nokv.server.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.MergeOptions.Winner;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.project.Environment;
import io.nokv.server.versioning.Dataset;
import io.nokv.server.versioning.GitCommand;
import io.nokv.server.versioning.Pointer;
import io.nokv.server.versioning.PointerMerge;
import io.nokv.server.versioning.Pull;
import io.nokv.server.versioning.Report;
import io.nokv.server.versioning.TrackedPath;
import io.nokv.server.versioning.Transfers;
import io.nokv.server.versioning.VersionFinder;
import io.nokv.server.versioning.WorkingCopy;
import io.nokv.sqlline.ControlCharacters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv merge}: merges two versions of a tracked path, for Git or for the user. */
@Command(name = "merge", description = {"Merges two versions of a tracked folder or file.",
        "Without LABEL, it resolves the pointers at which a Git merge has stopped. That publishes nothing before nokv push or git push. With LABEL or --label, it publishes the result. Run nokv pull afterwards."}, footer = {
                "", "Example: nokv merge --winner theirs", "         nokv merge relabelled --into images"})
public final class MergeCommand implements Callable<Integer> {
    /** The values of {@code --winner}. */
    private enum Side {
        ours, theirs
    }
    @Parameters(arity = "0..1", paramLabel = "LABEL", description = "The version to merge into the one that the pointer names.")
    private @Nullable String other;

    @Option(names = "--into", paramLabel = "PATH", description = "The tracked path. Default: the only one, or all that have a conflict.")
    private @Nullable String into;

    @Option(names = "--base", paramLabel = "LABEL", description = "Merges from this version instead of the common ancestor.")
    private @Nullable String base;

    @Option(names = "--winner", paramLabel = "SIDE", description = "The side whose state a path gets if both have changed it: ours or theirs, as in Git.")
    private @Nullable Side winner;

    @Option(names = "--extract", paramLabel = "PATH", description = "Only writes our, the base's and their version of this file, and prints their paths. It can be repeated.")
    private List<String> extracted = new ArrayList<>();

    @Option(names = "--resolved", paramLabel = "PATH", description = "Resolves the conflict at this file with its state in the folder, and pulls the rest. "
            + "The file stays a local change until you push. It can be repeated.")
    private List<String> resolved = new ArrayList<>();

    @Mixin
    private AdvanceArguments advance = new AdvanceArguments();

    @Mixin
    private CacheArguments cache = new CacheArguments();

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
                    VersionFinder finder = new VersionFinder(dataset, transfers);
                    Pointer merged = merge(session, path, dataset, finder, null, ours,
                            labelled(dataset, ours, dataset.version(other)));
                    if (merged != null && !Pointer.read(path.pointerFile()).equals(ours)) {
                        throw new IOException(
                                path.pointerFile() + " changed while the command was running; run it again");
                    } else if (merged != null) {
                        merged.write(path.pointerFile());
                    }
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
        if (other == null || driver.size() != 3 || !extracted.isEmpty() || !resolved.isEmpty()) {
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
            Files.writeString(result,
                    Objects.requireNonNull(mergeTexts(session, path, texts.get(0), texts.get(1), texts.get(2))).text());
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
                    Pointer merged = mergeTexts(session, path, stages.getOrDefault(1, ""), ours, theirs);
                    if (merged != null) {
                        merged.write(path.pointerFile());
                    }
                    // Git keeps reporting the conflict until the user has published the resolved files.
                    if (merged != null && resolved.isEmpty()) {
                        new GitCommand(path.directory(), environment).run("add", "--force", "--",
                                ":(literal)" + path.name() + Pointer.SUFFIX);
                    }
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
    private @Nullable Pointer mergeTexts(TrackedSession session, TrackedPath path, String ancestorText, String ourText,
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

        VersionFinder finder = new VersionFinder(dataset, transfers);
        return merge(session, path, dataset, finder, ancestor, ours,
                new PointerMerge.Side(theirs, finder.resolve(theirs)));
    }

    private static PointerMerge.Side labelled(Dataset dataset, Pointer like, SnapshotInfo version) throws IOException {
        return new PointerMerge.Side(like.to(version, dataset.digestOf(version)), version);
    }

    /** Returns the pointer to the result, or null if the command only extracts files. */
    private @Nullable Pointer merge(TrackedSession session, TrackedPath path, Dataset dataset, VersionFinder finder,
            @Nullable Pointer ancestor,
            Pointer pointer, PointerMerge.Side theirs) throws IOException {
        PointerMerge.Side ours = new PointerMerge.Side(pointer, finder.resolve(pointer));
        PointerMerge.Side from = base == null && ancestor != null
                ? new PointerMerge.Side(ancestor, finder.resolve(ancestor))
                : labelled(dataset, pointer,
                        base != null
                                ? dataset.version(base)
                                : dataset.history().mergeBase(ours.version(), theirs.version()));
        PointerMerge merge = new PointerMerge(dataset, transfers, from, ours, theirs);
        for (String file : inDataset(path, pointer, extracted)) {
            merge.extract(file, path.createMergeDirectory()).forEach(terminal.out()::println);
        }
        if (!extracted.isEmpty()) {
            return null;
        }
        Set<String> own = inDataset(path, pointer, resolved);
        PointerMerge.Side merged;
        try (TransferProgress.Display _ = progress.show()) {
            merged = merge.run(winner == null ? Winner.NONE : winner == Side.ours ? Winner.ORIGIN : Winner.DRAFT, own);
            if (!own.isEmpty()) {
                pullAround(session, path, dataset, merged, own);
            } else if (label != null
                    ? !label.equals(merged.pointer().label())
                    : other != null && driver.isEmpty() && merged.version().isTrial()) {
                SnapshotInfo published = dataset.publish(merged.version(),
                        TrackedSession.label(label, "Merge " + theirs.pointer().label() + " into " + pointer.label()),
                        force,
                        !advance.advances(path, environment, progress));
                merged = new PointerMerge.Side(pointer.to(published, merged.pointer().digest()), published);
            }
        }
        // The standard output of the driver is Git's, which may be a patch.
        (driver.isEmpty() ? terminal.out() : terminal.err()).println("merged " + path.relative() + " as "
                + dataset.path() + "@" + merged.pointer().label()
                + (own.isEmpty()
                        ? "; nokv pull updates the files"
                        : "; publish " + Report.sample(own) + " with nokv push, and then add the pointer to Git"));
        return merged.pointer();
    }

    /** Returns the paths in the dataset for arguments that are relative to the working directory, or to the dataset. */
    private Set<String> inDataset(TrackedPath path, Pointer pointer, List<String> arguments) {
        Path top = pointer.isFile() ? path.directory() : path.data();
        Set<String> paths = new TreeSet<>();
        for (String argument : arguments) {
            Path local = environment.directory().resolve(argument).normalize();
            local = local.startsWith(path.data()) ? local : top.resolve(argument).normalize();
            if (!local.startsWith(path.data()) || local.equals(top)) {
                throw new CommandFailure(ExitCode.USAGE, ControlCharacters.escape(
                        argument + " is no file of " + path.relative() + "; select its tracked path with --into"));
            }
            paths.add(top.relativize(local).toString());
        }
        return paths;
    }

    /** Gives the folder the merged version, apart from the user's own files and other local changes. */
    private void pullAround(TrackedSession session, TrackedPath path, Dataset dataset, PointerMerge.Side merged,
            Set<String> own) throws IOException {
        try (WorkingCopy copy = session.workingCopy(path, merged.pointer().isFile(), dataset, transfers, false)) {
            copy.confirmSymlink(TrackedSession.symlinkConfirmation(progress, false));
            copy.pull(merged.version(), new Pull.Options(Pull.Policy.LOCAL_WINS, List.of(), false, true, false,
                    cache.open(path.localDirectory(), environment), own));
        }
    }
}
