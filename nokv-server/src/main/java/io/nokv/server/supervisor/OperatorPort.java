package io.nokv.server.supervisor;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Caller;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.http.HttpAnswer;
import io.nokv.server.http.OperatorEndpoint;
import io.nokv.server.http.Pages;
import io.nokv.server.http.StatsGroup;
import io.nokv.server.metrics.ProcessMetrics;
import io.nokv.server.tls.ServerTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The HTTP port of a server. Its content can be replaced, so the probes keep working while no database is open. Thread-safe. */
final class OperatorPort implements AutoCloseable {
    /** The arguments of {@link OperatorEndpoint#start} that depend on the database. */
    record Content(Supplier<List<StatsGroup>> groups, Supplier<String> metrics,
            OperatorEndpoint.Readiness readiness,
            Predicate<Caller> mayAdminister, Pages pages) {
        static Content notReady(String reason) {
            return notReady(reason, ProcessMetrics.text(false));
        }

        /** Returns the content of a healthy server that waits for another one's lease. */
        static Content standby(String reason) {
            return notReady(reason, ProcessMetrics.standbyText());
        }

        private static Content notReady(String reason, String metrics) {
            return new Content(List::of, () -> metrics, () -> reason, _ -> false,
                    request -> request.path().equals("/") || request.path().startsWith("/console")
                            ? HttpAnswer.text(503, reason)
                            : null);
        }
    }

    private final NokvConfig config;
    private final @Nullable ServerTls tls;
    private volatile Content content = Content.notReady("starting");
    private volatile @Nullable OperatorEndpoint endpoint;

    OperatorPort(NokvConfig config, @Nullable ServerTls tls) {
        this.config = config;
        this.tls = tls;
    }

    /**
     * Starts listening, unless it listens already.
     *
     * @throws NokvException IO_ERROR, naming the address, when the port is in use
     */
    synchronized void listen() {
        if (endpoint != null) {
            return;
        }
        InetSocketAddress address = new InetSocketAddress(config.listen(), config.http().port());
        try {
            endpoint = OperatorEndpoint.start(address, tls == null ? null : tls.operators(),
                    () -> content.groups.get(), () -> content.metrics.get() + (tls == null ? "" : tls.metrics()),
                    () -> content.readiness.reasonNotReady(),
                    caller -> content.mayAdminister.test(caller), request -> content.pages.answer(request));
        } catch (IOException e) {
            throw new NokvException(FailureCode.IO_ERROR,
                    "cannot listen for HTTP on " + address + ": " + e.getMessage(), e);
        }
    }

    void show(Content next) {
        content = next;
    }

    /** Returns "host:port", or an empty string until it listens. */
    String address() {
        OperatorEndpoint listening = endpoint;
        return listening == null ? "" : config.listen() + ":" + listening.address().getPort();
    }

    @Override
    public synchronized void close() {
        if (endpoint != null) {
            endpoint.close();
        }
    }
}
