package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Copies of trees. */
@Tag(Tier.SYSTEM_CASES)
@ParameterizedClass
@EnumSource(TestStore.class)
@Tag(Tier.INTEGRATION)
class SubtreeCloneTest {
    private static final int DIRECTORIES = 12;
    private static final int FILES = 250;

    private static final class Interrupted extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final TestStore store;
    private final NamespaceUnderTest fs;
    private long source;
    private long version;

    SubtreeCloneTest(TestStore store) {
        this.store = store;
        this.fs = store.namespace();
    }

    /** Some thousand entries, with hard links across the directories, and all of it changed since. */
    @BeforeEach
    void tree() {
        source = fs.mkdir(ROOT, "source");
        fs.apply(new Mutation.SetXattr(MOUNT, source, XattrName.of("user.a"), new byte[3], Mutation.XattrMode.ANY));
        for (int d = 0; d < DIRECTORIES; d++) {
            long directory = fs.mkdir(d % 3 == 0 ? source : ROOT, "d" + d);
            List<Mutation> steps = new ArrayList<>();
            for (int f = 0; f < FILES; f++) {
                steps.add(new Mutation.Create(MOUNT, directory, FileName.of("f" + f), NewInode.file(0600 + f % 8)));
            }
            fs.namespace().transact(steps, null);
            long linked = fs.file(directory, "zlinked", d);
            fs.link(linked, source, "a" + d);
            fs.link(linked, source, "z" + d);
            fs.symlink(directory, "s", "target");
            if (d % 3 != 0) {
                fs.rename(ROOT, "d" + d, source, "d" + d);
            }
            fs.clock.passMillis(3);
        }
        version = fs.namespace().snapshotSubtree(MOUNT, source, "").readVersion();
        fs.unlink(source, "a1");
        fs.resize(source, 7);
    }

    @AfterEach
    void close() {
        assertEquals(Collections.emptyList(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    private long copy(long parent, String name, LongConsumer progress) {
        return fs.namespace().cloneSubtree(MOUNT, source, version, parent, FileName.of(name), progress);
    }

    /** Every path with its attributes; hard links have the number of their first path. */
    private Map<String, PlainTree.Node> shape(long directory, long at) {
        Map<String, PlainTree.Node> shape = new TreeMap<>();
        Map<Long, Long> numbers = new HashMap<>();
        PlainTree.read(fs.namespace(), directory, at).list().forEach((path, node) -> {
            long number = numbers.computeIfAbsent(node.inode(), _ -> (long) shape.size());
            shape.put(path, new PlainTree.Node(number, node.type(), node.size(), node.mode(), node.uid(), node.gid(),
                    node.mtimeNs(), node.target(), node.rdev(), node.xattrs()));
        });
        return shape;
    }

    private List<Entry> trash() {
        return fs.namespace().readDirPlus(MOUNT, Namespace.TRASH_INODE, null, 100, 0).entries();
    }

    @Test
    void aCopyIsWhatTheTreeWasAndHasInodesOfItsOwn() {
        fs.namespace().setQuota(MOUNT, ROOT, 0, 100_000);
        DiskUsage before = fs.namespace().du(MOUNT, source, version);
        long copy = copy(source, "copy", _ -> {});
        assertEquals(shape(source, version), shape(copy, 0));
        assertEquals(before, fs.namespace().du(MOUNT, copy, 0));
        assertEquals(fs.namespace().getAttr(MOUNT, source, version).mtimeNs(), fs.stat(copy).mtimeNs());
        assertEquals(List.of(), trash());
        fs.apply(new Mutation.RemoveSubtree(MOUNT, source, FileName.of("copy")));
        assertEquals(FILES + 2, fs.namespace().readDir(MOUNT, fs.namespace().lookup(MOUNT, source, FileName.of("d1"), 0)
                .inode(), null, 1_000, 0).items().size());
    }

    @Test
    void aCopyThatIsCancelledOrRejectedLeavesNothing() {
        long small = fs.mkdir(ROOT, "small");
        Quota before = fs.namespace().quota(MOUNT, ROOT);
        assertThrows(Interrupted.class, () -> copy(ROOT, "copy", entries -> {
            if (entries > 0) {
                throw new Interrupted();
            }
        }));
        assertEquals(before, fs.namespace().quota(MOUNT, ROOT));
        assertEquals(Reason.ALREADY_EXISTS, refusal(() -> copy(ROOT, "source", _ -> {})));
        assertEquals(Reason.NOT_FOUND, refusal(() -> copy(77L << 24, "copy", _ -> {})));
        fs.namespace().setQuota(MOUNT, small, 0, 10);
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> copy(small, "copy", _ -> {})));
        assertEquals(before, fs.namespace().quota(MOUNT, ROOT));
        assertEquals(List.of(), trash());
    }

    @Test
    void aCopyThatFitsExactlySucceeds() {
        DiskUsage tree = fs.namespace().du(MOUNT, source, version);
        long used = fs.namespace().quota(MOUNT, ROOT).usedInodes();
        long needed = used + tree.files() + tree.directories();
        fs.namespace().setQuota(MOUNT, ROOT, 0, needed - 1);
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> copy(ROOT, "copy", _ -> {})), store::toString);
        assertEquals(used, fs.namespace().quota(MOUNT, ROOT).usedInodes());
        fs.namespace().setQuota(MOUNT, ROOT, 0, needed);
        fs.namespace().setQuota(MOUNT, QuotaScope.ofUser(0), 0, needed);
        copy(ROOT, "copy", _ -> {});
        assertEquals(needed, fs.namespace().quota(MOUNT, ROOT).usedInodes());
    }

    @Test
    void aRestartDeletesAPartialCopy() {
        Quota before = fs.namespace().quota(MOUNT, ROOT);
        assertThrows(Interrupted.class, () -> copy(ROOT, "copy", entries -> {
            if (entries > 0) {
                fs.reopen();
                fs.namespace().awaitReclaimed();
                assertEquals(before, fs.namespace().quota(MOUNT, ROOT));
                throw new Interrupted();
            }
        }));
        assertEquals(List.of(), trash());
    }
}
