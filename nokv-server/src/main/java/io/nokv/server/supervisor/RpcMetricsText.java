package io.nokv.server.supervisor;

import io.nokv.server.metrics.Metric;
import io.nokv.fsmeta.grpc.RpcMetrics;
import io.nokv.fsmeta.grpc.RpcStats;
import io.nokv.server.metrics.Durations;
import io.nokv.server.metrics.Exposition;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Counters and latency histograms of the RPCs as Prometheus text. RPCs that were never called are left out. */
final class RpcMetricsText {
    /** The source has four buckets to each power of two; one is enough here. */
    private static final int STEP = 4;

    private RpcMetricsText() {}

    static String of(RpcMetrics metrics) {
        return of(metrics.rpcs());
    }

    static String of(List<RpcStats> all) {
        List<RpcStats> called = all.stream().filter(rpc -> rpc.latency().count() + rpc.inFlight() > 0).toList();
        if (called.isEmpty()) {
            return "";
        }
        Exposition out = new Exposition().metric(Metric.RPC_REQUESTS_TOTAL);
        for (RpcStats rpc : called) {
            out.sample(rpc.succeeded(), "rpc", rpc.rpc(), "outcome", "OK");
            rpc.failures().forEach((reason, count) -> out.sample(count, "rpc", rpc.rpc(), "outcome", reason.name()));
        }
        out.metric(Metric.RPC_IN_FLIGHT);
        called.forEach(rpc -> out.sample(rpc.inFlight(), "rpc", rpc.rpc()));
        out.metric(Metric.RPC_DURATION_SECONDS);
        called.forEach(rpc -> histogram(out, rpc));
        return out.toString();
    }

    /** Of all calls together. */
    static Durations durations(List<RpcStats> all) {
        long[] bounds = new long[RpcStats.Latency.buckets()];
        Arrays.setAll(bounds, RpcStats.Latency::upperBoundNanos);
        long[] counts = new long[bounds.length];
        for (RpcStats rpc : all) {
            Arrays.setAll(counts, i -> counts[i] + rpc.latency().counts()[i]);
        }
        return new Durations(bounds, counts);
    }

    private static void histogram(Exposition out, RpcStats rpc) {
        long below = 0;
        long[] counts = rpc.latency().counts();
        for (int bucket = 0; bucket < counts.length - 1; bucket++) {
            below += counts[bucket];
            if (bucket % STEP == 0) {
                out.part("_bucket", below, "rpc", rpc.rpc(), "le", seconds(RpcStats.Latency.upperBoundNanos(bucket)));
            }
        }
        out.part("_bucket", rpc.latency().count(), "rpc", rpc.rpc(), "le", "+Inf")
                .part("_sum", rpc.latency().sumNanos() / 1e9, "rpc", rpc.rpc())
                .part("_count", rpc.latency().count(), "rpc", rpc.rpc());
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.9f", nanos / 1e9);
    }
}
