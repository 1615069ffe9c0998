package io.nokv.server.cli.transfer;

import io.nokv.fsmeta.exec.content.BlobOwners;
import io.nokv.fsmeta.exec.read.Restores;
import io.nokv.fsmeta.exec.recovery.GraceNotice;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.database.Database;
import java.util.List;

/** The notices about a restored database: its grace period, and the mounts that release no blobs. */
final class RestoreNotices {
    private RestoreNotices() {}

    static void print(Terminal terminal, Database database) {
        terminal.out().println(GraceNotice.of(Restores.last(database.store().latest())));
        List<String> mounts = BlobOwners.unconfirmed(database.store().latest());
        if (!mounts.isEmpty()) {
            terminal.out().println("no blobs are released in " + String.join(", ", mounts)
                    + "; if the original database is gone, run nokv mount confirm-blobs --all");
        }
    }
}
