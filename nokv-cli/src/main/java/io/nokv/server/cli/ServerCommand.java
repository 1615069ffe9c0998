package io.nokv.server.cli;

import io.nokv.server.cli.inspect.VersionCommand;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ConfigArguments;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.ServerOptions;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cluster.ClusterNode;
import io.nokv.server.cluster.GrowingServer;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.log.Amounts;
import io.nokv.server.log.LogReload;
import io.nokv.server.log.ProcessLog;
import io.nokv.server.posix.ServiceNotifier;
import io.nokv.server.standalone.StandaloneServer;
import io.nokv.server.standalone.StoreServer;
import java.lang.System.Logger.Level;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code nokv server}. */
@Command(name = "server", description = {
        "Runs a database server or a cluster node.",
        "The server offers SQL over JDBC and the PostgreSQL protocol, file system operations over "
                + "gRPC, and health checks and metrics over HTTP. It listens on loopback by default. Other "
                + "addresses require TLS and users, or --insecure.",
        "When all ports are open, it prints a line that starts with \"ready\" and lists them. On "
                + "SIGTERM or SIGINT it waits for in-flight requests, closes the database, and exits with "
                + "143 or 130."}, footer = {
                        "", "Example: nokv server --data /var/lib/nokv --jdbc-port 0 --grpc-port 0 --http-port 0"})
final class ServerCommand implements Callable<Integer> {
    private static final System.Logger LOG = System.getLogger("io.nokv.server");

    private final Terminal terminal;
    private final long started = System.nanoTime();

    @Mixin
    private ServerOptions options;

    @Mixin
    private ConfigArguments where;

    ServerCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws InterruptedException {
        NokvConfig config = config();
        ProcessLog.configure(config.log());
        if (where.file() != null) {
            LogReload.start(where.file(), config.log(), () -> config().log());
        }
        LOG.log(Level.INFO, "starting nokv {0} as process {1} on {2}, with a heap of {3}", VersionCommand.versions(),
                Long.toString(ProcessHandle.current().pid()), where.dataDirectory(),
                Amounts.bytes(Runtime.getRuntime().maxMemory()));
        if (config.store().isElsewhere()) {
            return runOnStore(config);
        }
        GrowingServer growing = GrowingServer.start(where.dataDirectory(), config);
        ClusterNode node = growing.node();
        if (node != null) {
            String clients = "jdbc=" + node.jdbcAddress() + " grpc=" + node.grpcAddress() + " http="
                    + node.httpAddress() + " postgres=" + node.postgresAddress();
            return run(growing, growing.ended(),
                    "ready " + (config.cluster().isStore() ? "http=" + node.httpAddress() : clients) + " data="
                            + where.dataDirectory() + " node=" + node.id() + " nodes=" + node.size());
        }
        StandaloneServer server = growing.alone();
        return run(growing, growing.ended(), "ready " + addresses(server) + " data=" + where.dataDirectory());
    }

    /** Of somebody else's database one server at a time has the lease. */
    private int runOnStore(NokvConfig config) throws InterruptedException {
        StoreServer supervisor = StoreServer.start(where.dataDirectory(), config);
        if (!supervisor.serving().isDone()) {
            // A standby has started as far as the service manager is concerned.
            ServiceNotifier.ofEnvironment().ready();
        }
        StandaloneServer server;
        try {
            server = supervisor.serving().get();
        } catch (ExecutionException e) {
            supervisor.close();
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        }
        return run(supervisor, supervisor.ended(),
                "ready " + addresses(server) + " store=" + config.store().address());
    }

    private static String addresses(StandaloneServer server) {
        return "jdbc=" + server.jdbcAddress() + " grpc=" + server.grpcAddress() + " http=" + server.httpAddress()
                + " postgres=" + server.postgresAddress();
    }

    /** CommandFailure when it cannot be used. */
    NokvConfig config() {
        return ConfigArguments.usable(() -> options.over(where.layers()).config());
    }

    /** Says {@code ready}, to people and to the service manager, and goes on until a signal comes or the server {@code ended} with a reason. */
    private int run(AutoCloseable server, CompletableFuture<String> ended, String ready) throws InterruptedException {
        CountDownLatch closed = new CountDownLatch(1);
        ServiceNotifier notifier = ServiceNotifier.ofEnvironment();
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().name("nokv-shutdown").unstarted(() -> {
            long start = System.nanoTime();
            LOG.log(Level.INFO, "shutting down; waiting for in-flight requests");
            notifier.stopping();
            close(server);
            LOG.log(Level.INFO, "shutdown completed in {0}", Amounts.time(System.nanoTime() - start));
            closed.countDown();
        }));
        terminal.out().println(ready);
        terminal.out().flush();
        notifier.ready();
        LOG.log(Level.INFO, "startup completed in {0}",
                Amounts.time(System.nanoTime() - started));
        ended.thenRun(closed::countDown);
        closed.await();
        String reason = ended.getNow(null);
        if (reason != null) {
            throw new CommandFailure(ExitCode.FAILED, reason);
        }
        return ExitCode.OK;
    }

    private static void close(AutoCloseable server) {
        try {
            server.close();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
