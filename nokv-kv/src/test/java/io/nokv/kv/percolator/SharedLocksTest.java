package io.nokv.kv.percolator;

import static io.nokv.kv.percolator.Table.add;
import static io.nokv.kv.percolator.Table.key;
import static io.nokv.kv.percolator.Table.ts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.CounterRecord;
import io.nokv.base.codec.CounterRecord.Delta;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SharedLocksTest {
    private final Table table = new Table();

    @BeforeEach
    void createCounter() {
        table.apply(assertInstanceOf(OnePhaseCommit.Outcome.Ready.class, table.onePhase(
                new Mutation.Put(key("n"), new CounterRecord(new byte[]{7}, 2, 0).encode(), 0), 1, false)).seal(ts(2)));
    }

    private boolean locks(Mutation mutation, long startTs) {
        Prewrite.Outcome outcome = table.prewrite(mutation, "a", startTs);
        assertFalse(outcome instanceof Prewrite.Outcome.Refused, outcome::toString);
        return outcome instanceof Prewrite.Outcome.Prewritten;
    }

    private static Mutation change(Delta... deltas) {
        return new Mutation.Add(key("n"), List.of(deltas), false);
    }

    /** Returns "commit/start=value" for each version, newest first. */
    private List<String> versions() {
        return table.versions("n").stream().map(version -> version.commitTs().value() + "/" + version.startTs().value()
                + "=" + CounterRecord.decode(version.value()).slot(0)).toList();
    }

    @Test
    void versionsAreInCommitOrderWhateverTheOrderOfResolution() {
        assertTrue(
                locks(add("n", 10, 10_000), 10) && locks(add("n", 100, 10_000), 11) && locks(add("n", 5, 10_000), 12));
        table.apply(assertInstanceOf(OnePhaseCommit.Outcome.Ready.class,
                table.onePhase(add("n", 1_000, 10_000), 13, false)).seal(ts(21)));

        assertEquals(1, table.resolve("n", 10, ts(22)));
        assertEquals(1, table.resolve("n", 12, null));
        assertEquals(1, table.resolve("n", 11, ts(20)));
        assertEquals(0, table.resolve("n", 11, ts(20)));

        assertEquals(List.of("22/10=1112", "21/13=1102", "20/11=102", "2/1=2"), versions());
        assertEquals(ts(2), table.newest(key("n")).replacedAt());
        assertEquals(0, table.count(Family.LOCK));
    }

    @Test
    void boundsHoldInEveryOrderAndAfterEveryRollback() {
        assertTrue(locks(add("n", -1, 9), 10) && locks(add("n", 3, 9), 11) && locks(add("n", -1, 9), 12));
        assertFalse(locks(add("n", -1, 9), 13), "the increment may be rolled back");
        assertFalse(locks(change(Delta.add(0, -1)), 13), "an unbounded delta may commit before the bounded ones");
        assertFalse(locks(add("n", 5, 100), 13), "the increment could exceed its own bound afterwards");
        assertInstanceOf(OnePhaseCommit.Outcome.Locked.class, table.onePhase(add("n", -3, 9), 13, false),
                "it fits if the increment commits, so it is not rejected");

        table.resolve("n", 11, ts(20));
        assertTrue(locks(add("n", -1, 9), 21));
    }

    @Test
    void aSumThatCouldOverflowWaits() {
        assertTrue(locks(change(Delta.add(1, Long.MAX_VALUE)), 10));
        assertFalse(locks(change(Delta.add(1, 1)), 11));
    }

    @Test
    void onlyChangesThatCommuteShareASlot() {
        assertTrue(locks(change(Delta.max(1, 5)), 10) && locks(change(Delta.max(1, 3)), 11));
        assertFalse(locks(change(Delta.add(1, 1)), 12));
        assertFalse(locks(change(Delta.set(1, 1)), 12));
        assertFalse(locks(change(Delta.max(1, 1), Delta.add(1, 1)), 12));
        assertTrue(locks(change(Delta.set(0, 7)), 12), "no other lock changes this slot");
        assertFalse(locks(change(Delta.set(0, 7)), 13));
        assertFalse(locks(add("n", 1, 9), 13));
    }

    @Test
    void otherMutationsWaitForAddsAndOnlyChecksShareWithChecks() {
        Mutation check = new Mutation.Check(key("n"));
        List<Mutation> exclusive = List.of(new Mutation.Delete(key("n")), new Mutation.Put(key("n"), key("x"), 0),
                new Mutation.Add(key("n"), List.of(Delta.add(0, 1)), true));
        assertTrue(locks(add("n", 1, 9), 10));
        assertFalse(locks(add("n", 1, 9), 10), "a repeated prewrite");
        assertFalse(locks(check, 11) || exclusive.stream().anyMatch(mutation -> locks(mutation, 11)));
        table.resolve("n", 10, null);

        assertTrue(locks(check, 12) && locks(check, 13));
        assertInstanceOf(OnePhaseCommit.Outcome.Ready.class, table.onePhase(check, 14, false));
        assertFalse(locks(add("n", 1, 9), 14) || exclusive.stream().anyMatch(mutation -> locks(mutation, 14)));
    }

    @Test
    void anExclusiveLockOfAnAdditionBlocksOthersAndCommits() {
        WriteBatch batch = new WriteBatch();
        assertInstanceOf(Verdict.Fine.class, Verdict.of(add("n", 1, 9), ts(10), table)).write().lock(key("a"), ts(10),
                ts(10), batch);
        table.run(new Evaluation<>(batch, new Prewrite.Outcome.Prewritten()));

        assertFalse(table.locks(key("n")).getFirst().isShared() || locks(add("n", 1, 9), 11));
        table.resolve("n", 10, ts(20));
        assertEquals(List.of("20/10=3", "2/1=2"), versions());
    }
}
