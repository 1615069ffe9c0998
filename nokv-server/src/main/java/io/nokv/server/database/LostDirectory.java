package io.nokv.server.database;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.content.store.BlobStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The detection of a data directory that has been deleted or emptied, while its server runs or before it starts. */
public final class LostDirectory {
    private final Path directory;
    /** The identity of the engine's lock file, or null if it has none. No other file can get it while the engine has that file open. */
    private final @Nullable Object lock;

    private LostDirectory(Path directory, @Nullable Object lock) {
        this.directory = directory;
        this.lock = lock;
    }

    /** Starts to watch a directory whose database this process has just opened. */
    public static LostDirectory watch(Path directory) {
        try {
            return new LostDirectory(directory, lockOf(directory));
        } catch (IOException _) {
            return new LostDirectory(directory, null);
        }
    }

    private static Object lockOf(Path directory) throws IOException {
        return Files.readAttributes(directory.resolve(DataDirectory.ENGINE).resolve("LOCK"), BasicFileAttributes.class)
                .fileKey();
    }

    /** Returns whether the next start would not find the files to which the engine writes. */
    public boolean isLost() {
        try {
            return lock != null && !lock.equals(lockOf(directory));
        } catch (IOException e) {
            return e instanceof NoSuchFileException;
        }
    }

    /** Returns the error with which the server ends. */
    public NokvException failure() {
        return new NokvException(FailureCode.IO_ERROR, "the data directory " + directory
                + " has been deleted, moved or replaced; put it back, or restore a backup with nokv restore");
    }

    /** Throws INVALID_ARGUMENT if a directory has no database, although the blob store of one is beside it. */
    public static void requireNotEmptied(Path directory) {
        Path stores = BlobDirectories.beside(directory.toAbsolutePath().normalize());
        if (!DataDirectory.isVacant(directory) || !Files.isDirectory(stores)) {
            return;
        }
        try (Stream<Path> all = Files.list(stores)) {
            if (all.anyMatch(store -> Files.exists(store.resolve(BlobStore.OWNER)))) {
                throw NokvException.invalid("the database in " + directory + " is gone, but its blobs are still in "
                        + stores
                        + "; mount its volume, restore a backup with nokv restore, or delete the blobs to start anew");
            }
        } catch (IOException e) {
            throw new NokvException(FailureCode.IO_ERROR, "cannot read " + stores + ": " + e, e);
        }
    }
}
