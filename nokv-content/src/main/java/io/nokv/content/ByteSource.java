package io.nokv.content;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** The bytes of one version of a file. Thread-safe. */
interface ByteSource {
    /**
     * A range of the file that is read at once.
     *
     * @param bytes returns a buffer whose remaining bytes are the range; null for a hole
     * @param memoryBytes the memory that reading it takes
     */
    record Piece(long from, long to, @Nullable Callable<ByteBuffer> bytes, long memoryBytes) {
        Piece(long from, long to, @Nullable Callable<ByteBuffer> bytes) {
            this(from, to, bytes, bytes == null ? 0 : to - from);
        }
    }

    /** Returns the source for a second stream, which reads at other offsets. */
    default ByteSource duplicate() {
        return this;
    }

    /** Returns the first piece of a range, without reading it. It starts at {@code from}. It may end before {@code to}, or up to a block after it. */
    Piece plan(long from, long to) throws IOException;

    /** Returns the size of the largest piece that is worth its memory. */
    int maxPieceBytes();

    /** Returns the source of the arrays behind the pieces. */
    PieceArrays arrays();
}
