package io.nokv.server.cli.transfer;

import io.nokv.base.error.WarningCode;
import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.load.bucket.S3Address;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.OpenNamespace;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.SharedDatabases;
import io.nokv.server.versioning.BucketTree;
import io.nokv.server.versioning.Dataset;
import io.nokv.server.versioning.FileTree;
import io.nokv.server.versioning.FolderState;
import io.nokv.server.versioning.FolderTarget;
import io.nokv.server.versioning.GitCommand;
import io.nokv.server.versioning.GitHooks;
import io.nokv.server.versioning.LocalTree;
import io.nokv.server.versioning.MissingVersions;
import io.nokv.server.versioning.Pointer;
import io.nokv.server.versioning.Push;
import io.nokv.server.versioning.Report;
import io.nokv.server.versioning.TrackedPath;
import io.nokv.server.versioning.Transfers;
import io.nokv.server.versioning.WorkingCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv push}: publishes a folder as a labelled version of a directory. */
@Command(name = "push", description = {
        "Publishes the changes of tracked folders and files as new versions, and updates their pointers.",
        "It uploads only what differs. With SRC and PATH, it publishes any folder, and fails if that would undo a change that the folder has not pulled."}, footer = {
                "", "Example: nokv push images --label v2 -m \"Relabel the night scenes\""})
public final class PushCommand extends FolderCommand {
    @Parameters(index = "0", arity = "0..1", paramLabel = "SRC", description = "A tracked path, another folder, or s3://BUCKET/PREFIX. Default: the folder around the working directory, or all tracked paths.")
    private @Nullable String source;

    @Parameters(index = "1", arity = "0..1", paramLabel = "PATH", description = "The directory in the mount. A missing one is first created empty. It cannot be the root of the mount. Default: the "
            + "folder's dataset.")
    private @Nullable String path;

    @Option(names = "--label", paramLabel = "LABEL", description = "The name of the new version, without / or @. For a tracked path, the default is made from the time.")
    private @Nullable String label;

    @Option(names = {"-m", "--message"}, paramLabel = "TEXT", description = "A description of the new version.")
    private String message = "";

    @Option(names = "--force", description = "Also discards the changes of the dataset that no label holds. For an untracked folder, it discards all that the folder has not pulled.")
    private boolean force;

    @Option(names = "--replace", description = "Publishes a tracked path as it is, without a prompt, although it is missing, emptied or replaced, or has not pulled its version.")
    private boolean replace;

    @Option(names = "--revive", description = "Publishes the versions that Git's commits name and the database has lost, from the folder and the cache. "
            + "A retired version returns only if it is checked out. The pointers stay as they are.")
    private boolean revive;

    @Option(names = "--verify", description = "Reads the stored bytes, and uploads the missing or damaged files again. Earlier labels stay damaged.")
    private boolean verify;

    @Mixin
    private AdvanceArguments advance = new AdvanceArguments();

    @Mixin
    private CacheArguments cache = new CacheArguments();

    public PushCommand(Terminal terminal) {
        super(terminal, "push");
    }

    @Override
    List<Outcome> transfer(Transfers transfers) throws IOException {
        CommitLabel named = TrackedSession.label(label, message);
        List<TrackedPath> tracked = source != null && S3Address.matches(source) ? List.of() : selectTracked(source);
        if (!tracked.isEmpty()) {
            return forEachTracked(tracked, path, transfers,
                    (at, pointer, dataset, copy) -> pushTracked(at, pointer, dataset, copy, transfers));
        } else if (source != null && !S3Address.matches(source) && Files.notExists(folder(source))) {
            List<String> known = selectTracked(null).stream().map(TrackedPath::relative).toList();
            throw new IOException(folder(source) + ": no such file or directory"
                    + (known.isEmpty() ? "" : "; the tracked paths are " + Report.sample(known)));
        } else if (revive) {
            throw new CommandFailure(ExitCode.USAGE, "--revive needs a tracked path");
        } else if (label == null && !dryRun) {
            throw invalidLabel();
        }
        Report report = pushUntracked(new Push.Options(label == null ? null : named, force, verify, dryRun), transfers);
        return List.of(new Outcome(mount(), Objects.requireNonNull(path), label, "", report, this::explainConflicts));
    }

    static CommandFailure invalidLabel() {
        return new CommandFailure(ExitCode.USAGE,
                "a push needs a label that has no / or @ and is no version number, such as --label v1");
    }

    private Outcome pushTracked(TrackedPath tracked, Pointer pointer, Dataset dataset, WorkingCopy copy,
            Transfers transfers) throws IOException {
        boolean advances = advance.advances(tracked, terminal.environment(), progress);
        MissingVersions missing = new MissingVersions(tracked, dataset, copy,
                cache.open(tracked.localDirectory(), terminal.environment()), transfers, dryRun);
        WorkingCopy.Pushed pushed;
        if (revive) {
            Revival revival = new Revival(tracked, pointer, missing,
                    new GitCommand(tracked.directory(), terminal.environment()), progress);
            pushed = revival.run(new CommitLabel(Objects.toString(label, ""), message, ""));
            SnapshotInfo shown = dryRun ? null : advances ? pushed.version() : revival.ofDefaultBranch();
            if (shown != null) {
                advance.show(dataset, shown, force, progress);
            }
        } else {
            pushed = push(tracked, pointer, dataset, copy, missing, advances);
        }
        SnapshotInfo version = pushed.version();
        return new Outcome(pointer.mount(), pointer.dataset(),
                version == null ? label : version.isTrial() ? pointer.label() : version.label(),
                prefix(tracked, pointer.withType(copy.isLocalFile())), pushed.report(),
                pushed.report().conflicts().isEmpty() ? paths -> paths : WorkingCopy.explainUnlabelled(dataset));
    }

    private WorkingCopy.Pushed push(TrackedPath tracked, Pointer pointer, Dataset dataset, WorkingCopy copy,
            MissingVersions missing, boolean advances) throws IOException {
        SnapshotInfo parent = copy.finder().resolve(pointer);
        Set<SnapshotInfo> ofPointer = new HashSet<>(label == null ? Set.of(parent) : Set.of());
        WorkingCopy.Pushed pushed = copy.push(parent,
                new Push.Options(TrackedSession.label(label, message), force, verify, dryRun, !advances),
                label != null, this::confirmReplacement, equal -> {
                    SnapshotInfo published = equal.isTrial()
                            ? missing.publishMerge(pointer, equal, new CommitLabel("", message, ""))
                            : equal;
                    if (equal.isTrial()) {
                        ofPointer.add(published);
                    }
                    if (advances) {
                        advance.show(dataset, published, force, progress);
                    }
                    return published;
                }, TrackedSession.update(tracked, pointer, ofPointer, copy.isLocalFile()));
        if (!dryRun && pushed.version() != null) {
            GitHooks.recordLabel(tracked, progress);
            if (!advances && !pushed.report().differences().isEmpty()) {
                progress.notice(dataset.top()
                        + " stays as it is, because this is not the default branch; read the new version by its label");
            }
        }
        return pushed;
    }

    private void confirmReplacement(String fact) {
        if (!replace && !dryRun) {
            progress.confirm(fact, "Publish it as it is?",
                    "run nokv pull, which keeps your changes and restores a missing or empty folder, or publish it as it is with --replace");
        } else if (!replace) {
            progress.warn(WarningCode.STALE_FOLDER, fact + ", so the push needs --replace");
        }
    }

    private Report pushUntracked(Push.Options options, Transfers transfers) throws IOException {
        return source != null && S3Address.matches(source)
                ? pushBucket(S3Address.parse(source.endsWith("/") ? source : source + "/"), options, transfers)
                : pushFolder(folder(source), options, transfers);
    }

    private Report pushBucket(S3Address bucket, Push.Options options, Transfers transfers) throws IOException {
        EntryPath target = target();
        try (OpenNamespace open = open(); MountContents contents = contents(open.namespace(), true)) {
            Dataset dataset = new Dataset(contents, target);
            try (FolderState base = FolderState.inDirectory(stateDirectory(bucket), dataset, dryRun, progress);
                    TransferProgress.Display _ = progress.show()) {
                return new Push(
                        BucketTree.list(s3.connection(terminal).listing(), s3.connection(terminal)::open, bucket, base),
                        dataset, base, options, transfers).run();
            }
        }
    }

    private Report pushFolder(Path folder, Push.Options options, Transfers transfers) throws IOException {
        if ("".equals(source) || !Files.readAttributes(folder, BasicFileAttributes.class).isDirectory()) {
            throw new IOException("'" + source + "' is not a directory; to version a single file, use nokv track");
        }
        FolderTarget recorded = selectDatabase(folder);
        boolean isNamed = path != null;
        path = isNamed ? path : adopt(recorded).dataset();
        EntryPath target = target();
        try (OpenNamespace open = isNamed ? open() : where.openForImport(true);
                MountContents contents = contents(open.namespace(), false)) {
            Dataset dataset = new Dataset(contents, target);
            try (FolderState base = openState(folder, dataset)) {
                if (!isNamed && !accept && !dryRun && !base.isConfirmed()) {
                    confirm(folder);
                }
                base.confirm();
                try (TransferProgress.Display _ = progress.show()) {
                    Report report = new Push(
                            LocalTree.list(folder, terminal.environment(),
                                    exclusions(folder, open.namespace(), where, state), base, progress),
                            dataset, base, options, transfers).run();
                    record(folder, dataset, Objects.toString(label, ""), report, base);
                    return report;
                }
            }
        }
    }

    private void confirm(Path folder) {
        progress.confirm(folder + " has not been pushed to " + mount() + ":" + path + " ("
                + new RecordedDatabase(folder, where, terminal).describe() + ") before", "Publish its files there?",
                "if that is the right dataset, pass --accept");
    }

    private EntryPath target() {
        EntryPath target = parse(Objects.toString(path, "/"));
        if (target.name() == null) {
            throw new CommandFailure(ExitCode.USAGE,
                    "cannot push to the root of a mount; name a directory, such as /datasets/images");
        }
        return target;
    }

    /** Opens the database. A dry run before the first push compares with an empty one in memory. */
    private OpenNamespace open() {
        if (dryRun && !isRedirected && where.wouldCreate()) {
            progress.notice("there is no database in " + where.dataDirectory() + " yet; a push would create one");
            SharedDatabases.Lease empty = SharedDatabases.inMemory(UUID.randomUUID().toString(),
                    DatabaseOptions.of(where.config()));
            return new OpenNamespace(empty.database().namespace(), empty::close);
        }
        return where.openForImport(dryRun || isRedirected);
    }

    private MountContents contents(Namespace namespace, boolean isFromBucket) throws IOException {
        if (!dryRun && namespace.mount(mount()).storage().blobStore().isEmpty()) {
            if (where.namesServer() || where.choice().url() != null || where.isElsewhere()) {
                throw new IOException("mount " + mount()
                        + " has no blob store; an administrator can set one with nokv mount set-storage");
            }
            progress.notice("mount " + mount() + " now stores the bytes of its files in "
                    + DefaultBlobStore.create(namespace, mount(), where.dataDirectory()));
        }
        // The options of a source at another service must not redirect the blobs.
        S3Settings settings = s3.settings();
        boolean isOtherService = isFromBucket
                && (settings.anonymous() || !Objects.toString(settings.withDefaultEndpoint().endpoint(), "")
                        .equals(namespace.mount(mount()).storage().s3Endpoint()));
        return MountContents.open(namespace, mount(),
                isOtherService ? ContentOptions.DEFAULT : ContentOptions.DEFAULT.withS3(settings));
    }

    private Path stateDirectory(S3Address bucket) {
        return state != null
                ? state
                : Path.of(System.getProperty("user.home"), ".nokv", "buckets",
                        FileTree.fingerprint(s3.settings().withDefaultEndpoint().endpoint() + " " + bucket));
    }

    private String explainConflicts(String paths) {
        return path + " has changes that " + Objects.toString(source, "this folder") + " has not pulled: " + paths
                + "; run nokv pull" + (source == null ? " --latest" : "") + " first, or undo them with --force";
    }
}
