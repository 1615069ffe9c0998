package io.nokv.fsmeta.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.base.error.NokvException;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.fsmeta.runtime.PostgresRelay.Fault;
import io.nokv.fsmeta.runtime.PostgresRelay.Point;
import io.nokv.fsmeta.runtime.PostgresRelay.Timing;
import io.nokv.fsmeta.runtime.SharedStores.Server;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.staged.StagedCommit;
import io.nokv.kv.store.WriteSet;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A large transaction of one active server, as another sees it. It replaces a, deletes b, creates c and checks d. */
@Tag(Tier.SYSTEM)
class PostgresStagingTest {
    private static final String BEFORE = "[a=old, b=old, d=old]";
    private static final String AFTER = "[a=new, c=new, d=old]";

    private final SharedStores stores = new SharedStores(2, null);
    private final Server other = stores.get(0);
    private final Server owner = stores.get(1);
    private final WriteSet rest;
    private final StagedCommit large;

    PostgresStagingTest() {
        assertInstanceOf(CommitOutcome.Committed.class, put("old", "a", "b", "d").commit());
        Timestamp readTs = owner.kv().readVersion();
        rest = new WriteSet(readTs, List.of(), null, Topics.NONE);
        large = owner.kv().staging().begin().apply(readTs);
        assertNull(large.stage(0,
                List.of(new Mutation.Put(bytes("a"), bytes("new"), 0), new Mutation.Delete(bytes("b")))));
        assertNull(large.stage(0,
                List.of(new Mutation.Insert(bytes("c"), bytes("new"), 0), new Mutation.Check(bytes("d")))));
    }

    @AfterEach
    void close() {
        stores.close();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private Txn put(String value, String... keys) {
        Txn txn = other.runner().begin();
        for (String key : keys) {
            txn.put(bytes(key), bytes(value));
        }
        return txn;
    }

    private static String rows(View view) {
        List<String> all = new ArrayList<>();
        try (View.Rows rows = view.scan(bytes("a"), bytes("e"), false)) {
            while (rows.next()) {
                all.add(new String(rows.key(), UTF_8) + "=" + new String(rows.value(), UTF_8));
            }
        }
        return all.toString();
    }

    private void awaitResolution() {
        Await.until("the resolution", () -> stores.count("SELECT count(*) FROM nokv.segments") == 0);
        assertEquals(0, stores.count("SELECT count(*) FROM nokv.rows WHERE staged IS NOT NULL"));
    }

    @Test
    void itTakesEffectAtOnceAndOnlyWritersOfItsKeysWait() {
        Txn unrelated = put("free", "z");
        unrelated.check(bytes("d"));
        assertInstanceOf(CommitOutcome.Committed.class, unrelated.commit());
        View before = other.runner().latest();
        assertEquals(BEFORE, rows(before));
        CompletableFuture<CommitOutcome> waiter = CompletableFuture.supplyAsync(put("late", "a")::commit,
                Thread::startVirtualThread);

        AtomicBoolean cut = new AtomicBoolean();
        owner.relay().inject(
                request -> request.point() == Point.COMMIT && !cut.getAndSet(true) ? Fault.cut(Timing.AFTER) : null);
        long version = assertInstanceOf(CommitAnswer.Committed.class, large.commit(rest)).commitTs().value();
        assertEquals(AFTER, rows(other.runner().latest()));
        assertInstanceOf(CommitOutcome.Conflict.class, waiter.join());
        large.close();
        awaitResolution();
        assertEquals(BEFORE, rows(before));
        assertEquals(BEFORE, rows(other.runner().viewAt(version - 1)));
        assertEquals(version, other.runner().latest().versionOf(bytes("c")));
    }

    @Test
    void anotherServerRollsItBackWhenItsServerHasLeft() {
        owner.runner().close();
        assertInstanceOf(CommitOutcome.Committed.class, put("old", "a", "d").commit());
        awaitResolution();
        assertEquals(BEFORE, rows(other.runner().latest()));
    }

    @Test
    void anotherServerCompletesItWhenItsServerHasLeftAfterTheCommit() {
        assertInstanceOf(CommitAnswer.Committed.class, large.commit(rest));
        owner.runner().close();
        other.kv().collectGarbage();
        awaitResolution();
        assertEquals(AFTER, rows(other.runner().latest()));
    }

    @Test
    void itCannotCommitAfterAnAbort() {
        stores.execute("INSERT INTO nokv.decisions SELECT DISTINCT txn, 0 FROM nokv.segments");
        assertThrows(NokvException.class, () -> large.commit(rest));
        assertEquals(BEFORE, rows(other.runner().latest()));
    }
}
