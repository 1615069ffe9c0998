package io.nokv.server.backup;

import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobState;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.server.blobs.BlobBytes;
import io.nokv.server.blobs.BlobCopier;
import io.nokv.server.blobs.BlobTasks;
import io.nokv.server.blobs.MountBlobs;
import io.nokv.server.blobs.OpenStore;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The replacement of a mount's missing and damaged blobs by their copies in a location of backups. Clients may use the mount meanwhile. Used once. */
public final class BlobRepair {

    /**
     * The outcome of a repair.
     *
     * @param checked the number of blobs that the mount needs
     * @param lost the missing and damaged blobs of which no backup has an intact copy
     */
    public record Result(long checked, long repaired, List<BlobId> lost) {}

    private final Namespace namespace;
    private final String mount;
    private final BlobArchive archive;
    private final Set<BlobId> repaired = new HashSet<>();
    private long checked;

    private BlobRepair(Namespace namespace, String mount, BlobArchive archive) {
        this.namespace = namespace;
        this.mount = mount;
        this.archive = archive;
    }

    /** Reads every blob that the mount needs, and repairs those that fail the test of a backup. It creates a directory that has been lost. */
    public static Result run(Namespace namespace, String mount, BackupDirectory backups, S3Settings s3) {
        try (OpenStore store = OpenStore.forRepair(namespace, mount, s3)) {
            return new BlobRepair(namespace, mount, backups.blobs()).run(store);
        }
    }

    private Result run(OpenStore store) {
        BlobCopier reader = new BlobCopier(namespace, mount, store, new BlobCopier.Sink() {

            @Override
            public void write(BlobId blob, BlobBytes bytes) {
                bytes.read(_ -> {});
            }

            @Override
            public void written(BlobId blob, long bytes) {}
        });
        MountBlobs.forEachPage(namespace, mount, page -> {
            checked += page.referenced().size();
            reader.copy(page.referenced());
        });
        List<BlobId> lost = reader.finish();
        // Only a comparison shows the damage of a blob without checksums.
        Set<BlobId> doubtful = new LinkedHashSet<>(lost);
        doubtful.addAll(reader.unverified());
        BlobTasks.run(List.copyOf(doubtful), BlobTasks.THREADS, blob -> replace(store, blob), (blob, isReplaced) -> {
            if (isReplaced) {
                repaired.add(blob);
            }
        });
        return new Result(checked, repaired.size(), lost.stream().filter(blob -> !repaired.contains(blob)).toList());
    }

    /** Returns false if the backups lack an intact copy, if the store has the same bytes, or if the blob has been released meanwhile. */
    private boolean replace(OpenStore store, BlobId blob) {
        return archive.verify(blob) >= 0
                && !MountBlobs.inState(namespace, mount, List.of(blob), BlobState.REFERENCED).isEmpty()
                && store.put(blob, archive.open(blob));
    }
}
