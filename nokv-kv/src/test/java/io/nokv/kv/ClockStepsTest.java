package io.nokv.kv;

import static io.nokv.kv.World.get;
import static io.nokv.kv.World.key;
import static io.nokv.kv.World.put;
import static io.nokv.kv.World.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.percolator.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A wall clock that is set by hours, in either direction, while the store runs and while it does not. */
class ClockStepsTest {
    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;

    private final World world = new World();

    @AfterEach
    void close() {
        world.close();
    }

    private void commitForAMinute() {
        world.commit(new Mutation.Put(key("k"), key("v"), MINUTE));
    }

    private void livesForAMinuteFromNow() {
        world.pass(MINUTE - 2_000);
        assertEquals("v", world.get("k"));
        assertTrue(rows(world.latest(), false).contains("k=v"));
        CommitAnswer second = world.kv.commit(world.kv.readVersion(),
                List.of(new Mutation.Insert(key("k"), key("w"), 0)), null);
        assertInstanceOf(CommitAnswer.Refused.class, second);
        world.pass(2 * HOUR);
        assertNull(world.get("k"));
        assertFalse(rows(world.latest(), false).contains("k=v"));
    }

    @Test
    void rowsLiveTheirTimeWhenTheClockJumpsForward() {
        commitForAMinute();
        world.step(48 * HOUR);
        livesForAMinuteFromNow();
    }

    @Test
    void rowsLiveTheirTimeWhenAClockThatWasBackIsCorrected() {
        world.commit(put("a", "1"));
        world.step(-2 * HOUR);
        world.pass(30 * MINUTE);
        commitForAMinute();
        world.step(2 * HOUR);
        livesForAMinuteFromNow();
    }

    @Test
    void rowsOutliveTheTimeThatTheStoreIsDown() {
        commitForAMinute();
        world.kv.close();
        world.step(48 * HOUR);
        world.open();
        livesForAMinuteFromNow();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rowsLiveTheirTimeWhenThePowerFailsAfterJumps(boolean corrected) {
        world.commit(new Mutation.Put(key("k"), key("v"), HOUR));
        for (int i = 0; i < 3; i++) {
            world.step(48 * HOUR);
            world.commit(put("a", "1"));
            if (corrected) {
                world.step(-48 * HOUR);
            }
            world.losePower();
        }
        // Each start begins up to 20 s ahead of the one that was cut off.
        world.pass(HOUR - 5 * MINUTE);
        assertEquals("v", world.get("k"));
        world.pass(2 * HOUR);
        assertNull(world.get("k"));
    }

    @Test
    void rowsEndWhenThePowerFailsAfterTheirTime() {
        commitForAMinute();
        world.pass(MINUTE);
        world.commit(put("a", "1"));
        world.losePower();
        assertNull(world.get("k"));
    }

    @ParameterizedTest
    @ValueSource(longs = {-48, 48})
    void historyIsKeptForItsTime(long hours) {
        Timestamp then = world.commit(put("a", "1"));
        world.commit(put("a", "2"));
        world.step(hours * HOUR);
        world.kv.collectGarbage();
        assertEquals("1", get(world.kv.readerAt(then), "a"));
        assertEquals("2", world.get("a"));
        world.step(-hours * HOUR);
        world.pass(2 * HOUR);
        world.kv.collectGarbage();
        assertEquals(FailureCode.VERSION_TOO_OLD,
                assertThrows(NokvException.class, () -> world.kv.readerAt(then)).code());
    }

    @Test
    void aStartBehindTheNewestVersionIsLogged() {
        List<String> warnings = new ArrayList<>();
        Handler handler = new Handler() {
            @Override
            public void publish(LogRecord entry) {
                warnings.add(entry.getMessage());
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        Logger logger = Logger.getLogger(LocalKv.class.getName());
        logger.addHandler(handler);
        try {
            world.commit(put("a", "1"));
            world.losePower();
            assertEquals(List.of(), warnings);
            world.step(-2 * HOUR);
            world.losePower();
            assertEquals(1, warnings.size());
            assertTrue(warnings.getFirst().contains("latest stored version"), warnings.toString());
        } finally {
            logger.removeHandler(handler);
        }
    }
}
