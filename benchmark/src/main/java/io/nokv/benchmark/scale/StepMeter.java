package io.nokv.benchmark.scale;

import io.nokv.benchmark.group.Pause;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The resources that the benchmark's child processes use during one step. It samples them, because Linux discards the counters of a process that has
 * ended. Such a process loses the CPU time after its last sample. Thread-safe.
 */
final class StepMeter implements AutoCloseable {
    private static final long PERIOD_MILLIS = 100;

    /**
     * The cost of a step. A <i>command</i> is any process but a server, such as a load or a mount.
     *
     * @param storeMib the peak resident memory of the largest store
     * @param commandMib the same for the largest command
     */
    record Usage(double seconds, double storeCpuSeconds, double commandCpuSeconds, long storeMib, long commandMib) {}

    private static final class Group {
        long cpuNanos;
        long peakKib;
    }

    private final Map<ProcessHandle, Long> lastCpuNanos = new HashMap<>();
    private final Group stores = new Group();
    private final Group commands = new Group();
    private final long startNanos;
    private volatile boolean closed;

    private StepMeter() {
        ProcessHandle.current().children().forEach(process -> process.info().totalCpuDuration()
                .ifPresent(cpu -> lastCpuNanos.put(process, cpu.toNanos())));
        startNanos = System.nanoTime();
    }

    /** Starts a measurement, and the thread that takes its samples. */
    static StepMeter start() {
        StepMeter meter = new StepMeter();
        Thread.ofPlatform().daemon().name("step-meter").start(() -> {
            while (!meter.closed) {
                meter.sample();
                Pause.millis(PERIOD_MILLIS);
            }
        });
        return meter;
    }

    private synchronized void sample() {
        ProcessHandle.current().children().forEach(this::sample);
    }

    private void sample(ProcessHandle process) {
        Path proc = Path.of("/proc", Long.toString(process.pid()));
        try {
            String command = Files.readString(proc.resolve("cmdline"), StandardCharsets.ISO_8859_1);
            long kib = Files.readAllLines(proc.resolve("status")).stream().filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", ""))).sum();
            Duration cpu = process.info().totalCpuDuration().orElse(null);
            if (cpu != null && !command.isEmpty()) {
                Group group = command.contains("\0server\0") ? stores : commands;
                group.cpuNanos += cpu.toNanos() - lastCpuNanos.getOrDefault(process, 0L);
                group.peakKib = Math.max(group.peakKib, kib);
                lastCpuNanos.put(process, cpu.toNanos());
            }
        } catch (IOException _) {
            // The process has ended.
        }
    }

    /**
     * Returns the usage so far.
     *
     * @param idle the time that the step has spent only to see that its work had ended
     */
    synchronized Usage usage(Duration idle) {
        long nanos = System.nanoTime() - startNanos - idle.toNanos();
        sample();
        return new Usage(nanos / 1e9, stores.cpuNanos / 1e9, commands.cpuNanos / 1e9, stores.peakKib >> 10,
                commands.peakKib >> 10);
    }

    @Override
    public void close() {
        closed = true;
    }
}
