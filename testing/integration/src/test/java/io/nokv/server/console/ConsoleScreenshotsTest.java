package io.nokv.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes screenshots of the console with example data, into {@code target/screenshots}. With {@code -Dnokv.rewrite=true}, as in
 * {@code ./nokv docs-images}, it also replaces those of the manual.
 */
@Tag(Tier.SLOW)
class ConsoleScreenshotsTest {
    private static final Path ALL = SourceTree.resolve("testing/integration/target/screenshots");
    private static final Path MANUAL = SourceTree.resolve("docs/images");
    private static final long MAX_BYTES = 300_000;
    private static final String RUN = "/checkpoints/llm-7b";

    @RegisterExtension
    static final SharedBrowser BROWSER = new SharedBrowser();

    @TempDir
    private Path directory;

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
        requests.write("""
                INSERT INTO journals (retention_ms) VALUES (604800000);
                INSERT INTO consumers (name, directory) VALUES ('evaluate', INODE_OF('@'));
                INSERT INTO quotas (scope, limit_bytes, limit_inodes) VALUES (INODE_OF('/datasets'), 1099511627776, 0),
                    (INODE_OF('/scratch'), 53687091200, 1000);
                INSERT INTO owner_quotas (owner, id, limit_inodes) VALUES ('USER', 1000, 100000);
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
                """.replace("@", RUN));
        namespace.apply(new Mutation.RemoveSubtree("default", inode(namespace, "/scratch"), FileName.of("job-4711")),
                null);
        Attributes model = namespace.getAttr("default", inode(namespace, RUN + "/model-00002.safetensors"), 0);
        namespace.apply(new Mutation.WriteContent("default", model.inode(),
                new ContentChange.Replace(Content.ofLocation(model.size(), "s3://ml-artifacts/llm-7b/48000/00002")
                        .withChecksum("crc32c:8a9136aa")),
                model.mtimeNs()), null);
        namespace.sources().change("default", inode(namespace, "/datasets/web-text"),
                new SourceChange.Claim("s3://crawl/web-text", "sqs", "ingest-2:4711", 600_000));
        long session = namespace.createSession("default", "trainer on gpu-17", 600_000).id();
        long log = inode(namespace, RUN + "/logs/train-1.log");
        namespace.apply(new Mutation.Open("default", log, session), null);
        namespace.setLock("default", FileLock.flock(log, session, 4711, FileLock.Type.WRITE), 0);
    }

    @Test
    void screenshots() throws Exception {
        Browser browser = BROWSER.get();
        Files.createDirectories(ALL);
        try (LocalServer server = LocalServer.start(directory.resolve("data"))) {
            createExampleData(new ConsoleRequests(server.httpAddress(), null), server.database().namespace());
            String console = "http://" + server.httpAddress() + "/console/#";
            browser.look(1200, 790, "light");
            browser.open(console + "files?path=" + RUN + "&select=model-00002.safetensors");
            browser.await(".xattrs", "user.step");
            shoot("files", true);
            browser.choose("#since", "step-40000");
            browser.await(".differences h2", "differences");
            shoot("differences", false);
            browser.open(console + "files?path=" + RUN + "&search=train&sort=size&order=desc&select=logs/train-1.log");
            browser.await(".details h2", "train-1.log");
            browser.click(".changes summary", "History");
            browser.await(".changes li", "Created");
            shoot("search", false);
            browser.look(1200, 700, "light");
            browser.open(console + "space?path=/datasets");
            browser.await(".tile", "imagenet");
            shoot("space", true);
            browser.open(console + "sql");
            browser.await("#run", "Run");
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
            shoot("sql", true);
            browser.type(", ex");
            shoot("completion", false);
            browser.look(1200, 700, "dark");
            for (String page : List.of("Trash", "Sessions", "History", "Pipelines", "Backups", "Quotas")) {
                browser.click("nav a", page);
                browser.await("h1", page);
                shoot(page, false);
            }
            browser.look(1200, 560, "light");
            browser.click("td button", "Change");
            shoot("dialog", false);
            new ConsoleRequests(server.httpAddress(), null).write("CREATE USER admin SUPERUSER PASSWORD 'p'");
            new ConsoleRequests(server.httpAddress(), "admin:p").write("""
                    CREATE ROLE researchers; GRANT SELECT ON DIRECTORY '/datasets' TO researchers;
                    CREATE USER ada PASSWORD 'p'; GRANT researchers TO ada;
                    GRANT ALL ON DIRECTORY '/checkpoints' TO ada; GRANT SELECT ON MOUNT archive TO ada""");
            browser.logIn("admin:p");
            browser.load(console + "users");
            browser.await(".user", "researchers");
            shoot("users", true);
            assertEquals(List.of(), browser.complaints());
        }
    }

    private static void shoot(String page, boolean isInManual) throws Exception {
        Path file = ALL.resolve("console-" + page + ".png");
        BROWSER.get().shoot(file);
        assertTrue(Files.size(file) < MAX_BYTES, file + " is too large for the repository");
        if (isInManual && Boolean.getBoolean("nokv.rewrite")) {
            Files.write(MANUAL.resolve(file.getFileName()), Files.readAllBytes(file));
        }
    }
}
