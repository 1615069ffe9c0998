package io.nokv.server.cli.transfer;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.ResolvedPath;
import io.nokv.server.cli.namespace.SnapshotVersion;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.OpenNamespace;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.folders.Dataset;
import io.nokv.server.folders.FolderState;
import io.nokv.server.folders.LocalTree;
import io.nokv.server.folders.Pull;
import io.nokv.server.folders.Report;
import io.nokv.server.folders.Transfers;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv pull}: updates a folder to a version of a directory. */
@Command(name = "pull", description = {"Updates a local folder to a version of a directory.",
        "It downloads only what differs, verifies it, and keeps local changes."}, footer = {"",
                "Example: nokv pull /datasets/images@v1 ./images"})
public final class PullCommand extends FolderCommand {
    /** The values of {@code --winner}. */
    private enum Side {
        local, remote
    }

    @Parameters(index = "0", paramLabel = "PATH[@VERSION]", description = "The directory in the mount, with a label, a version number or a time. Default: the latest version.")
    private String source = "";

    @Parameters(index = "1", paramLabel = "DIR", description = "The local folder. It is created if necessary.")
    private String folder = "";

    @Option(names = "--winner", paramLabel = "SIDE", description = "The side whose state a path gets if both have changed it: local or remote.")
    private @Nullable Side winner;

    @Option(names = "--force", description = "Makes the folder equal to the version. It discards all local changes, and deletes all other files.")
    private boolean force;

    public PullCommand(Terminal terminal) {
        super(terminal, "pull");
    }

    @Override
    Report transfer(Transfers transfers) throws IOException {
        if (force && winner != null) {
            throw new CommandFailure(ExitCode.USAGE, "specify either --force or --winner, not both");
        } else if (folder.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE,
                    "the name of the folder is empty; use . for the working directory");
        }
        Pull.Policy policy = switch (winner) {
            case null -> force ? Pull.Policy.MIRROR : Pull.Policy.FAIL;
            case local -> Pull.Policy.LOCAL_WINS;
            case remote -> Pull.Policy.STORED_WINS;
        };
        EntryPath path = parse(path());
        try (OpenNamespace open = where.openExisting();
                MountContents contents = MountContents.open(open.namespace(), mount(),
                        ContentOptions.DEFAULT.withS3(s3.settings()))) {
            Namespace namespace = open.namespace();
            String label = label();
            ResolvedPath named = SnapshotVersion.locate(namespace, mount(), path(), label);
            long version = named.version() == 0 ? namespace.readVersion() : named.version();
            long directory = namespace.lookupPath(mount(), named.path().bytes(), true, version).inode();
            Dataset dataset = new Dataset(contents, path);
            if (!dryRun) {
                Pull.createFolder(Path.of(folder), dataset, directory, version);
            }
            try (FolderState base = FolderState.open(state == null ? Path.of(folder, FolderState.DIRECTORY) : state,
                    dataset, dryRun, this)) {
                return new Pull(LocalTree.list(Path.of(folder), ownDirectories(namespace), this), dataset, base, policy,
                        transfers).run(directory, version, dryRun);
            }
        }
    }

    @Override
    String path() {
        return label() == null ? source : source.substring(0, source.lastIndexOf('@'));
    }

    @Override
    @Nullable
    String label() {
        return source.lastIndexOf('@') > source.lastIndexOf('/') ? source.substring(source.lastIndexOf('@') + 1) : null;
    }

    @Override
    String explainConflicts(String paths) {
        return "it would overwrite or delete local changes: " + paths
                + "; keep them with --winner local, or discard them with --winner remote";
    }
}
