package io.nokv.sql.session;

/** The consumer of the data of one COPY FROM STDIN. */
public interface CopyReceiver extends AutoCloseable {
    /** Returns the number of columns that the client is told. */
    int columns();

    /** Returns whether the client must send the data without interpreting it as lines. */
    boolean isBinary();

    void add(byte[] data);

    /** Returns the size of the data that waits in memory for more. */
    default long bufferedBytes() {
        return 0;
    }

    /** Returns the memory that {@link #end} needs to read and sort spooled data. */
    default long workBytes() {
        return 0;
    }

    /** Processes the rest of the data, and returns the number of rows. */
    long end();

    @Override
    default void close() {}
}
