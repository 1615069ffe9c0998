package io.nokv.server.cli.namespace;

import io.nokv.content.BlobCheck;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.ResolvedPath;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.Terminal;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code nokv snapshot check}: whether the bytes of a snapshot can still be read. */
@Command(name = "check", description = {"Checks that every file of a snapshot can still be read.",
        "It verifies blobs and locations, changes nothing, and exits with 1 if it finds a problem."}, footer = {"",
                "Example: nokv snapshot check /datasets/imagenet v1"})
final class SnapshotCheckCommand extends BlobsCommand.CheckCommand {
    @Parameters(index = "0", paramLabel = "PATH", description = "The snapshot's directory, or a directory below it.")
    private String path = "";

    @Parameters(index = "1", paramLabel = "VERSION", description = "The snapshot's label or version.")
    private String version = "";

    SnapshotCheckCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    String check(MountContents contents, BlobCheck check) throws IOException {
        Namespace namespace = contents.namespace();
        byte[] bytes = NamespacePath.bytes(path);
        ResolvedPath resolved = namespace.resolvePath(mount(), version, EntryPath.of(bytes));
        SnapshotInfo snapshot = resolved.snapshot();
        if (snapshot == null) {
            throw new CommandFailure(ExitCode.FAILED, "SNAPSHOT_NOT_FOUND: no snapshot at version " + version
                    + " covers " + path + " in mount " + mount() + "; nokv snapshot list shows the snapshots");
        }
        long root = namespace.lookupPath(mount(), resolved.path().bytes(), true, snapshot.readVersion()).inode();
        BlobCheck.Summary done = check.runWithLinks(new BlobCheck.Tree(root, snapshot),
                (link, detail) -> addOutsideLink(snapshot, link, detail));
        return "files: " + done.files() + " (" + done.unverifiedFiles() + " without checksums); locations: "
                + check.locations();
    }
}
