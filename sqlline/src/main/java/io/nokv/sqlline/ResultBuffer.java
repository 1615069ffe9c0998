package io.nokv.sqlline;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.function.BooleanSupplier;

/** The output of a script. sqlline flushes each row of a result, which would cost a system call. */
final class ResultBuffer extends BufferedOutputStream {
    private static final int BYTES = 64 << 10;

    private final BooleanSupplier hasMoreRows;

    /** @param hasMoreRows whether a flush may wait for the next one */
    ResultBuffer(OutputStream target, BooleanSupplier hasMoreRows) {
        super(target, BYTES);
        this.hasMoreRows = hasMoreRows;
    }

    @Override
    public synchronized void flush() throws IOException {
        if (!hasMoreRows.getAsBoolean()) {
            super.flush();
        }
        if (out instanceof PrintStream target && target.checkError()) {
            throw new IOException("cannot write the output");
        }
    }
}
