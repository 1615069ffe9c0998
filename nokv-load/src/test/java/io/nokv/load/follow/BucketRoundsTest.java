package io.nokv.load.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.system.LocalFile;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.load.bucket.BucketListing;
import io.nokv.load.bucket.BucketMirror;
import io.nokv.load.bucket.ObjectEntries;
import io.nokv.load.bucket.S3Address;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.TargetDirectory;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The follower of a bucket counts as caught up only when the directory has the changes that it has received. The test runs its rounds. */
@Tag(Tier.SYSTEM)
class BucketRoundsTest {
    private static final String MOUNT = "live";
    private static final long ROOT = Namespace.ROOT_INODE;

    /** A bucket whose listing has one page. */
    private record MemoryBucket(NavigableMap<String, Long> sizes) implements BucketListing {
        @Override
        public Page list(S3Address prefix, String startAfter, String token) {
            return new Page(sizes.keySet().stream().map(key -> find(new S3Address("b", key))).toList(), null);
        }

        @Override
        public Item find(S3Address object) {
            Long size = sizes.get(object.key());
            return size == null ? null : new Item(object.key(), size, Instant.EPOCH, "e" + size, null, null);
        }

        @Override
        public boolean hasObjects(S3Address prefix) {
            return sizes.keySet().stream().anyMatch(key -> key.startsWith(prefix.key()));
        }

        @Override
        public Metadata metadata(String bucket, Item object) {
            return new Metadata(null, Map.of());
        }

        @Override
        public Map<String, String> tags(String bucket, Item object) {
            return Map.of();
        }
    }

    private final NavigableMap<String, Long> objects = new ConcurrentSkipListMap<>(Map.of("a/old", 60L));
    private final Hints hints = new Hints();
    private NamespaceUnderTest database;
    private Namespace namespace;
    private SourceLease lease;
    private Rounds rounds;

    @BeforeEach
    void follow() {
        database = TestStore.KV.namespace();
        namespace = database.namespace();
        TargetDirectory target = TargetDirectory.existing(namespace, MOUNT, new byte[]{'/'}, false);
        LoadOptions options = new LoadOptions(true, false, false, 50, 2);
        Source claimed = namespace.sources().change(MOUNT, ROOT,
                new SourceChange.Claim("s3://b/", "stdin", "f", 60_000));
        hints.setOpen(true);
        lease = new SourceLease(change -> namespace.sources().change(MOUNT, ROOT, change), claimed, hints);
        Mirror.Context context = new Mirror.Context(namespace, target, options, hints, new Problems(), "");
        rounds = new Rounds(
                new BucketMirror(
                        new ObjectEntries(new MemoryBucket(objects), new S3Address("b", ""), false, false, _ -> {}),
                        context, LocalFile.temporarySpace()),
                lease, context, new Follower.Settings(MOUNT, "/", "s3://b/", "stdin", "f", 3_600_000, 60_000, options),
                _ -> {});
        rounds.next();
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

    private void assertEqualAtTheEnd() {
        hints.end();
        Await.until("the follower has ended", () -> !rounds.next());
        assertEquals(List.copyOf(objects.keySet()), keys());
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
}
