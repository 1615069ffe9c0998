package io.nokv.testing.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A monitor of the machine's CPU load, with which a spare lane waits for idle time. It needs Linux. Thread-safe. */
final class CpuMonitor implements AutoCloseable {
    private static final Path COUNTERS = Path.of("/proc/stat");
    private static final long INTERVAL_MILLIS = 1_000;
    /** The CPU has idle time while less than this share of the cores is busy. */
    private static final double MAX_LOAD = 0.85;

    /** The counters of all cores of the machine. Time that a hypervisor has given to other guests counts as busy. */
    record Ticks(long busy, long total, long cores) {
        static Ticks parse(List<String> lines) {
            // The columns are user, nice, system, idle, iowait, irq, softirq and steal.
            long[] ticks = Arrays.stream(lines.getFirst().split(" +", -1)).skip(1).limit(8).mapToLong(Long::parseLong)
                    .toArray();
            long total = Arrays.stream(ticks).sum();
            return new Ticks(total - ticks[3] - ticks[4], total,
                    lines.stream().filter(line -> line.matches("cpu\\d+ .*")).count());
        }

        /** Returns whether the CPU had idle time. A container may have fewer {@code usableCores} than its machine. */
        boolean hadIdleTimeSince(Ticks earlier, int usableCores) {
            return (double) (busy - earlier.busy) * cores < MAX_LOAD * usableCores * (double) (total - earlier.total);
        }
    }

    private final ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();
    private Ticks last;
    private boolean hasIdleTime;

    CpuMonitor() {
        var _ = sampler.scheduleWithFixedDelay(this::sample, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    static boolean isSupported() {
        return Files.isReadable(COUNTERS);
    }

    private synchronized void sample() {
        try {
            Ticks now = Ticks.parse(Files.readAllLines(COUNTERS));
            hasIdleTime = last != null && now.hadIdleTimeSince(last, Runtime.getRuntime().availableProcessors());
            last = now;
        } catch (IOException | RuntimeException _) {
            // The regular lanes run all tests then.
            hasIdleTime = false;
        }
        notifyAll();
    }

    /** Waits until the CPU had idle time during the last interval, or until {@code isNeeded} returns false. */
    synchronized void awaitIdleTime(BooleanSupplier isNeeded) throws InterruptedException {
        while (!hasIdleTime && isNeeded.getAsBoolean()) {
            wait();
        }
    }

    @Override
    public void close() {
        sampler.shutdownNow();
    }
}
