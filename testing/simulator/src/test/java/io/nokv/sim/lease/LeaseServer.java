package io.nokv.sim.lease;

import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceCall;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.EngineOptions;
import io.nokv.sim.disk.SimDisk;
import io.nokv.sim.world.SimEntropy;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import java.lang.reflect.Proxy;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Function;

/** A single server that grants leases, and the network that leads to it. */
final class LeaseServer {
    static final String MOUNT = "m";
    static final long MILLI = 1_000_000;
    /** A transaction with more writes moves them to a temporary file. */
    static final int BUFFERED_WRITES = 256;
    private static final long TIMEOUT_NANOS = 2_000 * MILLI;

    final SimDisk disk;
    /** The versions of the commits, and some between them. */
    final NavigableSet<Long> versions = new TreeSet<>();
    SimNode node;
    KvTxnRunner store;
    NamespaceExecutor executor;
    /** The share of the messages that are lost, and of those that are late. */
    double faultRate;
    /** The number of entries in all responses to requests for leases. */
    int listedEntries;
    private final SimEntropy random;
    private final long maxLeaseBytes;
    private AccessControl access;
    private boolean isUp;
    private long lastVisible;

    LeaseServer(World world, long maxLeaseBytes) {
        this.disk = new SimDisk(world, "disk");
        this.random = world.entropy("network");
        this.maxLeaseBytes = maxLeaseBytes;
    }

    void start() {
        node = disk.boot("server");
        run(() -> {
            store = KvTxnRunner.open("db", EngineOptions.defaults(),
                    KvOptions.defaults().withBufferedWrites(BUFFERED_WRITES), node.ports());
            store.kv().listen((version, _) -> versions.add(version.value()));
            executor = NamespaceExecutor.start(store, node.ports(), ExecutorOptions.DEFAULT);
            executor.grantDirectoryLeases(maxLeaseBytes);
            access = new AccessControl(executor, true);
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

    /** Returns the latest version that a client could have read. */
    long visibleVersion() {
        if (isUp) {
            lastVisible = store.kv().sequencer().readVersion().value();
        }
        return lastVisible;
    }

    LocalNamespace as(String user) {
        return access.as(user);
    }

    /** Returns the namespace of a user behind the network. */
    Namespace connect(SimNode client, String user) {
        return (Namespace) Proxy.newProxyInstance(Namespace.class.getClassLoader(), new Class<?>[]{Namespace.class},
                (_, method, arguments) -> call(client.scheduler(), user,
                        method.getName().equals("transact") ? Reason.UNKNOWN_OUTCOME : Reason.TIMEOUT,
                        namespace -> NamespaceCall.call(namespace, method, arguments)));
    }

    private Object call(Scheduler client, String user, Reason ofTimeout, Function<Namespace, Object> call) {
        Promise<Object> response = client.promise();
        CallContext context = CallContext.current();
        if (isUp && !random.chance(faultRate)) {
            node.scheduler().after(delayNanos(), "request", () -> {
                Runnable respond;
                try {
                    Object result = context.call(() -> call.apply(access.as(user)));
                    listedEntries += result instanceof DirectoryLease.Page page ? page.entries().size() : 0;
                    respond = () -> response.complete(result);
                } catch (NamespaceException e) {
                    respond = () -> response.fail(e);
                }
                if (!random.chance(faultRate)) {
                    client.after(delayNanos(), "response", respond);
                }
            });
        }
        Scheduler.Timer timeout = client.after(isUp ? TIMEOUT_NANOS : 50 * MILLI, "timeout",
                () -> response.fail(new NamespaceException(ofTimeout, "no response")));
        try {
            return response.await();
        } finally {
            timeout.cancel();
        }
    }

    private long delayNanos() {
        return random.between(0, random.chance(faultRate) ? 3 * TIMEOUT_NANOS / 2 : 10 * MILLI);
    }
}
