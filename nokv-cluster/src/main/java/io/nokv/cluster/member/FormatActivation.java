package io.nokv.cluster.member;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Ports;
import io.nokv.control.members.Member;
import io.nokv.control.members.MemberList;
import io.nokv.control.root.RootRows;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
import io.nokv.kv.leader.LedRegion;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Activates the newest format that every member and gateway of a cluster supports. The leader of the root decides, and records the decision in
 * the root. It is never reverted, and nodes of earlier releases are refused from then on. Thread-safe.
 */
public final class FormatActivation {
    private static final System.Logger LOG = System.getLogger(FormatActivation.class.getName());
    private static final byte[] KEY = {'f'};
    private static final long RETRY_NANOS = 1_000_000_000L;
    /** The response is empty if the format is active, and otherwise says why it is not. Release 0.4.0 knows only this call. */
    private static final Call<Boolean, String> ACTIVATE_4 = new Call<>(92, "activate format 4", Codec.BOOLEAN,
            Codec.TEXT);
    /** The same for the format in the request. */
    private static final Call<Long, String> ACTIVATE = new Call<>(93, "activate format", Codec.LONG, Codec.TEXT);

    private final Membership membership;
    private final Supplier<SortedMap<Long, String>> gateways;
    private final Peers peers;
    private final Ports ports;
    private final BooleanSupplier isolated;
    private final Router router;
    private final Router.Endpoint<Boolean, String> activation4;
    private final Router.Endpoint<Long, String> activation;
    private final AtomicInteger active = new AtomicInteger(Releases.OLDEST_PROTOCOL);
    /** Keeps the write of an older format from following that of a newer one. */
    private final FairMutex recording;
    private volatile @Nullable LedRegion root;

    /** @param gateways returns the addresses of the live gateways by id */
    public FormatActivation(Membership membership, Supplier<SortedMap<Long, String>> gateways, Peers peers,
            Router router, BooleanSupplier isolated, Ports ports) {
        this.membership = membership;
        this.gateways = gateways;
        this.peers = peers;
        this.router = router;
        this.isolated = isolated;
        this.ports = ports;
        this.recording = new FairMutex(ports.scheduler());
        this.activation4 = router.endpoint(ACTIVATE_4, (region, _, _) -> activate(region, 4));
        this.activation = router.endpoint(ACTIVATE, (region, _, format) -> activate(region, Math.toIntExact(format)));
    }

    /** Returns the newest format that this node knows to be active. A leader of the root knows before it issues a timestamp. Does not wait. */
    public int knownActive() {
        return active.get();
    }

    /** Returns null if the format is active, and otherwise the reason why it is not. Waits for the coordinator until this node knows that it is. */
    public @Nullable String pendingUpgrade(int format) {
        if (active.get() >= format) {
            return null;
        }
        Patience patience = Patience.ofClient(ports, isolated);
        String reason = router.retry(Bytes.EMPTY, patience, route -> {
            // An earlier release does not know the call, and its refusal looks like a passing overload.
            String address = router.isLocal(route) ? null : membership.addressOf(route.leader());
            NodeStatus leader = address == null ? null : peers.status(address, Peers.STATUS_MILLIS);
            return leader != null && leader.protocol() < format
                    ? reasonFor(route.leader(), leader)
                    : format == 4
                            ? activation4.once(route, true, patience)
                            : activation.once(route, (long) format, patience);
        });
        if (!reason.isEmpty()) {
            return reason;
        }
        active.accumulateAndGet(format, Math::max);
        return null;
    }

    /** Reads the decision as the new leader of the root, and keeps trying to activate the format while that leadership lasts. */
    public void lead(LedRegion led) {
        byte[] stored = RootRows.of(led.engine()).get(KEY);
        if (stored != null) {
            active.accumulateAndGet(stored[0], Math::max);
        }
        root = led;
        if (active.get() < Releases.PROTOCOL) {
            ports.scheduler().execute("format-activation", () -> retry(led));
        }
    }

    private void retry(LedRegion led) {
        if (led.isClosed()) {
            return;
        }
        try {
            if (activate(RootRows.REGION, Releases.PROTOCOL).isEmpty()) {
                return;
            }
        } catch (NokvException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot activate the storage format yet", e);
        }
        ports.scheduler().after(RETRY_NANOS, "format-activation", () -> retry(led));
    }

    private String activate(long region, int format) {
        LedRegion led = root;
        if (led == null || led.isClosed()) {
            throw Router.notLeader(region);
        }
        if (active.get() >= format) {
            return "";
        }
        // A coordinator of this release admits no new node of an earlier one, so the members cannot change for the worse.
        Map<Long, String> others = new TreeMap<>(gateways.get());
        for (Member member : MemberList.read(RootRows.of(led.engine())).present()) {
            String address = membership.addressOf(member.id());
            if (member.state() != Member.State.GATEWAY) {
                others.put(member.id(), address == null ? member.address() : address);
            }
        }
        others.remove(membership.id());
        Map<Long, NodeStatus> responses = peers.statusOfAll(others, Peers.STATUS_MILLIS, ports.scheduler());
        int supported = Releases.PROTOCOL;
        String reason = "";
        for (long id : others.keySet()) {
            NodeStatus node = responses.get(id);
            if (node == null || node.id() != id) {
                return reasonFor(id, null);
            }
            supported = Math.min(supported, node.protocol());
            if (reason.isEmpty() && node.protocol() < format) {
                reason = reasonFor(id, node);
            }
        }
        record(led, supported);
        return reason;
    }

    private void record(LedRegion led, int format) {
        recording.acquire();
        try {
            if (format > active.get()) {
                WriteBatch batch = new WriteBatch();
                batch.put(Family.LOCAL, KEY, new byte[]{(byte) format});
                led.engine().submit(batch).awaitDurable();
                active.accumulateAndGet(format, Math::max);
            }
        } finally {
            recording.release();
        }
    }

    private static String reasonFor(long id, @Nullable NodeStatus node) {
        return (Member.isGatewayId(id) ? "gateway " : "node ") + id
                + (node == null ? " does not respond, so its release is unknown" : " runs an earlier release");
    }
}
