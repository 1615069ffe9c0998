package io.nokv.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Delays;
import io.nokv.testing.Jvm;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints the time in which Chromium draws each page with all its figures, for an administrator and for two users with a grant on the whole tree, one of whom has a uid. The server is
 * a process of its own. {@code -Dnokv.entries=N} sets the number of files, which is a million by default.
 */
@Tag(Tier.SLOW)
class ConsoleBenchmarkTest {
    private static final int FILES = Integer.getInteger("nokv.entries", 1_000_000);
    private static final int REPEATS = 3;
    /** Longer than the pause before the server fills its column cache. */
    private static final Duration IDLE = Duration.ofSeconds(3);
    private static final List<String> USERS = List.of("admin", "ada", "uma");
    private static final List<String> EXTENSIONS = List.of("jpg", "json", "parquet", "log", "wav", "txt", "tar");
    private static final String ALL = String.format(Locale.ROOT, "%,d files", FILES);
    private static final String LARGEST = "&sort=size&order=desc";

    /** A page, and a part of the text that it must have. */
    private record Page(String title, String address, String expected) {}

    @RegisterExtension
    static final SharedBrowser BROWSER = new SharedBrowser();

    @TempDir
    private Path directory;

    /** Lists a tenth of the files in one directory, and the others in directories of 100, which belong to 40 projects. */
    private static void writeList(Path list) throws IOException {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        try (Writer out = Files.newBufferedWriter(list)) {
            out.write("path,size,allocated_bytes,uid,owner_name,mtime,atime\n");
            for (int i = 0; i < FILES; i++) {
                long size = (i + 1L) * 654_435_761 % 1_000_000_007;
                String parent = i < FILES / 10 ? "flat" : "project-" + i / 100 % 40 + "/run-" + i / 100;
                String extension = i % 10_000 == 7 ? "ckpt" : EXTENSIONS.get(i % EXTENSIONS.size());
                out.write(parent + "/part-" + i + "." + extension + "," + size + "," + (size + 4095) / 4096 * 4096 + ","
                        + (1000 + i % 50) + ",user" + i % 50 + "," + now.minus(size % 2000, ChronoUnit.DAYS) + ","
                        + now.minus(size % 500, ChronoUnit.DAYS) + "\n");
            }
        }
    }

    private static List<Page> pages(String snapshot) {
        String files = "files?path=/data";
        String space = "space?path=/data";
        return List.of(new Page("Sources", "sources", ALL),
                new Page("Files, with the sizes of directories", files, "project-9"),
                new Page("Files, directories by size", files + LARGEST, "project-9"),
                new Page("Files, a tenth of all by size", files + "/flat" + LARGEST, "part-"),
                new Page("Search for `*.ckpt`", files + "&search=*.ckpt", "part-7.ckpt"),
                new Page("Search for a part of a name", files + "&search=t-7.c", "part-7.ckpt"),
                new Page("Search by size, age and owner", files + "&larger=100M&older=365&owner=user7", "part-"),
                new Page("The largest files", files + "&find=below" + LARGEST, ALL),
                new Page("The largest files of an owner", files + "&owner=user7" + LARGEST, "part-"),
                new Page("Differences from a snapshot", files + "&since=" + snapshot, "100 differences"),
                new Page("Space by directory", space, ALL), new Page("Space by owner", space + "&by=owner", ALL),
                new Page("Space by extension", space + "&by=extension", ALL),
                new Page("Space by modification", space + "&by=age", ALL),
                new Page("Space by access", space + "&by=age&time=atime", ALL),
                new Page("Space of an owner by directory", space + "&owner=user7", "project-9"),
                new Page("Space compared with a snapshot", space + "&since=" + snapshot, "since the snapshot"),
                new Page("Versions", "versions?path=/data", ALL), new Page("SQL", "sql", "Tables"),
                new Page("Pipelines", "pipelines", "Consumers"), new Page("Trash", "trash", "Trash"),
                new Page("Quotas", "quotas", "Quotas"), new Page("Overview", "overview", "Ready"),
                new Page("Users", "users", "/data"), new Page("History", "history", "/data"),
                new Page("Sessions", "sessions", "Sessions"), new Page("Statements", "statements", "Running"),
                new Page("Hot directories", "hot", "Hot"), new Page("Nodes", "nodes", "Nodes"));
    }

    /** Draws a page, checks it, and returns the milliseconds until its last figure. */
    private static double draw(Browser browser, Page page) throws Exception {
        double millis = browser.value("""
                new Promise((done) => {
                  const main = document.getElementById('main');
                  main.replaceChildren();
                  const start = performance.now();
                  const observer = new MutationObserver(() => {
                    if (main.querySelector('.complete') !== null) {
                      observer.disconnect();
                      done(performance.now() - start);
                    }
                  });
                  observer.observe(main, { childList: true, subtree: true, attributeFilter: ['class'] });
                  history.replaceState(null, '', '#%s');
                  dispatchEvent(new Event('hashchange'));
                })""".formatted(page.address)).asDouble();
        assertEquals(List.of(), browser.texts("main .problem"), page.title);
        browser.await("main", page.expected);
        return millis;
    }

    /** Waits until the server's background work after the load has ended, which includes the fill of the column cache. Returns the seconds that it took. */
    private static long awaitIdle(ChildProcess server) {
        ProcessHandle process = ProcessHandle.of(server.pid()).orElseThrow();
        long start = System.nanoTime();
        Await.until("the server to become idle", () -> {
            Duration before = process.info().totalCpuDuration().orElseThrow();
            Delays.hold(IDLE);
            return process.info().totalCpuDuration().orElseThrow().minus(before).compareTo(IDLE.dividedBy(10)) < 0;
        });
        return Duration.ofNanos(System.nanoTime() - start).minus(IDLE).toSeconds();
    }

    @Test
    void everyPageShowsAMillionEntries() throws Exception {
        Path list = directory.resolve("list.csv");
        writeList(list);
        try (ChildProcess server = new ChildProcess(Jvm.nokv().withTuning(List.of("-Xmx2g")).command("server", "--data",
                directory.resolve("data").toString(), "--jdbc-port", "0", "--grpc-port", "0",
                "--http-port", "0", "--postgres-port", "0"), directory.resolve("server.log"))) {
            CapturedRun.of("load", list.toString(), "--path", "/data", "--addr", server.address("grpc")).expect(0);
            System.out.println("The server was busy for " + awaitIdle(server) + " s after the load.");
            new ConsoleRequests(server.address("http"), null).write("CREATE USER admin SUPERUSER PASSWORD 'p'");
            String snapshot = new ConsoleRequests(server.address("http"), "admin:p").write("""
                    SELECT read_version FROM SNAPSHOT_SUBTREE('/data', label => 'auto-2026-06-01-0000');
                    UPDATE files SET mode = 384 WHERE path LIKE '/data/project-39/run-%d/%%';
                    CREATE USER ada PASSWORD 'p'; GRANT SELECT ON DIRECTORY '/data' TO ada;
                    CREATE USER uma PASSWORD 'p' UID 1007 GID 1000; GRANT SELECT ON DIRECTORY '/data' TO uma"""
                    .formatted(FILES / 4000 * 40 - 1)).at("/results/0/rows/0/0").asText();
            Browser browser = BROWSER.get();
            browser.look(1280, 800, "light");
            browser.logIn("admin:p");
            browser.load("http://" + server.address("http") + "/console/#nodes");
            StringBuilder table = new StringBuilder("\nMilliseconds on " + ALL + ": the first visit; the median of "
                    + REPEATS
                    + " more\n\n| Page | Administrator | A grant on the directory | A grant and a uid |\n|---|---|---|---|\n");
            for (Page page : pages(snapshot)) {
                table.append("| ").append(page.title);
                for (String user : USERS) {
                    // POSIX permissions rule out a comparison of trees.
                    if (user.equals("uma") && page.title.startsWith("Differences")) {
                        table.append(" | –");
                        continue;
                    }
                    browser.logIn(user + ":p");
                    double first = draw(browser, page);
                    List<Double> later = new ArrayList<>();
                    for (int i = 0; i < REPEATS; i++) {
                        later.add(draw(browser, page));
                    }
                    later.sort(null);
                    table.append(String.format(Locale.ROOT, " | %,.0f; %,.0f", first, later.get(REPEATS / 2)));
                }
                table.append(" |\n");
            }
            System.out.println(table);
            assertEquals(List.of(), browser.complaints());
        }
    }
}
