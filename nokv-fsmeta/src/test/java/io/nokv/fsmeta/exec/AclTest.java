package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.read.AclMismatches;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.XattrRecord;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Txn;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An access ACL and the mode agree, whoever changes either. */
class AclTest {
    private final NamespaceUnderTest fs = NamespaceUnderTest.open();
    private final long d = fs.mkdir(ROOT, "d");

    @AfterEach
    void close() {
        assertEquals(List.of(), fs.namespace().checkUsage(MOUNT, false, _ -> {}).differences());
        fs.namespace().close();
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    private static @Nullable Reason as(int uid, Supplier<Object> call) {
        return refusal(() -> {
            var _ = CallContext.of(new Identity(uid, uid, Set.of(), 0)).call(call);
        });
    }

    private MutationResult set(long inode, XattrName name, byte[] value) {
        return fs.apply(new Mutation.SetXattr(MOUNT, inode, name, value, Mutation.XattrMode.ANY));
    }

    private void chmod(long inode, int mode) {
        fs.apply(new Mutation.SetAttr(MOUNT, inode, mode, null, null, null, null, null, null));
    }

    private Object list() {
        return fs.namespace().readDir(MOUNT, d, null, 1, 0);
    }

    /** Stores an ACL unchecked, as release 0.2.0 did for a call without an identity. */
    private void storeRaw(XattrName name, byte[] value) {
        set(d, name, ModelAcls.granting(9, fs.stat(d).mode()));
        try (Txn txn = fs.runner.begin()) {
            txn.put(Keys.xattr(fs.namespace().cachedMountNumber(MOUNT), d, name), new XattrRecord(value).encode());
            assertTrue(txn.commit() instanceof CommitOutcome.Committed);
        }
    }

    @Test
    void writePermissionAllowsSettingTheSizeWithTheCurrentMtime() {
        long file = fs.file(d, "shared");
        set(file, PosixAcl.ACCESS, ModelAcls.granting(1001, 0664));
        Mutation truncate = new Mutation.SetAttr(MOUNT, file, null, null, null, 5L, null, null, null)
                .with(Mutation.SetAttrOption.MTIME_NOW);
        assertNull(as(1001, () -> fs.apply(truncate)));
        assertEquals(Reason.PERMISSION_DENIED, as(2000, () -> fs.apply(truncate)));
        Mutation backdate = new Mutation.SetAttr(MOUNT, file, null, null, null, 5L, null, 1L, null);
        assertEquals(Reason.OPERATION_NOT_PERMITTED, as(1001, () -> fs.apply(backdate)));
        Mutation onlyMtime = new Mutation.SetAttr(MOUNT, file, null, null, null, null, null, null, null)
                .with(Mutation.SetAttrOption.MTIME_NOW);
        assertEquals(Reason.OPERATION_NOT_PERMITTED, as(1001, () -> fs.apply(onlyMtime)));
    }

    @Test
    void aRenameReportsMismatchedTypesBeforeThePermissionOnTheMovedDirectory() {
        chmod(ROOT, 0777);
        chmod(d, 0777);
        chmod(fs.mkdir(ROOT, "moved"), 0555);
        fs.file(d, "file");
        assertEquals(Reason.NOT_A_DIRECTORY, as(1001, () -> move("file", Mutation.RenameMode.REPLACE)));
        assertEquals(Reason.PERMISSION_DENIED, as(1001, () -> move("file", Mutation.RenameMode.EXCHANGE)));
        assertEquals(Reason.PERMISSION_DENIED, as(1001, () -> move("new", Mutation.RenameMode.REPLACE)));
    }

    private MutationResult move(String target, Mutation.RenameMode mode) {
        return fs.apply(new Mutation.Rename(MOUNT, ROOT, FileName.of("moved"), MOUNT, d, FileName.of(target), mode));
    }

    @Test
    void aChangeOfModeWithoutIdentityUpdatesTheAclAndItsIndex() {
        fs.namespace().createIndex(MOUNT, "acls", PosixAcl.ACCESS);
        fs.namespace().awaitIndexes();
        assertEquals(0775, set(d, PosixAcl.ACCESS, ModelAcls.granting(1001, 0775)).entry().attributes().mode());
        assertNull(as(1001, () -> fs.file(d, "allowed")));
        assertNull(as(2000, this::list));
        chmod(d, 0750);
        assertEquals(Reason.PERMISSION_DENIED, as(1001, () -> fs.file(d, "denied")));
        assertEquals(Reason.PERMISSION_DENIED, as(2000, this::list));
        assertNull(as(1001, this::list));
        assertArrayEquals(ModelAcls.granting(1001, 0750), fs.namespace().getXattr(MOUNT, d, PosixAcl.ACCESS, 0));
    }

    @Test
    void invalidAclsAreRejectedWithoutIdentity() {
        assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> set(d, PosixAcl.ACCESS, ModelAcls.MALFORMED)));
        assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> set(d, PosixAcl.DEFAULT, ModelAcls.MALFORMED)));
        assertEquals(Reason.PERMISSION_DENIED,
                refusal(() -> set(fs.file(d, "f"), PosixAcl.DEFAULT, ModelAcls.MINIMAL)));
    }

    @Test
    void anEmptyAclRemovesTheStoredOne() {
        for (byte[] empty : List.of(ModelAcls.EMPTY, new byte[0])) {
            for (XattrName name : List.of(PosixAcl.ACCESS, PosixAcl.DEFAULT)) {
                set(d, name, ModelAcls.granting(1001, 0777));
                assertNull(as(0, () -> set(d, name, empty)));
                set(d, name, empty);
            }
            assertEquals(List.of(), fs.namespace().listXattrs(MOUNT, d, 0));
            assertNull(as(2000, () -> fs.file(d, "f" + empty.length)));
        }
    }

    @Test
    void aStoredAclGrantsNoMoreThanTheModeAndIsCopiedThatWay() {
        chmod(d, 0750);
        storeRaw(PosixAcl.ACCESS, ModelAcls.granting(1001, 0777));
        assertEquals(Reason.PERMISSION_DENIED, as(2000, this::list));
        assertEquals(Reason.PERMISSION_DENIED, as(1001, () -> fs.file(d, "f")));
        assertArrayEquals(ModelAcls.granting(1001, 0750), fs.namespace().getXattr(MOUNT, d, PosixAcl.ACCESS, 0));
        long version = fs.namespace().readVersion();
        assertEquals(0750,
                fs.stat(fs.namespace().cloneSubtree(MOUNT, d, version, ROOT, FileName.of("copy"), _ -> {})).mode());
        set(d, PosixAcl.ACCESS, ModelAcls.granting(7, 0777));
        fs.namespace().restoreSubtree(MOUNT, d, version, RestoreResult.Missing.REFUSE, _ -> {});
        assertEquals(0750, fs.stat(d).mode());
        assertArrayEquals(ModelAcls.granting(1001, 0750), fs.namespace().getXattr(MOUNT, d, PosixAcl.ACCESS, 0));
    }

    @Test
    void aStoredAclThatIsNarrowerThanTheModeStaysClosed() {
        chmod(d, 02775);
        byte[] closed = ModelAcls.granting(1001, 0770);
        storeRaw(PosixAcl.ACCESS, closed);
        chmod(d, 0775);
        assertEquals(Reason.PERMISSION_DENIED, as(2000, this::list), "clearing the setgid bit opens nothing");
        assertNull(as(1001, this::list));
        assertArrayEquals(closed, fs.namespace().getXattr(MOUNT, d, PosixAcl.ACCESS, 0));
        long version = fs.namespace().readVersion();
        assertEquals(0770,
                fs.stat(fs.namespace().cloneSubtree(MOUNT, d, version, ROOT, FileName.of("copy"), _ -> {})).mode());

        chmod(d, 0755);
        assertNull(as(2000, this::list));
        fs.namespace().restoreSubtree(MOUNT, d, version, RestoreResult.Missing.REFUSE, _ -> {});
        assertEquals(Reason.PERMISSION_DENIED, as(2000, this::list));
    }

    @Test
    void theSearchForDisagreeingAclsContinuesOverPages() {
        long mount = fs.namespace().cachedMountNumber(MOUNT);
        List<Long> disagreeing = new ArrayList<>();
        for (int i = 0; i < 450; i++) {
            long file = fs.file(d, "f" + i);
            set(file, PosixAcl.ACCESS, ModelAcls.granting(9, 0644));
            if (i % 2 == 0) {
                disagreeing.add(file);
            }
        }
        try (Txn txn = fs.runner.begin()) {
            disagreeing.forEach(file -> txn.put(Keys.xattr(mount, file, PosixAcl.ACCESS),
                    new XattrRecord(ModelAcls.granting(9, 0640)).encode()));
            assertTrue(txn.commit() instanceof CommitOutcome.Committed);
        }
        NamespaceReads reads = new NamespaceReads(fs.runner.latest(), mount, MOUNT);
        AclMismatches.Page first = AclMismatches.find(reads, 0);
        AclMismatches.Page second = AclMismatches.find(reads, first.next());
        assertEquals(0, second.next());
        assertEquals(disagreeing, Stream.concat(first.inodes().stream(), second.inodes().stream()).toList());
    }

    @Test
    void aStoredAclThatIsMalformedOrEmptyAdmitsOnlyTheOwnerUntilTheModeIsSet() {
        for (byte[] value : List.of(ModelAcls.EMPTY, ModelAcls.MALFORMED)) {
            storeRaw(PosixAcl.ACCESS, value);
            storeRaw(PosixAcl.DEFAULT, value);
            assertEquals(Reason.PERMISSION_DENIED, as(2000, this::list));
            chmod(d, 0777);
            assertNull(as(2000, () -> fs.file(d, "f" + value.length)));
            chmod(d, 0770);
            assertEquals(Reason.PERMISSION_DENIED, as(2000, this::list));
            assertEquals(List.of(), fs.namespace().listXattrs(MOUNT, d, 0));
            try (NamespaceView view = fs.namespace().view(0)) {
                assertEquals(List.of(), ModelHistory.all(view.scanXattrs(MOUNT, 0, 0)));
            }
            fs.namespace().cloneSubtree(MOUNT, d, 0, ROOT, FileName.of("copy" + value.length), _ -> {});
        }
    }

    @Test
    void onlyRootSeesTrustedAttributes() {
        XattrName name = XattrName.of("trusted.key");
        set(d, name, new byte[]{1});
        assertEquals(Reason.XATTR_NOT_FOUND, as(5, () -> fs.namespace().getXattr(MOUNT, d, name, 0)));
        for (int uid : List.of(0, 5)) {
            assertEquals(uid == 0 ? 1 : 0, CallContext.of(new Identity(uid, uid, Set.of(), 0))
                    .call(() -> fs.namespace().listXattrs(MOUNT, d, 0)).size());
        }
    }

    @Test
    void aCallWithoutAnIdentityInheritsAsRootDoes() {
        set(d, PosixAcl.DEFAULT, ModelAcls.granting(7, 0750));
        for (NewInode inode : List.of(NewInode.file(0666), NewInode.directory(0777),
                NewInode.symlink(new byte[]{'x'}))) {
            List<Mutation.Create> steps = Stream.of("a", "b", "c", "d")
                    .map(name -> new Mutation.Create(MOUNT, d, FileName.of(name + inode.type()),
                            inode.inheritingGroup()))
                    .toList();
            Entry expected = CallContext.of(new Identity(0, 0, Set.of(), 0)).call(() -> fs.apply(steps.getFirst()))
                    .entry();
            for (MutationResult made : fs.namespace().transact(steps.subList(1, 4), null)) {
                assertEquals(expected.attributes().mode(), made.entry().attributes().mode());
                assertEquals(fs.namespace().listXattrs(MOUNT, expected.inode(), 0),
                        fs.namespace().listXattrs(MOUNT, made.entry().inode(), 0));
            }
        }
    }
}
