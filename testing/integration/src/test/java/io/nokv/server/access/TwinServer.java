package io.nokv.server.access;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServiceResponse;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.base.port.Waiter;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.exec.journal.JournalReads;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.lsm.EngineStats;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.console.Console;
import io.nokv.server.console.ConsoleClients;
import io.nokv.server.console.ConsoleHost;
import io.nokv.server.console.NodesPage;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.HotDirectory;
import io.nokv.server.doctor.Finding;
import io.nokv.server.http.OperatorEndpoint;
import io.nokv.server.supervisor.ClientServers;
import io.nokv.server.testing.LocalServer;
import io.nokv.sql.api.SqlEngine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * One of the two servers of {@link NonInterferenceTest}. Its clock and entropy follow the test's steps, so the same calls give the same
 * times and session numbers in both servers, and the same versions but for their counters.
 */
final class TwinServer implements AutoCloseable, ConsoleHost {
    private static final Set<String> BACKGROUND = Set.of("trash", "sessions", "indexes", "restore", "quota-counts");

    final Database database;
    final AccessControl access;
    final LocalNamespace admin;
    final SqlEngine sql;
    final ManagedChannel channel;
    final ClientServers clients;
    final OperatorEndpoint http;
    /** The directories that the console takes for hot. */
    volatile List<HotDirectory> hot = List.of();
    /** The mounts whose journals {@link #settle} brings up to date. */
    List<String> journaled = List.of();

    private final NokvConfig config = LocalServer.config();
    private final ManualClock clock = new ManualClock();
    /** One sequence for each calling class, because background work draws numbers at different times in the two servers. */
    private final Map<String, Random> entropy = new ConcurrentHashMap<>();
    private final ThreadScheduler threads = new ThreadScheduler(1);
    private final Phaser background = new Phaser(1);
    /**
     * A round of the journal worker that has not started yet. It waits for the end of the step or for a reader, because a round between two
     * commits of one step would end a page, and so change the journal's size by chance.
     */
    private final AtomicReference<Runnable> heldRound = new AtomicReference<>();
    private volatile boolean closing;
    private final Console console;

    TwinServer() throws IOException {
        Ports ports = new Ports(clock, this::nextRandom, new TrackingScheduler(), new MemVfs());
        DatabaseOptions options = DatabaseOptions.of(config);
        database = Database.open("twin", ports, new DatabaseOptions(options.engine(),
                options.transactions().withSafePointIntervalMillis(Duration.ofDays(1).toMillis()),
                options.trashMillis(), options.mount()));
        database.namespace().users().create("root", null, true);
        clients = ClientServers.start(database, config, null);
        access = clients.console().access();
        admin = access.as("root");
        sql = database.sqlForClients(access);
        channel = Grpc.newChannelBuilder(clients.grpcAddress(), InsecureChannelCredentials.create()).directExecutor()
                .build();
        console = Console.of(this);
        http = OperatorEndpoint.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null,
                database::statsGroups, () -> clients.metrics(true), () -> null, clients::mayAdminister, console);
    }

    /** Returns the class that called the method which calls this one. */
    private static String callerOfPort() {
        return StackWalker.getInstance().walk(frames -> frames.skip(2).findFirst()).orElseThrow().getClassName();
    }

    private long nextRandom() {
        String caller = callerOfPort();
        return entropy.computeIfAbsent(caller, _ -> new Random(31 * clock.wallMillis() + caller.hashCode())).nextLong();
    }

    /** Waits for the background work of the namespace and returns the latest version. */
    long settle() {
        background.arriveAndAwaitAdvance();
        startHeldRound();
        journaled.forEach(mount -> admin.journals().read(mount, JournalQuery.ALL.withAfterId(Long.MAX_VALUE), 1));
        background.arriveAndAwaitAdvance();
        return admin.readVersion();
    }

    private void startHeldRound() {
        Runnable round = heldRound.getAndSet(null);
        if (round != null) {
            startTracked("journal", round);
        }
    }

    private void startTracked(String name, Runnable work) {
        background.register();
        threads.execute(name, () -> {
            try {
                work.run();
            } finally {
                background.arriveAndDeregister();
            }
        });
    }

    /** Begins the next step. A commit in a millisecond of its own gives both servers the same latest version. */
    void tick() {
        settle();
        clock.passMillis(1);
        admin.apply(new Mutation.SetAttr("default", Namespace.ROOT_INODE, 0755, null, null, null, null, null, null),
                null);
        clock.passMillis(1);
        entropy.clear();
    }

    /** Returns the names of the services at the gRPC port. */
    List<String> services() throws StatusException, InterruptedException {
        var call = ServerReflectionGrpc.newBlockingV2Stub(channel).serverReflectionInfo();
        call.write(ServerReflectionRequest.newBuilder().setListServices("").build());
        call.halfClose();
        return call.read().getListServicesResponse().getServiceList().stream().map(ServiceResponse::getName).toList();
    }

    @Override
    public NokvConfig config() {
        return config;
    }

    @Override
    public Path directory() {
        return Path.of(".");
    }

    @Override
    public String reasonNotReady() {
        return null;
    }

    @Override
    public List<ConsoleClients> clients() {
        ConsoleClients real = clients.console();
        return List.of(new ConsoleClients(access, real.logins(), real.statements(), real.counts(), () -> hot,
                real.holds(), real.data()));
    }

    @Override
    public EngineStats store() {
        return database.storeStats();
    }

    @Override
    public List<Finding> findings() {
        return List.of();
    }

    @Override
    public NodesPage nodes() {
        return null;
    }

    @Override
    public void close() {
        closing = true;
        startHeldRound();
        channel.shutdownNow();
        http.close();
        console.close();
        clients.stop(Duration.ZERO);
        database.close();
        threads.close();
    }

    /** Real threads, with a count of the running background work. */
    private final class TrackingScheduler implements Scheduler {
        @Override
        public void execute(String name, Runnable work) {
            threads.execute(name, work);
        }

        @Override
        public void executeLong(String name, Runnable work) {
            if (name.equals("journal")) {
                heldRound.set(work);
                if (closing) {
                    startHeldRound();
                }
            } else if (BACKGROUND.contains(name)) {
                startTracked(name, work);
            } else {
                threads.executeLong(name, work);
            }
        }

        @Override
        public void pause(long nanos) {
            if (callerOfPort().startsWith(JournalReads.class.getPackageName())) {
                startHeldRound();
            }
            threads.pause(nanos);
        }

        @Override
        public Timer after(long delayNanos, String name, Runnable work) {
            // A journal advances only when it is read, so that it commits in the same step in both servers.
            return threads.after(delayNanos, name, name.equals("journal") && delayNanos > 0 ? () -> {} : work);
        }

        @Override
        public <T> Promise<T> offload(String name, Supplier<T> job) {
            return threads.offload(name, job);
        }

        @Override
        public Waiter currentWaiter() {
            return threads.currentWaiter();
        }
    }
}
