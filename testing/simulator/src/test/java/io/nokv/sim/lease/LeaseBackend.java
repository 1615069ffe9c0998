package io.nokv.sim.lease;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceCall;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.sim.world.SimEntropy;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** A server or a cluster that grants leases, and the network that leads to it. */
abstract class LeaseBackend {
    static final String MOUNT = "m";
    static final long MILLI = 1_000_000;
    /** A transaction with more writes moves them to a temporary file. */
    static final int BUFFERED_WRITES = 256;
    private static final long TIMEOUT_NANOS = 2_000 * MILLI;

    /** A running process that serves clients. */
    record Port(SimNode process, Function<String, LocalNamespace> users) {}

    /** The versions of the commits, and some between them. They are complete after {@link #endFaults}. */
    final NavigableSet<Long> versions = new TreeSet<>();
    /** The share of the messages that are lost, and of those that are late. */
    double faultRate;
    /** The number of entries in all responses to requests for leases. */
    int listedEntries;
    /** The number of requests for leases. */
    int leaseRequests;
    /** The client whose messages are all lost, or null. */
    SimNode disconnected;
    private final SimEntropy random;

    LeaseBackend(World world) {
        this.random = world.entropy("network");
    }

    abstract void start();

    /** Runs work in a process that must stay alive, and waits for it. */
    abstract void administer(Consumer<NamespaceExecutor> work);

    /** Returns the namespace of a user in the process of {@link #administer}. */
    abstract LocalNamespace as(String user);

    /** Returns the latest version that a client could have read. */
    abstract long visibleVersion();

    /** Returns the process for the next call, or null if none runs. */
    abstract Port anyPort();

    /** Makes one fault happen, and waits until it is over. A cluster may also change the region of one of the directories. */
    abstract void injectFault(SimEntropy story, List<Long> directories);

    void endFaults() {}

    /** Returns the namespace of a user behind the network. */
    Namespace connect(SimNode client, String user) {
        return connect(client, user, this::anyPort);
    }

    Namespace connect(SimNode client, String user, Supplier<Port> ports) {
        return (Namespace) Proxy.newProxyInstance(Namespace.class.getClassLoader(), new Class<?>[]{Namespace.class},
                (_, method, arguments) -> call(client, ports.get(), user,
                        method.getName().equals("transact") ? Reason.UNKNOWN_OUTCOME : Reason.TIMEOUT,
                        namespace -> NamespaceCall.call(namespace, method, arguments)));
    }

    private Object call(SimNode node, Port port, String user, Reason ofTimeout, Function<Namespace, Object> call) {
        Scheduler client = node.scheduler();
        Promise<Object> response = client.promise();
        CallContext context = CallContext.current();
        if (port != null && !isLost(node)) {
            port.process.scheduler().after(delayNanos(), "request", () -> {
                Runnable respond;
                try {
                    Object result = context.call(() -> call.apply(port.users.apply(user)));
                    if (result instanceof DirectoryLease.Page page) {
                        leaseRequests++;
                        listedEntries += page.entries().size();
                    }
                    respond = () -> response.complete(result);
                } catch (NamespaceException e) {
                    respond = () -> response.fail(e);
                } catch (NokvException e) {
                    respond = () -> response.fail(NamespaceException.of(e));
                }
                if (!isLost(node)) {
                    client.after(delayNanos(), "response", respond);
                }
            });
        }
        Scheduler.Timer timeout = client.after(port != null ? TIMEOUT_NANOS : 50 * MILLI, "timeout",
                () -> response.fail(new NamespaceException(ofTimeout, "no response")));
        try {
            return response.await();
        } finally {
            timeout.cancel();
        }
    }

    private boolean isLost(SimNode client) {
        return client.equals(disconnected) || random.chance(faultRate);
    }

    private long delayNanos() {
        return random.between(0, random.chance(faultRate) ? 3 * TIMEOUT_NANOS / 2 : 10 * MILLI);
    }
}
