package io.nokv.load.follow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.system.LocalFile;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.load.bucket.BucketMirror;
import io.nokv.load.bucket.MemoryBucket;
import io.nokv.load.bucket.ObjectEntries;
import io.nokv.load.bucket.S3Address;
import io.nokv.load.bucket.S3Events;
import io.nokv.load.input.InputException;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.ScanOrigin;
import io.nokv.load.tree.ScanRecord;
import io.nokv.load.tree.TargetDirectory;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The follower of a bucket counts as caught up only when the directory has the changes that it has received. The test runs its rounds. */
@Tag(Tier.SYSTEM)
class BucketRoundsTest {
    private static final String MOUNT = "live";
    private static final long ROOT = Namespace.ROOT_INODE;

    private final MemoryBucket bucket = new MemoryBucket(2);
    private final NavigableMap<String, Long> objects = bucket.sizes;
    private final Hints hints = new Hints();
    private NamespaceUnderTest database;
    private Namespace namespace;
    private SourceLease lease;
    private Rounds rounds;

    @BeforeEach
    void follow() {
        objects.put("a/old", 60L);
        database = TestStore.KV.namespace();
        namespace = database.namespace();
        TargetDirectory target = TargetDirectory.existing(namespace, MOUNT, new byte[]{'/'}, false);
        LoadOptions options = new LoadOptions(true, false, false, 50, 2);
        target.scanWith(namespace,
                new ScanRecord.Settings(ScanOrigin.of("s3://b/"), Import.Kind.FOLLOWER, options, true, _ -> {}));
        Source claimed = namespace.sources().change(MOUNT, ROOT,
                new SourceChange.Claim("s3://b/", "stdin", "f", 60_000));
        hints.setOpen(true);
        lease = new SourceLease(change -> namespace.sources().change(MOUNT, ROOT, change), claimed, hints);
        Mirror.Context context = new Mirror.Context(namespace, target, options, hints, new Problems(hints::now), "",
                claimed.scans(), hints.now());
        rounds = new Rounds(
                new BucketMirror(
                        new ObjectEntries(bucket, new S3Address("b", ""), true, false, _ -> {}),
                        context, LocalFile.temporarySpace()),
                lease, context, new Follower.Settings(MOUNT, "/", "s3://b/", "stdin", "f", 3_600_000, 60_000, options),
                _ -> {});
        assertNull(obstacle(true));
        assertEquals(List.of("a/old"), keys());
    }

    @AfterEach
    void close() {
        lease.close();
        database.close();
    }

    private List<String> keys() {
        return namespace
                .listSubtree(MOUNT, ROOT,
                        new TreeRange(new byte[0], new byte[0], new byte[0], TreeRange.Directories.EMPTY), List.of(),
                        100, 0)
                .items().stream().map(item -> BytePaths.of(item.key())).toList();
    }

    private Source state() {
        return namespace.sources().list(MOUNT, 0).getFirst();
    }

    /** Runs rounds until a new request is answered, and returns why it fails, or null. */
    private String obstacle(boolean isComplete) {
        long request = namespace.sources().change(MOUNT, ROOT, new SourceChange.Request(isComplete)).requests().last();
        Await.until("the follower's answer", () -> rounds.next() && state().isAnswered(request, isComplete));
        return state().obstacle(request, isComplete, "");
    }

    @Test
    void aComparisonCountsTheRejectedKeys() {
        objects.put("a//b", 1L);
        obstacle(true);
        assertEquals(1, namespace.sources().imports(MOUNT, 0).getFirst().coverage().rejectedKeys());
    }

    private void assertEqualAtTheEnd() {
        hints.end();
        Await.until("the follower has ended", () -> !rounds.next());
        assertEquals(List.copyOf(objects.keySet()), keys());
    }

    @Test
    void theJournalNamesThePrincipalOfAnEvent() {
        namespace.journals().set(MOUNT, 0, 0);
        S3Events events = new S3Events(new S3Address("b", ""), hints);
        String record = "{'Records': [{'eventName': '%s', 'userIdentity': {'principalId': '%s'},"
                + " 's3': {'bucket': {'name': 'b'}, 'object': {'key': '%s'}}}]}";
        objects.remove("a/old");
        objects.putAll(Map.of("a/new", 1L, "a/bridged", 2L, "a/again", 3L));
        for (String message : List.of(record.formatted("s3:ObjectRemoved:Delete", "AWS:ada", "a/old"),
                record.formatted("ObjectCreated:Put", "zoë", "a/new"),
                // A client has written this object again, and that event is late.
                record.formatted("ObjectRemoved:Delete", "AWS:ada", "a/again"),
                "{'detail-type': 'Object Created', 'detail': {'requester': '123456789012', 'bucket': {'name': 'b'},"
                        + " 'object': {'key': 'a/bridged'}}}")) {
            assertTrue(events.accept(message.replace('\'', '"').getBytes(UTF_8)));
        }
        assertEqualAtTheEnd();
        assertEquals(
                List.of("CREATE /a/again ", "CREATE /a/bridged 123456789012", "CREATE /a/new zoë",
                        "DELETE /a/old AWS:ada"),
                namespace.journals().read(MOUNT, JournalQuery.ALL.withPathPrefix(BytePaths.bytes("/a/")), 100).stream()
                        .map(change -> change.kind() + " " + BytePaths.of(change.path()) + " " + change.principal())
                        .sorted().toList());
    }

    @Test
    void anEmptiedDirectoryKeepsItsQuotaOrItsMode() {
        objects.putAll(Map.of("b/plain/old", 1L, "c/old", 1L, "other", 1L));
        assertNull(obstacle(true));
        long limited = namespace.lookup(MOUNT, ROOT, FileName.of("a"), 0).inode();
        namespace.setQuota(MOUNT, limited, 100, 0);
        namespace.apply(new Mutation.SetAttr(MOUNT, namespace.lookup(MOUNT, ROOT, FileName.of("b"), 0).inode(), 0700,
                null, null, null, null, null, null), null);
        objects.headMap("other").clear();
        assertNull(obstacle(true));
        assertNull(obstacle(true));
        assertEquals(List.of("a/", "b/", "other"), keys());
        assertEquals(100, namespace.quota(MOUNT, limited).limitBytes());
    }

    @Test
    void aStoredTimeStaysIfTheNewObjectHasItToo() {
        bucket.userMetadata = Map.of("mtime", "1");
        assertNull(obstacle(true));
        objects.put("a/old", 61L);
        hints.add("a/old", false);
        rounds.next();
        Entry file = namespace.stat(MOUNT, EntryPath.of("/a/old"), 0).entry();
        assertEquals(61, file.attributes().size());
        assertEquals("1", new String(namespace.getXattr(MOUNT, file.inode(), XattrName.of("user.mtime"), 0), UTF_8));
    }

    @Test
    void aTreeInTheLastRecordIsApplied() {
        objects.put("tree/new", 1L);
        hints.add("tree", true);
        assertEqualAtTheEnd();
    }

    @Test
    void aTreeBesideARenameIsApplied() {
        objects.put("a/new", objects.remove("a/old"));
        objects.put("tree/new", 1L);
        hints.move("a/old", "a/new");
        hints.add("tree", true);
        rounds.next();
        assertEqualAtTheEnd();
    }

    @Test
    void theRenameOfAPrefixIsApplied() {
        objects.put("b/old", objects.remove("a/old"));
        hints.move("a", "b");
        rounds.next();
        assertEqualAtTheEnd();
    }

    @Test
    void aComparisonMakesRoomInAFullQuota() {
        namespace.setQuota(MOUNT, ROOT, 100, 0);
        objects.put("a/new", objects.remove("a/old"));
        hints.add("a/new", false);
        assertEqualAtTheEnd();
    }

    @Test
    void anObjectWhoseHeadIsDeniedIsSetAside() {
        objects.putAll(Map.of("a/before", 1L, "a/secret", 1L, "a/then", 1L, "b//odd", 1L));
        bucket.onRequest = request -> {
            if (request.equals("head a/secret")) {
                throw new InputException("cannot read s3://b/a/secret: HTTP 403");
            }
        };
        assertEquals("cannot read s3://b/a/secret: HTTP 403", obstacle(true));
        assertEquals(List.of("a/before", "a/old", "a/secret", "a/then"), keys());
        assertEquals(List.of("a/secret", "b//odd"),
                state().problems().stream().map(SourceHealth.Problem::path).toList());

        bucket.onRequest = _ -> {};
        assertNull(obstacle(false));
        assertEquals(List.of("b//odd"), state().problems().stream().map(SourceHealth.Problem::path).toList());
    }

    @Test
    void anOutageIsReportedBesideAnOddKeyAndFailsAWait() {
        objects.put("b//odd", 1L);
        assertNull(obstacle(true));
        bucket.onRequest = _ -> {
            throw new InputException("the service is down");
        };
        assertEquals("the service is down", obstacle(false));
        assertTrue(state().problem().matches("the service is down; cannot load the key .*"), state().problem());

        bucket.onRequest = _ -> {};
        assertNull(obstacle(false));
        assertEquals(1, state().problems().size());
    }

    @Test
    void aFollowerThatHangsIsReported() {
        lease.close();
        Source claimed = namespace.sources().change(MOUNT, ROOT,
                new SourceChange.Claim("s3://b/", "stdin", "f", 60_000));
        lease = new SourceLease(change -> namespace.sources().change(MOUNT, ROOT, change), claimed, hints, 1);
        Await.until("the problem", () -> state().problem().contains("the source may not be responding"));
    }

    @Test
    void problemsAreBoundedAndOnlyAComparisonClosesTheUnlistedOnes() {
        Problems problems = new Problems(hints::now);
        for (int i = 0; i < 1_500; i++) {
            problems.rejected("f" + i, "x".repeat(5_000));
        }
        assertTrue(problems.hasUnlisted());
        assertEquals(1_000, problems.setAside().size());
        Source claimed = namespace.sources().change(MOUNT, ROOT,
                new SourceChange.Claim("s3://b/", "stdin", "f", 60_000));
        Source stored = namespace.sources().change(MOUNT, ROOT,
                new SourceChange.Report(claimed.lease().token(), 0, -1, 0, "", "", false,
                        SourceHealth.UNKNOWN.with(problems.report(), SourceHealth.Answers.NONE)));
        assertTrue(stored.problems().getLast().failsWaits() && stored.problems().getLast().path().isEmpty());

        problems.endRetry(hints.now());
        assertTrue(problems.failsWaits());
        problems.endComparison(hints.now());
        assertFalse(problems.failsWaits());
    }

    @Test
    void aKeyFromEventBridgeIsCheckedInBothForms() {
        objects.putAll(Map.of("c++/main.cc", 1L, "a b", 1L, "100%", 1L));
        S3Events events = new S3Events(new S3Address("b", ""), hints);
        for (String key : List.of("c++/main.cc", "a+b", "100%")) {
            assertTrue(events.accept(
                    ("{\"detail\": {\"bucket\": {\"name\": \"b\"}, \"object\": {\"key\": \"" + key + "\"}}}")
                            .getBytes(UTF_8)));
        }
        bucket.onRequest = request -> assertFalse(request.startsWith("list"), "a comparison has run");
        assertNull(obstacle(false));
        assertEquals(List.copyOf(objects.keySet()), keys());
    }

    @Test
    void aPageThatWasListedAheadUndoesNoLaterEvent() {
        objects.putAll(Map.of("b", 1L, "c", 1L, "d", 1L, "e", 1L));
        assertNull(obstacle(true));
        AtomicBoolean isListed = new AtomicBoolean();
        bucket.onPage = page -> isListed.set(page.nextToken() == null);
        hints.lose();
        rounds.next();
        Await.until("the last page is listed", isListed::get);
        objects.remove("e");
        hints.add("e", false);
        assertNull(obstacle(false));
        assertEquals(List.copyOf(objects.keySet()), keys());
    }
}
