package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.fsck.Fsck;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A hard-linked file counts in every quota scope that has one of its names. */
class LinkedScopesTest {
    private final NamespaceUnderTest fs = NamespaceUnderTest
            .open(ports -> new MeanwhileRunner(TestStore.KV.open(ports)));
    private final long q = fs.mkdir(ROOT, "q");
    private final long a = fs.mkdir(q, "a");
    private final long f = fs.file(a, "f", 90);

    @BeforeEach
    void limit() {
        fs.namespace().setQuota(MOUNT, q, 100, 0);
    }

    @AfterEach
    void close() {
        assertEquals(List.of(), fs.namespace().checkUsage(MOUNT, false, _ -> {}).differences());
        fs.namespace().close();
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    private void remove(long parent, String name) {
        fs.apply(new Mutation.RemoveSubtree(MOUNT, parent, FileName.of(name)));
    }

    private void assertCharged() {
        assertEquals(90, fs.namespace().quota(MOUNT, q).usedBytes());
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> fs.resize(f, 1_000_000_000)));
    }

    @Test
    void aFileStaysChargedWhenAnotherNameGoesToTheTrashAndIsReclaimed() {
        fs.link(f, q, "g");
        remove(q, "a");
        assertCharged();
        fs.crash();
        assertCharged();
        remove(Namespace.TRASH_INODE,
                fs.namespace().readDir(MOUNT, Namespace.TRASH_INODE, null, 1, 0).items().getFirst().name().toString());
        fs.namespace().awaitReclaimed();
        assertCharged();
        fs.unlink(q, "g");
        assertEquals(0, fs.namespace().quota(MOUNT, q).usedBytes());
    }

    @Test
    void aFileStaysChargedWhenOtherNamesLeaveTheScope() {
        fs.link(f, q, "g");
        fs.link(f, q, "h");
        fs.rename(a, "f", ROOT, "f");
        assertCharged();
        fs.rename(q, "h", a, "h");
        fs.rename(q, "a", ROOT, "a");
        assertCharged();
        fs.rename(ROOT, "a", q, "a");
        fs.reopen();
        assertCharged();
    }

    @Test
    void aLinkIntoAScopeIsChargedThereToo() {
        long other = fs.mkdir(ROOT, "other");
        fs.namespace().setQuota(MOUNT, other, 89, 0);
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> fs.link(f, other, "g")));
        fs.namespace().setQuota(MOUNT, other, 95, 0);
        fs.link(f, other, "g");
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> fs.resize(f, 96)));
        assertCharged();
        assertEquals(90, fs.namespace().quota(MOUNT, ROOT).usedBytes());
    }

    @Test
    void aLinkThatCommitsWhileTheDirectoryIsRemovedKeepsTheFileCharged() {
        ((MeanwhileRunner) fs.runner).afterNextBegin(() -> fs.link(f, q, "g"));
        remove(q, "a");
        assertCharged();
    }

    @Test
    void aFileWithManyNamesCountsInExactlyTheScopesThatHaveOne() {
        IntStream.range(0, 20).forEach(i -> fs.link(f, ROOT, "many" + i));
        List<Long> scopes = IntStream.range(0, 3).mapToObj(i -> fs.mkdir(ROOT, "scope" + i)).toList();
        scopes.forEach(scope -> fs.namespace().setQuota(MOUNT, scope, 100, 0));
        // The numbers of the directories alternate between the scopes.
        List<Long> directories = IntStream.range(0, 9).mapToObj(i -> fs.mkdir(scopes.get(i % 3), "d" + i)).toList();
        Set<Integer> linked = new HashSet<>();
        Random random = new Random(1);
        for (int step = 0; step < 200; step++) {
            int at = random.nextInt(directories.size());
            if (linked.remove(at)) {
                fs.unlink(directories.get(at), "g");
            } else {
                linked.add(at);
                fs.link(f, directories.get(at), "g");
            }
            assertEquals(linked.stream().anyMatch(each -> each % 3 == at % 3) ? 90 : 0,
                    fs.namespace().quota(MOUNT, scopes.get(at % 3)).usedBytes());
        }
    }
}
