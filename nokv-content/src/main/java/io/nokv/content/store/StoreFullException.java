package io.nokv.content.store;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The failure of a write to a blob store that has no space left, or has reached its quota. */
public final class StoreFullException extends IOException {
    /** The remedy, without the address of the store. */
    public static final String REMEDY = "add space, or run nokv blobs collect, which also shows what keeps the bytes of deleted files";
    private static final long serialVersionUID = 1;

    StoreFullException(BlobStore store, IOException cause) {
        this(store.toString(), cause);
    }

    /** Creates the failure of a store with this address or description. */
    public StoreFullException(String store, @Nullable Exception cause) {
        super("No space left in the blob store " + store + "; " + REMEDY, cause);
    }
}
