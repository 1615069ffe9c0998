package io.nokv.testing.team;

import io.nokv.testing.Await;
import io.nokv.testing.Delays;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;

/** The router between the hosts of a {@link TestBed}. It has no way out. It forwards in this JVM, so it needs no netem and sees every packet. */
public final class Network {
    private static final int SUBNET = 10 << 24;
    private static final int IP_HEADER_BYTES = 20;
    private static final int TCP = 6;
    private static final int SYN = 2;

    private record Packet(int to, ByteBuffer bytes, long dueNanos, Map<Integer, Integer> count, int hops) {}

    private final Map<Integer, TunDevice> devices = new ConcurrentHashMap<>();
    /** TCP's windows bound its size. */
    private final BlockingQueue<Packet> inFlight = new LinkedBlockingQueue<>();
    private final List<Thread> threads = new ArrayList<>();
    /** For each host, the length of the longest chain of messages that has reached it from the counted client. */
    private volatile Map<Integer, Integer> hopsByHost = Map.of();
    private volatile long oneWayNanos;

    Network() {
        threads.add(Thread.ofPlatform().daemon().name("test-bed-delivery").start(this::deliver));
    }

    /** Sets the delay that is added to a round trip between any two hosts. */
    public void setRoundTrip(Duration delay) {
        oneWayNanos = delay.toNanos() / 2;
    }

    /**
     * Returns the sequential round trips of an action, including those between servers. That is half the longest chain of TCP segments from the client back to
     * it, in which each left its host after the previous one had arrived. Bare acknowledgements do not count.
     *
     * <p>Unrelated messages, such as heartbeats, can lengthen a chain but never shorten it, so take the minimum of several runs. Set a delay, so that
     * concurrent requests leave before the first response arrives.
     */
    public <E extends Exception> int countRoundTrips(Host client, Await.Probe<?, E> action) throws E {
        Map<Integer, Integer> count = new ConcurrentHashMap<>(Map.of(client.number(), 0));
        hopsByHost = count;
        try {
            action.get();
            return Math.ceilDiv(count.getOrDefault(client.number(), 0), 2);
        } finally {
            hopsByHost = Map.of();
        }
    }

    void attach(int host, long pid) {
        TunDevice device = new TunDevice(pid);
        devices.put(host, device);
        threads.add(Thread.ofPlatform().daemon().name("test-bed-host-" + host).start(() -> receive(host, device)));
    }

    private void receive(int host, TunDevice device) {
        while (!Thread.currentThread().isInterrupted()) {
            ByteBuffer packet = ByteBuffer.wrap(device.read());
            if (packet.limit() >= IP_HEADER_BYTES && packet.get(0) >> 4 == 4) {
                Map<Integer, Integer> count = hopsByHost;
                inFlight.add(new Packet(packet.getInt(16) - SUBNET, packet, System.nanoTime() + oneWayNanos, count,
                        isMessage(packet) ? count.getOrDefault(host, -1) + 1 : 0));
            }
        }
    }

    /** Returns whether an IPv4 packet opens a TCP connection or carries its data. */
    private static boolean isMessage(ByteBuffer packet) {
        int tcp = (packet.get(0) & 0xF) * 4;
        return packet.get(9) == TCP
                && ((packet.get(tcp + 13) & SYN) != 0
                        || packet.limit() > tcp + ((packet.get(tcp + 12) >> 4) & 0xF) * 4);
    }

    @SuppressWarnings("ByteBufferBackingArray") // Each buffer wraps a whole array.
    private void deliver() {
        try {
            while (true) {
                Packet packet = inFlight.take();
                try {
                    Delays.hold(Duration.ofNanos(packet.dueNanos() - System.nanoTime()));
                } catch (AssertionError _) {
                    // The thread was interrupted, because the network is closed.
                    return;
                }
                TunDevice device = devices.get(packet.to());
                if (device != null) {
                    if (packet.hops() > 0) {
                        packet.count().merge(packet.to(), packet.hops(), Math::max);
                    }
                    device.write(packet.bytes().array());
                }
            }
        } catch (InterruptedException _) {
            // The network is closed.
        }
    }

    void close() {
        threads.forEach(Thread::interrupt);
        Await.until("the end of the router", () -> threads.stream().noneMatch(Thread::isAlive));
        devices.values().forEach(TunDevice::close);
    }
}
