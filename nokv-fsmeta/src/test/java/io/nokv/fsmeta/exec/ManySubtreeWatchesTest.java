package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Watches of subtrees share the work on a commit, and none of them is left asleep. */
class ManySubtreeWatchesTest {
    private static final long PATIENCE_MILLIS = 300_000;
    private static final int WATCHES = 50;

    private final AtomicLong views = new AtomicLong();
    private final NamespaceUnderTest fs = NamespaceUnderTest
            .open(ports -> new ForwardingTxnRunner(TestStore.KV.open(ports)) {
                @Override
                public View viewAt(long version) {
                    views.incrementAndGet();
                    return store.viewAt(version);
                }
            });
    private final List<Long> tops = IntStream.range(0, WATCHES).mapToObj(i -> fs.mkdir(ROOT, "top" + i)).toList();

    @AfterEach
    void close() {
        fs.close();
    }

    private Namespace.Watch caughtUp(long directory) {
        Namespace.Watch watch = fs.namespace().watchSubtree(MOUNT, directory, 0);
        assertNull(watch.next(0));
        return watch;
    }

    @Test
    void thePathOfAChangeIsReadOnceForAllWatches() {
        List<Namespace.Watch> watches = tops.stream().map(this::caughtUp).toList();
        long busy = fs.mkdir(ROOT, "busy");
        IntStream.range(0, 20).forEach(i -> fs.file(busy, "f" + i));
        long before = views.get();
        watches.forEach(watch -> assertNull(watch.next(0)));
        assertEquals(2, views.get() - before, "the paths of the root and of the busy directory");
        watches.forEach(watch -> assertEquals(fs.namespace().readVersion(), watch.cursor()));
    }

    /** Each reader leaves after its event, so the others find a new leader again and again. */
    @Test
    void everyWaitingReaderIsWoken() throws Exception {
        List<Namespace.Watch> watches = tops.stream().map(this::caughtUp).toList();
        List<CountDownLatch> heard = tops.stream().map(_ -> new CountDownLatch(1)).toList();
        Together.run(WATCHES + 1, i -> {
            if (i < WATCHES) {
                assertEquals(tops.get(i), watches.get(i).next(PATIENCE_MILLIS).parent());
                heard.get(i).countDown();
                return null;
            }
            for (int next = 0; next < WATCHES; next++) {
                fs.file(tops.get(next), "f");
                await(heard.get(next));
            }
            return null;
        });
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aWatchThatIsNotReadMissesNothingAndHoldsUpNoOther() {
        Namespace.Watch slow = caughtUp(tops.getFirst());
        Namespace.Watch fast = caughtUp(ROOT);
        List<FileName> names = IntStream.range(0, 3_000).mapToObj(i -> FileName.of("f" + i)).toList();
        for (int from = 0; from < names.size(); from += 100) {
            List<FileName> some = names.subList(from, from + 100);
            fs.namespace().transact(some.stream()
                    .map(name -> new Mutation.Create(MOUNT, tops.getFirst(), name, NewInode.file(0644))).toList(),
                    null);
            some.forEach(name -> assertEquals(name, fast.next(0).name()));
        }
        names.forEach(name -> assertEquals(name, slow.next(0).name()));
        assertNull(slow.next(0));
        fs.file(tops.getFirst(), "last");
        assertEquals(FileName.of("last"), slow.next(0).name());
    }
}
