package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.XattrMode;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrPage;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Indexes over extended attributes: built beside changes, finished by whoever comes next, and always what the attributes are. */
@Tag(Tier.SYSTEM_CASES)
@ParameterizedClass
@EnumSource(TestStore.class)
@Tag(Tier.INTEGRATION)
class XattrIndexesTest {
    private static final XattrName LABEL = XattrName.of("user.label");

    /** Runs something before each commit, once it is told to. */
    private static final class WatchedRunner extends ForwardingTxnRunner {
        private volatile Runnable beforeCommit;

        WatchedRunner(TxnRunner store) {
            super(store);
        }

        @Override
        public Txn begin() {
            return new ForwardingTxn(store.begin()) {
                @Override
                public CommitOutcome commit() {
                    Runnable action = beforeCommit;
                    if (action != null) {
                        action.run();
                    }
                    return txn.commit();
                }
            };
        }
    }

    private final NamespaceUnderTest fs;
    private final WatchedRunner store;

    XattrIndexesTest(TestStore store) {
        fs = NamespaceUnderTest.open(ports -> new WatchedRunner(store.open(ports)));
        this.store = (WatchedRunner) fs.runner;
    }

    @AfterEach
    void close() {
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    private static byte[] bytes(String value) {
        return value.getBytes(StandardCharsets.ISO_8859_1);
    }

    private void label(long inode, String value) {
        fs.apply(new Mutation.SetXattr(MOUNT, inode, LABEL, bytes(value), XattrMode.ANY));
    }

    private void files(long directory, int count) {
        List<Operation> steps = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            steps.add(new Mutation.Create(MOUNT, directory, FileName.of("f" + i), NewInode.file(0644)));
            steps.add(new Mutation.SetXattr(MOUNT, Mutation.resultOf(steps.size() - 1), LABEL, bytes("v" + i % 10),
                    XattrMode.ANY));
        }
        fs.namespace().transact(steps, null);
    }

    private void index() {
        fs.namespace().createIndex(MOUNT, "labels", LABEL);
        fs.namespace().awaitIndexes();
        assertEquals(List.of(new XattrIndex(MOUNT, "labels", LABEL, true)), fs.namespace().indexes(MOUNT));
    }

    private List<Long> find(XattrValues values) {
        return find(values, 0);
    }

    private List<Long> find(XattrValues values, long version) {
        List<Long> found = new ArrayList<>();
        byte[] after = null;
        do {
            XattrPage page = fs.namespace().findByXattr(MOUNT, LABEL, values, after, 7, version);
            page.found().stream().map(InodeXattr::inode).forEach(found::add);
            after = page.next();
        } while (after != null);
        return found;
    }

    @Test
    void findsByValueByBeginningAndByRange() {
        long a = fs.file(ROOT, "a");
        long b = fs.file(ROOT, "b");
        long c = fs.file(ROOT, "c");
        label(a, "train");
        index();
        label(b, "train\0");
        label(c, "test");
        assertEquals(List.of(a), find(XattrValues.of(bytes("train"))));
        assertEquals(List.of(a, b), find(XattrValues.beginningWith(bytes("tr"))));
        assertEquals(List.of(c, a), find(new XattrValues(bytes("te"), bytes("train\0"))));
        assertEquals(List.of(c, a, b), find(XattrValues.ALL));
        label(c, "train");
        fs.apply(new Mutation.RemoveXattr(MOUNT, a, LABEL));
        assertEquals(List.of(c), find(XattrValues.of(bytes("train"))));
        fs.unlink(ROOT, "c");
        assertEquals(List.of(b), find(XattrValues.ALL));
    }

    @Test
    void tellsLongValuesApart() {
        String same = "x".repeat(300);
        long a = fs.file(ROOT, "a");
        long b = fs.file(ROOT, "b");
        long c = fs.file(ROOT, "c");
        label(a, same + "a");
        label(b, same + "b");
        label(c, same.substring(0, 256));
        index();
        assertEquals(List.of(b), find(XattrValues.of(bytes(same + "b"))));
        assertEquals(List.of(c), find(XattrValues.of(bytes(same.substring(0, 256)))));
        assertEquals(List.of(a, b), find(XattrValues.beginningWith(bytes(same))));
        assertEquals(List.of(a), find(new XattrValues(bytes(same), bytes(same + "b"))));
        label(a, same + "b");
        assertEquals(List.of(a, b), find(XattrValues.of(bytes(same + "b"))));
    }

    @Test
    void isBuiltWhileChangesGoOn() {
        long directory = fs.mkdir(ROOT, "d");
        files(directory, 2_500);
        AtomicInteger commits = new AtomicInteger();
        store.beforeCommit = () -> {
            int number = commits.incrementAndGet();
            if (number > 1 && number < 12) {
                // Both what the build has read and what it comes to later.
                store.beforeCommit = null;
                long first = fs.namespace().lookup(MOUNT, directory, FileName.of("f" + number), 0).inode();
                label(first, "changed");
                fs.unlink(directory, "f" + (100 + number));
                long late = fs.namespace().lookup(MOUNT, directory, FileName.of("f" + (2_400 + number)), 0).inode();
                fs.apply(new Mutation.RemoveXattr(MOUNT, late, LABEL));
                store.beforeCommit = this.again(commits, directory);
            }
        };
        index();
        store.beforeCommit = null;
        assertTrue(commits.get() > 3, "the build takes several steps");
        assertTrue(find(XattrValues.of(bytes("changed"))).size() > 1);
    }

    private Runnable again(AtomicInteger commits, long directory) {
        return () -> {
            if (commits.incrementAndGet() % 2 == 0) {
                store.beforeCommit = null;
                label(fs.namespace().lookup(MOUNT, directory, FileName.of("f" + commits.get()), 0).inode(), "changed");
                store.beforeCommit = again(commits, directory);
            }
        };
    }

    @Test
    void isFinishedAfterACrash() {
        files(fs.mkdir(ROOT, "d"), 3_000);
        AtomicInteger commits = new AtomicInteger();
        store.beforeCommit = () -> {
            if (commits.incrementAndGet() > 2) {
                throw new io.nokv.base.error.NokvException(io.nokv.base.error.FailureCode.READ_ONLY,
                        "the power is gone");
            }
        };
        fs.namespace().createIndex(MOUNT, "labels", LABEL);
        fs.namespace().awaitIndexes();
        assertEquals(List.of(new XattrIndex(MOUNT, "labels", LABEL, false)), fs.namespace().indexes(MOUNT));
        assertEquals(Reason.INDEX_NOT_FOUND, refusal(() -> find(XattrValues.ALL)));
        try (NamespaceView view = fs.namespace().view(0)) {
            assertNull(view.findXattrs(MOUNT, LABEL, XattrValues.ALL));
        }
        fs.namespace().close();
        store.beforeCommit = null;
        fs.crash();
        fs.namespace().awaitIndexes();
        assertEquals(300, find(XattrValues.of(bytes("v3"))).size());
    }

    @Test
    void isOfItsVersionAndGoesAsAWhole() {
        files(fs.mkdir(ROOT, "d"), 1_200);
        long before = fs.namespace().readVersion();
        index();
        long with = fs.namespace().readVersion();
        assertEquals(Reason.ALREADY_EXISTS, refusal(() -> fs.namespace().createIndex(MOUNT, "labels", LABEL)));
        fs.namespace().dropIndex(MOUNT, "labels");
        assertEquals(List.of(), fs.namespace().indexes(MOUNT));
        assertEquals(Reason.INDEX_NOT_FOUND, refusal(() -> fs.namespace().dropIndex(MOUNT, "labels")));
        assertEquals(Reason.INDEX_NOT_FOUND, refusal(() -> find(XattrValues.ALL)));
        fs.namespace().awaitIndexes();
        assertEquals(120, find(XattrValues.of(bytes("v0")), with).size());
        assertEquals(Reason.INDEX_NOT_FOUND, refusal(() -> find(XattrValues.ALL, before)));
        index();
        assertEquals(1_200, find(XattrValues.ALL).size());
    }

    @Test
    void whatIsInTheTrashIsNotFoundUntilItComesBack() {
        long directory = fs.mkdir(ROOT, "d");
        files(directory, 20);
        index();
        fs.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of("d")));
        assertEquals(List.of(), find(XattrValues.ALL));
        fs.rename(fs.namespace().lookupInode(MOUNT, directory, 0).parent(), "d", ROOT, "back");
        assertEquals(2, find(XattrValues.of(bytes("v7"))).size());
        fs.namespace().cloneSubtree(MOUNT, directory, 0, ROOT, FileName.of("copy"), _ -> {});
        assertEquals(4, find(XattrValues.of(bytes("v7"))).size());
    }

    @Test
    void refusesWhatCannotBe() {
        assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> fs.namespace().createIndex(MOUNT, "", LABEL)));
        assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> fs.namespace().createIndex(MOUNT, "n".repeat(64), LABEL)));
        for (int i = 0; i < XattrIndex.MOST; i++) {
            fs.namespace().createIndex(MOUNT, "i" + i, LABEL);
        }
        assertEquals(Reason.TOO_LARGE, refusal(() -> fs.namespace().createIndex(MOUNT, "more", LABEL)));
        fs.namespace().awaitIndexes();
        label(fs.file(ROOT, "f"), "x");
        assertEquals(1, find(XattrValues.ALL).size());
        CallContext user = CallContext.of(new Identity(1000, 1000, Set.of(), 0));
        assertEquals(Reason.UNSUPPORTED, refusal(() -> user.call(() -> find(XattrValues.ALL))));
    }
}
