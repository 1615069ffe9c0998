package io.nokv.gateway.s3;

import static io.nokv.gateway.EmbeddedNamespace.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.sync.RequestBody;

/** The calls, syncs and blob requests of signed S3 requests. */
@Tag(Tier.SYSTEM)
class S3BudgetsTest {
    private static final int ROUNDS = 5;

    private record Cost(long calls, long syncs, long blobReads, long blobWrites) {}

    @TempDir
    static Path directory;
    private static GatewayFixture t;

    @BeforeAll
    static void start() throws IOException {
        t = new GatewayFixture(directory);
    }

    @AfterAll
    static void stop() {
        t.close();
    }

    /** Returns the lowest calls and syncs of several rounds, which leaves out background work and the leases that many uploads share. */
    private static Cost cost(IntConsumer request) {
        Cost least = new Cost(Long.MAX_VALUE, Long.MAX_VALUE, 0, 0);
        for (int round = 0; round < ROUNDS; round++) {
            calls();
            long syncs = t.server.syncs();
            long reads = t.contents.traffic().reads();
            long writes = t.contents.traffic().writes();
            request.accept(round);
            least = new Cost(Math.min(least.calls, calls()), Math.min(least.syncs, t.server.syncs() - syncs),
                    Math.max(least.blobReads, t.contents.traffic().reads() - reads),
                    Math.max(least.blobWrites, t.contents.traffic().writes() - writes));
        }
        return least;
    }

    private static long calls() {
        return Stream.of(t.userCalls, t.ownCalls).flatMap(calls -> calls.take("mount").values().stream())
                .mapToLong(count -> count).sum();
    }

    @ParameterizedTest
    @CsvSource({"4096, 1, 0", "4097, 2, 1", "3145728, 2, 3"})
    void putAndGet(int bytes, int putCalls, int blobs) {
        String bucket = "size" + bytes;
        String text = "x".repeat(bytes);
        t.bucket(bucket, "a/b/c/");
        assertEquals(new Cost(putCalls, 1, 0, blobs), cost(i -> t.put(bucket, "a/b/c/" + i, text)));
        assertEquals(new Cost(1, 0, blobs, 0), cost(i -> assertEquals(text, t.get(bucket, "a/b/c/" + i))));
    }

    @ParameterizedTest
    @ValueSource(ints = {5_000, 9 << 20})
    void aPartTakesThreeCalls(int bytes) {
        String bucket = "part" + bytes;
        t.bucket(bucket, "a/b/c/");
        String id = t.s3.createMultipartUpload(begin -> begin.bucket(bucket).key("a/b/c/d")).uploadId();
        RequestBody body = RequestBody.fromBytes(new byte[bytes]);
        assertEquals(3,
                cost(i -> t.s3.uploadPart(part -> part.bucket(bucket).key("a/b/c/d").uploadId(id).partNumber(i + 1),
                        body)).calls);
    }

    @Test
    void listRenameAndDeleteObjects() {
        t.bucket("many");
        for (int round = 0; round < ROUNDS; round++) {
            t.own.transact(keys("old" + round).stream()
                    .map(key -> Change.create(MOUNT, EntryPath.of("/many/" + key), NewInode.file(0644))
                            .creatingParents(NewInode.directory(0755)))
                    .toList(), null);
        }
        assertEquals(new Cost(3, 0, 0, 0), cost(_ -> assertEquals(1_000, t.list("many").size())));
        assertEquals(new Cost(1, 1, 0, 0), cost(i -> t.rename("many", "old" + i + "/", "new" + i + "/")));
        assertEquals(new Cost(3, 1, 0, 0), cost(i -> t.delete("many", keys("new" + i))));
        assertEquals(List.of(), t.list("many"));
    }

    private static List<String> keys(String prefix) {
        return IntStream.range(0, 1_000).mapToObj(i -> prefix + "/" + i % 10 + "/" + i).toList();
    }

    /** The server batches the calls and syncs of a pipeline. */
    @Test
    void theRequestsOfAKeyShareAPipeline() throws Exception {
        t.bucket("shared", "f");
        t.inode("/shared/f");
        assertEquals(2, t.server.pipelines());
    }
}
