package io.nokv.cluster.member;

import io.nokv.base.error.NokvException;
import io.nokv.base.format.StorageFormat;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Ports;
import io.nokv.control.members.Member;
import io.nokv.control.members.MemberList;
import io.nokv.control.node.RootFollower;
import io.nokv.control.root.RootRows;
import io.nokv.control.schedule.Scheduling;
import io.nokv.lsm.DiskReserve;
import io.nokv.lsm.Engine;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionEpoch;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.transport.StoreAddresses;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** What a node knows of the members of its cluster, itself included, and how it comes to be one of them. Thread-safe. */
public final class Membership implements StoreAddresses, AutoCloseable {
    /** Starts the problem of a node whose directory is empty although its cluster exists. */
    public static final String NO_DATA = "has no data";

    private static final System.Logger LOG = System.getLogger(Membership.class.getName());
    /** Founders that start within this many polls of each other log nothing. */
    private static final int QUIET_ROUNDS = 20;
    private static final int OUTDATED_CHECKS = 150;
    private static final long OUTDATED_PAUSE_NANOS = 200_000_000L;
    private static final long CHECK_MILLIS = 1_500;
    private static final long ASK_AGAIN_NANOS = 100_000_000L;
    private static final long LOOK_NANOS = 500_000_000L;

    private final NodeSettings configured;
    private final RootFollower follower;
    private final Engine engine;
    private final Peers peers;
    private final Ports ports;
    private final Consumer<String> onRefused;
    private final ClusterFence fence;
    private final DirectoryProgress progress;
    private final DirectoryFormat format;
    private final FairMutex storing;
    /** The data directories of all founders by node id, if this process saw the founding. */
    private volatile Map<Long, String> founderDirectories = Map.of();
    private volatile boolean foundersRespond = true;
    private volatile NodeIdentity identity;
    private volatile boolean closed;
    private volatile String waitsFor = "starting";

    /**
     * @param onRefused hears why the cluster says that this node is no member
     */
    public Membership(NodeIdentity identity, NodeSettings configured, RootFollower follower, Engine engine, Peers peers,
            Ports ports, Consumer<String> onRefused) {
        this.identity = identity;
        this.configured = configured;
        this.engine = engine;
        this.peers = peers;
        this.ports = ports;
        this.onRefused = onRefused;
        this.follower = follower;
        this.format = new DirectoryFormat(ports, true);
        this.progress = new DirectoryProgress(identity, this::clusterId, engine, ports);
        this.fence = new ClusterFence(this::clusterId, progress, format, ports, onRefused);
        this.storing = new FairMutex(ports.scheduler());
    }

    /** Starts to read the members periodically. */
    public void follow() {
        ports.scheduler().after(LOOK_NANOS, "members", () -> {
            if (!closed) {
                look();
                progress.save(false);
                follow();
            }
        });
    }

    /** Reads the members in this node's replica of the root, if it has one. */
    public void look() {
        try {
            follower.readReplica();
            storeAddresses();
        } catch (NokvException e) {
            if (!closed) {
                throw e;
            }
        }
    }

    /** Keeps the addresses in the identity file current: a node without a replica of the root has no others after a restart. */
    private void storeAddresses() {
        Map<Long, String> current = new TreeMap<>();
        members().present().forEach(member -> current.put(member.id(), member.address()));
        try {
            keep(stored -> stored.began() && !current.isEmpty() && !closed ? stored.withMembers(current) : stored);
        } catch (NokvException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot store the addresses of the cluster members yet", e);
        }
    }

    // ---- what it knows -------------------------------------------------------------------------------------------

    /** Of this node. */
    public long id() {
        return identity.node();
    }

    /** Returns whether this node is a gateway, and so no member itself. */
    public boolean isGateway() {
        return Member.isGatewayId(id());
    }

    /** Returns the address at which other nodes reach this one. */
    public String address() {
        return identity.address();
    }

    public MemberList members() {
        return follower.members();
    }

    /** Returns whether the cluster has removed this node. */
    public boolean isRemoved() {
        return members().get(id()) instanceof Member self && self.isRemoved();
    }

    public NodeIdentity identity() {
        return identity;
    }

    public DirectoryProgress progress() {
        return progress;
    }

    public DirectoryFormat format() {
        return format;
    }

    public ClusterFence fence() {
        return fence;
    }

    /** Returns the id of the cluster that the stored rows belong to, else the one that this node was admitted to; empty while unknown. */
    @Override
    public String clusterId() {
        String stored = members().clusterId();
        return stored.isEmpty() ? identity.cluster() : stored;
    }

    /** The configuration wins for those that it names, so that a whole cluster can move. Null when nobody knows. */
    @Override
    public String addressOf(long id) {
        String named = configured.members().get(id);
        Member known = members().get(id);
        return named != null ? named : known != null ? known.address() : identity.members().get(id);
    }

    @Override
    public int nodeProtocol() {
        return Releases.PROTOCOL;
    }

    @Override
    public int requiredNodeProtocol() {
        return format.marked();
    }

    /** Returns every address that this node knows for a member, its own included. */
    public List<String> knownAddresses() {
        List<String> addresses = new ArrayList<>(identity.members().values());
        addresses.add(identity.address());
        members().present().forEach(member -> addresses.add(member.address()));
        return addresses;
    }

    /** Those that are in, and where. */
    public TreeMap<Long, String> addresses() {
        TreeMap<Long, String> addresses = new TreeMap<>();
        members().present().forEach(member -> addresses.put(member.id(), addressOf(member.id())));
        return addresses.isEmpty() ? new TreeMap<>(identity.members()) : addresses;
    }

    public int size() {
        return addresses().size();
    }

    /** Returns the id and the members of the cluster, for the case that this node is its first leader. */
    public MemberList founders() {
        SortedMap<Long, Member> founders = new TreeMap<>();
        identity.members().forEach((id, address) -> founders.put(id, new Member(id, address,
                id == id() ? identity.directory() : founderDirectories.getOrDefault(id, ""), Member.State.ACTIVE)));
        return new MemberList(
                clusterId().isEmpty() ? HexFormat.of().toHexDigits(ports.entropy().nextLong()) : clusterId(), founders);
    }

    // ---- how it becomes a member ---------------------------------------------------------------------------------

    /**
     * Waits until this node, whose data directory is new, may take part. An empty directory must not pass for one that was lost. So either all
     * initial members respond and are new, or the leader of an existing cluster admits this node.
     *
     * @return false if the cluster rejects this node, or this is closed
     */
    public boolean awaitFounders() {
        Map<Long, String> others = new TreeMap<>(identity.members());
        others.keySet().remove(id());
        others.replaceAll((id, _) -> addressOf(id));
        String logged = "";
        for (int round = 0; !closed; round++) {
            Map<Long, NodeStatus> answers = peers.statusOfAll(others, Peers.STATUS_MILLIS, ports.scheduler());
            // A machine that has replaced an initial member has another id, and speaks for its cluster all the same.
            answers.entrySet()
                    .removeIf(answer -> Releases.isOutdated(answer.getValue()) || answer.getValue().isMigrating()
                            || (answer.getValue().id() != answer.getKey() && answer.getValue().clusterId().isEmpty()));
            foundersRespond = answers.size() == others.size();
            if (foundersRespond
                    && answers.entrySet().stream().allMatch(answer -> answer.getValue().id() == answer.getKey())
                    && found(answers)) {
                return true;
            }
            List<String> clusters = answers.values().stream().map(NodeStatus::clusterId).filter(id -> !id.isEmpty())
                    .distinct().toList();
            List<String> led = answers.entrySet().stream().filter(answer -> answer.getValue().leaderId() != 0)
                    .map(answer -> others.get(answer.getKey())).toList();
            if (clusters.size() == 1 && !led.isEmpty()) {
                // That leader may have lost its majority with this node's disk, and then never responds.
                waitsFor = withoutLeader(clusters.getFirst());
                JoinResult.Admitted answer = introduction(() -> led);
                if (answer != null) {
                    // The rows come by snapshot: the cluster need not have begun with these members.
                    keep(stored -> NodeStart.joined(stored, answer));
                }
                return answer != null;
            }
            waitsFor = clusters.isEmpty()
                    ? "is waiting for nodes " + others.keySet().stream().filter(id -> !answers.containsKey(id)).toList()
                            + ": a new cluster starts only when all its members are running"
                    : clusters.size() == 1
                            ? withoutLeader(clusters.getFirst())
                            : NO_DATA + ", and the other members belong to different clusters " + clusters;
            if (round >= QUIET_ROUNDS && !waitsFor.equals(logged)) {
                logged = waitsFor;
                LOG.log(System.Logger.Level.WARNING, "this node " + logged + ". If it should have data, check that its"
                        + " disk is mounted; if a majority of the disks is lost, see nokv cluster recover --help");
            }
            ports.scheduler().pause(ASK_AGAIN_NANOS);
        }
        return false;
    }

    private static String withoutLeader(String cluster) {
        return NO_DATA + " and is waiting for a leader of the cluster " + cluster;
    }

    /** Records the id of the new cluster and returns true, unless one of the other initial members belongs to an existing cluster. */
    private boolean found(Map<Long, NodeStatus> others) {
        SortedMap<Long, String> directories = new TreeMap<>(Map.of(id(), identity.directory()));
        others.forEach((id, node) -> directories.put(id, node.directoryId()));
        String cluster = ClusterIds.ofFounders(directories);
        if (others.values().stream()
                .anyMatch(node -> !node.clusterId().isEmpty() && !node.clusterId().equals(cluster))) {
            return false;
        }
        // A founder that has begun has chosen the format. Otherwise it is the newest that all founders support.
        format.raise(others.values().stream()
                .mapToInt(node -> node.clusterId().isEmpty() ? node.protocol() : node.format())
                .reduce(StorageFormat.NEWEST, Math::min));
        founderDirectories = directories;
        identity = identity.inCluster(cluster);
        return true;
    }

    /** Returns false while this node waits for an initial member that does not respond. */
    public boolean foundersRespond() {
        return foundersRespond;
    }

    /**
     * Checks the other members, so that a node whose cluster or directory was replaced is fenced before it votes. A member that has started earlier from an
     * older copy stops at its next poll of this node. This method waits for that, so that the two elect no leader.
     */
    public void checkOthers() {
        Map<Long, String> others = new TreeMap<>();
        addresses().keySet().stream().filter(id -> id != id()).forEach(id -> others.put(id, addressOf(id)));
        for (int attempt = 0; attempt < OUTDATED_CHECKS; attempt++) {
            Map<Long, NodeStatus> responses = peers.statusOfAll(others, CHECK_MILLIS, ports.scheduler());
            for (NodeStatus node : responses.values()) {
                if (progress.isOfAnotherRestore(node)) {
                    onRefused.accept(ClusterFence.ofAnotherRestore(node));
                    return;
                }
            }
            responses.forEach((id, node) -> fence.accepts(others.get(id), node));
            if (responses.values().stream().noneMatch(progress::isOutdated)) {
                return;
            }
            ports.scheduler().pause(OUTDATED_PAUSE_NANOS);
        }
    }

    /** Why it does not take part yet, for people. */
    public String waitsFor() {
        return waitsFor;
    }

    /** Creates the root if this founder is one of its first voters. The others get replicas from the coordinator. */
    public void found(RaftStore store) {
        List<Peer> voters = identity.members().keySet().stream().sorted()
                .limit(Scheduling.replicasFor(identity.members().size())).map(id -> new Peer(id, id)).toList();
        if (voters.stream().anyMatch(voter -> voter.storeId() == id())) {
            store.bootstrap(new RegionDescriptor(RootRows.REGION, KeyRange.ALL, RegionEpoch.FIRST, voters)).await();
        }
        keep(stored -> stored.begun(stored.cluster()));
    }

    /**
     * Tells the cluster which directory this node has, and where it is, and learns which cluster it is.
     *
     * @param leads whether this node serves as the leader
     */
    public void introduce(BooleanSupplier leads) {
        JoinResult.Admitted answer = introduction(() -> leads.getAsBoolean() ? List.of(identity.address()) : others());
        if (answer != null) {
            // On a full disk the cluster's id is stored when the node is reopened.
            if (!engine.isEndedByFullDevice()) {
                keep(stored -> stored.begun(answer.clusterId()));
            }
            look();
        }
    }

    private void keep(UnaryOperator<NodeIdentity> change) {
        storing.acquire();
        try {
            NodeIdentity changed = change.apply(identity);
            if (!changed.equals(identity)) {
                DiskReserve reserve = engine.diskReserve();
                changed.write(reserve == null ? ports.vfs() : reserve.files());
                identity = changed;
            }
        } finally {
            storing.release();
        }
    }

    /** Asks until a leader has answered. Null when this node is no member, or this is closed. */
    private JoinResult.Admitted introduction(Supplier<List<String>> addresses) {
        String told = "";
        while (!closed) {
            for (String address : addresses.get()) {
                // A node of an earlier release would admit this one whatever its cluster is.
                NodeStatus there = peers.status(address, Peers.STATUS_MILLIS);
                if (there == null || !fence.accepts(address, there)) {
                    continue;
                }
                switch (peers.join(address, identity, id(), false)) {
                    case JoinResult.Admitted answer -> {
                        if (!ClusterIds.differ(clusterId(), answer.clusterId())) {
                            format.raise(answer.format());
                            return answer;
                        }
                    }
                    case JoinResult.Rejected(String reason) -> {
                        onRefused.accept(NodeStart.rejection(reason));
                        return null;
                    }
                    case JoinResult.Deferred(String reason) -> {
                        told = NodeStart.tellOnce(reason, told);
                        waitsFor = reason;
                        ports.scheduler().pause(LOOK_NANOS);
                    }
                    case JoinResult.Unavailable _ -> {
                        // Another member may reach the coordinator.
                    }
                }
            }
            ports.scheduler().pause(ASK_AGAIN_NANOS);
        }
        return null;
    }

    /** Where the other members are, as far as this node knows. */
    private List<String> others() {
        TreeSet<Long> ids = new TreeSet<>(identity.members().keySet());
        members().present().forEach(member -> ids.add(member.id()));
        ids.remove(id());
        return ids.stream().map(this::addressOf).toList();
    }

    @Override
    public void close() {
        closed = true;
        progress.save(true);
    }
}
