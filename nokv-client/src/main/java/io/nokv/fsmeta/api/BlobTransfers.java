package io.nokv.fsmeta.api;

import java.util.List;
import java.util.function.Predicate;

/** The calls that carry the bytes of blobs through a server. Reads and writes need {@link MountOption#SERVE_BLOBS}. Thread-safe. */
public interface BlobTransfers {
    /** The limit on the ranges or blobs of one call. */
    int MAX_ITEMS = 256;
    /** The limit on the data of one call, and so of one blob. */
    int MAX_BYTES = 16 << 20;
    /** The limit on the bytes of one message of a call. */
    int MAX_MESSAGE_BYTES = 256 << 10;

    /** An extent of a file, or a part of one, and the version at which it was read. */
    record Range(long inode, long version, Extent extent) {}

    /** A range and the place in an array that receives its bytes. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Read(Range range, byte[] into, int offset) {}

    /** A new blob. The first {@code length} bytes of the array are its data and its checksums. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Write(BlobId blob, int dataBytes, byte[] bytes, int length) {}

    /** The size of a blob store's disk, and the bytes that new blobs can still use. */
    record Space(long totalBytes, long freeBytes) {
        /** The space of a bucket, or of a store whose server cannot measure it. */
        public static final Space UNKNOWN = new Space(0, 0);
    }

    /** The relation of a client's blob store to that of the server. */
    enum Match {
        /** Both use the same directory. */
        SAME,
        /** The server can access the store, which is a bucket or a directory that the client does not see. */
        ONLY_SERVER,
        /** None of the client's servers can access the store. */
        NOT_AT_SERVER
    }

    /**
     * Reads ranges, which the server verifies against the checksums of their blobs.
     *
     * @throws NamespaceException NOT_PERMITTED; BLOB_NOT_FOUND or CORRUPTION if the store lacks the bytes
     */
    void read(String mount, List<Read> reads);

    /**
     * Fills an array with the unverified bytes of a stored blob, if it has all of them. Only for administrators, who need no {@link
     * MountOption#SERVE_BLOBS}.
     *
     * @return the size of the blob with its checksums, or -1 if the store lacks it
     * @throws NamespaceException UNSUPPORTED if no server can access the store, or if the servers are older than 0.10.0
     */
    long readStored(String mount, BlobId blob, long offset, byte[] into);

    /**
     * Stores uploads that the caller has begun, durably.
     *
     * @throws NamespaceException NOT_PERMITTED, BLOB_NOT_FOUND, NO_SPACE; ALREADY_EXISTS if a blob has other bytes
     */
    void write(String mount, List<Write> writes);

    /**
     * Compares the client's blob store with the server's.
     *
     * @param directoryId identifies the client's directory on its machine; may be empty
     * @param hasFile tests whether the client's directory has a file that the server has just created
     */
    Match probe(String mount, String directoryId, Predicate<String> hasFile);

    /** Returns the space of a blob store that the mount serves. */
    default Space space(String mount) {
        return Space.UNKNOWN;
    }

    /** Returns whether the server can access the target of the mount's {@link BlobMove}. Only for administrators. */
    boolean reachesMoveTarget(String mount);
}
