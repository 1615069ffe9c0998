package io.nokv.fsmeta.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Tier.SYSTEM)
class PacedExecutorTest {
    private static final int CALLS = 1_000;

    /** Stands for a scheduler whose only processor is busy until {@link #isFree} completes. */
    private final ThreadPoolExecutor scheduler = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS,
            new LinkedBlockingQueue<>());
    private final CompletableFuture<Boolean> isFree = new CompletableFuture<>();
    private final PacedExecutor paced = new PacedExecutor(scheduler);
    private final List<Integer> begun = new CopyOnWriteArrayList<>();

    @BeforeEach
    void occupy() {
        scheduler.execute(isFree::join);
    }

    @AfterEach
    void stop() {
        isFree.complete(true);
        paced.shutdown();
    }

    private void submitCalls() {
        IntStream.range(0, CALLS).forEach(call -> assertTrue(paced.execute(() -> begun.add(call))));
    }

    @Test
    void otherWorkOvertakesABacklogOfCalls() {
        submitCalls();
        CompletableFuture<Integer> callsBeforeHeartbeat = CompletableFuture.supplyAsync(begun::size, scheduler);
        isFree.complete(true);

        assertEquals(PacedExecutor.MIN_WINDOW, callsBeforeHeartbeat.join());
        Await.until("all calls have begun", () -> begun.size() == CALLS);
        assertEquals(IntStream.range(0, CALLS).boxed().toList(), begun);
    }

    @Test
    void anUrgentCallOvertakesTheWaitingOnes() {
        submitCalls();
        assertTrue(paced.executeFirst(() -> begun.add(-1)));
        isFree.complete(true);

        Await.until("all calls have begun", () -> begun.size() == CALLS + 1);
        assertEquals(PacedExecutor.MIN_WINDOW, begun.indexOf(-1));
    }

    @Test
    void acceptedCallsRunAfterAShutdown() throws InterruptedException {
        submitCalls();
        paced.shutdown();
        assertFalse(paced.execute(() -> begun.add(-1)));
        isFree.complete(true);

        assertTrue(paced.awaitTermination(60));
        assertEquals(IntStream.range(0, CALLS).boxed().toList(), begun);
    }

    @Test
    void callsThatWaitForLaterCallsDoNotDeadlock() {
        PacedExecutor virtual = new PacedExecutor(Executors.newVirtualThreadPerTaskExecutor());
        AtomicInteger arrived = new AtomicInteger();
        CompletableFuture<Boolean> allArrived = new CompletableFuture<>();
        for (int call = 0; call < CALLS; call++) {
            virtual.execute(() -> {
                if (arrived.incrementAndGet() == CALLS) {
                    allArrived.complete(true);
                }
                allArrived.join();
            });
        }
        Await.until("all calls wait together", allArrived::isDone);
        virtual.shutdown();
    }
}
