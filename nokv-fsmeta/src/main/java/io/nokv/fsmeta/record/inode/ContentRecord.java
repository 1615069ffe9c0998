package io.nokv.fsmeta.record.inode;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.record.ExtentRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The content of a file. Its size is in the inode. A few extents are stored here. A file with more has segments instead, and its extents are rows of
 * their lists.
 *
 * <pre>body = kind | bytes checksum | bytes location | bytes data | varint count | extent* | varint count | (varint from | u64 list)*
 * from version 2: | bytes versionId | bytes etag | (varint checksumOffset of each extent)*</pre>
 *
 * @param segments ascending, the first from 0; empty if the extents are stored here
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record ContentRecord(Content.Kind kind, String checksum, String location, byte[] data, List<Extent> extents,
        List<Segment> segments, String versionId, String etag) {
    /** The version with a pin and checksum offsets. Release 0.3.0 reads it, and ignores the further fields. */
    private static final int WITH_PIN = 2;

    /** The content of a file without a row. */
    public static final ContentRecord NONE = of(Content.none(0));

    /**
     * A range of the file, up to the next segment, whose extents are the rows of one list. No extent crosses a segment's bounds. Rows of the list outside
     * the file's segments belong to a {@link io.nokv.fsmeta.record.blob.DropRecord}.
     */
    public record Segment(long from, long list) {}

    /** Returns a record of everything but the extents. */
    public static ContentRecord of(Content content) {
        return new ContentRecord(content.kind(), content.checksum(), content.location(), content.data(), List.of(),
                List.of(), content.versionId(), content.etag());
    }

    /** Returns a record that embeds all extents of a content. */
    public static ContentRecord withExtentsOf(Content content) {
        return new ContentRecord(content.kind(), content.checksum(), content.location(), content.data(),
                content.extents(), List.of(), content.versionId(), content.etag());
    }

    public Content toContent(long size, List<Extent> page) {
        return new Content(kind, size, page, location, data, checksum, versionId, etag);
    }

    public ContentRecord withChecksum(String newChecksum) {
        return new ContentRecord(kind, newChecksum, location, data, extents, segments, versionId, etag);
    }

    public boolean isPinned() {
        return !versionId.isEmpty() || !etag.isEmpty();
    }

    /** Returns whether this needs no row. */
    public boolean isEmpty() {
        return kind == Content.Kind.NONE && checksum.isEmpty();
    }

    public boolean isPaged() {
        return !segments.isEmpty();
    }

    /** Returns the offset at which the segment of this index ends. */
    public long segmentEnd(int index) {
        return index + 1 < segments.size() ? segments.get(index + 1).from : Long.MAX_VALUE;
    }

    public byte[] encode() {
        boolean isExtended = isPinned() || extents.stream().anyMatch(extent -> extent.checksumOffset() != 0);
        ByteWriter out = ValueHeader.write(RowKind.CONTENT, isExtended ? WITH_PIN : ValueHeader.VERSION).u8(code(kind))
                .bytes(checksum.getBytes(StandardCharsets.UTF_8))
                .bytes(location.getBytes(StandardCharsets.UTF_8)).bytes(data).varint(extents.size());
        extents.forEach(extent -> ExtentRecord.write(out, extent));
        out.varint(segments.size());
        segments.forEach(segment -> out.varint(segment.from).u64(segment.list));
        if (isExtended) {
            out.bytes(versionId.getBytes(StandardCharsets.UTF_8)).bytes(etag.getBytes(StandardCharsets.UTF_8));
            extents.forEach(extent -> out.varint(extent.checksumOffset()));
        }
        return out.toBytes();
    }

    private static int code(Content.Kind kind) {
        return switch (kind) {
            case NONE -> 0;
            case EXTENTS -> 1;
            case LOCATION -> 2;
            case INLINE -> 3;
        };
    }

    public static ContentRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.CONTENT);
        int code = in.u8();
        Content.Kind kind = switch (code) {
            case 0 -> Content.Kind.NONE;
            case 1 -> Content.Kind.EXTENTS;
            case 2 -> Content.Kind.LOCATION;
            case 3 -> Content.Kind.INLINE;
            default -> throw new NokvException(FailureCode.CORRUPTION,
                    "stored metadata is damaged or from a newer release: the content record of a file has "
                            + "the unknown kind " + code);
        };
        String checksum = new String(in.bytes(), StandardCharsets.UTF_8);
        String location = new String(in.bytes(), StandardCharsets.UTF_8);
        byte[] data = in.bytes();
        List<Extent> extents = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            extents.add(ExtentRecord.read(in));
        }
        List<Segment> segments = new ArrayList<>();
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            segments.add(new Segment(in.varint(), in.u64()));
        }
        String versionId = "";
        String etag = "";
        if (version >= WITH_PIN) {
            versionId = new String(in.bytes(), StandardCharsets.UTF_8);
            etag = new String(in.bytes(), StandardCharsets.UTF_8);
            extents.replaceAll(extent -> ExtentRecord.readChecksumOffset(in, extent));
        }
        ValueHeader.end(in, version, WITH_PIN);
        return new ContentRecord(kind, checksum, location, data, extents, segments, versionId, etag);
    }
}
