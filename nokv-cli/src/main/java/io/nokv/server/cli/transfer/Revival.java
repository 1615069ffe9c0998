package io.nokv.server.cli.transfer;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.server.versioning.GitBranches;
import io.nokv.server.versioning.GitCommand;
import io.nokv.server.versioning.MissingVersions;
import io.nokv.server.versioning.Pointer;
import io.nokv.server.versioning.PointerChange;
import io.nokv.server.versioning.Report;
import io.nokv.server.versioning.TrackedPath;
import io.nokv.server.versioning.WorkingCopy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The work of {@code nokv push --revive} for one tracked path. */
record Revival(TrackedPath path, Pointer pointer, MissingVersions missing, GitCommand git, TransferProgress progress) {
    /** Publishes the lost versions of all commits, the parents first. Only a failure for the checked-out pointer fails the command. */
    WorkingCopy.Pushed run(CommitLabel label) throws IOException {
        List<PointerChange> changes = new ArrayList<>(
                git.isInRepository() ? PointerChange.inCommits(git.atTop(), List.of("--all")) : List.of());
        changes.removeIf(change -> !change.pointer().withType(pointer.isFile()).hasDatasetOf(pointer));
        changes.add(new PointerChange(path.pointerFile(), pointer,
                changes.isEmpty() ? List.of() : pointerIn("HEAD").stream().toList()));
        MissingVersions.Outcome own = null;
        for (PointerChange change : changes) {
            if (missing.hasHandled(change.pointer())) {
                continue;
            }
            if (change.pointer().name().equals(pointer.name())) {
                own = missing.publish(change, label);
            } else {
                report(change.pointer(), missing.publish(change, null));
            }
        }
        return switch (Objects.requireNonNull(own)) {
            case MissingVersions.Present(SnapshotInfo found) -> {
                progress.notice("the database has the files of " + pointer.dataset() + "@" + pointer.label()
                        + ", so nothing is revived");
                yield new WorkingCopy.Pushed(new Report(found.readVersion(), new TreeMap<>(), new TreeSet<>(), 0, 0, 0),
                        found);
            }
            case MissingVersions.Published published -> new WorkingCopy.Pushed(published.report(), published.version());
            case MissingVersions.Lost lost -> throw new IOException(lost.reason());
            case MissingVersions.Retired _ -> throw new AssertionError("a named version returns");
        };
    }

    /** Returns the version of the default branch if this command has revived it, or null. */
    @Nullable
    SnapshotInfo ofDefaultBranch() throws IOException {
        String branch = git.isInRepository() ? new GitBranches(git).defaultRef() : "";
        return branch.isEmpty() ? null : pointerIn(branch).map(missing::published).orElse(null);
    }

    private Optional<Pointer> pointerIn(String revision) throws IOException {
        String commit = git.findCommit(revision);
        return Optional.ofNullable(commit == null ? null : git.pointersIn(commit).get(path.pointerFile()))
                .filter(pointer::hasDatasetOf);
    }

    private void report(Pointer other, MissingVersions.Outcome outcome) {
        String title = other.dataset() + "@" + other.label();
        switch (outcome) {
            case MissingVersions.Present _ -> {}
            case MissingVersions.Published published ->
                progress.notice((published.version() == null ? "would revive " : "revived ") + title);
            case MissingVersions.Retired _ ->
                progress.notice("skipping " + title + ", which was retired; to revive it, check out its commit");
            case MissingVersions.Lost lost ->
                progress.warn(WarningCode.UNKEPT_VERSION, "cannot revive " + title + ": " + lost.reason());
        }
    }
}
