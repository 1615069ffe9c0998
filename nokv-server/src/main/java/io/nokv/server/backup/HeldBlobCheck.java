package io.nokv.server.backup;

import io.nokv.base.system.SystemClock;
import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobState;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.exec.content.StoredBlobs;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.server.blobs.MountBlobs;
import io.nokv.server.database.BackupCatalog;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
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

    /** Returns a sentence about each mount that lacks blobs. */
    public List<String> damages() {
        return damages;
    }

    /** Returns a sentence about each mount whose store could not be checked. */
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
            if (!StoredBlobs.mayExist(store.latest(), mount.mount())) {
                continue;
            }
            long before = missing;
            List<BlobId> named = new ArrayList<>();
            try (MountContents contents = MountContents.open(namespace, mount.name(),
                    ContentOptions.DEFAULT.withS3(s3))) {
                MountBlobs.forEachPage(namespace, mount.name(), page -> {
                    check(contents, page.referenced(), named);
                    betweenPages.run();
                });
            } catch (IOException | UncheckedIOException e) {
                warnings.add("cannot check the blobs of mount " + mount.name() + ": " + e.getMessage());
            }
            if (missing > before) {
                damages.add("the blob store of mount " + mount.name() + " lacks " + (missing - before)
                        + " of the held blobs, such as "
                        + named.stream().map(BlobId::toString).collect(Collectors.joining(", ")));
            }
        }
    }

    private void check(MountContents contents, List<BlobId> blobs, List<BlobId> named) {
        List<BlobId> absent;
        try {
            absent = blobs.isEmpty() ? blobs : contents.missingBlobs(blobs);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
        // A blob may have been released and deleted since it was listed.
        List<BlobState> states = absent.isEmpty()
                ? List.of()
                : contents.namespace().contents().blobStates(contents.mount(), absent);
        for (int i = 0; i < absent.size(); i++) {
            if (states.get(i) == BlobState.REFERENCED) {
                missing++;
                if (named.size() < MAX_NAMED) {
                    named.add(absent.get(i));
                }
            }
        }
    }
}
