package io.nokv.raft.store.replica;

import io.nokv.base.error.Invariant;
import io.nokv.base.port.Clock;
import io.nokv.base.port.Entropy;
import io.nokv.base.port.Promise;
import io.nokv.raft.core.Entry;
import io.nokv.raft.core.LogSource;
import io.nokv.raft.core.Message;
import io.nokv.raft.core.Ready;
import io.nokv.raft.core.Replica;
import io.nokv.raft.core.Restored;
import io.nokv.raft.core.Snapshot;
import io.nokv.raft.core.Standing;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionEpoch;
import io.nokv.raft.region.RegionRefusal;
import io.nokv.raft.storage.RaftLogs;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.RaftStoreOptions;
import io.nokv.raft.store.RaftStoreSetup;
import io.nokv.raft.store.RegionStatus;
import io.nokv.raft.store.RegionStatus.State;
import io.nokv.raft.store.TopologyOutcome;
import io.nokv.raft.store.state.Counters;
import io.nokv.raft.store.state.DeviceRoom;
import io.nokv.raft.store.state.ExecutionLog;
import io.nokv.raft.store.state.RegionRecord;
import io.nokv.raft.store.state.Requests;
import io.nokv.raft.store.state.StoreKeys;
import io.nokv.raft.store.state.StoreMessenger;
import io.nokv.raft.store.state.StoreRules;
import java.util.List;
import java.util.TreeMap;

/**
 * One region on this store: its replica, when it runs, and who waits for something of it. Used by its loop alone, but for
 * what is volatile or final.
 */
public final class HostedRegion implements LogSource {
    private static final System.Logger LOG = System.getLogger("io.nokv.raft.store");
    private static final RegionEpoch NO_EPOCH = new RegionEpoch(0, 0);

    public final long id;
    public final EventLoop loop;
    private final RaftStoreOptions options;
    private final RaftLogs logs;
    private final Clock clock;
    private final Entropy entropy;
    private final ApplyObserver observer;
    private final long ownStoreId;
    private final StoreRules rules;
    private final Counters counters;
    private final StoreHealth health;
    private final RegionTable table;
    private final StoreMessenger messenger;
    private final StoreHeartbeats heartbeats;
    private final Backpressure backpressure;
    private final DeviceRoom deviceRoom;
    private final Requests requests = new Requests();
    private final RegionRequestHandler requestHandler;
    private final LeasedReads leasedReads;
    private final UninitializedReplica uninitialized;
    private final ObservedLeader observedLeader = new ObservedLeader();
    private final LogCutter cutter;
    private final SnapshotSource snapshots;
    private final Hibernation hibernation;
    private final MergeDriver merge;
    private final AutoSplit autoSplit;
    /** The loop asks its replica at the end of the turn. */
    boolean touched;
    /** The loop has it among those that tick. */
    boolean ticks;
    /** The loop has it among those in which somebody waits for the state machine. */
    boolean waits;
    private long peerId;
    /** Null unless it runs. */
    private Replica replica;
    private AppliedRegion applied;
    /** State machines of earlier lives have been replaced: their replicas do not begin any more. */
    private int opensFrom;
    private int owed;
    private boolean led;
    private boolean announced;
    /** Stores of senders that the record does not name; mostly null. */
    private TreeMap<Long, Long> heardFrom;
    private volatile int life;
    private volatile State state = State.WAITING;
    /** As of what is applied; null while the region waits for its first snapshot. */
    private volatile RegionRecord record;
    /** Whether a split on this store has created the region. Guarded by the monitor of the {@link RegionTable}. */
    boolean isSplitOff;
    /** Why it is STOPPED. */
    private volatile String stopped = "";
    private volatile RegionStatus status;

    public HostedRegion(long id, EventLoop loop, RaftStoreSetup setup, StoreRules rules, Counters counters,
            ExecutionLog executionLog, StoreHealth health, RegionTable table, StoreMessenger messenger,
            StoreHeartbeats heartbeats, Backpressure backpressure, DeviceRoom deviceRoom, RegionServices services) {
        this.id = id;
        this.loop = loop;
        this.options = setup.options();
        this.logs = setup.logs();
        this.clock = setup.ports().clock();
        this.entropy = setup.ports().entropy();
        this.observer = setup.observer();
        this.ownStoreId = setup.storeId();
        this.rules = rules;
        this.counters = counters;
        this.health = health;
        this.table = table;
        this.messenger = messenger;
        this.heartbeats = heartbeats;
        this.backpressure = backpressure;
        this.deviceRoom = deviceRoom;
        this.requestHandler = new RegionRequestHandler(this, setup, counters);
        this.leasedReads = new LeasedReads(this, rules, counters, clock);
        this.uninitialized = new UninitializedReplica(this, setup, health, table, messenger, services);
        this.cutter = new LogCutter(this, setup);
        this.snapshots = new SnapshotSource(this, setup, counters, services);
        this.hibernation = new Hibernation(this, setup, rules, counters, table, messenger, heartbeats, services);
        this.merge = new MergeDriver(this, setup, rules, table, messenger);
        this.autoSplit = new AutoSplit(this, setup, rules, counters, executionLog, services);
        publish();
    }

    // ---- what it is, for any flow --------------------------------------------------------------------------------

    public RegionStatus status() {
        return status;
    }

    public RegionRecord record() {
        return record;
    }

    public State state() {
        return state;
    }

    public int life() {
        return life;
    }

    public long peerId() {
        return peerId;
    }

    // ---- what it is, on the loop ---------------------------------------------------------------------------------

    /** Null unless it runs. */
    public Replica replica() {
        return replica;
    }

    boolean isLeader() {
        return replica != null && replica.isLeader();
    }

    boolean isAwake() {
        return hibernation.isAwake();
    }

    public RegionRequestHandler requestHandler() {
        return requestHandler;
    }

    public LeasedReads leasedReads() {
        return leasedReads;
    }

    Requests requests() {
        return requests;
    }

    public Hibernation hibernation() {
        return hibernation;
    }

    public MergeDriver merge() {
        return merge;
    }

    public AutoSplit autoSplit() {
        return autoSplit;
    }

    public SnapshotSource snapshots() {
        return snapshots;
    }

    public LogCutter cutter() {
        return cutter;
    }

    AppliedRegion applied() {
        return applied;
    }

    /** The store that leads it, by all that is known here; 0 when nobody knows. */
    long leaderStore() {
        return replica == null ? uninitialized.leaderStore() : storeOf(replica.leader());
    }

    /** 0 when unknown. */
    long storeOf(long peer) {
        RegionRecord now = record;
        Peer known = now == null ? null : now.region().peer(peer);
        if (known != null) {
            return known.storeId();
        }
        return heardFrom == null ? 0 : heardFrom.getOrDefault(peer, 0L);
    }

    private void heard(long peer, long fromStore) {
        heardFrom = heardFrom == null ? new TreeMap<>() : heardFrom;
        if (heardFrom.size() < 16) {
            heardFrom.put(peer, fromStore);
        }
    }

    /** What leases and promises are measured by: others go on while this machine sleeps. */
    public long now() {
        return clock.bootNanos();
    }

    // ---- life ----------------------------------------------------------------------------------------------------

    /** It is known by its id alone and waits for a snapshot, for {@code peer}. */
    public void expect(long peer) {
        peerId = peer;
    }

    /**
     * Its state machine is being brought here or replaced: nothing runs meanwhile.
     *
     * @param newLife the replica of a state machine of an earlier life, which somebody may be about to open, does not begin any more
     */
    public void opening(int newLife) {
        opensFrom = newLife;
        leasedReads.withdraw();
        if (replica != null) {
            replica = null;
            requests.end("the replica is being replaced", new RegionRefusal.NotLeader(id, 0));
            announce(false);
        }
        life = 0;
        state = State.OPENING;
        // Readers check the status after each read, so it must change before the rows are replaced.
        publish();
        loop.touch(this);
    }

    /**
     * The replica runs from now on.
     *
     * @param fresh it never ran on this store: it has promised nothing to anybody
     * @param campaign whether it is to lead, if it can
     */
    public void open(AppliedRegion machine, Restored restored, boolean fresh, boolean campaign) {
        Peer own = machine.region().peerOn(ownStoreId);
        if (own == null || state == State.STOPPED || machine.life < opensFrom) {
            return;
        }
        peerId = own.id();
        applied = machine;
        owed = 0;
        life = machine.life;
        setRecord(machine.record);
        state = machine.record.frozen() == null ? State.SERVING : State.FROZEN;
        // It may have voted since the log was read, as long as it was not here.
        replica = new Replica(peerId, options.replica(), entropy,
                restored.with(logs.hardState(id)), this, now());
        if (fresh) {
            replica.promisedNothing();
        }
        hibernation.opened();
        heartbeats.peersChanged();
        merge.changed();
        if (campaign) {
            replica.campaign(now());
        }
        uninitialized.opened().forEach(message -> replica.receive(message, now()));
        loop.touch(this);
    }

    /** Something that cannot be mended has happened; the region takes no part any more. */
    public void stop(String why) {
        stopped = why;
        leasedReads.withdraw();
        state = State.STOPPED;
        hibernation.end();
        life = 0;
        replica = null;
        announce(false);
        requests.end(why, degraded());
        merge.settle(new TopologyOutcome.Unknown(why));
        loop.touch(this);
    }

    /** What a restart found cannot be used: it has its range, serves nothing, and waits to be removed. */
    public void degrade(RegionRecord as, String why) {
        Peer own = as.region().peerOn(ownStoreId);
        peerId = own == null ? 0 : own.id();
        setRecord(as);
        heartbeats.peersChanged();
        stop(why);
    }

    /** To whoever asks something of it while it is STOPPED. */
    public RegionRefusal degraded() {
        return new RegionRefusal.Degraded(id, stopped);
    }

    /** It is not here any more, or will not be soon: nobody gets anything from it. */
    public void ended() {
        opensFrom = Integer.MAX_VALUE;
        leasedReads.withdraw();
        life = 0;
        replica = null;
        state = State.OPENING;
        hibernation.end();
        announce(false);
        requests.end("the replica left the store", new RegionRefusal.RegionNotFound(id));
        requests.endFollowing();
        // Readers check the status after each read, so it must change before the rows are deleted.
        publish();
    }

    private void setRecord(RegionRecord next) {
        record = next;
        table.rangeChanged(this, next.region().range());
    }

    private void announce(boolean leads) {
        if (announced != leads) {
            announced = leads;
            observer.leads(record.region(), replica == null ? 0 : replica.term(), leads);
        }
    }

    // ---- messages ------------------------------------------------------------------------------------------------

    public void received(long fromStore, RegionEpoch epoch, Message message) {
        if (health.isReadOnly()) {
            observedLeader.received(fromStore, message);
            loop.touch(this);
            return;
        }
        if (replica == null) {
            uninitialized.received(fromStore, epoch, message);
            loop.touch(this);
            return;
        }
        RegionDescriptor region = record.region();
        if (region.peer(message.from()) == null) {
            if (epoch.confVersion() < region.epoch().confVersion()) {
                messenger.sendStale(fromStore, id, message.from(), region, false);
                return;
            }
            heard(message.from(), fromStore);
        }
        if (message.to() != peerId) {
            counters.droppedUnknown.increment();
            return;
        }
        if (!hibernation.admits(message)) {
            return;
        }
        if (message instanceof Message.Append append && !append.entries().isEmpty()) {
            if (!deviceRoom.isThere()) {
                // As if it was lost: the leader sends it again, and is heard by its heartbeats meanwhile.
                counters.droppedIn.increment();
                return;
            }
            deviceRoom.wrote(Entry.bytes(append.entries()));
        }
        try {
            if (!(message instanceof Message.InstallSnapshot install) || !uninitialized.fetches(fromStore, install)) {
                replica.receive(message, now());
            }
        } catch (RuntimeException | Error e) {
            health.stopped(this, e);
        }
        loop.touch(this);
    }

    void unreachable(long toStore) {
        Peer peer = replica == null ? null : record.region().peerOn(toStore);
        if (peer != null) {
            replica.unreachable(peer.id());
            loop.touch(this);
        }
    }

    /** Says {@code message} in the name of the replica, or of what will become one. */
    void send(Message message) {
        long to = storeOf(message.to());
        if (to != 0) {
            send(to, message);
        }
    }

    void send(long toStore, Message message) {
        RegionRecord now = record;
        loop.outbox().add(toStore, id, now == null ? NO_EPOCH : now.region().epoch(), message);
    }

    // ---- the replica's owner -------------------------------------------------------------------------------------

    void tick() {
        if (replica == null) {
            uninitialized.tick();
            return;
        }
        try {
            if (!hibernation.holdsTick()) {
                replica.tick(now());
            }
            long leased = leasedReads.takeCount();
            if (leased > 0) {
                autoSplit.asked(leased);
                hibernation.busy();
            }
            requests.noteCommitIndex(replica.committed(), loop.ticks() + options.limits().proposalTicks());
            int expired = requests.expire(loop.ticks());
            counters.timedOut.add(expired);
            hibernation.tick();
            merge.tick();
            snapshots.tick();
            autoSplit.tick();
        } catch (RuntimeException | Error e) {
            health.stopped(this, e);
        }
        loop.touch(this);
    }

    /** Takes what the replica wants done. */
    void collect() {
        if (replica == null) {
            return;
        }
        try {
            for (Ready ready = replica.ready(); ready != null;) {
                leasedReads.publish(replica, state);
                carryOut(ready);
                // One that commits nothing has all there was to do.
                ready = ready.committed().isEmpty() ? null : replica.ready();
            }
            leasedReads.publish(replica, state);
            serve();
            if (waitsForApplied()) {
                loop.waits(this);
            }
            boolean leads = replica.isLeader();
            if (led != leads) {
                led = leads;
                hibernation.leadershipChanged();
            }
            announce(leads && replica.termAt(replica.applied()) == replica.term());
        } catch (RuntimeException | Error e) {
            health.stopped(this, e);
        }
    }

    private void carryOut(Ready ready) {
        Invariant.check(ready.snapshot() == null, "snapshots are installed before the replica hears of them");
        ready.messages().forEach(this::send);
        if (ready.persists() || !ready.afterPersist().isEmpty()) {
            if (ready.mustSync() || owed > 0) {
                owed++;
                loop.persist(this, life, ready);
            } else {
                // A commit index alone may be written with whatever comes next.
                replica.persisted(ready.number());
                ready.afterPersist().forEach(this::send);
            }
        }
        if (!ready.committed().isEmpty()) {
            handOver(ready);
        }
        ready.reads().forEach(read -> requests.decided(read, requestHandler.notLeader()));
    }

    private void handOver(Ready ready) {
        long bytes = Entry.bytes(ready.committed());
        if (backpressure.handedOver(bytes)) {
            replica.holdBack(true);
            counters.applyPauses.increment();
            loop.heldBack(this);
        }
        loop.apply(new ApplyWork.Entries(applied, ready.committed(),
                requests.committed(ready.committed(), requestHandler.notLeader()),
                ready.membership(), bytes));
    }

    /** There is room for what it commits again. */
    void goOn() {
        if (replica != null) {
            replica.holdBack(false);
            loop.touch(this);
        }
    }

    void persisted(int ofLife, Ready ready) {
        if (ofLife != life || replica == null) {
            return;
        }
        owed--;
        if (ready.persists()) {
            replica.persisted(ready.number());
        }
        ready.afterPersist().forEach(this::send);
        loop.touch(this);
    }

    /**
     * The state machine is at {@code index}.
     *
     * @param changed null when the region is as it was
     */
    void applied(int ofLife, long index, RegionRecord changed, long bytes) {
        if (ofLife != life || replica == null) {
            return;
        }
        try {
            if (changed != null) {
                setRecord(changed);
                state = changed.frozen() == null ? State.SERVING : State.FROZEN;
                if (state == State.FROZEN) {
                    requests.refuseReads(new RegionRefusal.Frozen(id));
                }
            }
            replica.applied(index);
            if (changed != null) {
                // Members are to know of a new range as soon as this store does.
                replica.tellCommit();
            }
            serve();
            cutter.applied(bytes);
            autoSplit.wrote(bytes);
            if (changed != null) {
                heartbeats.peersChanged();
                merge.changed();
                hibernation.changed();
            }
        } catch (RuntimeException | Error e) {
            health.stopped(this, e);
        }
        loop.touch(this);
    }

    /** Whether somebody waits for the state machine. */
    boolean waitsForApplied() {
        return requests.waitsForApplied();
    }

    /** See {@link io.nokv.raft.store.RaftStore#awaitApplied}. */
    public void awaitApplied(long index, Promise<Boolean> reached) {
        if (opensFrom == Integer.MAX_VALUE) {
            reached.complete(false);
            return;
        }
        requests.follow(index, reached);
        loop.touch(this);
    }

    /** See {@link io.nokv.raft.store.RaftStore#tellCommit}. */
    public void tellCommit() {
        if (replica != null) {
            replica.tellCommit();
            loop.touch(this);
        }
    }

    private void serve() {
        if (state == State.SERVING) {
            requests.reached(replica.applied());
        }
        if (requests.hasServable(replica.applied())) {
            int served = requests.serve(replica.applied(),
                    new RegionPermission(this, life, record.region(), replica.applied()));
            counters.reads.add(served);
        }
    }

    /** Children came to be; who led the parent wants to lead them. */
    public void splitOff(List<AppliedRegion> children) {
        for (AppliedRegion child : children) {
            table.open(child, new StoreKeys.Applied(child.index, child.term), isLeader(), null);
        }
    }

    // ---- the log -------------------------------------------------------------------------------------------------

    @Override
    public List<Entry> entries(long from, long to, long maxBytes) {
        return logs.entries(id, from, to, maxBytes);
    }

    @Override
    public Snapshot snapshot() {
        return snapshots.current();
    }

    // ---- what it shows -------------------------------------------------------------------------------------------

    /** Makes what it is now known to everybody. */
    void publish() {
        RegionStatus before = status;
        Replica running = replica;
        RegionDescriptor region = record == null ? null : record.region();
        if (running == null) {
            status = new RegionStatus(id, region, peerId, state, Standing.FOLLOWER, 0, observedLeader.store(), 0, 0, 0,
                    0, isAwake());
        } else if (!isShown(running, region)) {
            if (running.lacksEntries() && !status.lacksEntries()) {
                LOG.log(System.Logger.Level.WARNING, "the log of region " + id
                        + " lacks entries that this node has acknowledged, perhaps because its data directory was "
                        + "restored from an older copy; fetching them from the leader");
            }
            status = new RegionStatus(id, region, peerId, state, running.standing(), running.term(), leaderStore(),
                    running.baseIndex() + 1, running.lastIndex(), running.committed(), running.applied(), isAwake(),
                    running.lacksEntries());
        }
        if (before != null && before != status && differsInLayout(before, status)) {
            counters.revision.incrementAndGet();
        }
    }

    private static boolean differsInLayout(RegionStatus before, RegionStatus now) {
        return before.region() != now.region() || before.state() != now.state() || before.standing() != now.standing()
                || before.term() != now.term() || before.leaderStoreId() != now.leaderStoreId()
                || before.peerId() != now.peerId() || before.lacksEntries() != now.lacksEntries();
    }

    /** Whether {@link #status} says it all; most turns of a follower change nothing. */
    private boolean isShown(Replica running, RegionDescriptor region) {
        RegionStatus shown = status;
        return shown != null && shown.lastIndex() == running.lastIndex() && shown.committed() == running.committed()
                && shown.applied() == running.applied() && shown.term() == running.term()
                && shown.standing() == running.standing() && shown.leaderStoreId() == leaderStore()
                && shown.firstIndex() == running.baseIndex() + 1 && shown.region() == region
                && shown.state() == state && shown.peerId() == peerId && shown.awake() == isAwake()
                && shown.lacksEntries() == running.lacksEntries();
    }
}
