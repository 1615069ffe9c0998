package io.nokv.content;

import io.nokv.content.MissingBytesException.Kind;
import io.nokv.content.store.DirectoryStore;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The local file of a location. It must have the size of its entry and the pinned mtime, and stay unchanged while it is read. Without a pin, it must be no newer than the entry. Thread-safe. */
final class FileLocation implements PrefixSource.Reader {
    private final Attributes file;
    private final Content content;
    private final String location;
    private final List<String> prefixes;
    /** The state at the first read. */
    private @Nullable BasicFileAttributes first;

    /** @param prefixes the mount's prefixes, one of which matches the text of the location */
    FileLocation(Attributes file, Content content, List<String> prefixes) {
        this.file = file;
        this.content = content;
        this.location = content.location();
        this.prefixes = prefixes;
    }

    /** Returns the path of a valid {@code file:} URL, whose escapes stand for bytes. */
    static Path path(String url) {
        return Path.of(URI.create("file://" + URI.create(URI.create(url).toASCIIString()).getRawPath()));
    }

    @Override
    public void read(long offset, byte[] into) throws IOException {
        try {
            Path real = path(location).toRealPath();
            Path base = allowedBase(real);
            verify(real); // Opening a FIFO would block.
            try (SeekableByteChannel channel = open(base, base.relativize(real))) {
                DirectoryStore.read(channel, offset, into);
                verify(real);
            }
        } catch (NoSuchFileException e) {
            throw new MissingBytesException(Kind.MISSING, file.inode(), location + " does not exist");
        } catch (EOFException e) {
            throw changed("it was truncated");
        }
    }

    /** Returns the real path of a prefix that contains the file. */
    private Path allowedBase(Path real) throws IOException {
        for (String prefix : prefixes) {
            if (prefix.startsWith("file:") && Files.isDirectory(path(prefix))) {
                Path base = path(prefix).toRealPath();
                if (real.startsWith(base)) {
                    return base;
                }
            }
        }
        throw new MissingBytesException(Kind.FORBIDDEN, file.inode(),
                location + " leads through a symbolic link to a file outside the mount's location prefixes");
    }

    /** Opens a file without following symbolic links, so that none can replace a directory after the check. */
    private static SeekableByteChannel open(Path base, Path relative) throws IOException {
        try (DirectoryStream<Path> directory = Files.newDirectoryStream(base)) {
            if (directory instanceof SecureDirectoryStream<Path> secure) {
                return open(secure, relative);
            }
            return Files.newByteChannel(base.resolve(relative), StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
        }
    }

    private static SeekableByteChannel open(SecureDirectoryStream<Path> directory, Path relative) throws IOException {
        if (relative.getNameCount() == 1) {
            return directory.newByteChannel(relative, Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS));
        }
        try (SecureDirectoryStream<Path> child = directory.newDirectoryStream(relative.getName(0),
                LinkOption.NOFOLLOW_LINKS)) {
            return open(child, relative.subpath(1, relative.getNameCount()));
        }
    }

    private synchronized void verify(Path real) throws IOException {
        BasicFileAttributes now = Files.readAttributes(real, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        long mtimeNs = now.lastModifiedTime().to(TimeUnit.NANOSECONDS);
        if (!now.isRegularFile()) {
            throw changed("it is not a regular file");
        } else if (now.size() != file.size()) {
            throw changed("it has " + now.size() + " bytes instead of " + file.size());
        } else if (content.isPinnedToOtherMtime(mtimeNs)) {
            throw changed("its mtime is not the one at which it was imported");
        } else if (!content.hasMtimePin() && mtimeNs > Math.max(file.mtimeNs(), file.ctimeNs())) {
            throw changed("it was modified after its entry");
        } else if (first == null) {
            first = now;
        } else if (!first.lastModifiedTime().equals(now.lastModifiedTime())
                || !Objects.equals(first.fileKey(), now.fileKey())) {
            throw changed("it was overwritten while it was being read");
        }
    }

    private MissingBytesException changed(String difference) {
        return new MissingBytesException(Kind.CHANGED, file.inode(),
                location + " has changed: " + difference + "; restore the file, or import it again");
    }
}
