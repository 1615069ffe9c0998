package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.HoldingDatabase.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.VersionLease;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.SteppedRestore;
import io.nokv.sim.cluster.HoldingDatabase.Kind;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each kind of version hold survives garbage collection on a server and in a cluster, and a planted bug in it is found in both. */
class VersionHoldsTest {
    private static final long ROOT = Namespace.ROOT_INODE;
    private static final String TOO_OLD = Reason.VERSION_TOO_OLD.name();

    private static void check(Kind kind, HoldBug bug, String right, String wrong,
            Function<HoldingDatabase, String> scenario) {
        assertEquals(right, HoldingDatabase.run(kind, HoldBug.NONE, scenario));
        assertEquals(wrong, HoldingDatabase.run(kind, bug, scenario), "with the bug " + bug);
    }

    /** Creates files in the root, and returns a version that shows them. */
    private static long create(HoldingDatabase database, String... names) {
        return database.call(namespace -> {
            for (String name : names) {
                namespace.apply(new Mutation.Create(MOUNT, ROOT, FileName.of(name), NewInode.file(0644)), null);
            }
            return namespace.readVersion();
        });
    }

    private static void unlink(HoldingDatabase database, String name) {
        database.call(namespace -> namespace.apply(new Mutation.Unlink(MOUNT, ROOT, FileName.of(name)), null));
    }

    private static String list(HoldingDatabase database, long version) {
        return database.call(namespace -> namespace.readDirPlus(MOUNT, ROOT, null, 10, version).entries().stream()
                .map(entry -> entry.name().toString()).collect(Collectors.joining(" ")));
    }

    private static long snapshot(HoldingDatabase database) {
        return database.call(namespace -> namespace.snapshotSubtree(MOUNT, ROOT, "").readVersion());
    }

    @ParameterizedTest
    @EnumSource
    void aSnapshotKeepsItsVersion(Kind kind) {
        check(kind, HoldBug.SNAPSHOT_IS_IGNORED, "a", TOO_OLD, database -> {
            create(database, "a");
            long version = snapshot(database);
            unlink(database, "a");
            database.collectGarbage();
            return list(database, version);
        });
    }

    @ParameterizedTest
    @EnumSource
    void aSnapshotWithHistoryKeepsLaterVersions(Kind kind) {
        check(kind, HoldBug.HISTORY_OF_SNAPSHOT_IS_IGNORED, "a", TOO_OLD, database -> {
            database.call(namespace -> {
                namespace.retention().setKeepsHistory(true);
                return true;
            });
            snapshot(database);
            long later = create(database, "a");
            unlink(database, "a");
            database.collectGarbage();
            return list(database, later);
        });
    }

    private static String journalAfterAnOutage(HoldingDatabase database) {
        database.call(namespace -> namespace.journals().set(MOUNT, 0, 0));
        create(database, "a");
        unlink(database, "a");
        database.collectGarbage();
        database.resumeBackgroundWork();
        return database.call(namespace -> namespace.journals().read(MOUNT, JournalQuery.ALL, 10).stream()
                .map(change -> change.kind().name()).collect(Collectors.joining(" ")));
    }

    @ParameterizedTest
    @EnumSource
    void aJournalKeepsTheVersionsThatItHasNotResolved(Kind kind) {
        check(kind, HoldBug.VERSIONS_OF_JOURNAL_ARE_IGNORED, "CREATE DELETE", "GAP",
                VersionHoldsTest::journalAfterAnOutage);
    }

    @ParameterizedTest
    @EnumSource
    void aJournalKeepsTheChangeLog(Kind kind) {
        check(kind, HoldBug.LOG_OF_JOURNAL_IS_IGNORED, "CREATE DELETE", "GAP", VersionHoldsTest::journalAfterAnOutage);
    }

    @ParameterizedTest
    @EnumSource
    void anInterruptedRestoreKeepsItsVersion(Kind kind) {
        check(kind, HoldBug.RESTORE_JOB_IS_IGNORED, "a b c", "", database -> {
            long version = create(database, "a", "b", "c");
            List.of("a", "b", "c").forEach(name -> unlink(database, name));
            NamespaceException interruption = assertThrows(NamespaceException.class, () -> database.call(namespace -> {
                database.failTransactionsWhile(() -> namespace.neededVersions().exact().contains(version));
                return SteppedRestore.run(namespace, MOUNT, ROOT, version);
            }));
            assertEquals(Reason.OVERLOADED, interruption.reason());
            database.failTransactionsWhile(() -> false);
            // The lease of the job expires after ten seconds.
            for (int i = 0; i < 3; i++) {
                database.collectGarbage();
            }
            assertEquals("", list(database, 0));
            database.resumeBackgroundWork();
            return list(database, 0);
        });
    }

    @ParameterizedTest
    @EnumSource
    void aViewKeepsItsVersion(Kind kind) {
        check(kind, HoldBug.VIEW_IS_IGNORED, "a", TOO_OLD, database -> {
            create(database, "a");
            NamespaceView view = database.call(namespace -> ((LocalNamespace) namespace).view(0));
            unlink(database, "a");
            database.collectGarbage();
            return database.call(_ -> view.lookup(MOUNT, ROOT, FileName.of("a")).name().toString());
        });
    }

    @ParameterizedTest
    @EnumSource
    void aComparisonKeepsItsVersions(Kind kind) {
        check(kind, HoldBug.COMPARISON_IS_IGNORED, "a", TOO_OLD, database -> {
            long version = create(database, "a");
            unlink(database, "a");
            database.call(namespace -> namespace.diff(MOUNT, ROOT, version, 0, _ -> {}));
            database.collectGarbage();
            return list(database, version);
        });
    }

    @ParameterizedTest
    @EnumSource
    void aTransactionHoldsTheSafePoint(Kind kind) {
        check(kind, HoldBug.TRANSACTION_IS_IGNORED, "a", TOO_OLD, database -> {
            NamespaceTxn txn = database.call(NamespaceExecutor::begin);
            database.collectGarbage();
            database.call(_ -> {
                txn.apply(new Mutation.Create(MOUNT, ROOT, FileName.of("a"), NewInode.file(0644)));
                return txn.commit();
            });
            return list(database, 0);
        });
    }

    @ParameterizedTest
    @EnumSource
    void aLeaseKeepsItsVersionAndCannotBeExtendedByAnother(Kind kind) {
        assertEquals(TOO_OLD, HoldingDatabase.run(kind, HoldBug.NONE, database -> {
            long version = create(database, "a");
            unlink(database, "a");
            Function<NamespaceExecutor, VersionLease> acquire = namespace -> namespace.versionLeases().acquire(MOUNT,
                    version, VersionLease.MAX_TTL_MILLIS, "");
            VersionLease first = database.call(acquire);
            database.collectGarbage();
            assertEquals("a", list(database, version));
            VersionLease second = database.call(acquire);
            assertEquals(first.deadlineMillis(), second.deadlineMillis());
            database.call(namespace -> namespace.versionLeases().end(MOUNT, first.id()));
            database.collectGarbage();
            assertEquals("a", list(database, version));
            database.call(namespace -> namespace.versionLeases().end(MOUNT, second.id()));
            database.collectGarbage();
            return list(database, version);
        }));
    }

    @ParameterizedTest
    @EnumSource
    void aRetiredSnapshotKeepsNothing(Kind kind) {
        assertEquals(TOO_OLD, HoldingDatabase.run(kind, HoldBug.NONE, database -> {
            create(database, "a");
            long version = snapshot(database);
            database.collectGarbage();
            assertEquals("a", list(database, version));
            database.call(namespace -> namespace.retireSnapshot(MOUNT, ROOT, version));
            database.collectGarbage();
            return list(database, version);
        }));
    }
}
