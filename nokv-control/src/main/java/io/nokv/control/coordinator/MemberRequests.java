package io.nokv.control.coordinator;

import io.nokv.base.error.RegionUnavailable;
import io.nokv.control.members.Member;
import io.nokv.control.members.Member.State;
import io.nokv.control.members.MemberList;
import io.nokv.control.regions.Replicas;
import io.nokv.control.root.RootRows;
import io.nokv.control.route.Route;
import io.nokv.control.schedule.ClusterView;
import io.nokv.control.schedule.RegionView;
import io.nokv.control.schedule.Scheduling;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests that change the members of a cluster. Thread-safe; calls wait. A write that the root no longer accepts throws OVERLOADED, as every write
 * of a former leader does.
 */
public final class MemberRequests {
    private final MemberTable table;
    private final StoreRegistry stores;
    private final Supplier<ClusterView> views;
    private final Tenure tenure;
    private final CoordinatorOptions options;
    private final Admission admission;

    MemberRequests(MemberTable table, StoreRegistry stores, RouteRegistry routes, MemberReplacement replacement,
            Supplier<ClusterView> views, Tenure tenure, CoordinatorOptions options) {
        this.table = table;
        this.stores = stores;
        this.views = views;
        this.tenure = tenure;
        this.options = options;
        this.admission = new Admission(table, replacement, id -> {
            Route root = routes.get(RootRows.REGION);
            return root != null && root.region().peerOn(id) != null;
        });
    }

    public MemberList list() {
        return table.members();
    }

    /**
     * Makes the node with the data directory {@code directory} a member, or confirms which one it is.
     *
     * @param directory empty to reserve a place for the node that will join from {@code address}
     * @param wanted its id; 0 for the next unused one
     * @param as ACTIVE, SPARE or GATEWAY. An existing member keeps its state.
     */
    public Answer join(String directory, String address, long wanted, State as) {
        return table.change(all -> admission.join(all, directory, address, wanted, as));
    }

    /**
     * Removes a member for good, and waits until its replicas are gone. Returns Later while they are still being moved.
     *
     * @param again whether an earlier request may have removed it already
     */
    public Answer remove(long id, boolean again) {
        Answer begun = table.change(all -> {
            Member member = all.get(id);
            if (member == null) {
                return missing(id, null);
            }
            if (member.isRemoved()) {
                return again ? new Answer.Done(id) : new Answer.Refused("node " + id + " has already been removed");
            }
            Answer obstacle = member.state() == State.LEAVING ? null : obstacle(id);
            return obstacle != null ? obstacle : table.write(member.with(State.LEAVING));
        });
        return begun instanceof Answer.Done
                ? tenure.await(options.requestNanos(), () -> isRemoved(id) ? begun : null,
                        () -> remaining(id, "is being removed", "have a replica on it",
                                region -> region.descriptor().peerOn(id) != null))
                : begun;
    }

    private boolean isRemoved(long id) {
        Member member = table.members().get(id);
        return member != null && member.isRemoved();
    }

    /** Returns why member {@code id} cannot leave now, or null if every region would keep a majority. */
    private @Nullable Answer obstacle(long id) {
        Answer known = tenure.await(options.silentNanos(),
                () -> views.get().isWhole()
                        ? new Answer.Done(id)
                        : null,
                () -> new Answer.Later(
                        "some regions have not reported their status yet; try again when all have a leader"));
        if (!(known instanceof Answer.Done)) {
            return known;
        }
        // Only a heartbeat after this request proves that a node runs.
        Map<Long, Long> before = new TreeMap<>();
        table.members().present().forEach(member -> before.put(member.id(), stores.heartbeats(member.id())));
        Predicate<Long> isHeard = store -> stores.heartbeats(store) > before.getOrDefault(store, 0L);
        Answer outcome = tenure.await(options.silentNanos(),
                () -> lostMajority(id, isHeard) == null ? new Answer.Done(id) : null, () -> {
                    String problem = lostMajority(id, isHeard);
                    return problem == null ? new Answer.Done(id) : new Answer.Refused(problem);
                });
        return outcome instanceof Answer.Done ? null : outcome;
    }

    private @Nullable String lostMajority(long id, Predicate<Long> isHeard) {
        ClusterView view = views.get();
        for (RegionView region : view.regions()) {
            // A replica is removed through its region's log, so no order of removals helps here.
            if (region.descriptor().peerOn(id) != null && !region.descriptor().hasMajority(isHeard::test)) {
                return "cannot remove node " + id + ": "
                        + RegionUnavailable.describeWithAdvice(String.valueOf(region.id()),
                                Replicas.voters(region.descriptor()).stream().filter(isHeard.negate()).toList());
            }
        }
        for (RegionView region : view.regions()) {
            List<Long> voters = Replicas.voters(region.descriptor());
            if (!voters.contains(id) || canMove(view, voters, isHeard)) {
                continue;
            }
            List<Long> staying = voters.stream().filter(voter -> voter != id && !view.store(voter).state().departs())
                    .toList();
            List<Long> silent = staying.stream().filter(isHeard.negate()).toList();
            if (staying.isEmpty()) {
                return "node " + id + " is the last voter and has the only complete copy of the data";
            }
            if (staying.size() - silent.size() <= staying.size() / 2) {
                return "removing node " + id + " would leave no majority: of the " + staying.size()
                        + " remaining voters, these are unreachable: " + silent + ". Start them, or remove them first";
            }
        }
        return null;
    }

    /** Returns whether a region with a majority has another store to move a replica to. */
    private static boolean canMove(ClusterView view, List<Long> voters, Predicate<Long> isHeard) {
        return view.scheduling().replicas() != Scheduling.EVERY_NODE
                && voters.stream().filter(isHeard).count() > voters.size() / 2 && view.stores().values().stream()
                        .anyMatch(store -> store.state() == State.ACTIVE && !voters.contains(store.id())
                                && isHeard.test(store.id()));
    }

    /**
     * Sets the state of a voting member. For DRAINED it waits until the member leads no region, and for EVACUATED until it has no replica either.
     * Returns Later while that is in progress.
     *
     * @param state ACTIVE, DRAINED or EVACUATED
     */
    public Answer drain(long id, State state) {
        Answer begun = table.change(all -> {
            Member member = all.get(id);
            if (member == null || member.state().departs()) {
                return missing(id, member);
            }
            if (!member.state().votes()) {
                return new Answer.Refused("node " + id + " is not a voter, so it cannot become the leader");
            }
            long others = all.present().stream().filter(other -> other.id() != id && other.state() == State.ACTIVE)
                    .count();
            if (state != State.ACTIVE && others == 0) {
                return new Answer.Refused("cannot drain node " + id
                        + ": all other nodes are drained, so no node could become the leader");
            }
            Answer obstacle = state == State.EVACUATED && member.state() != state ? evacuationObstacle(others) : null;
            return obstacle != null ? obstacle : table.write(member.with(state));
        });
        if (state == State.ACTIVE || !(begun instanceof Answer.Done)) {
            return begun;
        }
        Predicate<RegionView> holds = state == State.EVACUATED
                ? region -> region.descriptor().peerOn(id) != null
                : region -> region.leader() == id;
        // A region without a known leader may still be led by the member.
        Predicate<RegionView> remains = holds
                .or(region -> region.leader() == 0 && region.descriptor().peerOn(id) != null && stores.isUp(id));
        return tenure.await(options.requestNanos(), () -> {
            ClusterView view = views.get();
            if (view.store(id).state() != state && view.stores().containsKey(id)) {
                return new Answer.Refused("cannot finish draining: another request has changed the state of node "
                        + id);
            }
            return view.isWhole() && view.regions().stream().noneMatch(remains) ? begun : null;
        }, () -> remaining(id, "is being drained", state == State.EVACUATED ? "have a replica on it" : "are led by it",
                holds));
    }

    private @Nullable Answer evacuationObstacle(long otherActive) {
        int replicas = table.scheduling().replicas();
        if (replicas == Scheduling.EVERY_NODE) {
            return new Answer.Refused(
                    "cannot move the replicas off the node: "
                            + "the cluster replicates every region to every node; set a replication factor first: "
                            + "nokv cluster operators --replicas 3");
        }
        return otherActive < replicas
                ? new Answer.Refused("each region needs " + replicas + " replicas, and only " + otherActive
                        + " other nodes are active; add a node first")
                : null;
    }

    private Answer remaining(long id, String progress, String relation, Predicate<RegionView> holds) {
        List<RegionView> regions = views.get().regions();
        long leaderless = regions.stream().filter(region -> region.leader() == 0).count();
        return new Answer.Later("node " + id + " " + progress + ": " + regions.stream().filter(holds).count()
                + " regions still " + relation + (leaderless == 0 ? "" : ", and " + leaderless + " have no leader"));
    }

    /** Returns Done if a member may lead the root, once it votes there. */
    public Answer checkRootLeader(long id) {
        Member member = table.members().get(id);
        if (member == null || member.state().departs()) {
            return missing(id, member);
        }
        if (!member.state().votes()) {
            return new Answer.Refused("node " + id + " is not a voter, so it cannot become the leader");
        }
        if (member.state() != State.ACTIVE) {
            return new Answer.Refused("node " + id + " is drained and cannot become the leader; "
                    + "end the drain first: nokv cluster drain " + id + " --end");
        }
        return stores.isUp(id) ? new Answer.Done(id) : new Answer.Later("node " + id + " does not answer");
    }

    /** Waits until {@code isVoter} holds for a member that is getting a replica of the root. */
    public Answer awaitRootVoter(long id, BooleanSupplier isVoter) {
        return tenure.await(options.requestNanos(), () -> isVoter.getAsBoolean() ? new Answer.Done(id) : null,
                () -> new Answer.Later("node " + id + " has not received its replica of the root region yet"));
    }

    private static Answer missing(long id, @Nullable Member member) {
        return new Answer.Refused(member == null
                ? "there is no node " + id
                : "node " + id + (member.isRemoved() ? " was removed" : " is being removed"));
    }
}
