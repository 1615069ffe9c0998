package io.nokv.content;

import io.nokv.fsmeta.api.Namespace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The directory in which the examples of releases 0.2.0 and 0.3.0 stored bytes. It has the blobs of a mount in
 * {@code contents/MOUNT-TIME/blobs}, and can have the plain files of 0.2.0 around them.
 */
public final class BlobDirectory {
    private static final String CONTENTS = "contents";
    private static final String BLOBS = "blobs";

    /** The blob store of a mount within a blob directory, and the number of plain files that have become blobs. */
    public record Converted(Path blobStore, int files) {}

    private BlobDirectory() {}

    /**
     * Converts a mount's plain files in a blob directory to blobs. It can be repeated.
     *
     * @throws IOException if the mount has another blob store
     */
    public static Converted convert(Namespace namespace, String mount, Path directory) throws IOException {
        try (MountContents contents = MountContents.open(namespace, mount,
                ContentOptions.DEFAULT.withBlobDirectory(directory))) {
            contents.stores().claim(false);
            return new Converted(Objects.requireNonNull(contents.stores().given()).root(),
                    new Conversion(contents).convertLegacyFiles());
        }
    }

    /** Returns the blob directory around a mount's blob store if it has plain files, and otherwise null. */
    public static @Nullable Path withPlainFiles(Namespace namespace, String mount) throws IOException {
        String url = namespace.mount(mount).storage().blobStore();
        if (!url.startsWith("/") || !url.contains("/" + CONTENTS + "/")) {
            return null;
        }
        String owner = namespace.contents().ownership(mount).owner();
        Path store = Path.of(url);
        Path directory = base(withoutLast(store, BLOBS), owner);
        return storeIn(directory, owner).equals(store) && filesIn(directory, owner).exist() ? directory : null;
    }

    static Path storeIn(Path directory, String owner) {
        return base(directory, owner).resolve(CONTENTS).resolve(owner).resolve(BLOBS);
    }

    static LegacyFiles filesIn(Path directory, String owner) {
        Path base = base(directory, owner);
        return new LegacyFiles(List.of(base.resolve(CONTENTS).resolve(owner), base.resolve(owner)),
                List.of(directory.resolve(CONTENTS), directory));
    }

    /** Returns the blob directory for a path that may also name its part for blobs, or for one mount. */
    private static Path base(Path directory, String owner) {
        return withoutLast(withoutLast(directory, owner), CONTENTS);
    }

    private static Path withoutLast(Path path, String name) {
        Path parent = path.getParent();
        return parent != null && path.endsWith(name) ? parent : path;
    }
}
