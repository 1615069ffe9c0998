package io.nokv.server.cli.gateway;

import io.nokv.base.net.Watchdog;
import io.nokv.content.BlobDirectory;
import io.nokv.content.BlobTraffic;
import io.nokv.content.ContentOptions;
import io.nokv.content.MemoryBudget;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.client.RetryPolicy;
import io.nokv.gateway.GatewayMetric;
import io.nokv.gateway.GatewayMetrics;
import io.nokv.gateway.ServedSnapshot;
import io.nokv.server.cli.support.ByteSize;
import io.nokv.server.cli.support.ClientArguments;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.HelpOption;
import io.nokv.server.cli.support.HostPort;
import io.nokv.server.cli.support.Millis;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.S3Options;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.config.MemoryPlan;
import io.nokv.server.supervisor.ServerSupervisor;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that serves the files of one mount, with the blob store that the mount records, until it is stopped. */
public abstract class GatewayCommand implements Callable<Integer> {
    /** The connections of a running gateway. */
    record Backend(NamespaceClientOptions options, NamespaceClient server, RetryPolicy retries, String mount,
            MountContents contents, GatewayMetrics metrics) {
        ServedSnapshot snapshot(String path, String name) {
            return ServedSnapshot.resolve(server, mount, EntryPath.of(NamespacePath.bytes(path)), name);
        }
    }

    private static final long MIN_MEMORY_BYTES = 512L << 20;

    private final Terminal terminal;
    private @Nullable MetricsEndpoint metrics;
    private @Nullable ServerSupervisor projectServer;

    @Option(names = "--mount", paramLabel = "MOUNT", description = "The mount to serve. Default: that of the URL or the project, or default.")
    private @Nullable String givenMount;

    @Option(names = "--timeout", paramLabel = "TIME", converter = Millis.class, description = "How long a request waits while the database is unavailable. Default: 1min.")
    private long timeoutMillis = 60_000;

    @Option(names = "--no-collect", description = "Leaves the deletion of released blobs to nokv blobs collect. By default, the gateway deletes them if its user may "
            + "collect them.")
    private boolean noCollect;

    @Option(names = "--metrics", paramLabel = "HOST:PORT", description = "Serves Prometheus metrics at /metrics on this address, without TLS or a password.")
    private @Nullable String metricsAddress;

    @Option(names = "--memory", paramLabel = "SIZE", converter = ByteSize.class, description = "The memory budget of the process, at least 512M. "
            + "Default: the heap can use a quarter of the machine's memory.")
    private @Nullable Long memoryBytes;

    @Mixin
    private ClientArguments client = new ClientArguments();

    @Mixin
    private S3Options store = new S3Options();

    @Mixin
    @SuppressWarnings("UnusedVariable") // Picocli reads it.
    private @Nullable HelpOption help;

    GatewayCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    /** Returns the options with which the launcher starts Java. The limits on buffers and cached inodes are shares of the heap. */
    public List<String> jvmOptions() {
        return memoryBytes == null || memoryBytes < MIN_MEMORY_BYTES
                ? List.of()
                : List.of("-Xmx" + MemoryPlan.of(memoryBytes).heapBytes());
    }

    /** Validates the command's own arguments, before any connection is made. */
    abstract void validate() throws IOException;

    NamespaceClient connect(NamespaceClientOptions options) {
        return NamespaceClient.connect(options);
    }

    /** Opens an SQL connection as the gateway's user. */
    final Connection connectForSql(String mount) throws SQLException {
        return DriverManager.getConnection(client.jdbcUrl(mount));
    }

    /** Serves until the gateway ends. */
    abstract void serve(Backend backend) throws IOException, InterruptedException;

    /** Returns whether the gateway changes the mount. Only then does it delete released blobs. */
    boolean writes() {
        return true;
    }

    @Override
    public final Integer call() {
        // Java would keep only five idle connections to the blob store, and reconnect for most concurrent reads.
        System.getProperties().putIfAbsent("http.maxConnections", "128");
        if (timeoutMillis < 1) {
            throw new CommandFailure(ExitCode.USAGE, "--timeout must be positive");
        }
        if (memoryBytes != null && memoryBytes < MIN_MEMORY_BYTES) {
            throw new CommandFailure(ExitCode.USAGE, "--memory must be at least 512M, not " + memoryBytes + " bytes");
        }
        ContentOptions contentOptions = ContentOptions.DEFAULT.withS3(store.settings());
        try {
            validate();
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage());
        }
        projectServer = client.startProjectServer();
        try (ServerSupervisor _ = projectServer) {
            return connectAndServe(client.mount(givenMount), contentOptions);
        }
    }

    private int connectAndServe(String mount, ContentOptions contentOptions) {
        NamespaceClientOptions options = client.connect(Duration.ofMillis(timeoutMillis));
        metrics = metricsAddress == null ? null : new MetricsEndpoint(HostPort.parse(metricsAddress));
        try (MetricsEndpoint endpoint = metrics; NamespaceClient connection = connect(options)) {
            RetryPolicy retries = RetryPolicy.persistent(options.deadline());
            NamespaceClient server = connection.withRetries(retries);
            MountStorage storage = server.mount(mount).storage();
            if (storage.blobStore().isEmpty() && storage.locationPrefixes().isEmpty()) {
                throw new CommandFailure(ExitCode.FAILED,
                        "mount " + mount
                                + " has no blob store; an administrator can set one with nokv mount set-storage");
            }
            try (MountContents contents = MountContents.open(server, mount,
                    contentOptions.withBlobDirectory(BlobDirectory.withPlainFiles(server, mount)))) {
                if (writes() && !noCollect && !storage.blobStore().isEmpty() && mayCollect(server, mount)) {
                    contents.startCollecting();
                }
                if (endpoint != null) {
                    measure(contents, endpoint);
                }
                serve(new Backend(options, server, retries, mount, contents,
                        endpoint == null ? GatewayMetrics.NONE : endpoint));
            }
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILED, e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return ExitCode.OK;
    }

    private static void measure(MountContents contents, GatewayMetrics metrics) {
        BlobTraffic traffic = contents.traffic();
        metrics.observe(GatewayMetric.BLOB_READS, traffic::reads);
        metrics.observe(GatewayMetric.BLOB_READ_BYTES, traffic::readBytes);
        metrics.observe(GatewayMetric.BLOB_WRITES, traffic::writes);
        metrics.observe(GatewayMetric.BLOB_WRITTEN_BYTES, traffic::writtenBytes);
        metrics.observe(GatewayMetric.BUFFER_BYTES, MemoryBudget::usedBytes);
        metrics.observe(GatewayMetric.BUFFER_LIMIT_BYTES, MemoryBudget::limitBytes);
    }

    /** Returns whether the user may process the release queue, which needs write access to the whole mount. */
    private static boolean mayCollect(Namespace namespace, String mount) {
        try {
            namespace.contents().released(mount, null, 1);
            return true;
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_PERMITTED) {
                throw e;
            }
            return false;
        }
    }

    /** Reports that the gateway is ready. {@code stop} runs when the process receives SIGINT or SIGTERM. */
    final void ready(String line, Runnable stop) throws IOException {
        if (metrics != null) {
            metrics.start();
        }
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().name("nokv-shutdown").unstarted(() -> {
            try (ServerSupervisor _ = projectServer) {
                stopInTime(stop);
            }
        }));
        terminal.out().println(line);
        terminal.out().flush();
    }

    /** Waits for the stall timeout, within which a stalled request to the blob store is repeated once. */
    private void stopInTime(Runnable stop) {
        Duration limit = Duration.ofMillis(Watchdog.timeoutMillis());
        try {
            if (!Thread.ofPlatform().daemon().name("nokv-stop").start(stop).join(limit)) {
                terminal.err().println("nokv: stopping after " + limit.toSeconds()
                        + " s with unfinished requests; writes that were not acknowledged can be lost");
                terminal.err().flush();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
