package io.nokv.gateway.s3;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.testing.LocalS3Gateway;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.RunSeed;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The gateway over HTTP, without signatures. The AWS SDK has a test of its own, among those of compatibility. */
@Tag(Tier.SYSTEM)
class S3GatewayTest {
    private static final String MOUNT = "default";
    private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    static Path directory;
    private static LocalServer server;
    private static NamespaceClient client;
    private static LocalS3Gateway gateway;

    @BeforeAll
    static void start() throws IOException {
        server = LocalServer.start(directory.resolve("data"));
        String address = server.grpcAddress();
        client = NamespaceClient.connect("127.0.0.1", Integer.parseInt(address.substring(address.indexOf(':') + 1)));
        gateway = LocalS3Gateway.start(client, MOUNT, directory.resolve("s3"), Map.of());
    }

    @AfterAll
    static void stop() {
        gateway.close();
        client.close();
        server.close();
    }

    private static HttpRequest.Builder request(String target) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + gateway.port() + target));
    }

    private static HttpResponse<byte[]> send(HttpRequest.Builder request) throws Exception {
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    private static HttpResponse<byte[]> send(String method, String target, String body) throws Exception {
        return send(request(target).method(method, HttpRequest.BodyPublishers.ofString(body)));
    }

    private static String text(HttpResponse<byte[]> response) {
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    private static void expect(int status, String code, HttpResponse<byte[]> response) {
        assertEquals(status, response.statusCode(), text(response));
        assertTrue(text(response).contains("<Code>" + code + "</Code>"), text(response));
    }

    private static void bucket(String name) throws Exception {
        assertEquals(200, send("PUT", "/" + name, "").statusCode());
    }

    private static List<String> all(String element, String xml) {
        List<String> found = new ArrayList<>();
        Matcher matcher = Pattern.compile("<" + element + ">([^<]*)</" + element + ">").matcher(xml);
        while (matcher.find()) {
            found.add(Uris.decode(matcher.group(1), false));
        }
        return found;
    }

    @Test
    void anObjectWithItsHeadersConditionsAndRanges() throws Exception {
        bucket("one");
        HttpResponse<byte[]> put = send(request("/one/a%20b/c%2Bd").header("Content-Type", "text/plain")
                .header("x-amz-meta-label", "train").header("Content-MD5", "XUFAKrxLKna5cZ2REBfFkg==")
                .PUT(HttpRequest.BodyPublishers.ofString("hello")));
        String etag = "\"5d41402abc4b2a76b9719d911017c592\"";
        assertEquals(etag, put.headers().firstValue("etag").orElseThrow());
        HttpResponse<byte[]> got = send("GET", "/one/a%20b/c%2Bd", "");
        assertEquals("hello", text(got));
        assertEquals("text/plain", got.headers().firstValue("content-type").orElseThrow());
        assertEquals("train", got.headers().firstValue("x-amz-meta-label").orElseThrow());
        long inode = client.lookupPath(MOUNT, "/one/a b/c+d".getBytes(StandardCharsets.UTF_8), true, 0).inode();
        assertArrayEquals("train".getBytes(StandardCharsets.UTF_8),
                client.getXattr(MOUNT, inode, XattrName.of("user.label"), 0));
        HttpResponse<byte[]> head = send(request("/one/a%20b/c%2Bd").HEAD());
        assertEquals("5", head.headers().firstValue("content-length").orElseThrow());
        for (String[] range : new String[][]{{"bytes=1-2", "el"}, {"bytes=3-", "lo"}, {"bytes=-1", "o"},
                {"bytes=4-99", "o"}}) {
            HttpResponse<byte[]> part = send(request("/one/a%20b/c%2Bd").header("Range", range[0]));
            assertEquals(206, part.statusCode());
            assertEquals(range[1], text(part));
        }
        expect(416, "InvalidRange", send(request("/one/a%20b/c%2Bd").header("Range", "bytes=5-")));
        assertEquals(304, send(request("/one/a%20b/c%2Bd").header("If-None-Match", etag)).statusCode());
        expect(412, "PreconditionFailed", send(request("/one/a%20b/c%2Bd").header("If-Match", "\"x\"")));
        expect(400, "BadDigest", send(request("/one/bad").header("Content-MD5", "XUFAKrxLKna5cZ2REBfFkg==")
                .PUT(HttpRequest.BodyPublishers.ofString("other"))));
        expect(404, "NoSuchKey", send("GET", "/one/bad", ""));
        expect(412, "PreconditionFailed", send(request("/one/a%20b/c%2Bd").header("If-None-Match", "*")
                .PUT(HttpRequest.BodyPublishers.ofString("other"))));
        assertEquals("hello", text(send("GET", "/one/a%20b/c%2Bd", "")));
    }

    @Test
    void theQueryInTheManualFindsAnObjectByItsMetadata() throws Exception {
        bucket("labels");
        send(request("/labels/cat").header("x-amz-meta-label", "cat").PUT(HttpRequest.BodyPublishers.ofString("x")));
        String query = Files.readAllLines(SourceTree.resolve("docs/reference/s3.md"))
                .stream()
                .filter(line -> line.startsWith("SELECT ")).findFirst().orElseThrow();
        try (Connection sql = DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress() + "/" + MOUNT);
                ResultSet rows = sql.createStatement().executeQuery(query)) {
            assertTrue(rows.next());
            assertEquals("/labels/cat", rows.getString(1));
        }
    }

    @Test
    void keysThatATreeCannotHold() throws Exception {
        bucket("tree");
        send("PUT", "/tree/a", "x");
        send("PUT", "/tree/d/e", "x");
        expect(409, "PathConflict", send("PUT", "/tree/a/b", "x"));
        expect(409, "PathConflict", send("PUT", "/tree/a/b/c/d", "x"));
        expect(409, "PathConflict", send("PUT", "/tree/a/", ""));
        expect(409, "PathConflict", send("PUT", "/tree/d", "x"));
        expect(400, "InvalidArgument", send("PUT", "/tree/a//b", "x"));
        expect(400, "InvalidArgument", send("PUT", "/tree/%2E%2E/b", "x"));
        expect(400, "InvalidArgument", send("PUT", "/tree/b%00", "x"));
        expect(400, "InvalidArgument", send("PUT", "/tree/f/", "x"));
        expect(400, "KeyTooLongError", send("PUT", "/tree/" + "k".repeat(256), "x"));
        expect(400, "KeyTooLongError", send("PUT", "/tree/" + "k/".repeat(600), ""));
        expect(404, "NoSuchBucket", send("PUT", "/none/a/b", "x"));
        expect(404, "NoSuchBucket", send("GET", "/none?list-type=2", ""));
        expect(409, "BucketNotEmpty", send("DELETE", "/tree", ""));
        expect(409, "BucketAlreadyOwnedByYou", send("PUT", "/tree", ""));
        expect(400, "InvalidBucketName", send("PUT", "/A", ""));
        assertEquals(List.of("a", "d/e"), all("Key", text(send("GET", "/tree?list-type=2", ""))));
        for (String key : List.of("a", "a", "d", "d/e")) {
            assertEquals(204, send("DELETE", "/tree/" + key, "").statusCode());
        }
        assertEquals(204, send("DELETE", "/tree", "").statusCode());
    }

    /** The bytes are where the gateway of release 0.2.0 looked for them. */
    @Test
    void filesOfOthersAreObjects() throws Exception {
        bucket("others");
        long root = client.lookup(MOUNT, Namespace.ROOT_INODE, FileName.of("others"), 0).inode();
        long inode = client.apply(new Mutation.Create(MOUNT, root, FileName.of("f"),
                new NewInode(FileType.FILE, 0644, 0, 0, 6, 0, null, null)), null).entry().inode();
        expect(403, "InvalidObjectState", send("GET", "/others/f", ""));
        Files.writeString(directory.resolve("s3/contents/" + inode), "four");
        assertEquals("four\0\0", text(send("GET", "/others/f", "")));
        assertEquals(200, send(request("/others/g").header("x-amz-copy-source", "others/f")
                .PUT(HttpRequest.BodyPublishers.noBody())).statusCode());
        assertEquals(List.of("f", "g"), all("Key", text(send("GET", "/others", ""))));
        Files.writeString(directory.resolve("s3/outside"), "secret");
        client.apply(new Mutation.SetXattr(MOUNT, inode, XattrName.of("s3.content"),
                "../outside".getBytes(StandardCharsets.UTF_8), Mutation.XattrMode.ANY), null);
        expect(403, "InvalidObjectState", send("GET", "/others/f", ""));
        expect(403, "InvalidObjectState", send(request("/others/h").header("x-amz-copy-source", "others/f")
                .PUT(HttpRequest.BodyPublishers.noBody())));
    }

    @Test
    void versionsAreSnapshots() throws Exception {
        bucket("versions");
        send("PUT", "/versions/a", "old");
        long root = client.lookup(MOUNT, Namespace.ROOT_INODE, FileName.of("versions"), 0).inode();
        SnapshotInfo snapshot = client.snapshotSubtree(MOUNT, root, "one");
        send("PUT", "/versions/a", "new");
        send("PUT", "/versions/b", "later");
        String at = "versionId=" + snapshot.readVersion();
        assertEquals("old", text(send("GET", "/versions/a?" + at, "")));
        client.snapshotSubtree(MOUNT, root, "two");
        for (String page : List.of("", "&max-keys=2")) {
            String listed = text(send("GET", "/versions?versions" + page, ""));
            assertEquals(page.isEmpty() ? List.of("a", "a", "b") : List.of("a", "a"), all("Key", listed));
            assertEquals(List.of("null", Long.toString(snapshot.readVersion())),
                    all("VersionId", listed).subList(0, 2));
            assertEquals(page.isEmpty() ? List.of() : List.of("a"), all("NextKeyMarker", listed));
        }
        assertEquals(List.of("b"), all("Key", text(send("GET", "/versions?versions&key-marker=a", ""))));
        assertEquals("new", text(send("GET", "/versions/a", "")));
        assertEquals(List.of("a"), all("Key", text(send("GET", "/versions?list-type=2&" + at, ""))));
        expect(404, "NoSuchVersion", send("GET", "/versions/b?" + at, ""));
        assertEquals(200, send(request("/versions/c").header("x-amz-copy-source", "/versions/a?" + at)
                .PUT(HttpRequest.BodyPublishers.noBody())).statusCode());
        client.retireSnapshot(MOUNT, root, snapshot.readVersion());
        assertEquals("old", text(send("GET", "/versions/c", "")));
    }

    @Test
    void eventsComeAsLines() throws Exception {
        bucket("events");
        HttpResponse<InputStream> events = HTTP.send(request("/events?events&prefix=a").build(),
                HttpResponse.BodyHandlers.ofInputStream());
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(events.body(), StandardCharsets.UTF_8))) {
            send("PUT", "/events/other", "x");
            send("PUT", "/events/a/b", "one");
            send("PUT", "/events/a/b", "again");
            send("DELETE", "/events/a/b", "");
            for (String expected : List.of("s3:ObjectCreated:Put", "s3:ObjectCreated:Put", "s3:ObjectRemoved:Delete")) {
                String line = lines.readLine();
                while (line.isEmpty()) {
                    line = lines.readLine();
                }
                assertTrue(line.contains("\"eventName\":\"" + expected + "\"") && line.contains("\"key\":\"a/b\""),
                        line);
            }
        }
    }

    /** Gives a file other bytes, and always the same mtime. */
    private static void rewrite(String path, String text) {
        client.apply(Change.of(new Mutation.WriteContent(MOUNT, 0,
                new ContentChange.Replace(Content.inline(text.getBytes(StandardCharsets.UTF_8))), 1L))
                .at(EntryPath.of(path)), null);
    }

    /** Returns the next events up to a removal: the size of each new object, and then the removed key. */
    private static List<String> eventsUntilRemoval(Stream<String> lines) throws IOException {
        List<String> events = new ArrayList<>();
        for (Iterator<String> all = lines.filter(line -> !line.isEmpty()).iterator();;) {
            JsonNode object = new ObjectMapper().readTree(all.next()).at("/Records/0/s3/object");
            events.add(object.get(object.has("size") ? "size" : "key").asText());
            if (!object.has("size")) {
                return events;
            }
        }
    }

    @Test
    void eventsAnnounceNewBytesAndCanBeFiltered() throws Exception {
        bucket("rewritten");
        try (Stream<String> all = HTTP.send(request("/rewritten?events").build(), HttpResponse.BodyHandlers.ofLines())
                .body();
                Stream<String> removals = HTTP.send(request("/rewritten?events=s3:ObjectRemoved:*").build(),
                        HttpResponse.BodyHandlers.ofLines()).body();
                Stream<String> both = HTTP
                        .send(request("/rewritten?events=s3:ObjectCreated:Put&events=s3:ObjectRemoved:*").build(),
                                HttpResponse.BodyHandlers.ofLines())
                        .body()) {
            long inode = client.apply(Change.create(MOUNT, EntryPath.of("/rewritten/f"), NewInode.file(0644)), null)
                    .entry().inode();
            rewrite("/rewritten/f", "one");
            rewrite("/rewritten/f", "two");
            client.apply(new Mutation.SetAttr(MOUNT, inode, 0600, null, null, null, null, 5L, null), null);
            send("DELETE", "/rewritten/f", "");
            assertEquals(List.of("0", "3", "3", "f"), eventsUntilRemoval(all));
            assertEquals(List.of("0", "3", "3", "f"), eventsUntilRemoval(both));
            assertEquals(List.of("f"), eventsUntilRemoval(removals));
        }
    }

    @Test
    void versionsHaveDelimitersDeleteMarkersAndEveryRewrite() throws Exception {
        bucket("history");
        for (String key : List.of("a", "b-1", "b-2", "d/1", "d/2", "e/1", "gone")) {
            send("PUT", "/history/" + key, "x");
        }
        rewrite("/history/a", "one");
        long root = client.lookup(MOUNT, Namespace.ROOT_INODE, FileName.of("history"), 0).inode();
        String old = Long.toString(client.snapshotSubtree(MOUNT, root, "old").readVersion());
        rewrite("/history/a", "two");
        send("DELETE", "/history/e/1", "");
        send("DELETE", "/history/gone", "");
        for (int maxKeys : List.of(1, 2, 1_000)) {
            assertEquals(List.of("a", "a", "b-1", "b-2", "d/", "e/", "gone", "gone"), listVersions("/", maxKeys));
            assertEquals(List.of("a", "a", "b-", "d/1", "d/2", "e/1", "e/1", "gone", "gone"),
                    listVersions("-", maxKeys));
        }
        String gone = text(send("GET", "/history?versions&prefix=gone", ""));
        assertTrue(gone.contains("<DeleteMarker><VersionId>null</VersionId><IsLatest>true</IsLatest>"), gone);
        assertEquals(List.of(old), all("VersionId",
                text(send("GET", "/history?versions&prefix=a&key-marker=a&version-id-marker=null", ""))));
    }

    /** Returns the sorted keys and common prefixes of all pages. */
    private static List<String> listVersions(String delimiter, int maxKeys) throws Exception {
        List<String> names = new ArrayList<>();
        for (String markers = "";;) {
            String page = text(
                    send("GET", "/history?versions&delimiter=" + delimiter + "&max-keys=" + maxKeys + markers, ""));
            List<String> listed = Stream.concat(all("Key", page).stream(), all("Prefix", page).stream())
                    .filter(name -> !name.isEmpty()).toList();
            names.addAll(listed);
            if (!page.contains("<IsTruncated>true")) {
                return names.stream().sorted().toList();
            }
            markers = "&key-marker=" + all("NextKeyMarker", page).getFirst() + "&version-id-marker="
                    + all("NextVersionIdMarker", page).getFirst();
        }
    }

    @Test
    void tenThousandKeysOverPages() throws Exception {
        bucket("many");
        long root = client.lookup(MOUNT, Namespace.ROOT_INODE, FileName.of("many"), 0).inode();
        TreeSet<String> expected = new TreeSet<>();
        for (int half = 0; half < 2; half++) {
            List<MayFail> steps = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                int at = steps.size();
                String directory = "d" + half + "-" + i;
                steps.add(new MayFail(new Mutation.Create(MOUNT, root, FileName.of(directory),
                        NewInode.directory(0755))));
                for (int j = 0; j < 100; j++) {
                    steps.add(new MayFail(new Mutation.Create(MOUNT, Mutation.resultOf(at), FileName.of("f" + j),
                            NewInode.file(0644))));
                    expected.add(directory + "/f" + j);
                }
            }
            assertTrue(client.transact(steps, null).stream().allMatch(result -> result.refusal() == null));
        }
        List<String> keys = new ArrayList<>();
        int pages = 0;
        for (String token = ""; token != null; pages++) {
            String page = text(send("GET", "/many?list-type=2" + token, ""));
            keys.addAll(all("Key", page));
            List<String> next = all("NextContinuationToken", page);
            token = next.isEmpty() ? null : "&continuation-token=" + next.getFirst();
        }
        assertEquals(10, pages);
        assertEquals(List.copyOf(expected), keys);
    }

    /** Directories come and go with their objects meanwhile. */
    @Test
    void clientsMeetAtTheSameKeys() throws Exception {
        bucket("together");
        List<Future<?>> clients = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 8; i++) {
                Random random = new Random(i);
                String value = Integer.toString(i).repeat(1_000);
                clients.add(threads.submit(() -> {
                    for (int j = 0; j < 15; j++) {
                        String key = "/together/a/" + random.nextInt(2) + "/" + random.nextInt(2);
                        assertEquals(200, send("PUT", key, value).statusCode());
                        HttpResponse<byte[]> got = send("GET", key, "");
                        if (got.statusCode() != 404) {
                            assertEquals(200, got.statusCode(), text(got));
                            assertEquals(text(got).substring(0, 1).repeat(1_000), text(got));
                        }
                        assertEquals(204, send("DELETE", key, "").statusCode());
                    }
                    return null;
                }));
            }
        }
        for (Future<?> client : clients) {
            client.get();
        }
        assertEquals(204, send("DELETE", "/together", "").statusCode());
    }

    /** Random keys beside a sorted map, listed with every parameter. */
    @Test
    void randomKeysAsInASortedMap() throws Exception {
        long seed = RunSeed.get();
        Random random = new Random(seed);
        String context = "./nokv test S3GatewayTest#randomKeysAsInASortedMap --seed " + seed;
        bucket("random");
        TreeMap<String, String> model = new TreeMap<>();
        for (int i = 0; i < Tier.size(50, 150); i++) {
            String key = key(random);
            if (random.nextInt(4) == 0) {
                assertEquals(204, send("DELETE", "/random/" + key, "").statusCode(), context);
                model.remove(key);
                continue;
            }
            boolean fits = model.keySet().stream()
                    .noneMatch(other -> other.startsWith(key + "/") || key.startsWith(other + "/"));
            assertEquals(fits ? 200 : 409, send("PUT", "/random/" + key, "v" + i).statusCode(), context);
            if (fits) {
                model.put(key, "v" + i);
            }
        }
        for (Map.Entry<String, String> object : model.entrySet()) {
            assertEquals(object.getValue(), text(send("GET", "/random/" + object.getKey(), "")), context);
        }
        for (int i = 0; i < Tier.size(40, 100); i++) {
            String prefix = random.nextBoolean() ? "" : part(random);
            String delimiter = List.of("", "/", "/", "-", "b/").get(random.nextInt(5));
            String after = random.nextBoolean() ? "" : part(random);
            boolean first = random.nextInt(3) == 0;
            checkListing(model, prefix, delimiter, after, 1 + random.nextInt(9), first, context);
        }
    }

    private static String key(Random random) {
        StringBuilder key = new StringBuilder(part(random));
        while (key.toString().endsWith("/") || key.charAt(0) == '/' || key.indexOf("//") >= 0) {
            key.setLength(0);
            key.append(part(random));
        }
        return key.toString();
    }

    private static String part(Random random) {
        StringBuilder part = new StringBuilder();
        for (int length = 1 + random.nextInt(5); length > 0; length--) {
            part.append("-0ab//".charAt(random.nextInt(6)));
        }
        return part.toString();
    }

    private static void checkListing(TreeMap<String, String> model, String prefix, String delimiter, String after,
            int maxKeys, boolean first, String context) throws Exception {
        TreeSet<String> expected = new TreeSet<>();
        for (String key : model.keySet()) {
            int at = delimiter.isEmpty() ? -1 : key.indexOf(delimiter, prefix.length());
            String common = at < 0 || !key.startsWith(prefix) ? null : key.substring(0, at + delimiter.length());
            if (key.startsWith(prefix) && key.compareTo(after) > 0 && (common == null || !after.startsWith(common))) {
                expected.add(common == null ? key : common);
            }
        }
        List<String> found = new ArrayList<>();
        String target = "/random?max-keys=" + maxKeys + "&prefix=" + prefix + "&delimiter=" + delimiter
                + (first ? "" : "&list-type=2");
        String next = (first ? "&marker=" : "&start-after=") + after;
        while (next != null) {
            String page = text(send("GET", target + next, ""));
            TreeSet<String> together = new TreeSet<>(all("Key", page));
            together.addAll(all("CommonPrefixes", page.replaceAll("</?Prefix>", "")));
            found.addAll(together);
            assertTrue(together.size() <= maxKeys, page);
            List<String> token = all(first ? "NextMarker" : "NextContinuationToken", page);
            assertEquals(page.contains("<IsTruncated>true"), !token.isEmpty(), page);
            next = token.isEmpty() ? null : (first ? "&marker=" : "&continuation-token=") + token.getFirst();
        }
        assertEquals(List.copyOf(expected), found, target + " after " + after + "; " + context);
    }
}
