package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Changes of quotas while clients' transactions are open. Directories {@code limited} and {@code other} have quotas, and {@code free} has none. */
class QuotaChangesTest {
    private NamespaceUnderTest fs;
    private long limited;
    private long other;
    private long free;
    private int names;

    private void open(Deployment deployment) {
        fs = deployment.open();
        limited = fs.mkdir(ROOT, "limited");
        other = fs.mkdir(ROOT, "other");
        free = fs.mkdir(ROOT, "free");
        limit(limited, 1_000_000, 0);
        limit(other, 1_000_000, 0);
    }

    @AfterEach
    void close() {
        if (fs != null) {
            try (NamespaceUnderTest closed = fs) {
                assertEquals(List.of(), closed.namespace().checkUsage(MOUNT, false, _ -> {}).differences());
                closed.stop();
                assertEquals(List.of(), Fsck.findings(closed.runner.latest(), 10));
            }
        }
    }

    private void limit(long scope, long bytes, long inodes) {
        fs.namespace().setQuota(MOUNT, scope, bytes, inodes);
    }

    private static Mutation file(long directory, String name) {
        return new Mutation.Create(MOUNT, directory, FileName.of(name),
                new NewInode(FileType.FILE, 0644, 7, 7, 10, 0, null, null));
    }

    /** Creates two files of 10 bytes that belong to user 7. */
    private Consumer<NamespaceTxn> createsIn(long directory) {
        return txn -> {
            txn.apply(file(directory, "f" + names++));
            txn.apply(file(directory, "f" + names++));
        };
    }

    private static Consumer<NamespaceTxn> moves(long from, String name, long to) {
        return txn -> txn.apply(new Mutation.Rename(MOUNT, from, FileName.of(name), MOUNT, to, FileName.of(name),
                Mutation.RenameMode.NO_REPLACE));
    }

    private void commits(Consumer<NamespaceTxn> own, Runnable concurrent) {
        try (NamespaceTxn txn = fs.namespace().begin()) {
            own.accept(txn);
            concurrent.run();
            txn.commit();
        }
    }

    private void fails(Consumer<NamespaceTxn> own, Runnable concurrent, String cause) {
        NamespaceException failure = assertThrows(NamespaceException.class, () -> commits(own, concurrent));
        assertEquals(Reason.CONFLICT, failure.reason());
        assertTrue(failure.getMessage().contains(cause), failure.getMessage());
    }

    @ParameterizedTest
    @EnumSource
    @Tag(Tier.SYSTEM_CASES)
    void transactionsSurviveChangesThatDoNotConcernThem(Deployment deployment) {
        open(deployment);
        long unused = fs.mkdir(ROOT, "unused");
        fs.file(fs.mkdir(unused, "tree"), "f", 5);
        for (long directory : List.of(free, limited)) {
            commits(createsIn(directory), () -> limit(other, 999, 99));
            commits(createsIn(directory), () -> fs.rename(unused, "tree", other, "tree"));
            commits(createsIn(directory), () -> fs.rename(other, "tree", unused, "tree"));
            commits(createsIn(directory), () -> limit(unused, 5, 0));
            commits(createsIn(directory), () -> limit(unused, 0, 0));
            commits(createsIn(directory), () -> limit(QuotaScope.ofUser(8), 5, 0));
            commits(createsIn(directory), () -> limit(QuotaScope.ofUser(8), 0, 0));
        }
        assertEquals(14, fs.namespace().quota(MOUNT, limited).usedInodes());
        commits(moves(unused, "tree", limited), () -> limit(QuotaScope.ofGroup(8), 5, 0));
        commits(moves(limited, "tree", free), () -> limit(other, 0, 0));
        commits(createsIn(limited).andThen(txn -> {
            limit(other, 5, 5);
            txn.restartAt(txn.mark());
        }).andThen(createsIn(limited)), () -> limit(other, 6, 6));
        assertEquals(18, fs.namespace().quota(MOUNT, limited).usedInodes());
    }

    @ParameterizedTest
    @EnumSource
    @Tag(Tier.SYSTEM_CASES)
    void theCommitEnforcesAChangedLimit(Deployment deployment) {
        open(deployment);
        String cause = "quota below directory " + limited + ": its limit was lowered";
        commits(createsIn(limited), () -> limit(limited, 20, 0));
        limit(limited, 100, 0);
        fails(createsIn(limited), () -> limit(limited, 39, 0), cause);
        limit(limited, 100, 0);
        fails(createsIn(limited), () -> limit(limited, 100, 3), cause);
        fails(createsIn(free), () -> limit(ROOT, 0, 6), "quota below directory " + ROOT);
        limit(ROOT, 0, 0);
        assertEquals(new Quota(MOUNT, limited, 100, 3, 20, 2), fs.namespace().quota(MOUNT, limited));
        limit(limited, 100, 4);
        commits(createsIn(limited), () -> limit(limited, 0, 0));
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE_SERVER", "STAGED", "SEVERAL_EXECUTORS"})
    void aConcernedTransactionFailsAndNamesTheCause(Deployment deployment) {
        open(deployment);
        long below = fs.mkdir(fs.mkdir(free, "tree"), "below");
        fails(createsIn(below), () -> fs.rename(free, "tree", limited, "tree"),
                "move of directory " + below + " into the quota below directory " + limited);
        fails(createsIn(below), () -> fs.rename(limited, "tree", free, "tree"),
                "move of directory " + below + " out of the quota below directory " + limited);
        fails(createsIn(below), () -> limit(free, 500, 0), "creation of the quota below directory " + free);
        fails(createsIn(below), () -> limit(QuotaScope.ofUser(7), 500, 0), "creation of the quota of user 7");
        fails(createsIn(below), () -> fs.namespace().createIndex(MOUNT, "i", XattrName.of("user.a")), "an index");
        fs.node(0).awaitIndexes();
        fails(txn -> txn.apply(new Mutation.RemoveDir(MOUNT, fs.namespace().lookup(MOUNT, free, FileName.of("tree"), 0)
                .inode(), FileName.of("below"))), () -> limit(below, 1, 1), "quota below directory " + below);
    }

    @Test
    void aNewQuotaOnAnotherNameOfAFileConcernsItsGrowth() {
        fs = Deployment.SINGLE_SERVER.open();
        long directory = fs.mkdir(ROOT, "d");
        long file = fs.file(ROOT, "file", 1);
        fs.link(file, directory, "link");
        fails(txn -> txn.apply(new Mutation.SetAttr(MOUNT, file, null, null, null, 50L, null, null, null)),
                () -> limit(directory, 10, 0), "creation of the quota below directory " + directory);
    }

    @Test
    void authoritiesStillFenceADirectoryThatMovesBelowThem() {
        open(Deployment.SINGLE_SERVER);
        long owned = fs.mkdir(ROOT, "owned");
        long tree = fs.mkdir(ROOT, "tree");
        fs.mkdir(ROOT, "unrelated");
        long era = fs.namespace().changeAuthority(MOUNT, owned, SubtreeAuthority.Action.ACQUIRE, "a", 0).era();
        commits(createsIn(tree), () -> fs.rename(ROOT, "unrelated", limited, "unrelated"));
        fails(createsIn(tree), () -> CallContext.PLAIN.withEra(era)
                .call(() -> fs.rename(ROOT, "tree", owned, "tree")), "into the subtree authority");
        fails(moves(ROOT, "free", other), () -> CallContext.PLAIN.withEra(era)
                .call(() -> fs.rename(ROOT, "owned", free, "owned")), "which has a subtree authority");
    }

    @ParameterizedTest
    @EnumSource
    @Tag(Tier.SYSTEM_CASES)
    void allTransactionsCommitWhileQuotasKeepChanging(Deployment deployment) throws Exception {
        open(deployment);
        fs.mkdir(ROOT, "tree");
        int workers = 3;
        int rounds = 8;
        CountDownLatch working = new CountDownLatch(workers);
        Together.run(workers + 1, worker -> {
            // Each change can fail one attempt of a commit, and a round one more by revoking allowances. A commit has 64 attempts.
            for (int round = 0; worker == workers && working.getCount() > 0 && round < 15; round++) {
                limit(limited, 1_000_000 + round, 0);
                fs.rename(ROOT, "tree", other, "tree");
                fs.rename(other, "tree", ROOT, "tree");
            }
            try {
                for (int round = 0; worker < workers && round < rounds; round++) {
                    String name = worker + "-" + round;
                    commits(txn -> txn.applyAll(List.of(file(limited, name), file(free, name))), () -> {});
                }
            } finally {
                working.countDown();
            }
            return null;
        });
        assertEquals((long) workers * rounds, fs.namespace().quota(MOUNT, limited).usedInodes());
    }

    @Test
    void compareAndSetChangesOnlyTheExpectedLimits() {
        open(Deployment.SINGLE_SERVER);
        Quota read = fs.namespace().quota(MOUNT, limited);
        assertTrue(fs.namespace().compareAndSetQuota(read, read.limitBytes(), 5));
        assertFalse(fs.namespace().compareAndSetQuota(read, 7, read.limitInodes()));
        assertEquals(new Quota(MOUNT, limited, read.limitBytes(), 5, 0, 0), fs.namespace().quota(MOUNT, limited));
        Quota absent = new Quota(MOUNT, free, 0, 0, 0, 0);
        assertTrue(fs.namespace().compareAndSetQuota(absent, 1, 1));
        assertFalse(fs.namespace().compareAndSetQuota(absent, 2, 2));
    }
}
