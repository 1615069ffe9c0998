package io.nokv.fsmeta.api;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/** The files of a whole database at one version. They stay as they are until this is closed. For one thread. */
public interface DatabaseCopy extends AutoCloseable {
    /**
     * A file of the database's store.
     *
     * @param name unique among the files; a table has the same name, size and checksum in all copies that it is in
     * @param checksum CRC32C of the file as it was written
     */
    record File(String name, long bytes, int checksum) {}

    /**
     * The prefix that precedes the storage format in the name of the real file CURRENT, in a copy from a server of 0.8.0 or
     * 0.9.0. The files after that one are a stamp for the backup commands before 0.7.0.
     */
    String REAL_CURRENT = "CURRENT_OF_FORMAT_";

    /** Of the data directory that the files are from. */
    String layout();

    /** Everything committed up to this version is in the files, and nothing of a later one but settings of mounts. */
    long version();

    List<File> files();

    /** Hands over the bytes of a file in order; each buffer is lent until {@code next} returns. */
    void read(File file, Consumer<ByteBuffer> next);

    @Override
    void close();
}
