package io.nokv.server.doctor;

import io.nokv.server.config.NokvConfig;
import io.nokv.server.log.Amounts;
import io.nokv.server.posix.ClockState;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What the system allows a process, its memory and its clock. */
final class MachineCheck {
    /** Tables, log segments and value files, and two for each of a thousand connections. */
    private static final long FILES = 4_096;
    /** What Linux has unless somebody lowered it. */
    private static final long MAPS = 65_530;
    private static final long LEAST_MEMORY = 512L << 20;
    /** When this program was written. */
    private static final Instant PAST = Instant.parse("2026-01-01T00:00:00Z");

    private MachineCheck() {}

    static List<Finding> check(NokvConfig config) {
        List<Finding> found = new ArrayList<>();
        long memory = ((com.sun.management.OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
                .getTotalMemorySize();
        found.add(memory(config.memoryBytes(), memory));
        found.add(clock(Instant.now(), ClockState.isSynchronized()));
        number(Path.of("/proc/self/limits"), "Max open files").ifPresent(limit -> found.add(files(limit)));
        number(Path.of("/proc/sys/vm/max_map_count"), "").ifPresent(limit -> found.add(maps(limit)));
        return found;
    }

    /** @param has what the machine has, or the limit of the container */
    static Finding memory(long configured, long has) {
        String message = Amounts.bytes(has) + " for all processes of this machine or container";
        if (configured > has) {
            return Finding.problem("memory",
                    message + ", but \"memoryBytes\" is " + Amounts.bytes(configured)
                            + ": the system will kill the server before it can use that much",
                    "lower \"memoryBytes\" or raise the limit");
        }
        if (has < LEAST_MEMORY) {
            return Finding.warning("memory", message, "give the server at least 512 MiB");
        }
        return Finding.ok("memory", message + (configured == 0
                ? "; the heap can use a quarter of it"
                : "; " + Amounts.bytes(configured) + " for the server"));
    }

    static Finding clock(Instant now, Optional<Boolean> isSynchronized) {
        if (now.isBefore(PAST)) {
            return Finding.problem("clock", "the system time is " + now
                    + ", which is too far in the past to be correct", "set the clock");
        }
        if (!isSynchronized.orElse(true)) {
            return Finding.warning("clock", "the system clock is not synchronized",
                    "run chrony or systemd-timesyncd; file times and historical queries depend on the clock");
        }
        return Finding.ok("clock", isSynchronized.isEmpty() ? "the system time is " + now : "synchronized");
    }

    static Finding files(long limit) {
        return limit >= FILES
                ? Finding.ok("open files", "the limit per process is " + limit)
                : Finding.warning("open files", "the limit per process is only " + limit,
                        "raise the hard limit to " + FILES + " or more: ulimit -Hn, or LimitNOFILE of the service");
    }

    static Finding maps(long limit) {
        return limit >= MAPS
                ? Finding.ok("memory maps", "the limit per process is " + limit)
                : Finding.warning("memory maps", "the limit per process is only " + limit,
                        "sysctl vm.max_map_count=" + MAPS);
    }

    /** The last number of the line that begins so. Java raises the soft limit of open files to the hard one, the last. */
    private static Optional<Long> number(Path file, String line) {
        try {
            return Files.readAllLines(file).stream().filter(text -> text.startsWith(line)).findFirst()
                    .map(text -> text.replaceAll("[a-z ]+$", "").replaceAll("^.*[^0-9]", ""))
                    .filter(text -> !text.isEmpty()).map(Long::valueOf);
        } catch (IOException | NumberFormatException e) {
            // Not Linux, or no limit.
            return Optional.empty();
        }
    }
}
