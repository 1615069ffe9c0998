package io.nokv.fsmeta.runtime;

import io.nokv.base.port.Ports;
import io.nokv.control.coordinator.Coordinator;
import io.nokv.control.node.ControlNode;
import io.nokv.control.node.LocalRegions;
import io.nokv.control.regions.Boundary;
import io.nokv.control.root.RootLog;
import io.nokv.control.root.RootReader;
import io.nokv.control.route.Route;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.kv.client.SnapshotReader;
import io.nokv.kv.cluster.KvNode;
import io.nokv.kv.gc.SafePoints;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.mvcc.DeadRows;
import io.nokv.kv.replica.ReplicaCopy;
import io.nokv.kv.store.KvStore;
import io.nokv.lsm.Engine;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.TopologyOutcome;
import java.util.List;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/** Connects the control plane of a node to its key-value store and to the namespace's keys. It uses only ports, so the simulator runs it unchanged. Thread-safe. */
public final class ControlPlane {
    private static final int MIN_LOAD_SAMPLES = 16;

    private final ControlNode node;
    private final KvNode kv;
    private final Engine engine;
    private final Ports ports;
    private volatile long storeId;
    private volatile @Nullable MountEvents mounts;

    /** @param engine of the node */
    public ControlPlane(ControlNode node, KvNode kv, Engine engine, Ports ports) {
        this.node = node;
        this.kv = kv;
        this.engine = engine;
        this.ports = ports;
    }

    public ControlNode node() {
        return node;
    }

    /** Starts the heartbeats. Call it before {@link KvNode#start}. */
    public void start(RaftStore store) {
        storeId = store.storeId();
        kv.announceFirst(this::firstTopics);
        node.start(store, new Regions());
    }

    /** Implements {@link KvNode.Host#leadRoot}: starts the coordinator, and makes every commit of the root write its events. Waits. */
    public AutoCloseable leadRoot(LedRegion root) {
        RootLog log = new RootLog(root.engine(), RootLog.RETAINED_EVENTS, ports);
        MountEvents events = new MountEvents(log);
        events.load(rootRows());
        root.writes()
                .writeCommitsWith((batch, mutations) -> MountEvents.concern(mutations)
                        ? events.submit(batch, mutations, this::mountsChanged)
                        : root.engine().submit(batch));
        mounts = events;
        Runnable end = node.coordinate(new Coordinator.Root(root.engine(), log,
                new Route(root.region(), storeId, root.term()), root::requireLease, events));
        return end::run;
    }

    /** Returns the reader for a new leader of the root. The root issues no timestamp yet, so no commit is in flight. */
    private SnapshotReader rootRows() {
        return new SnapshotReader(
                new KvStore(engine, engine, new DeadRows(Integer.MAX_VALUE, _ -> {}), () -> SafePoints.NONE, () -> 0),
                Timestamp.MAX.previous());
    }

    /** Returns the topic that makes all commits carry footprints, if the leases of an earlier leader may be valid. */
    private List<Long> firstTopics() {
        return rootRows().get(Keys.leaseFlag()) == null ? List.of() : List.of(Topic.LEASES_BEGIN.of(Keys.SYSTEM_MOUNT));
    }

    private void mountsChanged() {
        Coordinator coordinator = node.coordinator();
        if (coordinator != null) {
            coordinator.mountsChanged();
        }
    }

    /** Returns the names of the mounts by number, without asking another node: all on the coordinator, otherwise those in this node's replica of the root. */
    public NavigableMap<Long, String> mountNames() {
        MountEvents events = mounts;
        return events != null && node.coordinator() != null
                ? events.names()
                : MountEvents
                        .namesIn(new RootReader(range -> ReplicaCopy.localRows(engine, range)).state().checkpoint());
    }

    private final class Regions implements LocalRegions {
        @Override
        public long commits(long region) {
            LedRegion led = kv.led(region);
            return led == null ? 0 : led.writes().commits();
        }

        @Override
        public long reads(long region) {
            LedRegion led = kv.led(region);
            return led == null ? 0 : led.reads();
        }

        @Override
        public List<Long> takeUsed() {
            return kv.activity().takeUsed();
        }

        @Override
        public long bytes(RegionDescriptor region) {
            return SplitPoints.bytes(engine, region.range());
        }

        @Override
        public @Nullable Boundary sizeSplit(RegionDescriptor region, boolean insideDirectory) {
            return SplitPoints.bySize(engine, region.range(), insideDirectory);
        }

        @Override
        public @Nullable Boundary loadSplit(long region, boolean byReads) {
            return SplitPoints.byLoad(sample(region, byReads));
        }

        @Override
        public @Nullable Boundary hotDirectory(long region, boolean byReads) {
            return SplitPoints.hotDirectory(sample(region, byReads));
        }

        /** Returns one key of each of some recent requests; none if there were too few. */
        private List<byte[]> sample(long region, boolean ofReads) {
            LedRegion led = kv.led(region);
            List<byte[]> keys = led == null ? List.of() : ofReads ? led.sampledReadKeys() : led.writes().sampledKeys();
            return keys.size() < MIN_LOAD_SAMPLES ? List.of() : keys;
        }

        @Override
        public TopologyOutcome split(long region, List<Boundary> keys) {
            return kv.leaderships().cut(region, keys.stream().map(key -> VersionedKey.beginningOf(key.key())).toList());
        }

        @Override
        public TopologyOutcome merge(long region, long target) {
            return kv.leaderships().merge(region, target);
        }
    }
}
