package io.nokv.load.posix;

import java.io.IOException;
import java.nio.file.Path;

/** The syncs of whole file systems, each of which replaces those of many files. Thread-safe. */
public interface SharedSyncs extends AutoCloseable {
    /** Below this number of files, a sync of their file system could wait longer for the writes of other programs than it saves. */
    int MIN_FILES = 256;

    /** Returns syncs for writing so many files. They cover no directory if the files are few, or if the system is not suitable. */
    static SharedSyncs forFiles(long count) {
        return new LinuxSyncs(count >= MIN_FILES && LinuxSyncs.areSupported());
    }

    /** Returns whether {@link #sync} makes a directory and its files durable. Call it before writing them, and sync them yourself if it is false. */
    boolean covers(Path directory);

    /** Makes all earlier writes into the covered directories durable. After one failure, every call fails. */
    void sync() throws IOException;

    @Override
    void close();
}
