package io.nokv.kv.cluster;

import io.nokv.base.error.NokvException;
import io.nokv.base.format.FormatGate;
import io.nokv.base.port.Clock;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Ports;
import io.nokv.control.route.RegionOutages;
import io.nokv.control.route.Route;
import io.nokv.control.route.RouteCache;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Parallel;
import io.nokv.control.rpc.Rpc;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampClient;
import io.nokv.control.time.TimestampOracle;
import io.nokv.control.time.TimestampService;
import io.nokv.kv.KvOptions;
import io.nokv.kv.LocalKv;
import io.nokv.kv.backup.SharedDestination;
import io.nokv.kv.gc.GarbageScan;
import io.nokv.kv.gc.Lifetimes;
import io.nokv.kv.gc.SpaceRecovery;
import io.nokv.kv.gc.TimestampFence;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.layout.LockRecord;
import io.nokv.kv.leader.Leaderships;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.leader.RegionActivity;
import io.nokv.kv.leader.RegionContext;
import io.nokv.kv.store.LatchTable;
import io.nokv.lsm.DiskSpace;
import io.nokv.lsm.Engine;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.RaftStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One node of a cluster below the namespace: it leads regions, serves the calls of other nodes, and gives its own namespace a {@link ClusterKv}. It uses
 * only ports, so the simulator runs it as it is. Thread-safe.
 */
public final class KvNode implements ApplyObserver, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(KvNode.class.getName());
    /** How often an idle node learns of changed topics. */
    private static final long POLL_NANOS = 200_000_000L;
    private static final long REPORT_NANOS = 1_000_000_000L;
    /** A leader asks about a lock that it finds in two sweeps in a row. */
    private static final long SWEEP_NANOS = 500_000_000L;
    /** A region is idle once it was not written for this long. */
    private static final long IDLE_NANOS = 1_000_000_000L;

    /** What a node needs from the layers above. */
    public interface Host extends FormatGate {
        /** Returns the id of this node. */
        long id();

        /** Returns the ids of all nodes. Does not wait. */
        Collection<Long> members();

        /** Returns the ids of the gateways, which are no members and have no replicas. Does not wait. */
        default Collection<Long> gateways() {
            return List.of();
        }

        /** Whether this node is cut off from its cluster, so that calls should fail instead of waiting. Does not wait. */
        boolean isIsolated();

        /** Returns whether the coordinator misses the heartbeats of a node; false if that is unknown. Does not wait. */
        default boolean isUnreachable(long node) {
            return false;
        }

        /** Returns how long a node has been {@linkplain #isUnreachable unreachable}. Does not wait. */
        default long silentNanos(long node) {
            return 0;
        }

        /** Waits briefly until the clock that timestamps follow can be trusted. Called when this node starts to lead the root. */
        default void checkClock() {}

        /** Starts what the root's leader does, and returns what ends it. Timestamps are issued only afterwards, so it runs no transaction itself. */
        AutoCloseable leadRoot(LedRegion root);
    }

    private final KvOptions options;
    private final Ports ports;
    private final Clock rootClock;
    private final Host host;
    private final KvCounters counters = new KvCounters();
    private final RegionActivity activity = new RegionActivity();
    private final RouteCache routes;
    private final Regions regions;
    private final TimestampClient timestamps;
    private final Replicas replicas;
    private final LockResolver resolver;
    private final ClusterStaging staging;
    private final GarbageCollection garbage;
    private final Upgrade upgrade;
    private final SliceWriters sliceWriters;
    private final Leaderships leaderships;
    private final ProgressWatch progress;
    private final Claims claims;
    private final ClusterKv kv;
    private final ClusterSpace space;
    private final SpaceRecovery spaceRecovery;
    /** The transactions whose locks the last sweep found. */
    private Set<Timestamp> lockers = Set.of();
    private volatile @Nullable RaftStore store;
    private volatile @Nullable TimestampService service;
    private volatile Supplier<List<Long>> firstTopics = List::of;
    private int scanRounds;
    private volatile boolean closed;

    /**
     * @param engine has the options of {@link LocalKv#optionsOf} with {@code filter}
     * @param rootClock the clock that timestamps follow while this node leads the root
     */
    public KvNode(Engine engine, VersionFilter filter, KvOptions options, Ports ports, Clock rootClock, Rpc rpc,
            Host host) {
        this.options = options;
        this.ports = ports;
        this.rootClock = rootClock;
        this.host = host;
        this.routes = new RouteCache(rpc, ports.clock(), host::id, host::members);
        routes.add(this::ownRoutes);
        Router router = new Router(rpc, routes, new RegionOutages(host::isUnreachable, host::silentNanos, ports),
                host::id);
        this.regions = new Regions(router, ports, () -> closed || host.isIsolated(), this::led);
        this.replicas = new Replicas(engine, () -> store, this::lifetimeMillis, ports);
        this.timestamps = new TimestampClient(router, ports, () -> service,
                new RootReplica(regions, replicas, this::led));
        this.resolver = new LockResolver(regions, counters);
        StoreQueries stores = new StoreQueries(regions, activity, () -> store);
        ReplicaCatchUp catchUp = new ReplicaCatchUp(() -> store, replicas,
                new LogSurveys(regions, replicas, stores, resolver, timestamps, options), ports.clock());
        this.garbage = new GarbageCollection(regions, stores, timestamps, options, host);
        this.upgrade = new Upgrade(regions);
        RegionExports exports = new RegionExports(regions, resolver);
        this.sliceWriters = new SliceWriters(regions, exports);
        MergedChangeLog log = new MergedChangeLog(regions, stores, rpc);
        ChangePlacement placement = new ChangePlacement(regions, timestamps, host, options.lockTtlMillis());
        FilteredChangeLog filteredLog = new FilteredChangeLog(regions, stores, activity, resolver, log, placement,
                timestamps.marks(), rpc);
        HomeCommits homes = new HomeCommits(regions, resolver, counters, options);
        RelayedCommits relayed = new RelayedCommits(regions, homes, replicas);
        CommitClient commits = new CommitClient(regions, timestamps, homes, relayed, resolver, placement);
        this.staging = new ClusterStaging(regions, timestamps, commits, resolver, options);
        this.space = new ClusterSpace(engine.diskReserve(), rpc, routes, host, ports);
        this.spaceRecovery = new SpaceRecovery(engine, ports, this::needsSpace, this::collectGarbage);
        this.claims = new Claims(regions, rpc, host, counters);
        this.kv = new ClusterKv(regions, timestamps, new RegionReads(regions, resolver, replicas, catchUp, counters),
                catchUp, commits, staging.staging(),
                log, filteredLog,
                garbage, claims,
                () -> ClusterExport.open(regions, exports, garbage, timestamps, sliceWriters),
                new SurvivingReplicas(rpc, engine, host), space,
                new LeaderCalls(regions, rpc, host, activity, new LastChanges(regions, timestamps, resolver), relayed),
                host);
        this.leaderships = new Leaderships(new RegionContext(engine, filter, options, ports, timestamps,
                new LatchTable(ports.scheduler(), options.latchStripes()), activity, log::logged, staging,
                new FairMutex(ports.scheduler())), this::lead);
        this.progress = new ProgressWatch(engine, leaderships, ports.clock());
    }

    private long lifetimeMillis() {
        return timestamps.lifetimeMillis();
    }

    /** Begins to work. {@code opened} has had this for its observer; it is null on a node without replicas. */
    public void start(@Nullable RaftStore opened) {
        if (opened != null) {
            store = opened;
            opened.regions().stream().filter(status -> status.region() != null)
                    .forEach(status -> routes.learn(Route.of(status, opened.storeId())));
            leaderships.start(opened);
            ports.admission().watchReplication(new ReplicationLag(activity, ports.clock())::isHigh);
            repeat("progress", ProgressWatch.PERIOD_NANOS, ProgressWatch.PERIOD_NANOS, () -> progress.check(opened));
        }
        long collectNanos = options.safePointIntervalMillis() * 1_000_000L;
        repeat("topics", 0, POLL_NANOS, () -> timestamps.poll(regions.patience(REPORT_NANOS)));
        repeat("holds", 0, Math.min(REPORT_NANOS, collectNanos), () -> garbage.report(regions.patience(REPORT_NANOS)));
        repeat("lock-sweep", SWEEP_NANOS, SWEEP_NANOS, this::sweepLocks);
        repeat("segment-leases", SWEEP_NANOS, SWEEP_NANOS,
                () -> staging.abortAbandoned(
                        withSegments().flatMap(region -> region.staged().running().stream()).distinct().toList()));
        repeat("segments", SWEEP_NANOS, SWEEP_NANOS,
                () -> withSegments().toList().forEach(region -> attempt("segments", region::resolveSegments)));
        repeat("idle-regions", IDLE_NANOS, IDLE_NANOS,
                () -> activity.markIdle(() -> timestamps.now(regions.patience(REPORT_NANOS))));
        repeat("safe-point", collectNanos, collectNanos, garbage::advance);
        repeat("garbage", collectNanos, collectNanos, () -> {
            collectGarbage();
            scanGarbage();
        });
        if (space.hasReserve()) {
            space.onChange(() -> {
                if (!closed) {
                    attempt("disk-space", space::announce);
                }
            });
            repeat("disk-space", 0, ClusterSpace.ANNOUNCE_NANOS, space::announce);
            spaceRecovery.start();
        }
    }

    void collectGarbage() {
        List<LedRegion> open = leaderships.open();
        if (!open.isEmpty()) {
            attempt("garbage", () -> {
                Consumer<LedRegion> collector = garbage.collector();
                open.forEach(region -> attempt("garbage", () -> collector.accept(region)));
            });
        }
    }

    /** Shares one budget among the regions, which take turns to come first. */
    private void scanGarbage() {
        List<LedRegion> open = new ArrayList<>(leaderships.open());
        Collections.rotate(open, scanRounds++);
        long[] budget = {GarbageScan.ROWS_PER_ROUND};
        open.forEach(region -> attempt("garbage", () -> budget[0] -= region.scanGarbage(budget[0])));
    }

    /** A leader that has space compacts too, because only its compactions find the garbage of the full followers. */
    private boolean needsSpace() {
        return space.own() != DiskSpace.AMPLE
                || leaderships.open().stream().anyMatch(led -> space.isFull(led.region()));
    }

    private void repeat(String name, long delayNanos, long periodNanos, Runnable work) {
        ports.scheduler().after(delayNanos, name, () -> {
            if (!closed) {
                attempt(name, work);
                if (!closed) {
                    repeat(name, periodNanos, periodNanos, work);
                }
            }
        });
    }

    private static void attempt(String name, Runnable work) {
        try {
            work.run();
        } catch (NokvException e) {
            LOG.log(System.Logger.Level.DEBUG,
                    "the background task " + name + " failed and is retried at its next scheduled run", e);
        }
    }

    /** Resolves the locks that nobody meets. They would hold back the safe point and the reads of replicas. */
    private void sweepLocks() {
        Set<Timestamp> found = new HashSet<>();
        List<Runnable> questions = new ArrayList<>();
        for (LedRegion region : activity.active()) {
            Map<Timestamp, LockRecord> byTransaction = new TreeMap<>();
            region.locks().within(region.keys()).forEach(lock -> byTransaction.put(lock.startTs(), lock));
            found.addAll(byTransaction.keySet());
            byTransaction.values().stream().filter(lock -> lockers.contains(lock.startTs())).forEach(lock -> questions
                    .add(() -> resolver.clear(region, lock, Timestamp.ZERO, regions.patience(SWEEP_NANOS))));
        }
        lockers = found;
        Parallel.map(ports.scheduler(), questions, question -> {
            question.run();
            return true;
        });
    }

    private Stream<LedRegion> withSegments() {
        return activity.active().stream().filter(region -> !region.staged().isEmpty());
    }

    private List<Route> ownRoutes(byte[] key) {
        RaftStore hosted = store;
        if (hosted == null) {
            return List.of();
        }
        return hosted.regionsAt(key).stream().map(status -> Route.of(status, hosted.storeId())).toList();
    }

    // ---- leadership ----------------------------------------------------------------------------------------------

    private AutoCloseable lead(LedRegion region) {
        routes.learn(new Route(region.region(), host.id(), region.term()));
        AutoCloseable root = region.isRoot() ? leadRoot(region) : () -> {};
        timestamps.marks().notifyListeners();
        kv.leadershipBegan(region.region().range());
        return () -> {
            claims.retire(region);
            timestamps.marks().notifyListeners();
            root.close();
        };
    }

    private AutoCloseable leadRoot(LedRegion root) {
        host.checkClock();
        upgrade.run(root, regions.patience(REPORT_NANOS));
        TimestampFence fence = new TimestampFence(root.engine(), rootClock);
        Timestamp before = new Timestamp(fence.load());
        LocalKv.warnOfClock(before.millis(), rootClock.wallMillis());
        TimestampOracle oracle = TimestampOracle.open(fence, rootClock, ports.scheduler(),
                options.timestampWindowMillis());
        Lifetimes lifetimes = new Lifetimes(oracle, rootClock, fence.lastMillis(), options.longestPromiseMillis());
        fence.follow(lifetimes);
        root.changeLog().open(before, oracle.current());
        TimestampService started = new TimestampService(oracle, root::requireLease, lifetimes::now);
        firstTopics.get().forEach(started::announce);
        AutoCloseable duty = host.leadRoot(root);
        Runnable collection = garbage.lead(root);
        Runnable calls = kv.leaderCalls().leadRoot(root, started);
        service = started;
        return () -> {
            service = null;
            calls.run();
            collection.run();
            try (duty) {
                attempt("timestamp-fence", oracle::close);
            }
        };
    }

    @Override
    public void leads(RegionDescriptor region, long term, boolean now) {
        routes.learn(new Route(region, now ? host.id() : 0, term));
        leaderships.leads(region, term, now);
    }

    @Override
    public void changed(RegionDescriptor region) {
        routes.learn(new Route(region, 0, 0));
        leaderships.changed(region);
    }

    @Override
    public void replaced(RegionDescriptor region, long index) {
        changed(region);
    }

    @Override
    public boolean mayHibernate(long regionId) {
        return activity.isIdle(regionId);
    }

    @Override
    public void gone(RegionDescriptor region) {
        replicas.forget(region.id());
        leaderships.gone(region);
    }

    // ---- for the layers above ------------------------------------------------------------------------------------

    public ClusterKv store() {
        return kv;
    }

    /** Sets the source of the topics that each leadership of the root announces before its first timestamp. Call it before {@link #start}. */
    public void announceFirst(Supplier<List<Long>> topics) {
        firstTopics = topics;
    }

    /** Lets this node write the rows of its regions to {@code destination}, for the backups that go there. */
    public void shareBackups(SharedDestination destination) {
        sliceWriters.use(destination);
    }

    public Leaderships leaderships() {
        return leaderships;
    }

    public RegionActivity activity() {
        return activity;
    }

    /** Returns a region while this node leads it, else null. */
    public @Nullable LedRegion led(long regionId) {
        return leaderships.open(regionId);
    }

    /** Returns why this node cannot commit, or null if it can. The caller should then hand over its leaderships. Does not wait. */
    public @Nullable String commitProblem() {
        return progress.problem();
    }

    /** Whether this node issues the cluster's timestamps. */
    public boolean leadsRoot() {
        return service != null;
    }

    public Router router() {
        return regions.router();
    }

    public KvStats stats() {
        return counters.stats(timestamps.requests());
    }

    /** Ends all leaderships. To be called before the store of regions closes. */
    @Override
    public void close() {
        closed = true;
        spaceRecovery.close();
        kv.close();
        leaderships.close();
    }
}
