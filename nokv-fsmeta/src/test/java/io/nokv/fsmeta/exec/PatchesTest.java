package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.PatchBatch;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.Uploads;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The staging and the publication of patches. */
@Tag(Tier.SYSTEM_CASES)
class PatchesTest {
    private ContentFixture t;
    private long ds;
    private long file;
    private int serial;

    private void open(TestStore store) {
        t = new ContentFixture(store, 1);
        ds = t.fs.mkdir(ROOT, "ds");
        file = t.fs.file(t.fs.mkdir(ds, "deep"), "old", 1);
    }

    @AfterEach
    void close() {
        if (t != null) {
            t.close();
        }
    }

    private Drafts drafts() {
        return t.fs.namespace().drafts();
    }

    private Patch stage(Drafts as, List<PatchEdit> edits) {
        serial++;
        Patch patch = new Patch(ds, serial, serial, t.fs.namespace().readVersion(),
                new CommitLabel("v" + serial, "", ""));
        as.stagePatch(MOUNT, patch, 0, edits);
        return patch;
    }

    private Reason publish(Drafts as, Patch patch) {
        return refusal(() -> as.publishPatch(MOUNT, patch, _ -> {}));
    }

    private static List<PatchEdit> fileOf(long size, BlobId blob) {
        return PatchEdit.file("new", 0644, 5, Content.ofExtents(size, List.of(new Extent(0, size, blob, 0))));
    }

    @ParameterizedTest
    @EnumSource(TestStore.class)
    void aWriteAtAnyMomentFailsThePatchOnlyInItsDirectory(TestStore store) {
        open(store);
        long outside = t.fs.file(ROOT, "outside", 1);
        AtomicInteger calls = new AtomicInteger();
        for (int moment = 1; calls.get() >= moment - 1; moment++) {
            int race = moment;
            Patch patch = stage(drafts(), fileOf(10, t.upload()));
            calls.set(0);
            Reason reason = refusal(() -> drafts().publishPatch(MOUNT, patch, _ -> {
                if (calls.incrementAndGet() == race) {
                    t.fs.resize(file, 1 + race);
                }
            }));
            assertEquals(calls.get() >= race ? Reason.CONDITION_FAILED : null, reason, "moment " + race);
        }
        Patch patch = stage(drafts(), fileOf(10, t.upload()));
        long commit = drafts().publishPatch(MOUNT, patch, _ -> t.fs.resize(outside, calls.incrementAndGet()));
        assertEquals(commit, t.fs.namespace().resolveVersion(MOUNT, patch.label().name(), null).version());
        assertEquals(commit, drafts().publishPatch(MOUNT, patch, _ -> {}));
    }

    @Test
    void aPatchSurvivesACrashAndExpiresWithItsUploads() {
        open(TestStore.KV);
        BlobId abandoned = t.upload();
        Patch expiring = stage(drafts(), fileOf(10, abandoned));
        Content many = Content.ofExtents(30_000, ContentFixture.sparse(0, Content.MAX_EXTENTS + 1, t.upload()))
                .withChecksum("sum");
        Patch kept = stage(drafts(), PatchEdit.file("many", 0644, 5, many));
        t.fs.crash();
        t.fs.clock.passMillis(2 * Uploads.DEFAULT_LEASE_MILLIS);
        assertEquals(Set.of(), t.drain());
        assertNull(publish(drafts(), kept));
        assertEquals(many, t.read(t.inodeOf("/ds/many")));
        t.fs.clock.passMillis(Patch.LIFETIME_MILLIS);
        assertEquals(Set.of(abandoned), t.expire());
        assertEquals(Reason.NOT_FOUND, publish(drafts(), expiring));
    }

    @Test
    void nobodyElseReadsOrPublishesAPatch() {
        open(TestStore.KV);
        t.fs.namespace().users().create("admin", null, true);
        t.fs.namespace().users().create("ann", null, false);
        t.fs.namespace().users().grant("ann", MOUNT, ds, Privilege.WRITE);
        AccessControl access = new AccessControl(t.fs.namespace(), true);
        long before = t.fs.namespace().readVersion();
        Patch patch = stage(access.as("ann").drafts(), fileOf(10, t.upload()));
        try (Rows<Difference> changes = t.fs.namespace().diff(MOUNT, ROOT, before, 0, _ -> {})) {
            assertNull(changes.next());
        }
        assertEquals(PatchBatch.NONE, access.as("admin").drafts().readPatch(MOUNT, ds, patch.id(), 0));
        assertEquals(Reason.NOT_FOUND, publish(access.as("admin").drafts(), patch));
        assertEquals(1, access.as("ann").drafts().readPatch(MOUNT, ds, patch.id(), 0).edits().size());
        assertNull(publish(access.as("ann").drafts(), patch));
    }

    @Test
    void noEditLeavesTheDirectory() {
        open(TestStore.KV);
        for (String path : List.of("../x", "/x", "", "deep/./old")) {
            assertNotNull(refusal(() -> stage(drafts(), List.of(PatchEdit.remove(path)))), path);
            assertNotNull(refusal(() -> stage(drafts(), List.of(PatchEdit.rename("deep", path)))), path);
        }
        assertEquals(Reason.NOT_FOUND,
                publish(drafts(), stage(drafts(),
                        List.of(PatchEdit.symlink("up", ".."), PatchEdit.directory("up/x", 0755, null)))));
        assertEquals(Reason.NOT_FOUND, refusal(() -> t.inodeOf("/ds/up")));
    }

    @Test
    void aQuotaBoundsWhatIsStagedAndTheResult() {
        open(TestStore.KV);
        t.fs.namespace().setQuota(MOUNT, ds, 100, 0);
        assertEquals(Reason.QUOTA_EXCEEDED, refusal(() -> stage(drafts(), fileOf(101, t.upload()))));
        BlobId discarded = t.upload();
        Patch abandoned = stage(drafts(), fileOf(100, discarded));
        assertEquals(Reason.QUOTA_EXCEEDED, publish(drafts(), abandoned));
        Patch next = stage(drafts(), fileOf(99, t.upload()));
        assertEquals(Reason.NOT_FOUND, publish(drafts(), abandoned));
        assertEquals(Set.of(discarded), t.drain());
        assertNull(publish(drafts(), next));
    }

    @Test
    void restartsReleaseTheUploadsThatNoAttemptCanReuse() {
        open(TestStore.KV);
        BlobId reused = t.upload();
        List<BlobId> own = List.of(t.upload(), t.upload(), t.upload(), t.upload());
        for (int attempt = 0; attempt < own.size(); attempt++) {
            Patch patch = new Patch(ds, 1, attempt + 1, t.fs.namespace().readVersion(), new CommitLabel("v", "", ""));
            drafts().stagePatch(MOUNT, patch, 0, fileOf(10, own.get(attempt)));
            assertEquals(attempt < 2 ? Set.of() : Set.of(own.get(attempt - 2)), t.drain());
            drafts().stagePatch(MOUNT, patch, 1, fileOf(10, reused));
        }
        t.fs.namespace().setQuota(MOUNT, ds, 100, 0);
        serial = 1;
        assertNull(publish(drafts(), stage(drafts(), fileOf(99, t.upload()))));
        assertEquals(Set.of(reused, own.get(2), own.get(3)), t.drain());
    }
}
