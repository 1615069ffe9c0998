package io.nokv.server.backup;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.server.blobs.BlobSet;
import io.nokv.server.blobs.BlobTasks;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The part of a {@link Verification} that reads the included blobs. It reads a shared blob once. */
final class BlobVerification {
    private final BlobArchive archive;
    private final @Nullable VerificationRotation rotation;
    private final LongConsumer read;
    private final Consumer<BlobId> found;
    private final BlobSet checked = new BlobSet();
    private final BlobSet damaged = new BlobSet();
    private final Set<Part> intactIndex = new HashSet<>();

    /**
     * @param rotation null to read all blobs
     * @param found receives each missing or damaged blob once
     */
    BlobVerification(BlobArchive archive, @Nullable VerificationRotation rotation, LongConsumer read,
            Consumer<BlobId> found) {
        this.rotation = rotation;
        this.archive = archive;
        this.read = read;
        this.found = found;
    }

    /** Returns a sentence about each kind of damage. */
    List<String> damages(IncludedBlobs mount) {
        List<String> damages = new ArrayList<>(mount.loss().stream().toList());
        long count = 0;
        BlobId example = null;
        for (Part part : mount.index()) {
            try {
                for (BlobId blob : intactIndex.contains(part) ? List.<BlobId>of() : damagedIn(part)) {
                    count++;
                    example = blob;
                }
            } catch (NokvException e) {
                if (!BlobArchive.isDamage(e)) {
                    throw e;
                }
                damages.add(String.valueOf(e.getMessage()));
            }
        }
        if (count > 0) {
            damages.add(count + " blobs of mount " + mount.mount() + " are missing or damaged, such as " + example);
        }
        return damages;
    }

    private List<BlobId> damagedIn(Part part) {
        List<BlobId> blobs = archive.readIndex(part);
        List<BlobId> unchecked = blobs.stream().filter(checked::add).toList();
        BlobTasks.run(unchecked.stream().filter(blob -> rotation == null || !rotation.skips(blob)).toList(),
                BlobTasks.THREADS, archive::verify,
                (blob, size) -> {
                    if (size < 0) {
                        damaged.add(blob);
                        found.accept(blob);
                    }
                    read.accept(Math.max(0, size));
                });
        if (rotation != null) {
            unchecked.stream().filter(blob -> !damaged.contains(blob)).forEach(rotation::addIntact);
        }
        List<BlobId> bad = blobs.stream().filter(damaged::contains).toList();
        if (bad.isEmpty()) {
            intactIndex.add(part);
        }
        return bad;
    }
}
