package io.nokv.content;

import static io.nokv.content.ContentDatabase.bytes;
import static io.nokv.content.ContentDatabase.content;
import static io.nokv.content.ContentDatabase.createFile;
import static io.nokv.content.ContentDatabase.setXattr;
import static io.nokv.content.ContentDatabase.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Locations in a directory, and in a small S3 service on the loopback interface that has no versions. */
@Tag(Tier.SYSTEM)
class LocationsTest {
    @AutoClose
    private static final ContentDatabase database = new ContentDatabase();

    @TempDir
    Path directory;
    @AutoClose
    private MountContents files;

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final AtomicInteger brokenResponses = new AtomicInteger();
    private HttpServer service;
    private volatile byte[] object = new byte[0];
    private volatile String etag = "";
    private Path allowed;
    private int names;

    @BeforeEach
    void openContents() throws IOException {
        service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext("/", this::serve);
        service.start();
        allowed = Files.createDirectory(directory.resolve("data"));
        files = database.mount(
                new MountStorage(Files.createDirectory(directory.resolve("blobs")).toString(),
                        List.of("s3://bucket/data", "file://" + allowed),
                        "http://127.0.0.1:" + service.getAddress().getPort(), "us-east-1"),
                ContentOptions.DEFAULT.withS3(S3Settings.DEFAULT.withKeys("id", "secret")));
    }

    @AfterEach
    void stopService() {
        service.stop(0);
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            requests.add(exchange.getRequestURI().toString());
            String[] range = exchange.getRequestHeaders().getFirst("Range").split("[=-]", -1);
            int from = Integer.parseInt(range[1]);
            int to = Math.min(object.length, Integer.parseInt(range[2]) + 1);
            if (from >= to) {
                exchange.sendResponseHeaders(416, -1);
                return;
            }
            exchange.getResponseHeaders().set("ETag", '"' + etag + '"');
            exchange.getResponseHeaders().set("Content-Range", "bytes " + from + "-" + (to - 1) + "/" + object.length);
            exchange.sendResponseHeaders(206, to - from);
            exchange.getResponseBody().write(object, from, to - from - (brokenResponses.getAndDecrement() > 0 ? 1 : 0));
            exchange.getResponseBody().flush();
        }
    }

    private void put(byte[] bytes, String newEtag) {
        object = bytes;
        etag = newEtag;
    }

    private long file(Content content) {
        return createFile(files, "/" + names++, content);
    }

    private void assertFails(MissingBytesException.Kind kind, long inode) {
        assertEquals(kind, assertThrows(MissingBytesException.class, () -> files.readAll(inode, 0),
                content(files, inode).toString()).kind(), content(files, inode).toString());
    }

    @Test
    void noObjectOutsideThePrefixesIsRequested() throws IOException {
        put(new byte[1], "e");
        for (String location : List.of("s3://bucket/database/x", "s3://bucket/data", "s3://bucket2/data/x",
                "s3://bucket/data/../x", "s3://bucket/data/%2E%2e/x", "s3://bucket/data/..%2fx",
                "s3://bucket/data/..\\x", "s3://bucket/data/x/..", "S3://bucket/data/x", "bucket/data/x")) {
            assertFails(MissingBytesException.Kind.FORBIDDEN, file(Content.ofLocation(1, location)));
        }
        assertEquals(List.of(), requests);
        long inode = file(Content.ofLocation(1, "s3a://bucket/data/a b+%41..?versionId=1"));
        assertEquals(1, files.readAll(inode, 0).length);
        assertEquals(List.of("/bucket/data/a%20b%2B%2541..%3FversionId%3D1"), requests);

        files.namespace().contents().setStorage(files.mount(),
                files.stores().storage().withLocationPrefixes(List.of()));
        files.stores().refresh();
        assertFails(MissingBytesException.Kind.FORBIDDEN, inode);
    }

    @Test
    void anOverwrittenObjectIsAnErrorWhateverItsSize() throws IOException {
        String md5 = "a".repeat(32);
        Content location = Content.ofLocation(3, "s3://bucket/data/x");
        long imported = file(location.withChecksum("sha"));
        setXattr(files, imported, "user.etag", md5);
        // The service ignores the version id, so the ETag decides.
        List<Long> inodes = List.of(file(location.withPin("", md5)), file(location.withPin("v1", md5)),
                file(location.withPin("null", md5)), file(location.withChecksum(md5)),
                file(location.withChecksum("etag:" + md5)), imported);
        put("old".getBytes(UTF_8), md5);
        for (long inode : inodes) {
            assertEquals("old", text(files, inode, 0));
        }
        assertFails(MissingBytesException.Kind.CHANGED, file(location.withPin("v1", "")));
        for (String overwritten : List.of("new", "longer", "s", "")) {
            put(overwritten.getBytes(UTF_8), "b".repeat(32));
            inodes.forEach(inode -> assertFails(MissingBytesException.Kind.CHANGED, inode));
        }
    }

    @Test
    void anOverwriteBetweenTwoRangesIsAnErrorEvenWithoutAPin() throws IOException {
        put(bytes(1, 1 << 20), "first");
        brokenResponses.set(2);
        try (ContentReader reader = files.read(file(Content.ofLocation(1 << 20, "s3://bucket/data/x")), 0)) {
            assertArrayEquals(Arrays.copyOf(object, 10), reader.readNBytes(10));
            put(bytes(2, 1 << 20), "second");
            assertEquals(MissingBytesException.Kind.CHANGED,
                    assertThrows(MissingBytesException.class, reader::readAllBytes).kind());
        }
    }

    @Test
    void noFileOutsideThePrefixesIsRead() throws IOException {
        Path outside = Files.writeString(Files.createDirectory(directory.resolve("database")).resolve("x"), "out");
        Path inside = Files.writeString(allowed.resolve("a b%"), "own");
        // A file may not be newer than its entry, whose times come from the manual clock.
        Files.setLastModifiedTime(inside, FileTime.fromMillis(0));
        Files.createSymbolicLink(allowed.resolve("file"), outside);
        Files.createSymbolicLink(allowed.resolve("directory"), directory.resolve("database"));
        Files.createSymbolicLink(allowed.resolve("alias"), inside);
        for (String path : List.of(outside.toString(), allowed + "/../database/x", allowed + "/%2e%2e/database/x",
                allowed + "/..%2Fdatabase/x", allowed + "/file", allowed + "/directory/x", allowed + "/alias%00",
                "localhost" + allowed + "/alias")) {
            assertFails(MissingBytesException.Kind.FORBIDDEN, file(Content.ofLocation(3, "file://" + path)));
        }
        assertEquals("own", text(files, file(Content.ofLocation(3, "file:" + allowed + "/alias")), 0));
        assertFails(MissingBytesException.Kind.MISSING, file(Content.ofLocation(3, "file://" + allowed + "/none")));

        long inode = file(Content.ofLocation(3, inside.toUri().toString()));
        long copied = file(Content.ofLocation(3, inside.toUri().toString()));
        assertEquals("own", text(files, inode, 0));
        files.requireExtents(copied);
        Files.setLastModifiedTime(Files.writeString(inside, "new"), FileTime.from(
                files.namespace().getAttr(files.mount(), inode, 0).ctimeNs() + 1_000_000, TimeUnit.NANOSECONDS));
        assertFails(MissingBytesException.Kind.CHANGED, inode);
        assertEquals("own", text(files, copied, 0));
    }
}
