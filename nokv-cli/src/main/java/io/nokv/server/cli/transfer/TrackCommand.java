package io.nokv.server.cli.transfer;

import io.nokv.base.format.FormatFeature;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.project.Environment;
import io.nokv.server.project.Project;
import io.nokv.server.versioning.Dataset;
import io.nokv.server.versioning.FolderTarget;
import io.nokv.server.versioning.GitHooks;
import io.nokv.server.versioning.GitSetup;
import io.nokv.server.versioning.Pointer;
import io.nokv.server.versioning.Push;
import io.nokv.server.versioning.Report;
import io.nokv.server.versioning.TrackedPath;
import io.nokv.server.versioning.Transfers;
import io.nokv.server.versioning.WorkingCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv track}: puts a pointer beside a folder or a file. Each step can be repeated, so the next run completes an interrupted one. */
@Command(name = "track", description = {"Starts versioning a folder or a file beside Git.",
        "It publishes the first version, writes the pointer PATH.nokv, and makes Git ignore PATH. It also converts a folder that was pushed or pulled before."}, footer = {
                "", "Example: nokv track images /datasets/images --label v1"})
public final class TrackCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "PATH", description = "The local folder or file. It may be missing if the dataset exists.")
    private String local = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "DATASET", description = "The directory in the mount. Default: that of a converted folder, or the name of PATH in /datasets, or else in the only directory that you may write.")
    private @Nullable String named;

    @Option(names = "--mount", paramLabel = "MOUNT", description = "The mount to use. Default: the configured mount, or \"default\".")
    private @Nullable String mount;

    @Option(names = "--label", paramLabel = "LABEL", description = "The name of the first version, or of the existing version to start from, which may be a label of a directory above DATASET. Default: one that is made from the time, or "
            + "the existing one.")
    private @Nullable String label;

    @Option(names = {"-m", "--message"}, paramLabel = "TEXT", description = "A description of the first version.")
    private String message = "";

    @Option(names = "--accept", description = "Shares a folder that is private throughout, without a prompt.")
    private boolean accept;

    @Mixin
    private NamespaceArguments where = new NamespaceArguments();

    @Mixin
    private S3Arguments s3 = new S3Arguments();

    private final Terminal terminal;
    private final TransferProgress progress;
    private final Transfers transfers;

    public TrackCommand(Terminal terminal) {
        this.terminal = terminal;
        this.progress = new TransferProgress(terminal, "tracking", () -> accept);
        this.transfers = new Transfers(TrackedSession.DEFAULT_THREADS, progress);
    }

    @Override
    public Integer call() {
        CommitLabel first = TrackedSession.label(label, message);
        try (S3Arguments _ = s3; TrackedSession session = new TrackedSession(where, terminal, s3.settings())) {
            TrackedPath path = trackable();
            session.selectDatabase(path.directory());
            FolderTarget target = Files.isDirectory(path.data()) ? FolderTarget.read(path.data()) : null;
            Pointer pointer = path.hasPointer() ? Pointer.read(path.pointerFile()) : null;
            if (pointer == null) {
                pointer = start(path, target, first, session);
            } else if ((named != null && !FolderCommand.parse(named).equals(FolderCommand.parse(pointer.dataset())))
                    || (label != null && !label.equals(pointer.label()))) {
                throw new IOException(path.relative() + " is already tracked as " + pointer.dataset() + "@"
                        + pointer.label()
                        + "; publish its changes with nokv push, or delete its pointer to choose another dataset");
            }
            if (target != null) {
                Dataset dataset = session.open(path, pointer);
                try (WorkingCopy copy = session.workingCopy(path, false, dataset, transfers, false)) {
                    copy.convert(copy.finder().resolve(pointer));
                }
            }
            GitSetup.track(path, terminal.environment(), progress);
            terminal.out()
                    .println(path.relative() + Pointer.SUFFIX + " names " + pointer.dataset() + "@" + pointer.label()
                            + (terminal.outputIsTerminal() && !GitSetup.isInRepository(path.directory())
                                    ? "; publish later changes with nokv push " + local
                                    : "; commit it with .gitignore and .gitattributes"));
            return ExitCode.OK;
        } catch (IOException | InvalidPathException e) {
            throw FolderCommand.failure("track", e);
        }
    }

    private TrackedPath trackable() throws IOException {
        Environment environment = terminal.environment();
        Path data = environment.directory().resolve(local).normalize();
        Path parent = data.getParent();
        if (parent == null || Project.find(parent, environment) == null) {
            throw new IOException(
                    data + " is not inside a project, which names its server; run nokv init or nokv init --url"
                            + " in the root of the repository");
        }
        TrackedPath path = TrackedPath.of(data, environment);
        TrackedPath above = TrackedPath.around(parent, environment);
        if (!TrackedPath.isPointerName(path.name() + Pointer.SUFFIX)
                || path.name().chars().anyMatch(Character::isISOControl)) {
            throw new IOException(
                    "the name " + path.name() + " is hidden, is NoKV's own or has a control character; rename it");
        } else if (above != null) {
            throw new IOException(above.relative() + " is tracked, which includes " + path.relative());
        } else if (Files.isDirectory(data) && !path.hasPointer()
                && (Project.isMarked(data) || !TrackedPath.findAll(data, environment).isEmpty())) {
            throw new IOException(
                    path.relative() + " contains a project or a pointer; track the paths in it one by one");
        } else if (Files.exists(path.data(), LinkOption.NOFOLLOW_LINKS) && !Files.isDirectory(path.data())
                && !Files.isRegularFile(path.data(), LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(path.relative() + " is neither a folder nor a regular file");
        }
        path.requireSearchable();
        if (GitSetup.withoutIgnored(path.root(), List.of(path), environment, progress).isEmpty()) {
            String pointer = path.relative() + Pointer.SUFFIX;
            throw new IOException("Git ignores " + pointer + ", so commits and a push or pull of all paths would miss"
                    + " it; change the rule that git check-ignore -v " + pointer + " shows");
        }
        return path;
    }

    /** Writes the first pointer. It names an existing version of the dataset, or the first one, which this publishes. */
    private Pointer start(TrackedPath path, @Nullable FolderTarget target, CommitLabel first, TrackedSession session)
            throws IOException {
        String mountName = mount != null ? mount : target != null ? target.mount() : where.config().mount();
        EntryPath directory = named == null && target == null
                ? defaultDataset(session.namespace(), mountName, path.name())
                : FolderCommand.parse(named != null ? named : Objects.requireNonNull(target).dataset());
        if (directory.name() == null) {
            throw new CommandFailure(ExitCode.USAGE,
                    "cannot track the root of a mount; name a directory, such as /datasets/images");
        }
        Pointer unversioned = new Pointer(mountName,
                directory.toString(), Files.isRegularFile(path.data()), first.name(), 0, "", "", List.of());
        Dataset dataset = session.open(path, unversioned);
        boolean isConverted = target != null && target.mount().equals(unversioned.mount())
                && FolderCommand.parse(target.dataset()).equals(directory);
        SnapshotInfo above = isConverted ? null : findLabelAbove(dataset);
        if (above == null && !isConverted && dataset.isEmpty() && dataset.versions().isEmpty()) {
            return publishFirst(path, unversioned, dataset, first, session);
        } else if (named == null && !isConverted && Files.exists(path.data())) {
            // Many unrelated folders are called data. A pull would mix the files of both.
            throw new IOException(directory + " exists already, and may have other data than " + path.relative()
                    + "; name a new dataset, or this one to share its versions: nokv track " + local + " DATASET");
        }
        Pointer pointer;
        if (above == null) {
            SnapshotInfo version = existingVersion(dataset, isConverted ? target : null, first);
            pointer = unversioned.to(version, dataset.digestOf(version));
        } else {
            pointer = pointToPart(unversioned, above, session);
        }
        Files.createDirectories(path.directory());
        pointer.write(path.pointerFile());
        if (!isConverted) {
            progress.notice(
                    "the dataset exists, so nothing was published; nokv status compares it with " + path.relative());
        }
        return pointer;
    }

    /** Returns a path in {@code /datasets}, or else in the only directory that the user may write. */
    private EntryPath defaultDataset(Namespace namespace, String mountName, String name) throws IOException {
        EntryPath usual = FolderCommand.parse("/datasets/" + name);
        // An earlier server cannot list the directories.
        List<EntryPath> writable = namespace.storageFormat().newest() < FormatFeature.BRANCH_VERSIONS.format()
                ? List.of()
                : namespace.drafts().writableDirectories(mountName);
        if (writable.isEmpty() || writable.stream().anyMatch(usual::startsWith)) {
            return usual;
        } else if (writable.size() > 1) {
            throw new IOException("you may not write " + usual + "; name a dataset below one of "
                    + Report.sample(writable.stream().map(EntryPath::toString).toList()) + ": nokv track " + local
                    + " DATASET");
        }
        return FolderCommand.parse(writable.getFirst() + "/" + name);
    }

    /** Returns the fixed snapshot that {@code --label} names if it is of a directory above the dataset, or else null. */
    private @Nullable SnapshotInfo findLabelAbove(Dataset dataset) {
        SnapshotInfo found = label == null ? null : dataset.labelled(label);
        SnapshotInfo.Fixed fixed = found == null ? null : found.fixed();
        return fixed != null && fixed.path().name() != null && dataset.path().startsWith(fixed.path())
                && !fixed.path().startsWith(dataset.path()) ? found : null;
    }

    /** Returns a pointer to a directory inside a label. Its pushes publish versions of the label's whole directory. */
    private Pointer pointToPart(Pointer unversioned, SnapshotInfo version, TrackedSession session) throws IOException {
        SnapshotInfo.Fixed fixed = Objects.requireNonNull(version.fixed());
        Pointer part = new Pointer(unversioned.mount(), unversioned.dataset(), unversioned.isFile(), version.label(),
                version.readVersion(), "", fixed.path().toString(), List.of());
        Dataset dataset = session.open(part);
        dataset.requireIn(version);
        return part.to(version, dataset.digestOf(version));
    }

    /** Publishes the path as the first version of a missing or empty dataset. */
    private Pointer publishFirst(TrackedPath path, Pointer unversioned, Dataset dataset, CommitLabel first,
            TrackedSession session) throws IOException {
        EntryPath directory = dataset.path();
        if (Files.notExists(path.data())) {
            throw new IOException("neither " + path.relative() + " nor the dataset " + directory + " exists");
        }
        Report report;
        try (WorkingCopy copy = session.workingCopy(path, unversioned.isFile(), dataset, transfers, false);
                TransferProgress.Display _ = progress.show()) {
            copy.confirmSymlink(_ -> {});
            report = copy.push(null, new Push.Options(first, false, false, false), true, _ -> {}, equal -> equal,
                    (version, digest) -> unversioned.to(version, digest).write(path.pointerFile())).report();
            if (!report.conflicts().isEmpty()) {
                throw new IOException("another user has just created " + directory + "; run the command again");
            }
        } catch (NamespaceException e) {
            // A directory for which the user has no grant appears to be missing.
            if (!Set.of(Reason.NOT_FOUND, Reason.NOT_PERMITTED, Reason.PERMISSION_DENIED).contains(e.reason())) {
                throw e;
            }
            throw new IOException("cannot write the dataset " + directory + " (" + e.getMessage()
                    + "); name one in a directory that you may write: nokv track " + local + " DATASET", e);
        }
        terminal.out().println(
                FolderCommand.summary(terminal, "pushed", directory.toString(), first.name(), report, false));
        GitHooks.recordLabel(path, progress);
        return Pointer.read(path.pointerFile());
    }

    private SnapshotInfo existingVersion(Dataset dataset, @Nullable FolderTarget target, CommitLabel first)
            throws IOException {
        // This also proves that the project has the folder's database.
        TreeRef recorded = target == null ? null : target.resolve(dataset);
        List<SnapshotInfo> versions = dataset.versions();
        SnapshotInfo found = versions.stream().filter(one -> label != null
                ? one.label().equals(label)
                : recorded != null && one.readVersion() == recorded.version()).findFirst().orElse(null);
        if (found == null && label != null && !versions.isEmpty()) {
            throw new IOException(dataset.path() + " has no version called " + label + "; its labels are "
                    + Report.sample(versions.stream().map(SnapshotInfo::label).toList())
                    + ". To label its live directory, run nokv snapshot create --fixed");
        }
        if (found == null && label != null) {
            return dataset.label(first);
        }
        return found != null ? found : dataset.labelLive(first);
    }
}
