package io.nokv.testing;

import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * A listener that appends skips and durations to the file named by {@code -Dnokv.test.log}, from which the launcher prints its summary. Lines
 * are tab-separated: {@code skipped NAME REASON}, and {@code time NAME ELAPSED_MILLIS CPU_MILLIS} for each class and method. The CPU time is
 * that of the test's JVM, without child processes.
 */
public final class TestLog implements TestExecutionListener {
    private record Start(long nanos, long cpuMillis) {}

    private final String file;
    private final Map<TestIdentifier, Start> running = new ConcurrentHashMap<>();

    /** Creates the listener that JUnit finds through META-INF/services. */
    public TestLog() {
        this(System.getProperty("nokv.test.log", ""));
    }

    TestLog(String file) {
        this.file = file;
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        append("skipped", name(test), reason.replaceAll("\\s+", " "));
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        // Segments: engine, class, method. The invocations of a parameterized method count towards the method.
        int depth = test.getUniqueIdObject().getSegments().size();
        if (!file.isEmpty() && (depth == 2 || depth == 3)) {
            running.put(test, new Start(System.nanoTime(), cpuMillis()));
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.ABORTED
                && !(result.getThrowable().orElse(null) instanceof Tier.NotInTierException)) {
            executionSkipped(test, result.getThrowable().map(Throwable::getMessage).orElse("no reason given")
                    .replace("Assumption failed: ", ""));
        }
        Start start = running.remove(test);
        if (start != null) {
            append("time", name(test), Long.toString((System.nanoTime() - start.nanos()) / 1_000_000),
                    Long.toString(cpuMillis() - start.cpuMillis()));
        }
    }

    private static long cpuMillis() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
    }

    private static String name(TestIdentifier test) {
        Object source = test.getSource().orElse(null);
        if (source instanceof MethodSource method) {
            return method.getJavaClass().getSimpleName() + "#" + method.getMethodName();
        }
        return source instanceof ClassSource type ? type.getJavaClass().getSimpleName() : test.getDisplayName();
    }

    /** Writes a line in one call, so that the lines of concurrent JVMs do not mix. */
    private void append(String... fields) {
        if (file.isEmpty()) {
            return;
        }
        try {
            Files.createDirectories(Path.of(file).toAbsolutePath().getParent());
            Files.writeString(Path.of(file), String.join("\t", fields) + "\n", StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
