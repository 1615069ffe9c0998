package io.nokv.cluster.member;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.FormatGate;
import io.nokv.base.format.StorageFormat;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Ports;
import io.nokv.base.system.WaitFree;
import io.nokv.control.members.Member;
import io.nokv.control.members.MemberList;
import io.nokv.control.root.RootRows;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
import io.nokv.control.rpc.Rpc;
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
 * The activation of storage formats in a cluster. The leader of the root decides once every member and gateway supports
 * the newest format, and records the decision in the root. Nodes of earlier releases are rejected from then on. Thread-safe.
 *
 * <p>The activation needs the operator's request. The leader marks the directory of
 * every member before it records that format, so no directory that an earlier release opens has its rows. The first
 * mark commits the request: any leader that finds one completes the activation.
 */
public final class FormatActivation {
    private static final System.Logger LOG = System.getLogger(FormatActivation.class.getName());
    private static final byte[] KEY = {'f'};
    private static final long RETRY_NANOS = 1_000_000_000L;
    /** The response is empty if the format in the request is active, and otherwise says why it is not. */
    private static final Call<Long, String> ACTIVATE = new Call<>(93, "activate format", Codec.LONG, Codec.TEXT);

    /** Requests the format on behalf of the operator. The response is that of {@link #ACTIVATE}. */
    private static final Call<Long, String> FINALIZE = new Call<>(94, "finalize format", Codec.LONG, Codec.TEXT);
    /** Raises the mark of a member's directory. */
    private static final Call<Long, Boolean> MARK = new Call<>(95, "mark directory", Codec.LONG, Codec.BOOLEAN);
    private static final long MARK_NANOS = 10_000_000_000L;

    private final Membership membership;
    private final DirectoryFormat directory;
    private final Rpc rpc;
    private final Supplier<SortedMap<Long, String>> gateways;
    private final Peers peers;
    private final Ports ports;
    private final BooleanSupplier isolated;
    private final Router router;
    private final Router.Endpoint<Long, String> activation;
    private final Router.Endpoint<Long, String> finalization;
    private final AtomicInteger active = new AtomicInteger(StorageFormat.OLDEST);
    /** Keeps the write of an older format from following that of a newer one. */
    private final FairMutex recording;
    private volatile @Nullable LedRegion root;

    /** @param gateways returns the addresses of the live gateways by id */
    public FormatActivation(Membership membership, Supplier<SortedMap<Long, String>> gateways, Peers peers,
            Rpc rpc, Router router, BooleanSupplier isolated, Ports ports) {
        this.membership = membership;
        this.directory = membership.format();
        this.rpc = rpc;
        this.gateways = gateways;
        this.peers = peers;
        this.router = router;
        this.isolated = isolated;
        this.ports = ports;
        this.recording = new FairMutex(ports.scheduler());
        this.activation = router.endpoint(ACTIVATE, (region, _, format) -> activate(region, Math.toIntExact(format)));
        this.finalization = router.endpoint(FINALIZE,
                (region, _, format) -> decide(led(region), Math.toIntExact(format)));
        rpc.serve(MARK, format -> {
            WaitFree.refuse();
            directory.raise(Math.toIntExact(format));
            return true;
        });
    }

    /**
     * Returns the oldest protocol with which other nodes may call this one. Does not wait. The mark counts too, because a
     * gateway can commit in a region without calling the leader of the root.
     */
    public int requiredProtocol() {
        return Math.max(directory.marked(), active.get());
    }

    /** Returns null if the format is active, and otherwise the reason why it is not. Waits for the coordinator until this node knows that it is. */
    public @Nullable String pendingUpgrade(int format) {
        if (active.get() >= format) {
            return null;
        }
        if (!membership.isGateway() && format > directory.marked()) {
            return FormatGate.NOT_FINALIZED;
        }
        return request(activation, format);
    }

    /** Implements {@link FormatGate#finalizeUpgrade}. */
    public void finalizeUpgrade() {
        String reason = request(finalization, StorageFormat.NEWEST);
        if (reason != null) {
            throw new NokvException(FailureCode.UNSUPPORTED_VERSION, "cannot finalize the upgrade: " + reason
                    + "; run release " + StorageFormat.releaseOf(StorageFormat.NEWEST)
                    + " on every node and gateway, repair or remove failed nodes, and try again");
        }
    }

    /** Sends a request to the leader of the root. Returns null if the format is active afterwards, or else the reason. */
    private @Nullable String request(Router.Endpoint<Long, String> endpoint, int format) {
        Patience patience = Patience.ofClient(ports, isolated);
        String reason = router.retry(Bytes.EMPTY, patience, route -> {
            // An earlier release does not know the call, and its refusal looks like a passing overload.
            String address = router.isLocal(route) ? null : membership.addressOf(route.leader());
            NodeStatus leader = address == null ? null : peers.status(address, Peers.STATUS_MILLIS);
            return leader != null && leader.protocol() < format
                    ? reasonFor(route.leader(), leader)
                    : endpoint.once(route, (long) format, patience);
        });
        if (!reason.isEmpty()) {
            return reason;
        }
        active.accumulateAndGet(format, Math::max);
        return null;
    }

    /** Reads the decision as the new leader of the root, and keeps trying to activate the format while that leadership lasts. */
    public void lead(LedRegion led) {
        active.accumulateAndGet(recorded(led), Math::max);
        root = led;
        if (active.get() < StorageFormat.NEWEST) {
            ports.scheduler().execute("format-activation", () -> retry(led, false));
        }
    }

    /** Returns the format in the root, or 0 if none is recorded. */
    private static int recorded(LedRegion led) {
        byte[] stored = RootRows.of(led.engine()).get(KEY);
        return stored == null ? 0 : stored[0];
    }

    /** Continues while the operator's step is pending, because a failed request may have left a mark. */
    private void retry(LedRegion led, boolean hasSurveyed) {
        if (led.isClosed() || active.get() >= StorageFormat.NEWEST) {
            return;
        }
        boolean isSettled = (hasSurveyed && active.get() >= directory.marked()) || tryDecide(led);
        ports.scheduler().after(RETRY_NANOS, "format-activation", () -> retry(led, isSettled));
    }

    private boolean tryDecide(LedRegion led) {
        try {
            return decide(led, StorageFormat.OLDEST).isEmpty();
        } catch (NokvException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot activate the storage format yet", e);
            return false;
        }
    }

    private LedRegion led(long region) {
        LedRegion led = root;
        if (led == null || led.isClosed()) {
            throw Router.notLeader(region);
        }
        return led;
    }

    private String activate(long region, int format) {
        LedRegion led = led(region);
        if (active.get() >= format) {
            return "";
        }
        return format > directory.marked() ? FormatGate.NOT_FINALIZED : decide(led, format);
    }

    /** Activates as much as the nodes support, up to {@code format} or the highest mark. Returns the response of {@link #ACTIVATE}. */
    private String decide(LedRegion led, int format) {
        WaitFree.refuse();
        if (recorded(led) < StorageFormat.OLDEST) {
            // A finalization records a format before its first mark, so this cluster was founded, restored or migrated with the mark.
            record(led, directory.marked());
        }
        if (active.get() >= StorageFormat.NEWEST) {
            return "";
        }
        Map<Long, String> others = otherMembers(led);
        others.putAll(gateways.get());
        Map<Long, NodeStatus> responses = peers.statusOfAll(others, Peers.STATUS_MILLIS, ports.scheduler());
        int supported = Releases.PROTOCOL;
        int wanted = Math.max(format, directory.marked());
        String reason = "";
        for (long id : others.keySet()) {
            NodeStatus node = responses.get(id);
            if (node == null || node.id() != id || ClusterIds.differ(membership.clusterId(), node.clusterId())) {
                return reasonFor(id, null);
            }
            supported = Math.min(supported, node.protocol());
            wanted = Math.max(wanted, node.format());
            if (reason.isEmpty() && node.protocol() < format) {
                reason = reasonFor(id, node);
            }
        }
        // The coordinator admits no new node below its own mark, so the members cannot change for the worse.
        if (wanted > active.get() && wanted <= supported) {
            String failure = markAll(led, wanted);
            if (failure != null) {
                return active.get() >= format ? "" : failure;
            }
            record(led, wanted);
        }
        return reason;
    }

    /** Marks the directories of all members. Returns the first failure, or null. */
    private @Nullable String markAll(LedRegion led, int format) {
        // A node that joins after this mark gets the format with its admission, so the members are read afterwards.
        directory.raise(format);
        for (long id : otherMembers(led).keySet()) {
            try {
                rpc.send(id, MARK, (long) format, MARK_NANOS).await();
            } catch (NokvException e) {
                return "node " + id + " has not stored format " + format + " (" + e.getMessage() + ")";
            }
        }
        return null;
    }

    /** Returns the addresses of the other nodes that store data. */
    private Map<Long, String> otherMembers(LedRegion led) {
        Map<Long, String> others = new TreeMap<>();
        for (Member member : MemberList.read(RootRows.of(led.engine())).present()) {
            String address = membership.addressOf(member.id());
            if (member.state() != Member.State.GATEWAY && member.id() != membership.id()) {
                others.put(member.id(), address == null ? member.address() : address);
            }
        }
        return others;
    }

    private void record(LedRegion led, int format) {
        recording.acquire();
        try {
            if (format > recorded(led)) {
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
