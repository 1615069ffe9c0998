package io.nokv.sql.exec.window;

/** The rows of one window partition, in the window's order. */
public interface PartitionRows {
    int size();

    /**
     * Returns a row.
     *
     * @param pointer a small number that identifies the reader. Each reader mostly moves forward, so a file can buffer a block for it
     */
    Object[] get(int pointer, int row);
}
