package io.nokv.content;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The sharing of calls between threads. */
@Tag(Tier.SYSTEM)
class CallBatcherTest {
    private static final int THREADS = 9;

    private final List<Integer> batchSizes = new CopyOnWriteArrayList<>();
    private final List<Integer> failed = new CopyOnWriteArrayList<>();

    /** Lets each thread pass its number while the first call is in flight. */
    private void run(int rejected, Reason reason) throws InterruptedException {
        CompletableFuture<Void> first = new CompletableFuture<>();
        CallBatcher<Integer> batcher = new CallBatcher<>(1, 5, true, batch -> {
            batchSizes.add(batch.size());
            first.join();
            if (batch.contains(rejected)) {
                throw new NamespaceException(reason, "rejected");
            }
        });
        List<Thread> threads = new ArrayList<>();
        for (int item : IntStream.range(0, THREADS).toArray()) {
            threads.add(Thread.ofPlatform().start(() -> {
                try {
                    batcher.run(List.of(item), 1);
                } catch (IOException | NamespaceException e) {
                    failed.add(item);
                }
            }));
            Await.until("the thread waits", () -> threads.getLast().getState() == Thread.State.WAITING);
        }
        first.complete(null);
        for (Thread thread : threads) {
            thread.join();
        }
    }

    @Test
    void waitingItemsShareCallsUpToTheLimit() throws InterruptedException {
        run(-1, Reason.INTERNAL);
        assertEquals(List.of(1, 5, 3), batchSizes);
        assertEquals(List.of(), failed);
    }

    @Test
    void aRejectedItemFailsOnlyItsOwnThread() throws InterruptedException {
        run(7, Reason.NOT_PERMITTED);
        assertEquals(List.of(1, 5, 3, 1, 1, 1), batchSizes);
        assertEquals(List.of(7), failed);
    }

    @Test
    void anOutageIsNotAwaitedAgainForEachItem() throws InterruptedException {
        run(7, Reason.TIMEOUT);
        assertEquals(List.of(1, 5, 3), batchSizes);
        assertEquals(Set.of(6, 7, 8), Set.copyOf(failed));
    }

    @Test
    void anOutageIsNotAwaitedAgainForTheQueue() throws InterruptedException {
        run(0, Reason.TIMEOUT);
        assertEquals(List.of(1), batchSizes);
        assertEquals(THREADS, failed.size());
    }
}
