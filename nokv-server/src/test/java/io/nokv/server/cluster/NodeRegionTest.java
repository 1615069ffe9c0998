package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class NodeRegionTest {
    /** A node that stops hands its leaderships over after this, so the leader that the reader waits for cannot come before. */
    @Test
    @Timeout(value = 1, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void closesWhileAReaderWaitsForALeader() {
        CompletableFuture<Void> waiting = new CompletableFuture<>();
        CompletableFuture<Void> givenUp = new CompletableFuture<>();
        NodeRegion region = new NodeRegion(2, null, _ -> {
            waiting.complete(null);
            givenUp.join();
            throw new IllegalStateException("no leader");
        });
        CompletableFuture<?> reader = CompletableFuture.supplyAsync(region::reads, Thread::startVirtualThread);
        waiting.join();
        region.close();
        assertFalse(reader.isDone());
        givenUp.complete(null);
    }
}
