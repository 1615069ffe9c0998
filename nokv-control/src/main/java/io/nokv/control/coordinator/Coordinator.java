package io.nokv.control.coordinator;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.control.heartbeat.Heartbeat;
import io.nokv.control.heartbeat.HeartbeatReply;
import io.nokv.control.heartbeat.RegionLoad;
import io.nokv.control.heartbeat.StoreStats;
import io.nokv.control.members.Member;
import io.nokv.control.members.MemberList;
import io.nokv.control.regions.KeySpace;
import io.nokv.control.regions.RouteFacts;
import io.nokv.control.root.Fact;
import io.nokv.control.root.RootChange;
import io.nokv.control.root.RootEvent;
import io.nokv.control.root.RootLog;
import io.nokv.control.root.RootRows;
import io.nokv.control.route.Route;
import io.nokv.control.route.RouteSource;
import io.nokv.control.schedule.ClusterView;
import io.nokv.control.schedule.Operator;
import io.nokv.control.schedule.RegionScheduler;
import io.nokv.control.schedule.RegionView;
import io.nokv.control.schedule.Scheduling;
import io.nokv.control.schedule.StoreView;
import io.nokv.lsm.Engine;
import io.nokv.lsm.WriteBatch;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator of a cluster, for one leadership of the root. Its tenure is fenced three times: the root rejects the writes of a former leader, it
 * answers heartbeats only under the root's lease, and stores ignore replies of an earlier term. Thread-safe.
 */
public final class Coordinator implements AutoCloseable {
    /**
     * The leadership that a coordinator rests on.
     *
     * @param engine writes through the root's log
     * @param log the only writer of root events in this leadership
     * @param route of the root at the start of the leadership
     * @param lease throws OVERLOADED if another node may lead the root; may wait
     */
    public record Root(Engine engine, RootLog log, Route route, Runnable lease, KeySpace keys) {}

    private static final System.Logger LOG = System.getLogger(Coordinator.class.getName());
    private static final int ROUTES_PER_BATCH = 256;
    /** A small cluster is scheduled at least once in this many periods. */
    private static final int IDLE_PERIODS = 5;
    /** That interval is added once more for each so many regions while only sizes and rates change. */
    private static final int BUSY_REGIONS_PER_INTERVAL = 2_000;
    /** The same while no change is {@linkplain RouteRegistry#isSignificant significant}. */
    private static final int IDLE_REGIONS_PER_INTERVAL = 200;
    /** Scheduling takes at most about one part in this many of the time. */
    private static final int TIME_SHARE = 20;

    private final Root root;
    private final CoordinatorOptions options;
    private final Ports ports;
    private final LongConsumer wake;
    private final Tenure tenure;
    private final MemberTable table;
    private final StoreRegistry stores;
    private final RouteRegistry routes;
    private final OperatorBoard board;
    private final MemberReplacement replacement;
    private final MemberRequests members;
    private final RangeRequests ranges;
    private final RootUpdates updates;
    private volatile List<Long> silentStores = List.of();
    /** The capacity of the smallest disk that holds replicas, as of the last round; 0 if unknown. */
    private volatile long smallestDiskBytes;
    private volatile long changedAtNanos;
    /** The members with a recorded outage. This and the next field belong to the scheduling task. */
    private final Set<Long> outages = new TreeSet<>();
    /** Regions that the root log names without a route, as release 0.2.0 recorded them. */
    private final Set<Long> unconfirmed = new TreeSet<>();

    private Coordinator(Root root, Supplier<MemberList> founders, CoordinatorOptions options, Ports ports,
            LongConsumer wake) {
        this.root = root;
        this.options = options;
        this.ports = ports;
        this.wake = wake;
        this.changedAtNanos = ports.clock().monotonicNanos();
        RootRows rows = RootRows.of(root.engine);
        tenure = new Tenure(ports, options);
        table = new MemberTable(rows, root.log, tenure, ports.scheduler(), founders, options.initial());
        stores = new StoreRegistry(options, ports.clock());
        List<RootEvent> checkpoint = root.log.checkpoint();
        routes = new RouteRegistry(RouteFacts.load(checkpoint), options, ports.clock());
        board = new OperatorBoard(ports.clock());
        replacement = new MemberReplacement(table, stores, options, ports.clock());
        ranges = new RangeRequests(root.log, routes, stores, board, root.keys, tenure, options);
        members = new MemberRequests(table, stores, routes, replacement, this::view, tenure, options);
        updates = new RootUpdates(root.log, rows);
        ranges.load(rows);
        for (RootEvent event : checkpoint) {
            if (event.fact().kind() == Fact.Kind.OUTAGE) {
                outages.add(Long.valueOf(event.fact().subject()));
            } else if (RouteFacts.concernsRoutes(event) && routes.get(Long.parseLong(event.fact().subject())) == null) {
                unconfirmed.add(Long.valueOf(event.fact().subject()));
            }
        }
        routes.report(root.route, RegionLoad.UNKNOWN);
    }

    /**
     * Loads the root's rows and starts scheduling. Waits.
     *
     * @param founders the id and the members of the cluster; used only if the root has none yet
     * @param wake makes a store send its next heartbeat now; must not wait
     */
    public static Coordinator start(Root root, Supplier<MemberList> founders, CoordinatorOptions options, Ports ports,
            LongConsumer wake) {
        Coordinator coordinator = new Coordinator(root, founders, options, ports, wake);
        ports.scheduler().execute("coordinator", coordinator::run);
        return coordinator;
    }

    public MemberRequests members() {
        return members;
    }

    public RangeRequests ranges() {
        return ranges;
    }

    public RouteSource routes() {
        return routes;
    }

    /** Returns the last reported route of a region, or null if there is no such region. */
    public @Nullable Route route(long region) {
        return routes.get(region);
    }

    /** Returns the operators that are due or were done recently, the oldest first. */
    public List<OperatorBoard.Entry> operators() {
        return board.entries();
    }

    public Scheduling scheduling() {
        return table.scheduling();
    }

    /** Changes the scheduler's settings. Waits. Throws what {@code edit} throws. */
    public Answer schedule(UnaryOperator<Scheduling> edit) {
        return table.schedule(before -> {
            Scheduling next = edit.apply(before);
            int present = table.members().present().size();
            if (next.replicas() == Scheduling.EVERY_NODE && present >= Admission.MAX_REPLICAS) {
                throw NokvException.invalid("cannot replicate every region to every node: the cluster has " + present
                        + " nodes, but a region can have at most " + (Admission.MAX_REPLICAS - 1) + " replicas");
            }
            return next;
        });
    }

    /** Returns the cluster as the last heartbeats describe it. Does not wait. */
    public ClusterView view() {
        Scheduling scheduling = table.scheduling().fittedTo(smallestDiskBytes);
        SortedMap<Long, StoreView> storeViews = stores.views(table.members(), scheduling);
        List<RegionView> regions = routes.views(id -> {
            StoreView store = storeViews.get(id);
            return store != null && store.isUp();
        }, scheduling);
        return new ClusterView(storeViews, regions, scheduling, ranges.view(regions));
    }

    /** As {@link #view}, but waits briefly until all parts of a split have been reported. */
    public ClusterView awaitView() {
        Answer over = new Answer.Done(0);
        tenure.await(options.silentNanos(), () -> view().isWhole() ? over : null, () -> over);
        return view();
    }

    /** Returns the time since the last heartbeat of a store, or -1 if this tenure has received none. */
    public long silentNanos(long store) {
        return stores.heartbeats(store) == 0 ? -1 : stores.silentNanos(store);
    }

    /** Returns what operators should know about a member; empty if it is in order. */
    public String noteOf(Member member) {
        return replacement.noteOf(member);
    }

    /** Notifies this that a mount was added, which may change the first mount of a region. */
    public void mountsChanged() {
        routes.markAllUnsaved();
        tenure.reschedule();
    }

    /** Handles a heartbeat. May wait. Throws OVERLOADED if another node may be the coordinator. */
    public HeartbeatReply heartbeat(Heartbeat beat) {
        root.lease.run();
        if (Member.isGatewayId(beat.store())) {
            // A gateway only follows the routes and members, and leaves no state here.
            return new HeartbeatReply(root.route.term(), false, table.scheduling(), silentStores, List.of(),
                    updates.after(beat.revision()));
        }
        StoreRegistry.Order order = apply(beat);

        HeartbeatReply.Update update = updates.after(beat.revision());
        Scheduling scheduling = table.scheduling().fittedTo(smallestDiskBytes);
        return new HeartbeatReply(root.route.term(), order != StoreRegistry.Order.NEXT, scheduling, silentStores,
                order == StoreRegistry.Order.NEXT ? board.pendingAt(beat.store(), scheduling) : List.of(), update);
    }

    private synchronized StoreRegistry.Order apply(Heartbeat beat) {
        boolean wasUp = stores.isUp(beat.store());
        StoreStats before = stores.stats(beat.store());
        StoreRegistry.Order order = stores.received(beat);
        boolean isSignificant = routes.isSignificant(beat);
        boolean isUrgent = order == StoreRegistry.Order.NEXT && routes.apply(beat);
        beat.results().forEach(result -> board.finished(beat.store(), result));
        if (isUrgent || !wasUp || before.hasSpace() != beat.stats().hasSpace()
                || !before.damaged().equals(beat.stats().damaged())) {
            tenure.reschedule();
        }
        if (isSignificant) {
            changedAtNanos = ports.clock().monotonicNanos();
        }
        return order;
    }

    private void run() {
        boolean isDue = true;
        long scheduledAtNanos = ports.clock().monotonicNanos();
        int regions = 0;
        while (!tenure.isOver()) {
            isDue |= stores.tick(table.members());
            silentStores = table.members().present().stream().map(Member::id)
                    .filter(id -> stores.silentNanos(id) >= options.silentNanos()).toList();
            long now = ports.clock().monotonicNanos();
            if (isDue || !silentStores.isEmpty()) {
                changedAtNanos = now;
            }
            if (isDue || now - scheduledAtNanos >= intervalNanos(regions, now)) {
                scheduledAtNanos = now;
                regions = scheduleOnce();
            }
            isDue = tenure.pause(options.periodNanos());
        }
    }

    /** A round costs time for every region, so large clusters have fewer rounds without an urgent reason. */
    private long intervalNanos(int regions, long now) {
        boolean isIdle = now - changedAtNanos > 2 * options.outageNanos();
        return IDLE_PERIODS * options.periodNanos()
                * (1 + regions / (isIdle ? IDLE_REGIONS_PER_INTERVAL : BUSY_REGIONS_PER_INTERVAL));
    }

    /** Runs one round, and returns the number of regions. */
    private int scheduleOnce() {
        long began = ports.clock().monotonicNanos();
        smallestDiskBytes = table.members().present().stream().filter(member -> member.state().votes())
                .mapToLong(member -> stores.stats(member.id()).capacityBytes()).filter(bytes -> bytes > 0).min()
                .orElse(0);
        // In this order: an operator that ends in between is in the view.
        Map<Long, Operator> inFlight = board.inFlight();
        ClusterView view = view();
        List<Operator> operators = RegionScheduler.schedule(view, inFlight);
        long tookNanos = ports.clock().monotonicNanos() - began;
        board.update(operators, view).forEach(wake::accept);
        save(view);
        ports.scheduler().pause(
                Math.clamp(TIME_SHARE * tookNanos, options.periodNanos() / TIME_SHARE, 2 * options.periodNanos()));
        return view.regions().size();
    }

    private void save(ClusterView view) {
        try {
            saveRoutes(view);
            saveStores(view);
            replacement.reconcile(view);
        } catch (NokvException e) {
            // The disk is full or the tenure is ending. The next round, or the next coordinator, finds the same differences.
            LOG.log(System.Logger.Level.DEBUG, "the coordinator cannot store the cluster's metadata; it will try again",
                    e);
        }
    }

    private void saveRoutes(ClusterView view) {
        if (!unconfirmed.isEmpty() && view.isComplete()) {
            routes.markUnsaved(List.copyOf(unconfirmed));
            unconfirmed.clear();
        }
        List<Long> taken;
        do {
            RootChange change = new RootChange();
            taken = routes.takeUnsaved(change, root.keys, ROUTES_PER_BATCH);
            try {
                if (!taken.isEmpty()) {
                    root.log.write(new WriteBatch(), change);
                }
            } catch (NokvException e) {
                routes.markUnsaved(taken);
                throw e;
            }
        } while (taken.size() == ROUTES_PER_BATCH);
    }

    /** Stores the zones that members have reported, and the start and end of their outages. */
    private void saveStores(ClusterView view) {
        for (Member member : table.members().present()) {
            long id = member.id();
            StoreView store = view.store(id);
            if (store.isUp() && !store.zone().equals(member.zone())) {
                table.change(all -> member.equals(all.get(id))
                        ? table.write(member.inZone(store.zone()))
                        : new Answer.Done(id));
            }
            if (store.isUp() && outages.contains(id)) {
                root.log.write(new WriteBatch(), new RootChange().remove(Fact.Kind.OUTAGE, id));
                outages.remove(id);
            } else if (!outages.contains(id) && view.stores().containsKey(id)
                    && stores.silentNanos(id) >= options.outageNanos()) {
                root.log.write(new WriteBatch(),
                        new RootChange().put(Fact.of(Fact.Kind.OUTAGE, id, 0).with("address", member.address())));
                outages.add(id);
            }
        }
    }

    /** Ends the tenure. The next coordinator continues the changes that are in progress. */
    @Override
    public void close() {
        tenure.end();
    }
}
