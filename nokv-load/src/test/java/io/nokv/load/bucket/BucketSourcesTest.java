package io.nokv.load.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import io.nokv.base.system.LocalFile;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.LoadOptions.Reach;
import io.nokv.load.tree.ScanOrigin;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A bucket at one endpoint owns its target. */
@Tag(Tier.INTEGRATION)
final class BucketSourcesTest {
    private static final String MOUNT = NamespaceUnderTest.MOUNT;

    private final NamespaceUnderTest database = TestStore.KV.namespace();

    @AfterEach
    void close() {
        database.close();
    }

    private void importBucket(String endpoint, Reach reach, String... keys) {
        MemoryBucket bucket = new MemoryBucket(100);
        Stream.of(keys).forEach(key -> bucket.sizes.put(key, 1L));
        new BucketImport(new ObjectEntries(bucket, new S3Address("b", ""), false, false, _ -> {}), database.namespace(),
                new LoadOptions(true, true, false, 50, 2).withReach(reach), new LoadCounters(),
                LocalFile.temporarySpace(),
                row -> fail(row.message())).withOrigin(ScanOrigin.ofBucket("s3://b/", endpoint))
                .run(MOUNT, "/".getBytes(UTF_8));
    }

    private void assertRejected(Reason reason, String endpoint, Reach reach, String... keys) {
        List<String> before = names();
        assertEquals(reason,
                assertThrows(NamespaceException.class, () -> importBucket(endpoint, reach, keys)).reason());
        assertEquals(before, names());
    }

    private List<String> names() {
        return database.namespace().readDirPlus(MOUNT, Namespace.ROOT_INODE, null, 100, 0).entries().stream()
                .map(entry -> entry.name().escaped()).toList();
    }

    @Test
    void bucketsOfOneNameAtTwoEndpointsDoNotEraseEachOther() {
        importBucket("one.example", Reach.OWN, "of-one");
        assertRejected(Reason.ALREADY_EXISTS, "two.example", Reach.UNOWNED, "of-two");
        importBucket("two.example", Reach.REPLACED, "of-two");
        assertEquals(List.of("of-two"), names());
    }

    @Test
    void deletedObjectsAreDeletedUnlessTheBucketIsEmpty() {
        importBucket("one.example", Reach.OWN, "gone", "kept");
        importBucket("one.example", Reach.OWN, "kept");
        assertEquals(List.of("kept"), names());
        assertRejected(Reason.NOT_EMPTY, "one.example", Reach.OWN);
        importBucket("one.example", Reach.UNOWNED);
        assertEquals(List.of(), names());
    }
}
