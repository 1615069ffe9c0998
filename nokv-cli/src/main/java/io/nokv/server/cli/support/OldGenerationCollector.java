package io.nokv.server.cli.support;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A thread that requests a full garbage collection whenever the old generation has grown well beyond its live data. The JVM by itself lets that
 * generation grow towards the heap's limit, and a low limit would fail the imports that need much memory for hard links or one huge directory.
 */
public final class OldGenerationCollector {
    /** The launcher sets this property unless the user has sized the heap. */
    private static final String PROPERTY = "nokv.collectOldGeneration";
    private static final long MIN_GARBAGE_BYTES = 80 << 20;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private OldGenerationCollector() {}

    /** Starts the thread, which runs until the process ends. */
    public static void startIfEnabled() {
        if (Boolean.getBoolean(PROPERTY)) {
            Thread.ofPlatform().daemon().name("nokv-collect").start(OldGenerationCollector::run);
        }
    }

    private static void run() {
        // A small import ends before it has to load the management classes.
        Runtime runtime = Runtime.getRuntime();
        while (runtime.totalMemory() - runtime.freeMemory() < MIN_GARBAGE_BYTES) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        // The old generation is the only heap pool that supports a threshold.
        ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported()).findFirst()
                .ifPresent(OldGenerationCollector::watch);
    }

    private static void watch(MemoryPoolMXBean old) {
        long liveBytes = 0;
        while (true) {
            if (old.getUsage().getUsed() > liveBytes + Math.max(MIN_GARBAGE_BYTES, liveBytes / 2)) {
                System.gc();
                liveBytes = old.getUsage().getUsed();
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }
}
