package io.nokv.raft.store.replica;

import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.Peer.Role;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.RaftStoreOptions;
import io.nokv.raft.store.RaftStoreSetup;
import io.nokv.raft.store.TopologyOutcome;
import io.nokv.raft.store.state.Command;
import io.nokv.raft.store.state.Control;
import io.nokv.raft.store.state.RegionRecord;
import io.nokv.raft.store.state.StoreMessenger;
import io.nokv.raft.store.state.StoreRules;
import io.nokv.raft.store.state.Tombstone;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;

/**
 * Brings the merge of a frozen region to its end, on whichever store leads it, and answers for a region that is to take over
 * another. Used by the region's loop alone; what is remembered here may be lost at any moment, for it is asked again.
 *
 * <pre>
 * source's log   prepare: frozen, on every replica in turn
 * source leader  asks all stores until each has that on its disk; then tells who leads the target
 * target's log   commit, which counts only if the target is of the epoch that prepare named
 *                on every store in turn: one range, one region; the source is gone
 *
 * too late?      source leader tells who leads the target
 * target's log   refuse, which counts only under that epoch, and ends it: commit cannot count any more
 * source's log   rollback
 * </pre>
 */
public final class MergeDriver {
    private static final int TICKS_BETWEEN_ASKS = 3;

    private final HostedRegion region;
    private final RaftStoreOptions options;
    private final Scheduler scheduler;
    private final StoreRules rules;
    private final RegionTable table;
    private final StoreMessenger messenger;
    /** Stores whose replica is frozen on disk. */
    private final TreeSet<Long> frozen = new TreeSet<>();
    /** Stores that have not taken the region over, and cannot under the old epoch any more. */
    private final TreeSet<Long> refused = new TreeSet<>();
    private final List<Promise<TopologyOutcome>> waiting = new ArrayList<>(0);
    private long atIndex;
    private long preparedIndex;
    private int ticks;

    MergeDriver(HostedRegion region, RaftStoreSetup setup, StoreRules rules, RegionTable table,
            StoreMessenger messenger) {
        this.region = region;
        this.options = setup.options();
        this.scheduler = setup.ports().scheduler();
        this.rules = rules;
        this.table = table;
        this.messenger = messenger;
    }

    // ---- the source ----------------------------------------------------------------------------------------------

    /** Why {@code source} cannot become a part of {@code target}; null when it can. */
    public static String problem(RegionRecord source, RegionRecord target) {
        if (target == null) {
            return "the target is not on this store";
        }
        if (union(source.region().range(), target.region().range()) == null) {
            return target.region().range() + " is not adjacent to " + source.region().range();
        }
        if (source.frozen() != null || target.frozen() != null) {
            return "one of the regions is already being merged";
        }
        return haveSameMembers(source.region(), target.region())
                ? null
                : "both regions must have their voters and learners on the same stores";
    }

    /** A learner is asked like a voter whether it is frozen, so every store of the target has all rows of the source. */
    private static boolean haveSameMembers(RegionDescriptor one, RegionDescriptor other) {
        return stores(one).equals(stores(other)) && one.peers().stream()
                .allMatch(peer -> (peer.role() == Role.VOTER || peer.role() == Role.LEARNER)
                        && other.peerOn(peer.storeId()).role() == peer.role());
    }

    public static boolean haveSameVoters(RegionDescriptor one, RegionDescriptor other) {
        return stores(one).equals(stores(other)) && allVote(one) && allVote(other);
    }

    public static boolean allVote(RegionDescriptor of) {
        return of.peers().stream().allMatch(peer -> peer.role() == Role.VOTER);
    }

    public static TreeSet<Long> stores(RegionDescriptor of) {
        TreeSet<Long> out = new TreeSet<>();
        for (Peer peer : of.peers()) {
            out.add(peer.storeId());
        }
        return out;
    }

    /** An entry that freezes the region is the last in its log: until it is applied, the members must not change. */
    public void prepared() {
        preparedIndex = region.replica().lastIndex();
    }

    /** Whether such an entry may be on its way. */
    public boolean isPreparing() {
        return preparedIndex > region.replica().applied();
    }

    /** {@code promise} hears when it is merged, or goes on by itself. */
    public void await(Promise<TopologyOutcome> promise) {
        if (region.replica() == null) {
            promise.complete(new TopologyOutcome.Unknown("the replica left the store"));
        } else {
            waiting.add(promise);
        }
    }

    /** The region is different from what it was. */
    void changed() {
        RegionRecord.Frozen now = region.record().frozen();
        if (now == null) {
            settle(new TopologyOutcome.Rejected("the merge was rolled back"));
        }
        if (now == null || now.atIndex() != atIndex) {
            atIndex = now == null ? 0 : now.atIndex();
            frozen.clear();
            refused.clear();
            ticks = 0;
        }
    }

    /** The region is gone. */
    void ended(Tombstone tombstone) {
        RegionRecord record = region.record();
        if (tombstone.merged() && record != null && record.frozen() != null) {
            HostedRegion target = table.region(record.frozen().targetId());
            settle(new TopologyOutcome.Done(target == null || target.record() == null
                    ? List.of()
                    : List.of(target.record().region())));
        } else {
            settle(new TopologyOutcome.Unknown("the replica left the store"));
        }
    }

    void settle(TopologyOutcome outcome) {
        waiting.forEach(promise -> promise.complete(outcome));
        waiting.clear();
    }

    void tick() {
        RegionRecord record = region.record();
        if (record.frozen() == null || !region.isLeader()) {
            return;
        }
        if (ticks++ % TICKS_BETWEEN_ASKS != 0) {
            return;
        }
        boolean all = !rules.mergeWaitsForAllReplicas() || frozen.containsAll(stores(record.region()));
        if (ticks > options.topology().mergeTicks() || record.hasFailedMerge()) {
            tell(record, new Control.Refuse(record.frozen().targetId(), record.frozen().targetEpoch(), region.id,
                    record.frozen().atIndex()));
        } else if (all) {
            tell(record, new Control.TakeOver(record.frozen().targetId(), record.frozen().targetEpoch(),
                    record.frozen().atIndex(), record.region()));
        } else {
            tell(record, new Control.AskFrozen(region.id, record.frozen().atIndex()));
        }
    }

    private void tell(RegionRecord record, Control message) {
        TreeSet<Long> to = stores(record.region());
        HostedRegion target = table.region(record.frozen().targetId());
        if (target != null && target.record() != null) {
            to.addAll(stores(target.record().region()));
        }
        to.forEach(storeId -> messenger.deliver(storeId, message));
    }

    public void isFrozen(long fromStore, Control.IsFrozen answer) {
        if (answer.atIndex() == atIndex) {
            frozen.add(fromStore);
        }
    }

    public void refused(long fromStore, Control.Refused answer) {
        RegionRecord record = region.record();
        if (region.replica() == null || record.frozen() == null || answer.atIndex() != record.frozen().atIndex()) {
            return;
        }
        refused.add(fromStore);
        if (region.isLeader() && (answer.certain() || refused.containsAll(stores(record.region())))) {
            region.requestHandler().propose(new Command.Rollback(record.region().epoch(), record.frozen().atIndex()),
                    scheduler.promise());
        }
    }

    // ---- the target ----------------------------------------------------------------------------------------------

    public void takeOver(Control.TakeOver request) {
        RegionRecord now = region.record();
        if (region.isLeader() && now.frozen() == null && now.region().epoch().equals(request.epoch())
                && haveSameMembers(now.region(), request.source())) {
            region.requestHandler().propose(new Command.Commit(request.epoch(), request.source(), request.atIndex()),
                    scheduler.promise());
        }
    }

    public void refuse(Control.Refuse request) {
        RegionRecord now = region.record();
        if (region.isLeader() && now.frozen() == null && now.region().epoch().equals(request.epoch())) {
            region.requestHandler().propose(new Command.Refuse(request.epoch(), request.sourceId()),
                    scheduler.promise());
        }
    }

    /** Null when they do not lie side by side. */
    public static KeyRange union(KeyRange one, KeyRange other) {
        if (one.to() != null && Arrays.equals(one.to(), other.from())) {
            return new KeyRange(one.from(), other.to());
        }
        return other.to() != null && Arrays.equals(other.to(), one.from())
                ? new KeyRange(other.from(), one.to())
                : null;
    }
}
