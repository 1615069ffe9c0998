package io.nokv.gateway.s3;

import io.nokv.content.MountContents;
import io.nokv.content.StagedContent;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentPage;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The durable bytes of an object or a part that is not published yet. Closing it before {@link #published} aborts its upload. Not thread-safe. */
final class ObjectData implements AutoCloseable {
    static final int BUFFER_BYTES = 1 << 16;

    private final Content content;
    private final String etag;
    private final @Nullable ObjectChecksum checksum;
    private final @Nullable String partSizes;
    private final @Nullable StagedContent upload;

    private ObjectData(Content content, String etag, @Nullable ObjectChecksum checksum, @Nullable String partSizes,
            @Nullable StagedContent upload) {
        this.content = content.withChecksum(MountContents.ETAG_PREFIX + etag);
        this.etag = etag;
        this.checksum = checksum;
        this.partSizes = partSizes;
        this.upload = upload;
    }

    private ObjectData(Content content, PayloadBody ended, @Nullable StagedContent upload) {
        this(content, SignatureV4.hex(ended.digest(ChecksumAlgorithm.MD5)), ended.checksum(), null, upload);
    }

    /** Returns data that refers to existing blobs. */
    static ObjectData of(Content content, String etag, @Nullable ObjectChecksum checksum, @Nullable String partSizes) {
        return new ObjectData(content, etag, checksum, partSizes, null);
    }

    /**
     * Stores a body inline if it has at most {@code inlineBytes}, and otherwise in new blobs.
     *
     * @param beforeUpload runs before anything is written to the blob store
     */
    static ObjectData receive(Objects objects, PayloadBody in, int inlineBytes, Runnable beforeUpload)
            throws IOException {
        in.compute(ChecksumAlgorithm.MD5);
        // The first read requests the body, so a large one is admitted before it.
        boolean isLarge = in.expectedLength() > Content.MAX_INLINE_BYTES;
        byte[] start = isLarge ? new byte[0] : in.readNBytes(Content.MAX_INLINE_BYTES + 1);
        boolean hasMore = isLarge || start.length > Content.MAX_INLINE_BYTES;
        if (!hasMore && start.length <= inlineBytes) {
            return new ObjectData(start.length == 0 ? MountContents.EMPTY : Content.inline(start), in, null);
        }
        beforeUpload.run();
        StagedContent upload = objects.contents.stage(0);
        try {
            upload.admit(isLarge ? in.expectedLength() : hasMore ? Long.MAX_VALUE : start.length);
            upload.write(start);
            if (hasMore) {
                byte[] buffer = new byte[BUFFER_BYTES];
                for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                    upload.write(buffer, 0, count);
                }
            }
            return new ObjectData(upload.finish(), in, upload);
        } catch (IOException | RuntimeException e) {
            upload.close();
            throw e;
        }
    }

    /**
     * Copies an object.
     *
     * @param algorithm null to keep that of the source
     * @param beforeUpload receives the bytes before they are written to new blobs, if they cannot be shared
     */
    static ObjectData copy(Objects objects, StoredObject source, @Nullable ChecksumAlgorithm algorithm,
            Consumer<PayloadBody> beforeUpload)
            throws IOException {
        ObjectChecksum old = source.checksum();
        ChecksumAlgorithm before = old == null ? null : old.algorithm();
        ChecksumAlgorithm after = algorithm == null ? before : algorithm;
        Content shared = shared(objects, source, 0, source.size(), Content.MAX_EXTENTS);
        // Opening the source fails if its first bytes are missing.
        try (PayloadBody bytes = PayloadBody.of(objects.read(source, 0, source.size())).storing(after)) {
            return shared != null && source.storedEtag() != null && after == before
                    ? of(shared, source.storedEtag(), old, source.ofBytes(StoredObject.PARTS))
                    : copy(objects, shared, bytes, objects.contents.inlineBytes(), beforeUpload);
        }
    }

    /** Copies a range of an object into a part, which is never inline. It streams even shared bytes, because clients verify objects by their parts' MD5. */
    static ObjectData copyPart(Objects objects, StoredObject source, long from, long to,
            @Nullable ChecksumAlgorithm algorithm, Consumer<PayloadBody> beforeUpload) throws IOException {
        Content shared = shared(objects, source, from, to, Uploads.maxExtents(to - from));
        try (PayloadBody bytes = PayloadBody.of(objects.read(source, from, to)).storing(algorithm)) {
            return copy(objects, shared, bytes, 0, beforeUpload);
        }
    }

    private static ObjectData copy(Objects objects, @Nullable Content shared, PayloadBody bytes, int inlineBytes,
            Consumer<PayloadBody> beforeUpload)
            throws IOException {
        if (shared == null) {
            return receive(objects, bytes, inlineBytes, () -> beforeUpload.accept(bytes));
        }
        bytes.compute(ChecksumAlgorithm.MD5);
        bytes.transferTo(OutputStream.nullOutputStream());
        return new ObjectData(shared, bytes, null);
    }

    /** Returns a content that shares the blobs of a range, or null if the range is not in blobs or has more than {@code maxExtents}. */
    private static @Nullable Content shared(Objects objects, StoredObject source, long from, long to, int maxExtents) {
        if (from == to) {
            return null;
        }
        ContentPage page = objects.namespace.contents().read(objects.mount, source.attributes().inode(), from,
                to - from, maxExtents, source.version());
        return page.content().kind() != Content.Kind.EXTENTS || page.next() != 0
                ? null
                : Content.ofExtents(to - from,
                        page.content().extents().stream().map(extent -> extent.at(extent.offset() - from)).toList());
    }

    Content content() {
        return content;
    }

    /** Returns the ETag with quotes. */
    String etag() {
        return '"' + etag + '"';
    }

    @Nullable
    ObjectChecksum checksum() {
        return checksum;
    }

    /** Returns the extended attributes that describe these bytes. See {@link StoredObject#ofBytes}. */
    Map<String, String> xattrs() {
        Map<String, String> xattrs = new TreeMap<>();
        if (checksum != null) {
            xattrs.put(StoredObject.CHECKSUM, etag + " " + checksum.stored());
        }
        if (partSizes != null) {
            xattrs.put(StoredObject.PARTS, etag + " " + partSizes);
        }
        return xattrs;
    }

    void published() {
        if (upload != null) {
            upload.committed();
        }
    }

    @Override
    public void close() {
        if (upload != null) {
            upload.close();
        }
    }
}
