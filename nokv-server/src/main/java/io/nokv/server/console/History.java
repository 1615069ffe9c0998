package io.nokv.server.console;

import io.nokv.lsm.EngineStats;
import io.nokv.server.metrics.Durations;
import java.lang.System.Logger.Level;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The last ten minutes of a server, in steps of five seconds, so that a page that is opened now shows what was. Thread-safe. */
final class History implements AutoCloseable {
    static final Duration STEP = Duration.ofSeconds(5);
    static final int STEPS = 120;
    private static final System.Logger LOG = System.getLogger(History.class.getName());

    /**
     * What a server has counted up to a moment.
     *
     * @param clients null when it served none
     */
    record Counts(long atMillis, ConsoleClients.Counts clients, long writtenBytes, long syncs, long syncNanos,
            double cpu,
            long heapBytes) {
        static Counts of(ConsoleHost host, long atMillis) {
            EngineStats store = host.store();
            double cpu = ((com.sun.management.OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
                    .getProcessCpuLoad();
            return new Counts(atMillis,
                    host.clients().stream().map(clients -> clients.counts().get())
                            .reduce(ConsoleClients.Counts::plus).orElse(null),
                    store.log().bytes() + store.flushes().bytes() + store.compactions().bytesWritten()
                            + store.values().bytesWritten(),
                    store.log().syncTimes().count(), store.log().syncTimes().nanos(), cpu < 0 ? Double.NaN : cpu,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
    }

    /** The numbers of one step by their names; NaN for what there was none of. */
    private record Step(long atMillis, Map<String, Double> values) {}

    private final Deque<Step> steps = new ArrayDeque<>();
    private Counts last;
    private Thread sampler;

    /** Begins to look at the host. */
    void start(ConsoleHost host) {
        sampler = Thread.ofVirtual().name("nokv-console-history").start(() -> {
            try {
                while (true) {
                    look(host);
                    TimeUnit.MILLISECONDS.sleep(STEP.toMillis());
                }
            } catch (InterruptedException _) {
                // Closed.
                return;
            }
        });
    }

    private void look(ConsoleHost host) {
        try {
            add(Counts.of(host, System.currentTimeMillis()));
        } catch (RuntimeException e) {
            // The server opens or closes something at this moment.
            LOG.log(Level.DEBUG, "a sample of the metrics history was skipped", e);
        }
    }

    synchronized void add(Counts now) {
        if (last != null && now.atMillis > last.atMillis) {
            steps.addLast(new Step(now.atMillis, values(last, now)));
            if (steps.size() > STEPS) {
                steps.removeFirst();
            }
        }
        last = now;
    }

    private static Map<String, Double> values(Counts before, Counts now) {
        double seconds = (now.atMillis - before.atMillis) / 1e3;
        Map<String, Double> values = new LinkedHashMap<>();
        if (now.clients != null) {
            ConsoleClients.Counts old = before.clients == null ? now.clients : before.clients;
            rates(values, "statement", now.clients.statements().since(old.statements()), seconds);
            rates(values, "call", now.clients.calls().since(old.calls()), seconds);
            values.put("failures_per_second", (added(old.failedStatements(), now.clients.failedStatements())
                    + added(old.failedCalls(), now.clients.failedCalls())) / seconds);
            values.put("connections", (double) now.clients.connections());
        }
        values.put("written_bytes_per_second", added(before.writtenBytes, now.writtenBytes) / seconds);
        long syncs = added(before.syncs, now.syncs);
        values.put("sync_seconds", syncs == 0 ? Double.NaN : added(before.syncNanos, now.syncNanos) / 1e9 / syncs);
        values.put("cpu", now.cpu);
        values.put("heap_bytes", (double) now.heapBytes);
        return values;
    }

    private static void rates(Map<String, Double> values, String what, Durations took, double seconds) {
        values.put(what + "s_per_second", took.count() / seconds);
        values.put(what + "_p50_seconds", took.quantileNanos(0.5) / 1e9);
        values.put(what + "_p99_seconds", took.quantileNanos(0.99) / 1e9);
    }

    /** A counter that is lower than before has begun anew. */
    private static long added(long before, long now) {
        return now >= before ? now - before : now;
    }

    /**
     * @param at milliseconds since the Unix epoch at the end of each step
     * @param series a value for each step, by name; null for what there was none of
     */
    record Shown(List<Long> at, Map<String, List<Double>> series) {}

    synchronized Shown shown() {
        Map<String, List<Double>> series = new LinkedHashMap<>();
        steps.forEach(step -> step.values.keySet().forEach(name -> series.putIfAbsent(name, new ArrayList<>())));
        for (Step step : steps) {
            series.forEach((name, values) -> {
                Double value = step.values.get(name);
                values.add(value == null || value.isNaN() ? null : value);
            });
        }
        return new Shown(steps.stream().map(Step::atMillis).toList(), series);
    }

    @Override
    public void close() {
        if (sampler != null) {
            sampler.interrupt();
        }
    }
}
