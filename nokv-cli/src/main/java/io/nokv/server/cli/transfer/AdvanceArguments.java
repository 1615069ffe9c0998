package io.nokv.server.cli.transfer;

import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.server.project.Environment;
import io.nokv.server.versioning.Dataset;
import io.nokv.server.versioning.GitBranches;
import io.nokv.server.versioning.TrackedPath;
import io.nokv.server.versioning.Transfers;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that decides whether a new version changes the files at its dataset's path. */
final class AdvanceArguments {
    @Option(names = "--advance", negatable = true, description = "Makes the dataset's path show the version, or leaves the path alone. "
            + "Default: it advances from Git's default branch, and from outside Git.")
    private @Nullable Boolean advance;

    boolean advances(TrackedPath path, Environment environment, Transfers.Listener listener) {
        return advance != null ? advance : GitBranches.advances(path, environment, listener);
    }

    /** Makes a dataset show a published version. Unless the user has requested it, the path does not go back to an ancestor, as for an outdated checkout. */
    void show(Dataset dataset, SnapshotInfo version, boolean force, Transfers.Listener listener) throws IOException {
        SnapshotInfo shown = dataset.shown();
        if (Boolean.TRUE.equals(advance)
                ? force || !version.equals(shown)
                : !version.equals(shown) && dataset.hasBranches()
                        && (shown == null || !dataset.history().ancestry(List.of(shown.readVersion()))
                                .contains(version.readVersion()))) {
            dataset.show(version, force);
            listener.notice(dataset.top() + " now shows " + version.label());
        }
    }
}
