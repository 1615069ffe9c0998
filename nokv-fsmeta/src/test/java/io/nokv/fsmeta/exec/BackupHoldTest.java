package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.BackupHold;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RetainedBytes;
import io.nokv.fsmeta.api.RetainedBytes.Cause;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A hold keeps exactly the blobs that its backup shows. */
class BackupHoldTest {
    private static final Set<BlobId> NONE = Set.of();
    private static final long MONTH_MILLIS = 30 * 86_400_000L;

    private static BackupHold backUp(ContentFixture t, String id, long ttlMillis) {
        t.contents().beginHold(id, "/backups", ttlMillis);
        return t.contents().finishHold(id, "backup-" + id, t.fs.namespace().readVersion());
    }

    private static BlobId newFile(ContentFixture t, String name) {
        BlobId blob = t.upload();
        t.file(ROOT, name, blob);
        return blob;
    }

    @ParameterizedTest
    @CsvSource({"KV,1", "KV,3", "POSTGRES,1"})
    @Tag(Tier.SYSTEM_CASES)
    void itKeepsItsHistoryAndNothingEarlierOrLater(TestStore store, int nodes) {
        if (store == TestStore.POSTGRES) {
            Tier.requireSystem();
        }
        try (ContentFixture t = new ContentFixture(store, nodes)) {
            BlobId earlier = newFile(t, "earlier");
            t.fs.unlink(ROOT, "earlier");
            assertEquals(Set.of(earlier), t.expire());
            BlobId past = newFile(t, "past");
            t.fs.unlink(ROOT, "past");
            BlobId shared = newFile(t, "shared");
            BackupHold first = backUp(t, "first", MONTH_MILLIS);
            BlobId later = newFile(t, "later");
            t.fs.unlink(ROOT, "later");
            assertEquals(Set.of(later), t.expire());
            assertTrue(nodes > 1 || t.fs.runner.history().safePoint() > first.toVersion(), "it keeps no rows");

            BackupHold second = backUp(t, "second", MONTH_MILLIS);
            t.fs.unlink(ROOT, "shared");
            t.fs.reopen();
            assertEquals(List.of(first, second), t.contents().holds());
            assertEquals(NONE, t.expire());
            t.contents().dropHold("second");
            assertEquals(NONE, t.drain());
            t.contents().dropHold("first");
            assertEquals(Set.of(past, shared), t.drain());
        }
    }

    @Test
    void itKeepsTheSnapshotsThatItSawUntilItExpires() {
        try (ContentFixture t = new ContentFixture()) {
            BlobId blob = newFile(t, "f");
            long v1 = t.fs.namespace().snapshotSubtree(MOUNT, ROOT, "v1").readVersion();
            t.fs.unlink(ROOT, "f");
            assertEquals(NONE, t.expire());
            backUp(t, "with v1", MONTH_MILLIS);
            t.fs.namespace().retireSnapshot(MOUNT, ROOT, v1);
            assertEquals(NONE, t.expire());
            BackupHold without = backUp(t, "without v1", 2 * MONTH_MILLIS);
            assertEquals(NONE, t.expire());
            t.fs.clock.passMillis(MONTH_MILLIS);
            assertEquals(Set.of(blob), t.drain());
            assertEquals(List.of(without), t.contents().holds());
        }
    }

    @ParameterizedTest
    @CsvSource({"KV,1", "KV,3", "POSTGRES,1"})
    @Tag(Tier.SYSTEM_CASES)
    void theRetainedBytesNameEachCauseInTurn(TestStore store, int nodes) {
        if (store == TestStore.POSTGRES) {
            Tier.requireSystem();
        }
        try (ContentFixture t = new ContentFixture(store, nodes)) {
            BlobId blob = newFile(t, "f");
            t.file(ROOT, "copy", blob);
            long size = t.fs.namespace().lookup(MOUNT, ROOT, FileName.of("f"), 0).attributes().size();
            BackupHold hold = backUp(t, "h", MONTH_MILLIS);
            long version = t.fs.namespace().snapshotSubtree(MOUNT, ROOT, "v1").readVersion();
            t.fs.unlink(ROOT, "copy");
            assertEquals(List.of(), t.contents().measureRetained(MOUNT));
            t.fs.unlink(ROOT, "f");
            RetainedBytes history = t.contents().measureRetained(MOUNT).getFirst();
            assertEquals(new RetainedBytes(Cause.HISTORY, size, history.untilMillis(), false), history);
            assertTrue(history.untilMillis() > t.fs.clock.wallMillis(), history::toString);
            assertEquals(NONE, t.expire());
            assertTrue(history.untilMillis() <= t.fs.clock.wallMillis(), history::toString);
            assertEquals(List.of(new RetainedBytes(Cause.SNAPSHOTS, size, 0, false)),
                    t.contents().measureRetained(MOUNT));
            t.fs.namespace().retireSnapshot(MOUNT, ROOT, version);
            assertEquals(NONE, t.expire());
            assertEquals(List.of(new RetainedBytes(Cause.BACKUPS, size, hold.expiresAtMillis(), false)),
                    t.contents().measureRetained(MOUNT));
            t.contents().dropHold("h");
            assertEquals(Set.of(blob), t.drain());
            assertEquals(List.of(), t.contents().measureRetained(MOUNT));
        }
    }

    @Test
    void aFinishedHoldIsExtendedButNeverShortened() {
        try (ContentFixture t = new ContentFixture()) {
            BlobId blob = newFile(t, "f");
            BackupHold hold = backUp(t, "h", MONTH_MILLIS);
            t.fs.unlink(ROOT, "f");
            assertEquals(hold, t.contents().beginHold("h", "/backups", 1));
            t.contents().beginHold("h", "/backups", 2 * MONTH_MILLIS);
            t.fs.clock.passMillis(MONTH_MILLIS);
            assertEquals(NONE, t.expire());
            t.fs.clock.passMillis(MONTH_MILLIS);
            assertEquals(Set.of(blob), t.drain());
        }
    }

    @Test
    void anUnfinishedHoldKeepsItsBlobsAndIsNarrowedWhenItFinishes() {
        try (ContentFixture t = new ContentFixture()) {
            BackupHold begun = t.contents().beginHold("slow", "/backups", MONTH_MILLIS);
            assertEquals(begun, t.contents().beginHold("slow", "/backups", 1));
            newFile(t, "inside");
            long version = t.fs.namespace().readVersion();
            BlobId after = newFile(t, "after");
            t.fs.unlink(ROOT, "inside");
            t.fs.unlink(ROOT, "after");
            assertEquals(NONE, t.expire());
            long late = t.fs.namespace().readVersion();
            assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> t.contents().finishHold("slow", "b", late)));
            t.contents().finishHold("slow", "b", version);
            assertEquals(Set.of(after), t.drain());
            t.fs.clock.passMillis(MONTH_MILLIS);
            assertEquals(Reason.NOT_FOUND, refusal(() -> t.contents().finishHold("slow", "b", version)));
            assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> t.contents().beginHold("", "/backups", 1)));
            assertEquals(Reason.INVALID_ARGUMENT, refusal(() -> t.contents().beginHold("h", "/backups", 0)));
        }
    }
}
