package io.nokv.kv.percolator;

import static io.nokv.kv.percolator.Table.add;
import static io.nokv.kv.percolator.Table.key;
import static io.nokv.kv.percolator.Table.ts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.nokv.control.time.Timestamp;
import io.nokv.lsm.Family;
import java.util.List;
import org.junit.jupiter.api.Test;

class TwoPhaseTest {
    private final Table table = new Table();

    private int resolve(String name, long startTs, Timestamp commitTs) {
        return table.resolve(name, startTs, commitTs);
    }

    private CheckTxnStatus.Outcome status(String primary, long startTs, boolean running) {
        return table
                .run(CheckTxnStatus.evaluate(new CheckTxnStatus.Request(key(primary), ts(startTs), running), table));
    }

    @Test
    void aLockBecomesAVersionOnceAndOnlyForItsTransaction() {
        table.prewritePut("z", "new", "a", 10);
        assertInstanceOf(Prewrite.Outcome.Locked.class, table.prewritePut("z", "other", "b", 11));
        assertInstanceOf(OnePhaseCommit.Outcome.Locked.class, table.onePhase(new Mutation.Check(key("z")), 12, false));

        assertEquals(0, resolve("z", 11, ts(15)));
        assertEquals(1, resolve("z", 10, ts(20)));
        assertEquals(0, resolve("z", 10, ts(20)));
        assertNull(table.read("z", 19));
        assertEquals("new", table.read("z", 20));
    }

    @Test
    void aRollbackAndACheckLeaveNothing() {
        String before = table.dump();
        table.prewritePut("z", "x".repeat(2_000), "a", 10);
        table.prewrite(new Mutation.Check(key("y")), "a", 11);
        resolve("z", 10, null);
        resolve("y", 11, ts(20));
        assertEquals(before, table.dump());
    }

    @Test
    void aPrewriteLocksAllKeysOrNone() {
        table.mustPut("z", "newer", 11, 12);
        table.mustPutCounter("n", 1, 5, 6);
        assertInstanceOf(Prewrite.Outcome.Refused.class,
                table.run(Prewrite.evaluate(new Prewrite.Request(key("a"), ts(13), ts(13),
                        ts(10), List.of(add("n", 1, 100), new Mutation.Delete(key("z")))), table)));
        assertEquals(0, table.count(Family.LOCK));
    }

    @Test
    void aQuestionAboutATransactionThatDoesNotRunBarsItsCommit() {
        assertEquals(new CheckTxnStatus.Outcome.Running(), status("a", 10, true));
        assertEquals(new CheckTxnStatus.Outcome.RolledBack(), status("a", 10, false));
        assertEquals(new CheckTxnStatus.Outcome.RolledBack(), status("a", 10, true));
        assertInstanceOf(OnePhaseCommit.Outcome.RolledBack.class,
                table.onePhase(new Mutation.Delete(key("a")), 10, true));
        assertInstanceOf(OnePhaseCommit.Outcome.Ready.class, table.onePhase(new Mutation.Delete(key("a")), 9, true));
    }

    @Test
    void aPrimaryThatIsOnlyCheckedKeepsTheRecord() {
        table.apply(assertInstanceOf(OnePhaseCommit.Outcome.Ready.class,
                table.onePhase(new Mutation.Check(key("a")), 10, true))
                .seal(ts(20)));
        assertNull(table.read("a", 20));
        table.mustPut("a", "later", 15, 30);
        assertEquals(new CheckTxnStatus.Outcome.Committed(ts(20)), status("a", 10, false));
    }
}
