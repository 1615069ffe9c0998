package io.nokv.testing.runner;

import io.nokv.testing.Tier;
import io.nokv.testing.runner.Event.Kind;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/** A listener that turns JUnit's results into events. The CPU time of a test is that of its JVM, without child processes. */
final class EventListener implements TestExecutionListener {
    private static final Pattern FRAMEWORK_FRAME = Pattern
            .compile("(?m)^\\s+at (org\\.junit\\.|java\\.base/|io\\.nokv\\.testing\\.runner\\.Worker).*\\R");

    private record Start(long nanos, long cpuMillis) {}

    private final Consumer<Event> events;
    private final Map<TestIdentifier, Start> running = new ConcurrentHashMap<>();
    private TestPlan plan;

    EventListener(Consumer<Event> events) {
        this.events = events;
    }

    @Override
    public void testPlanExecutionStarted(TestPlan started) {
        plan = started;
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        events.accept(new Event(Kind.SKIPPED, name(test), reason.replaceAll("\\s+", " ")));
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        // Segments: engine, class, method. The invocations of a parameterized method count towards the method.
        int depth = test.getUniqueIdObject().getSegments().size();
        if (depth == 2 || (depth == 3 && test.getSource().orElse(null) instanceof MethodSource)) {
            running.put(test, new Start(System.nanoTime(), cpuMillis()));
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Throwable cause = result.getThrowable().orElseGet(() -> new AssertionError("no reason given"));
        switch (result.getStatus()) {
            case SUCCESSFUL -> {
                if (test.isTest()) {
                    events.accept(new Event(Kind.PASSED, name(test), ""));
                }
            }
            case ABORTED -> aborted(test, cause);
            case FAILED -> failed(test, cause);
        }
        Start start = running.remove(test);
        if (start != null) {
            events.accept(new Event(Kind.TIME, name(test),
                    (System.nanoTime() - start.nanos()) / 1_000_000 + "\t" + (cpuMillis() - start.cpuMillis())));
        }
    }

    private void aborted(TestIdentifier test, Throwable cause) {
        if (!(cause instanceof Tier.NotInTierException other)) {
            executionSkipped(test, String.valueOf(cause.getMessage()).replace("Assumption failed: ", ""));
        } else if (other.needsSystemTier() && !hasSystemCases(test)) {
            failed(test, new AssertionError("no tier runs this case; add @Tag(Tier.SYSTEM_CASES)", cause));
        } else {
            events.accept(new Event(Kind.OTHER_TIER, name(test), ""));
        }
    }

    /** The tests of a parameterized class do not inherit its tags. */
    private boolean hasSystemCases(TestIdentifier test) {
        return test.getTags().contains(TestTag.create(Tier.SYSTEM_CASES))
                || plan.getParent(test).filter(this::hasSystemCases).isPresent();
    }

    private void failed(TestIdentifier test, Throwable cause) {
        StringWriter trace = new StringWriter().append(test.getDisplayName()).append('\n');
        cause.printStackTrace(new PrintWriter(trace));
        events.accept(new Event(Kind.FAILED, name(test), FRAMEWORK_FRAME.matcher(trace.toString()).replaceAll("")));
    }

    private static long cpuMillis() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
    }

    private static String name(TestIdentifier test) {
        return switch (test.getSource().orElse(null)) {
            case MethodSource method -> simpleName(method.getClassName()) + "#" + method.getMethodName();
            case ClassSource type -> simpleName(type.getClassName());
            case null, default -> test.getDisplayName();
        };
    }

    private static String simpleName(String className) {
        return className.substring(className.lastIndexOf('.') + 1);
    }
}
