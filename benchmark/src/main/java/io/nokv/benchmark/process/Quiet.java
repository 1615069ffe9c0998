package io.nokv.benchmark.process;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** The wait for the end of a system's background work. */
public final class Quiet {
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final int MAX_PERIODS = 300;

    private Quiet() {}

    /** Waits until a system uses less than a third of a core, and returns its CPU time. */
    public static long await(LongSupplier cpuNanos) {
        long cpu = cpuNanos.getAsLong();
        boolean busy = true;
        for (int left = MAX_PERIODS; busy && left > 0; left--) {
            LockSupport.parkNanos(PERIOD.toNanos());
            long before = cpu;
            cpu = cpuNanos.getAsLong();
            busy = 3 * (cpu - before) >= PERIOD.toNanos();
        }
        return cpu;
    }
}
