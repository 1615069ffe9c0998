package io.nokv.sim.arch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Habits of the house that class files do not show. */
@Tag(Tier.LINT)
class SourceTreeTest {
    private static final int MOST_LINES = 700;
    private static final Pattern POOR_NAME = Pattern.compile("\\w*(Impl|Manager|Util|Utils|Common|Helper)\\.java");
    /** Marks of what is not finished: a failing test is mended, and the rest is said in the documentation. They stand here to be forbidden elsewhere. */
    private static final Pattern UNFINISHED = Pattern.compile("\\b(TODO|FIXME|XXX|HACK)\\b|@Disabled|Thread\\.sleep");
    /** Sleeping, parking, spinning, a loop that only polls or asserts, and a timed wait for something that never comes. */
    private static final Pattern SLEEP_OR_SPIN = Pattern.compile(String.join("|",
            "(Thread|SECONDS|MINUTES)(\\.|::)sleep",
            "\\b(parkNanos|parkUntil|onSpinWait|delayedExecutor)\\b", "Thread(\\.|::)yield",
            "(?m:^\\s*while \\((?!.*\\.(next|read)\\().*\\)\\s*(\\{\\s*(//.*\\s*)*}|;))",
            "while \\(.*\\) \\{\\s*Delays\\.preempt\\(\\);\\s*}",
            "while \\((!|.* [!=<>]=? ).*\\) \\{\\s*assert(True|False|Null)\\([^;]*;\\s*}",
            "new (CountDownLatch|Semaphore|CompletableFuture)(<\\w*>)?\\(\\d*\\)\\s*\\.(await|tryAcquire|get|completeOnTimeout)\\([^)]"));
    private static final Path TEST_SUPPORT = Path.of("io/nokv/testing");
    private static final Path HERE = Path.of("io/nokv/sim/arch");

    private static Stream<Path> all() {
        return Stream.concat(House.sources("main").stream(), House.sources("test").stream())
                .filter(file -> !file.getParent().endsWith(HERE));
    }

    private static String shown(Path file) {
        return SourceTree.ROOT.relativize(file).toString();
    }

    @Test
    void everyPackageSaysWhatItIsFor() {
        Set<String> silent = new TreeSet<>();
        for (Path file : House.sources("main")) {
            if (!Files.exists(file.resolveSibling("package-info.java"))) {
                silent.add(shown(file.getParent()));
            }
        }
        assertEquals(Set.of(), silent);
    }

    @Test
    void noFileIsLongerThanAPersonReads() {
        assertEquals(List.of(), all().filter(file -> House.read(file).lines().count() > MOST_LINES)
                .map(SourceTreeTest::shown).toList());
    }

    @Test
    void typesAreNamedByTheirJob() {
        assertEquals(List.of(), all().filter(file -> POOR_NAME.matcher(file.getFileName().toString()).matches())
                .map(SourceTreeTest::shown).toList());
    }

    @Test
    void nothingIsLeftForLater() {
        assertEquals(List.of(), all().filter(file -> UNFINISHED.matcher(House.read(file)).find())
                .map(SourceTreeTest::shown).toList());
    }

    private static Stream<Path> tests() {
        return House.sources("test").stream()
                .filter(file -> !file.getParent().endsWith(HERE) && !file.getParent().endsWith(TEST_SUPPORT));
    }

    @Test
    void testsNeitherSleepNorSpin() {
        assertEquals(List.of(),
                tests().flatMap(file -> SLEEP_OR_SPIN.matcher(House.read(file)).results()
                        .map(match -> shown(file) + ": " + match.group().strip())).toList(),
                "use io.nokv.testing.Await");
    }

    @Test
    void theRuleAgainstSleepingRecognizesDisguises() {
        for (String code : List.of("TimeUnit.MILLISECONDS.sleep(10);", "LockSupport.parkNanos(1);",
                "Thread.onSpinWait();", "Thread.yield();",
                "while (!done.get()) {\n// wait\n}", "while (!done.get());",
                "while (!done.get()) {\nDelays.preempt();\n}",
                "while (!done.get()) {\nassertFalse(failed.get());\n}",
                "new CountDownLatch(1).await(50, MILLISECONDS);")) {
            assertTrue(SLEEP_OR_SPIN.matcher(code).find(), code);
        }
    }

    @Test
    void theRulesSawTheSources() {
        assertTrue(House.sources("main").size() > 100, "saw only " + House.sources("main").size() + " files");
    }
}
