package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.nokv.base.codec.CounterRecord.Delta;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.UsageReport;
import io.nokv.fsmeta.api.UsageReport.Difference;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.testing.Tier;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Limits of users and groups, as quotactl(2) has them, and counting again what is used. */
@Tag(Tier.SYSTEM_CASES)
@ParameterizedClass
@EnumSource(TestStore.class)
class OwnerQuotasTest {
    private static final int ADA = 1_000;
    private static final int BOB = -2;
    private static final int STAFF = 50;
    private static final long OF_ADA = QuotaScope.ofUser(ADA);
    private static final long OF_BOB = QuotaScope.ofUser(BOB);
    private static final long OF_STAFF = QuotaScope.ofGroup(STAFF);

    private final NamespaceUnderTest fs;

    OwnerQuotasTest(TestStore store) {
        fs = store.namespace();
    }

    @AfterEach
    void close() {
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.namespace().close();
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    private long make(String name, int uid, long size) {
        return fs.apply(new Mutation.Create(MOUNT, ROOT, FileName.of(name),
                new NewInode(FileType.FILE, 0644, uid, STAFF, size, 0, null, null))).entry().inode();
    }

    private void chown(long inode, int uid) {
        fs.apply(new Mutation.SetAttr(MOUNT, inode, null, uid, null, null, null, null, null));
    }

    private String used(long scope) {
        Quota quota = fs.namespace().quota(MOUNT, scope);
        return quota.usedBytes() + " bytes " + quota.usedInodes() + " inodes";
    }

    @Test
    void limitsHoldForCreatesSizesAndNewOwners() {
        long before = make("before", ADA, 30);
        fs.namespace().setQuota(MOUNT, OF_ADA, 100, 3);
        fs.namespace().setQuota(MOUNT, OF_STAFF, 0, 5);
        long f = make("f", ADA, 70);
        assertEquals("100 bytes 2 inodes", used(OF_ADA));
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> make("g", ADA, 1)));
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> fs.resize(f, 71)));
        long bobs = make("bob", BOB, 1);
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> chown(bobs, ADA)));
        chown(before, BOB);
        assertEquals("70 bytes 1 inodes", used(OF_ADA));
        chown(bobs, ADA);
        fs.link(f, ROOT, "f2");
        fs.unlink(ROOT, "f");
        assertEquals("71 bytes 2 inodes", used(OF_ADA));
        make("empty", ADA, 0);
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> make("fourth", ADA, 0)));
        make("fifth", BOB, 0);
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> make("sixth of the group", BOB, 0)));
        fs.unlink(ROOT, "f2");
        assertEquals("1 bytes 2 inodes", used(OF_ADA));
        assertEquals(Reason.NOT_FOUND, refusal(() -> fs.namespace().quota(MOUNT, OF_BOB)));
        assertEquals(List.of(OF_STAFF, OF_ADA),
                fs.namespace().quotas(MOUNT).stream().map(Quota::scope).toList());
    }

    @Test
    void usageIsKnownAfterRestartsAndCrashes() {
        fs.namespace().setQuota(MOUNT, OF_ADA, 100, 0);
        fs.namespace().setQuota(MOUNT, OF_BOB, 0, 3);
        make("a", ADA, 60);
        make("b", BOB, 5);
        fs.reopen();
        assertEquals("60 bytes 1 inodes", used(OF_ADA));
        fs.crash();
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> make("c", ADA, 41)));
        make("c", ADA, 40);
        fs.crash();
        assertEquals("100 bytes 2 inodes", used(OF_ADA));
        assertEquals("5 bytes 1 inodes", used(OF_BOB));
        fs.namespace().setQuota(MOUNT, OF_ADA, 0, 0);
        fs.namespace().setQuota(MOUNT, OF_BOB, 0, 0);
        assertNull(refusal(() -> make("d", ADA, 1_000)));
        assertEquals(1, fs.runner.latest().get(Keys.mount(1))[2], "older programs read the mount again");
    }

    @Test
    void whatIsRemovedIntoTheTrashCountsUntilItIsGone() {
        long directory = fs.mkdir(ROOT, "d");
        fs.file(directory, "f", 10);
        fs.namespace().setQuota(MOUNT, QuotaScope.ofUser(0), 0, 2);
        fs.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of("d")));
        assertEquals("10 bytes 3 inodes", used(QuotaScope.ofUser(0)), "with the directory that keeps it");
    }

    /** As a bug would leave it. */
    private void bend(long directory, long bytes, long inodes) {
        try (Txn txn = fs.runner.begin()) {
            txn.add(Keys.directory(1, directory), List.of(Delta.add(DirectoryState.BYTES, bytes),
                    Delta.add(DirectoryState.INODES, inodes)));
            txn.commit();
        }
    }

    @Test
    void aCheckFindsAndRepairsWhatIsNotSo() {
        long d = fs.mkdir(ROOT, "d");
        long f = fs.file(d, "f", 10);
        fs.link(f, ROOT, "f2");
        fs.namespace().setQuota(MOUNT, d, 100, 100);
        make("a", ADA, 5);
        assertEquals(new UsageReport(2, 0, List.of()), fs.namespace().checkUsage(MOUNT, false, _ -> {}));
        bend(d, 7, 1);
        assertEquals(new UsageReport(2, 1, List.of(new Difference(d, true, 17, 2, 10, 1))),
                fs.namespace().checkUsage(MOUNT, false, directories -> {
                    if (directories == 1) {
                        fs.file(d, "meanwhile", 1);
                    }
                }));
        // The new quota is counted from the wrong state row.
        fs.namespace().setQuota(MOUNT, d, 0, 0);
        fs.namespace().setQuota(MOUNT, d, 100, 100);
        assertEquals("18 bytes 3 inodes", used(d));
        assertEquals(2, fs.namespace().checkUsage(MOUNT, true, directories -> {
            if (directories == 1) {
                fs.file(d, "another", 1);
            }
        }).found());
        assertEquals(new UsageReport(2, 0, List.of()), fs.namespace().checkUsage(MOUNT, false, _ -> {}));
        assertEquals("12 bytes 3 inodes", used(d));
    }
}
