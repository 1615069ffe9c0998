package io.nokv.kv.backup;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.ChangeKey;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * One version of a row, or one entry of the change log, as a backup stores it. A committed row never changes.
 *
 * @param value the write record, or the annotation of a change
 * @param longValue the value that the write record refers to, if it is not inline
 */
@SuppressWarnings("ArrayRecordComponent") // Compared with sameAs.
public record Row(byte[] key, byte[] value, byte @Nullable [] longValue) {
    static final Comparator<Row> ORDER = Comparator.comparing(Row::key, Bytes.ORDER);

    private static final byte[] CHANGES = {0, 0};

    /** Returns the key that follows all changes and precedes all versions. */
    public static byte[] firstVersionKey() {
        return new byte[]{0, 1};
    }

    /** Creates the row of a change. Its key is the same in every region that has a copy of it. */
    public static Row ofChange(Timestamp commitTs, byte[] annotation) {
        return new Row(Bytes.concat(CHANGES, ChangeKey.ofCopy(commitTs, annotation)), annotation, null);
    }

    /** Returns the key that precedes exactly the changes at or above {@code commitTs}. */
    public static byte[] firstChangeKey(Timestamp commitTs) {
        return Bytes.concat(CHANGES, ChangeKey.of(commitTs));
    }

    /** Returns the commit version in the key of a change; zero for the empty key. */
    public static Timestamp commitTsOfChange(byte[] key) {
        return key.length == 0
                ? Timestamp.ZERO
                : ChangeKey.commitTsOf(Arrays.copyOfRange(key, CHANGES.length, key.length));
    }

    public boolean isChange() {
        return Bytes.startsWith(key, CHANGES);
    }

    public Timestamp commitTs() {
        return isChange() ? commitTsOfChange(key) : VersionedKey.timestampOf(key);
    }

    public int bytes() {
        return key.length + value.length + (longValue == null ? 0 : longValue.length);
    }

    boolean sameAs(Row other) {
        return Arrays.equals(key, other.key) && Arrays.equals(value, other.value)
                && Arrays.equals(longValue, other.longValue);
    }

    /** Writes everything but the key. */
    void writeValues(ByteWriter out) {
        out.bytes(value).u8(longValue == null ? 0 : 1);
        if (longValue != null) {
            out.bytes(longValue);
        }
    }

    /** Adds this row to the batch of a single store, or of a cluster's first region. */
    public void addTo(WriteBatch batch) {
        if (isChange()) {
            batch.put(Family.DEFAULT, Arrays.copyOfRange(key, CHANGES.length, key.length), value);
            return;
        }
        batch.put(Family.WRITE, key, value);
        if (longValue != null) {
            batch.put(Family.DEFAULT, longValueKey(key, value), longValue);
        }
    }

    /** Returns the key in family DEFAULT of the value that a write record refers to. */
    public static byte[] longValueKey(byte[] key, byte[] record) {
        return VersionedKey.withTimestamp(VersionedKey.prefixOf(key),
                WriteRecord.decode(VersionedKey.timestampValue(key), record).startTs());
    }
}
