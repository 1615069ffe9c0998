package io.nokv.benchmark.namespace;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;

/**
 * The measurement of one workload on one target with a number of clients: a closed loop for a fixed time.
 *
 * @param operations counts each call by the part of its duration that was in the measured time, because a slow call can take longer than that
 */
record Cell(String workload, String target, int clients, double operations, double seconds, double p50Micros,
        double p99Micros, double maxMicros, double meanInFlight, double serverCpuMicros) {
    double perSecond() {
        return operations / seconds;
    }

    /** Returns the CPU time of the server's processes per operation, or NaN if that is unknown. */
    double cpuMicrosPerOperation() {
        return operations == 0 ? Double.NaN : serverCpuMicros / operations;
    }

    /** Warms up, then measures, with a thread for each client. Rethrows the first client's failure. */
    static Cell measure(String workload, String target, List<Workload.Client> clients, long limitPerClient,
            double warmUpSeconds, double measureSeconds, Thread.Builder clientThreads, ServerCpu cpu) {
        // Clients that are already running would delay the start of the others by minutes.
        CompletableFuture<Void> started = new CompletableFuture<>();
        AtomicBoolean stop = new AtomicBoolean();
        AtomicReference<Throwable> failure = new AtomicReference<>();
        List<CallTimes> times = new ArrayList<>();
        List<Thread> threads = new ArrayList<>();
        for (Workload.Client client : clients) {
            CallTimes own = new CallTimes();
            times.add(own);
            threads.add(clientThreads.start(() -> {
                try {
                    started.join();
                    for (long n = 0; n < limitPerClient && !stop.get(); n++) {
                        long from = System.nanoTime();
                        client.step(n);
                        own.add(from, System.nanoTime());
                    }
                } catch (Throwable t) {
                    failure.compareAndSet(null, t);
                    stop.set(true);
                }
            }));
        }
        try {
            // An overloaded machine takes seconds to read the CPU time of hundreds of processes, so that time includes the warm-up.
            cpu.start();
            started.complete(null);
            awaitEnd(threads, stop, warmUpSeconds);
            long from = System.nanoTime();
            awaitEnd(threads, stop, measureSeconds);
            long to = System.nanoTime();
            stop.set(true);
            for (Thread thread : threads) {
                thread.join();
            }
            double cpuMicros = cpu.micros();
            if (failure.get() != null) {
                throw new IllegalStateException(workload + " on " + target, failure.get());
            }
            return of(workload, target, times, from, to, cpuMicros);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Summarizes the calls between two times of {@link System#nanoTime}.
     *
     * @param cpuMicros the server's CPU time for all calls, also those outside the two times
     */
    static Cell of(String workload, String target, List<CallTimes> clients, long from, long to, double cpuMicros) {
        LongStream.Builder latencies = LongStream.builder();
        double operations = 0;
        long calls = 0;
        long busyNanos = 0;
        long last = from + 1;
        for (CallTimes client : clients) {
            for (int i = 0; i < client.size; i += 2, calls++) {
                long start = client.values[i];
                long end = client.values[i + 1];
                long inside = Math.min(end, to) - Math.max(start, from);
                if (inside > 0) {
                    latencies.add(end - start);
                    operations += inside / (double) (end - start);
                    busyNanos += inside;
                    last = Math.max(last, Math.min(end, to));
                }
            }
        }
        long[] sorted = latencies.build().sorted().toArray();
        return new Cell(workload, target, clients.size(), operations, (last - from) / 1e9, at(sorted, 0.5),
                at(sorted, 0.99), at(sorted, 1), busyNanos / (double) (last - from), cpuMicros * operations / calls);
    }

    private static void awaitEnd(List<Thread> threads, AtomicBoolean stop, double seconds) throws InterruptedException {
        long deadline = System.nanoTime() + (long) (seconds * 1e9);
        for (Thread thread : threads) {
            long left = deadline - System.nanoTime();
            if (left <= 0 || stop.get()) {
                return;
            }
            thread.join(java.time.Duration.ofNanos(left));
        }
    }

    private static double at(long[] sorted, double quantile) {
        return sorted.length == 0
                ? Double.NaN
                : sorted[(int) Math.min(sorted.length - 1, quantile * sorted.length)] / 1e3;
    }

    /** The start and the end of each call of one client. Not thread-safe. */
    static final class CallTimes {
        private long[] values = new long[1 << 12];
        private int size;

        void add(long start, long end) {
            if (size == values.length) {
                values = Arrays.copyOf(values, size * 2);
            }
            values[size++] = start;
            values[size++] = end;
        }
    }
}
