package io.nokv.control.node;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
import io.nokv.control.rpc.Rpc;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The gateways that a store knows. A gateway is no member: it has no row in the root, and exists for as long as it announces itself to the stores. So
 * their number is unlimited, and one that disappears needs no removal. Thread-safe.
 */
public final class GatewayLeases {
    private static final long ANNOUNCE_NANOS = 1_000_000_000L;
    /** Longer than the lease on a gateway's cache of users, so that a change of the users reaches every gateway whose cache is valid. */
    private static final long LEASE_NANOS = 5_000_000_000L;

    /** @param address where stores reach the gateway; empty if it is shutting down */
    private record Announcement(long id, String address) {}

    private record Lease(String address, long renewedNanos) {}

    private static final Codec<Announcement> CODEC = new Codec<>(
            (out, one) -> Codec.TEXT.write(out.varint(one.id), one.address),
            in -> new Announcement(in.varint(), Codec.TEXT.read(in)));
    private static final Call<Announcement, Boolean> ANNOUNCE = new Call<>(90, "announce gateway", CODEC,
            Codec.BOOLEAN);
    private static final Call<Boolean, List<Announcement>> LIST = new Call<>(91, "list gateways", Codec.BOOLEAN,
            CODEC.list());

    private final Rpc rpc;
    private final Ports ports;
    private final Consumer<String> gone;
    private final Map<Long, Lease> leases = new ConcurrentHashMap<>();

    /** @param gone receives the address of each gateway that has ended; it must not wait */
    public GatewayLeases(Rpc rpc, Ports ports, Consumer<String> gone) {
        this.rpc = rpc;
        this.ports = ports;
        this.gone = gone;
        rpc.serve(ANNOUNCE, this::renew);
        rpc.serve(LIST,
                _ -> live().entrySet().stream().map(one -> new Announcement(one.getKey(), one.getValue())).toList());
    }

    private boolean renew(Announcement announced) {
        Lease before = announced.address.isEmpty()
                ? leases.remove(announced.id)
                : leases.put(announced.id, new Lease(announced.address, ports.clock().monotonicNanos()));
        if (before == null) {
            expire();
        } else if (announced.address.isEmpty()) {
            gone.accept(before.address);
        }
        if (before == null && !announced.address.isEmpty()) {
            // A restarted gateway has a new id.
            leases.entrySet().removeIf(
                    other -> other.getKey() != announced.id && other.getValue().address.equals(announced.address));
        }
        return true;
    }

    private void expire() {
        long now = ports.clock().monotonicNanos();
        leases.forEach((id, lease) -> {
            if (now - lease.renewedNanos > LEASE_NANOS && leases.remove(id, lease)) {
                gone.accept(lease.address);
            }
        });
    }

    /** Returns the addresses of the gateways that have announced themselves to this node recently, by id. Does not wait. */
    public SortedMap<Long, String> live() {
        expire();
        SortedMap<Long, String> addresses = new TreeMap<>();
        leases.forEach((id, lease) -> addresses.put(id, lease.address));
        return addresses;
    }

    /** Returns the result of {@link #live} on another node. Waits, and throws if the node does not respond. */
    public SortedMap<Long, String> liveAt(long node) {
        SortedMap<Long, String> addresses = new TreeMap<>();
        rpc.send(node, LIST, true, ANNOUNCE_NANOS).await().forEach(one -> addresses.put(one.id, one.address));
        return addresses;
    }

    /**
     * Copies the leases that other stores hold. A store that has just started may become the root's leader before the next announcements arrive.
     * Waits for the responses, and skips the stores that give none.
     */
    public void copyFrom(Collection<Long> stores) {
        List<Promise<List<Announcement>>> lists = stores.stream()
                .map(store -> rpc.send(store, LIST, true, ANNOUNCE_NANOS)).toList();
        for (Promise<List<Announcement>> list : lists) {
            try {
                list.await().stream().filter(one -> !live().containsValue(one.address)).forEach(this::renew);
            } catch (NokvException _) {
                // Gateways announce themselves to every store, so any other response has the same leases.
            }
        }
    }

    /** Returns null for an unknown gateway. */
    public @Nullable String addressOf(long id) {
        Lease lease = leases.get(id);
        return lease == null ? null : lease.address;
    }

    /** Announces this node as a gateway until the returned action runs. Both wait for one round of announcements. */
    public Runnable announce(long id, String address, Supplier<? extends Collection<Long>> members) {
        Promise<Boolean> ended = ports.scheduler().promise();
        Promise<Boolean> withdrawn = ports.scheduler().promise();
        send(new Announcement(id, address), members.get());
        ports.scheduler().execute("gateway-lease", () -> {
            try {
                long sentNanos = ports.clock().monotonicNanos();
                while (!ended.isDone()) {
                    ports.scheduler().pause(ANNOUNCE_NANOS / 20);
                    if (ports.clock().monotonicNanos() - sentNanos >= ANNOUNCE_NANOS) {
                        sentNanos = ports.clock().monotonicNanos();
                        send(new Announcement(id, address), members.get());
                    }
                }
                send(new Announcement(id, ""), members.get());
            } finally {
                withdrawn.complete(true);
            }
        });
        return () -> {
            ended.complete(true);
            withdrawn.await();
        };
    }

    private void send(Announcement announcement, Collection<Long> members) {
        List<Promise<Boolean>> sent = members.stream()
                .map(member -> rpc.send(member, ANNOUNCE, announcement, ANNOUNCE_NANOS)).toList();
        sent.forEach(one -> Patience.await(ports.scheduler(), one, ANNOUNCE_NANOS));
    }
}
