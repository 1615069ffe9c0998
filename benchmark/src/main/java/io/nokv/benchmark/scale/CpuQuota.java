package io.nokv.benchmark.scale;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A control group that limits the CPU time of one process, as a container runtime does. Creating it needs root. A limiter that sends SIGSTOP
 * would pause a store for longer than an election timeout.
 */
final class CpuQuota implements AutoCloseable {
    private static final Path ROOT = Path.of("/sys/fs/cgroup");
    private static final long PERIOD_MICROS = 50_000;

    private final Path group;

    /** Limits process {@code pid} to {@code percent} of one core. */
    CpuQuota(long pid, int percent) throws IOException {
        boolean isUnified = Files.exists(ROOT.resolve("cgroup.controllers"));
        long quotaMicros = PERIOD_MICROS * percent / 100;
        group = (isUnified ? ROOT : ROOT.resolve("cpu")).resolve("nokv-benchmark-" + pid);
        try {
            Files.createDirectory(group);
            if (isUnified) {
                Files.writeString(group.resolve("cpu.max"), quotaMicros + " " + PERIOD_MICROS);
            } else {
                Files.writeString(group.resolve("cpu.cfs_period_us"), Long.toString(PERIOD_MICROS));
                Files.writeString(group.resolve("cpu.cfs_quota_us"), Long.toString(quotaMicros));
            }
            Files.writeString(group.resolve("cgroup.procs"), Long.toString(pid));
        } catch (IOException e) {
            close();
            throw new IOException("cannot limit the CPU time of a store with the control group " + group
                    + "; run as root with the cpu controller enabled, or pass --cap 0", e);
        }
    }

    /** Removes the control group. The process must have ended. */
    @Override
    public void close() throws IOException {
        Files.deleteIfExists(group);
    }
}
