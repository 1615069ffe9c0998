package io.nokv.gateway.s3;

import static io.nokv.gateway.SecuredServer.MOUNT;
import static io.nokv.gateway.s3.GatewayFixture.fails;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Random S3 requests on trees with symlinks, snapshots, binary attributes and quotas. All kinds of request must agree on a key and on its limits. */
@Tag(Tier.SYSTEM)
class S3TreeModelTest {
    private static final int ROUNDS = Integer.getInteger("nokv.steps", Tier.size(4, 100));
    private static final List<String> FILES = List.of("f", "a/f", "b/f", "a/d/f");

    private static GatewayFixture t;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        t = new GatewayFixture(directory);
    }

    @AfterAll
    static void stop() {
        t.close();
    }

    private static void inNewBuckets(String prefix, BiConsumer<Random, String> round) {
        TestSeed.check(S3TreeModelTest.class, random -> {
            for (int i = 0; i < ROUNDS; i++) {
                t.bucket(prefix + i, FILES.toArray(String[]::new));
                round.accept(random, prefix + i);
            }
        });
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static void symlink(String bucket, String key, String target) {
        t.own.apply(
                Change.create(MOUNT, EntryPath.of("/" + bucket + "/" + key), NewInode.symlink(target.getBytes(UTF_8))),
                null);
    }

    /** Returns the bytes of the listed objects by the rest of their keys. */
    private static Map<String, String> read(String bucket, String prefix) {
        Map<String, String> objects = new TreeMap<>();
        for (S3Object listed : t.s3.listObjectsV2(list -> list.bucket(bucket).prefix(prefix)).contents()) {
            String bytes = t.get(bucket, listed.key());
            assertEquals(bytes.length(), listed.size(), listed.key());
            objects.put(listed.key().substring(prefix.length()), bytes);
        }
        return objects;
    }

    @Test
    void listingsVersionsAndRenamesAgreeWithReads() {
        inNewBuckets("links", (random, bucket) -> {
            String target = pick(random, FILES);
            // A symlink keeps its text, so one that names the moved prefix would break.
            symlink(bucket, "a/d/link",
                    random.nextBoolean() && !target.startsWith("a/d/")
                            ? "../../" + target
                            : Path.of("a/d").relativize(Path.of(target)).toString());
            symlink(bucket, "latest", "a/d");
            Map<String, String> expected = new TreeMap<>(Map.of("f", "a/d/f", "link", target));
            Set<Map.Entry<String, String>> versions = new HashSet<>(Map.copyOf(expected).entrySet());
            for (String bytes : List.of("1", "22")) {
                t.own.snapshotSubtree(MOUNT, t.inode("/" + bucket), "");
                String key = pick(random, List.of(target, "a/d/f"));
                t.put(bucket, key, bytes);
                expected.replaceAll((name, old) -> key.equals(name.equals("f") ? "a/d/f" : target) ? bytes : old);
                versions.addAll(Map.copyOf(expected).entrySet());
            }
            String prefix = pick(random, List.of("latest/", "a/d/"));
            assertEquals(expected, read(bucket, prefix), prefix);
            assertEquals(versions, versions(bucket, prefix, 1 + random.nextInt(4)), prefix);

            String moved = pick(random, List.of("b/d/", "d/", "b/e/d/"));
            try {
                t.rename(bucket, "a/d/", moved);
            } catch (AwsServiceException e) {
                assertEquals("InvalidRequest", e.awsErrorDetails().errorCode());
                moved = "a/d/";
            }
            assertEquals(expected, read(bucket, moved), moved + " with a link to " + target);
        });
    }

    private static Set<Map.Entry<String, String>> versions(String bucket, String prefix, int page) {
        return t.s3.listObjectVersionsPaginator(list -> list.bucket(bucket).prefix(prefix).maxKeys(page)).versions()
                .stream()
                .map(one -> Map.entry(one.key().substring(prefix.length()),
                        t.s3.getObjectAsBytes(get -> get.bucket(bucket).key(one.key()).versionId(one.versionId()))
                                .asUtf8String()))
                .collect(Collectors.toSet());
    }

    @Test
    void aCopyKeepsAnyKeyAndAttribute() {
        inNewBuckets("bytes", (random, bucket) -> {
            byte[] value = new byte[random.nextInt(40)];
            random.nextBytes(value);
            XattrName name = XattrName.of(pick(random, List.of("user.a", "user.A", "s3.tag.a")));
            t.own.apply(new Mutation.SetXattr(MOUNT, t.inode("/" + bucket + "/f"), name, value, Mutation.XattrMode.ANY),
                    null);
            String key = "k" + (char) random.nextInt(1, '/') + (char) random.nextInt(0x80, 0x800);
            t.s3.copyObject(
                    copy -> copy.sourceBucket(bucket).sourceKey("f").destinationBucket(bucket).destinationKey(key));
            assertArrayEquals(value, t.own.getXattr(MOUNT, t.inode("/" + bucket + "/" + key), name, 0));
            assertEquals(key, t.s3.listObjectsV2(list -> list.bucket(bucket).prefix("k").encodingType("url")).contents()
                    .getFirst().key());
        });
    }

    @Test
    void stagedBytesFitEveryKindOfQuota() {
        // The object has too many extents for a part to share them.
        t.bucket("source");
        t.put("source", "large", "x".repeat(9 << 20));
        inNewBuckets("quota", (random, bucket) -> {
            // A replaced file keeps its owner.
            t.own.apply(new Mutation.SetAttr(MOUNT, t.inode("/" + bucket + "/a/f"), null, 7, 7, null, null, null, null),
                    null);
            long scope = pick(random, List.of(t.inode("/" + bucket), t.inode("/" + bucket + "/a"), QuotaScope.ofUser(7),
                    QuotaScope.ofGroup(7)));
            t.server.namespace().setQuota(MOUNT, scope, 100, 0);
            try {
                stageParts(random, bucket, QuotaScope.isOwner(scope) ? "a/f" : "a/new/f", 100);
            } finally {
                t.server.namespace().setQuota(MOUNT, scope, 0, 0);
            }
        });
    }

    private static void stageParts(Random random, String bucket, String key, int limit) {
        String id = t.s3.createMultipartUpload(create -> create.bucket(bucket).key(key)).uploadId();
        Map<Integer, Integer> parts = new HashMap<>();
        for (int step = 0; step < 5; step++) {
            int number = 1 + random.nextInt(3);
            int room = limit + parts.getOrDefault(number, 0) - parts.values().stream().mapToInt(size -> size).sum();
            int size = pick(random, List.of(room, room + 1, room / 2));
            Runnable upload = () -> t.s3.uploadPart(
                    part -> part.bucket(bucket).key(key).uploadId(id).partNumber(number),
                    RequestBody.fromBytes(new byte[size]));
            if (size > room) {
                fails("QuotaExceeded", upload::run);
            } else {
                upload.run();
                parts.put(number, size);
            }
        }
        String message = fails("QuotaExceeded",
                () -> t.s3.uploadPartCopy(copy -> copy.sourceBucket("source").sourceKey("large")
                        .destinationBucket(bucket).destinationKey(key).uploadId(id).partNumber(4)))
                .getMessage();
        assertTrue(message.startsWith("a body of"), "the copy was stored before its rejection: " + message);
        t.s3.abortMultipartUpload(abort -> abort.bucket(bucket).key(key).uploadId(id));
    }
}
