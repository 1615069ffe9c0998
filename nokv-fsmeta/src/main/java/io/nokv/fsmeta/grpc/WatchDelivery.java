package io.nokv.fsmeta.grpc;

import io.nokv.fsmeta.api.Namespace.Watch;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.grpc.Failures.Failure;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.proto.fsmeta.v1.WatchSubtreeRequest;
import io.nokv.proto.fsmeta.v1.WatchSubtreeResponse;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Moves the events of one watch from its subscription to its client, but only while they are taken there: a client that does not read
 * leaves its events in the subscription, whose window then overflows and says so. One thread runs it; the rest is thread-safe.
 */
final class WatchDelivery implements StreamRegistry.Stream {
    /** The way to the client. */
    interface Outlet {
        /** False when the client has left. */
        boolean isOpen();

        /** Whether a message would be taken now. When that changes, {@link WatchDelivery#changed} is called. */
        boolean isReady();

        void send(WatchSubtreeResponse message);
    }

    static final Failure SHUTTING_DOWN = new Failure(Reason.CLOSED,
            "the server is shutting down; resume the watch from the last cursor");

    private static final int DEFAULT_WINDOW = 4_096;
    private static final int EVENTS_PER_MESSAGE = 256;
    /** After a message, so that the commits of a busy mount share the next one and its wake-ups. */
    private static final long LINGER_MILLIS = 3;
    /** The pause of a recursive watch after a long sequence of small messages, which would otherwise cost about as much as their commits. */
    private static final long LONG_LINGER_MILLIS = 20;
    private static final int SMALL_MESSAGE_EVENTS = 64;
    private static final int LONG_SEQUENCE = 50;

    /** How long a quiet watch waits at a time. Whatever ends it closes the subscription, which ends the wait. */
    private static final long WAIT_MILLIS = 10_000;

    /** How often a quiet watch tells its cursor. */
    private static final long PROGRESS_NANOS = 60_000_000_000L;

    private final Watches server;
    private final WatchSubtreeRequest request;
    private final Outlet outlet;

    /** Raised by every change of the outlet's readiness, to wake the thread when it waits for that. */
    private final Semaphore changed = new Semaphore(0);

    /** What the client was told last; of the thread. */
    private long toldCursor = -1;
    private long toldAt;
    /** The number of recent messages whose events were already waiting. Each wait halves it. */
    private int backlog;
    private volatile boolean draining;
    private volatile Watch subscription;

    WatchDelivery(Watches server, WatchSubtreeRequest request, Outlet outlet) {
        this.server = server;
        this.request = request;
        this.outlet = outlet;
    }

    /** The outlet may be ready now. */
    void changed() {
        changed.release();
    }

    /** The client has left. */
    void left() {
        Watch open = subscription;
        if (open != null) {
            open.close();
        }
        changed.release();
    }

    @Override
    public void drain() {
        draining = true;
        left();
    }

    /** Delivers until the client has left: null; or how the watch ends. */
    Failure run() {
        long start = server.recorder().start();
        Failure failure;
        boolean admitted = server.metrics().enterWatch(server.maxWatches());
        try {
            if (!admitted) {
                throw new NamespaceException(Reason.OVERLOADED,
                        "the server has reached its limit of " + server.maxWatches() + " watches");
            }
            try (Admission.Slot _ = server.admission().admitWatch()) {
                server.streams().add(this);
                failure = deliver();
            }
        } catch (Throwable t) {
            failure = server.failures().of(Rpc.WATCH_SUBTREE.name(), t);
        } finally {
            server.streams().remove(this);
            if (admitted) {
                server.metrics().leaveWatch();
            }
        }
        if (failure == null) {
            server.recorder().succeeded(start);
        } else {
            server.recorder().failed(start, failure.reason());
        }
        return failure;
    }

    private Failure deliver() throws InterruptedException {
        String mount = WireRequests.mount(request.getMount());
        int window = request.getWindowEvents() == 0 ? DEFAULT_WINDOW : request.getWindowEvents();
        if (window < 1 || window > Rpc.MAX_WATCH_WINDOW) {
            return new Failure(Reason.INVALID_ARGUMENT, "watch window must be between 1 and " + Rpc.MAX_WATCH_WINDOW
                    + " events, not " + Integer.toUnsignedString(window));
        }
        if (request.getLabels() && !request.getRecursive()) {
            return new Failure(Reason.INVALID_ARGUMENT, "a watch for labels must be recursive");
        }
        try (Watch watch = subscribe(mount, window)) {
            subscription = watch.requireDatabase(request.getDatabaseId());
            // How far a resumed watch has already advanced depends on events that the user may not see.
            long from = request.getCursor() != 0 ? request.getCursor() : watch.cursor();
            outlet.send(WatchSubtreeResponse.newBuilder()
                    .setReady(WatchSubtreeResponse.Ready.newBuilder().setCursor(from).setDatabaseId(watch.databaseId())
                            .setLabels(request.getLabels()))
                    .build());
            while (outlet.isOpen()) {
                if (draining) {
                    return SHUTTING_DOWN;
                }
                if (outlet.isReady()) {
                    deliverSome(watch, request.getRecursive() || window >= DEFAULT_WINDOW);
                } else {
                    awaitChange();
                }
            }
            return null;
        } catch (NamespaceException e) {
            if (e.reason() != Reason.CLOSED || !draining && outlet.isOpen()) {
                throw e;
            }
            return draining ? SHUTTING_DOWN : null;
        }
    }

    private Watch subscribe(String mount, int window) {
        if (request.getLabels()) {
            return server.namespace().watchSubtreeWithLabels(mount, request.getDirectory(), request.getCursor());
        }
        return request.getRecursive()
                ? server.namespace().watchSubtree(mount, request.getDirectory(), request.getCursor())
                : server.namespace().watch(mount, request.getDirectory(), request.getCursor(), window);
    }

    private void progress(long cursor) {
        long now = server.recorder().nanos();
        if (toldCursor < 0 || cursor != toldCursor && now - toldAt >= PROGRESS_NANOS) {
            toldCursor = cursor;
            toldAt = now;
            if (request.getProgressNotify()) {
                outlet.send(WatchSubtreeResponse.newBuilder()
                        .setProgress(WatchSubtreeResponse.Progress.newBuilder().setCursor(cursor)).build());
            }
        }
    }

    private void awaitChange() throws InterruptedException {
        if (changed.tryAcquire(WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
            changed.drainPermits();
        }
    }

    /** @param roomy whether a pause is far from overflowing its window */
    private void deliverSome(Watch watch, boolean roomy) throws InterruptedException {
        WatchEvent event = watch.next(0);
        backlog = event == null ? backlog / 2 : Math.min(backlog + 1, LONG_SEQUENCE);
        if (event == null && toldCursor >= 0) {
            event = watch.next(WAIT_MILLIS);
        }
        if (event == null) {
            progress(watch.cursor());
            return;
        }
        // The watches of one stream wake up together. Without this check each would add a full message to the stream's buffers.
        while (!outlet.isReady()) {
            if (draining || !outlet.isOpen()) {
                return;
            }
            awaitChange();
        }
        WatchSubtreeResponse.Builder message = WatchSubtreeResponse.newBuilder();
        NamespaceException end = null;
        while (event != null) {
            message.addEvents(WireValues.event(event));
            try {
                event = message.getEventsCount() < EVENTS_PER_MESSAGE ? watch.next(0) : null;
            } catch (NamespaceException e) {
                end = e;
                event = null;
            }
        }
        outlet.send(message.build());
        if (end != null) {
            throw end;
        }
        if (message.getEventsCount() < EVENTS_PER_MESSAGE && roomy) {
            boolean isTrickle = backlog == LONG_SEQUENCE && request.getRecursive()
                    && message.getEventsCount() < SMALL_MESSAGE_EVENTS;
            TimeUnit.MILLISECONDS.sleep(isTrickle ? LONG_LINGER_MILLIS : LINGER_MILLIS);
        }
    }
}
