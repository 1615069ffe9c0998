package io.nokv.sim.lease;

import io.nokv.base.port.Promise;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.txn.CommitGate;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.EngineOptions;
import io.nokv.sim.disk.SimDisk;
import io.nokv.sim.lease.LeaseStory.Fault;
import io.nokv.sim.world.SimEntropy;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import java.util.List;
import java.util.function.Consumer;

/** A single server that grants leases. */
final class LeaseServer extends LeaseBackend {
    final SimDisk disk;
    SimNode node;
    KvTxnRunner store;
    NamespaceExecutor executor;
    private final World world;
    private final long maxLeaseBytes;
    private final Fault fault;
    private AccessControl access;
    private boolean isUp;
    private long lastVisible;

    LeaseServer(World world, long maxLeaseBytes, Fault fault) {
        super(world);
        this.world = world;
        this.disk = new SimDisk(world, "disk");
        this.maxLeaseBytes = maxLeaseBytes;
        this.fault = fault;
    }

    @Override
    void start() {
        node = disk.boot("server");
        run(() -> {
            store = KvTxnRunner.open("db", EngineOptions.defaults(),
                    KvOptions.defaults().withBufferedWrites(BUFFERED_WRITES), node.ports());
            store.kv().listen((version, _) -> versions.add(version.value()));
            executor = NamespaceExecutor.start(store, node.ports(), ExecutorOptions.DEFAULT);
            executor.grantDirectoryLeases(maxLeaseBytes);
            access = new AccessControl(executor, true);
            if (fault == Fault.NO_RECALL) {
                store.commitThrough(CommitGate.OPEN);
            }
        });
        isUp = true;
        versions.add(visibleVersion());
    }

    /** Runs work in the server's process, which must stay alive, and waits for it. */
    void run(Runnable work) {
        Promise<Void> done = node.scheduler().promise();
        node.scheduler().execute("work", () -> {
            work.run();
            done.complete(null);
        });
        done.await();
    }

    void crash() {
        visibleVersion();
        isUp = false;
        disk.cutPower();
    }

    @Override
    long visibleVersion() {
        if (isUp) {
            lastVisible = store.kv().sequencer().readVersion().value();
        }
        return lastVisible;
    }

    @Override
    LocalNamespace as(String user) {
        return access.as(user);
    }

    @Override
    void administer(Consumer<NamespaceExecutor> work) {
        run(() -> work.accept(executor));
    }

    @Override
    Port anyPort() {
        return isUp ? new Port(node, access::as) : null;
    }

    @Override
    void injectFault(SimEntropy story, List<Long> directories) {
        if (story.chance(0.5)) {
            node.freeze();
            world.driver().scheduler().pause(story.between(0, 2_500 * MILLI));
            node.thaw();
            return;
        }
        crash();
        world.driver().scheduler().pause(story.between(0, 100 * MILLI));
        if (fault == Fault.NO_GRACE && disk.bytes().exists("nokv.leases")) {
            disk.bytes().delete("nokv.leases");
        }
        start();
    }
}
