package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A request id makes a change happen once. */
@Tag(Tier.SYSTEM_CASES)
@ParameterizedClass
@EnumSource(TestStore.class)
class RequestIdTest {
    private static final RequestId ID = new RequestId(7, -9);

    private final NamespaceUnderTest fs;

    RequestIdTest(TestStore store) {
        fs = store.namespace();
    }

    @AfterEach
    void close() {
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    private static Mutation create(String name) {
        return new Mutation.Create(MOUNT, ROOT, FileName.of(name), NewInode.file(0644));
    }

    @Test
    void aRetryGetsTheFirstAnswerEvenWhenTheWorldWentOn() {
        MutationResult first = fs.namespace().apply(create("f"), ID);
        fs.unlink(ROOT, "f");
        fs.clock.passMillis(60_000);
        assertEquals(first, fs.namespace().apply(create("f"), ID));
        assertEquals(Reason.NOT_FOUND, refusal(() -> fs.unlink(ROOT, "f")));
        fs.reopen();
        assertEquals(first, fs.namespace().apply(create("f"), ID), "also after a restart");
    }

    @Test
    void everyKindOfAnswerIsRemembered() {
        long d = fs.mkdir(ROOT, "d");
        long f = fs.file(ROOT, "f", 5);
        fs.symlink(ROOT, "s", "target");
        long low = 0;
        for (Mutation mutation : List.of(
                new Mutation.SetAttr(MOUNT, f, 0600, null, null, 9L, null, null, null),
                new Mutation.SetAttr(MOUNT, ROOT, 0700, null, null, null, null, null, null),
                new Mutation.Link(MOUNT, f, d, FileName.of("g")),
                new Mutation.Rename(MOUNT, ROOT, FileName.of("s"), MOUNT, d, FileName.of("g"),
                        Mutation.RenameMode.EXCHANGE),
                new Mutation.Rename(MOUNT, ROOT, FileName.of("s"), MOUNT, ROOT, FileName.of("t"),
                        Mutation.RenameMode.REPLACE),
                new Mutation.Unlink(MOUNT, d, FileName.of("g")),
                new Mutation.RemoveDir(MOUNT, ROOT, FileName.of("d")))) {
            RequestId id = new RequestId(1, ++low);
            MutationResult first = fs.namespace().apply(mutation, id);
            MutationResult again = fs.namespace().apply(mutation, id);
            assertEquals(Shape.of(first), Shape.of(again));
            assertEquals(first.version(), again.version());
            assertEquals(first.entry().attributes().version(), again.entry().attributes().version());
        }
    }

    @Test
    void anIdBelongsToOneRequest() {
        fs.namespace().apply(create("f"), ID);
        assertEquals(Reason.REQUEST_ID_REUSED, refusal(() -> fs.namespace().apply(create("g"), ID)));
        assertEquals(Reason.REQUEST_ID_REUSED,
                refusal(() -> fs.namespace().transact(List.of(create("f"), create("g")), ID)));
    }

    /** The first answer is looked for in the directory that is asked about, so one of another is never given. */
    @Test
    void anotherDirectoryKnowsNothingOfAnId() {
        long inode = fs.namespace().apply(create("f"), ID).entry().inode();
        long d = fs.mkdir(ROOT, "d");
        Mutation elsewhere = new Mutation.Create(MOUNT, d, FileName.of("f"), NewInode.file(0644));
        MutationResult first = fs.namespace().apply(elsewhere, ID);
        assertNotEquals(inode, first.entry().inode());
        assertEquals(first, fs.namespace().apply(elsewhere, ID));
        assertEquals(inode, fs.namespace().apply(create("f"), ID).entry().inode());
    }

    /** The first data format has answers in group 0. */
    @Test
    void anAnswerAmongTheRowsOfTheMountIsFoundUntilItExpires() {
        MutationResult first = fs.namespace().apply(create("f"), ID);
        byte[] key = Keys.request(1, Inodes.group(ROOT), ID);
        try (Txn txn = fs.runner.begin()) {
            txn.putExpiring(Keys.request(1, Keys.MOUNT_GROUP, ID), txn.get(key), 15 * 60_000);
            txn.delete(key);
            txn.commit();
        }
        fs.reopen();
        assertEquals(Shape.of(first), Shape.of(fs.namespace().apply(create("f"), ID)));
        assertEquals(Reason.REQUEST_ID_REUSED, refusal(() -> fs.namespace().apply(create("g"), ID)));
        fs.unlink(ROOT, "f");
        fs.clock.passMillis(15 * 60_000 + 1);
        assertNotEquals(first.entry().inode(), fs.namespace().apply(create("f"), ID).entry().inode());
    }

    @Test
    void aRefusalIsNotRemembered() {
        fs.file(ROOT, "f");
        assertEquals(Reason.ALREADY_EXISTS, refusal(() -> fs.namespace().apply(create("f"), ID)));
        fs.unlink(ROOT, "f");
        fs.namespace().apply(create("f"), ID);
    }

    @Test
    void answersAreForgottenAfterAQuarterOfAnHour() {
        long first = fs.namespace().apply(create("f"), ID).entry().inode();
        fs.unlink(ROOT, "f");
        fs.clock.passMillis(10 * 60_000);
        assertEquals(first, fs.namespace().apply(create("f"), ID).entry().inode());
        fs.clock.passMillis(6 * 60_000);
        assertNotEquals(first, fs.namespace().apply(create("f"), ID).entry().inode());
    }

    @Test
    void manyAtOnceWithOneIdMakeOneFile() throws Exception {
        for (int round = 0; round < 20; round++) {
            String name = "f" + round;
            RequestId id = new RequestId(round, 1);
            List<MutationResult> answers = Together.run(5, _ -> fs.namespace().apply(create(name), id));
            answers.forEach(answer -> assertEquals(answers.get(0), answer));
        }
    }

    @Test
    void transactionsAreRememberedWhole() {
        List<Operation> steps = List.of(
                new Mutation.Create(MOUNT, ROOT, FileName.of("d"), NewInode.directory(0755)),
                new Mutation.Create(MOUNT, Mutation.resultOf(0), FileName.of("f"), NewInode.file(0600)),
                new Query.Lookup(MOUNT, Mutation.resultOf(0), FileName.of("f")),
                new Query.GetAttr(MOUNT, ROOT),
                new Mutation.Link(MOUNT, Mutation.resultOf(1), ROOT, FileName.of("g")));
        List<MutationResult> first = fs.namespace().transact(steps, ID);
        assertEquals(first.get(1).entry(), first.get(2).entry());
        assertEquals(3, first.get(3).entry().attributes().linkCount());
        assertEquals(first, fs.namespace().transact(steps, ID));
        assertEquals(2, fs.stat(first.get(1).entry().inode()).linkCount());
    }

    @Test
    void answersAreRememberedHoweverLong() {
        byte[] target = "t".repeat(NamespaceLimits.MAX_TARGET_BYTES).getBytes(StandardCharsets.US_ASCII);
        List<Operation> steps = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            steps.add(new Mutation.Create(MOUNT, ROOT, FileName.of("s" + i), NewInode.symlink(target)));
        }
        List<MutationResult> first = fs.namespace().transact(steps, ID);
        assertEquals(Shape.of(first.getLast()), Shape.of(fs.namespace().transact(steps, ID).getLast()));
        assertEquals(Reason.REQUEST_ID_REUSED, refusal(() -> fs.namespace().transact(steps.subList(1, 9), ID)));
        fs.reopen();
        List<MutationResult> again = fs.namespace().transact(steps, ID);
        for (int i = 0; i < first.size(); i++) {
            assertEquals(Shape.of(first.get(i)), Shape.of(again.get(i)));
            assertEquals(first.get(i).version(), again.get(i).version());
        }
    }
}
