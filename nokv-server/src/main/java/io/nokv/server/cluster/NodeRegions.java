package io.nokv.server.cluster;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.runtime.MountRegions;
import io.nokv.kv.cluster.KvNode;
import io.nokv.kv.leader.Leaderships;
import io.nokv.kv.leader.LedRegion;
import io.nokv.proto.cluster.v1.ListRegionsResponse;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongFunction;

/** The regions of which a node has replicas, and the mounts in them. Thread-safe. */
final class NodeRegions implements ApplyObserver {
    /** The root: the region that a cluster begins with. */
    static final long FIRST = 1;

    private final KvNode kv;
    private final NodeNamespace namespace;
    private final LongFunction<String> addressOf;
    private final RegionMap known = new RegionMap();
    private volatile RaftStore store;

    /** @param addressOf where the other nodes are, by id */
    NodeRegions(KvNode kv, NodeNamespace namespace, LongFunction<String> addressOf) {
        this.kv = kv;
        this.namespace = namespace;
        this.addressOf = addressOf;
    }

    /** Begins to work: {@code opened} is open, and has had this for its observer. */
    void start(RaftStore opened) {
        store = opened;
        look();
        kv.start(opened);
    }

    /** Sees which regions are here: of those that come back as they were nobody tells. */
    void look() {
        for (RegionStatus status : store.regions()) {
            if (status.region() != null && !status.region().equals(known.get(status.regionId()))) {
                changed(status.region());
            }
        }
    }

    @Override
    public void changed(RegionDescriptor region) {
        known.changed(region);
        kv.changed(region);
    }

    @Override
    public void replaced(RegionDescriptor region, long index) {
        changed(region);
    }

    @Override
    public void leads(RegionDescriptor region, long term, boolean now) {
        changed(region);
        kv.leads(region, term, now);
    }

    @Override
    public void gone(RegionDescriptor region) {
        known.gone(region);
        kv.gone(region);
    }

    KvNode kv() {
        return kv;
    }

    NodeNamespace namespace() {
        return namespace;
    }

    /** By range. */
    List<RegionDescriptor> all() {
        return known.ordered();
    }

    /** Null when this node does not lead it. */
    LedRegion ledStore(long id) {
        return kv.led(id);
    }

    /** The regions as this node sees them, with their mounts. */
    ListRegionsResponse list() {
        return known.list(mounts(), store);
    }

    /** Where the node that leads a region is reached; null when that is this one, or nobody knows. */
    String leaderAddress(long id) {
        RegionStatus status = store == null ? null : store.status(id);
        return status == null || status.leaderStoreId() == 0 || status.leaderStoreId() == store.storeId()
                ? null
                : addressOf.apply(status.leaderStoreId());
    }

    /** Whether the root's leader is unknown or silent. A node that does not vote never gives its leader up. */
    boolean isCutOffFromRoot() {
        RegionStatus status = store.status(FIRST);
        return !kv.leadsRoot() && (status == null || leaderAddress(FIRST) == null
                || store.silentNanos(status.leaderStoreId()) >= RegionKeeper.SILENT_NANOS);
    }

    Leaderships leaderships() {
        return kv.leaderships();
    }

    /** The region that one was merged into; null when it was not. */
    RegionDescriptor successor(long id) {
        return known.successor(id);
    }

    /** By name, with their numbers. */
    SortedMap<String, Long> mounts() {
        SortedMap<String, Long> mounts = new TreeMap<>();
        namespace.executor().get().mountNames().forEach((number, name) -> mounts.put(name, number));
        return mounts;
    }

    /** MOUNT_NOT_FOUND. */
    long number(String mount) {
        Long number = mounts().get(mount);
        if (number == null) {
            throw new NamespaceException(Reason.MOUNT_NOT_FOUND, "there is no mount " + mount);
        }
        return number;
    }

    /** The region that has the first rows of a mount. */
    RegionDescriptor regionOf(String mount, long number) {
        for (RegionDescriptor region : known.ordered()) {
            if (MountRegions.has(region.range(), number)) {
                return region;
            }
        }
        throw new NamespaceException(Reason.OVERLOADED, "this node has no replica of mount " + mount + " yet");
    }
}
