package io.nokv.server.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.project.Environment;
import io.nokv.server.versioning.Dataset;
import io.nokv.server.versioning.GitBranches;
import io.nokv.server.versioning.GitCommand;
import io.nokv.server.versioning.GitHooks;
import io.nokv.server.versioning.MissingVersions;
import io.nokv.server.versioning.Pointer;
import io.nokv.server.versioning.PointerChange;
import io.nokv.server.versioning.Report;
import io.nokv.server.versioning.TrackedPath;
import io.nokv.server.versioning.Transfers;
import io.nokv.server.versioning.WorkingCopy;
import io.nokv.sqlline.ControlCharacters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code nokv hook}: the part of Git's hooks that needs more than a shell. */
@Command(name = "hook", description = {"Runs as a hook of Git. The other commands install it.",
        "pre-commit lists the changes that are not published. pre-push publishes the versions that the pushed commits name and the server lacks, and advances the datasets of the default branch."}, footer = {
                "", "Example: nokv hook pre-commit"})
public final class HookCommand implements Callable<Integer> {
    @Parameters(paramLabel = "NAME", description = "The hook: pre-commit or pre-push. The latter reads Git's list of references from the standard input.")
    private String name = "";

    @Mixin
    private NamespaceArguments where = new NamespaceArguments();

    @Mixin
    private S3Arguments s3 = new S3Arguments();

    @Mixin
    private CacheArguments cache = new CacheArguments();

    private final Terminal terminal;
    private final Environment environment;
    private final TransferProgress progress;
    private final Transfers transfers;

    public HookCommand(Terminal terminal) {
        this.terminal = terminal;
        this.environment = terminal.environment();
        this.progress = new TransferProgress(terminal, "publishing");
        this.transfers = new Transfers(TrackedSession.DEFAULT_THREADS, progress);
    }

    @Override
    public Integer call() {
        if (!List.of("pre-commit", "pre-push").contains(name)) {
            throw new CommandFailure(ExitCode.USAGE,
                    "the hook must be pre-commit or pre-push, not " + ControlCharacters.escape(name));
        }
        try (S3Arguments _ = s3) {
            GitCommand git = new GitCommand(environment.directory(), environment).atTop();
            if (name.equals("pre-commit")) {
                reportUnpublished(git);
            } else {
                publishPushed(git);
            }
            return ExitCode.OK;
        } catch (IOException | InvalidPathException e) {
            throw FolderCommand.failure("run the " + name + " hook", e);
        }
    }

    private void reportUnpublished(GitCommand git) throws IOException {
        for (String file : git.records("ls-files", "-z", "--", "*" + Pointer.SUFFIX)) {
            TrackedPath path = TrackedPath.of(git.directory().resolve(file), environment);
            if (path.hasPointer()) {
                Pointer pointer = Pointer.read(path.pointerFile());
                Set<String> changed = GitHooks.unpublished(path, pointer.isFile(), new WorkingCopy.Setting(environment,
                        FolderCommand.exclusions(path.data(), List.of(), where, path.localDirectory()),
                        new Transfers(TrackedSession.DEFAULT_THREADS, _ -> {}), true)).keySet();
                if (!changed.isEmpty()) {
                    progress.notice("this commit lacks the unpublished changes of "
                            + Report.sample(
                                    changed.stream().map(one -> FolderCommand.prefix(path, pointer) + one).toList())
                            + "; run nokv push, and commit " + file);
                } else if (!git.records("diff", "--name-only", "-z", "--", ":(literal)" + file).isEmpty()) {
                    progress.notice(
                            "this commit lacks the new version of " + path.relative() + "; commit " + file + " too");
                }
            }
        }
    }

    private void publishPushed(GitCommand git) throws IOException {
        List<String> pushed = new ArrayList<>();
        List<PointerChange> shown = new ArrayList<>();
        String defaultRef = new GitBranches(git).defaultRef();
        for (String line : new String(terminal.in().readAllBytes(), UTF_8).lines().toList()) {
            // The fields are the local name and id, and the remote name and id. The local name can have spaces.
            List<String> fields = List.of(line.split(" ", -1)).reversed();
            String local = fields.size() < 4 ? null : git.findCommit(fields.get(2));
            if (local != null) {
                pushed.add(local);
                String remote = git.findCommit(fields.getFirst());
                // The remote rejects the push if it has a commit that this repository has not fetched.
                if (fields.get(1).equals(defaultRef) && (remote != null || fields.getFirst().matches("0+"))) {
                    shown.addAll(PointerChange.between(git, remote, local));
                }
            }
        }
        List<PointerChange> changes = new ArrayList<>(pushed.isEmpty()
                ? List.of()
                : PointerChange.inCommits(git,
                        Stream.concat(pushed.stream(), Stream.of("--not", "--remotes")).toList()));
        changes.addAll(shown);
        try (TrackedSession session = new TrackedSession(where, terminal, s3.settings())) {
            for (List<PointerChange> ofPath : changes.stream().collect(Collectors.groupingBy(
                    one -> List.of(one.file(), one.pointer().mount(), one.pointer().dataset(), one.pointer().within()),
                    LinkedHashMap::new, Collectors.toList())).values()) {
                publish(session, ofPath, shown);
            }
        }
    }

    private void publish(TrackedSession session, List<PointerChange> changes, List<PointerChange> shown)
            throws IOException {
        TrackedPath path = TrackedPath.of(changes.getFirst().file(), environment);
        Pointer any = changes.getFirst().pointer();
        Dataset dataset = session.open(path, any);
        try (WorkingCopy copy = Files.exists(path.data(), LinkOption.NOFOLLOW_LINKS)
                && !Files.isSymbolicLink(path.data())
                        ? session.workingCopy(path, any.isFile(), dataset, transfers, true)
                        : null;
                TransferProgress.Display _ = progress.show()) {
            MissingVersions missing = new MissingVersions(path, dataset, copy,
                    cache.open(path.localDirectory(), environment), transfers, false);
            SnapshotInfo last = null;
            for (PointerChange change : changes) {
                String title = any.dataset() + "@" + change.pointer().label();
                last = switch (missing.publish(change, null)) {
                    case MissingVersions.Present present -> present.version();
                    case MissingVersions.Published published -> {
                        progress.notice("published " + title);
                        yield published.version();
                    }
                    case MissingVersions.Retired _ -> {
                        progress.warn(WarningCode.UNKEPT_VERSION,
                                "a pushed commit names " + title + ", which was retired; it returns only"
                                        + " with nokv push --revive in a checkout of that commit");
                        yield null;
                    }
                    case MissingVersions.Lost lost ->
                        throw new IOException("the server lacks " + title + ": " + lost.reason()
                                + ". To push the commit without its version, pass --no-verify");
                };
            }
            if (last != null && shown.contains(changes.getLast()) && dataset.hasBranches()
                    && !last.equals(dataset.shown())) {
                dataset.show(last, false);
                progress.notice(dataset.top() + " now shows " + last.label());
            }
        }
    }
}
