package io.nokv.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.Sources;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.UserShell;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.stream.Gatherers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes screenshots of every page with example data, at the widths of a laptop and a phone, into {@code target/screenshots}. With
 * {@code -Dnokv.rewrite=true}, as in {@code ./nokv docs-images}, it also replaces those of the manual. {@code -Dnokv.tree=DIR} adds screenshots of an
 * imported directory, such as the README's treemap of /usr.
 */
@Tag(Tier.SLOW)
class ConsoleScreenshotsTest {
    private static final Path ALL = SourceTree.resolve("testing/integration/target/screenshots");
    private static final Path MANUAL = SourceTree.resolve("docs/images");
    private static final long MAX_BYTES = 300_000;
    private static final String RUN = "/checkpoints/llm-7b";
    private static final String EVALS = "/datasets/evals";
    private static final Set<String> IN_MANUAL = Set.of("files", "space", "space-comparison", "versions", "review",
            "pipelines", "sql", "users", "sources", "search", "images", "compare", "treemap");

    @RegisterExtension
    static final SharedBrowser BROWSER = new SharedBrowser();

    @TempDir
    private Path directory;
    private String console;

    /** Returns a statement that creates {@code count} files, whose sizes vary around {@code megabytes}. A # in the path is their number. */
    private static String files(String path, int count, int megabytes) {
        return """
                INSERT INTO files (path, size, uid, gid, mtime)
                SELECT replace('%s', '#', lpad(CAST(n AS VARCHAR), 5, '0')), (900000 + n * 7919 %% 200003) * %d, 1000, 100,
                    TIMESTAMP '2026-03-02 08:00:00' + n * INTERVAL '7' MINUTE
                FROM generate_series(1, %d) n;
                """
                .formatted(path, megabytes, count);
    }

    private static long inode(LocalNamespace namespace, String path) {
        return namespace.lookupPath("default", path.getBytes(UTF_8), false, 0).inode();
    }

    private static void createExampleData(ConsoleRequests requests, LocalNamespace namespace) {
        namespace.registerMount("archive");
        requests.write(files("/datasets/imagenet/train/shard-#.tar", 1024, 140)
                + files("/datasets/imagenet/val/shard-#.tar", 64, 100)
                + files("/datasets/web-text/part-#.parquet", 900, 380) + files("/datasets/speech/clip-#.flac", 4000, 22)
                + files("/datasets/video/scene-#.mp4", 300, 620) + files("/datasets/code/repos-#.jsonl", 240, 210)
                + files("/datasets/medical-scans/series-#.dcm", 1500, 45)
                + files("/datasets/lidar/sweep-#.bin", 800, 34)
                + files("/datasets/evals/suite-#.jsonl", 90, 120) + files("/scratch/job-4711/spill-#.tmp", 120, 64)
                + files(RUN + "/model-#.safetensors", 8, 4600) + files(RUN + "/optimizer-#.pt", 3, 9100));
        requests.write(
                """
                        INSERT INTO nokv.journals (retention_ms) VALUES (604800000);
                        INSERT INTO nokv.consumers (name, directory) VALUES ('evaluate', INODE_OF('@'));
                        INSERT INTO nokv.quotas (scope, limit_bytes, limit_inodes) VALUES (INODE_OF('/datasets'), 2199023255552, 0),
                            (INODE_OF('/scratch'), 53687091200, 1000);
                        INSERT INTO nokv.owner_quotas (owner, id, limit_inodes) VALUES ('USER', 1000, 100000);
                        INSERT INTO files (path, size, uid, gid) VALUES ('@/config.json', 1204, 1000, 100),
                            ('@/logs/train.log', 48211934, 1000, 100), ('@/tokenizer/vocab.json', 2776833, 1000, 100);
                        SELECT * FROM SNAPSHOT_SUBTREE('@', label => 'step-40000');
                        DELETE FROM files WHERE path = '@/optimizer-00003.pt';
                        UPDATE files SET size = 51873002 WHERE path = '@/logs/train.log';
                        UPDATE files SET path = '@/logs/train-1.log' WHERE path = '@/logs/train.log';
                        INSERT INTO files (path, size, uid, gid) VALUES ('@/metrics.parquet', 884210, 1000, 100);
                        UPDATE files SET xattrs = '{"user.step": "48000", "user.val_loss": "1.874", "user.dataset": "web-text"}'
                            WHERE path LIKE '@/model-%';
                        UPDATE files SET uid = 1000, gid = 100 WHERE type = 'DIRECTORY';
                        SELECT * FROM SNAPSHOT_SUBTREE('@', label => 'step-48000')
                        """
                        .replace("@", RUN));
        namespace.apply(new Mutation.RemoveSubtree("default", inode(namespace, "/scratch"), FileName.of("job-4711")),
                null);
        Attributes model = namespace.getAttr("default", inode(namespace, RUN + "/model-00002.safetensors"), 0);
        namespace.apply(new Mutation.WriteContent("default", model.inode(),
                new ContentChange.Replace(Content.ofLocation(model.size(), "s3://ml-artifacts/llm-7b/48000/00002")
                        .withChecksum("crc32c:8a9136aa")),
                model.mtimeNs()), null);
        long session = namespace.createSession("default", "trainer on gpu-17", 600_000).id();
        long log = inode(namespace, RUN + "/logs/train-1.log");
        namespace.apply(new Mutation.Open("default", log, session), null);
        namespace.setLock("default", FileLock.flock(log, session, 4711, FileLock.Type.WRITE), 0);
    }

    /** Gives the files owners and allocated bytes, as an import does, and lets the datasets grow over two weeks of scheduled snapshots. */
    private static void addFactsAndGrowth(ConsoleRequests requests, LocalNamespace namespace) {
        for (int day = 1; day <= 14; day++) {
            requests.write(files("/datasets/speech/day-" + day + "-#.flac", 4 + day * 7 % 11, day < 9 ? 900 : 2900)
                    + "SELECT * FROM SNAPSHOT_SUBTREE('/datasets', label => 'auto-2026-06-%02d-0000')".formatted(day));
        }
        List<String> owners = List.of("ada", "grace", "linus", "barbara");
        requests.write("SELECT inode, size, stable_hash(split_part(path, '/', 3)) % 4 FROM files")
                .at("/results/0/rows").valueStream().gather(Gatherers.windowFixed(500))
                .forEach(rows -> namespace.transact(rows.stream()
                        .<Operation>map(row -> Mutation.SetAttr.refresh("default", row.get(0).asLong(), null,
                                new SourceFacts(row.get(1).asLong() / 5120 * 4096, owners.get(row.get(2).asInt()), "ml",
                                        0, 0)))
                        .toList(), null));
    }

    private static void addVersionsAndFailures(ConsoleRequests admin, ConsoleRequests ada, LocalNamespace namespace) {
        admin.write(
                """
                        SELECT * FROM SNAPSHOT_SUBTREE('@', label => 'v1', fixed => TRUE, message => 'The first 90 suites');
                        INSERT INTO files (path, size) VALUES ('@/suite-00091.jsonl', 118000000);
                        SELECT * FROM SNAPSHOT_SUBTREE('@', label => 'v2', fixed => TRUE,
                            message => 'Adds the multilingual suite, as used for the June report');
                        SELECT * FROM SNAPSHOT_SUBTREE('@', label => 'before-cleanup', ttl => INTERVAL '7' DAY);
                        SELECT * FROM SCHEDULE_SNAPSHOTS('@', 0, 7, 4);
                        INSERT INTO nokv.consumers (name, directory, max_attempts) VALUES ('thumbnails', INODE_OF('/datasets/video'), 1);
                        INSERT INTO files (path) VALUES ('/datasets/video/scene-00301.mp4'), ('/datasets/video/scene-00302.mp4');
                        CREATE TABLE runs (id BIGINT PRIMARY KEY, model TEXT, val_loss DOUBLE PRECISION);
                        CREATE VIEW shards AS SELECT path, size FROM files WHERE extension = 'tar'
                        """
                        .replace("@", EVALS));
        ada.write("""
                SELECT * FROM CREATE_DRAFT('/datasets/evals', '@');
                UPDATE files SET size = 99000000 WHERE path IN ('@/suite-00007.jsonl', '@/suite-00012.jsonl');
                DELETE FROM files WHERE path = '@/suite-00033.jsonl';
                INSERT INTO files (path, size) VALUES ('@/safety/refusals.jsonl', 41000000)
                """.replace("@", "/checkpoints/evals-dedup"));
        admin.write("UPDATE files SET size = 121000000 WHERE path = '" + EVALS + "/suite-00012.jsonl'");
        Await.until("two changes that are set aside", () -> {
            admin.post("sql?mode=write", "SELECT 100 / size FROM CLAIM_CHANGES('thumbnails')");
            return admin.write("SELECT 1 FROM set_aside_changes").at("/results/0/rows").size() == 2;
        });
        long followed = inode(namespace, "/datasets/web-text");
        long token = namespace.sources().change("default", followed,
                new SourceChange.Claim("s3://crawl/web-text", "sqs", "ingest-2:4711", 600_000)).lease().token();
        long now = System.currentTimeMillis();
        namespace.sources().change("default", followed, new SourceChange.Report(token, 800, 60_000, 0, "", "", false,
                new SourceHealth(now, 0, 3, SourceHealth.AccessTimes.UNKNOWN,
                        List.of(new SourceHealth.Problem("part-00901.parquet",
                                "the bucket denies the tags of the object", now - 3_600_000, true)),
                        SourceHealth.Answers.NONE)));
    }

    private LocalServer startProject() throws IOException {
        UserShell admin = UserShell.at(directory.resolve("home")).cd("server");
        admin.ok("init");
        return LocalServer.start(admin.file("nokv-data"));
    }

    /** Loads a listing, and records it as the import of a file system with an unreadable directory. Also records the import of a bucket. */
    private void addImports(LocalServer server) throws IOException {
        List<String> owners = List.of("ada", "grace", "linus", "barbara");
        List<String> projects = List.of("speech", "vision", "translation", "robotics", "ranking");
        StringBuilder list = new StringBuilder("path,size,allocated_bytes,uid,owner_name,group_name,mtime,atime\n");
        for (int n = 0; n < 400; n++) {
            long size = (n * 7919L % 1009 + 9) * (n % 5 + 1) * 4096 * 2000;
            list.append("projects/%s/run-%d/step-%d.%s,%d,%d,%d,%s,ml,2026-%02d-%02dT08:00:00Z,%s\n".formatted(
                    projects.get(n % 5), n % 7, n * 100, n % 3 == 0 ? "ckpt" : "tar", size, size, 1000 + n % 4,
                    owners.get(n % 4), n % 7 + 1, n % 27 + 1,
                    Instant.now().minus(Duration.ofDays(9L * (n % 7) * (n % 5 + 1))).truncatedTo(ChronoUnit.SECONDS)));
        }
        CapturedRun.of("load", Files.writeString(directory.resolve("nfs.csv"), list).toString(), "--path", "/nfs",
                "--addr", server.grpcAddress()).expect(0);
        new ConsoleRequests(server.httpAddress(), null).write("INSERT INTO files (path, type) VALUES"
                + " ('/nfs/projects/vision/licensed', 'DIRECTORY'), ('/nfs/projects/payroll', 'DIRECTORY');"
                + files("/s3/lidar/sweep-#.bin", 800, 34));
        LocalNamespace namespace = server.database().namespace();
        List<String> unread = List.of("projects/payroll", "projects/vision/licensed");
        unread.forEach(path -> namespace.apply(Mutation.SetAttr.refresh("default", inode(namespace, "/nfs/" + path),
                null, SourceFacts.NONE.withScanState(SourceFacts.ScanState.UNREAD)), null));
        recordScan(namespace, "/nfs", "file:///mnt/nfs", new Import.Coverage(0, 443, 0, unread.size(), unread, 8L << 40,
                1_900L << 30, SourceHealth.AccessTimes.MAINTAINED));
        recordScan(namespace, "/s3/lidar", "s3://fleet-logs/lidar/", new Import.Coverage(0, 786, 14, 0, List.of(),
                Import.Coverage.UNKNOWN, Import.Coverage.UNKNOWN, SourceHealth.AccessTimes.NOT_MAINTAINED));
    }

    private static void recordScan(LocalNamespace namespace, String path, String address, Import.Coverage coverage) {
        long number = namespace.sources().scan("default", inode(namespace, path),
                new ScanStep.Begin(address, Import.Kind.IMPORT, new Sources.Identity(0, 0), true, true, false)).owners()
                .own();
        namespace.sources().scan("default", inode(namespace, path), new ScanStep.Finish(number, coverage));
    }

    /** Pushes two versions of a dataset with images and labels. */
    private void pushSamples(LocalServer server) throws IOException {
        UserShell work = UserShell.at(directory.resolve("home")).cd("work");
        work.ok("init --url nokv://" + server.grpcAddress());
        Path images = work.cd("horizons/images").directory();
        StringBuilder labels = new StringBuilder("file,time_of_day,split\n");
        for (int n = 1; n <= 16; n++) {
            Files.write(images.resolve("scene-%02d.png".formatted(n)), horizon(n));
            labels.append("scene-%02d.png,%s,%s\n".formatted(n, List.of("day", "dusk", "night").get(n % 3),
                    n % 4 == 0 ? "test" : "train"));
        }
        Files.writeString(work.file("horizons/labels.csv"), labels);
        work.run("track", "horizons", "/shared/horizons", "--label", "v1", "-m", "As delivered").expect(0);
        Files.writeString(work.file("horizons/labels.csv"),
                labels.toString().replace("07.png,dusk", "07.png,night") + "scene-17.png,night,train\n");
        Files.write(images.resolve("scene-17.png"), horizon(17));
        Files.write(images.resolve("scene-03.png"), horizon(21));
        work.run("push", "--label", "v2", "-m", "Correct 07, add 17").expect(0);
    }

    /** Draws hills under the sky of a day, a dusk or a night. */
    private static byte[] horizon(int n) throws IOException {
        int[] colors = List.of(new int[]{0x9ccdf2, 0xfff3b0, 0x7fb069, 0x4f8a4b},
                new int[]{0xf2a977, 0xffe0a3, 0x8a5a6b, 0x533a56}, new int[]{0x1d2a52, 0xe8ecf5, 0x27405c, 0x14233a})
                .get(n % 3);
        return Pictures.of(480, 360, (x, y) -> y > 280 + 25 * Math.sin(x / 70.0 + n * 2)
                ? colors[3]
                : y > 215 + 35 * Math.sin(x / 95.0 + n)
                        ? colors[2]
                        : Math.hypot(x - 60 - n * 97 % 360, y - 60 - n * 31 % 70) < 32 ? colors[1] : colors[0]);
    }

    @Test
    void screenshots() throws Exception {
        Browser browser = BROWSER.get();
        Files.createDirectories(ALL);
        try (LocalServer server = startProject()) {
            LocalNamespace namespace = server.database().namespace();
            ConsoleRequests anonymous = new ConsoleRequests(server.httpAddress(), null);
            createExampleData(anonymous, namespace);
            addFactsAndGrowth(anonymous, namespace);
            addImports(server);
            pushSamples(server);
            String tree = System.getProperty("nokv.tree");
            if (tree != null) {
                CapturedRun.of("import", tree, "--same-path", "--addr", server.grpcAddress(), "--mount", "archive")
                        .expect(0);
            }
            anonymous.write("CREATE USER admin SUPERUSER PASSWORD 'p'");
            ConsoleRequests admin = new ConsoleRequests(server.httpAddress(), "admin:p");
            admin.write("""
                    CREATE ROLE researchers; GRANT SELECT ON DIRECTORY '/datasets' TO researchers;
                    CREATE USER ada PASSWORD 'p'; GRANT researchers TO ada;
                    GRANT ALL ON DIRECTORY '/checkpoints' TO ada; GRANT SELECT ON MOUNT archive TO ada""");
            addVersionsAndFailures(admin, new ConsoleRequests(server.httpAddress(), "ada:p"), namespace);
            console = "http://" + server.httpAddress() + "/console/";
            browser.load(console + "#overview");
            shoot("sign-in", ".sign-in");
            browser.fill("[name=user]", "admin");
            browser.fill("[name=password]", "p");
            browser.press("Enter");
            shoot("overview", ".health");
            shootDataPages(browser);
            for (String page : List.of("trash", "quotas", "users", "backups", "history", "sessions", "statements",
                    "hot", "nodes")) {
                show(page, page, "main h1");
            }
            if (tree != null) {
                show("real-files", "files?mount=archive", ".listing");
                show("real-sources", "sources", ".complete .trees");
                show("real-kinds", "space?mount=archive&colour=kind&path=" + tree, ".complete .cell");
                show("treemap", "space?mount=archive", ".complete .cell");
                for (String by : List.of("directory", "owner", "extension", "age")) {
                    show("real-" + by, "space?mount=archive&measure=allocated&by=" + by, ".complete .parts tbody tr");
                }
            }
            assertEquals(List.of(), browser.scriptFailures());
        }
    }

    private void shootDataPages(Browser browser) throws Exception {
        show("sources", "sources", ".complete .source");
        show("search", "files?path=/nfs&search=*.ckpt&larger=20G&older=90&owner=grace&sort=size&order=desc",
                ".complete .found");
        show("sizes", "files?path=/nfs/projects&sort=size&order=desc", ".complete .listing");
        show("incomplete", "space?path=/nfs/projects", ".complete .tile");
        show("access", "space?by=age&time=atime", ".complete .parts");
        browser.look(1280, 840, "light");
        show("images", "files?path=/shared/horizons/images&view=images&select=scene-07.png",
                ".split:has(.preview canvas) .gallery:not(:has(.frame:empty))");
        show("csv", "files?path=/shared/horizons&select=labels.csv", ".preview table");
        show("parents", "versions?path=/shared/horizons", ".complete td.parents");
        browser.click("td.parents a", "v1");
        shoot("pushed", ".differences td");
        browser.click(".differences tr:has([href*='labels.csv']) a", "Compare");
        shoot("compare", ".lines");
        browser.value("history.back()");
        browser.click(".differences tr:has([href*='scene']) a", "Compare");
        shoot("compare-images", ".sides:not(:has(.loading))");
        show("files", "files?path=" + RUN + "&select=model-00002.safetensors", ".xattrs");
        browser.choose("#since", "step-40000");
        shoot("differences", ".differences h2");
        show("space", "space?path=/datasets&measure=apparent&colour=kind", "main:has(.cell) .growth .plot");
        browser.choose("#since", "auto-2026-06-07");
        shoot("space-comparison", "main:has(.change) .growth .plot");
        browser.show(console, "space?path=/datasets&by=owner&measure=allocated");
        browser.click(".usage .offer summary", "SQL");
        shoot("space-owners", ".growth .offer");
        show("versions-top", "versions", "main td");
        show("versions", "versions?path=" + EVALS, "main td");
        browser.click("main button", "Take snapshot");
        browser.choose("dialog [name=ttl]", "fixed");
        shoot("dialog", "dialog[open]");
        browser.press("Escape");
        browser.click("main a", "Review");
        shoot("review", ".review-summary");
        show("pipelines", "pipelines", "main td");
        browser.show(console, "sql");
        browser.fill("#editor", "SELECT * FROM files LIMIT 5");
        browser.press("Control+Enter");
        shoot("sql-wide", ".more-columns:not([hidden])");
        browser.fill("#editor", """
                -- Which datasets take the most space?
                SELECT split_part(path, '/', 3) AS dataset, extension, count(*) AS files,
                       round(sum(size) / 1e9, 1) AS gigabytes, max(mtime) AS last_modified
                FROM files
                WHERE path LIKE '/datasets/%' AND type = 'FILE'
                GROUP BY 1, 2
                ORDER BY gigabytes DESC""");
        // The time of the first run includes loading the planner.
        for (int run = 0; run < 3; run++) {
            browser.press("Control+Enter");
            browser.await(".result", "web-text");
        }
        shoot("sql", ".tables summary");
    }

    private void show(String name, String page, String selector) throws Exception {
        BROWSER.get().show(console, page);
        shoot(name, selector);
    }

    /** Waits for an element, and takes one picture as on a phone and one as on a laptop. */
    private static void shoot(String name, String selector) throws Exception {
        Browser browser = BROWSER.get();
        browser.await(selector, "");
        browser.look(360, 740, "dark");
        browser.shoot(ALL.resolve("phone-" + name + ".png"));
        assertEquals(360, browser.value("document.documentElement.scrollWidth").asInt(), name);
        browser.look(1280, Set.of("files", "images").contains(name) ? 880 : 660, "light");
        browser.value("scrollTo(0, 0)");
        Path file = ALL.resolve("console-" + name + ".png");
        browser.shoot(file, name.equals("treemap") ? 601 : Integer.MAX_VALUE);
        if (IN_MANUAL.contains(name)) {
            assertTrue(Files.size(file) < MAX_BYTES, file + " is too large for the repository");
            if (Boolean.getBoolean("nokv.rewrite")) {
                Files.write(MANUAL.resolve(file.getFileName()), Files.readAllBytes(file));
            }
        }
    }
}
