package io.nokv.server.backup;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.system.SystemClock;
import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.server.blobs.BlobBytes;
import io.nokv.server.blobs.BlobCopier;
import io.nokv.server.blobs.BlobSet;
import io.nokv.server.blobs.MountBlobs;
import io.nokv.server.blobs.OpenStore;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.DirectoryRestore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/** The step of a {@link BackupJob} that copies the blobs which the location lacks. Used once. */
final class BlobBackup implements BlobCopier.Sink {
    /** The average number of ids in an index file. The ids choose the boundaries, so that backups share the unchanged files. */
    private static final int INDEX_BLOBS = 4_096;

    private final Namespace namespace;
    private final BackupDirectory backups;
    private final BlobArchive archive;
    private final S3Settings s3;
    private final LongConsumer fetched;
    private final boolean isScheduled;
    private final BlobSet stored;
    private long newBlobs;
    private long newBytes;

    /** The index of the current mount, and the blobs that are not in it yet. */
    private final List<Part> index = new ArrayList<>();
    private final List<BlobId> unindexed = new ArrayList<>();
    /** The blobs that the copier has stored since this was last cleared. */
    private final List<BlobId> written = new ArrayList<>();

    BlobBackup(Namespace namespace, BackupDirectory backups, S3Settings s3, LongConsumer fetched,
            boolean isScheduled) {
        this.isScheduled = isScheduled;
        this.namespace = namespace;
        this.backups = backups;
        this.archive = backups.blobs();
        this.s3 = s3;
        this.fetched = fetched;
        this.stored = archive.reusable();
    }

    /**
     * Copies the blobs of a backup durably. Under a hold, the database lists all of them, and perhaps newer ones. Otherwise the backup itself is opened.
     *
     * @param holdId empty if the backup has no hold
     */
    List<IncludedBlobs> run(Backup draft, String holdId) {
        backups.hideFromGit();
        if (!holdId.isEmpty()) {
            List<IncludedBlobs> all = copyAll(namespace);
            if (namespace.contents().holds().stream().anyMatch(hold -> hold.id().equals(holdId))) {
                return all;
            }
        }
        DirectoryRestore.checkLayout(draft.directoryLayout());
        DatabaseOptions defaults = DatabaseOptions.defaults();
        DatabaseOptions keepingHistory = new DatabaseOptions(defaults.engine(),
                defaults.transactions().withRetentionMillis(Duration.ofDays(3_650).toMillis()), Long.MAX_VALUE,
                defaults.mount());
        try (Database copy = Restore.openScratchCopy(backups, new RestorePoint(draft, null, List.of()),
                keepingHistory, new StoppedClock(draft.created().toEpochMilli(), new SystemClock()))) {
            return copyAll(copy.namespace());
        }
    }

    private List<IncludedBlobs> copyAll(Namespace listed) {
        List<IncludedBlobs> all = new ArrayList<>();
        for (Mount mount : listed.mounts()) {
            if (!mount.storage().blobStore().isEmpty() || MountBlobs.hasAny(listed, mount.name())) {
                all.add(copy(listed, mount));
            }
        }
        archive.sync();
        return all;
    }

    private IncludedBlobs copy(Namespace listed, Mount mount) {
        String name = mount.name();
        index.clear();
        OpenStore source;
        try {
            source = open(name);
        } catch (NokvException e) {
            // A schedule must still protect the metadata and the other mounts.
            if (mount.storage().blobStore().isEmpty() || (!isScheduled && MountBlobs.hasAny(listed, name))) {
                throw e;
            }
            return withoutStore(listed, mount, e);
        }
        try (source) {
            BlobCopier copier = new BlobCopier(listed, name, source, this);
            MountBlobs.forEachPage(listed, name, page -> {
                fetched.accept(0);
                copier.copy(page.referenced().stream().filter(blob -> !stored.contains(blob)).toList());
                page.referenced().stream().filter(stored::contains).forEach(this::addToIndex);
                written.clear();
            });
            List<BlobId> lost = copier.finish();
            written.forEach(this::addToIndex);
            flushIndex();
            if (!lost.isEmpty() && !namespace.mount(name).storage().blobStore().equals(source.address().url())) {
                throw new NokvException(FailureCode.IO_ERROR,
                        "the blobs of mount " + name + " were moved during the backup; repeat it");
            }
            return new IncludedBlobs(name, listed.contents().ownership(name).owner(), source.address(),
                    List.copyOf(index), index.stream().mapToLong(Part::bytes).sum() / BlobId.BYTES, lost.size());
        }
    }

    /** Includes the blobs that the location already has, and counts the others as lost. */
    private IncludedBlobs withoutStore(Namespace listed, Mount mount, NokvException cause) {
        int[] lost = {0};
        MountBlobs.forEachPage(listed, mount.name(), page -> page.referenced().forEach(blob -> {
            if (stored.contains(blob)) {
                addToIndex(blob);
            } else {
                lost[0]++;
            }
        }));
        flushIndex();
        if (lost[0] > 0) {
            System.getLogger(BlobBackup.class.getName()).log(System.Logger.Level.WARNING, cause.getMessage());
        }
        return new IncludedBlobs(mount.name(), listed.contents().ownership(mount.name()).owner(),
                BlobMove.Store.of(mount.storage()), List.copyOf(index),
                index.stream().mapToLong(Part::bytes).sum() / BlobId.BYTES, lost[0]);
    }

    private OpenStore open(String mount) {
        try {
            return OpenStore.of(namespace, mount, s3);
        } catch (NokvException e) {
            if (backups.isRemote()) {
                // The settings may be those of another service, or be limited to the destination's bucket.
                try {
                    return OpenStore.of(namespace, mount, S3Settings.DEFAULT);
                } catch (NokvException withDefaults) {
                    e.addSuppressed(withDefaults);
                }
            }
            return throughServer(mount, e);
        }
    }

    /** Opens a store that this process cannot access. */
    private OpenStore throughServer(String mount, NokvException direct) {
        String reason = direct.getMessage();
        BlobTransfers server = namespace.contents().transfers();
        if (server != null && !namespace.mount(mount).storage().blobStore().isEmpty()) {
            try {
                // Any id shows whether a server can read the store.
                server.readStored(mount, new BlobId(0, 1), 0, new byte[0]);
                return OpenStore.throughServer(namespace, mount, server);
            } catch (NamespaceException e) {
                reason += "; " + e.getMessage();
            }
        }
        throw new NokvException(direct.code(), "cannot back up the blobs of mount " + mount + ": " + reason
                + ". To omit them, use --no-blobs or \"backup.blobs\"", direct);
    }

    private void addToIndex(BlobId blob) {
        unindexed.add(blob);
        if (blob.high() % INDEX_BLOBS == 0 || unindexed.size() == 8 * INDEX_BLOBS) {
            flushIndex();
        }
    }

    private void flushIndex() {
        if (!unindexed.isEmpty()) {
            index.add(archive.writeIndex(unindexed));
            unindexed.clear();
        }
    }

    @Override
    public int threads() {
        return archive.threads();
    }

    @Override
    public void write(BlobId blob, BlobBytes bytes) {
        archive.write(blob, bytes);
    }

    @Override
    public void written(BlobId blob, long bytes) {
        stored.add(blob);
        written.add(blob);
        newBlobs++;
        newBytes += bytes;
        fetched.accept(bytes);
    }

    BackupJob.NewBlobs copied() {
        return new BackupJob.NewBlobs(newBlobs, newBytes);
    }
}
