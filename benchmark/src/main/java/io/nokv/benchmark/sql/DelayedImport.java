package io.nokv.benchmark.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.system.LocalFile;
import io.nokv.load.directory.ImportOptions;
import io.nokv.load.directory.ImportReport;
import io.nokv.load.directory.TreeImport;
import io.nokv.load.posix.Posix;
import io.nokv.server.cli.support.NamespaceArguments;
import io.nokv.server.cli.support.OpenNamespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine;

/** A process that imports a tree as {@code nokv import} does, but waits before each statx. It prints the entries and its peak memory in KiB. */
public final class DelayedImport {
    static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private DelayedImport() {}

    /** Takes the tree, the data directory and the number of threads. */
    public static void main(String[] arguments) throws IOException {
        ImportReport report;
        try (OpenNamespace open = CommandLine.populateCommand(new NamespaceArguments(), "--data", arguments[1])
                .openForImport(false)) {
            report = new TreeImport(open.forLoading(),
                    ImportOptions.of(arguments[0].getBytes(UTF_8), "default")
                            .withScanThreads(Integer.parseInt(arguments[2])),
                    LocalFile.temporarySpace(), () -> Posix.open(_ -> delay(DELAY_NANOS))).run();
        }
        System.out.println(report.entries() + " " + Files.readAllLines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.startsWith("VmHWM:")).findFirst().orElseThrow().replaceAll("\\D", ""));
    }

    /** Waits for at least this long, even after a spurious wake-up. */
    static void delay(long nanos) {
        long end = System.nanoTime() + nanos;
        for (long left = nanos; left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
