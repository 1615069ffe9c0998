package io.nokv.fsmeta.api;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The place of a file's bytes. Bytes below {@code size} that neither an extent nor the inline data covers are zeros.
 *
 * @param extents sorted and disjoint; empty unless the kind is EXTENTS
 * @param location empty unless the kind is LOCATION
 * @param data empty unless the kind is INLINE; not copied
 * @param checksum text that NoKV does not interpret; empty if there is none
 * @param versionId the version of the location's object; empty if its bucket has no versions. For a local file, see {@link #withMtimePin}
 * @param etag the ETag of the location's object, without quotes; empty if it is unknown
 */
@SuppressWarnings("ArrayRecordComponent") // Compared by its elements below.
public record Content(Kind kind, long size, List<Extent> extents, String location, byte[] data, String checksum,
        String versionId, String etag) {
    public static final int MAX_INLINE_BYTES = 4_096;
    public static final int MAX_LOCATION_BYTES = 4_096;
    public static final int MAX_CHECKSUM_BYTES = 256;
    /** The prefix of a checksum that is the SHA-256 of the file's bytes, in lowercase hexadecimal. */
    public static final String SHA256_PREFIX = "sha256:";
    public static final int MAX_VERSION_ID_BYTES = 1_024;
    /** The limit on the extents of one change or one page. A file can have any number. */
    public static final int MAX_EXTENTS = 10_000;

    private static final String MTIME_PREFIX = "mtime:";
    private static final byte[] NO_DATA = {};

    /** The kinds of content. */
    public enum Kind {
        /** NoKV does not know where the bytes are. */
        NONE,
        /** Ranges of blobs, whose references NoKV counts. */
        EXTENTS,
        /** An object that NoKV does not own, such as an S3 URI. */
        LOCATION,
        /** Bytes that are stored with the metadata. */
        INLINE
    }

    public Content {
        extents = List.copyOf(extents);
    }

    /** Creates a content that pins no object. */
    public Content(Kind kind, long size, List<Extent> extents, String location, byte[] data, String checksum) {
        this(kind, size, extents, location, data, checksum, "", "");
    }

    public static Content none(long size) {
        return new Content(Kind.NONE, size, List.of(), "", NO_DATA, "");
    }

    public static Content ofExtents(long size, List<Extent> extents) {
        return new Content(Kind.EXTENTS, size, extents, "", NO_DATA, "");
    }

    public static Content ofLocation(long size, String location) {
        return new Content(Kind.LOCATION, size, List.of(), location, NO_DATA, "");
    }

    public static Content inline(byte[] data) {
        return new Content(Kind.INLINE, data.length, List.of(), "", data, "");
    }

    public Content withChecksum(String newChecksum) {
        return new Content(kind, size, extents, location, data, newChecksum, versionId, etag);
    }

    public Content withExtents(List<Extent> newExtents) {
        return new Content(kind, size, newExtents, location, data, checksum, versionId, etag);
    }

    /** Returns this location, pinned to one state of its object. Either value may be empty. */
    public Content withPin(String newVersionId, String newEtag) {
        return new Content(kind, size, extents, location, data, checksum, newVersionId, newEtag);
    }

    /** Returns this {@code file:} location, pinned to the file's modification time. The version id is then "mtime:" and the nanoseconds since 1970. */
    public Content withMtimePin(long mtimeNs) {
        return withPin(MTIME_PREFIX + mtimeNs, etag);
    }

    /** Returns whether this is a {@code file:} location that is pinned to a modification time. */
    public boolean hasMtimePin() {
        return location.startsWith("file:") && versionId.startsWith(MTIME_PREFIX);
    }

    /** Returns whether this is pinned to another modification time than the given one. */
    public boolean isPinnedToOtherMtime(long mtimeNs) {
        return hasMtimePin() && !versionId.equals(MTIME_PREFIX + mtimeNs);
    }

    public boolean isPinned() {
        return !versionId.isEmpty() || !etag.isEmpty();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Content that && kind == that.kind && size == that.size && extents.equals(that.extents)
                && location.equals(that.location) && Arrays.equals(data, that.data) && checksum.equals(that.checksum)
                && versionId.equals(that.versionId) && etag.equals(that.etag);
    }

    @Override
    public int hashCode() {
        return Objects.hash(kind.name(), size, extents, location, Arrays.hashCode(data), checksum, versionId, etag);
    }

    @Override
    public String toString() {
        return kind + " of " + size + " bytes " + (kind == Kind.EXTENTS ? extents : location)
                + HexFormat.of().formatHex(data) + " " + checksum
                + (isPinned() ? " version " + versionId + " ETag " + etag : "");
    }
}
