package io.nokv.kv.replica;

import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.ChangeKey;
import io.nokv.kv.layout.PartRecord;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.kv.mvcc.VersionReader;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;

/** Takes back a {@linkplain PartRecord part} that release 0.2.0 has left of an incomplete transaction. */
public final class OldParts {
    private OldParts() {}

    /** Adds to {@code batch} what takes back a part that nobody has seen. */
    public static void undo(PartRecord part, VersionReader versions, WriteBatch batch) {
        Timestamp commitTs = part.txn().commitTs();
        batch.delete(Family.DEFAULT, ChangeKey.of(commitTs)).delete(Family.DEFAULT, part.key());
        for (byte[] key : part.keys()) {
            WriteRecord written = versions.versionAt(key, commitTs);
            if (written != null && written.commitTs().equals(commitTs)) {
                if (written.isLong()) {
                    batch.delete(Family.DEFAULT, VersionedKey.at(key, written.startTs()));
                }
                // What was learned from the row must not outlive it, so something takes its place.
                batch.put(Family.WRITE, VersionedKey.at(key, commitTs), WriteRecord.rollback(commitTs).encode());
            }
        }
    }
}
