package io.nokv.sql.exec;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.sql.catalog.ContentColumn;
import io.nokv.sql.json.ContentJson;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The values of the {@linkplain ContentColumn content columns}, read with the rights of the view's user. */
public final class ContentColumnReader {
    private ContentColumnReader() {}

    /**
     * Returns the text of a column, or null if the inode is no regular file or has no such value.
     *
     * @param hasPrivateFiles tests whether a mount has that option now, because it also protects earlier versions
     */
    static @Nullable String read(NamespaceView view, String mount, long inode, ContentColumn column,
            Predicate<String> hasPrivateFiles) {
        try {
            String text = switch (column) {
                case CONTENT -> ContentJson.format(offset -> view.content(mount, inode, offset, 0, Content.MAX_EXTENTS),
                        () -> hasPrivateFiles.test(mount) && Creator.isPrivateMode(view.getAttr(mount, inode).mode()));
                case LOCATION -> withoutExtents(view, mount, inode).location();
                case VERSION_ID -> withoutExtents(view, mount, inode).versionId();
                case ETAG -> withoutExtents(view, mount, inode).etag();
                case CHECKSUM -> withoutExtents(view, mount, inode).checksum();
            };
            return text.isEmpty() ? null : text;
        } catch (NamespaceException e) {
            return switch (e.reason()) {
                case PERMISSION_DENIED -> column == ContentColumn.CONTENT ? ContentJson.HIDDEN : null;
                case NOT_FOUND, MOUNT_NOT_FOUND, IS_A_DIRECTORY, INVALID_ARGUMENT -> null;
                default -> throw e;
            };
        }
    }

    /** Reads a range beyond the end of every file, which needs no blobs. */
    public static Content withoutExtents(NamespaceView view, String mount, long inode) {
        return view.content(mount, inode, Long.MAX_VALUE, 0, 1).content();
    }
}
