package io.nokv.benchmark.files;

import io.nokv.benchmark.process.JitCompilers;
import java.io.IOException;
import java.util.List;

/**
 * A running system.
 *
 * @param access its mount point, or its S3 endpoint
 * @param processes all its processes, without the clients
 */
record Target<T>(Kind kind, T access, List<ProcessHandle> processes) {
    /** The systems and their settings. */
    enum Kind {
        DEFAULTS("NoKV"), NOKV("NoKV, name cache"), LATENCY("NoKV, slow store"), MOOSEFS("MooseFS"),
        MOOSEFS_UNCACHED("MooseFS, no name cache"), MINIO("MinIO"),
        SEAWEEDFS("SeaweedFS");

        final String title;

        Kind(String title) {
            this.title = title;
        }

        boolean isMooseFs() {
            return this == MOOSEFS || this == MOOSEFS_UNCACHED;
        }

        boolean isNokv() {
            return this == NOKV || this == DEFAULTS || this == LATENCY;
        }
    }

    long cpuNanos() {
        return processes.stream().mapToLong(process -> process.info().totalCpuDuration()
                .orElseThrow(() -> new IllegalStateException("a process of " + kind.title + " has ended")).toNanos())
                .sum();
    }

    /** Returns the CPU time of the threads of Java's JIT compilers. */
    long compilerNanos() throws IOException {
        return JitCompilers.cpuNanos(processes);
    }

    /** Returns the number of small files for each client in a round. A slow store gets fewer, so that its rounds are short too. */
    int share(int files, int clients) {
        return Math.max(1, files / Math.max(clients, kind == Kind.LATENCY ? 8 : 1));
    }
}
