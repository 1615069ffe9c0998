package io.nokv.benchmark.namespace;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The CPU time of a system's server processes, from a moment on. Some of them detach from the benchmark, so they are found by their directory, which
 * they have in their command line or as their working directory. Their children count too. It needs Linux.
 */
final class ServerCpu {
    static final ServerCpu UNKNOWN = new ServerCpu();

    private final Map<ProcessHandle, Duration> before = new HashMap<>();

    private ServerCpu() {}

    /** Finds the processes that use {@code directory} now. */
    static ServerCpu of(Path directory) {
        Path absolute = directory.toAbsolutePath().normalize();
        Pattern argument = Pattern.compile(Pattern.quote(absolute.toString()) + "[/\\x00]");
        ServerCpu cpu = new ServerCpu();
        List<ProcessHandle> all = ProcessHandle.allProcesses().toList();
        Set<ProcessHandle> users = all.stream().filter(process -> uses(process, absolute, argument))
                .filter(process -> !process.equals(ProcessHandle.current())).collect(Collectors.toSet());
        all.stream().filter(process -> users.contains(process) || process.parent().filter(users::contains).isPresent())
                .forEach(process -> cpu.before.put(process, Duration.ZERO));
        return cpu;
    }

    private static boolean uses(ProcessHandle process, Path directory, Pattern argument) {
        Path proc = Path.of("/proc", Long.toString(process.pid()));
        try {
            return argument.matcher(Files.readString(proc.resolve("cmdline"), StandardCharsets.ISO_8859_1)).find()
                    || Files.readSymbolicLink(proc.resolve("cwd")).startsWith(directory);
        } catch (IOException _) {
            // The process has ended, or belongs to another user.
            return false;
        }
    }

    void start() {
        before.replaceAll((process, _) -> process.info().totalCpuDuration().orElse(Duration.ZERO));
    }

    /** Returns the CPU time since {@link #start} in microseconds, or NaN if no process was found. */
    double micros() {
        return before.isEmpty()
                ? Double.NaN
                : before.entrySet().stream().mapToLong(start -> start.getKey().info().totalCpuDuration()
                        .orElse(start.getValue()).minus(start.getValue()).toNanos()).sum() / 1e3;
    }
}
