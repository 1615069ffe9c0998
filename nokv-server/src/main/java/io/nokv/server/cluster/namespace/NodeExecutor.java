package io.nokv.server.cluster.namespace;

import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.control.rpc.Patience;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.sql.table.StoredTableCodec;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The namespace executor of a node. It opens in the background as soon as the cluster answers; calls wait for that. Thread-safe. */
public final class NodeExecutor implements Supplier<NamespaceExecutor>, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(NodeExecutor.class.getName());
    private static final long RETRY_NANOS = 50_000_000L;

    private final Ports ports;
    private final BooleanSupplier isIsolated;
    private final Promise<NamespaceExecutor> opened;
    /** Whether the cluster has responded to the current attempt to open the executor. */
    private volatile boolean isOpening;

    NodeExecutor(Ports ports, BooleanSupplier isIsolated) {
        this.ports = ports;
        this.isIsolated = isIsolated;
        this.opened = ports.scheduler().promise();
    }

    /** Starts to open it, and returns at once. {@code prepare} runs before the first call; when it throws, the opening starts again. */
    void start(TxnRunner runner, ExecutorOptions options, Consumer<NamespaceExecutor> prepare) {
        ports.scheduler().execute("open-namespace", () -> {
            String logged = "";
            while (!opened.isDone()) {
                try {
                    open(runner, options, prepare);
                } catch (RuntimeException e) {
                    isOpening = false;
                    if (!NamespaceException.isRetryable(e) && !opened.isDone() && !logged.equals(e.toString())) {
                        logged = e.toString();
                        LOG.log(System.Logger.Level.WARNING, "this node cannot open the database yet: {0}", logged);
                    }
                    ports.scheduler().pause(RETRY_NANOS);
                }
            }
        });
    }

    private void open(TxnRunner runner, ExecutorOptions options, Consumer<NamespaceExecutor> prepare) {
        runner.readVersion();
        isOpening = true;
        NamespaceExecutor executor = NamespaceExecutor.start(runner, ports, options);
        boolean kept = false;
        try {
            executor.checkTablesWith(new StoredTableCodec());
            prepare.accept(executor);
            kept = opened.complete(executor);
        } finally {
            if (!kept) {
                executor.close();
            }
        }
    }

    /** Returns the executor, or null while it is not open. */
    public @Nullable NamespaceExecutor ifOpen() {
        try {
            return opened.isDone() ? opened.await() : null;
        } catch (NamespaceException _) {
            return null;
        }
    }

    /** Waits for the executor. OVERLOADED if the cluster does not answer in time. */
    @Override
    public NamespaceExecutor get() {
        if (!opened.isDone()) {
            Patience patience = Patience.ofClient(ports, isIsolated);
            while (!patience.await(opened, RETRY_NANOS)) {
                if (patience.isOver()) {
                    throw NamespaceException.of(patience.failure(isOpening
                            ? "this node is still opening the database, which takes longer after a restore; its log shows the progress"
                            : "this node has not obtained a timestamp from the cluster yet"));
                }
            }
        }
        return opened.await();
    }

    @Override
    public void close() {
        opened.fail(new NamespaceException(Reason.CLOSED, "the namespace is closed"));
        NamespaceExecutor executor = ifOpen();
        if (executor != null) {
            executor.close();
        }
    }
}
