package io.nokv.raft.store.topology;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.raft.core.ProposeOutcome;
import io.nokv.raft.core.Replica;
import io.nokv.raft.core.TransferOutcome;
import io.nokv.raft.membership.ChangeOutcome;
import io.nokv.raft.membership.Membership;
import io.nokv.raft.membership.MembershipChange;
import io.nokv.raft.membership.MembershipChange.Step;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.Peer.Role;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionEpoch;
import io.nokv.raft.region.RegionHeader;
import io.nokv.raft.region.RegionRefusal;
import io.nokv.raft.store.ExecutionStatus.AdmissionClass;
import io.nokv.raft.store.ExecutionStatus.AdmissionReason;
import io.nokv.raft.store.Ids;
import io.nokv.raft.store.PeerChange;
import io.nokv.raft.store.ProposalOutcome;
import io.nokv.raft.store.RaftStoreOptions;
import io.nokv.raft.store.RaftStoreSetup;
import io.nokv.raft.store.TopologyOutcome;
import io.nokv.raft.store.apply.ApplyFlow;
import io.nokv.raft.store.replica.AppliedRegion;
import io.nokv.raft.store.replica.HostedRegion;
import io.nokv.raft.store.replica.MergeDriver;
import io.nokv.raft.store.replica.RegionTable;
import io.nokv.raft.store.replica.StoreHealth;
import io.nokv.raft.store.state.Command;
import io.nokv.raft.store.state.ExecutionLog;
import io.nokv.raft.store.state.Peers;
import io.nokv.raft.store.state.RegionRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;

/** Changes of regions that somebody asks for. Thread-safe: each goes to the loop of its region. */
public final class Topology {
    private final RaftStoreOptions options;
    private final Scheduler scheduler;
    private final Ids idSource;
    private final long ownStoreId;
    private final ExecutionLog executionLog;
    private final StoreHealth health;
    private final RegionTable table;
    private final ApplyFlow apply;

    public Topology(RaftStoreSetup setup, ExecutionLog executionLog, StoreHealth health, RegionTable table,
            ApplyFlow apply) {
        this.options = setup.options();
        this.scheduler = setup.ports().scheduler();
        this.idSource = setup.ids();
        this.ownStoreId = setup.storeId();
        this.executionLog = executionLog;
        this.health = health;
        this.table = table;
        this.apply = apply;
    }

    // ---- the first replicas --------------------------------------------------------------------------------------

    public Promise<Void> bootstrap(RegionDescriptor region) {
        boolean votersOnly = region.peers().stream().allMatch(peer -> peer.role() == Role.VOTER);
        if (region.id() <= 0) {
            throw NokvException.invalid("cannot bootstrap region " + region.id() + ": the region id must be positive");
        }
        if (!region.epoch().equals(RegionEpoch.FIRST)) {
            throw NokvException.invalid("cannot bootstrap region " + region.id()
                    + ": its epoch must be the initial epoch " + RegionEpoch.FIRST + ", but is " + region.epoch());
        }
        if (!votersOnly) {
            throw NokvException.invalid("cannot bootstrap region " + region.id()
                    + ": all of its peers must be voters, but the peers are " + region.peers());
        }
        if (region.peerOn(ownStoreId) == null) {
            throw NokvException.invalid("cannot bootstrap region " + region.id()
                    + ": it has no peer on this store (store " + ownStoreId + ")");
        }
        Promise<Void> done = health.promise();
        apply.step(() -> {
            if (apply.regions().containsKey(region.id()) || table.tombstone(region.id()) != null) {
                done.complete(null);
                return;
            }
            for (AppliedRegion other : apply.regions().values()) {
                if (!other.region().range().intersect(region.range()).isEmpty()) {
                    done.fail(NokvException.invalid(region + " overlaps " + other.region()));
                    return;
                }
            }
            AppliedRegion machine = new AppliedRegion(table.adopt(region.id()), table.nextLife(),
                    RegionRecord.of(region), RegionRecord.FIRST);
            machine.recordChanged = true;
            apply.regions().put(region.id(), machine);
            apply.touch(machine);
            // One of them asks for votes at once, so that the region need not wait for an election timeout.
            boolean first = region.peers().getFirst().storeId() == ownStoreId;
            apply.afterwards(() -> table.open(machine, RegionRecord.FIRST, first, done));
        });
        return done;
    }

    // ---- on the loop of a region ---------------------------------------------------------------------------------

    /** Runs {@code what} where the region is led, or says why not. */
    private Promise<TopologyOutcome> ask(String name, RegionHeader header,
            BiConsumer<HostedRegion, Promise<TopologyOutcome>> what) {
        Promise<TopologyOutcome> promise = health.promise();
        promise.whenDone((outcome, failure) -> executionLog.transition(name, header.regionId(),
                failure == null ? outcome : new TopologyOutcome.Unknown(failure.toString())));
        HostedRegion region = table.region(header.regionId());
        if (region == null) {
            refuse(promise, header.regionId(), new RegionRefusal.RegionNotFound(header.regionId()));
            return promise;
        }
        region.loop.request(() -> {
            RegionRefusal refusal = region.requestHandler().admission(header.epoch().version());
            if (refusal == null && !region.record().region().epoch().equals(header.epoch())) {
                refusal = new RegionRefusal.EpochMismatch(List.of(region.record().region()));
            }
            if (refusal != null) {
                refuse(promise, region.id, refusal);
                return;
            }
            executionLog.admitted(AdmissionClass.TOPOLOGY, region.id, AdmissionReason.ACCEPTED);
            what.accept(region, promise);
        });
        return promise;
    }

    private void refuse(Promise<TopologyOutcome> promise, long regionId, RegionRefusal why) {
        executionLog.admitted(AdmissionClass.TOPOLOGY, regionId, why);
        promise.complete(new TopologyOutcome.Refused(why));
    }

    private void reject(Promise<TopologyOutcome> promise, long regionId, String why) {
        executionLog.admitted(AdmissionClass.TOPOLOGY, regionId, AdmissionReason.REJECTED);
        promise.complete(new TopologyOutcome.Rejected(why));
    }

    /** The entry's outcome becomes that of the change; {@code ids} are the regions to be shown. */
    private Promise<ProposalOutcome> entry(HostedRegion region, Promise<TopologyOutcome> promise, List<Long> ids) {
        Promise<ProposalOutcome> entry = scheduler.promise();
        entry.whenDone((outcome, failure) -> promise.complete(switch (outcome) {
            case null -> new TopologyOutcome.Unknown(failure.toString());
            case ProposalOutcome.Applied _ -> new TopologyOutcome.Done(shown(ids));
            case ProposalOutcome.Refused(RegionRefusal why) -> new TopologyOutcome.Refused(why);
            case ProposalOutcome.Unknown(String why) -> new TopologyOutcome.Unknown(why);
        }));
        return entry;
    }

    /** The regions as of what is applied. Entries' outcomes come on the apply flow. */
    private List<RegionDescriptor> shown(List<Long> ids) {
        return ids.stream().map(apply.regions()::get).filter(region -> region != null)
                .map(AppliedRegion::region).toList();
    }

    // ---- split ---------------------------------------------------------------------------------------------------

    public Promise<TopologyOutcome> split(RegionHeader header, List<byte[]> keys) {
        return ask("split", header, (region, promise) -> {
            RegionDescriptor now = region.record().region();
            String problem = splitProblem(now, keys, region.record());
            if (problem != null) {
                reject(promise, region.id, problem);
                return;
            }
            int each = 1 + now.peers().size();
            idSource.take(keys.size() * each).whenDone((ids, failure) -> {
                if (failure != null) {
                    reject(promise, region.id, "cannot allocate ids for new regions: " + failure);
                } else {
                    region.loop.post(() -> split(region, now.epoch(), keys, ids, each, promise));
                }
            });
        });
    }

    private static String splitProblem(RegionDescriptor region, List<byte[]> keys, RegionRecord record) {
        if (keys.isEmpty() || keys.size() > Command.MAX_CHILDREN) {
            return "a split must have 1 to " + Command.MAX_CHILDREN + " keys";
        }
        byte[] before = region.range().from();
        for (byte[] key : keys) {
            if (!region.range().contains(key) || Arrays.compareUnsigned(before, key) >= 0) {
                return "split keys must be in ascending order and within " + region.range();
            }
            before = key;
        }
        return record.membership().isJoint() ? "the region's members are changing" : null;
    }

    private void split(HostedRegion region, RegionEpoch epoch, List<byte[]> keys, long[] ids, int each,
            Promise<TopologyOutcome> promise) {
        List<Command.Child> children = new ArrayList<>();
        List<Long> shown = new ArrayList<>(List.of(region.id));
        for (int i = 0; i < keys.size(); i++) {
            int at = i * each;
            children.add(new Command.Child(keys.get(i), ids[at], Arrays.copyOfRange(ids, at + 1, at + each)));
            shown.add(ids[at]);
        }
        propose(region, epoch, new Command.Split(epoch, children), promise, shown);
    }

    /** Proposes {@code command} if the region is still of {@code epoch}. */
    private void propose(HostedRegion region, RegionEpoch epoch, Command command, Promise<TopologyOutcome> promise,
            List<Long> shown) {
        RegionRefusal refusal = region.requestHandler().admission(epoch.version());
        if (refusal == null) {
            refusal = region.requestHandler().propose(command, entry(region, promise, shown));
        }
        if (refusal != null) {
            refuse(promise, region.id, refusal);
        }
    }

    // ---- merge ---------------------------------------------------------------------------------------------------

    public Promise<TopologyOutcome> merge(RegionHeader header, long targetId) {
        return ask("merge", header, (region, promise) -> {
            HostedRegion target = table.region(targetId);
            RegionRecord other = target == null ? null : target.record();
            String problem = MergeDriver.problem(region.record(), other);
            if (problem == null && region.replica().hasChangeUnderWay()) {
                problem = "the region's members are changing";
            }
            if (problem != null) {
                reject(promise, region.id, problem);
                return;
            }
            Promise<ProposalOutcome> entry = scheduler.promise();
            entry.whenDone((outcome, failure) -> {
                switch (outcome) {
                    case null -> promise.complete(new TopologyOutcome.Unknown(failure.toString()));
                    case ProposalOutcome.Applied _ -> region.loop.post(() -> region.merge().await(promise));
                    case ProposalOutcome.Refused(RegionRefusal why) ->
                        promise.complete(new TopologyOutcome.Refused(why));
                    case ProposalOutcome.Unknown(String why) -> promise.complete(new TopologyOutcome.Unknown(why));
                }
            });
            RegionRefusal refusal = region.requestHandler()
                    .propose(new Command.Prepare(header.epoch(), targetId, other.region().epoch()), entry);
            if (refusal != null) {
                refuse(promise, region.id, refusal);
            } else {
                region.merge().prepared();
            }
        });
    }

    // ---- members -------------------------------------------------------------------------------------------------

    public Promise<TopologyOutcome> changePeers(RegionHeader header, List<PeerChange> changes) {
        long coming = changes.stream().filter(change -> change instanceof PeerChange.AddLearner).count();
        return ask("change-peers", header, (region, promise) -> {
            if (coming == 0) {
                change(region, changes, new long[0], promise);
                return;
            }
            idSource.take((int) coming).whenDone((ids, failure) -> {
                if (failure != null) {
                    reject(promise, region.id, "cannot allocate ids for new peers: " + failure);
                } else {
                    region.loop.post(() -> {
                        RegionRefusal refusal = region.requestHandler().admission(header.epoch().version());
                        if (refusal != null) {
                            refuse(promise, region.id, refusal);
                        } else {
                            change(region, changes, ids, promise);
                        }
                    });
                }
            });
        });
    }

    private void change(HostedRegion region, List<PeerChange> changes, long[] ids, Promise<TopologyOutcome> promise) {
        RegionDescriptor now = region.record().region();
        List<Step> steps = new ArrayList<>();
        List<Peer> coming = new ArrayList<>();
        for (PeerChange change : changes) {
            Peer there = now.peerOn(change.storeId());
            if (change instanceof PeerChange.AddLearner == (there != null) || change.storeId() <= 0) {
                reject(promise, region.id,
                        "cannot apply " + change + ": the current replica on store " + change.storeId() + " is "
                                + there);
                return;
            }
            switch (change) {
                case PeerChange.AddLearner(long storeId) -> {
                    Peer peer = new Peer(ids[coming.size()], storeId, Role.LEARNER);
                    coming.add(peer);
                    steps.add(new Step.AddLearner(peer.id()));
                }
                case PeerChange.Promote _ -> {
                    long behind = region.replica().committed() - region.replica().match(there.id());
                    if (region.replica().match(there.id()) < region.replica().baseIndex()
                            || behind > options.log().keep() + 1_000) {
                        reject(promise, region.id,
                                "the replica on store " + there.storeId() + " is too far behind");
                        return;
                    }
                    steps.add(new Step.AddVoter(there.id()));
                }
                case PeerChange.Demote _ -> steps.add(new Step.AddLearner(there.id()));
                case PeerChange.Remove _ -> steps.add(new Step.Remove(there.id()));
            }
        }
        if (steps.isEmpty()) {
            reject(promise, region.id, "there is nothing to change");
            return;
        }
        MembershipChange change = steps.size() == 1
                ? new MembershipChange.Simple(steps.getFirst())
                : new MembershipChange.EnterJoint(steps, true);
        if (region.merge().isPreparing()) {
            refuse(promise, region.id, new RegionRefusal.Frozen(region.id));
            return;
        }
        if (!keepsAQuorum(region.replica(), change)) {
            reject(promise, region.id, "the region would lose its quorum: too many of the new voters have not"
                    + " received any of the log yet");
            return;
        }
        region.hibernation().busy();
        ProposeOutcome outcome = region.replica().change(change, Peers.writeStores(coming));
        if (outcome instanceof ProposeOutcome.IllegalChange(var why)) {
            reject(promise, region.id, "invalid membership change: " + why);
            return;
        }
        RegionRefusal refusal = region.requestHandler().taken(outcome, entry(region, promise, List.of(region.id)));
        region.loop.touch(region);
        if (refusal != null) {
            refuse(promise, region.id, refusal);
        }
    }

    /**
     * Whether those who have something of the region are enough to go on without this leader's help. A child of a split whose
     * store has not applied the split yet is a voter, but cannot vote before somebody sends it a snapshot.
     */
    private static boolean keepsAQuorum(Replica replica, MembershipChange change) {
        return switch (replica.membership().with(change)) {
            case ChangeOutcome.Refused _ -> true;
            case ChangeOutcome.Changed(Membership after) ->
                after.quorum().agreed(id -> replica.match(id) >= replica.baseIndex() ? 1 : 0) > 0;
        };
    }

    public Promise<TopologyOutcome> transferLeader(RegionHeader header, long toStoreId) {
        return ask("transfer-leader", header, (region, promise) -> {
            RegionDescriptor now = region.record().region();
            Peer to = now.peerOn(toStoreId);
            region.hibernation().busy();
            TransferOutcome outcome = to == null ? null : region.replica().transfer(to.id());
            region.loop.touch(region);
            switch (outcome) {
                case null -> reject(promise, region.id, "store " + toStoreId + " has no replica");
                case TransferOutcome.Started _ -> promise.complete(new TopologyOutcome.Done(List.of(now)));
                case TransferOutcome.NotLeader _ -> refuse(promise, region.id, region.requestHandler().notLeader());
                case TransferOutcome.BadTarget _ ->
                    reject(promise, region.id,
                            "the replica on store " + toStoreId + " is not a voter or is already the leader");
            }
        });
    }
}
