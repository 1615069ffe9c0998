package io.nokv.server.cli.gateway;

import io.nokv.content.DiskCache;
import io.nokv.server.cli.support.ByteSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a mount's disk cache. */
final class CacheOptions {
    private static final long DEFAULT_BYTES = 10L << 30;

    @Option(names = "--cache-dir", paramLabel = "DIR", description = "A private local directory in which blobs are cached when they are read, also across restarts. Default: no cache.")
    private @Nullable Path directory;

    @Option(names = "--cache-size", paramLabel = "SIZE", converter = ByteSize.class, description = "The limit on the size of --cache-dir. Default: 10G.")
    private @Nullable Long bytes;

    void validate(Path mountPoint) throws IOException {
        if (directory == null) {
            if (bytes != null) {
                throw new IOException("--cache-size needs --cache-dir");
            }
            return;
        }
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing)) {
            existing = Objects.requireNonNull(existing.getParent());
        }
        if (existing.toRealPath().startsWith(mountPoint.toRealPath())) {
            throw new IOException(
                    "--cache-dir " + directory + " is inside the mount point; choose a directory on a local disk");
        }
    }

    /** Opens the cache, or returns null if none was requested. */
    @Nullable
    DiskCache open() throws IOException {
        return directory == null ? null : DiskCache.open(directory, Objects.requireNonNullElse(bytes, DEFAULT_BYTES));
    }
}
