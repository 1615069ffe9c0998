package io.nokv.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.opentest4j.TestAbortedException;

class TestSupportTest {
    @Test
    void awaitReturnsTheFirstAcceptedResult() {
        AtomicInteger polls = new AtomicInteger();
        assertEquals(3, Await.value("the third poll", polls::incrementAndGet, count -> count >= 3));
    }

    @Test
    void awaitFailsAtItsDeadlineWithTheLastResult() {
        AssertionError failure = assertThrows(AssertionError.class,
                () -> Await.value("a leader", Duration.ofMillis(1), () -> "none", "one"::equals));
        assertEquals("timed out after 1 ms waiting for a leader; last result: none", failure.getMessage());
    }

    @Test
    void aMissingToolFailsInCiAndSkipsElsewhere() {
        assertThrows(AssertionError.class, () -> Tools.require("psql", false, "true"));
        assertThrows(TestAbortedException.class, () -> Tools.require("psql", false, ""));
        assertThrows(TestAbortedException.class, () -> Tools.require("psql", false, "false"));
        Tools.require("psql", true, "true");
    }

    /** Input of the next test. Maven does not run nested classes by itself. */
    static class SkippedMethod {
        @Test
        void needsPsql() {
            Tools.require("psql", false, "");
        }
    }

    /** Input of the next test. */
    static class SkippedClass {
        @BeforeAll
        static void mount() {
            assumeTrue(false, "may not\nmount");
        }

        @Test
        void needsAMount() {
            throw new AssertionError("the class is skipped");
        }
    }

    @Test
    void theLogListsSkippedMethodsAndClassesWithTheirReasons(@TempDir Path directory) throws IOException {
        Path log = directory.resolve("log");
        LauncherFactory.create(LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false).build())
                .execute(LauncherDiscoveryRequestBuilder.request()
                        .selectors(DiscoverySelectors.selectClass(SkippedMethod.class),
                                DiscoverySelectors.selectClass(SkippedClass.class))
                        .build(),
                        new TestLog(log.toString()));
        assertEquals(List.of("skipped\tSkippedClass\tmay not mount",
                "skipped\tSkippedMethod#needsPsql\tpsql is not installed; run build-tools/install-test-tools"),
                Files.readAllLines(log).stream().filter(line -> line.startsWith("skipped")).sorted().toList());
    }
}
