package io.nokv.content;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files in which the examples of release 0.2.0 stored bytes. They are never changed or deleted, because older snapshots and the trash need them.
 *
 * <p>The FUSE example named a file by its inode, in a directory for each mount. The dataset example did so without that directory. The S3 example
 * stored a random name in an extended attribute.
 */
final class LegacyFiles {
    private static final XattrName OBJECT_FILE = XattrName.of("s3.content");
    private static final XattrName OBJECT_ETAG = XattrName.of("s3.etag");
    static final List<XattrName> XATTRS = List.of(OBJECT_FILE, OBJECT_ETAG);

    private static final Pattern NAME = Pattern.compile("\\d{1,19}|[0-9a-f]{12}-[0-9a-f-]{36}");

    /** The first {@code length} bytes of a file; the rest is a hole. The checksum is empty if there is none. */
    record Found(Path path, long length, String checksum) {}

    private final List<Path> mountDirectories;
    private final List<Path> plainDirectories;

    LegacyFiles(List<Path> mountDirectories, List<Path> plainDirectories) {
        this.mountDirectories = mountDirectories;
        this.plainDirectories = plainDirectories;
    }

    boolean exist() throws IOException {
        for (Path directory : Stream.concat(mountDirectories.stream(), plainDirectories.stream()).toList()) {
            if (Files.isDirectory(directory)) {
                try (Stream<Path> files = Files.list(directory)) {
                    if (files.anyMatch(file -> NAME.matcher(String.valueOf(file.getFileName())).matches())) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    Found require(Attributes file, List<Xattr> xattrs) throws IOException {
        Found found = find(file, xattrs);
        if (found == null) {
            throw new MissingBytesException(MissingBytesException.Kind.MISSING, file.inode(),
                    "it has a size but no content references; overwrite it, or import its source with --locations");
        }
        return found;
    }

    /** Returns the bytes of a file that has no content references, or null if they are unknown. */
    @Nullable
    Found find(Attributes file, List<Xattr> xattrs) throws IOException {
        String inode = Long.toString(file.inode());
        Path mounted = first(mountDirectories, inode);
        if (mounted != null && Files.size(mounted) > 0) {
            return prefix(mounted, file);
        }
        String object = text(xattrs, OBJECT_FILE);
        if (object != null) {
            // Any writer can set the attribute, so it must not lead out of the directory.
            Path path = NAME.matcher(object).matches() ? first(plainDirectories, object) : null;
            String etag = text(xattrs, OBJECT_ETAG);
            return path == null || Files.size(path) < file.size()
                    ? null
                    : new Found(path, file.size(), etag == null || !etag.matches("[0-9a-f-]{1,64}")
                            ? ""
                            : MountContents.ETAG_PREFIX + etag);
        }
        Path plain = first(plainDirectories, inode);
        if (plain != null) {
            return prefix(plain, file);
        }
        // Each open created an empty file. It stands for a hole only if the size was set after that, and not, for example, by a clone.
        return mounted != null && (file.size() == 0
                || Files.getLastModifiedTime(mounted).to(TimeUnit.NANOSECONDS) <= file.ctimeNs())
                        ? prefix(mounted, file)
                        : null;
    }

    private static Found prefix(Path path, Attributes file) throws IOException {
        return new Found(path, Math.min(Files.size(path), file.size()), "");
    }

    private static @Nullable Path first(List<Path> directories, String name) {
        return directories.stream().map(directory -> directory.resolve(name)).filter(Files::isRegularFile).findFirst()
                .orElse(null);
    }

    private static @Nullable String text(List<Xattr> xattrs, XattrName name) {
        return xattrs.stream().filter(xattr -> xattr.name().equals(name))
                .map(xattr -> new String(xattr.value(), StandardCharsets.UTF_8)).findFirst().orElse(null);
    }
}
