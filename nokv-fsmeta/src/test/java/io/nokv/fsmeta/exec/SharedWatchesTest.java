package io.nokv.fsmeta.exec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NodeIsolated;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A watch on one node receives the commits of all nodes, once and in order. */
class SharedWatchesTest {
    private static final String MOUNT = Nodes.MOUNT;
    private static final long ROOT = Namespace.ROOT_INODE;
    private static final long WAIT_MILLIS = 60_000;

    /** The number of further steps of the change log before one fails; negative for none. */
    private final AtomicInteger stepsUntilFailure = new AtomicInteger(-1);
    private final AtomicInteger failures = new AtomicInteger();
    private volatile @Nullable FailureCode outage;
    private volatile boolean isolated;
    private final Nodes nodes = new Nodes(ExecutorOptions.DEFAULT, FailingLog::new);

    private final class FailingLog extends ForwardingTxnRunner {
        FailingLog(TxnRunner store) {
            super(store);
        }

        @Override
        public Changes changes(long after, long last) {
            if (isolated) {
                throw new NodeIsolated();
            }
            FailureCode code = outage;
            if (code != null) {
                failures.incrementAndGet();
                throw new NokvException(code, "the log is unavailable");
            }
            Changes changes = store.commitLog().changes(after, last);
            return new Changes() {
                @Override
                public boolean next() {
                    if (stepsUntilFailure.getAndDecrement() == 0) {
                        throw new NokvException(FailureCode.OVERLOADED, "a region has no leader");
                    }
                    return changes.next();
                }

                @Override
                public long version() {
                    return changes.version();
                }

                @Override
                public byte[] annotation() {
                    return changes.annotation();
                }

                @Override
                public void close() {
                    changes.close();
                }
            };
        }
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    private static List<String> names(Namespace.Watch watch, int count) {
        return IntStream.range(0, count).mapToObj(_ -> watch.next(WAIT_MILLIS).name().toString()).toList();
    }

    private List<String> createOnAllNodes(String prefix) {
        List<String> names = IntStream.range(0, 9).mapToObj(i -> prefix + i).toList();
        IntStream.range(0, names.size()).forEach(i -> nodes.file(i % Nodes.COUNT, ROOT, names.get(i)));
        return names;
    }

    @Test
    void aFailureInTheMiddleOfTheLogCausesNoGapAndNoDuplicate() {
        try (Namespace.Watch plain = nodes.node(1).watch(MOUNT, ROOT, 0, 100);
                Namespace.Watch recursive = nodes.node(1).watchSubtree(MOUNT, ROOT, 0)) {
            outage = FailureCode.OVERLOADED;
            List<String> names = createOnAllNodes("f");
            stepsUntilFailure.set(4);
            outage = null;
            assertEquals(names, names(plain, names.size()));
            assertEquals(names, names(recursive, names.size()));
            nodes.node(1).awaitWatches();
            assertNull(plain.next(0));
            assertNull(recursive.next(0));
        }
    }

    @Test
    void aWatchResumesOnAnotherNodeAndOnOneThatStoppedReadingTheLog() {
        long cursor;
        List<String> names;
        try (Namespace.Watch watch = nodes.node(1).watch(MOUNT, ROOT, 0, 100)) {
            names = new ArrayList<>(createOnAllNodes("f"));
            assertEquals(names.subList(0, 4), names(watch, 4));
            cursor = watch.cursor();
        }
        names.addAll(createOnAllNodes("g"));
        for (int node = 0; node < Nodes.COUNT; node++) {
            try (Namespace.Watch watch = nodes.node(node).watchSubtree(MOUNT, ROOT, cursor)) {
                assertEquals(names.subList(4, names.size()), names(watch, names.size() - 4));
                assertNull(watch.next(0));
            }
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aLongOutageIsReportedAndTheWatchContinuesAfterIt() {
        try (Namespace.Watch plain = nodes.node(1).watch(MOUNT, ROOT, 0, 100);
                Namespace.Watch recursive = nodes.node(1).watchSubtree(MOUNT, ROOT, 0)) {
            outage = FailureCode.OVERLOADED;
            nodes.file(0, ROOT, "first");
            nodes.file(0, ROOT, "second");
            Await.until("the feed fails", () -> failures.get() > 0);
            nodes.clock.passMillis(60_000);
            assertEquals(Reason.OVERLOADED, NamespaceUnderTest.refusal(() -> plain.next(WAIT_MILLIS)));
            assertEquals(Reason.OVERLOADED, NamespaceUnderTest.refusal(() -> recursive.next(WAIT_MILLIS)));
            outage = null;
            nodes.node(1).awaitWatches();
            assertEquals(List.of("first", "second"), names(plain, 2));
        }
    }

    @Test
    void anIsolatedNodeReleasesItsWatchersAtOnceAndServesNewOnesAfterHealing() {
        long cursor;
        try (Namespace.Watch watch = nodes.node(1).watchSubtree(MOUNT, ROOT, 0)) {
            cursor = watch.cursor();
            isolated = true;
            nodes.file(0, ROOT, "during");
            assertEquals(Reason.OVERLOADED, NamespaceUnderTest.refusal(() -> watch.next(WAIT_MILLIS)));
        }
        isolated = false;
        try (Namespace.Watch watch = nodes.node(1).watchSubtree(MOUNT, ROOT, cursor)) {
            assertEquals(List.of("during"), names(watch, 1));
        }
    }

    @Test
    void aWatchExpiresWhenItsNodeHasMissedCommitsThatAreGone() {
        try (Namespace.Watch plain = nodes.node(1).watch(MOUNT, ROOT, 0, 100);
                Namespace.Watch recursive = nodes.node(1).watchSubtree(MOUNT, ROOT, 0)) {
            outage = FailureCode.VERSION_TOO_OLD;
            nodes.file(0, ROOT, "missed");
            assertEquals(Reason.WATCH_EXPIRED, NamespaceUnderTest.refusal(() -> plain.next(WAIT_MILLIS)));
            assertEquals(Reason.WATCH_EXPIRED, NamespaceUnderTest.refusal(() -> recursive.next(WAIT_MILLIS)));
        }
    }

    @Test
    void aWatcherLearnsThatAnotherNodeRemovedAnAncestorAlsoIfItResumesLater() {
        long b = nodes.mkdir(0, nodes.mkdir(0, ROOT, "a"), "b");
        long beside = nodes.mkdir(0, ROOT, "beside");
        long before = nodes.node(0).readVersion();
        try (Namespace.Watch plain = nodes.node(1).watch(MOUNT, b, 0, 1);
                Namespace.Watch recursive = nodes.node(1).watchSubtree(MOUNT, b, 0);
                Namespace.Watch other = nodes.node(1).watch(MOUNT, beside, 0, 1)) {
            assertNull(recursive.next(0));
            nodes.remove(2, ROOT, "a");
            WatchEvent event = plain.next(WAIT_MILLIS);
            assertEquals(new WatchEvent(event.cursor(), event.version(), WatchEvent.Kind.CHANGED, MOUNT, b, null, b, 0,
                    null), event);
            assertEquals(event, recursive.next(WAIT_MILLIS));
            assertNull(other.next(0));
            try (Namespace.Watch resumed = nodes.node(0).watch(MOUNT, b, before, 1);
                    Namespace.Watch behind = nodes.node(0).watchSubtree(MOUNT, b, event.cursor())) {
                assertEquals(event, resumed.next(0));
                assertNull(behind.next(0));
            }
        }
    }
}
