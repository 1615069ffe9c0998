package io.nokv.benchmark.process;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The threads of Java's JIT compilers, whose activity shows that a warm-up is not complete. */
public final class JitCompilers {
    private static final double IDLE_SHARE = 0.1;

    /** The time from {@link #observe} until now. */
    public record Period(List<ProcessHandle> processes, long startNanos, long startCpuNanos) {
        /** Returns whether the compilers have used less than a tenth of a core. */
        public boolean wasIdle() throws IOException {
            return cpuNanos(processes) - startCpuNanos < IDLE_SHARE * (System.nanoTime() - startNanos);
        }
    }

    private JitCompilers() {}

    public static Period observe(List<ProcessHandle> processes) throws IOException {
        return new Period(processes, System.nanoTime(), cpuNanos(processes));
    }

    /** Returns their CPU time in some processes. */
    public static long cpuNanos(List<ProcessHandle> processes) throws IOException {
        long nanos = 0;
        for (ProcessHandle process : processes) {
            try (DirectoryStream<Path> threads = Files
                    .newDirectoryStream(Path.of("/proc/" + process.pid() + "/task"))) {
                for (Path thread : threads) {
                    try {
                        if (Files.readString(thread.resolve("comm")).contains("CompilerThre")) {
                            nanos += Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0]);
                        }
                    } catch (IOException _) {
                        // The thread has ended.
                    }
                }
            }
        }
        return nanos;
    }
}
