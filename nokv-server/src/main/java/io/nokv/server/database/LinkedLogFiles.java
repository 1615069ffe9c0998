package io.nokv.server.database;

import io.nokv.base.error.Closer;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.lsm.vfs.RealVfs;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * The log segments that a data directory shares with a copy, as after {@code cp -al}. The engine recycles segments and writes them in place, so each
 * database would overwrite the other's commits. The engine's other data files never change after the process that wrote them has ended.
 */
public final class LinkedLogFiles {
    private LinkedLogFiles() {}

    /**
     * Replaces each segment that has other hard links with a private copy. Call this before opening the engine.
     *
     * @throws NokvException LOCKED if there are such segments and the database is open
     */
    public static void separate(Path directory) {
        if (!DataDirectory.holdsDatabase(directory) || !Files.isDirectory(directory.resolve(DataDirectory.ENGINE))) {
            return;
        }
        RealVfs engine = new RealVfs(directory.resolve(DataDirectory.ENGINE));
        if (linkedSegments(engine).isEmpty()) {
            return;
        }
        try (Closer locked = new Closer()) {
            locked.register(engine.lock("LOCK"));
            for (Path segment : linkedSegments(engine)) {
                Path copy = segment.resolveSibling("segment.tmp");
                Files.copy(segment, copy, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
                try (FileChannel written = FileChannel.open(copy, StandardOpenOption.WRITE)) {
                    written.force(true);
                }
                Files.move(copy, segment, StandardCopyOption.ATOMIC_MOVE);
            }
            engine.syncDir("");
        } catch (IOException e) {
            throw new NokvException(FailureCode.IO_ERROR,
                    "cannot separate the log in " + engine.root() + " from its hard-linked copy: " + e, e);
        }
    }

    private static List<Path> linkedSegments(RealVfs engine) {
        return engine.list("").stream().filter(name -> name.endsWith(".wal") || name.endsWith(".spare"))
                .map(engine.root()::resolve).filter(LinkedLogFiles::mayBeLinked).toList();
    }

    private static boolean mayBeLinked(Path file) {
        try {
            return (Integer) Files.getAttribute(file, "unix:nlink") > 1;
        } catch (IOException _) {
            // A running server may have recycled it. Taking the lock or copying the file reports the cause.
            return true;
        }
    }
}
