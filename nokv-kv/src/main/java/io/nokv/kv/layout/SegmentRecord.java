package io.nokv.kv.layout;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.control.time.Timestamp;
import io.nokv.lsm.Cursor;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.lsm.WriteBatch;
import java.util.ArrayList;
import java.util.List;

/**
 * The header of a segment: a sorted run of keys that a large transaction has staged. It locks those keys until the transaction is decided and the
 * segment is resolved. The header is stored in family LOCK, and the staged writes in family DEFAULT under the same key.
 *
 * <pre>
 * key    = escaped(first) u64:~startTs u8:pass
 * header = u8:format(2) varint:startTs u8:pass bytes:first bytes:last bytes:filter
 * </pre>
 *
 * @param startTs identifies the transaction
 * @param pass the segments of one pass of a transaction do not overlap
 * @param filter a Bloom filter of the keys
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record SegmentRecord(Timestamp startTs, int pass, byte[] first, byte[] last, byte[] filter) {
    /** A {@link LockRecord} has format 1. */
    private static final int FORMAT = 2;
    private static final int BITS_PER_KEY = 12;
    private static final int PROBES = 4;

    /** Returns the header of a segment with these keys, which are in order. */
    public static SegmentRecord of(Timestamp startTs, int pass, List<byte[]> keys) {
        byte[] filter = new byte[Math.ceilDiv(keys.size() * BITS_PER_KEY, Byte.SIZE)];
        for (byte[] key : keys) {
            long hash = hash(key);
            for (int probe = 0; probe < PROBES; probe++) {
                int bit = bit(hash, probe, filter);
                filter[bit >>> 3] |= (byte) (1 << (bit & 7));
            }
        }
        return new SegmentRecord(startTs, pass, keys.getFirst(), keys.getLast(), filter);
    }

    private static long hash(byte[] key) {
        long hash = 0;
        for (byte b : key) {
            hash = (hash + b + 1) * 0x9E3779B97F4A7C15L;
        }
        hash = (hash ^ (hash >>> 32)) * 0xBF58476D1CE4E5B9L;
        return hash ^ (hash >>> 29);
    }

    private static int bit(long hash, int probe, byte[] filter) {
        return Integer.remainderUnsigned((int) hash + probe * (int) (hash >>> 32), filter.length * Byte.SIZE);
    }

    /** Returns false if the segment certainly lacks {@code key}. */
    public boolean mayContain(byte[] key) {
        long hash = hash(key);
        for (int probe = 0; probe < PROBES; probe++) {
            int bit = bit(hash, probe, filter);
            if ((filter[bit >>> 3] & (1 << (bit & 7))) == 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns the number of keys. */
    public int rows() {
        return filter.length * Byte.SIZE / BITS_PER_KEY;
    }

    public byte[] key() {
        return Bytes.concat(VersionedKey.at(first, startTs), new byte[]{(byte) pass});
    }

    /** Adds the segment to {@code batch}. */
    public void put(byte[] body, WriteBatch batch) {
        batch.put(Family.DEFAULT, key(), body).put(Family.LOCK, key(), new ByteWriter().u8(FORMAT)
                .varint(startTs.value()).u8(pass).bytes(first).bytes(last).bytes(filter).finish());
    }

    /** Adds the deletion of the segment to {@code batch}. */
    public void delete(WriteBatch batch) {
        batch.delete(Family.DEFAULT, key()).delete(Family.LOCK, key());
    }

    /** Returns whether a value of family LOCK is a header and not a {@link LockRecord}. */
    public static boolean isHeader(byte[] value) {
        return value.length > 0 && value[0] == FORMAT;
    }

    /** Returns the headers that {@code engine} stores within a range of engine keys. */
    public static List<SegmentRecord> readAll(Engine engine, Range range) {
        List<SegmentRecord> headers = new ArrayList<>();
        try (Cursor cursor = engine.cursor(Family.LOCK, range, null)) {
            for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
                byte[] value = cursor.value();
                if (isHeader(value)) {
                    ByteReader in = new ByteReader(value, 1, value.length - 1);
                    headers.add(
                            new SegmentRecord(new Timestamp(in.varint()), in.u8(), in.bytes(), in.bytes(), in.bytes()));
                    in.end();
                }
            }
        }
        return headers;
    }
}
