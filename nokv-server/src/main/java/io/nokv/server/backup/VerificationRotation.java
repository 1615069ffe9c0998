package io.nokv.server.backup;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.server.blobs.BlobSet;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/**
 * The blobs that one scheduled verification skips. It reads those that no earlier one has found intact, and one of {@link #ROUNDS} shares of the others.
 * A note at the destination has the round and the ids of the intact blobs. If the note is lost or damaged, more blobs are read. Used once.
 */
final class VerificationRotation {

    static final int ROUNDS = 30;

    private static final String NOTE = "nokv.verified-blobs";

    private final BackupDirectory backups;
    private final int round;
    private final BlobSet earlier = new BlobSet();
    /** The blobs that are listed, and not marked as damaged. */
    private final BlobSet stored;
    private final ByteArrayOutputStream nextNote = new ByteArrayOutputStream();
    private final boolean hasNote;

    VerificationRotation(BackupDirectory backups) {
        byte[] note = backups.readNote(NOTE);
        ByteBuffer in = ByteBuffer.wrap(note == null || note.length == 0 ? new byte[1] : note);
        this.backups = backups;
        this.hasNote = note != null;
        this.round = Math.floorMod(in.get(), ROUNDS);
        this.stored = backups.blobs().reusable();
        while (in.remaining() >= BlobId.BYTES) {
            earlier.add(new BlobId(in.getLong(), in.getLong()));
        }
        nextNote.write((round + 1) % ROUNDS);
    }

    boolean skips(BlobId blob) {
        return earlier.contains(blob) && stored.contains(blob) && Math.floorMod(blob.high(), ROUNDS) != round;
    }

    /** Records a blob that was skipped, or was read without a finding. */
    void addIntact(BlobId blob) {
        nextNote.writeBytes(blob.bytes());
    }

    /** Stores the note for the next round. */
    void finish() {
        if (hasNote || nextNote.size() > 1) {
            backups.writeNote(NOTE, nextNote.toByteArray());
        }
    }
}
