package io.nokv.fsmeta.exec.support;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.system.ThreadScheduler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class BackgroundRoundsTest {
    @Test
    void aRestDoesNotDelayTheClose() {
        try (ThreadScheduler scheduler = new ThreadScheduler(1)) {
            CompletableFuture<BackgroundRounds> self = new CompletableFuture<>();
            CompletableFuture<Boolean> started = new CompletableFuture<>();
            AtomicBoolean hasRested = new AtomicBoolean();
            self.complete(new BackgroundRounds(scheduler, "test", () -> {
                started.complete(true);
                self.join().rest(Long.MAX_VALUE);
                hasRested.set(true);
                return BackgroundRounds.NEVER;
            }));
            self.join().wake();
            started.join();
            self.join().close();
            assertTrue(hasRested.get());
        }
    }
}
