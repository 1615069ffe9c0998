package io.nokv.benchmark.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The kernel's counters of a process, which show whether it waits for the disk or for one thread. They need Linux.
 *
 * @param diskBytes the bytes that were read from a device, and not from the page cache
 * @param threadNanos the CPU time by thread, whose key is its name and its id
 */
public record ProcessCounters(long readCalls, long diskBytes, long majorFaults, Map<String, Long> threadNanos) {
    /** The position in {@code stat}, counted from the field after the name. */
    private static final int MAJOR_FAULTS = 9;

    public static ProcessCounters of(ProcessHandle process) {
        Path proc = Path.of("/proc", Long.toString(process.pid()));
        try (Stream<Path> threads = Files.list(proc.resolve("task"))) {
            Map<String, Long> nanos = new HashMap<>();
            threads.forEach(thread -> addThread(thread, nanos));
            List<String> io = List.of(Files.readString(proc.resolve("io")).split("\\s+", -1));
            String stat = Files.readString(proc.resolve("stat"));
            return new ProcessCounters(Long.parseLong(io.get(io.indexOf("syscr:") + 1)),
                    Long.parseLong(io.get(io.indexOf("read_bytes:") + 1)),
                    Long.parseLong(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[MAJOR_FAULTS]), nanos);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void addThread(Path thread, Map<String, Long> nanos) {
        try {
            nanos.put(Files.readString(thread.resolve("comm")).strip() + "/" + thread.getFileName(),
                    Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", -1)[0]));
        } catch (IOException _) {
            // The thread has ended.
        }
    }

    public ProcessCounters since(ProcessCounters earlier) {
        Map<String, Long> nanos = new HashMap<>(threadNanos);
        nanos.replaceAll((thread, now) -> now - earlier.threadNanos.getOrDefault(thread, 0L));
        return new ProcessCounters(readCalls - earlier.readCalls, diskBytes - earlier.diskBytes,
                majorFaults - earlier.majorFaults, nanos);
    }
}
