package io.nokv.fsmeta.client;

import io.nokv.base.release.ProductRelease;
import io.nokv.fsmeta.api.Namespace.Watch;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.proto.fsmeta.v1.DirectoryEvent;
import io.nokv.proto.fsmeta.v1.WatchSubtreeRequest;
import io.nokv.proto.fsmeta.v1.WatchSubtreeResponse;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A watch over the network. A message is asked for when one has been taken, so a reader that stops leaves its events at the
 * server, whose window then overflows. A line that is lost is replaced by one that goes on from the last event that was
 * read, until none could be had for the time of a call. One reader; closing is safe from any thread.
 */
final class StreamWatch implements Watch {
    private static final int MESSAGES_AHEAD = 2;

    /** What a line delivered: a message, or its end. */
    private sealed interface Delivery {
        Line from();

        record Message(Line from, WatchSubtreeResponse response) implements Delivery {}

        record End(Line from, Reason reason, String message) implements Delivery {
            /** Whether another line may do better. */
            boolean isPassing() {
                return switch (reason) {
                    case CLOSED, IO_ERROR, OVERLOADED, TIMEOUT, CANCELLED -> true;
                    default -> false;
                };
            }
        }
    }

    private final WatchLines lines;
    private final RetryScheduler retries;
    private final WatchSubtreeRequest request;
    private final long patienceNanos;
    private final BlockingQueue<Delivery> inbox = new LinkedBlockingQueue<>();
    private volatile boolean closed;

    /** Null between two. */
    private volatile Line line;

    // Of the reader.
    private final Queue<DirectoryEvent> events = new ArrayDeque<>();
    private Delivery.End end;
    private volatile long cursor;
    private volatile long databaseId;

    /** Since the last message: how many lines ended, when the first did, and when the next may begin. */
    private int losses;
    private long lostAt;
    private long againAt;

    private boolean opened;

    private StreamWatch(WatchLines lines, RetryScheduler retries, WatchSubtreeRequest request, long patienceNanos) {
        this.lines = lines;
        this.retries = retries;
        this.patienceNanos = patienceNanos;
        this.againAt = retries.nanos();
        this.request = request;
        this.cursor = request.getCursor();
    }

    /**
     * Returns when the subscription stands at the server.
     *
     * @param patienceNanos for that, and for every time that it has to be opened again
     */
    static StreamWatch open(WatchLines lines, RetryScheduler retries, WatchSubtreeRequest request, long patienceNanos) {
        StreamWatch watch = new StreamWatch(lines, retries, request, patienceNanos);
        try {
            if (!watch.receive(patienceNanos)) {
                throw new NamespaceException(Reason.TIMEOUT,
                        "cannot start watching: the server did not confirm the watch before the deadline");
            }
            watch.opened = true;
            return watch;
        } finally {
            if (!watch.opened) {
                watch.close();
            }
        }
    }

    /** One subscription at a server. */
    private final class Line implements WatchLines.Receiver {
        private volatile WatchLines.Sender sender;

        @Override
        public void message(WatchSubtreeResponse message) {
            inbox.add(new Delivery.Message(this, message));
        }

        @Override
        public void end(Reason reason, String message) {
            inbox.add(new Delivery.End(this, reason, message));
        }
    }

    @Override
    public long cursor() {
        return cursor;
    }

    @Override
    public long databaseId() {
        return databaseId;
    }

    @Override
    public WatchEvent next(long timeoutMillis) {
        long until = retries.nanos() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        while (events.isEmpty()) {
            if (!receive(until - retries.nanos())) {
                return null;
            }
        }
        WatchEvent out = WireValues.event(request.getMount(), events.poll());
        cursor = out.cursor();
        return out;
    }

    /**
     * Takes the next message; false when none came in time. The end of the watch is thrown, now and ever after. All events have
     * been read.
     */
    private boolean receive(long timeoutNanos) {
        long until = retries.nanos() + timeoutNanos;
        while (end == null) {
            long now = retries.nanos();
            if (line == null && now - againAt >= 0) {
                begin();
            }
            long wait = line == null ? Math.min(againAt - now, until - now) : until - now;
            Delivery delivery = poll(wait);
            if (delivery == null) {
                if (retries.nanos() - until >= 0) {
                    return false;
                }
            } else if (delivery.from() != line) {
                // The delivery belongs to an abandoned stream.
            } else if (delivery instanceof Delivery.Message message) {
                WatchSubtreeResponse response = message.response;
                losses = 0;
                if (response.hasReady() && request.getLabels() && !response.getReady().getLabels()) {
                    end = new Delivery.End(message.from, Reason.UNSUPPORTED, ProductRelease.serverTooOld("the server"));
                    break;
                }
                if (response.hasReady()) {
                    cursor = response.getReady().getCursor();
                    // During an upgrade, the next server may send no id.
                    databaseId = databaseId != 0 ? databaseId : response.getReady().getDatabaseId();
                }
                if (response.hasProgress()) {
                    cursor = response.getProgress().getCursor();
                }
                events.addAll(response.getEventsList());
                message.from.sender.take();
                return true;
            } else {
                lost((Delivery.End) delivery);
            }
        }
        throw new NamespaceException(end.reason, end.message);
    }

    private Delivery poll(long nanos) {
        try {
            return inbox.poll(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NamespaceException(Reason.CANCELLED, "interrupted while waiting for watch events");
        }
    }

    private void begin() {
        Line next = new Line();
        line = next;
        try {
            next.sender = lines.open(request.toBuilder().setCursor(cursor).setDatabaseId(databaseId).build(),
                    MESSAGES_AHEAD, next);
        } catch (IllegalStateException e) {
            end = new Delivery.End(next, Reason.CLOSED, "the client was closed");
            return;
        }
        if (closed) {
            next.sender.close();
        }
    }

    private void lost(Delivery.End last) {
        long now = retries.nanos();
        if (losses++ == 0) {
            lostAt = now;
        }
        long pause = RetryPolicy.pauseNanos(losses);
        boolean hopeless = now + pause - lostAt > patienceNanos || !opened && losses >= retries.maxAttempts();
        if (closed || retries.isClosed() || hopeless || !last.isPassing()) {
            end = last;
        } else {
            if (last.reason == Reason.OVERLOADED) {
                retries.failOver(0, hasLeft -> {});
            }
            line = null;
            againAt = now + pause;
        }
    }

    @Override
    public void close() {
        closed = true;
        Line last = line;
        WatchLines.Sender sender = last == null ? null : last.sender;
        if (sender != null) {
            sender.close();
        }
        inbox.add(new Delivery.End(last, Reason.CANCELLED, "the watch was closed"));
    }
}
