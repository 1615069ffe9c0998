package io.nokv.fsmeta.runtime;

import io.nokv.fsmeta.runtime.WriteBuffer.Change;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The uncommitted writes that a reader sees over the stored rows, ordered by key. */
interface BufferedWrites {
    /** Returns the change of a key. */
    @Nullable
    Change get(byte[] key);

    /** Returns the nearest change above {@code key}, or at it if {@code inclusive}. */
    Map.@Nullable Entry<byte[], Change> up(byte[] key, boolean inclusive);

    /** Returns the nearest change below {@code key}; a null key stands for the end. */
    Map.@Nullable Entry<byte[], Change> down(byte @Nullable [] key);

    /** Returns the number of changed keys. */
    int size();

    /** Returns a number that grows whenever a change is added or undone. */
    long changeCount();
}
