package io.nokv.content;

import io.nokv.content.store.StoreFullException;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** A client's access to the blobs of a mount through the server. Small transfers are batched, and do not wait for large ones. Thread-safe. */
final class ServedBlobs {
    /** The usual size of a call, and so of a new blob. The server holds each call in memory for as long as it takes. */
    static final int CALL_BYTES = 4 << 20;
    private static final int SMALL_BYTES = 256 << 10;
    private static final int SMALL_CALLS = 2;
    /** Enough to keep the server busy while some calls wait for their round trips. */
    static final int LARGE_CALLS = 8;

    private record Lanes<T>(CallBatcher<T> small, CallBatcher<T> large) {
        Lanes(boolean failsQueue, Consumer<List<T>> call) {
            this(new CallBatcher<>(SMALL_CALLS, CALL_BYTES, failsQueue, call),
                    new CallBatcher<>(LARGE_CALLS, CALL_BYTES, failsQueue, call));
        }

        void run(List<T> items, long bytes) throws IOException {
            (bytes <= SMALL_BYTES ? small : large).run(items, bytes);
        }
    }

    private final Lanes<BlobTransfers.Read> reads;
    private final Lanes<BlobTransfers.Write> writes;
    private final BlobTransfers server;
    private final String mount;

    ServedBlobs(BlobTransfers server, String mount) {
        this.server = server;
        this.mount = mount;
        // One unreadable blob fails like an outage, and must not fail the reads of other files.
        reads = new Lanes<>(false, batch -> withoutContext(() -> server.read(mount, batch)));
        writes = new Lanes<>(true, batch -> withoutContext(() -> server.write(mount, batch)));
    }

    /** Drops the identity of the calling thread, because a call also has the items of other threads. */
    private static void withoutContext(Runnable call) {
        CallContext.PLAIN.call(() -> {
            call.run();
            return call;
        });
    }

    /** Reads extents of a file, with at most {@link BlobTransfers#MAX_BYTES} together, into an array that starts at offset {@code from} of the file. */
    void read(long inode, long version, List<Extent> extents, long from, byte[] into) throws IOException {
        try {
            for (int i = 0; i < extents.size(); i += BlobTransfers.MAX_ITEMS) {
                List<Extent> some = extents.subList(i, Math.min(extents.size(), i + BlobTransfers.MAX_ITEMS));
                reads.run(some.stream()
                        .map(extent -> new BlobTransfers.Read(new BlobTransfers.Range(inode, version, extent), into,
                                (int) (extent.offset() - from)))
                        .toList(), some.stream().mapToLong(Extent::length).sum());
            }
        } catch (NamespaceException e) {
            if (e.reason() == Reason.BLOB_NOT_FOUND || e.reason() == Reason.CORRUPTION) {
                throw new MissingBytesException(e.reason() == Reason.CORRUPTION
                        ? MissingBytesException.Kind.DAMAGED
                        : MissingBytesException.Kind.MISSING, inode, String.valueOf(e.getMessage()));
            }
            throw storeFailure(e);
        }
    }

    BlobTransfers.Space space() {
        return server.space(mount);
    }

    /** Stores a blob durably. */
    void write(BlobTransfers.Write blob) throws IOException {
        try {
            writes.run(List.of(blob), blob.dataBytes());
        } catch (NamespaceException e) {
            throw storeFailure(e);
        }
    }

    /** Returns a failure of the store in the form that direct access has, and throws any other. */
    private static IOException storeFailure(NamespaceException e) {
        return switch (e.reason()) {
            case NO_SPACE -> new StoreFullException("of the server", e);
            case UNSUPPORTED, ALREADY_EXISTS -> new IOException(e.getMessage(), e);
            default -> throw e;
        };
    }
}
