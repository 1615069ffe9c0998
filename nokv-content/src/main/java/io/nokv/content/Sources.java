package io.nokv.content;

import io.nokv.content.MissingBytesException.Kind;
import io.nokv.content.store.DirectoryStore;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import java.io.IOException;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/** The choice of a {@link ByteSource} for each kind of content. Every read of a location passes the check of the mount's prefixes here. */
final class Sources {
    private static final int LOCAL_PIECE_BYTES = 1 << 20;
    private static final int REMOTE_PIECE_BYTES = 16 << 20;

    private Sources() {}

    /**
     * Returns the source of a file's bytes.
     *
     * @param first the content with its extents from {@code from}
     * @param attributes those at the version of {@code first}, or null to read them if they are needed
     */
    static ByteSource of(MountContents contents, long inode, long from, long to, ContentPage first,
            @Nullable Attributes attributes) throws IOException {
        Content content = first.content();
        if (content.size() == 0 || content.kind() == Content.Kind.INLINE) {
            return new PrefixSource(content.data().length, LOCAL_PIECE_BYTES,
                    (offset, into) -> System.arraycopy(content.data(), (int) offset, into, 0, into.length));
        } else if (content.kind() == Content.Kind.EXTENTS) {
            return new ExtentSource(contents, inode, new ExtentPages(contents, inode, from, to, first));
        } else if (content.kind() == Content.Kind.LOCATION) {
            return location(contents, inode, content, first.version(), attributes);
        }
        Namespace namespace = contents.namespace();
        LegacyFiles.Found found = contents.stores().legacy().require(
                namespace.getAttr(contents.mount(), inode, first.version()),
                namespace.listXattrs(contents.mount(), inode, first.version()));
        return new PrefixSource(found.length(), LOCAL_PIECE_BYTES, (offset, into) -> {
            try (FileChannel channel = FileChannel.open(found.path())) {
                DirectoryStore.read(channel, offset, into);
            }
        });
    }

    private static ByteSource location(MountContents contents, long inode, Content content, long version,
            @Nullable Attributes attributes)
            throws IOException {
        String location = content.location();
        MountStorage storage = contents.stores().storage();
        if (storage.prefixOf(location) == null) {
            storage = contents.stores().refresh();
        }
        if (storage.prefixOf(location) == null) {
            throw new MissingBytesException(Kind.FORBIDDEN, inode,
                    "its bytes are stored at " + location + ", outside the location prefixes of mount "
                            + contents.mount() + "; an administrator can add one with nokv mount set-storage");
        }
        Namespace namespace = contents.namespace();
        if (location.startsWith("file:")) {
            return new PrefixSource(content.size(), LOCAL_PIECE_BYTES, new FileLocation(
                    attributes != null ? attributes : namespace.getAttr(contents.mount(), inode, version), content,
                    storage.locationPrefixes()));
        } else if (location.startsWith("s3://") || location.startsWith("s3a://")) {
            return new PrefixSource(content.size(), REMOTE_PIECE_BYTES,
                    new S3Location(contents.stores().client(storage),
                            inode, content, () -> namespace.listXattrs(contents.mount(), inode, version)));
        }
        throw new MissingBytesException(Kind.FORBIDDEN, inode,
                "its bytes are stored at " + location + ", but this client reads only s3: and file: locations");
    }
}
