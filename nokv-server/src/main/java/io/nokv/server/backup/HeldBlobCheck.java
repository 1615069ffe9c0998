package io.nokv.server.backup;

import io.nokv.base.error.NokvException;
import io.nokv.base.system.SystemClock;
import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.BlobState;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.server.blobs.BlobTasks;
import io.nokv.server.blobs.MountBlobs;
import io.nokv.server.blobs.OpenStore;
import io.nokv.server.database.BackupCatalog;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The check that the blob stores still have every blob that a database keeps. These include the blobs of all its held backups. It does not read their bytes.
 * Used once.
 */
public final class HeldBlobCheck {
    private static final int MAX_NAMED = 10;
    private static final int THREADS = 16;

    private final S3Settings s3;
    private final List<String> damages = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private long missing;

    /** @param s3 the access to blob stores in buckets */
    public HeldBlobCheck(S3Settings s3) {
        this.s3 = s3;
    }

    /** Returns the number of missing blobs. */
    long missing() {
        return missing;
    }

    /** Returns a sentence about each mount whose store lacks blobs or is unreachable. */
    public List<String> damages() {
        return damages;
    }

    /** Returns a sentence about each check that was skipped. */
    public List<String> warnings() {
        return warnings;
    }

    /**
     * Checks the blobs of a database's backups, without the database. The newest one contains the holds of the earlier ones, and the blobs that wait for them.
     *
     * @param newest an intact backup with a hold
     */
    public void run(BackupDirectory backups, BackupInventory inventory, Backup newest, DatabaseOptions options) {
        if (!DataDirectory.supports(newest.directoryLayout())) {
            warnings.add("the blobs were not checked, because this release cannot read the format " + newest.layout());
            return;
        }
        try (BackupCatalog catalog = backups.catalog(newest)) {
            if (!catalog.mayHaveBlobs()) {
                return;
            }
        }
        try (Database copy = Restore.openScratchCopy(backups, new RestorePoint(newest, null, List.of()), options,
                new SystemClock())) {
            Contents contents = copy.namespace().contents();
            Set<String> stored = inventory.entries().stream().map(entry -> entry.origin().hold())
                    .collect(Collectors.toSet());
            contents.holds().stream().filter(hold -> !stored.contains(hold.id()))
                    .forEach(hold -> contents.dropHold(hold.id()));
            if (contents.holds().stream().noneMatch(hold -> hold.id().equals(newest.origin().hold()))) {
                warnings.add(
                        "the blobs were not checked, because the hold of backup " + newest.name() + " has expired");
                return;
            }
            // The database has released the blobs that no remaining backup needs, so the copy must do so too.
            copy.collectBlobs();
            run(copy.namespace(), copy.store(), () -> {});
        }
    }

    /** Checks the blobs of a database while clients change it. {@code betweenPages} may wait or fail. */
    void run(Namespace namespace, TxnRunner store, Runnable betweenPages) {
        for (Mounts.Registered mount : Mounts.registered(store.latest())) {
            if (!MountBlobs.hasAny(namespace, mount.name())) {
                continue;
            }
            long before = missing;
            List<BlobId> named = new ArrayList<>();
            BlobMove.Store recorded = BlobMove.Store.of(namespace.mount(mount.name()).storage());
            if (recorded.url().isEmpty()) {
                warnings.add("cannot check the blobs of mount " + mount.name() + ": it records no blob store");
                continue;
            }
            String owner = namespace.contents().ownership(mount.name()).owner();
            try (OpenStore blobs = new OpenStore(OpenStore.forwarded(recorded, owner, s3), s3)) {
                blobs.requireOwner(owner);
                MountBlobs.forEachPage(namespace, mount.name(), page -> {
                    check(namespace, mount.name(), blobs, page.referenced(), named);
                    betweenPages.run();
                });
            } catch (NokvException e) {
                damages.add("cannot check the blobs of mount " + mount.name() + ": " + e.getMessage());
                missing = before;
                MountBlobs.forEachPage(namespace, mount.name(), page -> missing += page.referenced().size());
                continue;
            }
            if (missing > before) {
                damages.add("the blob store of mount " + mount.name() + " lacks " + (missing - before)
                        + " of the held blobs, such as "
                        + named.stream().map(BlobId::toString).collect(Collectors.joining(", ")));
            }
        }
    }

    private void check(Namespace namespace, String mount, OpenStore store, List<BlobId> blobs, List<BlobId> named) {
        List<BlobId> absent = new ArrayList<>();
        BlobTasks.run(blobs, THREADS, blob -> store.find(blob) == null, (blob, isAbsent) -> {
            if (isAbsent) {
                absent.add(blob);
            }
        });
        // A blob may have been released and deleted since it was listed.
        List<BlobId> needed = MountBlobs.inState(namespace, mount, absent, BlobState.REFERENCED);
        missing += needed.size();
        needed.stream().limit(MAX_NAMED - named.size()).forEach(named::add);
    }
}
