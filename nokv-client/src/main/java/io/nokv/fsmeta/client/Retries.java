package io.nokv.fsmeta.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.nokv.base.retry.Backoff;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * When an exchange is sent again: after exponential back-off with full jitter (Brooker, "Exponential Backoff And Jitter",
 * 2015), as long as its deadline allows, and not more often than the client is told. Thread-safe.
 */
final class Retries {
    /** A waiting caller looks up at least this often, should a wake-up be lost with its event loop. */
    static final long WAKE_NANOS = 1_000_000_000L;

    private static final Backoff BACKOFF = Backoff.withFullJitter(20_000_000L, 1_000_000_000L);

    private final EventLoop loop;
    private final ManagedChannel channel;
    private final String target;
    private final int maxAttempts;
    private final ServerFailover failover;
    private final LongSupplier clockNanos;
    private final UnresolvedRequests unresolved = new UnresolvedRequests();

    /** Those between two attempts: when the client is closed nobody else would end them. */
    private final Set<Exchange<?, ?>> waiting = ConcurrentHashMap.newKeySet();

    /** Set once, before the first exchange. */
    private volatile Transport transport;
    private volatile boolean closed;

    Retries(EventLoop loop, ManagedChannel channel, String target, int maxAttempts,
            ServerFailover failover, LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
        this.failover = failover;
        this.loop = loop;
        this.channel = channel;
        this.target = target;
        this.maxAttempts = maxAttempts;
    }

    void through(Transport value) {
        transport = value;
    }

    UnresolvedRequests unresolved() {
        return unresolved;
    }

    long nanos() {
        return clockNanos.getAsLong();
    }

    /** The server, for messages. */
    String target() {
        return target;
    }

    /** Schedules the next attempt; false when there shall be none. */
    boolean again(Exchange<?, ?> exchange, int attempts) {
        if (closed || attempts >= maxAttempts) {
            return false;
        }
        long wait = pauseNanos(attempts);
        if (!exchange.admitRetry(wait)) {
            return false;
        }
        waiting.add(exchange);
        try {
            loop.schedule(() -> next(exchange), wait, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            closed = true;
        }
        return !closed || !waiting.remove(exchange); // not removed: close() ends it
    }

    /** Sends an exchange to the configured servers at once. */
    void send(Exchange<?, ?> exchange) {
        transport.send(exchange);
    }

    /**
     * Leaves the connected server if it does not serve and one is left to try.
     *
     * @param moves how many servers the caller has left before
     * @param then receives whether the client has left the server
     */
    void failOver(int moves, Consumer<Boolean> then) {
        if (closed || moves + 1 >= failover.servers()) {
            then.accept(false);
        } else {
            failover.leaveIfNotServing(channel, then);
        }
    }

    /** How long to wait after so many failures, at least 1. */
    long pauseNanos(int failures) {
        return 1 + BACKOFF.delayNanos(failures, ThreadLocalRandom.current().nextDouble());
    }

    int maxAttempts() {
        return maxAttempts;
    }

    /** A call of its own, for what goes on longer than an exchange. */
    <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method) {
        channel.resetConnectBackoff();
        return channel.newCall(method, CallOptions.DEFAULT);
    }

    private void next(Exchange<?, ?> exchange) {
        if (waiting.remove(exchange)) {
            channel.resetConnectBackoff(); // ours is the back-off that counts
            transport.send(exchange);
        }
    }

    boolean isClosed() {
        return closed;
    }

    /** No further attempts. */
    void close() {
        closed = true;
        for (Exchange<?, ?> exchange : waiting) {
            if (waiting.remove(exchange)) {
                exchange.lost(Status.CANCELLED.withDescription("the client was closed"), false);
            }
        }
    }
}
