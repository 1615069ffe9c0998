package io.nokv.server.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpHandler;
import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Listings and downloads survive temporary failures of S3, and never take a broken response for a complete one. */
@Tag(Tier.SYSTEM)
class S3RetriesTest {
    /** More than the SDK tries by itself. */
    private static final int FAILURES = 4;
    private static final HttpHandler SLOW_DOWN = exchange -> S3Server.error(exchange, 503, "SlowDown");
    private static final byte[] LIST = "path,size\na,1\nb,22\nc,333\n".getBytes(UTF_8);

    @TempDir
    private Path directory;
    private S3Server s3;

    @BeforeEach
    void start() throws IOException {
        s3 = new S3Server(directory);
        for (int i = 100; i < 200; i++) {
            s3.objects.put("tree/" + i, new byte[1]);
        }
        s3.objects.put("list.csv", LIST);
    }

    @AfterEach
    void stop() {
        s3.close();
    }

    private CapturedRun run(String... arguments) {
        return CapturedRun.of(Stream.of(List.of(arguments), s3.arguments(), List.of("--data", directory + "/data"))
                .flatMap(List::stream).toArray(String[]::new));
    }

    private static HttpHandler body(String text) {
        return exchange -> S3Server.send(exchange, 200, text.getBytes(UTF_8));
    }

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), text);
    }

    @Test
    void aListingSurvivesThrottlingAndBrokenPages() {
        s3.script.add(s3::handle);
        s3.script.addAll(Collections.nCopies(Tier.size(FAILURES, 5 * FAILURES), SLOW_DOWN));
        s3.script.addAll(List.of(s3::handle, body("<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Ke"),
                body("<html>maintenance</html>")));
        CapturedRun run = run("import", "s3://bucket/tree").expect(0);
        assertContains(run.out(), "100 entries created");
        assertContains(run.err(), "SlowDown (HTTP 503): failed; retrying");
    }

    @Test
    void aPageThatStaysBrokenDeletesNothing() {
        run("import", "s3://bucket/tree").expect(0);
        s3.script.addAll(List.of(s3::handle, exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        }));
        assertContains(run("import", "s3://bucket/tree", "--delete", "--retry-for", "0s").expect(3).err(),
                "not a complete listing page");
        assertContains(run("import", "s3://bucket/tree").expect(0).out(), "0 entries created, 0 updated");
    }

    @Test
    void aDownloadContinuesWhereItBrokeOff() {
        s3.script.addAll(List.of(exchange -> S3Server.sendObject(exchange, LIST, 14),
                exchange -> S3Server.sendObject(exchange, LIST, 5),
                exchange -> S3Server.sendRange(exchange, LIST, null, 22)));
        CapturedRun run = run("load", "s3://bucket/list.csv").expect(0);
        assertEquals(3, run.err().lines().filter(line -> line.endsWith("; retrying")).count(), run.err());
        assertContains(run("load", "s3://bucket/list.csv", "--sync").expect(0).out(),
                "0 entries created, 0 updated, 0 deleted, 3 unchanged");
    }

    @Test
    void aDownloadNeverMixesTwoObjects() {
        s3.script.add(exchange -> S3Server.sendObject(exchange, "path,size\nx,1\ny,22\nz,333\n".getBytes(UTF_8), 14));
        assertContains(run("load", "s3://bucket/list.csv").expect(1).err(), "the object has changed");
    }

    @Test
    void aWrongAddressIsNotRetried() {
        String missing = run("load", "s3://bucket/typo.csv").expect(1).err();
        assertContains(missing, "NoSuchKey");
        s3.close();
        String unreachable = run("import", "s3://bucket/tree").expect(3).err();
        assertFalse((missing + unreachable).contains("retrying"), missing + unreachable);
    }

    @Test
    void aPrefixWithOnlyEmptyPagesDeletesNothing() {
        run("import", "s3://bucket/tree").expect(0);
        // The pages of a versioned bucket are empty if they have only delete markers.
        HttpHandler emptyPage = body("<ListBucketResult><IsTruncated>true</IsTruncated>"
                + "<NextContinuationToken>a</NextContinuationToken></ListBucketResult>");
        s3.script.addAll(List.of(emptyPage, emptyPage));
        assertContains(run("import", "s3://bucket/gone", "--delete").expect(1).err(), "there is no object below");
        s3.script.addAll(List.of(emptyPage, emptyPage));
        assertContains(run("import", "s3://bucket/tree", "--delete").expect(0).out(), "0 deleted, 100 unchanged");
    }
}
