package io.nokv.load.follow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.load.bucket.S3Address;
import io.nokv.load.bucket.S3Events;
import io.nokv.load.bucket.Webhook;
import io.nokv.testing.Tier;
import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The events of Lustre and Ceph, written after their documentation. */
class EventFormatsTest {
    private final Hints hints = new Hints();
    private final S3Events events = new S3Events(new S3Address("b", ""), hints);

    @BeforeEach
    void open() {
        hints.setOpen(true);
    }

    @Test
    void aRawChangelogRecordIsNoPath() {
        String lines = "2 01CREAT 15:15:36.687592024 2026.01.09 0x0 t=[0x200000402:0x2:0x0] p=[0x200000402:0x1:0x0] a.jpg\n2 01CREAT\n";
        new LineEvents(new ByteArrayInputStream(lines.getBytes(UTF_8)), List.of("/top/"), '\n', hints, _ -> {}).run();
        assertEquals(Set.of("2 01CREAT"), hints.take().paths().keySet());
        assertEquals(1, hints.rejectedEvents());
    }

    @Test
    void keysFromCephNeedNotBeEncoded() {
        for (String key : List.of("CD4+.fcs", "100%")) {
            assertTrue(events.accept(
                    ("{\"Records\": [{\"eventSource\": \"ceph:s3\", \"s3\": {\"bucket\": {\"name\": \"b\"}, \"object\": {\"key\": \""
                            + key + "\"}}}]}").getBytes(UTF_8)));
            assertTrue(hints.take().paths().containsKey(key));
        }
    }

    @Tag(Tier.SYSTEM)
    @ParameterizedTest
    @CsvSource({"ceph:se:cret, 200", "ceph:wrong, 401", "se:cret, 401"})
    void theTokenCanBeAPassword(String credentials, int status) throws Exception {
        try (Webhook webhook = new Webhook(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), "se:cret",
                events); HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + webhook.port()))
                    .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8)))
                    .build();
            assertEquals(status, client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode());
        }
    }

    @Test
    void anEventCanUseAnyPathOfTheSource() {
        new LineEvents(new ByteArrayInputStream("/p/../link/a\n/real/b\n/really/c\n/real\n".getBytes(UTF_8)),
                List.of("/p/../link/", "/real/"), '\n', hints, _ -> {}).run();
        assertEquals(Map.of("a", false, "b", false, "", false), hints.take().paths());
    }

    @Test
    void aCallFromCloudTrailIsAppliedOrRejected() {
        String call = """
                {"detail": {"eventName": "NAME", "requestParameters": {"bucketName": "b", "key": "a+b"}}}""";
        assertTrue(events.accept(call.replace("NAME", "PutObject").getBytes(UTF_8)));
        assertEquals(Set.of("a+b"), hints.take().paths().keySet());
    }

    @Test
    void aBulkDeletionInCloudTrailNamesItsObjectsAndItsUserWithoutAListing() {
        String user = "arn:aws:iam::111122223333:user/ada";
        assertTrue(events.accept("""
                {"detail": {"eventName": "DeleteObjects", "requestParameters": {"bucketName": "b", "delete": ""},
                "resources": [{"type": "AWS::S3::Object", "ARNPrefix": "arn:aws:s3:::b/"}]}}""".getBytes(UTF_8)));
        String object = """
                {"detail": {"eventName": "DeleteObject", "userIdentity": {"principalId": "AIDA", "arn": "%s"}, "requestParameters": null, %s
                "resources": [{"type": "AWS::S3::Bucket", "ARN": "arn:aws:s3:::b"}, {"type": "AWS::S3::Object", "ARN": "arn:aws:s3:::%s"}]}}""";
        assertTrue(events.accept(object.formatted(user, "", "b/d/a+b").getBytes(UTF_8)));
        assertTrue(
                events.accept(object.formatted(user, "\"errorCode\": \"AccessDenied\",", "b/denied").getBytes(UTF_8)));
        assertTrue(events.accept(object.formatted(user, "", "other/x").getBytes(UTF_8)));
        assertTrue(events.accept("""
                {"detail": {"eventName": "PutObject", "userIdentity": {"invokedBy": "s3.amazonaws.com"},
                "requestParameters": {"bucketName": "b", "key": "new"}}}""".getBytes(UTF_8)));
        Hints.Batch batch = hints.take();
        assertEquals(Set.of("d/a+b", "denied", "new"), batch.paths().keySet());
        assertEquals(Map.of(new Hints.Deed("d/a+b", true), user, new Hints.Deed("new", false), "s3.amazonaws.com"),
                batch.principals());
        assertEquals(0, hints.rejectedEvents());
        assertFalse(hints.takeLoss());
    }

    @ParameterizedTest
    @CsvSource({"false, 59999, false", "false, 60000, true", "true, 0, true"})
    void aQueueLosesEventsIfItIsDeletedOrTheyExpire(boolean isDeleted, long millis, boolean isLost) {
        ManualClock clock = new ManualClock();
        Hints queued = new Hints(1_000, clock);
        queued.queueFailed("first", isDeleted);
        clock.passMillis(millis);
        queued.queueFailed("second", false);
        queued.queueRecovered();
        assertEquals(isLost, queued.takeLoss());
        queued.queueRecovered();
        assertFalse(queued.takeLoss());
    }
}
