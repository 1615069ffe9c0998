package io.nokv.content;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Uploads;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The number of calls during an outage of the server. Each one waits for the client's whole deadline. */
@Tag(Tier.SYSTEM)
class LeasesTest {
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private volatile Runnable server = () -> {};
    private final Leases leases = new Leases((Contents) Proxy.newProxyInstance(Contents.class.getClassLoader(),
            new Class<?>[]{Contents.class}, (proxy, method, arguments) -> {
                calls.add(method.getName());
                server.run();
                return method.getName().equals("beginUploads")
                        ? new Uploads(List.of(new BlobId(0, calls.size())), Long.MAX_VALUE)
                        : null;
            }), "default");

    @AfterEach
    void close() {
        leases.close();
    }

    private static void failAsUnreachable() {
        throw new NamespaceException(Reason.IO_ERROR, "the server is unreachable");
    }

    @Test
    void onlyTheFirstAbortWaitsForAnOutage() {
        List<BlobId> blobs = List.of(leases.begin(0), leases.begin(0), leases.begin(0));
        calls.clear();
        server = LeasesTest::failAsUnreachable;
        blobs.forEach(blob -> leases.abort(List.of(blob)));
        assertEquals(List.of("abortUploads"), calls);

        server = () -> {};
        leases.abort(List.of(leases.begin(0)));
        assertEquals(List.of("abortUploads", "beginUploads", "abortUploads"), calls);
    }

    @Test
    void theThreadsThatWaitForIdsShareOneFailure() throws InterruptedException {
        CompletableFuture<Void> deadline = new CompletableFuture<>();
        server = () -> {
            deadline.join();
            failAsUnreachable();
        };
        AtomicInteger failures = new AtomicInteger();
        List<Thread> threads = new ArrayList<>();
        for (Thread.State state : List.of(Thread.State.WAITING, Thread.State.BLOCKED, Thread.State.BLOCKED)) {
            threads.add(Thread.ofPlatform().start(() -> {
                try {
                    leases.begin(0, "store");
                } catch (NamespaceException e) {
                    failures.incrementAndGet();
                }
            }));
            Await.until("the thread waits", () -> threads.getLast().getState() == state);
        }
        deadline.complete(null);
        for (Thread thread : threads) {
            thread.join();
        }
        assertEquals(3, failures.get());
        assertEquals(List.of("beginUploads"), calls);
    }
}
