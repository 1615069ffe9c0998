package io.nokv.kv.backup;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.rpc.Codec;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.gc.SafePoints;
import java.util.List;

/**
 * The state of a cluster that an export shows.
 *
 * @param version the export has exactly the commits up to it
 * @param safePoints the export can be read at these versions
 * @param aheadMillis how far timestamps are ahead of the time by which rows expire
 * @param boundaries ascending keys at which a first backup can divide its work
 */
public record ExportHeader(Timestamp version, SafePoints safePoints, long aheadMillis, List<byte[]> boundaries) {
    /** The first storage format with exports. */
    public static final int OLDEST_STORAGE_FORMAT = 3;

    private static final int FORMAT = 1;
    /** The format with versions below the safe point, which an earlier release would drop. */
    private static final int KEPT_FORMAT = 2;

    public byte[] encode() {
        ByteWriter out = new ByteWriter().u8(safePoints.keepsVersions() ? KEPT_FORMAT : FORMAT).u64(version.value())
                .bytes(safePoints.encode()).u64(aheadMillis);
        Codec.BYTES.list().write(out, boundaries);
        return out.toBytes();
    }

    /** Decodes a header without its {@link FormatStamp}. UNSUPPORTED_VERSION if a later release wrote it. */
    public static ExportHeader decode(byte[] bytes) {
        ExportHeader header = read(new ByteReader(bytes));
        return header.with(FormatStamp.remove(header.safePoints));
    }

    private ExportHeader with(SafePoints others) {
        return new ExportHeader(version, others, aheadMillis, boundaries);
    }

    /** Puts the storage format in front of an encoded header. A header without a format or a stamp counts as format 6. */
    public static byte[] withStorageFormat(int format, byte[] encoded) {
        return new ByteWriter().u8(format).raw(encoded).toBytes();
    }

    /** Returns the header for a client, with a last byte that offers {@link SliceTasks}. */
    public byte[] encodeAcceptingTasks() {
        return new ByteWriter().raw(encode()).u8(1).toBytes();
    }

    /** Returns whether the export with this encoded header accepts {@link SliceTasks}. */
    public static boolean acceptsTasks(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        read(in);
        return in.remaining() > 0;
    }

    /**
     * Returns the storage format of the rows of the export with this encoded header. The first byte states it, except
     * that releases 0.8.0 and 0.9.0 send a {@link FormatStamp}.
     */
    public static int storageFormat(byte[] header) {
        int first = new ByteReader(header).u8();
        int stated = first >= OLDEST_STORAGE_FORMAT
                ? first
                : FormatStamp.formatOf(read(new ByteReader(header)).safePoints);
        return stated != 0 ? stated : FormatStamp.LAST_UNSTATED_FORMAT;
    }

    private static ExportHeader read(ByteReader in) {
        int first = in.u8();
        int format = first >= OLDEST_STORAGE_FORMAT ? in.u8() : first;
        if (format != FORMAT && format != KEPT_FORMAT) {
            throw new NokvException(FailureCode.UNSUPPORTED_VERSION,
                    "cannot back up the cluster: it sends data in format " + format
                            + ", which this nokv command does not support; "
                            + "use the nokv command of the cluster's release");
        }
        return new ExportHeader(new Timestamp(in.u64()), SafePoints.decode(in.bytes()), in.u64(),
                Codec.BYTES.list().read(in));
    }
}
