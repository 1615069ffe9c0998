package io.nokv.server.docs;

import static io.nokv.server.backup.BackupScheduleTest.metric;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nokv.content.ContentOptions;
import io.nokv.content.FileAppender;
import io.nokv.content.MountContents;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.api.BackupHold;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.backup.TestBucket;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cluster.ClusterNode;
import io.nokv.server.config.ConfigFile;
import io.nokv.testing.Await;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Minio;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Follows the guide to recovering from a bucket, with three nodes and MinIO. It replaces addresses and the time, and shortens the retention and the
 * interval.
 */
@Tag(Tier.CLUSTER)
@ParameterizedClass
@MethodSource("editions")
final class RecoveryDrillTest {
    private static final String GUIDE = "docs/guides/recovery-drill.md";
    private static final String MOUNT = "default";
    private static final long ROOT = Namespace.ROOT_INODE;
    private static final List<Integer> NODES = List.of(1, 2, 3);

    private final Page page;
    private final Deque<String> commands;
    private final HeldPorts ports = new HeldPorts(2 * NODES.size());
    private final Map<Integer, ClusterNode> nodes = new TreeMap<>();
    private final Random random = new Random(1);
    /** The bytes of each file of the directory, as the client has written them. */
    private final Map<String, byte[]> written = new TreeMap<>();

    @TempDir
    private Path directory;
    private boolean outlastsRetention;

    RecoveryDrillTest(Edition edition) throws IOException, InterruptedException {
        page = edition.page(GUIDE);
        commands = page.blocks().stream().filter(block -> block.info().equals("sh"))
                .flatMap(block -> block.text().lines()).collect(Collectors.toCollection(ArrayDeque::new));
    }

    static List<Edition> editions() throws IOException, InterruptedException {
        return Edition.distinct(GUIDE);
    }

    @AfterEach
    void stop() {
        stopAll();
        ports.close();
    }

    private void stopAll() {
        nodes.values().parallelStream().forEach(ClusterNode::close);
        nodes.clear();
    }

    private Path config(int node) {
        return directory.resolve("node" + node + ".json");
    }

    private Path data(int node) {
        return directory.resolve("data" + node);
    }

    private String grpc(int node) {
        return "127.0.0.1:" + ports.get(NODES.size() + node - 1);
    }

    private void configure(int node, TestBucket bucket) throws IOException {
        ObjectNode json = (ObjectNode) new ObjectMapper().readTree(page.blocks().getFirst().text());
        json.put("data", data(node).toString()).put("retentionMillis", "1min").withObject("/backup")
                .put("intervalMillis", outlastsRetention ? "20s" : "2s")
                .put("endpoint", bucket.settings().endpoint().toString())
                .put("region", Minio.REGION).put("credentialsFile", bucket.settings().credentialsFile().toString());
        json.withObject("/cluster").put("node", node);
        NODES.forEach(id -> json.withObject("/cluster/members").put(id.toString(), "127.0.0.1:" + ports.get(id - 1)));
        json.withObject("/grpc").put("port", ports.get(NODES.size() + node - 1));
        Stream.of("/jdbc", "/postgres", "/http").forEach(section -> json.withObject(section).put("port", 0));
        Files.writeString(config(node), json.toString());
    }

    private void start(int node) {
        nodes.put(node, ClusterNode.start(data(node), ConfigFile.find(config(node), directory)));
    }

    private int leader() {
        return Await.value("a leader", () -> nodes.keySet().stream().filter(node -> nodes.get(node).describe() != null
                && nodes.get(node).describe().getServes()).toList(), leaders -> leaders.size() == 1).getFirst();
    }

    private void startAll() {
        NODES.forEach(this::start);
        leader();
        Await.until("all nodes to be ready", () -> nodes.values().stream()
                .allMatch(node -> node.namespace().executor().ifOpen() != null));
    }

    /** Returns the next command of the guide, which must start with {@code words}. */
    private String next(String words) {
        assertTrue(commands.getFirst().startsWith("./nokv " + words), commands.getFirst());
        return commands.removeFirst().replace("localhost:8090", grpc(1));
    }

    private static CapturedRun run(String command, List<String> options) {
        return CapturedRun
                .of(Stream.concat(Stream.of(command.split(" ", -1)).skip(1), options.stream()).toArray(String[]::new));
    }

    private static long create(Namespace client, long parent, String name) {
        return client.transact(List.of(new Mutation.Create(MOUNT, parent, FileName.of(name), NewInode.file(0644)),
                new Mutation.WriteContent(MOUNT, Mutation.resultOf(0), new ContentChange.Replace(MountContents.EMPTY))),
                null).getFirst().entry().inode();
    }

    /** Replaces the files from {@code first} to before {@code end} with new bytes, and deletes the one before them. */
    private void change(MountContents files, long parent, int first, int end) throws IOException {
        for (int i = first - 1; i < end; i++) {
            String name = "f" + i;
            if (written.remove(name) != null) {
                files.namespace().apply(new Mutation.Unlink(MOUNT, parent, FileName.of(name)), null);
            }
            if (i >= first) {
                byte[] bytes = new byte[i % 4 == 0 ? 100 : 5_000 + random.nextInt(200_000)];
                random.nextBytes(bytes);
                try (FileAppender out = files.append(create(files.namespace(), parent, name))) {
                    out.write(bytes);
                }
                written.put(name, bytes);
            }
        }
    }

    private static void assertReads(Map<String, byte[]> expected, MountContents files, long parent, long version)
            throws IOException {
        List<Entry> entries = files.namespace().readDirPlus(MOUNT, parent, null, 100, version).entries();
        assertEquals(List.copyOf(new TreeMap<>(expected).keySet()),
                entries.stream().map(entry -> entry.name().toString()).toList());
        for (Entry entry : entries) {
            assertArrayEquals(expected.get(entry.name().toString()), files.readAll(entry.inode(), version));
        }
    }

    private static void awaitBackup(Namespace client) {
        long version = client.readVersion();
        Await.until("the next backup", () -> client.contents().holds().stream()
                .anyMatch(hold -> hold.isFinished() && hold.toVersion() > version));
    }

    private static boolean hasBlobs(Namespace client, long file, long version) {
        try {
            client.contents().read(MOUNT, file, 0, 0, 1, version);
            return true;
        } catch (NamespaceException e) {
            assertEquals(Reason.VERSION_TOO_OLD, e.reason());
            return false;
        }
    }

    /** Takes minutes, because the safe point must pass a snapshot and the retention must pass the chosen minute. */
    @Test
    @Tag(Tier.SLOW)
    void aClusterWithoutDisksComesBackAtTheChosenMinute() throws IOException {
        outlastsRetention = true;
        followTheGuide();
    }

    @Test
    void aClusterWithoutDisksComesBackAtTheChosenSecond() throws IOException {
        followTheGuide();
    }

    private void followTheGuide() throws IOException {
        try (TestBucket bucket = new TestBucket(directory);
                NamespaceClient client = NamespaceClient
                        .connect(NODES.stream().map(this::grpc).collect(Collectors.joining(",")), 8090)) {
            for (int node : NODES) {
                configure(node, bucket);
            }
            startAll();
            run(next("mount set-storage"), bucket.options().subList(0, 4)).expect(0);
            try (MountContents files = MountContents.open(client, MOUNT,
                    ContentOptions.DEFAULT.withS3(bucket.settings()).withBlobBytes(1 << 16))) {
                drill(bucket, client, files);
            }
        }
        assertEquals(List.of(), List.copyOf(commands));
    }

    private void drill(TestBucket bucket, Namespace client, MountContents files) throws IOException {
        long sets = client.apply(new Mutation.Create(MOUNT, ROOT, FileName.of("sets"), NewInode.directory(0755)), null)
                .entry().inode();
        Map<Long, Map<String, byte[]>> expected = new TreeMap<>();
        change(files, sets, 0, 10);
        expected.put(client.snapshotSubtree(MOUNT, sets, "v1").readVersion(), Map.copyOf(written));
        change(files, sets, 3, 12);
        long changed = client.readVersion();

        int first = leader();
        awaitBackup(client);
        nodes.remove(first).close();
        leader();
        awaitBackup(client);
        start(first);
        Await.until("the restarted node to report the age",
                () -> Double.isFinite(metric(nodes.get(first).httpAddress(), "nokv_backup_age_seconds")));
        if (outlastsRetention) {
            Await.until("the safe point to pass the first snapshot",
                    () -> nodes.get(leader()).database().namespace().safePoint() > changed);
        }

        expected.put(client.snapshotSubtree(MOUNT, sets, "v2").readVersion(), Map.copyOf(written));
        change(files, sets, 8, 14);
        expected.put(0L, Map.copyOf(written));
        List<SnapshotInfo> snapshots = client.snapshots(MOUNT);
        long session = client.createSession(MOUNT, "a job", Session.MAX_TTL_MILLIS).id();
        long before = client.readVersion();
        long replaced = client.lookupPath(MOUNT, "/sets/f13".getBytes(UTF_8), false, 0).inode();
        ChronoUnit unit = outlastsRetention ? ChronoUnit.MINUTES : ChronoUnit.SECONDS;
        Instant chosen = Instant.ofEpochMilli(new Timestamp(before).millis()).truncatedTo(unit).plus(1, unit);
        Await.until("the chosen time", () -> Instant.now().isAfter(chosen.plusMillis(100)));

        change(files, sets, 1, 14);
        FileAppender log = files.append(create(client, ROOT, "job.log"));
        log.write(new byte[10_000]);
        log.sync();
        long lostCursor = client.readVersion();
        awaitBackup(client);
        snapshots.forEach(snapshot -> client.retireSnapshot(MOUNT, sets, snapshot.readVersion()));
        if (outlastsRetention) {
            Await.until("the retention to pass the chosen minute", () -> !hasBlobs(client, replaced, before));
        }
        nodes.values().forEach(node -> node.namespace().executor().get().collectBlobs());
        files.collect();
        assertTrue(run(next("hold list"), List.of()).expect(0).out().contains("s3://acme/backups"));

        stopAll();
        for (int node : NODES) {
            Files.move(data(node), directory.resolve("lost" + node));
        }
        assertTrue(run(next("backup"), bucket.options()).expect(0).out().contains("covers_from"));
        String restore = next("restore").replace("2026-12-20T14:05Z", chosen.toString().replace(":00Z", "Z"));
        for (int node : NODES) {
            List<String> options = new ArrayList<>(bucket.options());
            options.addAll(List.of("--config", config(node).toString()));
            assertEquals("", run(restore, options).expect(0).err());
        }
        next("server");
        startAll();
        assertTrue(run(next("fsck"), List.of()).expect(0).out().contains("clean"));
        String problems = run(next("blobs check"), bucket.options()).out();
        assertTrue(problems.contains("files: " + expected.values().stream().mapToInt(Map::size).sum() + " "), problems);
        assertFalse(Stream.of("missing", "damaged", "unreadable").anyMatch(problems::contains), problems);

        IntStream.range(0, 30).forEach(i -> create(client, ROOT, "new" + i));
        assertEquals(Reason.NOT_FOUND, assertThrows(NamespaceException.class, () -> {
            try (log) {
                log.write(new byte[10_000]);
            } catch (IOException e) {
                throw e.getCause();
            }
        }).reason());
        assertEquals(Reason.SESSION_NOT_FOUND,
                assertThrows(NamespaceException.class, () -> client.renewSession(MOUNT, session)).reason());
        assertEquals(Reason.WATCH_EXPIRED, assertThrows(NamespaceException.class, () -> {
            try (Namespace.Watch watch = client.watchSubtree(MOUNT, ROOT, lostCursor)) {
                watch.next(60_000);
            }
        }).reason());

        run(next("mount confirm-blobs"), List.of()).expect(0);
        awaitBackup(client);
        nodes.values().forEach(node -> node.namespace().executor().get().collectBlobs());
        files.collect();
        assertEquals(snapshots, client.snapshots(MOUNT));
        for (Map.Entry<Long, Map<String, byte[]>> version : expected.entrySet()) {
            assertReads(version.getValue(), files, sets, version.getKey());
        }
        assertTrue(client.contents().holds().stream().filter(BackupHold::isFinished)
                .anyMatch(hold -> hold.createdAtMillis() > chosen.toEpochMilli()
                        && hold.fromVersion() < before),
                "the backup that was restored is still held");
    }
}
