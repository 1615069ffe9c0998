package io.nokv.fsmeta.exec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.mount.StoredJobLeases;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The leader of a mount does the background work that any node causes, and takes over only the jobs whose node has stopped. */
class SharedJobsTest {
    private static final int FILES = 40;
    private static final String MOUNT = Nodes.MOUNT;
    private static final long ROOT = Namespace.ROOT_INODE;

    private final Nodes nodes = new Nodes(ExecutorOptions.DEFAULT.withTrashMillis(0), UnaryOperator.identity());

    @AfterEach
    void close() {
        nodes.close();
    }

    private long tree() {
        long top = nodes.mkdir(0, ROOT, "tree");
        for (int i = 0; i < FILES; i++) {
            nodes.mkdir(0, top, "d" + i);
        }
        return top;
    }

    /** Has another node lead the mount, which makes it look for interrupted jobs. */
    private void changeLeader() {
        nodes.lead(2);
        nodes.lead(0);
    }

    @Test
    void theLeaderReclaimsAndIndexesForOtherNodes() {
        long top = tree();
        XattrName label = XattrName.of("user.label");
        nodes.node(1).apply(new Mutation.SetXattr(MOUNT, ROOT, label, new byte[]{1}, Mutation.XattrMode.ANY), null);
        nodes.lead(2);
        nodes.remove(1, ROOT, "tree");
        nodes.node(1).createIndex(MOUNT, "labels", label);
        nodes.node(2).awaitReclaimed();
        nodes.node(2).awaitIndexes();
        assertEquals(Reason.NOT_FOUND, NamespaceUnderTest.refusal(() -> nodes.node(1).getAttr(MOUNT, top, 0)));
        assertEquals(List.of(new XattrIndex(MOUNT, "labels", label, true)), nodes.node(1).indexes(MOUNT));
    }

    @Test
    void aCloneOnALiveNodeSurvivesChangesOfLeader() {
        long top = tree();
        long copy = nodes.node(1).cloneSubtree(MOUNT, top, 0, ROOT, FileName.of("copy"), _ -> changeLeader());
        assertEquals(nodes.names(top), nodes.names(copy));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aCloneWhoseLeaseHasExpiredIsRolledBack() {
        long top = tree();
        assertEquals(Reason.NOT_FOUND, NamespaceUnderTest.refusal(
                () -> nodes.node(1).cloneSubtree(MOUNT, top, 0, ROOT, FileName.of("copy"), _ -> {
                    expireLeases(() -> nodes.names(Namespace.TRASH_INODE).isEmpty());
                })));
        nodes.settle();
        assertEquals(List.of("tree"), nodes.names(ROOT));
        assertEquals(List.of(), nodes.names(Inodes.RECLAIMED));
    }

    /** Repeats, because the job's node may renew its lease at the wrong moment. */
    private void expireLeases(BooleanSupplier takenOver) {
        Await.until("the job is taken over", () -> {
            nodes.clock.passMillis(StoredJobLeases.TTL_MILLIS + 1);
            changeLeader();
            return takenOver.getAsBoolean();
        });
    }

    /** Empties a tree, and restores it on node 1 in batches. Runs {@code halfway} once, after the first batch. */
    private void restore(long top, LongConsumer halfway) {
        long version = nodes.node(0).readVersion();
        for (String name : nodes.names(top)) {
            nodes.node(0).apply(new Mutation.RemoveDir(MOUNT, top, FileName.of(name)), null);
        }
        AtomicBoolean first = new AtomicBoolean(true);
        nodes.node(1).restoreSubtree(MOUNT, top, version, RestoreResult.Missing.RECREATE, false, 8, changes -> {
            if (changes > 0 && first.getAndSet(false)) {
                halfway.accept(version);
            }
        });
    }

    @Test
    void aRestoreOnALiveNodeIsNotTakenOverAndKeepsItsVersion() {
        long top = tree();
        List<Long> seen = new ArrayList<>();
        restore(top, version -> {
            int restored = nodes.names(top).size();
            changeLeader();
            seen.add((long) nodes.names(top).size() - restored);
            seen.add(nodes.node(2).neededVersions().exact().getFirst() - version);
        });
        assertEquals(List.of(0L, 0L), seen);
        assertEquals(FILES, nodes.names(top).size());
        assertEquals(List.of(), nodes.node(2).neededVersions().exact());
    }

    @Test
    @Tag(Tier.SYSTEM)
    void theLeaderFinishesAStalledRestoreAndItsFirstOwnerChangesNothingMore() {
        long top = tree();
        AtomicInteger finished = new AtomicInteger();
        assertEquals(Reason.OVERLOADED, NamespaceUnderTest.refusal(() -> restore(top, _ -> {
            expireLeases(() -> nodes.node(0).neededVersions().exact().isEmpty());
            finished.set(nodes.names(top).size());
            nodes.file(2, top, "later");
        })));
        nodes.settle();
        assertEquals(FILES, finished.get());
        assertEquals(FILES + 1, nodes.names(top).size());
    }
}
