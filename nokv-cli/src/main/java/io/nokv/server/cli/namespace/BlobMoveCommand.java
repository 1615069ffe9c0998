package io.nokv.server.cli.namespace;

import io.nokv.base.error.WarningCode;
import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.server.blobs.BlobMover;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.NamespaceCommand;
import io.nokv.server.cli.support.S3Options;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.sqlline.ControlCharacters;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The base of {@code nokv blobs move} and {@code nokv blobs delete-source}. */
abstract class BlobMoveCommand extends NamespaceCommand.InMount implements BlobMover.Listener {
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    final Terminal terminal;

    @Option(names = "--skip-lost", description = "Continues without the blobs that are missing or damaged in the old store. Their files stay unreadable.")
    private boolean skipsLost;

    @Mixin
    S3Options s3 = new S3Options();

    long blobs;
    long bytes;
    private long reportedAtNanos;

    BlobMoveCommand(Terminal terminal) {
        super(terminal);
        this.terminal = terminal;
    }

    static String absolute(String store) {
        return store.contains(":/")
                ? store.replaceFirst("/+$", "")
                : Path.of(store).toAbsolutePath().normalize().toString();
    }

    @Override
    public void copied(long size) {
        blobs++;
        bytes += size;
        long now = System.nanoTime();
        if (blobs == 1 || now - reportedAtNanos >= REPORT_NANOS) {
            reportedAtNanos = now;
            terminal.err().println(
                    String.format(Locale.ROOT, "verified %,d blobs in the new store: %,d bytes", blobs, bytes));
        }
    }

    @Override
    public void reached(BlobMove.Phase phase) {
        if (phase == BlobMove.Phase.FENCED) {
            terminal.err().println("the blobs are copied; mount " + mount() + " delays uploads until it has switched");
        } else if (phase == BlobMove.Phase.SWITCHED) {
            try {
                TimeUnit.MILLISECONDS.sleep(BlobMover.CACHE_WAIT.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CommandFailure(ExitCode.FAILED, "the move was interrupted; repeat the command");
            }
        }
    }

    @Override
    public void lost(String mount, List<BlobId> lost) {
        String problem = lost.size() + " blobs of mount " + mount + " are missing or damaged in the old store, such as "
                + lost.getFirst();
        if (!skipsLost) {
            throw new CommandFailure(ExitCode.FAILED,
                    problem + "; list their files with nokv blobs check, and repair them or add --skip-lost");
        }
        terminal.warn(WarningCode.MISSING_BLOBS, problem);
    }

    @Command(name = "move", description = {"Moves the blobs of a mount to a bucket or another directory.",
            "It copies and verifies all retained blobs, delays uploads for some seconds, and switches the mount. It needs direct access to both stores, "
                    + "and deletes nothing from the old one. Repeat the command to resume it."}, footer = {"",
                            "Example: nokv blobs move s3://acme/datasets --mount datasets"})
    static final class Move extends BlobMoveCommand {
        @Parameters(paramLabel = "STORE", arity = "0..1", description = "The new store: an empty s3://BUCKET/PREFIX or directory.")
        private @Nullable String store;

        @Option(names = "--cancel", description = "Lets the mount accept uploads again after an interrupted move, in the store that it records now.")
        private boolean cancels;

        Move(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected Table ask(Namespace namespace) {
            if (cancels != (store == null)) {
                throw new CommandFailure(ExitCode.USAGE, "specify either the new store or --cancel");
            }
            // The options address the target. The source has its own endpoint.
            BlobMover mover = new BlobMover(namespace, mount(), s3.settings().withEndpoint(null), this);
            BlobMove move = store == null
                    ? mover.liftFence()
                    : mover.moveTo(target(absolute(store), namespace.mount(mount()).storage()));
            if (move.phase() == BlobMove.Phase.DONE && move.ownsSource()) {
                terminal.err().println("note: to free the old store, run nokv blobs delete-source "
                        + ControlCharacters.escape(move.source().url()) + " --mount " + mount());
            }
            Table table = new Table("mount", "blob_store", "blobs", "bytes");
            table.row(mount(), namespace.mount(mount()).storage().blobStore(), blobs, bytes);
            return table;
        }

        private BlobMove.Store target(String url, MountStorage current) {
            S3Settings given = url.startsWith("s3://") && current.s3Endpoint().isEmpty()
                    ? s3.settings().withDefaultEndpoint()
                    : s3.settings();
            return new BlobMove.Store(url, Objects.toString(given.endpoint(), current.s3Endpoint()),
                    Objects.requireNonNullElse(given.region(), current.s3Region()));
        }
    }

    @Command(name = "delete-source", description = {"Deletes the blobs in the old store after a move.",
            "It first verifies that the new store has each needed blob. The old store keeps the new address, for earlier backups."}, footer = {
                    "", "Example: nokv blobs delete-source /srv/blobs --mount datasets"})
    static final class DeleteSource extends BlobMoveCommand {
        @Parameters(paramLabel = "STORE", description = "The old store, as nokv blobs move has printed it.")
        private String store = "";

        @Option(names = "--unknown", description = "Also deletes the blobs that this database does not know. They were released after the move, or belong to a restored copy.")
        private boolean deletesUnknown;

        private long kept;

        DeleteSource(Terminal terminal) {
            super(terminal);
        }

        @Override
        protected Table ask(Namespace namespace) {
            Table table = new Table("mount", "deleted");
            table.row(mount(),
                    new BlobMover(namespace, mount(), s3.settings(), this).deleteSource(absolute(store), _ -> {
                        kept += deletesUnknown ? 0 : 1;
                        return deletesUnknown;
                    }));
            if (kept > 0) {
                terminal.err().println("note: kept " + kept
                        + " blobs that this database does not know; unless a restored copy uses this store, add --unknown");
            }
            return table;
        }
    }
}
