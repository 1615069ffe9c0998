package io.nokv.base.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who may use a core, by a clock that the test moves. */
class CoreTurnsTest {
    private static final long LONG = CoreTurns.FREE_NANOS;
    private static final long TURN = CoreTurns.TURN_NANOS;

    private final List<CoreTurns.Worker> called = new ArrayList<>();
    private final CoreTurns turns = new CoreTurns(1, called::add);
    private final CoreTurns.Worker a = turns.worker(null);
    private final CoreTurns.Worker b = turns.worker(null);
    private final CoreTurns.Worker c = turns.worker(null);

    @Test
    void shortWorkNeedsNoTurn() {
        a.begin(0);
        b.begin(0);
        assertTrue(a.mayGoOn(LONG));
        assertTrue(b.mayGoOn(LONG - 1));
        assertFalse(b.mayGoOn(LONG));
    }

    @Test
    void longWorkLeavesOneOfSeveralCoresToShortCalls() {
        CoreTurns two = new CoreTurns(2, called::add);
        CoreTurns.Worker first = two.worker(null);
        CoreTurns.Worker second = two.worker(null);
        two.noteShortCall(-1);
        first.begin(0);
        second.begin(0);
        assertTrue(first.mayGoOn(LONG) && second.mayGoOn(LONG), "the call that has started the work does not count");

        long call = LONG + 1;
        two.noteShortCall(call);
        assertFalse(first.mayGoOn(LONG + TURN));
        assertFalse(first.mayGoOn(LONG + TURN + 1));
        assertEquals(List.of(), called);
        assertFalse(second.mayGoOn(LONG + TURN + 1), "the two share the remaining turn");
        assertEquals(List.of(first), called);

        assertTrue(second.mayGoOn(call + CoreTurns.RESERVED_NANOS), "the calls have ended");
        assertTrue(first.mayGoOn(call + CoreTurns.RESERVED_NANOS));
    }

    @Test
    void shortCallsNeverStopLongWorkOnTheOnlyCore() {
        turns.noteShortCall(LONG);
        assertTrue(a.mayGoOn(LONG));
        assertTrue(a.mayGoOn(LONG + TURN));
    }

    @Test
    void longWorkTakesTurnsInOrderOfArrival() {
        assertTrue(a.mayGoOn(LONG));
        assertFalse(b.mayGoOn(LONG));
        assertFalse(c.mayGoOn(LONG));
        assertTrue(a.mayGoOn(LONG + TURN - 1), "its turn is not over");
        assertFalse(a.mayGoOn(LONG + TURN));
        assertEquals(List.of(b), called);
        assertTrue(b.mayGoOn(LONG + TURN));
        assertFalse(b.mayGoOn(LONG + 2 * TURN));
        assertFalse(c.mayGoOn(LONG + 3 * TURN));
        assertEquals(List.of(b, c, a), called);
    }

    @Test
    void aTurnIsKeptWhileNobodyWantsIt() {
        assertTrue(a.mayGoOn(LONG));
        assertTrue(a.mayGoOn(LONG + 5 * TURN));
        assertFalse(b.mayGoOn(LONG + 5 * TURN));
        assertTrue(a.mayGoOn(LONG + 6 * TURN - 1), "it began anew when nobody waited");
        assertFalse(a.mayGoOn(LONG + 6 * TURN));
    }

    @Test
    void whoWaitsForSomethingElseHoldsNoTurnAndNoPlace() {
        assertTrue(a.mayGoOn(LONG));
        assertFalse(b.mayGoOn(LONG));
        assertFalse(c.mayGoOn(LONG));
        b.giveBack(LONG);
        a.giveBack(LONG);
        assertEquals(List.of(c), called);
        c.giveBack(LONG);
        assertTrue(b.mayGoOn(LONG + 1), "the turn is free again");
        assertEquals(List.of(c), called);
    }
}
