package io.nokv.server.backup;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The check of every byte in a location. It reads a shared part once, and marks the damaged ones for the next backup. It takes no lock, so backups are
 * added and pruned meanwhile.
 *
 * @param backups the oldest first
 */
public record Verification(List<Result> backups, List<String> warnings) {
    /** The size of a backup. */
    public record Size(long version, int files, long bytes) {}

    /**
     * The result for one backup.
     *
     * @param size null if its list is damaged
     * @param damages a sentence about each damaged file
     */
    public record Result(String name, @Nullable Size size, List<String> damages, boolean lacksBlobs) {}

    /** Verifies all backups. {@code read} receives the size of each piece that is read, and may wait or fail. */
    public static Verification run(BackupDirectory backups, LongConsumer read) {
        return run(backups, null, read);
    }

    /** @param rotation selects the blobs to read; null for all */
    static Verification run(BackupDirectory backups, @Nullable VerificationRotation rotation, LongConsumer read) {
        Verification verification = new Verification(new ArrayList<>(), new ArrayList<>());
        Map<Part, Optional<String>> checked = new HashMap<>();
        BlobVerification blobs = new BlobVerification(backups.blobs(), rotation, read,
                blob -> verification.mark(backups, () -> backups.blobs().markDamaged(blob)));
        for (String name : backups.names()) {
            try {
                verification.verify(backups, backups.read(name), checked, blobs, read);
            } catch (NokvException e) {
                if (e.code() == FailureCode.CORRUPTION) {
                    verification.backups.add(new Result(name, null, List.of(String.valueOf(e.getMessage())), false));
                } else if (backups.names().contains(name)) {
                    throw e;
                }
            }
        }
        return verification;
    }

    private void verify(BackupDirectory location, Backup backup, Map<Part, Optional<String>> checked,
            BlobVerification blobs, LongConsumer read) {
        List<String> damages = new ArrayList<>();
        for (Part part : backup.parts()) {
            Optional<String> damage = checked.get(part);
            if (damage == null) {
                damage = location.verify(part, read);
                if (damage.isPresent() && !location.names().contains(backup.name())) {
                    return; // The backup was pruned.
                }
                checked.put(part, damage);
                Optional<String> found = damage;
                mark(location, () -> found.ifPresentOrElse(text -> location.marks().add(part, text),
                        () -> location.marks().remove(part)));
            }
            damage.ifPresent(damages::add);
        }
        boolean lacksBlobs = damages
                .addAll(backup.blobs().stream().flatMap(mount -> blobs.damages(mount).stream()).toList());
        if (lacksBlobs && !location.names().contains(backup.name())) {
            return;
        }
        backups.add(
                new Result(backup.name(), new Size(backup.version(), backup.parts().size(), backup.bytes()), damages,
                        lacksBlobs));
    }

    /** A tar file takes no marks, because each backup to it reads the parts that it reuses. */
    private void mark(BackupDirectory location, Runnable change) {
        if (!location.isShareable() || !warnings.isEmpty()) {
            return;
        }
        try {
            change.run();
        } catch (NokvException e) {
            warnings.add("cannot record the damaged files, so the next backup may not replace them; "
                    + "repeat the verification with the permission to write: " + e.getMessage());
        }
    }
}
