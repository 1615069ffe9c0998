package io.nokv.kv.members;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Clock;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Scheduler;
import io.nokv.kv.members.Member.State;
import io.nokv.kv.replica.ReplicatedEngine;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.Peer.Role;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.PeerChange;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RegionStatus;
import io.nokv.raft.store.TopologyOutcome;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Has the members of a region be what the rows say, one change after the other, and takes requests to change the rows. For one leadership.
 * Thread-safe; calls wait. What cannot be written any more is OVERLOADED, as with every write of a former leader.
 */
public final class MemberKeeper implements AutoCloseable {
    /** Voters and learners. */
    public static final int MOST_MEMBERS = 7;

    /** A member that was silent for so many periods is taken for dead. */
    private static final int PATIENCE = 10;

    private static final System.Logger LOG = System.getLogger(MemberKeeper.class.getName());

    private final Engine rows;
    private final Engine applied;
    private final RaftStore store;
    private final long regionId;
    private final Scheduler scheduler;
    private final Clock clock;
    private final long periodNanos;
    private final LostMembers lost;
    /** Whether somebody reads the rows to write them. */
    private final AtomicBoolean changing = new AtomicBoolean();
    private volatile Runnable afterWrite = () -> {};
    private volatile boolean closed;

    /**
     * @param root of this leadership
     * @param periodNanos how often the members are compared with the rows; stores say that they live as often, about
     * @param patienceNanos a member that is silent for so long loses its place to another one; 0: it keeps it
     */
    public MemberKeeper(ReplicatedEngine root, RaftStore store, long regionId, Ports ports, long periodNanos,
            long patienceNanos) {
        this.rows = root;
        this.applied = root.engine;
        this.store = store;
        this.regionId = regionId;
        this.scheduler = ports.scheduler();
        this.clock = ports.clock();
        this.periodNanos = periodNanos;
        this.lost = new LostMembers(patienceNanos, periodNanos, ports.clock());
    }

    /** Writes down who founded the cluster, unless that is known, and begins to work. */
    public void begin(Supplier<String> clusterId, Supplier<Collection<Member>> founders) {
        if (members().clusterId().isEmpty()) {
            WriteBatch first = new WriteBatch().put(Family.LOCAL, MemberList.CLUSTER_KEY,
                    clusterId.get().getBytes(StandardCharsets.UTF_8));
            founders.get().forEach(member -> first.put(Family.LOCAL, MemberList.key(member.id()), member.encode()));
            rows.write(first, Durability.FSYNC);
        }
        scheduler.execute("members", () -> {
            while (!closed) {
                work();
                scheduler.pause(periodNanos);
            }
        });
    }

    /** Runs {@code listener} after each change of the rows, before the next one. It may wait. */
    public void afterWrite(Runnable listener) {
        afterWrite = listener;
    }

    public MemberList members() {
        return MemberList.read(applied);
    }

    /** Ends the work; what was begun goes on with the next leader. */
    @Override
    public void close() {
        closed = true;
    }

    // ---- requests ------------------------------------------------------------------------------------------------

    /** Runs {@code change} when no other one runs. */
    private MemberAnswer alone(Supplier<MemberAnswer> change) {
        while (!changing.compareAndSet(false, true)) {
            if (closed) {
                return new MemberAnswer.NotLeader();
            }
            scheduler.pause(periodNanos / 100);
        }
        try {
            return closed ? new MemberAnswer.NotLeader() : change.get();
        } finally {
            changing.set(false);
        }
    }

    /** The rows of {@code member} and of those that change with it, at once. */
    private MemberAnswer write(Member member, Member... others) {
        WriteBatch batch = new WriteBatch().put(Family.LOCAL, MemberList.key(member.id()), member.encode());
        for (Member other : others) {
            batch.put(Family.LOCAL, MemberList.key(other.id()), other.encode());
        }
        rows.write(batch, Durability.FSYNC);
        afterWrite.run();
        return new MemberAnswer.Done(member);
    }

    private static MemberAnswer refused(String why) {
        return new MemberAnswer.Refused(why);
    }

    /**
     * Makes the node with the data directory {@code directory} a member, or says again which one it is. It gets the rows as a learner, and
     * votes when it has caught up.
     *
     * @param directory empty when the node does not run yet: its place is kept for whoever comes from {@code address}
     * @param wanted the id that it is to have; 0 for the next one
     * @param as what a new member is to be: ACTIVE, SPARE or GATEWAY. One that is there stays what it is; refused when that votes and a
     *     gateway is asked for
     */
    public MemberAnswer join(String directory, String address, long wanted, State as) {
        return alone(() -> {
            MemberList all = members();
            Member known = all.byId().values().stream()
                    .filter(member -> !directory.isEmpty() && member.directory().equals(directory)).findFirst()
                    .orElse(null);
            if (known != null && known.isRemoved()) {
                return refused("node " + known.id()
                        + " was removed from the cluster; to take part again, it begins with an empty"
                        + " data directory and gets a new id");
            }
            Member asked = all.get(wanted);
            boolean hasPlace = known != null && asked != null && !asked.isToVote()
                    && asked.address().equals(known.address());
            if (known != null && wanted != 0 && wanted != known.id() && !hasPlace) {
                return refused("its data directory belongs to node " + known.id() + ", not to node " + wanted);
            }
            Member claimed = known != null
                    ? known
                    : wanted != 0
                            ? asked != null && asked.isVacant() ? null : asked
                            : all.present(member -> member.address().equals(address) && member.directory().isEmpty())
                                    .orElse(null);
            Member gateway = directory.isEmpty() || known != null
                    ? null
                    : all.present(member -> member.state() == State.GATEWAY && member.address().equals(address)
                            && !member.directory().isEmpty()).orElse(null);
            if (gateway != null) {
                // It never voted, so its machine forgot nothing with its disk.
                return write(new Member(all.nextId(), address, directory, as), gateway.with(State.REMOVED));
            }
            Member before = directory.isEmpty() || known != null || !lost.isOn() || as == State.GATEWAY
                    ? null
                    : all.lastAt(address).orElse(claimed);
            if (before != null && !before.directory().isEmpty() && before.address().equals(address)) {
                return joinInPlaceOf(before, directory, all);
            }
            if (known == null && claimed != null && (claimed.isRemoved() || !claimed.directory().isEmpty())) {
                return refused("the id " + wanted + " is used: " + (claimed.isRemoved()
                        ? "node " + wanted + " was removed, and ids are never used again"
                        : "node " + wanted
                                + " has another data directory. If that is lost, take the node out (nokv cluster remove "
                                + wanted + ") and join as a new one"));
            }
            State state = claimed == null ? as : stateOf(claimed, as);
            if (as == State.GATEWAY && state != State.GATEWAY) {
                return refused("node " + claimed.id() + " is to vote, which a gateway does not: take it out"
                        + " (nokv cluster remove " + claimed.id() + ") and join with an empty data directory");
            }
            if (claimed != null && claimed.address().equals(address) && claimed.directory().equals(directory)) {
                return new MemberAnswer.Done(claimed);
            }
            Optional<Member> there = all.present(member -> member.address().equals(address) && member != claimed);
            if (there.isPresent()) {
                return refused("node " + there.get().id() + " is at " + address
                        + " already. If its data directory is lost, take it out first: nokv cluster remove "
                        + there.get().id());
            }
            if (claimed != null) {
                return write(new Member(claimed.id(), address, directory, state, claimed.note()));
            }
            if (isFull(all)) {
                return refused("the cluster has " + MOST_MEMBERS + " nodes, and may have no more");
            }
            return write(new Member(wanted != 0 ? wanted : all.nextId(), address, directory, state));
        });
    }

    /** What {@code claimed} is when it comes {@code as} that: a place that was kept for it says nothing yet. */
    private State stateOf(Member claimed, State as) {
        RegionStatus status = leading();
        boolean isNew = claimed.directory().isEmpty() && status != null
                && status.region().peerOn(claimed.id()) == null;
        return isNew && as != State.ACTIVE ? as : claimed.state();
    }

    private static boolean isFull(MemberList all) {
        return all.byId().values().stream().filter(member -> !member.isRemoved()).count() >= MOST_MEMBERS;
    }

    /**
     * The machine of {@code before} is back with an empty disk. It gets a new id, and the place of {@code before} when that one is lost: its disk
     * may only not be mounted, and a person who sees that needs time.
     */
    private MemberAnswer joinInPlaceOf(Member before, String directory, MemberList all) {
        RegionStatus status = leading();
        if (status == null) {
            return new MemberAnswer.NotLeader();
        }
        if (before.isRemoved()) {
            if (isFull(all)) {
                return refused("the cluster has " + MOST_MEMBERS + " nodes, and may have no more");
            }
            // Somebody else has its place, unless an even number votes.
            State state = all.voters() % 2 == 0 ? State.ACTIVE : State.SPARE;
            return write(new Member(all.nextId(), before.address(), directory, state));
        }
        Peer peer = status.region().peerOn(before.id());
        boolean votes = peer != null && peer.role() != Role.LEARNER;
        Member other = all.present(member -> member.state() == State.LOST).orElse(null);
        if (votes && other != null) {
            return new MemberAnswer.Later("node " + other.id() + " is being replaced, and only one is at a time");
        }
        if (!lost.isLost(before.id())) {
            return new MemberAnswer.Later("node " + before.id()
                    + " has another data directory. If nothing is heard of that, this one takes its place in "
                    + lost.left(before.id())
                    + ". If it is lost for certain, take the node out now: nokv cluster remove "
                    + before.id());
        }
        String why = lost.why(before.id());
        boolean hasSpare = all.present(member -> member.state() == State.SPARE).isPresent();
        Member joined = new Member(all.nextId(), before.address(), directory,
                before.isToVote() && !(votes && hasSpare) ? State.ACTIVE : State.SPARE,
                "in the place of node " + before.id() + ", which was " + why);
        LOG.log(System.Logger.Level.INFO, "node {0} joins {1}", joined.id(), joined.note());
        return write(joined, before.with(votes ? State.LOST : State.REMOVED, why));
    }

    /**
     * Takes a member out for good and waits until it is.
     *
     * @param again it may be out since this was asked before
     */
    public MemberAnswer remove(long id, boolean again) {
        MemberAnswer answer = alone(() -> {
            Member member = members().get(id);
            RegionStatus status = leading();
            if (status == null) {
                return new MemberAnswer.NotLeader();
            }
            RegionDescriptor region = status.region();
            if (member == null) {
                return refused("there is no node " + id);
            }
            if (member.isRemoved() && (again || region.peerOn(id) != null)) {
                return new MemberAnswer.Done(member);
            }
            String problem = member.isRemoved()
                    ? "node " + id + " was removed already"
                    : problem(region, id);
            return problem == null ? write(member.with(State.REMOVED)) : refused(problem);
        });
        while (answer instanceof MemberAnswer.Done) {
            RegionStatus status = leading();
            if (closed || status == null) {
                return new MemberAnswer.NotLeader();
            }
            if (store.regions().stream().allMatch(each -> each.region() == null || each.region().peerOn(id) == null)) {
                return answer;
            }
            scheduler.pause(periodNanos / 100);
        }
        return answer;
    }

    /** Why {@code id} cannot go now; null when it can. */
    private String problem(RegionDescriptor region, long id) {
        List<Peer> voters = region.peers().stream().filter(peer -> peer.role() == Role.VOTER).toList();
        List<Peer> staying = voters.stream().filter(peer -> peer.storeId() != id).toList();
        if (staying.isEmpty() && region.peers().stream().noneMatch(MemberKeeper::isMoving)) {
            return "node " + id + " is the last one that votes, and has the only complete copy";
        }
        MemberList all = members();
        for (Peer peer : region.peers()) {
            Member member = all.get(peer.storeId());
            if (isMoving(peer) || member != null && member.id() != id
                    && (member.isRemoved() || member.state() == State.LOST)) {
                return "another change is under way: that of node " + peer.storeId() + "; ask again when it is over";
            }
        }
        RegionDescriptor follower = follower(region);
        if (follower != null) {
            // There, the one that is to go may be needed for a majority.
            return "another change is under way: region " + follower.id()
                    + " has yet to get the members of the first one; ask again when it is over";
        }
        if (staying.size() == voters.size()) {
            return null;
        }
        List<Long> dead = silent(staying.stream().map(Peer::storeId).toList());
        return staying.size() - dead.size() > staying.size() / 2
                ? null
                : "without node " + id + " there would be no majority: of the " + staying.size()
                        + " nodes that stay and vote, these do not answer: " + dead
                        + ". Start them, or take them out first";
    }

    /** Which of {@code ids} gives no sign of life from now on, for as long as it takes to be sure. */
    private List<Long> silent(List<Long> ids) {
        long begun = clock.monotonicNanos();
        while (true) {
            long waited = clock.monotonicNanos() - begun;
            List<Long> silent = ids.stream().filter(id -> id != store.storeId())
                    .filter(id -> store.silentNanos(id) < 0 || store.silentNanos(id) > waited).toList();
            if (silent.isEmpty() || waited > PATIENCE * periodNanos) {
                return silent;
            }
            scheduler.pause(periodNanos / 10);
        }
    }

    /** Has a member give up the leadership and take none, or ends that. */
    public MemberAnswer drain(long id, boolean drained) {
        return alone(() -> {
            MemberList all = members();
            Member member = all.get(id);
            if (member == null || member.isRemoved()) {
                return refused(member == null ? "there is no node " + id : "node " + id + " was removed");
            }
            if (!member.isToVote()) {
                return refused("node " + id + " does not vote, and so cannot lead");
            }
            if (drained && all.present(other -> other.id() != id && other.state() == State.ACTIVE).isEmpty()) {
                return refused("all other nodes are drained: nobody could lead");
            }
            return write(member.with(drained ? State.DRAINED : State.ACTIVE));
        });
    }

    /** Changes what the cluster does by itself; answers with the member that leads. */
    public MemberAnswer schedule(UnaryOperator<Scheduling> change) {
        return alone(() -> {
            rows.write(
                    new WriteBatch().put(Family.LOCAL, Scheduling.KEY, change.apply(Scheduling.read(applied)).encode()),
                    Durability.FSYNC);
            afterWrite.run();
            return new MemberAnswer.Done(members().get(store.storeId()));
        });
    }

    /** Hands the leadership to a member; that has begun when it is done. */
    public MemberAnswer transferLeader(long id) {
        RegionStatus status = leading();
        Member member = members().get(id);
        if (status == null) {
            return new MemberAnswer.NotLeader();
        }
        if (member == null || member.isRemoved()) {
            return refused(member == null ? "there is no node " + id : "node " + id + " was removed");
        }
        Peer peer = status.region().peerOn(id);
        if (member.state() != State.ACTIVE || peer == null || peer.role() != Role.VOTER) {
            return refused("node " + id + (member.state() == State.DRAINED
                    ? " is drained and takes no leadership"
                    : " does not vote, and so cannot lead"));
        }
        if (!isAlive(id)) {
            return new MemberAnswer.Later("node " + id + " does not answer");
        }
        return id == store.storeId()
                || store.transferLeader(status.region().header(), id).await() instanceof TopologyOutcome.Done
                        ? new MemberAnswer.Done(member)
                        : new MemberAnswer.Later("node " + id + " cannot lead yet");
    }

    /** What there is to say about a member, for people; empty when it is as it should be. */
    public String noteOf(long id) {
        MemberList all = members();
        Member member = all.get(id);
        if (member == null || member.isRemoved()) {
            return "";
        }
        if (member.state() == State.LOST) {
            return member.note() + "; another node takes its place";
        }
        String outlook = lost.outlook(all, id);
        return outlook.isEmpty() ? member.note() : outlook;
    }

    // ---- the work ------------------------------------------------------------------------------------------------

    /** Null when this store does not lead. */
    private RegionStatus leading() {
        RegionStatus status = store.status(regionId);
        return status != null && status.isLeader() && status.region() != null ? status : null;
    }

    private boolean isAlive(long id) {
        long silent = store.silentNanos(id);
        return id == store.storeId() || silent >= 0 && silent < PATIENCE * periodNanos;
    }

    private static boolean isMoving(Peer peer) {
        return peer.role() != Role.VOTER && peer.role() != Role.LEARNER;
    }

    private void work() {
        try {
            lost.look(members(), this::isAlive);
            boolean changed = true;
            while (changed && !closed) {
                RegionStatus status = leading();
                changed = status != null && step(status.region(), members());
            }
        } catch (NokvException e) {
            // The engine closes, or takes no writes: the next leader goes on.
            LOG.log(System.Logger.Level.DEBUG, "members are not looked after now", e);
        }
    }

    /** Makes one change that is due; false when none is, or it has to wait. */
    private boolean step(RegionDescriptor region, MemberList all) {
        if (region.peers().stream().anyMatch(MemberKeeper::isMoving) || follower(region) != null) {
            // Other regions follow this one step by step, so that none is left without a majority.
            return false;
        }
        for (Peer peer : region.peers()) {
            Member member = all.get(peer.storeId());
            if (member != null && member.isRemoved()) {
                return peer.storeId() == store.storeId()
                        ? handOver(region, other -> !other.isRemoved(), all)
                        : change(region, List.of(new PeerChange.Remove(peer.storeId())));
            }
        }
        Member gone = all.present(member -> member.state() == State.LOST).orElse(null);
        if (gone != null && replace(region, gone, all)) {
            return true;
        }
        for (Member member : all.present()) {
            if (region.peerOn(member.id()) == null && !member.directory().isEmpty() && member != gone) {
                return change(region, List.of(new PeerChange.AddLearner(member.id())));
            }
        }
        if (gone != null) {
            return false;
        }
        List<PeerChange> ready = new ArrayList<>();
        learners(region, all, Member::isToVote).forEach(id -> ready.add(new PeerChange.Promote(id)));
        // Together, so that no even number of voters lies between; alone those that can, when another one is not ready.
        if (ready.size() > 1 && change(region, ready)) {
            return true;
        }
        for (PeerChange one : ready) {
            if (change(region, List.of(one))) {
                return true;
            }
        }
        Member due = lost.due(region, all, store.storeId());
        if (due != null) {
            return giveUp(due);
        }
        Member own = all.get(store.storeId());
        return own != null && own.state() == State.DRAINED
                && handOver(region, other -> other.state() == State.ACTIVE, all);
    }

    /** A region that has yet to get the members of {@code region}; null when all have them. */
    private RegionDescriptor follower(RegionDescriptor region) {
        return store.regions().stream().map(RegionStatus::region)
                .filter(other -> other != null && other.id() != region.id() && !places(other).equals(places(region)))
                .findFirst().orElse(null);
    }

    /** Who has a replica, and whether it votes. */
    private static Map<Long, Role> places(RegionDescriptor region) {
        Map<Long, Role> places = new HashMap<>();
        region.peers().forEach(peer -> places.put(peer.storeId(), peer.role()));
        return places;
    }

    /** Those that live and are {@code like} that; one without a row is to vote. */
    private List<Long> learners(RegionDescriptor region, MemberList all, Predicate<Member> like) {
        return region.peers().stream().filter(peer -> peer.role() == Role.LEARNER).map(Peer::storeId)
                .filter(this::isAlive).filter(id -> all.get(id) == null || like.test(all.get(id))).toList();
    }

    /** Changes the row of {@code id} unless it says something else than {@code from} by now. */
    private boolean rewrite(long id, State from, Function<Member, MemberAnswer> to) {
        return alone(() -> {
            Member member = members().get(id);
            return member.state() == from ? to.apply(member) : new MemberAnswer.NotLeader();
        }) instanceof MemberAnswer.Done;
    }

    /** From now on a spare one is to vote in its place. */
    private boolean giveUp(Member due) {
        String why = lost.why(due.id());
        LOG.log(System.Logger.Level.INFO, "node {0} is {1}: a spare one takes its place", due.id(), why);
        return rewrite(due.id(), State.ACTIVE, member -> write(member.with(State.LOST, why)));
    }

    /**
     * Has another one vote in the place of {@code gone}, in one step, so that the voters are never fewer. That {@code gone} is lost was written
     * without it, so a majority of the others has everything that was ever acknowledged.
     */
    private boolean replace(RegionDescriptor region, Member gone, MemberList all) {
        if (region.peerOn(gone.id()) == null) {
            Member[] heirs = region.peers().stream().filter(peer -> peer.role() == Role.VOTER)
                    .map(peer -> all.get(peer.storeId()))
                    .filter(member -> member != null && member.state() == State.SPARE)
                    .map(member -> member.with(State.ACTIVE,
                            "in the place of node " + gone.id() + ", which was " + gone.note()))
                    .toArray(Member[]::new);
            return rewrite(gone.id(), State.LOST, member -> write(member.with(State.REMOVED), heirs));
        }
        boolean hasHeir = all.present(member -> member != gone && member.address().equals(gone.address())).isPresent();
        if (isAlive(gone.id()) && !hasHeir) {
            LOG.log(System.Logger.Level.INFO, "node {0} is heard from again and keeps its place", gone.id());
            return rewrite(gone.id(), State.LOST, member -> write(member.with(State.ACTIVE, "")));
        }
        List<Long> heirs = learners(region, all, Member::isToVote);
        for (long heir : heirs.isEmpty() ? learners(region, all, member -> member.state() == State.SPARE) : heirs) {
            if (change(region, List.of(new PeerChange.Promote(heir), new PeerChange.Remove(gone.id())))) {
                LOG.log(System.Logger.Level.INFO, "node {0} votes in the place of node {1}, which was {2}", heir,
                        gone.id(), gone.note());
                return true;
            }
        }
        return false;
    }

    private boolean change(RegionDescriptor region, List<PeerChange> changes) {
        TopologyOutcome outcome = store.changePeers(region.header(), changes).await();
        if (outcome instanceof TopologyOutcome.Done) {
            LOG.log(System.Logger.Level.INFO, "the members change: {0}", changes);
            return true;
        }
        LOG.log(System.Logger.Level.DEBUG, "the members cannot change yet: {0}: {1}", changes, outcome);
        return false;
    }

    /** Gives the leadership to a voter that is {@code fit} for it, if there is one; false, for that takes its time. */
    private boolean handOver(RegionDescriptor region, Predicate<Member> fit, MemberList all) {
        region.peers().stream().filter(peer -> peer.role() == Role.VOTER && peer.storeId() != store.storeId())
                .map(Peer::storeId).filter(this::isAlive)
                .filter(id -> all.get(id) == null || fit.test(all.get(id)))
                .min(Comparator.comparing((Long id) -> all.get(id) != null && all.get(id).state() == State.DRAINED)
                        .thenComparing(store::silentNanos))
                .ifPresent(id -> store.transferLeader(region.header(), id).await());
        return false;
    }
}
