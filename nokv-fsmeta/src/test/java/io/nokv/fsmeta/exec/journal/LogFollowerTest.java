package io.nokv.fsmeta.exec.journal;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.exec.mount.JournaledMounts;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.txn.NeededVersions;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A journal whose head is no longer a valid cursor continues at the first valid one. The mount's leader is closed, so only the test advances it. */
class LogFollowerTest {
    private static final Mounts.Registered REGISTERED = new Mounts.Registered(MOUNT, 1);

    private final NamespaceUnderTest fs = NamespaceUnderTest.spread(TestStore.KV::open, 2);
    private final Namespace namespace = fs.node(1);

    /** Leaves the head above the last change, where marking the store as restored invalidates it. */
    @BeforeEach
    void recordOneChange() {
        fs.node(0).close();
        namespace.journals().set(MOUNT, 0, 0);
        create("copied");
        fs.clock.passMillis(100);
        follow();
    }

    @AfterEach
    void close() {
        fs.close();
    }

    /** @param marks each invalidates a range that includes the end of the one before */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aLaterOpeningHidesNoCommit(int marks) {
        for (int i = 0; i < marks; i++) {
            invalidateCursorsAfter(100);
        }
        create("first");
        // A search over all versions probes this long range first.
        invalidateCursorsAfter(60_000);
        create("second");

        assertEquals(List.of("CREATE /copied", "CREATE /first", "CREATE /second"), resume());
    }

    @Test
    void theFirstSessionIsNoChange() {
        namespace.createSession(MOUNT, "job", 0);
        invalidateCursorsAfter(100);
        create("first");

        assertEquals(List.of("CREATE /copied", "CREATE /first"), resume());
    }

    @Test
    void aLaterOpeningHidesNoCommitAfterAGap() {
        create("lost");
        fs.runner.history().protect(() -> new NeededVersions(Long.MAX_VALUE, List.of()), () -> Long.MAX_VALUE);
        TestStore.KV.collect(fs);
        create("first");
        invalidateCursorsAfter(100 * 24 * 3_600_000L);
        create("second");

        assertEquals(List.of("CREATE /copied", "GAP", "CREATE /first", "CREATE /second"), resume());
    }

    private void create(String name) {
        fs.clock.passMillis(100);
        namespace.apply(new Mutation.Create(MOUNT, ROOT, FileName.of(name), NewInode.file(0644)), null);
    }

    private void invalidateCursorsAfter(long millis) {
        fs.clock.passMillis(millis);
        ((KvTxnRunner) fs.runner).kv().expireCursorsAfterLastChange();
    }

    private StoredJournal journal() {
        View view = fs.runner.latest();
        return StoredJournal.read(view, REGISTERED.mount(), MOUNT,
                new JournaledMounts(fs.runner).at(view).get(REGISTERED.mount()));
    }

    private void follow() {
        long last = fs.runner.readVersion();
        LogFollower follower = new LogFollower(fs.runner, REGISTERED, journal(), (_, _, _) -> null, () -> {});
        while (!follower.hasReached(last)) {
            follower.advance(last);
        }
    }

    /** Advances the journal from its head, which must be invalid, and returns all its rows. */
    private List<String> resume() {
        long head = journal().head().version();
        assertEquals(FailureCode.VERSION_TOO_OLD, assertThrows(NokvException.class,
                () -> fs.runner.commitLog().changes(head, fs.runner.readVersion()).close()).code());
        follow();
        return namespace.journals().read(MOUNT, JournalQuery.ALL, 100).stream()
                .map(entry -> entry.kind() + (entry.path() == null ? "" : " " + new String(entry.path(), UTF_8)))
                .toList();
    }
}
