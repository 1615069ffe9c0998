package io.nokv.server.backup;

import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobState;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.server.blobs.BlobBytes;
import io.nokv.server.blobs.BlobCopier;
import io.nokv.server.blobs.BlobTasks;
import io.nokv.server.blobs.LocalCopies;
import io.nokv.server.blobs.MountBlobs;
import io.nokv.server.blobs.OpenStore;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The replacement of a mount's missing and damaged blobs by their copies in a location of backups, or in local files. Clients may use the mount meanwhile. Used once. */
public final class BlobRepair {

    /**
     * The outcome of a repair.
     *
     * @param checked the number of blobs that the mount needs
     * @param lost the missing and damaged blobs of which no intact copy was found
     */
    public record Result(long checked, long repaired, List<BlobId> lost) {}

    /** A source of intact blobs. Several threads call it. */
    private interface Copies {
        /** Returns null if the source has no intact copy. */
        @Nullable
        BlobBytes find(BlobId blob);
    }

    private final Namespace namespace;
    private final String mount;
    private final Set<BlobId> repaired = new HashSet<>();
    private long checked;

    private BlobRepair(Namespace namespace, String mount) {
        this.namespace = namespace;
        this.mount = mount;
    }

    /** Reads every blob that the mount needs, and repairs those that fail the test of a backup. It creates a directory that has been lost. */
    public static Result run(Namespace namespace, String mount, BackupDirectory backups, S3Settings s3) {
        try (OpenStore store = OpenStore.forRepair(namespace, mount, s3)) {
            BlobArchive archive = backups.blobs();
            return new BlobRepair(namespace, mount).run(store,
                    _ -> blob -> archive.verify(blob) < 0 ? null : archive.open(blob));
        }
    }

    /**
     * Works like a repair from backups, but rebuilds the blobs from the {@link LocalCopies} in a file or a directory tree.
     *
     * @param warnings receives a sentence about each path that cannot be read
     */
    public static Result fromFiles(Namespace namespace, String mount, Path top, S3Settings s3,
            Consumer<String> warnings) {
        try (OpenStore store = OpenStore.forRepair(namespace, mount, s3)) {
            return new BlobRepair(namespace, mount).run(store, lost -> {
                LocalCopies files = LocalCopies.find(namespace, mount, lost, top, warnings);
                return blob -> files.rebuild(store, blob);
            });
        }
    }

    /** Runs the repair. {@code source} receives the missing and damaged blobs. */
    private Result run(OpenStore store, Function<List<BlobId>, Copies> source) {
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
        Copies copies = source.apply(lost);
        BlobTasks.run(List.copyOf(doubtful), BlobTasks.THREADS, blob -> replace(store, blob, copies.find(blob)),
                (blob, isReplaced) -> {
                    if (isReplaced) {
                        repaired.add(blob);
                    }
                });
        return new Result(checked, repaired.size(), lost.stream().filter(blob -> !repaired.contains(blob)).toList());
    }

    /** Returns false if there is no intact copy, if the store has the same bytes, or if the blob has been released meanwhile. */
    private boolean replace(OpenStore store, BlobId blob, @Nullable BlobBytes copy) {
        return copy != null && !MountBlobs.inState(namespace, mount, List.of(blob), BlobState.REFERENCED).isEmpty()
                && store.put(blob, copy);
    }
}
