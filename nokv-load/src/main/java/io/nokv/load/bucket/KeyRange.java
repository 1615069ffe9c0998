package io.nokv.load.bucket;

import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.load.bucket.BucketListing.Item;
import io.nokv.load.input.InputException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Lists the objects between two keys on a thread of its own, a few pages ahead of its consumer. */
final class KeyRange implements AutoCloseable {

    private static final long MAX_BUFFERED_BYTES = 2 << 20;
    private static final int ITEM_BYTES = 250;

    /** Objects, and the size of the noncurrent versions between the previous batch and the last of these objects. */
    private record Batch(List<Item> items, long noncurrentBytes) {}

    /** The last key of the range, or null if it extends to the end. */
    final @Nullable String upTo;
    /** The key before the range, or null if it starts at the beginning. */
    private final @Nullable String after;
    private final BucketListing s3;
    private final S3Address prefix;
    private final Semaphore requests;
    /** Whether the range is one of several, so that a key out of order could be lost between them. */
    private final boolean needsOrder;
    private final Deque<Batch> pages = new ArrayDeque<>();
    private long bufferedBytes;
    /** The noncurrent bytes after the last batch. They count once the end of the range is taken. */
    private long trailingBytes;
    private long takenBytes;
    private boolean hasUnknownVersions;
    private @Nullable Thread thread;
    private @Nullable Throwable failure;
    private boolean hasEnded;
    private boolean closed;

    KeyRange(BucketListing s3, S3Address prefix, Semaphore requests, @Nullable String after, @Nullable String upTo,
            boolean needsOrder) {
        this.s3 = s3;
        this.prefix = prefix;
        this.requests = requests;
        this.after = after;
        this.upTo = upTo;
        this.needsOrder = needsOrder;
    }

    synchronized boolean isStarted() {
        return thread != null;
    }

    synchronized void start() {
        if (thread == null) {
            thread = Thread.ofVirtual().name("nokv-list").start(() -> {
                try {
                    list();
                    end(null);
                } catch (InterruptedException | RuntimeException | Error e) {
                    end(e);
                }
            });
        }
    }

    private void list() throws InterruptedException {
        String token = null;
        String previous = after;
        do {
            BucketListing.Page page;
            requests.acquire();
            try {
                if (isClosed()) {
                    return;
                }
                page = s3.list(prefix, token == null ? after : null, token);
            } finally {
                requests.release();
            }
            List<Item> items = page.items();
            token = page.nextToken();
            for (int i = 0; needsOrder && i < items.size(); i++) {
                String key = items.get(i).key();
                if (previous != null && BucketListing.KEY_ORDER.compare(previous, key) >= 0) {
                    throw new InputException("cannot list " + prefix + " in parallel, because the service returned "
                            + key + " after " + previous + "; pass --scan-threads 1");
                }
                previous = key;
                if (upTo != null && BucketListing.KEY_ORDER.compare(key, upTo) > 0) {
                    items = List.copyOf(items.subList(0, i));
                    token = null;
                }
            }
            offer(items, page.noncurrentBytes(), token == null);
        } while (token != null);
    }

    private synchronized void offer(List<Item> items, @Nullable Map<String, Long> noncurrent, boolean isLast)
            throws InterruptedException {
        hasUnknownVersions |= noncurrent == null;
        long later = 0;
        for (Map.Entry<String, Long> key : noncurrent == null
                ? Set.<Map.Entry<String, Long>>of()
                : noncurrent.entrySet()) {
            if (!items.isEmpty() && BucketListing.KEY_ORDER.compare(key.getKey(), items.getLast().key()) <= 0) {
                trailingBytes += key.getValue();
            } else if (upTo == null || BucketListing.KEY_ORDER.compare(key.getKey(), upTo) <= 0) {
                later += key.getValue();
            }
        }
        // A page is empty if it has only old versions and delete markers.
        if (!items.isEmpty()) {
            pages.add(new Batch(items, trailingBytes));
            trailingBytes = 0;
        }
        trailingBytes += later;
        bufferedBytes += bytes(items);
        hasEnded = isLast;
        notifyAll();
        while (!isLast && !closed && bufferedBytes >= MAX_BUFFERED_BYTES) {
            wait();
        }
    }

    private static long bytes(List<Item> items) {
        return items.stream().mapToLong(item -> ITEM_BYTES + 2L * item.key().length()).sum();
    }

    private synchronized void end(@Nullable Throwable cause) {
        failure = cause;
        hasEnded = true;
        notifyAll();
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /** Returns whether the listing has reached the end of the range, so that nothing is left to share with other threads. */
    synchronized boolean hasEnded() {
        return hasEnded;
    }

    /** Returns the next page, which is not empty, or null at the end. It throws the failure of a request once the pages before it are taken. */
    synchronized @Nullable List<Item> take() {
        try {
            while (pages.isEmpty() && !hasEnded) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NamespaceException(Reason.CANCELLED, "the listing of " + prefix + " was interrupted", e);
        }
        if (pages.isEmpty()) {
            takenBytes += trailingBytes;
            trailingBytes = 0;
            return switch (failure) {
                case null -> null;
                case RuntimeException unchecked -> throw unchecked;
                default -> throw new IllegalStateException("the listing of " + prefix + " has failed", failure);
            };
        }
        bufferedBytes -= bytes(pages.element().items);
        takenBytes += pages.element().noncurrentBytes;
        notifyAll();
        return pages.pop().items;
    }

    /** Returns the size of the noncurrent versions up to the last key that was taken, or {@link Import.Coverage#UNKNOWN}. */
    synchronized long noncurrentBytes() {
        return hasUnknownVersions ? Import.Coverage.UNKNOWN : takenBytes;
    }

    /** Starts no further request. One that is in flight ends by itself. */
    @Override
    public synchronized void close() {
        closed = true;
        pages.clear();
        notifyAll();
    }
}
