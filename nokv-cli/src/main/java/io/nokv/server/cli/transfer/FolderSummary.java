package io.nokv.server.cli.transfer;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.merge.VersionHistory;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.project.Project;
import io.nokv.server.versioning.Dataset;
import io.nokv.server.versioning.FolderState;
import io.nokv.server.versioning.FolderStatus;
import io.nokv.server.versioning.FolderTarget;
import io.nokv.server.versioning.LocalTree;
import io.nokv.server.versioning.Report;
import io.nokv.server.versioning.Transfers;
import io.nokv.sqlline.ControlCharacters;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The part of {@code nokv status} about the versioned folder around the working directory. */
public record FolderSummary(Path folder, FolderTarget target, NamespaceArguments where, Terminal terminal) {
    private static final int MAX_VERSIONS = 5;
    private static final int THREADS = 4;

    /** Finds the folder and selects its database. Returns null outside a versioned folder. */
    public static @Nullable FolderSummary select(NamespaceArguments where, Terminal terminal) {
        Path folder = FolderTarget.findFolder(terminal.environment().directory());
        Project project = where.choice().project();
        if (folder != null && project != null && !folder.startsWith(project.directory())
                && project.directory().startsWith(folder)) {
            // The project is nearer, and the other commands use it.
            return null;
        }
        try {
            FolderTarget target = folder == null ? null : FolderTarget.read(folder);
            if (folder == null || target == null) {
                return null;
            }
            new RecordedDatabase(folder, where, terminal).select(target.database(), false);
            return new FolderSummary(folder, target, where, terminal);
        } catch (IOException | InvalidPathException e) {
            throw FolderCommand.failure("read the folder", e);
        }
    }

    /** Adds the folder's facts. A list has one element in each line. */
    public void describe(Namespace namespace, Map<String, String> facts) {
        facts.put("folder", folder.toString());
        facts.put("dataset",
                target.dataset() + "@" + (target.label().isEmpty() ? Long.toString(target.version()) : target.label()));
        Transfers.Listener listener = TransferProgress.quiet(terminal);
        try (MountContents contents = MountContents.open(namespace, target.mount(), ContentOptions.DEFAULT)) {
            Dataset dataset = new Dataset(contents, FolderCommand.parse(target.dataset()));
            try (FolderState state = FolderState.ofFolder(folder, terminal.environment(), dataset, true, listener)) {
                LocalTree tree = LocalTree.list(folder, terminal.environment(),
                        FolderCommand.exclusions(folder, namespace, where, null), state,
                        listener);
                Transfers transfers = new Transfers(THREADS, listener);
                FolderStatus status = FolderStatus.of(tree, dataset, state, transfers);
                if (!state.isBasedOn(target.version())) {
                    facts.put("unpulled", unpulled(tree, dataset, state, transfers));
                }
                facts.put("local", changes(status.local()));
                facts.put("remote", changes(status.remote()));
                facts.put("versions",
                        lines(status.versions().stream().limit(MAX_VERSIONS).map(FolderSummary::version)));
            }
        } catch (IOException | InvalidPathException e) {
            throw FolderCommand.failure("compare the folder", e);
        }
    }

    /** Lists the changes that a pull would bring, after a checkout has selected another version than the folder has. */
    private String unpulled(LocalTree tree, Dataset dataset, FolderState state, Transfers transfers) {
        try {
            return changes(FolderStatus.unpulled(tree, target.resolve(dataset), state, transfers));
        } catch (IOException | NamespaceException e) {
            return "unknown: " + e.getMessage();
        }
    }

    private static String version(SnapshotInfo snapshot) {
        SnapshotInfo.Fixed fixed = Objects.requireNonNull(snapshot.fixed());
        return String.join("  ", snapshot.label(), Instant.ofEpochSecond(snapshot.createdAtMillis() / 1_000).toString(),
                fixed.author(), VersionHistory.message(snapshot)).strip();
    }

    private static String changes(Map<String, Report.Kind> changes) {
        return lines(changes.entrySet().stream().map(change -> change.getValue() + " " + change.getKey()));
    }

    static String lines(Stream<String> elements) {
        String text = elements.map(element -> ControlCharacters.escape(element).replace("\n", "\\n"))
                .collect(Collectors.joining("\n"));
        return text.isEmpty() ? "none" : text;
    }
}
