package io.nokv.kv.backup;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.replica.RegionFences;
import io.nokv.raft.region.KeyRange;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The table of contents of a backup, complete or not.
 *
 * @param changesFloor the change log is complete above this version
 * @param slices in key order; they cover all keys
 */
public record SliceIndex(ExportHeader header, Timestamp changesFloor, List<Slice> slices) {
    private static final int FORMAT = 1;

    /** Returns whether all slices are of the header's version. Only such an index is a backup. */
    public boolean isComplete() {
        return slices.stream().allMatch(slice -> slice.version().equals(header.version()));
    }

    /** Returns the names of all layers. */
    public List<String> layers() {
        return slices.stream().flatMap(slice -> slice.layers().stream()).toList();
    }

    public KeyRange rangeOf(int slice) {
        return new KeyRange(slices.get(slice).from(), slice + 1 < slices.size() ? slices.get(slice + 1).from() : null);
    }

    /** Returns the fences with which a restored store starts. */
    public RegionFences fences() {
        return new RegionFences(header.version(), header.aheadMillis(), header.safePoints(), changesFloor,
                Timestamp.ZERO);
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter().u8(FORMAT).bytes(header.encode()).u64(changesFloor.value());
        Slice.CODEC.list().write(out, slices);
        return out.u32(checksum(out.array(), out.size())).toBytes();
    }

    /** Decodes an index. CORRUPTION if it is damaged; UNSUPPORTED_VERSION if a later release wrote it. */
    public static SliceIndex decode(byte[] bytes) {
        int length = bytes.length - Integer.BYTES;
        if (length < 1 || new ByteReader(bytes, length, Integer.BYTES).u32() != checksum(bytes, length)) {
            throw new NokvException(FailureCode.CORRUPTION,
                    "the backup is damaged: its index does not match its checksum");
        }
        ByteReader in = new ByteReader(bytes, 0, length);
        int format = in.u8();
        if (format != FORMAT) {
            throw new NokvException(FailureCode.UNSUPPORTED_VERSION,
                    "the index of the backup has format " + format
                            + ", which this release cannot read; use a later release");
        }
        return new SliceIndex(ExportHeader.decode(in.bytes()), new Timestamp(in.u64()), Slice.CODEC.list().read(in));
    }

    /** Returns the {@link ExportHeader#storageFormat} of an intact index that an earlier release has written. */
    public static int storageFormat(byte[] index) {
        return ExportHeader.storageFormat(new ByteReader(index, 1, index.length - 1).bytes());
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, length);
        return (int) checksum.getValue();
    }
}
