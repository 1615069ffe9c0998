package io.nokv.server.cli.transfer;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.ResolvedPath;
import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.server.cli.namespace.SnapshotVersion;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.OpenNamespace;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.versioning.CachedPull;
import io.nokv.server.versioning.Dataset;
import io.nokv.server.versioning.FolderState;
import io.nokv.server.versioning.FolderTarget;
import io.nokv.server.versioning.GitHooks;
import io.nokv.server.versioning.LocalTree;
import io.nokv.server.versioning.Pointer;
import io.nokv.server.versioning.Pull;
import io.nokv.server.versioning.Report;
import io.nokv.server.versioning.TrackedPath;
import io.nokv.server.versioning.Transfers;
import io.nokv.server.versioning.WorkingCopy;
import io.nokv.sqlline.ControlCharacters;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv pull}: updates a folder to a version of a directory. */
@Command(name = "pull", description = {"Updates tracked folders and files to the versions that their pointers name.",
        "It downloads only what differs, verifies it, and keeps local changes. With PATH and DIR, it pulls any directory into any folder."}, footer = {
                "",
                "Example: nokv pull", "         nokv pull images@v1"})
public final class PullCommand extends FolderCommand {
    /** The values of {@code --winner}. */
    private enum Side {
        local, remote
    }

    @Parameters(index = "0", arity = "0..1", paramLabel = "PATH[@VERSION]", description = "A tracked path or a path in one, or only @LABEL for the only one. Default: all of them. With DIR, it is a directory in the mount, whose "
            + "version is a label, a number or a time, or else the latest. End it with / if its last name contains @.")
    private String source = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "DIR", description = "The local folder. It is created if necessary.")
    private @Nullable String destination;

    @Option(names = "--latest", description = "Pulls the version that the dataset's path shows instead of the recorded one.")
    private boolean latest;

    @Option(names = "--only", paramLabel = "PATH", description = "Fetches or restores only this path, which is relative to the dataset. With --force, it discards your changes there. "
            + "It can be repeated.")
    private List<String> only = new ArrayList<>();

    @Option(names = "--winner", paramLabel = "SIDE", description = "The side whose state a path gets if both have changed it: local or remote.")
    private @Nullable Side winner;

    @Option(names = "--force", description = "Makes the folder equal to the version. It discards all local changes, and deletes all other files that are not "
            + "ignored.")
    private boolean force;

    @Mixin
    private CacheArguments cache = new CacheArguments();

    private String path = "";
    private @Nullable String label;

    public PullCommand(Terminal terminal) {
        super(terminal, "pull");
    }

    @Override
    List<Outcome> transfer(Transfers transfers) throws IOException {
        parseSource();
        List<TrackedPath> tracked = selectTracked(destination != null ? destination : path.isEmpty() ? null : path);
        if (tracked.isEmpty() && destination == null && !path.isEmpty()) {
            tracked = List.of(selectPart());
        }
        if (!tracked.isEmpty()) {
            return pullAll(label == null && only.isEmpty() ? tracked : List.of(TrackedSession.single(tracked)),
                    transfers);
        }
        Report report = pullFolder(transfers);
        return List.of(new Outcome(mount(), path, label, "", report, PullCommand::explainConflicts));
    }

    /** Returns the tracked folder that contains the argument, and restricts the pull to that path. */
    private TrackedPath selectPart() {
        Path named = terminal.environment().directory().resolve(path).normalize();
        TrackedPath around = state == null ? TrackedPath.around(named, terminal.environment()) : null;
        if (around == null) {
            throw new CommandFailure(ExitCode.USAGE, ControlCharacters.escape(path)
                    + " is not tracked; to pull a directory of the mount, also name the local folder, such as .");
        }
        Path part = around.data().relativize(named);
        only = only.isEmpty()
                ? List.of(part.toString())
                : only.stream().map(one -> part.resolve(one).toString()).toList();
        return around;
    }

    /** Pulls from the server. If it is unavailable, the versions of the pointers may be in the cache. */
    private List<Outcome> pullAll(List<TrackedPath> paths, Transfers transfers) throws IOException {
        try {
            return forEachTracked(paths, destination == null ? null : path, transfers,
                    (at, pointer, dataset, copy) -> pullTracked(at, pointer, dataset, copy));
        } catch (CommandFailure e) {
            if (e.exitCode() != ExitCode.UNAVAILABLE || label != null || latest || destination != null) {
                throw e;
            }
            List<Outcome> outcomes = new ArrayList<>();
            for (TrackedPath tracked : paths) {
                try {
                    outcomes.add(pullCached(tracked, transfers));
                } catch (IOException uncached) {
                    progress.notice("cannot pull " + tracked.relative() + " without the server: " + describe(uncached));
                    throw e;
                }
            }
            return outcomes;
        }
    }

    private Outcome pullCached(TrackedPath tracked, Transfers transfers) throws IOException {
        Pointer pointer = Pointer.read(tracked.pointerFile());
        Report report = CachedPull.run(tracked, pointer, new WorkingCopy.Setting(terminal.environment(),
                exclusions(tracked.data(), List.of(), where, tracked.localDirectory()), transfers, dryRun),
                options(true, tracked.localDirectory()));
        if (!dryRun && only.isEmpty() && report.conflicts().isEmpty()) {
            GitHooks.recordLabel(tracked, progress);
        }
        progress.notice("the server is unavailable, so " + tracked.relative() + " is pulled from the cache");
        return new Outcome(pointer.mount(), pointer.dataset(), pointer.label(), prefix(tracked, pointer), report,
                PullCommand::explainConflicts);
    }

    private Outcome pullTracked(TrackedPath tracked, Pointer pointer, Dataset dataset, WorkingCopy copy)
            throws IOException {
        boolean followsPointer = label == null && !latest && destination == null;
        SnapshotInfo version = label != null
                ? dataset.version(label)
                : latest || destination != null
                        ? Optional.ofNullable(dataset.shown()).orElseThrow(
                                () -> new IOException(pointer.dataset() + " has no version that you may read"))
                        : copy.finder().resolve(pointer);
        Report report = copy.pull(version, options(followsPointer || pointer.names(version), tracked.localDirectory()));
        if (!dryRun && only.isEmpty() && report.conflicts().isEmpty()) {
            TrackedSession.update(tracked, pointer, followsPointer ? Set.of(version) : Set.of(), pointer.isFile())
                    .write(version, followsPointer ? "" : copy.digestOf(version));
            GitHooks.recordLabel(tracked, progress);
        }
        return new Outcome(pointer.mount(), pointer.dataset(), version.isTrial() ? pointer.label() : version.label(),
                prefix(tracked, pointer), report,
                PullCommand::explainConflicts);
    }

    private Report pullFolder(Transfers transfers) throws IOException {
        Pull.Options options = options(destination == null && label == null && !latest, null);
        Path folder = folder(destination);
        FolderTarget recorded = selectDatabase(folder);
        path = destination == null ? adopt(recorded).dataset() : path;
        FolderTarget wanted = destination == null && label == null && !latest ? recorded : null;
        EntryPath parsed = parse(path);
        try (OpenNamespace open = where.openForImport(true);
                MountContents contents = MountContents.open(open.namespace(), mount(),
                        ContentOptions.DEFAULT.withS3(s3.settings()));
                TransferProgress.Display _ = progress.show()) {
            Dataset dataset = new Dataset(contents, parsed);
            TreeRef tree = wanted == null ? locate(open.namespace()) : wanted.resolve(dataset);
            SnapshotInfo snapshot = wanted == null ? dataset.snapshotOf(tree.directory(), tree.version()) : null;
            long version = snapshot == null ? tree.version() : snapshot.readVersion();
            if (!dryRun) {
                Pull.createFolder(folder, dataset, tree.directory(), version);
            }
            try (FolderState base = openState(folder, dataset)) {
                if (destination != null) {
                    base.confirm();
                }
                Report report = new Pull(
                        LocalTree.list(folder, terminal.environment(),
                                exclusions(folder, open.namespace(), where, state), base, progress),
                        base, options, transfers).run(tree.directory(), version);
                if (wanted != null) {
                    label = wanted.label().isEmpty() ? Long.toString(version) : wanted.label();
                } else if (only.isEmpty() || recorded == null) {
                    record(folder, dataset, snapshot == null ? "" : snapshot.label(), report, base);
                }
                return report.withVersion(tree.version());
            }
        }
    }

    private void parseSource() {
        int at = source.lastIndexOf('@');
        label = at > source.lastIndexOf('/') ? source.substring(at + 1) : null;
        path = label == null ? source : source.substring(0, at);
        if ("".equals(destination)) {
            throw new CommandFailure(ExitCode.USAGE,
                    "the name of the folder is empty; use . for the working directory");
        } else if (latest && label != null) {
            throw new CommandFailure(ExitCode.USAGE, "specify either a version or --latest, not both");
        }
    }

    private Pull.Options options(boolean isRecorded, @Nullable Path ownCache) {
        if (force && winner != null) {
            throw new CommandFailure(ExitCode.USAGE, "specify either --force or --winner, not both");
        }
        Pull.Policy policy = switch (winner) {
            case null -> force ? Pull.Policy.MIRROR : Pull.Policy.FAIL;
            case local -> Pull.Policy.LOCAL_WINS;
            case remote -> Pull.Policy.STORED_WINS;
        };
        return new Pull.Options(policy, only.stream().map(one -> Path.of(one).normalize().toString()).toList(),
                destination != null, isRecorded, dryRun, cache.open(ownCache, terminal.environment()));
    }

    private TreeRef locate(Namespace namespace) {
        ResolvedPath named = SnapshotVersion.locate(namespace, mount(), path, label);
        long version = named.version() == 0 ? namespace.readVersion() : named.version();
        return new TreeRef(mount(), namespace.lookupPath(mount(), named.path().bytes(), true, version).inode(),
                version);
    }

    static String explainConflicts(String paths) {
        return "it would overwrite, delete or duplicate local changes: " + paths
                + "; keep them with --winner local, or discard them with --winner remote";
    }
}
