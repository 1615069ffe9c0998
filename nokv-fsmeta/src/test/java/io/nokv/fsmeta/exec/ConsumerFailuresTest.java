package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.ChangeFailure;
import io.nokv.fsmeta.api.ConsumerOptions;
import io.nokv.fsmeta.api.FinishChanges;
import io.nokv.fsmeta.api.JournalConsumer;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.Journals;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SetAsideChange;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Consumers that count attempts, delay retries and set changes aside. */
class ConsumerFailuresTest {
    private static final String NAME = "c";

    private final NamespaceUnderTest fs = TestStore.KV.namespace();
    private final long in = fs.mkdir(ROOT, "in");

    @AfterEach
    void close() {
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    private Journals journals() {
        return fs.namespace().journals();
    }

    private void consume(ConsumerOptions options, String... files) {
        journals().set(MOUNT, 0, 0);
        journals().createConsumer(MOUNT, NAME, in, 0, false, "", options);
        Stream.of(files).forEach(name -> fs.file(in, name));
    }

    private static List<String> names(List<JournalEntry> changes) {
        return changes.stream().map(change -> PlainTree.text(change.path()).replaceAll(".*/", "")).toList();
    }

    /** Claims up to 10 changes in a transaction, which commits unless it has the file "bad". */
    private List<String> work() {
        try (NamespaceTxn txn = fs.namespace().begin()) {
            List<String> names = names(txn.claimChanges(MOUNT, NAME, 10));
            if (names.contains("bad")) {
                txn.noteFailure("cannot parse", false);
            } else {
                txn.commit();
            }
            return names;
        }
    }

    private List<JournalEntry> lease(int limit) {
        return journals().claim(MOUNT, NAME, new ChangeClaim(limit, 1_000, 0, "")).changes();
    }

    private Reason finish(long id) {
        return refusal(() -> fs.namespace().transact(List.of(new FinishChanges(MOUNT, NAME, List.of(id))), null));
    }

    private JournalConsumer state() {
        return journals().consumers(MOUNT).getFirst();
    }

    private static List<SetAsideChange> setAside(LocalNamespace namespace) {
        List<SetAsideChange> all = new ArrayList<>();
        try (NamespaceView view = namespace.view(0);
                Rows<SetAsideChange> rows = view.journals().setAside(MOUNT, NAME)) {
            for (SetAsideChange next = rows.next(); next != null; next = rows.next()) {
                all.add(next);
            }
        }
        return all;
    }

    @Test
    void aFailedBatchIsClaimedSinglyAndOnlyThoseAttemptsCount() {
        consume(new ConsumerOptions(3, 1_000, 0), "a", "bad", "b");
        assertEquals(List.of("a", "bad", "b"), work());
        assertEquals(0, state().failures().count());
        fs.file(in, "c");
        fs.file(in, "d");
        assertEquals(List.of(List.of("a"), List.of("bad"), List.of("b"), List.of("c", "d"), List.of()),
                Stream.generate(this::work).limit(5).toList());
        fs.reopen();
        assertEquals(List.of(1, "cannot parse"), List.of(state().failures().count(), state().failures().error()));
        fs.clock.passMillis(1_001);
        assertEquals(List.of("bad"), work());
        fs.clock.passMillis(1_001);
        assertEquals(List.of(), work(), "the delay has doubled");
        fs.clock.passMillis(1_001);
        assertEquals(List.of("bad"), work());
        assertEquals(List.of(0L, 1L), List.of(state().position(), state().setAside()));
        SetAsideChange copy = setAside(fs.namespace()).getFirst();
        assertEquals(List.of(3, "cannot parse"), List.of(copy.failures().count(), copy.failures().error()));
        assertEquals(Reason.CONDITION_FAILED, finish(copy.change().id()));
    }

    @Test
    void aConsumerWithoutOptionsCountsNothing() {
        consume(ConsumerOptions.NONE, "a", "bad");
        assertEquals(List.of(List.of("a", "bad")), Stream.generate(this::work).limit(3).distinct().toList());
        assertEquals("", state().failures().error());
        journals().alterConsumer(MOUNT, NAME, new ConsumerOptions(1, 0, 0));
        assertEquals(List.of(List.of("a", "bad"), List.of("a"), List.of("bad"), List.of()),
                Stream.generate(this::work).limit(4).toList());
    }

    @Test
    void aConflictDoesNotCountButARollbackToASavepointDoes() {
        consume(new ConsumerOptions(1, 0, 0), "a");
        long other = fs.file(ROOT, "other");
        try (NamespaceTxn txn = fs.namespace().begin()) {
            assertEquals(1, txn.claimChanges(MOUNT, NAME, 1).size());
            txn.apply(new Mutation.SetAttr(MOUNT, other, null, null, null, 1L, null, null, null));
            fs.resize(other, 2);
            assertEquals(Reason.CONFLICT, refusal(txn::commit));
        }
        assertEquals(List.of(0, 0L), List.of(state().failures().count(), state().setAside()));
        try (NamespaceTxn txn = fs.namespace().begin()) {
            int mark = txn.mark();
            assertEquals(1, txn.claimChanges(MOUNT, NAME, 1).size());
            txn.rollbackTo(mark);
            assertEquals(List.of(), txn.claimChanges(MOUNT, NAME, 1));
            txn.commit();
        }
        assertEquals(1, state().setAside());
    }

    @Test
    void anExpiredLeaseCountsAndAReleasedOneDoesNot() {
        consume(new ConsumerOptions(2, 0, 0), "a", "b");
        assertEquals(2, lease(5).size());
        fs.clock.passMillis(1_001);
        JournalEntry a = lease(5).getFirst();
        journals().release(MOUNT, NAME, List.of(a.id()), "");
        assertEquals(List.of(0), lease(5).stream().map(JournalEntry::attempts).toList());
        ChangeFailure failure = new ChangeFailure(List.of(a.id()), "", "x".repeat(5_000), ChangeFailure.Effect.COUNT);
        journals().fail(MOUNT, NAME, failure);
        journals().fail(MOUNT, NAME, failure);
        assertEquals(List.of(1), lease(5).stream().map(JournalEntry::attempts).toList(), "a repeated call counts once");
        fs.clock.passMillis(1_001);
        assertEquals(List.of("b"), names(lease(5)));
        assertTrue(setAside(fs.namespace()).getFirst().failures().error().contains("lease expired"));
        assertEquals(Reason.CONDITION_FAILED, finish(a.id()));
    }

    @Test
    void aChangeThatIsSetAsideFirstCannotCommit() {
        consume(new ConsumerOptions(1, 0, 0), "a");
        try (NamespaceTxn late = fs.namespace().begin()) {
            long id = late.claimChanges(MOUNT, NAME, 1).getFirst().id();
            journals().claim(MOUNT, NAME, new ChangeClaim(1, 1_000, 0, "reader"));
            journals().fail(MOUNT, NAME, new ChangeFailure(List.of(id), "other", "no", ChangeFailure.Effect.SET_ASIDE));
            assertEquals(0, state().setAside(), "only the active reader can report a failure");
            journals().fail(MOUNT, NAME,
                    new ChangeFailure(List.of(id), "reader", "no", ChangeFailure.Effect.SET_ASIDE));
            assertEquals(Reason.CONFLICT, refusal(late::commit));
        }
        assertEquals(1, setAside(fs.namespace()).size());
    }

    @Test
    void aChangeThatIsFinishedFirstIsNotSetAside() {
        consume(new ConsumerOptions(1, 0, 0), "a");
        try (NamespaceTxn failing = fs.namespace().begin()) {
            assertNull(finish(failing.claimChanges(MOUNT, NAME, 1).getFirst().id()));
        }
        assertEquals(List.of(), setAside(fs.namespace()));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aSetAsideChangeOutlivesTheRetentionAndCanBeRequeued() {
        consume(new ConsumerOptions(1, 0, 0), "bad");
        work();
        journals().set(MOUNT, 1_000, 0);
        Await.until("the journal is empty", () -> {
            fs.clock.passMillis(500);
            return journals().find(MOUNT).changes() == 0;
        });
        journals().set(MOUNT, 0, 0);
        fs.reopen();
        assertFalse(state().expired());
        long id = setAside(fs.namespace()).getFirst().change().id();
        journals().requeue(MOUNT, NAME, id);
        assertEquals(List.of(true, 0L), List.of(setAside(fs.namespace()).getFirst().requeued(), state().setAside()));
        assertEquals(List.of("bad"), work());
        assertEquals(List.of(false, 1L), List.of(setAside(fs.namespace()).getFirst().requeued(), state().setAside()));

        journals().requeue(MOUNT, NAME, id);
        fs.file(in, "later");
        try (NamespaceTxn txn = fs.namespace().begin()) {
            assertTrue(txn.claimChanges(MOUNT, NAME, 1).getFirst().requeued());
            assertEquals(List.of("later"), names(txn.claimChanges(MOUNT, NAME, 5)));
            txn.commit();
        }
        assertEquals(List.of(), setAside(fs.namespace()));
        assertEquals(Reason.CONDITION_FAILED, finish(id));
        assertEquals(Reason.NOT_FOUND, refusal(() -> journals().requeue(MOUNT, NAME, id)));
    }

    @Test
    void theCopiesAreBoundedByTheJournalsSize() {
        journals().set(MOUNT, 0, 900);
        journals().createConsumer(MOUNT, NAME, in, 0, false, "", new ConsumerOptions(1, 0, 0));
        fs.file(in, "a");
        List<Long> ids = List.of(lease(1).getFirst().id());
        String error = "e".repeat(1_000);
        assertEquals(Reason.TOO_LARGE, refusal(
                () -> journals().fail(MOUNT, NAME, new ChangeFailure(ids, "", error, ChangeFailure.Effect.SET_ASIDE))));
        journals().fail(MOUNT, NAME, new ChangeFailure(ids, "", error, ChangeFailure.Effect.COUNT));
        assertTrue(state().failures().error().contains("max_bytes"));
        assertEquals(1, lease(1).size());
    }

    @Test
    void aUserSeesNoHiddenStateSizeOrError() {
        long hidden = fs.mkdir(ROOT, "hidden");
        long secret = fs.mkdir(hidden, "d");
        fs.file(secret, "f", 77);
        consume(new ConsumerOptions(1, 0, 0));
        fs.namespace().users().create("root", null, true);
        fs.namespace().users().create("ann", null, false);
        fs.namespace().users().grant("ann", MOUNT, in, Privilege.WRITE);
        AccessControl access = new AccessControl(fs.namespace(), false);
        fs.rename(hidden, "d", in, "d");
        fs.rename(in, "d", in, "e");
        for (String user : List.of("root", "ann")) {
            try (NamespaceTxn txn = access.as(user).begin()) {
                txn.claimChanges(MOUNT, NAME, 1);
                txn.noteFailure("known to " + user, false);
            }
        }
        assertEquals(List.of("RENAME /hidden/d /in/d true 0 77 true", "RENAME /in/d /in/e true 0 77 true"),
                setAside(access.as("root")).stream().map(ConsumerFailuresTest::visibleParts).toList());
        assertEquals(List.of("RENAME /in/d false null null false", "RENAME /in/d /in/e true null 77 true"),
                setAside(access.as("ann")).stream().map(ConsumerFailuresTest::visibleParts).toList());

        long id = setAside(fs.namespace()).getFirst().change().id();
        fs.namespace().users().create("bob", null, false);
        fs.namespace().users().grant("bob", MOUNT, hidden, Privilege.WRITE);
        assertEquals(List.of(), setAside(access.as("bob")));
        assertEquals(Reason.NOT_FOUND, refusal(() -> access.as("bob").journals().requeue(MOUNT, NAME, id)));
        assertEquals(Reason.NOT_FOUND, refusal(() -> access.as("bob").journals().discard(MOUNT, NAME, id)));
        access.as("ann").journals().requeue(MOUNT, NAME, id);
        JournalEntry again = access.as("ann").journals().claim(MOUNT, NAME, ChangeClaim.of(1)).changes().getFirst();
        assertEquals(Arrays.asList(true, null, null, null),
                Arrays.asList(again.requeued(), again.oldPath(), again.before(), again.changedFields()));
    }

    private static String visibleParts(SetAsideChange copy) {
        JournalEntry change = copy.change();
        return JournalTest.show(change) + " " + (change.before() != null) + " " + change.sizeDelta() + " "
                + change.treeBytes() + " " + copy.failures().error().startsWith("known");
    }

    @ParameterizedTest
    @EnumSource
    @Tag(Tier.SYSTEM)
    void eachChangeIsFinishedOrSetAsideButNeverBoth(Deployment deployment) throws Exception {
        Replay.run(ConsumerFailuresTest.class, "eachChangeIsFinishedOrSetAsideButNeverBoth", entropy -> {
            try (NamespaceUnderTest shared = deployment.open()) {
                ConsumersTest.connectRowLocks(shared, deployment);
                long from = shared.mkdir(ROOT, "in");
                long out = shared.mkdir(ROOT, "out");
                shared.namespace().journals().set(MOUNT, 0, 0);
                shared.namespace().journals().createConsumer(MOUNT, NAME, from, 0, false, "",
                        new ConsumerOptions(1, 0, 0));
                List<String> inodes = IntStream.range(0, Tier.size(40, 1_000))
                        .mapToObj(i -> "" + shared.file(from, "f" + i)).sorted().toList();
                ConsumersTest.runWorkers(shared, entropy.nextLong(), out,
                        _ -> shared.namespace().journals().consumers(MOUNT).getFirst().position() == 0);
                assertEquals(inodes, Stream.concat(ConsumersTest.results(shared, out).stream(),
                        setAside(shared.namespace()).stream().map(copy -> "" + copy.change().inode())).sorted()
                        .toList());
            }
        });
    }
}
