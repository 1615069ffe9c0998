package io.nokv.server.cli.namespace;

import io.nokv.base.error.WarningCode;
import io.nokv.content.BlobCheck;
import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.RetainedBytes;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.OpenNamespace;
import io.nokv.server.cli.support.S3Options;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.database.Database;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code nokv blobs}: the maintenance of a mount's blob store. */
@Command(name = "blobs", description = "Claims, cleans, checks, repairs and moves the blob store of a mount.", footer = {
        "",
        "Example: nokv blobs check --mount datasets"}, subcommands = {BlobsCommand.Claim.class,
                BlobsCommand.Collect.class, BlobsCommand.Check.class, BlobRepairCommand.class,
                BlobMoveCommand.Move.class,
                BlobMoveCommand.DeleteSource.class})
public final class BlobsCommand implements Runnable {
    @Mixin
    @SuppressWarnings("UnusedVariable") // Picocli reads it.
    private @Nullable HelpOption help;

    @Override
    public void run() {
        throw new CommandFailure(ExitCode.USAGE,
                "missing subcommand; use claim, collect, check, repair, move or delete-source");
    }

    /** A command that reaches the blob store. */
    abstract static class StoreCommand extends NamespaceCommand.InMount {
        @Option(names = "--blob-directory", paramLabel = "DIRECTORY", description = "For a mount without a blob store: the directory that the FUSE and S3 examples of 0.2.0 or 0.3.0 were given.")
        private @Nullable Path blobDirectory;

        @Mixin
        private S3Options s3 = new S3Options();

        StoreCommand(Terminal terminal) {
            super(terminal);
        }

        abstract Table run(MountContents contents) throws IOException;

        @Override
        protected final Table ask(Namespace namespace) {
            if (blobDirectory != null && !Files.isDirectory(blobDirectory)) {
                throw new CommandFailure(ExitCode.USAGE, "the blob directory " + blobDirectory + " does not exist");
            }
            try (MountContents contents = MountContents.open(namespace, mount(),
                    ContentOptions.DEFAULT.withS3(s3.settings()).withBlobDirectory(blobDirectory))) {
                return run(contents);
            } catch (IOException e) {
                throw new CommandFailure(ExitCode.FAILED,
                        e instanceof FileSystemException
                                ? "cannot use the blob store: " + e
                                : String.valueOf(e.getMessage()));
            }
        }
    }

    @Command(name = "claim", description = {"Marks the blob store as the mount's, and creates its directory.",
            "The first write also marks a store that has no owner."}, footer = {"",
                    "Example: nokv blobs claim --mount datasets"})
    static final class Claim extends StoreCommand {
        @Option(names = "--force", description = "Takes the store from another mount. Stop that mount's writers first.")
        private boolean force;

        @Option(names = "--private", description = "Makes the store's directory accessible only to its owner, with the mode 0700. It fails for a bucket.")
        private boolean isPrivate;

        private final Terminal terminal;

        Claim(Terminal terminal) {
            super(terminal);
            this.terminal = terminal;
        }

        @Override
        Table run(MountContents contents) throws IOException {
            contents.claimStore(force);
            BlobSample.problem(contents).ifPresent(problem -> terminal.warn(WarningCode.MISSING_BLOBS, problem
                    + "; if the blobs were moved, record their place with nokv mount set-storage"));
            if (isPrivate) {
                contents.makeStorePrivate();
            }
            Table table = new Table("mount", "owner");
            table.row(mount(), contents.namespace().contents().ownership(mount()).owner());
            return table;
        }
    }

    @Command(name = "collect", description = {"Deletes the blobs that the mount has released.",
            "It first verifies that the store belongs to the mount."}, footer = {"",
                    "Example: nokv blobs collect --mount datasets"})
    static final class Collect extends StoreCommand {
        private final Terminal terminal;

        @Option(names = "--purge", description = "Frees the space of a database without a server: first empties the trash of the mount, and discards all historical versions. Snapshots and the holds of backups keep their blobs.")
        private boolean purges;

        Collect(Terminal terminal) {
            super(terminal);
            this.terminal = terminal;
        }

        @Override
        protected OpenNamespace open() {
            if (!purges) {
                return super.open();
            }
            if (where().address() != null) {
                throw new CommandFailure(ExitCode.USAGE,
                        "--purge needs a stopped database; a running server releases blobs after the retention period");
            }
            where().requireDatabase();
            Database database = where().openExistingDatabase();
            try {
                requireConfirmed(database.namespace());
                TrashCommand.empty(terminal, database.namespace(), mount());
                database.discardHistory();
                return new OpenNamespace(database.namespace(), database::close);
            } catch (RuntimeException e) {
                database.close();
                throw e;
            }
        }

        private void requireConfirmed(Namespace namespace) {
            if (!namespace.contents().ownership(mount()).confirmed()) {
                throw new CommandFailure(ExitCode.FAILED, "mount " + mount()
                        + " was restored from a backup or copied, and the "
                        + "original database may still use its blobs; if it does not, run nokv mount confirm-blobs");
            }
        }

        @Override
        Table run(MountContents contents) throws IOException {
            requireConfirmed(contents.namespace());
            Table table = new Table("mount", "collected");
            table.row(mount(), contents.collect());
            try {
                contents.namespace().contents().measureRetained(mount())
                        .forEach(one -> terminal.err().println(describe(one)));
            } catch (NamespaceException e) {
                terminal.warn(WarningCode.INCOMPLETE_CHECK, "cannot show the bytes that wait: " + e.getMessage());
            }
            return table;
        }

        private boolean isStopped() {
            return where().address() == null && !where().isElsewhere();
        }

        private String describe(RetainedBytes retained) {
            String until = retained.untilMillis() == 0
                    ? ""
                    : ", until " + Instant.ofEpochSecond(Math.ceilDiv(retained.untilMillis(), 1_000));
            return "note: " + (retained.isLowerBound() ? "at least " : "") + retained.bytes() + " bytes wait "
                    + switch (retained.cause()) {
                        case TRASH -> "in the trash" + until + "; to shorten that, "
                                + (isStopped() ? "add --purge" : "remove their trees from /.trash");
                        case HISTORY -> isStopped()
                                ? "for the retention period, which passes only while the database is open; to free them now, add --purge"
                                : "for the retention period" + until
                                        + "; to shorten that, lower the server's retentionMillis";
                        case SNAPSHOTS ->
                            "for snapshots or drafts, until these are retired and no held backup has them; see the column held_blob_bytes of the table snapshots";
                        case BACKUPS -> "for the holds of backups" + until + "; to shorten that, run nokv hold drop";
                    };
        }
    }

    @Command(name = "check", description = {"Lists files with missing or damaged blobs, and blobs without files.",
            "It changes nothing, and exits with 1 if it finds a problem."}, footer = {"",
                    "Example: nokv blobs check --mount datasets --quick"})
    static final class Check extends CheckCommand {
        @Option(names = "--skip-snapshots", description = "Checks only the current files and the trash.")
        private boolean skipsSnapshots;

        Check(Terminal terminal) {
            super(terminal);
        }

        @Override
        String check(MountContents contents, BlobCheck check) throws IOException {
            BlobCheck.Summary done = check.run(!skipsSnapshots);
            return "files: " + done.files() + " (" + done.unverifiedFiles() + " without checksums); blobs: "
                    + done.blobs() + " (" + done.releasedBlobs() + " released)"
                    + (check.locations() == 0
                            ? ""
                            : "; locations: " + check.locations() + " (not checked; see nokv snapshot check)");
        }
    }

    /** A command that lists the findings of a {@link BlobCheck}. */
    abstract static class CheckCommand extends StoreCommand implements NamespaceCommand.Inspection {
        @Option(names = "--quick", description = "Checks only the sizes of the blobs, and does not read them.")
        private boolean quick;

        @Option(names = "--limit", paramLabel = "N", description = "The number of problems to list. All are counted. Default: 10000.")
        private int limit = 10_000;

        private final PrintStream errors;
        private final Table table = new Table("problem", "path", "snapshot", "blob", "detail");
        private long problems;
        private long outsideLinks;
        private boolean hasLostBlobs;
        private String summary = "";

        CheckCommand(Terminal terminal) {
            super(terminal);
            this.errors = terminal.err();
        }

        @Override
        Table run(MountContents contents) throws IOException {
            if (limit < 1) {
                throw new CommandFailure(ExitCode.USAGE, "--limit must be at least 1, not " + limit);
            }
            summary = check(contents, new BlobCheck(contents, !quick, this::add))
                    + (outsideLinks == 0 ? "" : "; symlinks that leave the snapshot: " + outsideLinks) + "; problems: "
                    + problems
                    + (problems > limit ? " (" + limit + " listed)" : "");
            if (hasLostBlobs) {
                errors.println(
                        "note: nokv blobs repair replaces missing and damaged blobs from a backup, or with --from-files from local files");
            }
            return table;
        }

        /** Runs the check, and returns the start of the summary. */
        abstract String check(MountContents contents, BlobCheck check) throws IOException;

        /** Lists a symlink that leaves a fixed snapshot. It is not a problem while its target can be read. */
        void addOutsideLink(SnapshotInfo snapshot, byte[] path, String detail) {
            if (++outsideLinks <= limit) {
                table.row("outside", NameEscapes.escape(path), snapshot.readVersion(), null, detail);
            }
        }

        private void add(BlobCheck.Finding finding) {
            hasLostBlobs |= finding.blob() != null && (finding.problem() == BlobCheck.Problem.MISSING
                    || finding.problem() == BlobCheck.Problem.DAMAGED);
            if (++problems > limit) {
                return;
            }
            BlobCheck.Tree tree = finding.tree();
            SnapshotInfo snapshot = tree == null ? null : tree.snapshot();
            String top = tree == null || snapshot != null
                    ? ""
                    : tree.root() == Namespace.TRASH_INODE ? "/.trash/" : "/";
            BlobId blob = finding.blob();
            table.row(finding.problem().name().toLowerCase(Locale.ROOT),
                    finding.path().length == 0 ? null : top + NameEscapes.escape(finding.path()),
                    snapshot == null ? null : snapshot.readVersion(), blob == null ? null : blob.toString(),
                    finding.detail());
        }

        @Override
        protected Optional<String> summary() {
            return Optional.of(summary);
        }

        @Override
        protected int exitCode() {
            return problems == 0 ? ExitCode.OK : ExitCode.FAILED;
        }
    }
}
