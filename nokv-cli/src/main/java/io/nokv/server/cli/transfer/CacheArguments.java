package io.nokv.server.cli.transfer;

import io.nokv.server.cli.support.ByteSize;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.project.Environment;
import io.nokv.server.versioning.FileCache;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of the local cache, for the commands that write tracked files. */
final class CacheArguments {
    private static final long DEFAULT_BYTES = 10L << 30;

    @Option(names = "--cache", paramLabel = "DIR", description = "Keeps the cache below this directory, and also adds every download to it. Default: the variable NOKV_CACHE_DIR, or "
            + "a cache of replaced files in .nokv-local.")
    private @Nullable String directory;

    @Option(names = "--cache-size", paramLabel = "SIZE", converter = ByteSize.class, description = "The limit of the cache; 0 disables it. Default: the variable NOKV_CACHE_SIZE, or 10G.")
    private @Nullable Long size;

    /** @param own the directory for the cache unless the user names one; null for none */
    FileCache open(@Nullable Path own, Environment environment) {
        String named = directory == null ? environment.get("NOKV_CACHE_DIR") : directory;
        String variable = environment.get("NOKV_CACHE_SIZE");
        long bytes;
        try {
            bytes = size != null ? size : variable == null ? DEFAULT_BYTES : new ByteSize().convert(variable);
        } catch (TypeConversionException e) {
            throw new CommandFailure(ExitCode.USAGE, "NOKV_CACHE_SIZE is invalid: " + e.getMessage());
        }
        if (bytes < 0) {
            throw new CommandFailure(ExitCode.USAGE, "the size of the cache cannot be negative: " + bytes);
        }
        return new FileCache(named == null ? own : environment.directory().resolve(named), bytes, named != null);
    }
}
