package io.nokv.content;

import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.client.RetryPolicy;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A limit on concurrent calls. The items that arrive while all calls are in flight share the next one, as in a group commit. A waiting thread makes each
 * call, so a single item is never delayed. Thread-safe.
 */
final class CallBatcher<T> {
    /** The items of one thread. Guarded by the batcher. */
    private final class Request {
        final List<T> items;
        final long bytes;
        /** Whether a shared call has failed, perhaps for the item of another thread. */
        boolean isAlone;
        boolean hasWaiter = true;
        boolean isDone;
        @Nullable
        NamespaceException failure;

        Request(List<T> items, long bytes) {
            this.items = items;
            this.bytes = bytes;
        }
    }

    private final int maxCalls;
    private final long maxBytes;
    private final boolean failsQueue;
    private final Consumer<List<T>> call;
    private final Deque<Request> queue = new ArrayDeque<>();
    private int calls;

    /**
     * Creates a batcher.
     *
     * @param maxBytes the size beyond which no further request joins a call
     * @param failsQueue whether a temporary failure of a call also fails the queued requests. Each would otherwise wait for the outage again
     */
    CallBatcher(int maxCalls, long maxBytes, boolean failsQueue, Consumer<List<T>> call) {
        this.failsQueue = failsQueue;
        this.maxCalls = maxCalls;
        this.maxBytes = maxBytes;
        this.call = call;
    }

    /** Passes items that fit into one call to a call, and waits for its end. */
    void run(List<T> items, long bytes) throws InterruptedIOException {
        Request own = new Request(items, bytes);
        synchronized (this) {
            queue.add(own);
        }
        for (List<Request> batch = awaitTurn(own); !batch.isEmpty(); batch = awaitTurn(own)) {
            boolean isDone = false;
            NamespaceException failure = null;
            try {
                call.accept(batch.stream().flatMap(request -> request.items.stream()).toList());
                isDone = true;
            } catch (NamespaceException e) {
                isDone = batch.size() == 1 || RetryPolicy.isTemporary(e.reason());
                failure = e;
            } finally {
                own.hasWaiter = failure != null;
                finish(batch, isDone, failure);
            }
        }
        if (own.failure != null) {
            throw new NamespaceException(own.failure.reason(), own.failure.getMessage(), own.failure);
        }
    }

    /** Returns the batch that starts with a request, or an empty one if the request is done. */
    private synchronized List<Request> awaitTurn(Request own) throws InterruptedIOException {
        try {
            while (!own.isDone && (calls == maxCalls || !own.equals(queue.peek()))) {
                wait();
            }
        } catch (InterruptedException e) {
            own.hasWaiter = false;
            queue.remove(own);
            notifyAll();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for a transfer of file contents");
        }
        if (own.isDone) {
            return new ArrayList<>();
        }
        List<Request> batch = new ArrayList<>(List.of(queue.remove()));
        long bytes = own.bytes;
        int items = own.items.size();
        for (Request next = queue.peek(); next != null && !own.isAlone && !next.isAlone; next = queue.peek()) {
            bytes += next.bytes;
            items += next.items.size();
            if (bytes > maxBytes || items > BlobTransfers.MAX_ITEMS) {
                break;
            }
            batch.add(queue.remove());
        }
        calls++;
        if (calls < maxCalls && !queue.isEmpty()) {
            notifyAll();
        }
        return batch;
    }

    private synchronized void finish(List<Request> batch, boolean isDone, @Nullable NamespaceException failure) {
        for (Request request : batch) {
            request.isDone = isDone;
            request.failure = failure;
            request.isAlone = true;
            if (!isDone && request.hasWaiter) {
                queue.addFirst(request);
            }
        }
        if (failsQueue && failure != null && RetryPolicy.isTemporary(failure.reason())
                && !Thread.currentThread().isInterrupted()) {
            for (Request request = queue.poll(); request != null; request = queue.poll()) {
                request.isDone = true;
                request.failure = failure;
            }
        }
        calls--;
        notifyAll();
    }
}
