package io.nokv.fsmeta.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.proto.fsmeta.v1.StatRequest;
import io.nokv.proto.fsmeta.v1.TransactRequest;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that the client stops resending a change before the server deletes its response. Nothing is connected. */
class RetryWindowTest {
    private static final Duration DEADLINE = Duration.ofMinutes(18);

    private final EventLoop loop = new DefaultEventLoop();
    /** It stays idle, because no call uses it. */
    private final ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", 0).usePlaintext().build();
    private final AtomicLong minutes = new AtomicLong();
    /** The time between attempts. As on a real clock, at least the random pause of up to a second passes. */
    private final AtomicLong pausedSeconds = new AtomicLong();
    private final RetryScheduler retries = new RetryScheduler(loop, channel, "server", Integer.MAX_VALUE,
            new ServerFailover(1),
            () -> TimeUnit.MINUTES.toNanos(minutes.get()) + TimeUnit.SECONDS.toNanos(pausedSeconds.get()));

    @AfterEach
    void close() {
        channel.shutdownNow();
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }

    /**
     * Runs a call whose attempts each fail after two minutes, and returns its error and its duration in minutes.
     *
     * @param lostAt the start of the only attempt that may reach the server
     */
    private <Q, R> String outcome(Rpc<Q, R> rpc, Q request, long lostAt) {
        minutes.set(0);
        retries.through(new Transport() {
            @Override
            public void send(Exchange<?, ?> exchange) {
                pausedSeconds.incrementAndGet();
                exchange.lost(Status.UNAVAILABLE, minutes.getAndAdd(2) == lostAt);
            }

            @Override
            public void close() {}
        });
        Exchange<Q, R> exchange = new Exchange<>(rpc, request, RetryPolicy.DEFAULT, DEADLINE.toNanos(), retries);
        retries.send(exchange);
        Reason reason = assertThrows(NamespaceException.class, exchange::await).reason();
        return reason + " " + minutes.get();
    }

    private String change(long lostAt) {
        return outcome(Rpc.TRANSACT, TransactRequest.getDefaultInstance(), lostAt);
    }

    @Test
    void aChangeIsResentForTenMinutes() {
        assertEquals("UNKNOWN_OUTCOME 10", change(0));
    }

    @Test
    void theWindowBeginsWithTheAttemptThatMayHaveArrived() {
        assertEquals("UNKNOWN_OUTCOME 14", change(4));
    }

    @Test
    void theCallersOwnRetryIsResentForFourMinutes() {
        assertEquals("UNKNOWN_OUTCOME 4", CallContext.PLAIN.asRetry().call(() -> change(0)));
        // The client now recognizes the request.
        assertEquals("IO_ERROR 4", change(-1));
    }

    @Test
    void aReadOrAnUnsentChangeIsRetriedUntilTheDeadline() {
        assertEquals("IO_ERROR 18", outcome(Rpc.STAT, StatRequest.getDefaultInstance(), 0));
        assertEquals("IO_ERROR 18", change(-1));
    }
}
