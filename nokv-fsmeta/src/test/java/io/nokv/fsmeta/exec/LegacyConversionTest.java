package io.nokv.fsmeta.exec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.LegacyKeys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.session.OpenFileRecord;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.SpreadStore;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Settings, open files and locks under the keys of data format 2 are readable as they are, and converted when an executor opens the store. */
class LegacyConversionTest {
    /** More than one batch of the conversion. */
    private static final int OPEN_FILES = 600;
    private static final String MOUNT = Nodes.MOUNT;
    private static final long ROOT = Namespace.ROOT_INODE;

    private final NamespaceUnderTest fs = TestStore.KV.namespace();
    private long directory;
    private long file;
    private long session;
    private long snapshot;
    private List<Object> expected = List.of();
    private long legacyVersion;

    @BeforeEach
    void writeLegacyRows() {
        directory = fs.apply(new Mutation.Create(MOUNT, ROOT, FileName.of("d"), NewInode.directory(0777))).entry()
                .inode();
        session = fs.namespace().createSession(MOUNT, "", Session.MAX_TTL_MILLIS).id();
        for (int i = 0; i < OPEN_FILES; i++) {
            file = fs.file(directory, "f" + i);
            fs.apply(new Mutation.Open(MOUNT, file, session));
        }
        fs.namespace().setLock(MOUNT, FileLock.flock(file, session, 1, FileLock.Type.WRITE), 0);
        fs.namespace().setQuota(MOUNT, directory, 0, 1_000);
        snapshot = fs.namespace().snapshotSubtree(MOUNT, directory, "old").readVersion();
        expected = state(fs.namespace(), 0);
        fs.stop();
        try (Txn txn = fs.runner.begin()) {
            View view = fs.runner.latest();
            PrefixScan.forEach(view, Keys.groupPrefix(Keys.SYSTEM_MOUNT, 1), (key, value) -> moveBack(txn, key, value));
            PrefixScan.forEach(view, Keys.mountPrefix(1), (key, value) -> moveBack(txn, key, value));
            txn.put(legacy(RowKind.OPENINGS, 17), OpenFileRecord.noOpenings());
            txn.put(Keys.inode(1, directory), new InodeRecord.Located(ROOT, FileName.of("d")).encode());
            // A restarted store treats every topic as changed.
            Topic.SETTINGS.announce(txn, 1);
            legacyVersion = ((CommitOutcome.Committed) txn.commit()).version();
        }
    }

    private static byte[] legacy(RowKind kind, long... numbers) {
        ByteWriter key = new ByteWriter().raw(LegacyKeys.prefix(1, kind));
        Arrays.stream(numbers).forEach(key::orderedUnsigned);
        return key.toBytes();
    }

    private static void moveBack(Txn txn, byte[] key, byte[] value) {
        switch (RowKey.parse(key)) {
            case RowKey.MountState _ -> txn.put(legacy(RowKind.MOUNT), value);
            case RowKey.Quota q -> txn.put(legacy(RowKind.QUOTA, q.scope()), value);
            case RowKey.Snapshot s -> txn.put(legacy(RowKind.SNAPSHOT, s.root(), s.version()), value);
            case RowKey.Locks l -> txn.put(legacy(RowKind.LOCKS, l.inode()), value);
            case RowKey.OpenFile o -> txn.put(legacy(RowKind.OPEN_FILE, o.inode(), o.session()),
                    new ByteWriter().u8(0xF5).u8('O').u8(1).varint(OpenFileRecord.decode(value).openedAtMillis())
                            .toBytes());
            case RowKey.SessionFile _,RowKey.Openings _ -> {}
            default -> {
                return;
            }
        }
        txn.delete(key);
    }

    private static List<Object> state(LocalNamespace namespace, long version) {
        try (NamespaceView view = namespace.view(version)) {
            return List.of(view.mount(MOUNT), view.quotas(MOUNT), view.snapshots(MOUNT), view.openFiles(MOUNT),
                    view.locks(MOUNT));
        }
    }

    @AfterEach
    void close() {
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    @Test
    void oldAndNewVersionsShowTheSameAndTheRowsWork() {
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        LocalNamespace namespace = fs.crash();
        assertTrue(SettingsRows.isConverted(fs.runner.latest(), 1));
        assertEquals(expected, state(namespace, 0));
        assertEquals(expected, state(namespace, legacyVersion));
        fs.unlink(directory, "f" + (OPEN_FILES - 1));
        assertTrue(fs.apply(new Mutation.Close(MOUNT, file, session)).inodeRemoved());
        namespace.retireSnapshot(MOUNT, directory, snapshot);
        namespace.destroySession(MOUNT, session);
        fs.namespace().awaitSessionsEnded();
        assertEquals(List.of(List.of(), List.of(), List.of()), state(namespace, 0).subList(2, 5));
    }

    @Test
    void aReadOnlyExecutorReadsAHalfConvertedMount() {
        MeanwhileRunner failing = new MeanwhileRunner(fs.runner);
        failing.beforeNextCommit(() -> failing.beforeNextCommit(() -> {
            throw new NokvException(FailureCode.IO_ERROR, "a crash after the first batch");
        }));
        assertEquals(Reason.IO_ERROR,
                NamespaceUnderTest.refusal(() -> NamespaceExecutor.start(failing, fs.ports, ExecutorOptions.DEFAULT)));
        TxnRunner readOnly = new ForwardingTxnRunner(fs.runner) {
            @Override
            public boolean isReadOnly() {
                return true;
            }
        };
        try (NamespaceExecutor reader = NamespaceExecutor.start(readOnly, fs.ports, ExecutorOptions.DEFAULT)) {
            assertEquals(expected, state(reader, 0));
            assertNotNull(reader.getLock(MOUNT, FileLock.flock(file, session, 2, FileLock.Type.READ)));
        }
        assertFalse(SettingsRows.isConverted(fs.runner.latest(), 1));
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        assertEquals(expected, state(fs.crash(), 0));
    }

    @Test
    void aSlowConversionDoesNotBringBackWhatAFasterExecutorHasChangedSince() {
        SpreadStore spread = new SpreadStore(fs.runner, 2);
        MeanwhileRunner slow = new MeanwhileRunner(spread.node(1));
        slow.beforeNextCommit(() -> {
            try (NamespaceExecutor fast = NamespaceExecutor.start(spread.node(0), fs.ports, ExecutorOptions.DEFAULT)) {
                fast.destroySession(MOUNT, session);
                fast.awaitSessionsEnded();
            }
        });
        try (NamespaceExecutor executor = NamespaceExecutor.start(slow, fs.ports, ExecutorOptions.DEFAULT)) {
            assertEquals(List.of(List.of(), List.of()), state(executor, 0).subList(3, 5));
        }
    }

    @Test
    void aDirectoryGetsTheCopyOfItsPermissionsOnFirstUse() {
        fs.crash();
        CallContext.of(new Identity(7, 7, Set.of(), 0)).call(() -> fs.file(directory, "new"));
        assertEquals(new InodeRecord.Located(ROOT, FileName.of("d"), new InodeRecord.Access(0777, 0, 0)),
                InodeRecord.decode(fs.runner.latest().get(Keys.inode(1, directory))));
    }
}
