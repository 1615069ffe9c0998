package io.nokv.benchmark.process;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The threads of Java's JIT compilers, whose activity shows that a warm-up is not complete. */
public final class JitCompilers {
    private JitCompilers() {}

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
