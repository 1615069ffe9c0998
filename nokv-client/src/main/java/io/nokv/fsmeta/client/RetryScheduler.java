package io.nokv.fsmeta.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The timer that sends the exchanges of one channel again, at the times that their {@link RetryState} chooses. Thread-safe. */
final class RetryScheduler {
    private final EventLoop loop;
    private final ManagedChannel channel;
    private final String target;
    private final int maxAttempts;
    private final ServerFailover failover;
    private final LongSupplier clockNanos;
    private final UnresolvedRequests unresolved = new UnresolvedRequests();

    /** The exchanges between two attempts. Only {@link #close} would end them after the event loop has stopped. */
    private final Set<Exchange<?, ?>> waiting = ConcurrentHashMap.newKeySet();

    /** Set once, before the first exchange. */
    private volatile @Nullable Transport transport;
    private volatile boolean closed;

    RetryScheduler(EventLoop loop, ManagedChannel channel, String target, int maxAttempts,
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

    /** Returns the server, for messages. */
    String target() {
        return target;
    }

    /** Schedules the next attempt, which needs at least {@code reserveNanos}. Returns false if there is none. */
    @SuppressWarnings("FutureReturnValueIgnored") // The exchange reports the result.
    boolean again(Exchange<?, ?> exchange, RetryState state, long reserveNanos) {
        long wait = closed || state.attempts() >= maxAttempts ? -1 : state.next(reserveNanos);
        if (wait < 0) {
            return false;
        }
        waiting.add(exchange);
        try {
            loop.schedule(() -> next(exchange), wait, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            closed = true;
        }
        return !closed || !waiting.remove(exchange); // If close() has removed the exchange, it also ends it.
    }

    /** Sends an exchange to the configured servers at once. */
    void send(Exchange<?, ?> exchange) {
        Objects.requireNonNull(transport).send(exchange);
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

    int maxAttempts() {
        return maxAttempts;
    }

    /** Creates a streaming call. */
    <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method) {
        channel.resetConnectBackoff();
        return channel.newCall(method, CallOptions.DEFAULT);
    }

    private void next(Exchange<?, ?> exchange) {
        if (waiting.remove(exchange)) {
            channel.resetConnectBackoff(); // The retry policy has already paused.
            send(exchange);
        }
    }

    boolean isClosed() {
        return closed;
    }

    /** Ends the exchanges that wait for another attempt. */
    void close() {
        closed = true;
        for (Exchange<?, ?> exchange : List.copyOf(waiting)) {
            if (waiting.remove(exchange)) {
                exchange.lost(Status.CANCELLED.withDescription("the client was closed"), false);
            }
        }
    }
}
