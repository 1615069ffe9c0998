package io.nokv.server.cluster;

import com.sun.management.OperatingSystemMXBean;
import io.nokv.control.schedule.IdleCpu;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.Collections;

/** Samples the CPU usage of this machine, or of the container that limits this process. Thread-safe. */
final class CpuMeter {
    private static final long INTERVAL_NANOS = 1_000_000_000L;
    private static final int SAMPLES = 5;

    private final ArrayDeque<Integer> samples = new ArrayDeque<>();
    private long dueNanos = System.nanoTime();
    private IdleCpu idle = IdleCpu.UNKNOWN;

    /** Takes a sample if one is due, and returns the summary of the last samples. */
    synchronized IdleCpu idle() {
        long now = System.nanoTime();
        if (now - dueNanos >= 0 && ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean os) {
            dueNanos = now + INTERVAL_NANOS;
            double load = os.getCpuLoad();
            if (load >= 0) {
                int capacity = os.getAvailableProcessors() * IdleCpu.ONE_CORE;
                samples.addLast((int) (capacity * (1 - load)));
                if (samples.size() > SAMPLES) {
                    samples.removeFirst();
                }
                idle = new IdleCpu(capacity, Collections.min(samples), Collections.max(samples));
            }
        }
        return idle;
    }
}
