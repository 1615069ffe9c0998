package io.nokv.fsmeta.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.nokv.base.memory.MemoryPool;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory of requests, of all connections together: of messages while they arrive (outside of the heap), and of calls
 * with hundreds of items until they are answered (on it). A message that arrives gets no more than is left free, so that
 * small ones always come through. Counts the calls that are open, too. Thread-safe.
 */
final class RequestMemory extends ServerStreamTracer.Factory {
    /** What a connection may send ahead of its reader: HTTP/2's window. */
    static final int WINDOW_BYTES = 1 << 20;
    static final String CROWDED = "the server is processing too many large requests";

    private static final Context.Key<Arrival> ARRIVAL = Context.key("nokv-arrival");

    private static final int SMALL_BYTES = 2 << 10;
    private static final long OBJECT_BYTES_PER_WIRE_BYTE = 7;
    private static final long MAX_OBJECT_BYTES = 3L << 20;

    private final long maxBytes;
    private final MemoryPool pool;
    private final AtomicLong arriving = new AtomicLong();
    private final AtomicLong widened = new AtomicLong();
    private final AtomicLong admitted = new AtomicLong();
    private final AtomicLong calls = new AtomicLong();

    /** @param maxBytes of either */
    RequestMemory(long maxBytes, MemoryPool pool) {
        this.maxBytes = maxBytes;
        this.pool = pool;
    }

    /** Returns the size to {@link #admit} for a request. Small requests that end soon are limited only by their number. */
    static int countedBytes(MessageLite request, boolean takesLong) {
        int size = request.getSerializedSize();
        return takesLong || size > SMALL_BYTES ? size : 0;
    }

    /** Estimates a decoded request. Its objects are many times larger than their encoding, but their number is limited. */
    private static long heapBytes(int size) {
        return size + Math.min(OBJECT_BYTES_PER_WIRE_BYTE * size, MAX_OBJECT_BYTES);
    }

    /** Whether a call of any kind has begun and is not answered to the end. */
    boolean hasOpenCalls() {
        return calls.get() > 0;
    }

    /** Whether there is room for a call of this size; if so {@link #release} must follow. */
    boolean admit(int size) {
        if (size == 0) {
            return true;
        }
        if (admitted.addAndGet(size) <= maxBytes && (size <= SMALL_BYTES || pool.tryReserve(heapBytes(size)))) {
            return true;
        }
        admitted.addAndGet(-size);
        return false;
    }

    void release(int size) {
        pool.release(size <= SMALL_BYTES ? 0 : heapBytes(size));
        admitted.addAndGet(-size);
    }

    /** Whether a connection may be left unread; if so {@link #readAgain} must follow. */
    boolean leaveUnread() {
        return leaveUnread(WINDOW_BYTES);
    }

    /** Works like {@link #leaveUnread()} for an upload of blobs, which leaves half of the memory to other requests. */
    boolean leaveUploadUnread() {
        return leaveUnread(maxBytes / 2);
    }

    private boolean leaveUnread(long freeBytes) {
        if (freeBytes <= maxBytes - arriving.addAndGet(WINDOW_BYTES)) {
            return true;
        }
        readAgain();
        return false;
    }

    /**
     * Returns whether the window of an upload may grow by so many bytes; if so {@link #narrow} must follow. The growth has a limit of its own. Otherwise
     * the uploads that wait for memory would leave none to the uploads that are being read.
     */
    boolean widen(int bytes) {
        if (widened.addAndGet(bytes) <= maxBytes / 4) {
            return true;
        }
        narrow(bytes);
        return false;
    }

    void narrow(int bytes) {
        widened.addAndGet(-bytes);
    }

    void readAgain() {
        arriving.addAndGet(-WINDOW_BYTES);
    }

    /**
     * To be called when a call starts.
     *
     * @param refusal ends the call; runs on its event loop, at most once, when a message finds no room
     */
    static void whenCrowded(Runnable refusal) {
        Arrival arrival = ARRIVAL.get();
        if (arrival != null) {
            arrival.refusal = refusal;
        }
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        calls.incrementAndGet();
        return new Arrival();
    }

    /** The message of one call that has arrived in part. Used by the call's event loop alone. */
    private final class Arrival extends ServerStreamTracer {
        private long arrived;
        private Runnable refusal;

        @Override
        public Context filterContext(Context context) {
            return context.withValue(ARRIVAL, this);
        }

        @Override
        public void inboundWireSize(long more) {
            arrived += more;
            if (arrived > maxBytes - arriving.addAndGet(more) && refusal != null) {
                Runnable once = refusal;
                refusal = null;
                once.run();
            }
        }

        @Override
        public void inboundMessageRead(int number, long wireSize, long uncompressedSize) {
            forget();
        }

        @Override
        public void streamClosed(Status status) {
            calls.decrementAndGet();
            forget();
        }

        private void forget() {
            arriving.addAndGet(-arrived);
            arrived = 0;
        }
    }
}
