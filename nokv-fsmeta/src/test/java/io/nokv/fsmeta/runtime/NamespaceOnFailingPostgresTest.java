package io.nokv.fsmeta.runtime;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.runtime.PostgresRelay.Fault;
import io.nokv.fsmeta.runtime.PostgresRelay.Point;
import io.nokv.fsmeta.runtime.PostgresRelay.Timing;
import io.nokv.kv.KvOptions;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.kv.postgres.PostgresKv;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The database fails in the middle of a call of the namespace, which keeps running afterwards. */
@Tag(Tier.SYSTEM)
class NamespaceOnFailingPostgresTest {
    private final InstalledPostgres postgres = InstalledPostgres.shared();
    private final PostgresRelay relay = new PostgresRelay(postgres.port());
    private final PostgresAddress address = relay.address(postgres.database());
    /** Without a row cache, so that every read can fail. */
    private NamespaceUnderTest fs = open();

    private NamespaceUnderTest open() {
        return NamespaceUnderTest.open(ports -> new KvTxnRunner(
                PostgresKv.open(address, null, 0, "a test", KvOptions.defaults(), ports, _ -> {})));
    }

    @AfterEach
    void close() {
        relay.heal();
        fs.close();
        relay.close();
    }

    private String describe() {
        LocalNamespace namespace = fs.namespace();
        return List.of(namespace.users().all(), namespace.mounts(), namespace.quotas(MOUNT),
                namespace.quota(MOUNT, ROOT), namespace.snapshots(MOUNT), namespace.sessions(MOUNT),
                namespace.authorities(MOUNT), namespace.indexes(MOUNT).size(),
                namespace.readDirPlus(MOUNT, ROOT, null, 100, 0).entries().stream()
                        .map(entry -> entry.name() + ":" + entry.attributes().size()).toList())
                .toString();
    }

    private static Reason failureOf(Runnable call) {
        try {
            return NamespaceUnderTest.refusal(call);
        } catch (NokvException e) {
            return Reason.of(e.code());
        }
    }

    /**
     * Lets the database fail from the first statement of {@code call} on, then from the second, and so on, until the call succeeds. A failed call
     * must have changed nothing, and a successful one must be in both the caches and the database.
     */
    private void failAtEachStatement(String name, Runnable call) {
        String before = describe();
        for (int healthy = 0;; healthy++) {
            AtomicInteger left = new AtomicInteger(healthy);
            relay.inject(request -> (request.point() == Point.READ || request.point() == Point.COMMIT)
                    && left.getAndDecrement() <= 0 ? Fault.error(Timing.BEFORE, "42501") : null);
            Reason failure = failureOf(call);
            relay.heal();
            String where = name + " after " + healthy + " statements";
            String cached = describe();
            fs.reopen();
            assertEquals(describe(), cached, where);
            if (failure == null) {
                assertNotEquals(before, cached, where);
                return;
            }
            assertEquals(Reason.IO_ERROR, failure, where);
            assertEquals(before, cached, where);
        }
    }

    /** Runs {@code sql} for each table of the store, atomically. */
    private void forEachTable(String sql) throws SQLException {
        postgres.execute(address.database(), PostgresLostCommitsTest.TABLES.stream().map(sql::formatted)
                .collect(Collectors.joining(";", "BEGIN; LOCK nokv.store;", "; COMMIT")));
    }

    @Test
    void aCursorOfALostCommitStaysExpiredAfterLaterCommits() throws SQLException {
        long kept = fs.namespace().apply(create("kept"), null).version();
        forEachTable("CREATE TABLE saved_%1$s AS TABLE nokv.%1$s");
        long lost = fs.namespace().apply(create("lost"), null).version();
        forEachTable("DELETE FROM nokv.%1$s; INSERT INTO nokv.%1$s TABLE saved_%1$s");
        assertEquals(Reason.OVERLOADED, failureOf(() -> fs.namespace().readDirPlus(MOUNT, ROOT, null, 100, 0)));
        fs.close();

        fs = open();
        MutationResult later = fs.namespace().apply(create("later"), null);
        assertTrue(later.version() > lost);
        assertEquals(Reason.WATCH_EXPIRED, failureOf(() -> fs.namespace().watch(MOUNT, ROOT, lost, 100).close()));
        try (Namespace.Watch watch = fs.namespace().watch(MOUNT, ROOT, kept, 100)) {
            assertEquals(later.entry().inode(), watch.next(0).inode());
        }
    }

    private static Mutation create(String name) {
        return new Mutation.Create(MOUNT, ROOT, FileName.of(name), NewInode.file(0644));
    }

    @Test
    void changesOfUsersAreAtomic() {
        failAtEachStatement("create", () -> fs.namespace().users().create("root", null, true));
        fs.namespace().users().create("ann", null, false);
        failAtEachStatement("grant", () -> fs.namespace().users().grant("ann", MOUNT, ROOT, Privilege.WRITE));
        failAtEachStatement("revoke", () -> fs.namespace().users().grant("ann", MOUNT, ROOT, null));
        failAtEachStatement("drop", () -> fs.namespace().users().drop("ann"));
    }

    @Test
    void changesOfMountsAreAtomic() {
        failAtEachStatement("register", () -> fs.namespace().registerMount("other"));
        failAtEachStatement("retire", () -> fs.namespace().retireMount("other"));
        failAtEachStatement("index", () -> fs.namespace().createIndex(MOUNT, "i", XattrName.of("user.a")));
        failAtEachStatement("drop index", () -> fs.namespace().dropIndex(MOUNT, "i"));
    }

    @Test
    void changesOfQuotasAreAtomic() {
        long directory = fs.mkdir(ROOT, "d");
        fs.file(directory, "f", 10);
        fs.namespace().setQuota(MOUNT, directory, 50, 50);
        failAtEachStatement("quota", () -> fs.namespace().setQuota(MOUNT, directory, 100, 100));
        failAtEachStatement("create", () -> fs.file(directory, "g", 20));
        failAtEachStatement("rename", () -> fs.rename(directory, "g", ROOT, "g"));
        failAtEachStatement("remove quota", () -> fs.namespace().setQuota(MOUNT, directory, 0, 0));
    }

    /** A new quota takes two commits. */
    @Test
    void aQuotaThatIsListedAfterAFailureIsEnforced() {
        long directory = fs.mkdir(ROOT, "d");
        long file = fs.file(directory, "f", 10);
        AtomicInteger commits = new AtomicInteger();
        relay.inject(request -> request.point() == Point.COMMIT && commits.incrementAndGet() == 2
                ? Fault.error(Timing.BEFORE, "53100")
                : null);
        assertEquals(Reason.NO_SPACE, failureOf(() -> fs.namespace().setQuota(MOUNT, directory, 100, 100)));
        assertEquals(100, fs.namespace().quota(MOUNT, directory).limitBytes());
        Await.until("the quota to be enforced", () -> failureOf(() -> {
            fs.resize(file, 10);
            fs.resize(file, 1_000);
        }) == Reason.QUOTA_EXCEEDED);
    }

    @Test
    void changesOfTreesSnapshotsAndSessionsAreAtomic() {
        long directory = fs.mkdir(ROOT, "d");
        fs.file(directory, "f", 10);
        failAtEachStatement("snapshot", () -> fs.namespace().snapshotSubtree(MOUNT, directory, "s"));
        failAtEachStatement("session", () -> fs.namespace().createSession(MOUNT, "client", 0));
        long session = fs.namespace().sessions(MOUNT).getFirst().id();
        failAtEachStatement("end of session", () -> fs.namespace().destroySession(MOUNT, session));
        failAtEachStatement("remove", () -> fs.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of("d"))));
    }

    @Test
    void aRestoreThatExceedsTheDatabasesLimitIsSplit() {
        long directory = fs.mkdir(ROOT, "d");
        for (int i = 0; i < 40; i++) {
            fs.apply(new Mutation.SetXattr(MOUNT, fs.file(directory, "f" + i), XattrName.of("user.a"),
                    new byte[64 << 10], Mutation.XattrMode.CREATE));
        }
        long version = fs.namespace().snapshotSubtree(MOUNT, directory, "s").readVersion();
        for (int i = 0; i < 40; i++) {
            fs.unlink(directory, "f" + i);
        }
        relay.inject(request -> request.bytes() > 1 << 20 ? Fault.error(Timing.BEFORE, "54000") : null);
        assertNull(NamespaceUnderTest.refusal(
                () -> fs.namespace().restoreSubtree(MOUNT, directory, version, RestoreResult.Missing.RECREATE,
                        _ -> {})));
        assertEquals(40, fs.namespace().readDirPlus(MOUNT, directory, null, 100, 0).entries().size());
    }
}
