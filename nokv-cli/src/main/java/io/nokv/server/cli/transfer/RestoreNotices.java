package io.nokv.server.cli.transfer;

import io.nokv.base.error.WarningCode;
import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.exec.content.BlobOwners;
import io.nokv.fsmeta.exec.read.Restores;
import io.nokv.fsmeta.exec.recovery.GraceNotice;
import io.nokv.server.cli.namespace.BlobSample;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.database.Database;
import io.nokv.sqlline.ControlCharacters;
import java.io.IOException;
import java.util.List;

/** The notices about a restored database: its grace period, the mounts that lack their blobs or release none, and who has access. */
final class RestoreNotices {
    private RestoreNotices() {}

    static void print(Terminal terminal, Database database) {
        terminal.out().println(GraceNotice.of(Restores.last(database.store().latest())));
        List<String> mounts = BlobOwners.unconfirmed(database.store().latest());
        if (!mounts.isEmpty()) {
            terminal.out().println("no blobs are released in " + String.join(", ", mounts)
                    + "; if the original database is gone, run nokv mount confirm-blobs --all");
        }
        mounts.forEach(mount -> checkStore(terminal, database.namespace(), mount));
        RestoredAccess.print(terminal, database.namespace());
    }

    /** Samples a store in a directory, which may have been lost together with the database. A bucket would need credentials. */
    private static void checkStore(Terminal terminal, Namespace namespace, String mount) {
        String store = namespace.mount(mount).storage().blobStore();
        if (store.isEmpty() || store.startsWith("s3://")) {
            return;
        }
        try (MountContents contents = MountContents.open(namespace, mount, ContentOptions.DEFAULT)) {
            BlobSample.problem(contents)
                    .ifPresent(problem -> terminal.warn(WarningCode.MISSING_BLOBS, "mount " + mount + ": " + problem
                            + "; if the backup has no blobs, copy them to " + ControlCharacters.escape(store)
                            + ", or record their place with nokv mount set-storage"));
        } catch (IOException e) {
            terminal.warn(WarningCode.INCOMPLETE_CHECK,
                    "cannot check the blobs of mount " + mount + ": " + e.getMessage());
        }
    }
}
