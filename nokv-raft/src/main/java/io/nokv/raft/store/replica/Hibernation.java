package io.nokv.raft.store.replica;

import io.nokv.raft.core.Message;
import io.nokv.raft.core.Replica;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionEpoch;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.RaftStoreOptions;
import io.nokv.raft.store.RaftStoreSetup;
import io.nokv.raft.store.RegionStatus;
import io.nokv.raft.store.state.Control;
import io.nokv.raft.store.state.Counters;
import io.nokv.raft.store.state.RegionRecord;
import io.nokv.raft.store.state.StoreMessenger;
import io.nokv.raft.store.state.StoreRules;
import io.nokv.raft.store.state.Tombstone;
import java.util.TreeMap;

/**
 * Whether a region is awake, still a member, and still needed here. Used by the region's loop alone.
 *
 * <p><b>Hibernation.</b> An idle region does not tick. The leader proposes that when every member has the whole log and knows that it is committed.
 * Each follower that agrees stops ticking and keeps its {@link LeaderSupport}. When all have agreed, the leader stops too, and reads under a
 * {@link StoreLease}. A proposal wakes the region. So does the silence or restart of the leader's store, and the loss of the lease.
 */
public final class Hibernation {
    private final HostedRegion region;
    private final RaftStoreOptions options;
    private final long ownStoreId;
    private final Counters counters;
    private final RegionTable table;
    private final StoreMessenger messenger;
    private final StoreLinks links;
    private final ApplyObserver observer;
    private final StoreRules rules;
    private final RegionServices services;
    private volatile boolean awake;
    /** Of a leader: nothing was asked for so long. */
    private int idleTicks;
    /** The tokens of the peers that have agreed to hibernate; null unless this leader has proposed that. */
    private TreeMap<Long, Long> asleep;
    /** Null unless this is a hibernating leader. */
    private StoreLease lease;
    /** Null unless this follower has agreed to hibernate, and its leader may still rely on that. */
    private LeaderSupport support;
    /** Since a leader was heard. */
    private int silentTicks;
    private int removedTicks;
    private final Farewell farewell;
    /** Of the range, last seen. */
    private long version;
    /** Since the range or the leadership is what it is. */
    private volatile long steadySinceNanos;

    Hibernation(HostedRegion region, RaftStoreSetup setup, StoreRules rules, Counters counters, RegionTable table,
            StoreMessenger messenger, StoreHeartbeats heartbeats, RegionServices services) {
        this.region = region;
        this.options = setup.options();
        this.ownStoreId = setup.storeId();
        this.counters = counters;
        this.table = table;
        this.messenger = messenger;
        this.links = heartbeats.links();
        this.observer = setup.observer();
        this.rules = rules;
        this.services = services;
        this.farewell = new Farewell(region, setup, messenger);
    }

    boolean isAwake() {
        return awake;
    }

    // ---- sleep ---------------------------------------------------------------------------------------------------

    /** It ticks from now on. */
    public void wake() {
        idleTicks = 0;
        asleep = null;
        lease = null;
        if (!awake) {
            awake = true;
            silentTicks = 0;
            region.loop.wake(region);
            if (region.replica() != null) {
                counters.wakes.increment();
                region.replica().beat();
                region.loop.touch(region);
            }
        }
    }

    private void sleep() {
        awake = false;
        asleep = null;
        counters.hibernations.increment();
    }

    /** It is over: nothing here ticks. Who slept while this led has to look for another leader. */
    void end() {
        awake = false;
        lease = null;
        withdrawSupport();
        wakePeers();
    }

    private void wakePeers() {
        RegionRecord record = region.record();
        if (record != null) {
            record.region().peers().forEach(peer -> messenger.sendControl(peer.storeId(), new Control.Wake(region.id)));
        }
    }

    /** Since when its range is what it is, and whether this store leads it. For any flow. */
    public long steadySinceNanos() {
        return steadySinceNanos;
    }

    /** Returns the lease of a hibernating leader, or null. */
    StoreLease lease() {
        return lease;
    }

    void opened() {
        withdrawSupport();
        steadySinceNanos = region.now();
        version = region.record().region().epoch().version();
        silentTicks = 0;
        removedTicks = 0;
        wake();
    }

    /** Somebody asks for something. */
    public void busy() {
        wake();
    }

    /** False when {@code message} is not for the replica now. */
    boolean admits(Message message) {
        boolean slept = !awake;
        if (support != null && support.isReleasedBy(message)) {
            support = null;
        }
        switch (message) {
            case Message.Append _,Message.InstallSnapshot _ -> {
                silentTicks = 0;
                wake();
            }
            case Message.Heartbeat beat -> {
                silentTicks = 0;
                // The leader may be awake alone: then it waits for somebody else.
                if (slept && (beat.term() != region.replica().term() || beat.from() != region.replica().leader())) {
                    wake();
                }
            }
            // What an awake leader hears all the time is not work.
            case Message.HeartbeatReply _,Message.Appended _,Message.AppendRefused _ -> {
            }
            case Message.PreVote _,Message.RequestVote _ -> {
                wake();
                if ((slept && region.isLeader()) || supportsLeader()) {
                    nudgeLeader();
                    return message instanceof Message.RequestVote ask && ask.transfer();
                }
            }
            case Message.PreVoteReply _,Message.VoteReply _,Message.TimeoutNow _,Message.NewerTerm _ -> wake();
        }
        return true;
    }

    private boolean supportsLeader() {
        if (support != null && !(rules.hibernatingFollowersKeepTheirPromise()
                && links.isBinding(support.store(), support.token()))) {
            support = null;
            region.replica().leaderSilent();
        }
        return support != null;
    }

    private void withdrawSupport() {
        if (support != null) {
            links.withdraw(support.store(), support.token());
        }
    }

    /** Returns whether the replica is to skip this tick, because it must not campaign. Gives up on a leader that ignores requests to wake. */
    boolean holdsTick() {
        if (!supportsLeader()) {
            return false;
        }
        if (silentTicks >= 2 * options.replica().electionTicks()) {
            withdrawSupport();
        } else if (awake && silentTicks > 0 && silentTicks % (2 * options.replica().heartbeatTicks()) == 0) {
            messenger.sendControl(support.store(), new Control.Wake(region.id));
        }
        return true;
    }

    private void nudgeLeader() {
        if (region.isLeader()) {
            return;
        }
        Control wake = new Control.Wake(region.id);
        if (region.leaderStore() != 0) {
            messenger.sendControl(region.leaderStore(), wake);
        } else {
            // A learner that starts while the others sleep does not campaign, and so would hear of nobody.
            region.record().region().peers().forEach(peer -> messenger.sendControl(peer.storeId(), wake));
        }
    }

    /** The store {@code storeId} is not heard any more, or begins anew. */
    void storeLost(long storeId) {
        if (!awake && region.replica() != null && region.leaderStore() == storeId) {
            wake();
        }
        checkLease();
    }

    /** Wakes a leader whose lease is no longer renewed. It then collects new agreements, or steps down. */
    void checkLease() {
        if (lease != null && !lease.isRenewable()) {
            wake();
        }
    }

    /** A member that was removed while it slept, or whose leader sleeps no more, would hear of nothing. */
    void checkInSleep() {
        if (!awake && region.replica() != null && !region.isLeader()) {
            askWhetherStale();
        }
    }

    /** One that takes no part hears of nothing: not that it was removed, and may go with what it has. */
    void checkWhenStopped() {
        if (region.state() == RegionStatus.State.STOPPED && region.record() != null && region.peerId() != 0) {
            askWhetherStale();
            // It may have been their leader, and the first message may have been lost.
            wakePeers();
        }
    }

    private void sleepWhenIdle(Replica replica) {
        int patience = options.sleepTicks();
        if (patience == 0 || !replica.isLeader()) {
            return;
        }
        boolean quiet = replica.isQuiet() && region.requests().isEmpty() && region.record().frozen() == null
                && replica.membership().isVoter(region.peerId()) && replica.mayHoldLease()
                && observer.mayHibernate(region.id);
        if (!quiet) {
            idleTicks = 0;
            asleep = null;
            return;
        }
        idleTicks++;
        if (idleTicks < patience) {
            return;
        }
        if (asleep == null) {
            asleep = new TreeMap<>();
        }
        boolean all = true;
        for (Peer peer : region.record().region().peers()) {
            if (peer.id() != region.peerId() && !asleep.containsKey(peer.id())) {
                all = false;
                if ((idleTicks - patience) % 4 == 0) {
                    messenger.sendControl(peer.storeId(), new Control.Sleep(region.id, peer.id(), region.peerId(),
                            replica.term(), replica.lastIndex(), 0));
                }
            }
        }
        if (all) {
            sleepWithLease();
        }
    }

    private void sleepWithLease() {
        StoreLease agreed = new StoreLease(links, region.record().region().peers().stream()
                .filter(peer -> peer.id() != region.peerId() && peer.role() != Peer.Role.LEARNER)
                .map(peer -> new StoreLease.Supporter(peer.storeId(), asleep.get(peer.id()))).toList(),
                options.replica().leaseNanos());
        if (agreed.isRenewable()) {
            sleep();
            lease = agreed;
        } else {
            asleep = null;
        }
    }

    /** Somebody proposes to sleep, or agrees. */
    public void sleep(long fromStore, Control.Sleep message) {
        Replica replica = region.replica();
        if (replica == null || message.toPeer() != region.peerId() || message.term() != replica.term()
                || message.index() != replica.lastIndex()) {
            return;
        }
        if (message.token() != 0) {
            if (asleep != null) {
                asleep.put(message.fromPeer(), message.token());
            }
        } else if (!replica.isLeader() && replica.leader() == message.fromPeer()
                && replica.applied() == replica.lastIndex() && region.requests().isEmpty()) {
            long token = links.token(fromStore);
            if (token == 0) {
                return;
            }
            support = new LeaderSupport(fromStore, token, message.fromPeer(), replica.term(), replica.lastIndex());
            silentTicks = 0;
            if (awake) {
                sleep();
                region.loop.touch(region);
            }
            messenger.sendControl(fromStore, new Control.Sleep(region.id, message.fromPeer(), region.peerId(),
                    replica.term(), replica.lastIndex(), token));
        }
    }

    // ---- ticks ---------------------------------------------------------------------------------------------------

    void leadershipChanged() {
        steadySinceNanos = region.now();
        silentTicks = 0;
        idleTicks = 0;
        asleep = null;
    }

    /** The region is different from what it was. */
    void changed() {
        wake();
        long now = region.record().region().epoch().version();
        if (now != version) {
            version = now;
            steadySinceNanos = region.now();
        }
        leaveWhenRemoved();
    }

    void tick() {
        Replica replica = region.replica();
        silentTicks = replica.isLeader() ? 0 : silentTicks + 1;
        int patience = 3 * options.replica().electionTicks();
        if (silentTicks > 0 && silentTicks % patience == 0) {
            askWhetherStale();
            nudgeLeader();
        }
        leaveWhenRemoved();
        if (region.replica() != null) {
            sleepWhenIdle(replica);
        }
    }

    // ---- membership ----------------------------------------------------------------------------------------------

    private void leaveWhenRemoved() {
        RegionDescriptor now = region.record().region();
        if (now.peer(region.peerId()) == null) {
            farewell.isKnownBy(ownStoreId, now);
        }
        if (farewell.last() == null) {
            return;
        }
        if (!farewell.isOver()) {
            farewell.ask();
        } else if (!region.isLeader() || ++removedTicks > 2 * options.replica().electionTicks()) {
            // A leader leads until somebody else does, which it need not hear of.
            leave(farewell.last());
        }
    }

    private void leave(RegionDescriptor last) {
        services.leave(region, new Tombstone(region.peerId(), false, last));
    }

    private void askWhetherStale() {
        RegionDescriptor now = region.record().region();
        for (Peer peer : now.peers()) {
            if (peer.storeId() != ownStoreId) {
                messenger.sendControl(peer.storeId(), new Control.Check(region.id, region.peerId(), now.epoch()));
            }
        }
    }

    /** Somebody says what the region is now. */
    public void stale(long fromStore, Control.Stale notice) {
        boolean here = region.replica() != null || region.state() == RegionStatus.State.STOPPED
                && region.record() != null;
        if (!here || notice.peer() != region.peerId()) {
            return;
        }
        RegionRecord record = region.record();
        RegionDescriptor now = notice.now();
        if (notice.merged()) {
            if (!isNeededBy(record.frozen())) {
                services.leave(region, new Tombstone(region.peerId(), true, now));
            }
        } else if (now.peer(region.peerId()) == null
                && now.epoch().confVersion() >= record.region().epoch().confVersion()) {
            if (region.replica() == null) {
                // It does not vote anyway.
                leave(now);
            } else {
                farewell.isKnownBy(fromStore, now);
                leaveWhenRemoved();
            }
        }
    }

    /**
     * Whether the neighbour here has yet to take the rows over, by its log. It has not when it is of a later epoch than the one it
     * took over in: then it skipped that by a snapshot.
     */
    private boolean isNeededBy(RegionRecord.Frozen frozen) {
        HostedRegion target = frozen == null ? null : table.region(frozen.targetId());
        if (target == null) {
            return false;
        }
        RegionRecord taker = target.record();
        RegionEpoch then = frozen.targetEpoch();
        RegionEpoch now = taker == null ? then : taker.region().epoch();
        return now.version() < then.version() || now.confVersion() < then.confVersion() || now.equals(then);
    }
}
