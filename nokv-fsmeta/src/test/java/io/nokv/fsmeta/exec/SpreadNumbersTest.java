package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.CounterRecord;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.exec.read.DirectoryCounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.settings.GroupFenceRecord;
import io.nokv.fsmeta.txn.Txn;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Inode numbers in a cluster: directories spread over the key space, and no number is given twice. */
class SpreadNumbersTest {
    private final NamespaceUnderTest fs = NamespaceUnderTest.spread(
            ports -> new MeanwhileRunner(TestStore.KV.open(ports)), 3);
    private final Set<Long> seen = ConcurrentHashMap.newKeySet();

    @AfterEach
    void close() {
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    private long fresh(long inode) {
        assertTrue(seen.add(inode), "number " + inode + " was given out before");
        return inode;
    }

    private List<Long> create(NamespaceExecutor node, long parent, String prefix, int count, NewInode inode) {
        return node.transact(IntStream.range(0, count)
                .mapToObj(i -> new Mutation.Create(MOUNT, parent, FileName.of(prefix + i), inode)).toList(), null)
                .stream().map(result -> fresh(result.entry().inode())).toList();
    }

    private void put(byte[] key, byte[] value) {
        try (Txn txn = fs.runner.begin()) {
            txn.put(key, value);
            txn.commit();
        }
    }

    @Test
    void newDirectoriesFallEvenlyIntoThePartsOfAScan() {
        long[] directories = new long[192];
        Arrays.setAll(directories, i -> fresh(fs.node(i).apply(
                new Mutation.Create(MOUNT, ROOT, FileName.of("d" + i), NewInode.directory(0755)), null).entry()
                .inode()));
        List<Long> bounds = DirectoryCounts.divide(new NamespaceReads(fs.runner.latest(), 1, MOUNT), 0, 0, 8);
        int[] parts = new int[8];
        for (long directory : directories) {
            assertTrue(directory + Inodes.SEQ_MASK < 1L << 53);
            parts[(int) bounds.stream().filter(bound -> bound <= directory).count()]++;
        }
        assertTrue(Arrays.stream(parts).allMatch(part -> part >= 20 && part <= 28), Arrays.toString(parts));
    }

    @Test
    void theDirectoriesOfOneTransactionFormRuns() {
        List<Long> made = create(fs.namespace(), ROOT, "d", 600, NewInode.directory(0755));
        assertEquals(2, IntStream.range(1, made.size())
                .filter(i -> Inodes.group(made.get(i)) != Inodes.group(made.get(i - 1)) + 1).count());
    }

    @Test
    void aSingleServerAndAClusterTakeTurnsOnOneMount() {
        for (int round = 0; round < 2; round++) {
            fs.stop();
            try (NamespaceExecutor single = NamespaceExecutor.start(fs.runner, fs.ports, ExecutorOptions.DEFAULT)) {
                create(single, ROOT, "single" + round + "-", 40, NewInode.directory(0755));
            }
            fs.crash();
            create(fs.namespace(), ROOT, "cluster" + round + "-", 40, NewInode.directory(0755));
        }
        assertTrue(seen.stream().allMatch(inode -> inode < 1L << 53));
        List<Long> bounds = DirectoryCounts.divide(new NamespaceReads(fs.runner.latest(), 1, MOUNT), 0, 0, 8);
        assertEquals(4, bounds.stream().filter(bound -> Inodes.group(bound) < 2_000).count());
    }

    @Test
    void numbersPass2To53OnlyWhenThoseBelowAreUsedUp() {
        put(Keys.groupFence(1), new GroupFenceRecord((1L << 29) - (3L << 19), 2, 2, 20, 1L << 20).encode());
        assertTrue(fresh(fs.mkdir(ROOT, "last area")) < 1L << 53);
        put(Keys.movedGroupFence(1), new GroupFenceRecord(1L << 29, 2, 2, 20, 1L << 20).encode());
        fs.reopen();
        assertTrue(fresh(fs.mkdir(ROOT, "beyond")) >= 1L << 53);
    }

    @Test
    void nodesCreateInOneDirectoryWithoutConflicts() throws Exception {
        long d = fs.mkdir(ROOT, "d");
        Together.run(6, i -> {
            for (int n = 0; n < 20; n++) {
                create(fs.node(i), d, i + "-" + n + "-", 1 + n % 5, NewInode.file(0644));
            }
            return i;
        });
        assertTrue(seen.stream().allMatch(inode -> Inodes.group(inode) == Inodes.group(d)));
        assertEquals(0, IntStream.range(0, 3).mapToLong(i -> fs.node(i).stats().executor().txnRetriesTotal()).sum());
    }

    @Test
    void aNewLeaderDoesNotRepeatTheNumberOfARemovedFile() {
        long d = fs.mkdir(ROOT, "d");
        ((MeanwhileRunner) fs.runner).beforeNextCommit(() -> {
            fs.spread.split(Keys.groupPrefix(1, Inodes.group(d)), 1);
            fresh(fs.file(d, "short-lived"));
            fs.unlink(d, "short-lived");
        });
        fresh(fs.file(d, "in flight"));
        fs.unlink(d, "in flight");
        fs.spread.split(Keys.groupPrefix(1, Inodes.group(d)), 2);
        fresh(fs.file(d, "later"));
    }

    @Test
    void aDirectoryThatUsedUpItsGroupContinuesInAHigherOne() {
        long d = fs.mkdir(ROOT, "d");
        try (Txn txn = fs.runner.begin()) {
            txn.add(Keys.directory(1, d),
                    List.of(CounterRecord.Delta.set(DirectoryState.NEXT_INODE, d + Inodes.SEQ_MASK - 2)));
            txn.commit();
        }
        List<Long> made = create(fs.namespace(), d, "f", 6, NewInode.file(0644));
        assertEquals(d + Inodes.SEQ_MASK, made.get(2));
        assertEquals(1, Inodes.seq(made.get(3)));
        assertTrue(Inodes.group(made.get(3)) > 1L << 28);
        assertEquals(Inodes.group(made.get(3)), Inodes.group(fresh(fs.file(d, "next"))));
    }
}
