package io.nokv.server.cli.gateway;

import io.nokv.gateway.GatewayMetric;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.nokv.gateway.GatewayMetrics;
import io.nokv.server.cli.support.HostPort;
import io.nokv.server.http.OperatorEndpoint;
import io.nokv.server.metrics.ProcessMetrics;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The metrics of a gateway, served by the same HTTP endpoint as those of a server. */
final class MetricsEndpoint implements GatewayMetrics, AutoCloseable {
    /** Powers of four from 100 microseconds to 26 seconds. */
    private static final Duration[] BUCKETS = IntStream.range(0, 10)
            .mapToObj(i -> Duration.ofNanos(100_000L << (2 * i))).toArray(Duration[]::new);

    private record Labels(String operation, String outcome) {}

    private record Meters(Counter requests, Timer durations) {}

    private final HostPort address;
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Map<Labels, Meters> meters = new ConcurrentHashMap<>();
    private @Nullable OperatorEndpoint endpoint;

    MetricsEndpoint(HostPort address) {
        this.address = address;
    }

    /** Starts to listen. Call it after any other HTTP server of the JDK has started, which would otherwise inherit the endpoint's limits. */
    void start() throws IOException {
        try {
            endpoint = OperatorEndpoint.start(new InetSocketAddress(address.host(), address.port()), List::of,
                    () -> ProcessMetrics.text(true) + registry.scrape(), () -> null);
        } catch (IOException e) {
            throw new IOException("cannot serve metrics on " + address + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void request(String operation, String outcome, long nanos) {
        Meters found = meters.computeIfAbsent(new Labels(operation, outcome), this::register);
        found.requests.increment();
        found.durations.record(nanos, TimeUnit.NANOSECONDS);
    }

    private Meters register(Labels labels) {
        GatewayMetric requests = GatewayMetric.REQUESTS;
        GatewayMetric duration = GatewayMetric.REQUEST_DURATION;
        return new Meters(
                Counter.builder(requests.baseName()).description(requests.help())
                        .tags(requests.labels().get(0), labels.operation, requests.labels().get(1), labels.outcome)
                        .register(registry),
                Timer.builder(duration.baseName()).description(duration.help())
                        .tag(duration.labels().get(0), labels.operation).serviceLevelObjectives(BUCKETS)
                        .register(registry));
    }

    @Override
    public void observe(GatewayMetric metric, LongSupplier value) {
        if (metric.isCounter()) {
            // Micrometer holds the observed object weakly, so the function must hold the supplier.
            FunctionCounter.builder(metric.baseName(), this, _ -> value.getAsLong()).description(metric.help())
                    .register(registry);
        } else {
            Gauge.builder(metric.baseName(), value::getAsLong).description(metric.help()).register(registry);
        }
    }

    @Override
    public void close() {
        if (endpoint != null) {
            endpoint.close();
        }
        registry.close();
    }
}
