package io.nokv.server.console;

import static io.nokv.server.console.ActionsBrowserTest.TEXT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.server.cli.UserShell;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The tasks of a dataset's owner in Chromium. The user ada has a grant only on the dataset, whose versions are real pushes: v2 and side descend from v1,
 * and merged from both.
 */
@Tag(Tier.SYSTEM)
class DatasetBrowserTest {
    private static final String DATASET = "/datasets/samples";
    private static final String SCRIPT = "<svg xmlns='http://www.w3.org/2000/svg' onload='document.title=1'><script>document.title=1</script></svg>";
    private static final byte[] WEIGHTS = new byte[(5 << 20) + 3];

    @RegisterExtension
    static final SharedBrowser BROWSER = new SharedBrowser();

    @TempDir
    private static Path directory;
    private static LocalServer server;
    private static LocalNamespace namespace;
    private static ConsoleRequests root;
    private static Browser browser;

    @BeforeAll
    static void start() throws IOException {
        browser = BROWSER.get();
        UserShell home = UserShell.at(directory.resolve("home"));
        UserShell admin = home.cd("server");
        admin.ok("init");
        server = LocalServer.start(admin.file("nokv-data"));
        namespace = server.database().namespace();
        UserShell work = home.cd("work");
        work.ok("init --url nokv://" + server.grpcAddress());
        Path images = work.cd("samples/images").directory();
        new Random(1).nextBytes(WEIGHTS);
        Files.write(work.file("samples/weights.bin"), WEIGHTS);
        Files.writeString(work.file("samples/notes.txt"), lines(20) + TEXT + "\n");
        Files.writeString(work.file("samples/page.html"), SCRIPT);
        Files.writeString(work.file("samples/labels.csv"),
                "file,Actions\r\n\"a,1\",\"<b>\"\"x\"\"\ny\"\r\n" + "b,day\r\n".repeat(50_000));
        Files.writeString(images.resolve("latin.csv"), "name;price\nJosé;£3\n", StandardCharsets.ISO_8859_1);
        Files.writeString(images.resolve("utf16.tsv"), "\ufeffname\tprice\nJosé\t£3\n", StandardCharsets.UTF_16LE);
        for (int i = 0; i < 12; i++) {
            Files.write(images.resolve("%02d.png".formatted(i)), Pictures.plain(40, 30, i));
        }
        Files.writeString(images.resolve("disguised.png"), SCRIPT);
        Files.writeString(images.resolve("logo.svg"), SCRIPT);
        work.ok("track samples " + DATASET + " --label v1 -m first");
        Files.writeString(work.file("samples/notes.txt"), lines(20).replace("line 10\n", "ten\nnew\n") + TEXT + "\n");
        Files.write(images.resolve("00.png"), Pictures.plain(20, 10, 200));
        work.ok("push --label v2 -m second");
        work.ok("pull samples@v1");
        Files.writeString(work.file("samples/side.txt"), "side");
        work.ok("push --label side");
        work.ok("merge v2 --label merged");
        new ConsoleRequests(server.httpAddress(), null).write("CREATE USER root SUPERUSER PASSWORD 'p'");
        root = new ConsoleRequests(server.httpAddress(), "root:p");
        root.write(
                """
                        INSERT INTO files (path, type) VALUES ('/home/ben', 'DIRECTORY'), ('/home/ben/samples-draft', 'DIRECTORY');
                        CREATE USER ada PASSWORD 'p'; GRANT ALL ON DIRECTORY '@' TO ada;
                        CREATE USER ben PASSWORD 'p'; GRANT ALL ON DIRECTORY '@' TO ben; GRANT ALL ON DIRECTORY '/home/ben' TO ben;
                        CREATE USER uma PASSWORD 'p' UID 1000 GID 1000; GRANT SELECT ON MOUNT "default" TO uma"""
                        .replace("@", DATASET));
    }

    private static String lines(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(n -> "line " + n + "\n").collect(Collectors.joining());
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @AfterEach
    void noScriptFailed() {
        assertEquals(List.of(), browser.scriptFailures());
    }

    private static void open(String user, String page) throws Exception {
        browser.logIn(user + ":p");
        browser.show("http://" + server.httpAddress() + "/console/", page);
    }

    /** Returns the width, the height and the blue value of each canvas. */
    private static String canvases(String selector) throws Exception {
        return browser
                .value("[...document.querySelectorAll('" + selector + " canvas')].map((c) => `${c.width}x${c.height}"
                        + " ${c.getContext('2d').getImageData(0, 0, 1, 1).data[2]}`).join()")
                .asText();
    }

    private static long inode(String path) {
        return namespace.lookupPath("default", path.getBytes(UTF_8), false, 0).inode();
    }

    private static void setContent(String path, Content content) {
        namespace.apply(new Mutation.WriteContent("default", inode(path), new ContentChange.Replace(content)), null);
    }

    @Test
    void downloadsAFileOfSeveralRequests(@TempDir Path downloads) throws Exception {
        browser.saveDownloadsIn(downloads);
        open("ada", "files?path=" + DATASET + "&select=weights.bin");
        browser.await(".preview", "neither an image nor UTF-8 text");
        browser.click(".details button", "Download");
        Path file = downloads.resolve("weights.bin");
        Await.until("the download", () -> Files.exists(file) && Files.size(file) == WEIGHTS.length);
        assertArrayEquals(WEIGHTS, Files.readAllBytes(file));
    }

    @Test
    void previewsTextAndCsvAndRunsNoMarkup() throws Exception {
        open("ada", "files?path=" + DATASET + "&select=notes.txt");
        browser.await(".preview pre", "line 20\n" + TEXT);
        browser.click(".listing a", "page.html");
        browser.await(".preview pre", SCRIPT);
        browser.click(".listing a", "labels.csv");
        browser.click(".details:has(table) a", "Open");
        browser.await("section.details .preview", "The first 200 rows");
        assertEquals(List.of("file", "Actions", "a,1", "<b>\"x\"\\u000ay", "b", "day"),
                browser.texts(".preview :is(th, td)").subList(0, 6));
        browser.assertFitsAPhone();
        open("ada", "files?path=" + DATASET + "/images/logo.svg");
        browser.await(".preview pre", SCRIPT);
        open("ada", "files?path=" + DATASET + "/images/disguised.png");
        browser.await(".preview", "cannot decode");
        assertEquals("Files – NoKV", browser.value("document.title").asText());
    }

    @Test
    void previewsTheEncodingsOfSpreadsheets() throws Exception {
        for (List<String> file : List.of(List.of("latin.csv", "Windows-1252"), List.of("utf16.tsv", "UTF-16LE"))) {
            open("ada", "files?path=" + DATASET + "/images/" + file.getFirst());
            browser.await(".preview", "is shown as " + file.getLast());
            assertEquals(List.of("name", "price", "José", "£3"), browser.texts(".preview :is(th, td)"));
        }
    }

    @Test
    void showsAGridOfImages() throws Exception {
        browser.look(1280, 900, "light");
        open("ada", "files?path=" + DATASET + "/images");
        browser.click(".choice label", "Images");
        browser.await(".gallery:not(:has(.frame:empty)) li:last-child", "No previewdisguised.png");
        assertEquals("20x10 200," + IntStream.range(1, 12).mapToObj(i -> "40x30 " + i).collect(Collectors.joining(",")),
                canvases(".gallery"));
        browser.click(".gallery a", "07.png");
        browser.await(".preview", "40 × 30 pixels");
        assertEquals("40x30 7", canvases(".preview"));
        browser.assertFitsAPhone();
    }

    @Test
    void theHistoryHasParentsAndLeadsToAChangedFileBesideItsEarlierVersion() throws Exception {
        open("ada", "versions?path=" + DATASET);
        browser.await(".complete td.parents", "");
        assertEquals(List.of("sidev2", "v1", "v1", ""), browser.texts("td.parents"));
        assertEquals(List.of("second", "first"),
                browser.texts(".message").stream().filter(text -> !text.startsWith("Merge")).toList());
        browser.click("td.parents a", "side");
        browser.click(".differences tr:has([href*='notes.txt']) a", "Compare");
        browser.await("[aria-label=Lines] h2", "1 line removed, 2 added");
        assertEquals(List.of("line 10"), browser.texts(".lines del"));
        assertEquals(List.of("ten", "new"), browser.texts(".lines ins"));
        assertEquals(List.of("6 unchanged lines", "8 unchanged lines"), browser.texts(".lines .skipped"));
        browser.assertFitsAPhone();

        open("ada", "files?path=" + DATASET + "/images/00.png");
        browser.choose("#since", "v1");
        browser.await(".sides:not(:has(.loading))", "20 × 10 pixels");
        assertEquals("40x30 0,20x10 200", canvases(".sides"));
    }

    @Test
    void aPushedEditIsOneChange() throws Exception {
        open("ada", "files?path=" + DATASET);
        browser.choose("#since", "v1");
        browser.await(".differences h2", "differences");
        assertEquals(List.of("Changed", "Changed", "Created"),
                browser.texts(".differences tr:has([aria-label=file]) .badge"));
    }

    @Test
    void aRetiredVersionStaysInTheHistory() throws Exception {
        root.write("INSERT INTO files (path) VALUES ('/old/f'); UPDATE files SET xattrs ="
                + " '{\"user.nokv.history.0\": \"5: a\\n7 5: b\\n\"}' WHERE path = '/old';");
        namespace.createFixedSnapshot("default", inode("/old"), "c", "Parents: 7", "root", false);
        open("root", "versions?path=/old");
        browser.await(".complete tr:has(.past)", "b retireda");
        assertEquals(List.of("b", "a", ""), browser.texts("td.parents"));
        assertEquals(List.of(), browser.texts("td.parents a"));
    }

    @Test
    void aDraftIsOfferedOnlyWhereTheUserMayCreateIt() throws Exception {
        open("ben", "versions?path=" + DATASET);
        browser.click("body:not(:has([aria-busy])) [aria-label=Drafts] button", "Create draft");
        browser.click("dialog [type=submit]", "");
        browser.await("#done", "Created the draft /home/ben/samples-draft-2");
        setContent("/home/ben/samples-draft-2/side.txt", Content.inline("edited".getBytes(UTF_8)));
        browser.click("body:not(:has([aria-busy])) [aria-label=Drafts] a", "Review");
        browser.click("[aria-label=Changes] a", "Compare");
        browser.await(".lines tr:has(del):has(ins)", "side (no line break)1edited");

        open("ada", "versions?path=" + DATASET);
        browser.await("[aria-label=Drafts]", "Ask an administrator for a grant");
        assertEquals(List.of(), browser.texts("[aria-label=Drafts] button"));
    }

    @Test
    void theComparisonOfLinesIsMinimal() throws Exception {
        open("ada", "overview");
        assertEquals("",
                browser.value(
                        """
                                import('./lines.js').then(({ alignLines }) => {
                                  let seed = 1;
                                  const next = (bound) => (seed = seed * 48271 % 2147483647) % bound;
                                  const text = () => Array.from({ length: next(14) }, () => next(3));
                                  for (let round = 0; round < 2000; round++) {
                                    const [a, b] = [text(), text()];
                                    const longest = a.reduce((above, x) => b.reduce((row, y, j) =>
                                      [...row, x === y ? above[j] + 1 : Math.max(row[j], above[j + 1])], [0]), [0, ...b.map(() => 0)]).at(-1);
                                    const rows = alignLines(a, b);
                                    const indexes = (side) => rows.map((row) => row[side]).filter((i) => i !== null).join();
                                    if (indexes('before') !== [...a.keys()].join() || indexes('after') !== [...b.keys()].join()
                                      || rows.filter((row) => row.isSame && a[row.before] === b[row.after]).length !== longest) {
                                      return `${a} and ${b}`;
                                    }
                                  }
                                  return '';
                                })""")
                        .asText());
    }

    private static HttpResponse<byte[]> content(HttpClient client, String user, String query) throws Exception {
        return client.send(HttpRequest
                .newBuilder(URI.create("http://" + server.httpAddress() + "/console/api/content?path=" + query))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString((user + ":p").getBytes(UTF_8)))
                .build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    @Test
    void bytesNeedTheRightsOfAServedRead() throws Exception {
        String weights = DATASET + "/weights.bin";
        Extent stored = namespace.contents().read("default", inode(weights), 0, 0, 1, 0).content().extents().getFirst();
        root.write("INSERT INTO files (path, mode, size) VALUES ('/private/sparse', 384, 0),"
                + " ('/private/location', 420, 0), ('/private/indexed', 420, 9)");
        setContent("/private/sparse", Content.ofExtents(10, List.of(stored.clip(1, 4).at(5))));
        setContent("/private/location",
                Content.ofLocation(4, Files.writeString(directory.resolve("local"), "text").toUri().toString()));
        try (HttpClient client = HttpClient.newHttpClient()) {
            assertArrayEquals(new byte[]{0, 0, WEIGHTS[1], WEIGHTS[2], WEIGHTS[3], 0, 0},
                    content(client, "root", "/private/sparse&offset=3").body());
            assertArrayEquals(Arrays.copyOfRange(WEIGHTS, WEIGHTS.length - 2, WEIGHTS.length),
                    content(client, "uma", weights + "&offset=" + (WEIGHTS.length - 2)).body());
            assertEquals(0, content(client, "ada", weights + "&offset=" + Long.MAX_VALUE).body().length);
            HttpResponse<byte[]> page = content(client, "ada", DATASET + "/page.html");
            assertEquals(SCRIPT, new String(page.body(), UTF_8));
            assertEquals(List.of("application/octet-stream", "nosniff", "attachment", "default-src 'none'; sandbox"),
                    List.of("Content-Type", "X-Content-Type-Options", "Content-Disposition", "Content-Security-Policy")
                            .stream().map(name -> page.headers().firstValue(name).orElse("")).toList());

            assertEquals(404, content(client, "ada", "/private/sparse").statusCode());
            assertEquals(403, content(client, "uma", "/private/sparse").statusCode());
            for (String invalid : List.of("/private/location", "/private/indexed", "/private",
                    weights + "&length=" + ((2 << 20) + 1), weights + "&offset=-1")) {
                assertEquals(400, content(client, "root", invalid).statusCode(), invalid);
            }
            assertTrue(root.get("entry?path=" + weights).json().at("/content/unavailable").isNull());
            namespace.contents().setOption("default", MountOption.SERVE_BLOBS, false);
            try {
                assertEquals(403, content(client, "root", weights).statusCode());
                assertFalse(root.get("entry?path=" + weights).json().at("/content/unavailable").isNull());
            } finally {
                namespace.contents().setOption("default", MountOption.SERVE_BLOBS, true);
            }
        }
    }
}
