package io.nokv.server.cli.transfer;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.LabelResolver;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.load.bucket.S3Address;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.OpenNamespace;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.folders.BucketTree;
import io.nokv.server.folders.Dataset;
import io.nokv.server.folders.FileTree;
import io.nokv.server.folders.FolderState;
import io.nokv.server.folders.LocalTree;
import io.nokv.server.folders.Push;
import io.nokv.server.folders.Report;
import io.nokv.server.folders.Transfers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nokv push}: publishes a folder as a labelled version of a directory. */
@Command(name = "push", description = {"Publishes a local folder as a new version of a directory, with a fixed label.",
        "It uploads only what differs, and fails if it would undo a change that the folder has not pulled."}, footer = {
                "", "Example: nokv push ./images /datasets/images --label v2 -m \"Relabel the night scenes\""})
public final class PushCommand extends FolderCommand {
    @Parameters(index = "0", paramLabel = "SRC", description = "The local folder, or s3://BUCKET/PREFIX.")
    private String source = "";

    @Parameters(index = "1", paramLabel = "PATH", description = "The directory in the mount. It is created if necessary.")
    private String path = "";

    @Option(names = "--label", paramLabel = "LABEL", description = "The name of the new version. Required, except in a dry run.")
    private @Nullable String label;

    @Option(names = {"-m", "--message"}, paramLabel = "TEXT", description = "A description of the new version.")
    private String message = "";

    @Option(names = "--force", description = "Also overwrites and deletes entries that the folder has not pulled.")
    private boolean force;

    @Option(names = "--staging", paramLabel = "PATH", description = "The directory of the mount that holds the push until it is published. Default: the parent of PATH.")
    private @Nullable String staging;

    public PushCommand(Terminal terminal) {
        super(terminal, "push");
    }

    @Override
    Report transfer(Transfers transfers) throws IOException {
        EntryPath target = parse(path);
        if (target.name() == null) {
            throw new CommandFailure(ExitCode.USAGE,
                    "cannot push to the root of a mount; name a directory, such as /datasets/images");
        } else if (label == null ? !dryRun : !label.matches("[^/@]+") || LabelResolver.literalVersion(label) != 0) {
            throw new CommandFailure(ExitCode.USAGE,
                    "a push needs a label that has no / or @ and is no version number, such as --label v1");
        }
        S3Address bucket = S3Address.matches(source)
                ? S3Address.parse(source.endsWith("/") ? source : source + "/")
                : null;
        if (bucket == null && (source.isEmpty()
                || !Files.readAttributes(Path.of(source), BasicFileAttributes.class).isDirectory())) {
            throw new IOException("'" + source + "' is not a directory");
        }
        Push.Options options = new Push.Options(
                label == null ? null : new CommitLabel(label, message, System.getProperty("user.name", "")),
                staging == null ? target.parent() : parse(staging), force, dryRun);
        try (OpenNamespace open = dryRun ? where.openExisting() : where.openOrCreate();
                MountContents contents = contents(open.namespace(), bucket != null)) {
            Dataset dataset = new Dataset(contents, target);
            try (FolderState base = FolderState.open(stateDirectory(bucket), dataset, dryRun, this)) {
                FileTree folder = bucket == null
                        ? LocalTree.list(Path.of(source), ownDirectories(open.namespace()), this)
                        : BucketTree.list(s3.connection(terminal).listing(), s3.connection(terminal)::open, bucket);
                return new Push(folder, dataset, base, options, transfers).run();
            }
        }
    }

    private MountContents contents(Namespace namespace, boolean isFromBucket) throws IOException {
        if (!dryRun && namespace.mount(mount()).storage().blobStore().isEmpty()) {
            if (where.address() != null || (where.config().store().isElsewhere() && !where.dataGiven())) {
                throw new IOException("mount " + mount()
                        + " has no blob store; an administrator can set one with nokv mount set-storage");
            }
            notice("mount " + mount() + " now stores the bytes of its files in "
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

    private Path stateDirectory(@Nullable S3Address bucket) {
        if (state != null) {
            return state;
        }
        return bucket == null
                ? Path.of(source, FolderState.DIRECTORY)
                : Path.of(System.getProperty("user.home"), FolderState.DIRECTORY, "buckets",
                        FileTree.fingerprint(s3.settings().withDefaultEndpoint().endpoint() + " " + bucket));
    }

    @Override
    String path() {
        return path;
    }

    @Override
    @Nullable
    String label() {
        return label;
    }

    @Override
    String explainConflicts(String paths) {
        return path + " has changes that " + source + " has not pulled: " + paths
                + "; run nokv pull first, or undo them with --force";
    }
}
