package io.nokv.server.cluster.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.InsecureChannelCredentials;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a call between nodes runs only at the node that it is meant for. */
@Tag(Tier.SYSTEM)
class GrpcNodeCallsTest {
    @Test
    void aMemberThatHasTakenOverAnAddressRejectsTheCallsOfItsFormerOwner() throws IOException {
        byte[] request = {7};
        AtomicInteger handled = new AtomicInteger();
        try (ThreadScheduler scheduler = new ThreadScheduler(1);
                Nodes nodes = new Nodes(InsecureChannelCredentials.create())) {
            Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .addService(nodes.guard(new GrpcNodeCalls(_ -> null, scheduler).service(() -> 1, bytes -> {
                        handled.incrementAndGet();
                        return bytes;
                    }))[0]).build().start();
            try {
                GrpcNodeCalls calls = new GrpcNodeCalls(_ -> nodes.channel("127.0.0.1:" + server.getPort()), scheduler);
                assertEquals(FailureCode.OVERLOADED,
                        assertThrows(NokvException.class, () -> calls.call(2, request).await()).code());
                assertArrayEquals(request, calls.call(1, request).await());
                assertEquals(1, handled.get());
            } finally {
                server.shutdownNow();
            }
        }
    }

    @Test
    void drainingCompletesTheCallInFlightAndEndsTheStream() throws IOException {
        byte[] request = {7};
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        try (ThreadScheduler scheduler = new ThreadScheduler(1);
                Nodes nodes = new Nodes(InsecureChannelCredentials.create())) {
            GrpcNodeCalls served = new GrpcNodeCalls(_ -> null, scheduler);
            Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .addService(nodes.guard(served.service(() -> 1, bytes -> {
                        started.complete(null);
                        released.join();
                        return bytes;
                    }))[0]).build().start();
            try {
                String address = "127.0.0.1:" + server.getPort();
                var response = new GrpcNodeCalls(_ -> nodes.channel(address), scheduler).call(1, request);
                started.join();
                server.shutdown();
                Thread draining = Thread.ofPlatform().start(() -> served.drain(Duration.ofHours(1)));
                Await.until("the drain to wait", () -> draining.getState() == Thread.State.TIMED_WAITING);
                released.complete(null);
                assertArrayEquals(request, response.await());
                Await.until("the end of the last stream", server::isTerminated);
            } finally {
                server.shutdownNow();
            }
        }
    }
}
