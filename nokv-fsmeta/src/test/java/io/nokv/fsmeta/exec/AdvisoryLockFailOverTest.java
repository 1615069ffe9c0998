package io.nokv.fsmeta.exec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.AdvisoryLocks;
import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.exec.lock.RowLocks;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Advisory locks while nodes are cut off and the lock table moves. Node 0 leads at first, and node 1 holds the lock. */
@Tag(Tier.SYSTEM)
class AdvisoryLockFailOverTest {
    private static final long GRACE_MILLIS = 2_000;
    private static final long LEASE_MILLIS = 6_000;
    private static final AdvisoryLocks.Lock LOCK = new AdvisoryLocks.Lock(-42, false, false);

    private final Nodes nodes = new Nodes();
    /** The number of calls that node 1 has made, and whether they fail. */
    private final AtomicInteger calls = new AtomicInteger();
    private volatile boolean cutOff;
    private AdvisoryLocks holder;
    private AdvisoryLocks rival;

    @BeforeEach
    void takeTheLock() {
        for (int i = 0; i < Nodes.COUNT; i++) {
            boolean isHolder = i == 1;
            nodes.node(i).rowLocks().connect(request -> {
                if (isHolder && cutOff) {
                    throw new NokvException(FailureCode.OVERLOADED, "the node is cut off");
                }
                byte[] response = nodes.node(nodes.spread.leader(RowLocks.leaderKey())).rowLocks().serve(request);
                calls.addAndGet(isHolder ? 1 : 0);
                return response;
            });
        }
        nodes.clock.passMillis(GRACE_MILLIS);
        holder = nodes.front(1).rowLocks().advisoryLocks(Nodes.MOUNT, 1L << 40);
        rival = nodes.front(2).rowLocks().advisoryLocks(Nodes.MOUNT, 2L << 40);
        assertEquals(Outcome.LOCKED, holder.acquire(LOCK, false));
        assertEquals(Outcome.BUSY, rival.acquire(LOCK, false));
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    /** Waits for a whole renewal, which makes at most two calls. */
    private void awaitRenewal() {
        int before = calls.get();
        Await.until("a renewal", () -> calls.get() >= before + 3);
    }

    @Test
    void aNewLeaderKeepsTheLock() {
        nodes.spread.split(Bytes.EMPTY, 2);
        assertEquals(FailureCode.OVERLOADED,
                assertThrows(NokvException.class, () -> rival.acquire(LOCK, false)).code());
        awaitRenewal();
        nodes.clock.passMillis(GRACE_MILLIS);
        assertEquals(Outcome.BUSY, rival.acquire(LOCK, false));
        assertFalse(holder.isLost());
    }

    @Test
    void theHolderGivesUpBeforeItsLeaseExpires() {
        cutOff = true;
        nodes.clock.passMillis(LEASE_MILLIS - 1);
        assertTrue(holder.isLost());
        assertEquals(Outcome.BUSY, rival.acquire(LOCK, false));
        nodes.clock.passMillis(LEASE_MILLIS);
        assertEquals(Outcome.LOCKED, rival.acquire(LOCK, false));
    }

    @Test
    void aLockThatMissesTheGracePeriodIsLostEvenIfItIsFreeAgain() {
        cutOff = true;
        nodes.spread.split(Bytes.EMPTY, 2);
        assertThrows(NokvException.class, () -> rival.acquire(LOCK, false));
        nodes.clock.passMillis(GRACE_MILLIS);
        assertEquals(Outcome.LOCKED, rival.acquire(LOCK, false));
        rival.close();
        cutOff = false;
        Await.until("the holder to notice the loss", holder::isLost);
    }

    @Test
    void aReleaseThatFailsIsRepeated() {
        assertEquals(Outcome.LOCKED, holder.acquire(new AdvisoryLocks.Lock(1, true, true), false));
        cutOff = true;
        holder.release(LOCK);
        assertEquals(Outcome.BUSY, rival.acquire(LOCK, false));
        cutOff = false;
        Await.until("the lock to be released", () -> rival.acquire(LOCK, false) == Outcome.LOCKED);
        assertFalse(holder.isLost());
    }
}
