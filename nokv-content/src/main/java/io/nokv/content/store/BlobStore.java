package io.nokv.content.store;

import io.nokv.fsmeta.api.BlobId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The blobs of one mount, each named {@code XX/ID} by its id and the id's first two digits. {@code toString} returns the address. Thread-safe. */
public interface BlobStore {
    /** The name of the object that says which mount the store belongs to. */
    String OWNER = "owner";
    /** The limit on the bytes that are read from {@link #OWNER}. */
    int MAX_OWNER_BYTES = 1_024;

    /** A receiver of the blobs of a store. */
    interface Visitor {
        void visit(BlobId blob, long bytes) throws IOException;
    }

    /**
     * Fills an array with the bytes of a blob from {@code offset}.
     *
     * @throws java.nio.file.NoSuchFileException if the blob does not exist
     * @throws java.io.EOFException if it ends before the range
     */
    void read(BlobId blob, long offset, byte[] into) throws IOException;

    /** Returns the size of the largest read that is worth its memory. */
    int maxReadBytes();

    /** Stores a new blob durably. */
    void write(BlobId blob, byte[] bytes, int length) throws IOException;

    /**
     * Stores a new blob, and may leave its sync to the caller.
     *
     * @param isSyncedLater receives the blob's local directory, and returns whether the caller will sync that whole file system
     */
    default void write(BlobId blob, byte[] bytes, int length, Predicate<Path> isSyncedLater) throws IOException {
        write(blob, bytes, length);
    }

    /** Returns the size of a blob, or -1 if it does not exist. */
    long size(BlobId blob) throws IOException;

    /** Deletes up to 1,000 blobs durably, and ignores those that do not exist. */
    void delete(List<BlobId> blobs) throws IOException;

    /** Visits every blob, and ignores other files. */
    void list(Visitor visitor) throws IOException;

    /** Returns the recorded owner, or null if there is none. */
    @Nullable
    String owner() throws IOException;

    /** Records the owner. Unless {@code replace} is set, an existing owner stays. */
    void claim(String owner, boolean replace) throws IOException;

    /** Returns the name of a blob within its store. */
    static String name(BlobId blob) {
        String id = blob.toString();
        return id.substring(0, 2) + "/" + id;
    }

    /** Returns the blob of a name, or null if no blob has that name. */
    static @Nullable BlobId parse(String name) {
        return name.matches("([0-9a-f]{2})/\\1[0-9a-f]{30}") ? BlobId.parse(name.substring("XX/".length())) : null;
    }
}
