package io.nokv.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

@Tag(Tier.SYSTEM)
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
}
