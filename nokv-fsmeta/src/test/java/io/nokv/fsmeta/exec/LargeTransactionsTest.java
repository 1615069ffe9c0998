package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.fsck.Fsck;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Transactions that spill their writes and commit in stages, with a threshold far below that of a server. */
class LargeTransactionsTest {
    private static final int FILES = 1_200;

    private final NamespaceUnderTest fs = NamespaceUnderTest.open(ports -> TestStore.openStaging(ports, 2_000));
    private final long d = fs.mkdir(ROOT, "d");

    @AfterEach
    void close() {
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    private static Mutation create(long parent, String name) {
        return new Mutation.Create(MOUNT, parent, FileName.of(name), NewInode.file(0644));
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    private static void createAll(NamespaceTxn txn, long parent, String prefix, int count) {
        names(prefix, count).forEach(name -> txn.apply(create(parent, name)));
    }

    private static List<WatchEvent> drain(Namespace.Watch watch) {
        List<WatchEvent> events = new ArrayList<>();
        for (WatchEvent event = watch.next(0); event != null; event = watch.next(0)) {
            events.add(event);
        }
        return events;
    }

    private static List<String> namesOf(List<WatchEvent> events) {
        return events.stream().map(event -> event.name().toString()).toList();
    }

    private long usedInodes() {
        return fs.namespace().quota(MOUNT, ROOT).usedInodes();
    }

    @Test
    void watchersGetEveryEventThatSurvivesTheRollbacksOnce() {
        long other = fs.mkdir(ROOT, "other");
        try (Namespace.Watch directory = fs.namespace().watch(MOUNT, d, 0, 10);
                Namespace.Watch subtree = fs.namespace().watchSubtree(MOUNT, d, 0);
                Namespace.Watch unrelated = fs.namespace().watch(MOUNT, other, 0, 10);
                NamespaceTxn txn = fs.namespace().begin()) {
            assertNull(subtree.next(0));
            fs.file(d, "before");
            createAll(txn, d, "a", 600);
            int mark = txn.mark();
            createAll(txn, d, "undone", FILES);
            txn.rollbackTo(mark);
            createAll(txn, d, "b", FILES);
            long version = txn.commit();
            fs.file(d, "after");
            fs.file(other, "elsewhere");

            List<WatchEvent> events = drain(directory);
            assertEquals(
                    Stream.of(List.of("before"), names("a", 600), names("b", FILES), List.of("after"))
                            .flatMap(List::stream).toList(),
                    namesOf(events));
            assertEquals(600 + FILES, events.stream().filter(event -> event.version() == version).count());
            assertEquals(events, drain(subtree));
            assertEquals(List.of("elsewhere"), namesOf(drain(unrelated)));
            assertEquals(2 + 3 + 600 + FILES, usedInodes());

            try (Namespace.Watch resumed = fs.reopen().watch(MOUNT, d, events.get(777).cursor(), 10)) {
                assertEquals(events.subList(778, events.size()), drain(resumed));
            }
        }
    }

    @Test
    void watchersOfASubtreeSeeWhereALaterPageMovesItsDirectories() {
        long moved = fs.mkdir(ROOT, "moved");
        long below = fs.mkdir(fs.mkdir(ROOT, "removed"), "below");
        try (Namespace.Watch subtree = fs.namespace().watchSubtree(MOUNT, d, 0);
                Namespace.Watch removed = fs.namespace().watch(MOUNT, below, 0, 10);
                NamespaceTxn txn = fs.namespace().begin()) {
            fs.file(moved, "outside");
            createAll(txn, moved, "f", 8 * FILES / 2);
            txn.apply(new Mutation.Rename(MOUNT, ROOT, FileName.of("moved"), MOUNT, d, FileName.of("moved"),
                    Mutation.RenameMode.NO_REPLACE));
            txn.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of("removed")));
            txn.commit();
            assertEquals(8 * FILES / 2,
                    drain(subtree).stream().filter(event -> event.kind() == WatchEvent.Kind.CREATED).count());
            assertEquals(List.of(WatchEvent.Kind.CHANGED), drain(removed).stream().map(WatchEvent::kind).toList());
        }
    }

    @Test
    void othersCreateInTheSameDirectoryAndQuotasCountBoth() {
        fs.namespace().setQuota(MOUNT, d, 0, 2 * FILES + 1);
        try (NamespaceTxn txn = fs.namespace().begin()) {
            createAll(txn, d, "a", FILES);
            fs.file(d, "small");
            txn.commit();
        }
        try (NamespaceTxn txn = fs.namespace().begin()) {
            createAll(txn, d, "b", FILES);
            assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> txn.apply(create(d, "one more"))));
            fs.file(d, "takes the room");
            assertEquals(Reason.CONFLICT, refusal(txn::commit));
        }
        assertEquals(FILES + 2, fs.namespace().quota(MOUNT, d).usedInodes());
    }

    @Test
    void aConflictOrACancellationChangesNothingAndReleasesTheKeys() {
        try (NamespaceTxn txn = fs.namespace().begin()) {
            createAll(txn, d, "f", FILES);
            fs.file(d, "f999");
            assertEquals(Reason.CONFLICT, refusal(txn::commit));
        }
        try (NamespaceTxn txn = fs.namespace().begin()) {
            createAll(txn, d, "g", FILES);
            AtomicInteger ticks = new AtomicInteger();
            assertThrows(IllegalStateException.class, () -> txn.prepare(() -> {
                if (ticks.incrementAndGet() == 5) {
                    throw new IllegalStateException("cancelled");
                }
            }));
            assertEquals(Reason.CLOSED, refusal(txn::commit));
        }
        fs.file(d, "f0");
        fs.file(d, "g0");
        assertEquals(4, usedInodes());
    }

    @Test
    void aDiffBetweenSnapshotsHasEveryFile() {
        long from = fs.namespace().snapshotSubtree(MOUNT, d, "before").readVersion();
        long to;
        try (NamespaceTxn txn = fs.namespace().begin()) {
            createAll(txn, d, "f", FILES);
            to = txn.commit();
        }
        int created = 0;
        try (Rows<Difference> differences = fs.namespace().diff(MOUNT, d, from, to, _ -> {})) {
            for (Difference next = differences.next(); next != null; next = differences.next()) {
                created += next.kind() == Difference.Kind.CREATED ? 1 : 0;
            }
        }
        assertEquals(FILES, created);
    }

    @Test
    void rightsAreCheckedAfterTheWritesAreStaged() {
        long mine = fs.mkdir(d, "mine");
        fs.namespace().users().create("root", null, true);
        fs.namespace().users().create("ada", null, false);
        fs.namespace().users().grant("ada", MOUNT, d, Privilege.WRITE);
        try (NamespaceTxn txn = new AccessControl(fs.namespace(), false).as("ada").begin()) {
            createAll(txn, mine, "f", FILES);
            txn.prepare(() -> {});
            fs.namespace().users().drop("ada");
            assertNotNull(refusal(txn::commit));
        }
        assertEquals(2, usedInodes());
    }
}
