package io.nokv.kv;

import io.nokv.base.codec.Bytes;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.kv.mvcc.DeadRows;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.lsm.TableIngestion;
import io.nokv.lsm.WriteBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;

/**
 * Changes whole ranges of a single server's rows without a commit. They bypass conflict checks, the change log and the subscribers of written keys.
 * Thread-safe.
 */
public final class LocalRanges {
    private static final int STEP_BYTES = 256 << 10;

    private final Engine engine;
    private final SafePoint safePoint;
    private final DeadRows dead;

    LocalRanges(Engine engine, SafePoint safePoint, DeadRows dead) {
        this.engine = engine;
        this.safePoint = safePoint;
        this.dead = dead;
    }

    /** Durably removes all versions of the keys from {@code from} to before {@code to}, with one range tombstone. Their values must be short. */
    public void erase(byte[] from, byte[] to) {
        Range range = VersionedKey.versionsBetween(from, to);
        engine.write(new WriteBatch().deleteRange(Family.WRITE, range.from(), range.to()), Durability.FSYNC);
    }

    /**
     * Durably adds a version of each key, with a short value, by ingesting SSTables.
     *
     * @param keys ascending and distinct, from {@code from} to before {@code to}
     * @param value returns the value of the key that {@code keys} has last returned
     * @throws io.nokv.base.error.NokvException VERSION_TOO_OLD if the safe point has passed {@code version}
     */
    public void ingest(Timestamp version, byte[] from, byte[] to, Iterator<byte[]> keys, Supplier<byte[]> value) {
        Range range = VersionedKey.versionsBetween(from, to);
        // A later deletion of a key must not be collected before the version that it hides is there.
        try (SafePoint.Hold _ = safePoint.hold(version, "ingestion"); TableIngestion tables = engine.beginIngestion()) {
            byte[] previous = null;
            byte[] record = Bytes.EMPTY;
            while (keys.hasNext()) {
                List<WriteBatch.Op.Put> step = new ArrayList<>();
                for (int bytes = 0; bytes < STEP_BYTES && keys.hasNext();) {
                    byte[] key = VersionedKey.at(keys.next(), version);
                    byte[] next = value.get();
                    if (!Arrays.equals(next, previous)) {
                        previous = next;
                        record = new WriteRecord(WriteRecord.Kind.PUT, version, version.previous(), 0, version, false,
                                next)
                                .encode();
                    }
                    step.add(new WriteBatch.Op.Put(Family.WRITE, key, record));
                    bytes += key.length + next.length;
                }
                tables.append(step);
            }
            dead.whileIngesting(range, () -> tables.finish(new WriteBatch()));
        }
    }
}
