package io.nokv.content;

import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * A pool of large arrays, because a new one costs about as much as the transfer that fills it. Spare arrays are softly referenced, so they are outside
 * the {@link MemoryBudget}. Readers of different files never share a pool, so none can expose another file's bytes. Thread-safe.
 */
final class PieceArrays {
    /** A smaller array is cheap, and {@link BlobReads} may have cached it. */
    private static final int MIN_REUSED_BYTES = 1 << 20;

    private final int maxSpares;
    private final Deque<SoftReference<byte[]>> spares = new ArrayDeque<>();

    /** Creates the pool of a reader. */
    PieceArrays() {
        this(2);
    }

    PieceArrays(int maxSpares) {
        this.maxSpares = maxSpares;
    }

    /** Returns an array of this length with arbitrary contents. */
    byte[] take(int length) {
        byte[] reused = length < MIN_REUSED_BYTES ? null : removeSpare(length);
        return reused != null ? reused : new byte[length];
    }

    private synchronized byte @Nullable [] removeSpare(int length) {
        for (Iterator<SoftReference<byte[]>> all = spares.iterator(); all.hasNext();) {
            byte[] spare = all.next().get();
            if (spare != null && spare.length == length) {
                all.remove();
                return spare;
            }
        }
        return null;
    }

    /** Offers the array behind a piece that nothing reads or writes any longer. */
    @SuppressWarnings("ByteBufferBackingArray") // The whole array is reused, wherever the piece lies in it.
    synchronized void offer(ByteBuffer piece) {
        byte[] array = piece.array();
        if (array.length >= MIN_REUSED_BYTES) {
            spares.addFirst(new SoftReference<>(array));
            if (spares.size() > maxSpares) {
                spares.removeLast();
            }
        }
    }

    synchronized void clear() {
        spares.clear();
    }
}
