package io.nokv.server.console;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.server.console.EntryDetails.Preview;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Where the bytes of a file are, as the file browser shows it.
 *
 * @param data null unless the content is inline
 * @param moreExtents whether the file has more extents than are listed
 * @param problem why the content cannot be read, although the attributes can; null if it was read
 * @param unavailable why the console offers no download and no preview; null if it does
 */
record ContentReference(Content.Kind kind, String location, @Nullable Preview data, String checksum,
        List<BlobRange> extents, boolean moreExtents, @Nullable String problem, @Nullable String unavailable) {
    private static final int MAX_EXTENTS = 100;

    record BlobRange(long offset, long length, String blob, long blobOffset) {}

    /** Returns the content of a regular file, or null for other inodes. {@code servesBlobs} reads the latest setting of the mount. */
    static @Nullable ContentReference of(NamespaceView view, String mount, Attributes file,
            BooleanSupplier servesBlobs) {
        if (file.type() != FileType.FILE) {
            return null;
        }
        ContentPage page;
        try {
            page = view.content(mount, file.inode(), 0, 0, MAX_EXTENTS);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.PERMISSION_DENIED && e.reason() != Reason.VERSION_TOO_OLD) {
                throw e;
            }
            return new ContentReference(Content.Kind.NONE, "", null, "", List.of(), false, e.getMessage(),
                    e.getMessage());
        }
        Content content = page.content();
        return new ContentReference(content.kind(), content.location(),
                content.kind() == Content.Kind.INLINE ? Preview.of(content.data()) : null, content.checksum(),
                content.extents().stream().map(extent -> new BlobRange(extent.offset(), extent.length(),
                        extent.blob().toString(), extent.blobOffset())).toList(),
                page.next() != 0, null, whyUnavailable(mount, content, servesBlobs));
    }

    private static @Nullable String whyUnavailable(String mount, Content content, BooleanSupplier servesBlobs) {
        return content.extents().isEmpty() || servesBlobs.getAsBoolean()
                ? FileBytes.whyNotStored(content)
                : "the server does not serve the blobs of this mount; an administrator can run nokv mount set-storage "
                        + mount + " --serve-blobs";
    }
}
