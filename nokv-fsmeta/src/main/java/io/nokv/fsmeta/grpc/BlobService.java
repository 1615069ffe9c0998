package io.nokv.fsmeta.grpc;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobTransfers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** The server's access to blob stores on behalf of one user. It checks that user's rights. Thread-safe. */
public interface BlobService {
    /** The client's side of an upload. */
    interface Sender {
        /** Fills an array with the next blob. */
        void fill(byte[] blob) throws InterruptedException;
    }

    /** The client's side of a probe. */
    interface Prober {
        /** Sends the result, and returns when the client no longer needs the challenge. */
        void report(boolean isAccessible, boolean isSameDirectory, String challenge) throws InterruptedException;
    }

    /** A blob that a client announces. */
    record Upload(BlobId blob, int dataBytes) {}

    /** Passes the bytes of each range to {@code client}. They are valid only during that call. */
    void read(String mount, List<BlobTransfers.Range> ranges, Consumer<ByteBuffer> client) throws InterruptedException;

    /** Implements {@link BlobTransfers#readStored}. It passes the blob's size to {@code size}, and then any bytes to {@code client}. */
    void readStored(String mount, BlobId blob, long offset, int length, LongConsumer size, Consumer<ByteBuffer> client)
            throws InterruptedException;

    /** Receives blobs, and stores them durably. */
    void write(String mount, List<Upload> uploads, Sender client) throws InterruptedException;

    /** Implements {@link BlobTransfers#reachesMoveTarget}. */
    boolean reachesMoveTarget(String mount) throws InterruptedException;

    /** Implements {@link BlobTransfers#space}. */
    BlobTransfers.Space space(String mount) throws InterruptedException;

    /** Implements {@link BlobTransfers#probe}. */
    void probe(String mount, String directoryId, Prober client) throws InterruptedException;
}
