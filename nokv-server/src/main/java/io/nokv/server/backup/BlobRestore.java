package io.nokv.server.backup;

import io.nokv.base.error.NokvException;
import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove.Store;
import io.nokv.server.blobs.BlobBytes;
import io.nokv.server.blobs.BlobTasks;
import io.nokv.server.blobs.OpenStore;
import io.nokv.server.database.BlobDirectories;
import io.nokv.server.database.RestoredStores;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The step of a restore that writes the included blobs. It deletes none, and a damaged one does not stop the others. Used once. */
public final class BlobRestore {
    /** The stores that receive the blobs. */
    public enum Target {
        /** Those beside the data directory. The mounts switch to them. */
        LOCAL,
        /** Those that the mounts had at the time of the backup. */
        RECORDED,
        /** No store. The restore checks that the recorded ones still have the blobs intact. */
        NONE
    }

    private static final int CHECK_THREADS = 16;

    private final Target target;
    private final S3Settings s3;
    private final List<String> notices = new ArrayList<>();
    private final List<String> damages = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    public BlobRestore(Target target, S3Settings s3) {
        this.target = target;
        this.s3 = s3;
    }

    /** Returns a sentence about the store of each mount. */
    public List<String> notices() {
        return notices;
    }

    /** Returns sentences about the blobs that could not be restored. */
    public List<String> damages() {
        return damages;
    }

    /** Returns a sentence about each store that could not be checked. */
    public List<String> warnings() {
        return warnings;
    }

    /** Call this before {@code data} is complete, so that an interruption leaves no database without its blobs. */
    void run(BackupDirectory backups, Backup backup, Path data) {
        Map<String, Store> stores = new TreeMap<>();
        for (IncludedBlobs mount : target == Target.NONE ? List.<IncludedBlobs>of() : backup.blobs()) {
            Store address = target == Target.LOCAL
                    ? new Store(BlobDirectories.localStore(data, mount.owner()).toString(), mount.store().endpoint(),
                            mount.store().region())
                    : OpenStore.forwarded(mount.store(), mount.owner(), s3);
            try (OpenStore store = new OpenStore(address, s3)) {
                store.claim(mount.owner());
                copy(backups.blobs(), mount, store);
            }
            stores.put(mount.mount(), address);
        }
        if (target == Target.NONE) {
            backup.blobs().forEach(mount -> check(backups.blobs(), mount));
        }
        RestoredStores.write(data, stores,
                backup.blobs().stream().collect(Collectors.toMap(IncludedBlobs::mount, mount -> mount.store().url())));
    }

    /** Checks that a store has the blobs intact. The original database may have deleted some, because a self-contained backup holds none. */
    private void check(BlobArchive archive, IncludedBlobs mount) {
        long[] missing = {0};
        try (OpenStore store = new OpenStore(OpenStore.forwarded(mount.store(), mount.owner(), s3), s3)) {
            boolean isLost = store.isAbsentDirectory();
            mount.index().forEach(part -> BlobTasks.run(archive.readIndex(part), CHECK_THREADS,
                    blob -> !isLost && isIntact(archive, store, blob),
                    (_, isIntact) -> missing[0] += isIntact ? 0 : 1));
        } catch (NokvException e) {
            warnings.add("cannot check the blobs of mount " + mount.mount() + ": " + e.getMessage());
        }
        if (missing[0] > 0) {
            damages.add("the blob store of mount " + mount.mount() + " lacks " + missing[0]
                    + " blobs of the backup, which are missing or damaged there; copy them from the backup with nokv blobs repair");
        }
    }

    /** The extents are not readable yet, so the archived copy decides about a blob that does not end with its checksums. */
    private static boolean isIntact(BlobArchive archive, OpenStore store, BlobId blob) {
        BlobBytes stored = store.find(blob);
        if (stored == null || store.isIntact(blob, stored.size())) {
            return stored != null;
        }
        long size = archive.verify(blob);
        // A blob of the archived size may have no checksums. A longer blob may have further bytes after its checksums.
        return size == stored.size()
                ? stored.checksum() == archive.open(blob).checksum()
                : size >= 0 && store.isIntact(blob, size);
    }

    private void copy(BlobArchive archive, IncludedBlobs mount, OpenStore store) {
        long[] restored = {0};
        for (Part part : mount.index()) {
            unlessDamaged(() -> BlobTasks.run(archive.readIndex(part), BlobTasks.THREADS,
                    blob -> unlessDamaged(() -> store.put(blob, archive.open(blob))),
                    (_, isRestored) -> restored[0] += isRestored ? 1 : 0));
        }
        notices.add(String.format(Locale.ROOT, "restored %,d blobs of mount %s to %s", restored[0], mount.mount(),
                store.address().url()));
        mount.loss().ifPresent(damages::add);
        if (restored[0] < mount.count()) {
            damages.add((mount.count() - restored[0]) + " blobs of mount " + mount.mount()
                    + " are missing or damaged in the backup; list their files with nokv blobs check");
        }
    }

    private static boolean unlessDamaged(Runnable step) {
        try {
            step.run();
            return true;
        } catch (NokvException e) {
            if (!BlobArchive.isDamage(e)) {
                throw e;
            }
            return false;
        }
    }
}
