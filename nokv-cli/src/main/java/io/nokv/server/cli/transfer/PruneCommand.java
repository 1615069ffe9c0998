package io.nokv.server.cli.transfer;

import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.HeldSpace;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cli.support.Times;
import io.nokv.server.versioning.Dataset;
import io.nokv.server.versioning.GitReferences;
import io.nokv.server.versioning.Pointer;
import io.nokv.server.versioning.Report;
import io.nokv.server.versioning.Transfers;
import io.nokv.server.versioning.VersionFinder;
import io.nokv.sqlline.ControlCharacters;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code nokv prune}: lists and retires the labels that a Git repository does not need. */
@Command(name = "prune", description = {
        "Lists the labels that a Git repository no longer needs, and retires those that you confirm.",
        "No reachable commit, stash or work tree names them, and no merge needs them. Other repositories, unfetched branches and jobs may still use them."}, footer = {
                "", "Example: nokv prune", "         nokv prune --retire try-1 --retire /datasets/images@try-2"})
public final class PruneCommand implements Callable<Integer> {
    private record Unneeded(String dataset, SnapshotInfo label, long bytes, @Nullable Long heldBytes) {
        String fullName() {
            return dataset + "@" + label.label();
        }

        boolean isCalled(String name) {
            return name.equals(label.label()) || name.equals(fullName());
        }
    }

    @Option(names = "--retire", paramLabel = "[DATASET@]LABEL", description = "Retires this listed label without a prompt. It can be repeated.")
    private List<String> confirmed = new ArrayList<>();

    @Option(names = "--skip", paramLabel = "PATH", description = "Continues although the pointer at this path of the repository is unreadable in some commit. It can be repeated.")
    private List<String> skipped = new ArrayList<>();

    @Option(names = "--json", description = "Prints JSON instead of a table, and shows no prompt.")
    private boolean json;

    @Mixin
    private NamespaceArguments where = new NamespaceArguments();

    private final Terminal terminal;

    public PruneCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (TrackedSession session = new TrackedSession(where, terminal, S3Settings.DEFAULT)) {
            List<Unneeded> unneeded = find(session);
            for (String name : confirmed) {
                long count = unneeded.stream().filter(one -> one.isCalled(name)).count();
                if (count != 1) {
                    throw new IOException(count == 0
                            ? name + " is needed or does not exist; nokv prune lists the labels that it can retire"
                            : "several datasets have the label " + name + "; name one as DATASET@LABEL");
                }
            }
            Table table = new Table("dataset", "label", "created_at", "author", "bytes", "held_blob_bytes", "retired");
            for (Unneeded one : unneeded) {
                boolean isRetired = confirmed.stream().anyMatch(one::isCalled);
                if (isRetired) {
                    retire(session, one);
                }
                table.row(one.dataset, one.label.label(), Times.ofMillis(one.label.createdAtMillis()),
                        Objects.requireNonNull(one.label.fixed()).author(), one.bytes, one.heldBytes, isRetired);
            }
            table.print(terminal.out(), json);
            if (confirmed.isEmpty() && !json && !unneeded.isEmpty()) {
                prompt(session, unneeded);
            }
            return ExitCode.OK;
        } catch (IOException | InvalidPathException e) {
            throw FolderCommand.failure("prune", e);
        }
    }

    private List<Unneeded> find(TrackedSession session) throws IOException {
        GitReferences references = new GitReferences(terminal.environment());
        List<String> unreadable = references.unreadable.stream().filter(path -> !skipped.contains(path)).toList();
        if (!unreadable.isEmpty()) {
            throw new IOException("cannot read the pointer " + Report.sample(unreadable)
                    + " in a commit or a work tree, so any label may be needed; a filter such as Git LFS may have stored it;"
                    + " if no commit needs its versions, pass --skip PATH");
        }
        Set<String> mounts = session.namespace().mounts().stream().map(Mount::name).collect(Collectors.toSet());
        List<Unneeded> found = new ArrayList<>();
        for (Map.Entry<GitReferences.Place, Set<Long>> named : references.datasets.entrySet()) {
            GitReferences.Place place = named.getKey();
            Dataset dataset = mounts.contains(place.mount()) ? session.open(place.mount(), place.dataset()) : null;
            if (dataset != null) {
                Set<Long> substitutes = findSubstitutes(session, dataset, references.pointers.stream()
                        .filter(one -> one.mount().equals(place.mount()) && one.top().equals(place.dataset()))
                        .toList());
                named.getValue().addAll(substitutes);
                references.versions.addAll(substitutes);
            }
            // A pointer to another database says nothing about the same path in this one.
            if (dataset != null
                    && dataset.versions().stream().anyMatch(one -> named.getValue().contains(one.readVersion()))) {
                List<SnapshotInfo> labels = dataset.history().unneeded(references.versions);
                List<Long> sizes = dataset.sizes(labels);
                HeldSpace held = HeldSpace.ofBlobs(session.namespace(), place.mount());
                for (int i = 0; i < labels.size(); i++) {
                    SnapshotInfo label = labels.get(i);
                    if (found.stream().noneMatch(one -> one.label.equals(label))) {
                        found.add(new Unneeded(place.dataset(), label, sizes.get(i), held.of(label)));
                    }
                }
            }
        }
        return found;
    }

    /** Returns the labels that serve the pointers of a dataset whose own versions are gone, or are merges. */
    private Set<Long> findSubstitutes(TrackedSession session, Dataset dataset, List<Pointer> pointers)
            throws IOException {
        List<SnapshotInfo> labels = dataset.versions();
        Transfers transfers = new Transfers(TrackedSession.DEFAULT_THREADS, _ -> {});
        Set<Long> found = new HashSet<>();
        Map<Dataset, VersionFinder> finders = new HashMap<>();
        for (Pointer pointer : pointers) {
            if (labels.stream().noneMatch(pointer::names)) {
                finders.computeIfAbsent(session.open(pointer), one -> new VersionFinder(one, transfers)).needed(pointer)
                        .forEach(label -> found.add(label.readVersion()));
            }
        }
        return found;
    }

    private void prompt(TrackedSession session, List<Unneeded> unneeded) {
        terminal.out().flush();
        terminal.err().println("nokv: other repositories, unfetched branches and jobs may still use these labels"
                + (terminal.interactiveInput() ? "" : "; retire each that they do not with --retire LABEL"));
        for (Unneeded one : terminal.interactiveInput() ? unneeded : List.<Unneeded>of()) {
            if (terminal.confirms("Retire " + ControlCharacters.escape(one.fullName()) + " for good?")) {
                retire(session, one);
            }
        }
    }

    private static void retire(TrackedSession session, Unneeded one) {
        session.namespace().retireSnapshot(one.label.mount(), one.label.rootInode(), one.label.readVersion(), true);
    }
}
