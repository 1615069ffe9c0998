package io.nokv.base.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.base.port.Waiter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The real scheduler: where things run, and waiting under interrupts. */
class ThreadSchedulerTest {
    private static final long MILLI = 1_000_000L;

    private final ThreadScheduler scheduler = new ThreadScheduler(2);

    @AfterEach
    void close() {
        scheduler.close();
    }

    @Test
    void flowsAreVirtualThreadsAndJobsAreNot() {
        Promise<Boolean> flow = scheduler.promise();
        scheduler.execute("flow", () -> flow.complete(Thread.currentThread().isVirtual()));
        assertTrue(flow.await());
        assertFalse(scheduler.offload("job", () -> Thread.currentThread().isVirtual()).await());
    }

    @Test
    void closingEndsAWaitThatHasAlreadyBegun() {
        Promise<Void> wait = scheduler.promise();
        scheduler.wakeAfter(Long.MAX_VALUE, "wait", wait);
        scheduler.close();
        assertTrue(wait.isDone());
        assertThrows(RejectedExecutionException.class, wait::await);
    }

    /** One that works every second has no other way to learn that it is over. */
    @ParameterizedTest
    @ValueSource(strings = {"virtual", "long", "blocking"})
    void aFlowThatWaitsForATimeEndsWithTheScheduler(String kind) throws InterruptedException {
        List<Throwable> uncaught = new CopyOnWriteArrayList<>();
        CompletableFuture<Thread> flow = new CompletableFuture<>();
        CountDownLatch closed = new CountDownLatch(1);
        Runnable work = () -> {
            Thread.currentThread().setUncaughtExceptionHandler((_, e) -> uncaught.add(e));
            flow.complete(Thread.currentThread());
            try {
                closed.await();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
            // A pooled thread then ends with this task, instead of waiting for another.
            Thread.currentThread().interrupt();
            scheduler.pause(MILLI);
        };
        switch (kind) {
            case "virtual" -> scheduler.execute("flow", work);
            case "long" -> scheduler.executeLong("flow", work);
            default -> scheduler.executeBlocking("flow", work);
        }
        Thread thread = flow.join();
        scheduler.close();
        closed.countDown();
        thread.join();
        assertEquals(List.of(), uncaught);
    }

    /** Twice as many as there are cores: as virtual threads they would stop every other one. */
    @Test
    void endlessWorkHoldsNobodyUp() {
        AtomicBoolean ending = new AtomicBoolean();
        int many = 2 * Runtime.getRuntime().availableProcessors();
        List<Promise<Boolean>> ended = new ArrayList<>();
        for (int i = 0; i < many; i++) {
            Promise<Boolean> begun = scheduler.promise();
            Promise<Boolean> end = scheduler.promise();
            scheduler.executeLong("endless", () -> {
                begun.complete(true);
                while (!ending.get()) {
                    scheduler.makeWay();
                }
                end.complete(true);
            });
            assertTrue(begun.await());
            ended.add(end);
        }
        for (int i = 0; i < 100; i++) {
            Promise<Integer> flow = scheduler.promise();
            int number = i;
            scheduler.execute("flow", () -> flow.complete(number));
            assertEquals(i, flow.await());
        }
        assertTrue(ended.stream().noneMatch(Promise::isDone));
        ending.set(true);
        ended.forEach(end -> assertTrue(end.await()));
    }

    @Test
    void aFailedJobFailsItsPromise() {
        Promise<String> job = scheduler.offload("job", () -> {
            throw new IllegalArgumentException("bad");
        });
        assertEquals("bad", assertThrows(IllegalArgumentException.class, job::await).getMessage());
        assertEquals(1, scheduler.offload("next", () -> 1).await(), "the pool goes on");
    }

    @Test
    void aTimerFiresNoEarlierThanAsked() {
        long start = System.nanoTime();
        scheduler.pause(5 * MILLI);
        assertTrue(System.nanoTime() - start >= 5 * MILLI);
    }

    @Test
    void aCancelledTimerDoesNotFire() {
        Promise<String> first = scheduler.promise();
        Scheduler.Timer timer = scheduler.after(3_600_000 * MILLI, "never", () -> first.complete("fired"));
        assertTrue(timer.cancel());
        assertFalse(timer.cancel());
        scheduler.after(MILLI, "later", () -> first.complete("not fired"));
        assertEquals("not fired", first.await());
    }

    @Test
    void anInterruptNeitherEndsAWaitNorIsLost() {
        Promise<String> answer = scheduler.promise();
        Promise<Boolean> stillInterrupted = scheduler.promise();
        scheduler.execute("interrupted", () -> {
            Thread.currentThread().interrupt();
            answer.await();
            stillInterrupted.complete(Thread.interrupted());
        });
        scheduler.pause(2 * MILLI);
        assertFalse(stillInterrupted.isDone());
        answer.complete("now");
        assertTrue(stillInterrupted.await());
    }

    @Test
    @Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void anUnparkTogetherWithAnInterruptIsNotSwallowed() {
        Promise<String> done = scheduler.promise();
        scheduler.execute("unlucky", () -> {
            Waiter me = scheduler.currentWaiter();
            Thread.currentThread().interrupt();
            me.unpark();
            me.park();
            done.complete("woke");
        });
        assertEquals("woke", done.await());
    }
}
