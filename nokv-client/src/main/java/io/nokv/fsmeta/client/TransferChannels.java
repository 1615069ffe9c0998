package io.nokv.fsmeta.client;

import io.grpc.ManagedChannel;
import io.netty.channel.EventLoop;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The connections of a client that carry blobs, one for each of its servers. Metadata calls thus never queue behind bytes. They open on demand. Thread-safe. */
final class TransferChannels {
    private final List<String> servers;
    private final BiFunction<String, EventLoop, ManagedChannel> connect;
    private final Map<Integer, ManagedChannel> open = new HashMap<>();
    private @Nullable EventLoop loop;
    private boolean isClosed;
    /** The server that has completed a transfer last. */
    volatile int preferred;

    TransferChannels(String servers, BiFunction<String, EventLoop, ManagedChannel> connect) {
        this.servers = Stream.of(servers.split(",", -1)).map(String::strip).toList();
        this.connect = connect;
    }

    int count() {
        return servers.size();
    }

    synchronized ManagedChannel get(int server) {
        if (isClosed) {
            throw new NamespaceException(Reason.CLOSED, "the client is closed");
        }
        EventLoop taken = loop == null ? ClientLoops.take() : loop;
        loop = taken;
        return open.computeIfAbsent(server, key -> connect.apply(servers.get(key), taken));
    }

    /** Ends all transfers, and waits for that. It must not run on an event loop. */
    synchronized void close(long waitSeconds) {
        isClosed = true;
        open.values().forEach(ManagedChannel::shutdownNow);
        try {
            for (ManagedChannel channel : open.values()) {
                channel.awaitTermination(waitSeconds, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (loop != null) {
            ClientLoops.giveBack(loop);
        }
    }
}
