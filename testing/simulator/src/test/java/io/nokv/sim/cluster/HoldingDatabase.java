package io.nokv.sim.cluster;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.runtime.ClusterTxnRunner;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Leadership;
import io.nokv.fsmeta.txn.LogFilter;
import io.nokv.fsmeta.txn.NeededVersions;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.kv.gc.SafePoint;
import io.nokv.lsm.EngineOptions;
import io.nokv.sim.disk.SimDisk;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A simulated server or cluster with a {@link HoldBug}, whose retention period is a second. Its namespace starts without background work, so that
 * journals and interrupted restores fall behind. A scenario runs on the last node, which in a cluster is not the one that pulls the holds.
 */
final class HoldingDatabase {
    static final String MOUNT = "m";
    private static final KvOptions KV = KvOptions.defaults().withRetentionMillis(1_000)
            .withSafePointIntervalMillis(500);

    enum Kind {
        SERVER, CLUSTER
    }

    private record Node(SimNode process, KvTxnRunner runner) {}

    private final World world;
    private final HoldBug bug;
    private final List<Node> nodes = new ArrayList<>();
    private final List<NamespaceExecutor> executors = new ArrayList<>();
    private BooleanSupplier isUnavailable = () -> false;

    private HoldingDatabase(World world, HoldBug bug) {
        this.world = world;
        this.bug = bug;
    }

    /** Runs {@code scenario} on the driver of a new database. Returns its result, or the reason of its failure. */
    static String run(Kind kind, HoldBug bug, Function<HoldingDatabase, String> scenario) {
        World world = AgingDatabase.newWorld("./nokv test VersionHoldsTest");
        HoldingDatabase database = new HoldingDatabase(world, bug);
        Runnable boot = kind == Kind.SERVER ? database.server() : database.cluster();
        List<String> result = new ArrayList<>();
        world.run(() -> {
            boot.run();
            database.open(false);
            database.call(namespace -> namespace.registerMount(MOUNT));
            try {
                result.add(scenario.apply(database));
            } catch (NamespaceException e) {
                result.add(e.reason().name());
            }
        });
        return result.getFirst();
    }

    private Runnable server() {
        SimDisk disk = new SimDisk(world, "server");
        return () -> {
            SimNode process = disk.boot("server");
            nodes.add(new Node(process,
                    on(process, () -> KvTxnRunner.open("db", EngineOptions.defaults(), KV, process.ports()))));
        };
    }

    private Runnable cluster() {
        SimulatedCluster cluster = new SimulatedCluster(world, SimulatedCluster.Settings.production(3).withKv(KV),
                PlantedBug.NONE);
        return () -> {
            cluster.begin();
            cluster.running().stream().sorted(Comparator.comparing(process -> !process.kv().leadsRoot())).forEach(
                    process -> nodes.add(new Node(process.node(), new ClusterTxnRunner(process.store(), false))));
        };
    }

    private <T> T on(SimNode process, Supplier<T> work) {
        Promise<T> result = world.driver().scheduler().promise();
        process.scheduler().execute("client", () -> {
            try {
                result.complete(work.get());
            } catch (NamespaceException e) {
                result.fail(e);
            }
        });
        return result.await();
    }

    <T> T call(Function<NamespaceExecutor, T> work) {
        return on(nodes.getLast().process, () -> work.apply(executors.getLast()));
    }

    /** Makes new transactions fail while {@code condition} holds. */
    void failTransactionsWhile(BooleanSupplier condition) {
        isUnavailable = condition;
    }

    /** Waits until garbage collection has passed all that has happened so far, as far as the holds allow. */
    void collectGarbage() {
        for (Node node : nodes) {
            node.runner.store().holds().stream().filter(hold -> bug.releases(hold.holder()))
                    .forEach(SafePoint.Hold::close);
        }
        pause(5);
    }

    /** Opens the namespace again, and gives its background work the time to catch up. */
    void resumeBackgroundWork() {
        isUnavailable = () -> false;
        open(true);
        pause(1);
    }

    private void pause(int seconds) {
        world.driver().scheduler().pause(seconds * SimulatedCluster.SECOND);
    }

    private void open(boolean leads) {
        for (Node node : nodes) {
            NamespaceExecutor earlier = executors.size() == nodes.size() ? executors.removeFirst() : null;
            executors.add(on(node.process, () -> {
                if (earlier != null) {
                    earlier.close();
                }
                return NamespaceExecutor.start(new Planted(node.runner, leads), node.process.ports(),
                        ExecutorOptions.DEFAULT);
            }));
        }
    }

    private final class Planted extends ForwardingTxnRunner {
        private final boolean leads;

        Planted(TxnRunner store, boolean leads) {
            super(store);
            this.leads = leads;
        }

        @Override
        public void protect(Supplier<NeededVersions> versions, LongSupplier changesNeededAfter) {
            super.protect(() -> bug.pulled(versions.get(), store.latest()),
                    () -> bug.changesNeededAfter(changesNeededAfter.getAsLong()));
        }

        @Override
        public Leadership leadership() {
            return leads ? store.leadership() : _ -> false;
        }

        @Override
        public Changes changes(LogFilter filter, long after, long last) {
            return store.commitLog().changes(filter, after, last);
        }

        @Override
        public boolean isFiltered() {
            return store.commitLog().isFiltered();
        }

        @Override
        public Txn begin() {
            if (isUnavailable.getAsBoolean()) {
                throw new NokvException(FailureCode.OVERLOADED, "the store is unavailable");
            }
            return super.begin();
        }
    }
}
