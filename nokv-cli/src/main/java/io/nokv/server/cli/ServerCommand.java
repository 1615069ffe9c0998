package io.nokv.server.cli;

import io.nokv.server.cli.inspect.VersionCommand;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ConfigArguments;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.ServerOptions;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.cluster.ClusterNode;
import io.nokv.server.cluster.DirectoryDeployment;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.RetentionFile;
import io.nokv.server.log.Amounts;
import io.nokv.server.log.LogReload;
import io.nokv.server.log.ProcessLog;
import io.nokv.server.posix.ServiceNotifier;
import io.nokv.server.standalone.PostgresDeployment;
import io.nokv.server.supervisor.ClientAddresses;
import io.nokv.server.supervisor.ServerSupervisor;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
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
    private ConfigArguments where = new ConfigArguments().ofServer();

    ServerCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws InterruptedException {
        NokvConfig config = configWithRecordedPeriods();
        ProcessLog.configure(config.log());
        where.requireLocal();
        if (!config.store().isElsewhere() && config.cluster().join().isEmpty()
                && DataDirectory.isVacant(where.dataDirectory())) {
            if (where.choice().project() != null) {
                where.requireDatabase();
            }
            LOG.log(Level.INFO, ConfigArguments.creationNotice(where.dataDirectory()));
        }
        where.protectFromGit();
        if (where.file() != null) {
            LogReload.start(where.file(), config.log(), () -> config().log());
        }
        LOG.log(Level.INFO, "starting nokv {0} as process {1} on {2}, with a heap of {3}", VersionCommand.versions(),
                Long.toString(ProcessHandle.current().pid()), where.dataDirectory(),
                Amounts.bytes(Runtime.getRuntime().maxMemory()));
        Path directory = where.dataDirectory();
        ServerSupervisor server = config.store().isElsewhere()
                ? PostgresDeployment.start(directory, config)
                : DirectoryDeployment.start(directory, config);
        awaitServing(server);
        ClientAddresses clients = server.addresses();
        String ports = config.cluster().isStore()
                ? "http=" + server.httpAddress()
                : "jdbc=" + clients.jdbc() + " grpc=" + clients.grpc() + " http=" + server.httpAddress() + " postgres="
                        + clients.postgres();
        ClusterNode node = ClusterNode.of(server);
        return run(server, "ready " + ports
                + (clients.avatica().isEmpty() ? "" : " avatica=" + clients.avatica())
                + (config.store().isElsewhere() ? " store=" + config.store().address() : " data=" + directory)
                + (node == null ? "" : " node=" + node.id() + " nodes=" + node.size()));
    }

    /** Waits while the server is a standby. */
    private static void awaitServing(ServerSupervisor server) throws InterruptedException {
        if (!server.serving().isDone()) {
            // A standby has started as far as the service manager is concerned.
            ServiceNotifier.ofEnvironment().ready();
        }
        try {
            server.serving().get();
        } catch (ExecutionException e) {
            server.close();
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        }
    }

    /** CommandFailure when it cannot be used. */
    NokvConfig config() {
        return ConfigArguments.usable(() -> options.over(where.layers()).config());
    }

    /** Without a configuration file, the last server's periods apply. Otherwise a forgotten {@code --config} would delete trash and history. */
    NokvConfig configWithRecordedPeriods() {
        return where.file() != null
                ? config()
                : ConfigArguments.usable(
                        () -> RetentionFile.addTo(options.over(where.layers()), where.dataDirectory()).config());
    }

    /** Says {@code ready}, to people and to the service manager, and goes on until a signal comes or the server {@code ended} with a reason. */
    private int run(ServerSupervisor server, String ready) throws InterruptedException {
        CompletableFuture<String> ended = server.ended();
        CountDownLatch closed = new CountDownLatch(1);
        ServiceNotifier notifier = ServiceNotifier.ofEnvironment();
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().name("nokv-shutdown").unstarted(() -> {
            long start = System.nanoTime();
            LOG.log(Level.INFO, "shutting down; waiting for in-flight requests");
            notifier.stopping();
            server.close();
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

}
