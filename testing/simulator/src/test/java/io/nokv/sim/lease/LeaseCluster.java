package io.nokv.sim.lease;

import static io.nokv.sim.cluster.NamespaceCluster.ROOT_REGION;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.txn.CommitGate;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.RegionCalls;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.KvOptions;
import io.nokv.sim.cluster.NamespaceCluster;
import io.nokv.sim.lease.LeaseStory.Fault;
import io.nokv.sim.world.SimEntropy;
import io.nokv.sim.world.World;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Five stores that grant leases. Each call of a client goes to any node. */
final class LeaseCluster extends LeaseBackend {
    final NamespaceCluster nodes;
    /** The number of faults and changes of regions, by kind. */
    final Map<String, Integer> events = new TreeMap<>();
    private final World world;
    private final Fault fault;
    private final SimEntropy random;
    private final long maxLeaseBytes;
    private final IdentityHashMap<NamespaceExecutor, AccessControl> access = new IdentityHashMap<>();
    /** The highest version that any node has read or committed. */
    private long visibleVersion;
    private long firstVersion;

    LeaseCluster(World world, long maxLeaseBytes, boolean hasShortTimeouts, Fault fault) {
        super(world);
        this.world = world;
        this.fault = fault;
        this.random = world.entropy("ports");
        this.maxLeaseBytes = maxLeaseBytes;
        this.nodes = new NamespaceCluster(world, hasShortTimeouts,
                KvOptions.defaults().withBufferedWrites(BUFFERED_WRITES), this::observed);
    }

    /** Returns a proxy that passes the name and the result of each call to {@code after}, and returns the result of that. */
    private static <T> T after(Class<T> type, T target, BiFunction<String, Object, Object> after) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, (_, method, arguments) -> {
            try {
                return after.apply(method.getName(), method.invoke(target, arguments));
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }));
    }

    /** Records the versions that a store shows, and plants the fault. */
    private TxnRunner observed(TxnRunner runner) {
        return after(TxnRunner.class, runner, (method, result) -> {
            if (method.equals("commitThrough") && fault == Fault.NO_RECALL) {
                runner.commitThrough(CommitGate.OPEN);
            }
            if (result instanceof View view) {
                visibleVersion = Math.max(visibleVersion, view.version());
            }
            return switch (result) {
                case Txn txn -> after(Txn.class, txn, (_, outcome) -> observed(outcome));
                case RegionCalls calls when fault == Fault.NO_GRACE -> withoutGrace(calls);
                case null, default -> result;
            };
        });
    }

    private Object observed(Object outcome) {
        if (outcome instanceof CommitOutcome.Committed(long version)) {
            visibleVersion = Math.max(visibleVersion, version);
        }
        return outcome;
    }

    /** Makes each leadership of the root seem an hour old. */
    private static RegionCalls withoutGrace(RegionCalls calls) {
        return after(RegionCalls.class, calls, (_, result) -> result instanceof RegionCalls.Timestamps timestamps
                ? after(RegionCalls.Timestamps.class, timestamps,
                        (_, value) -> value instanceof Long began ? (Object) (began - 3_600_000 * MILLI) : value)
                : result);
    }

    @Override
    void start() {
        nodes.begin();
        firstVersion = nodes.on(1, node -> node.runner().readVersion());
    }

    @Override
    void administer(Consumer<NamespaceExecutor> work) {
        administer(1, work);
    }

    void administer(long node, Consumer<NamespaceExecutor> work) {
        nodes.on(node, running -> {
            work.accept(running.namespace());
            return node;
        });
    }

    @Override
    LocalNamespace as(String user) {
        return port(1).users().apply(user);
    }

    @Override
    long visibleVersion() {
        return visibleVersion;
    }

    /** Returns the running nodes. Those that have just started begin to grant leases. */
    private List<NamespaceCluster.Node> serving() {
        List<NamespaceCluster.Node> serving = nodes.serving();
        serving.forEach(node -> access.computeIfAbsent(node.namespace(), executor -> {
            executor.grantDirectoryLeases(maxLeaseBytes);
            return new AccessControl(executor, true);
        }));
        return serving;
    }

    private Port portOf(NamespaceCluster.Node node) {
        return new Port(node.process(), access.get(node.namespace())::as);
    }

    /** Returns null if the node does not run. */
    Port port(long id) {
        return serving().stream().filter(node -> node.id() == id).findFirst().map(this::portOf).orElse(null);
    }

    @Override
    Port anyPort() {
        List<NamespaceCluster.Node> serving = serving();
        return serving.isEmpty() ? null : portOf(serving.get(random.nextInt(serving.size())));
    }

    @Override
    void injectFault(SimEntropy story, List<Long> directories) {
        long directory = directories.get(story.nextInt(directories.size()));
        // The first fault is a split, so that transactions span regions.
        int dice = events.isEmpty() ? 0 : story.nextInt(8);
        long region = story.chance(0.6) ? ROOT_REGION : directory;
        String ofRegion = region == ROOT_REGION ? " of the root" : "";
        switch (dice) {
            case 0, 1 -> directories.stream().limit(7).filter(_ -> story.chance(0.5)).toList()
                    .forEach(start -> count("split", nodes.trySplit(start)));
            case 2 -> count("merge", nodes.tryMerge(directory));
            case 3, 4 -> {
                nodes.transfer(region);
                count("transfer" + ofRegion, true);
            }
            default -> {
                long leader = nodes.leaderOf(region);
                long nanos = story.between(0, 3_000 * MILLI);
                switch (dice) {
                    case 5 -> nodes.crash(leader);
                    case 6 -> nodes.pause(leader, nanos);
                    default -> nodes.isolate(leader);
                }
                world.driver().scheduler().pause(nanos);
                nodes.repair();
                count("failed leader" + ofRegion, true);
            }
        }
    }

    private void count(String event, boolean hasHappened) {
        events.merge(event, hasHappened ? 1 : 0, Integer::sum);
    }

    @Override
    void endFaults() {
        world.driver().scheduler().pause(3_000 * MILLI);
        events.put("moved replica", nodes.replicaMoves());
        versions.addAll(nodes.commitVersions(firstVersion));
    }
}
