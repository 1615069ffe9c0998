package io.nokv.server.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.KubernetesApiServer;
import io.nokv.server.Programs;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.kubernetes.PodProcesses.Pod;
import io.nokv.testing.Minio;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide's steps to restore a backup from a bucket and to adopt a copied volume, with the chart's pods as processes. */
@Tag(Tier.CLUSTER)
class HelmRestoreTest {
    private static final List<String> FILES = IntStream.range(0, 5).mapToObj(i -> "/files/part-" + i + "/file")
            .toList();

    @TempDir
    private static Path shared;
    private static KubernetesApiServer api;
    private static Minio minio;
    private static int tests;

    /** The name of this test's namespace and bucket. */
    private final String name = "test" + tests++;
    private final List<Pod> running = new ArrayList<>();

    @TempDir
    private Path directory;
    private PodProcesses pods;
    private int replicas = 1;

    @BeforeAll
    static void start() throws Exception {
        Programs.require("curl", "curl", "--version");
        api = KubernetesApiServer.start(shared.resolve("api"));
        minio = Minio.start(shared);
        Files.writeString(shared.resolve("credentials"), "[default]\naws_access_key_id = " + Minio.ACCESS_KEY
                + "\naws_secret_access_key = " + Minio.SECRET_KEY + "\n");
    }

    @AfterAll
    static void stop() {
        if (minio != null) {
            minio.close();
        }
        if (api != null) {
            api.close();
        }
    }

    @BeforeEach
    void prepare() throws Exception {
        pods = new PodProcesses(api, name, directory);
        api.kubectl("create", "namespace", name);
        api.kubectl("create", "secret", "generic", "bucket", "--namespace", name,
                "--from-file=" + shared.resolve("credentials"));
        curl("-X", "PUT", "--aws-sigv4", "aws:amz:" + Minio.REGION + ":s3", "--user",
                Minio.ACCESS_KEY + ":" + Minio.SECRET_KEY, minio.endpoint() + "/" + name);
        Files.writeString(directory.resolve("values.yaml"), """
                image: {repository: nokv}
                resources: {requests: {memory: 900Mi}, limits: {memory: 900Mi}}
                insecure: true
                kubernetes: {apiServer: "%s"}
                backup: {destination: "s3://%s/backups", credentialsSecret: bucket}
                config: {backup: {intervalMillis: 3 s, endpoint: "%s"}}
                s3: {replicas: 1, credentialsSecret: bucket}
                extraEnv: [{name: AWS_ENDPOINT_URL, value: "%s"}]
                """.formatted(api.url(), name, minio.endpoint(), minio.endpoint()));
    }

    @AfterEach
    void close() throws IOException {
        pods.close();
    }

    @Test
    @Tag(Tier.SLOW)
    void aServerLosesItsVolumeAndRecoversEveryFile() throws Exception {
        loseAllVolumesAndRecover();
    }

    /** The fourth store is no founder, and no store receives every region. */
    @Tag(Tier.SLOW)
    @Test
    void aClusterLosesAllVolumesAndRecoversEveryFile() throws Exception {
        replicas = 4;
        loseAllVolumesAndRecover();
    }

    @Test
    void onlyAVolumeWithADatabaseIsAdopted() throws Exception {
        requireSuccess(helm("install", "restore.copiedVolume=true"));
        requireUpgradeIsRejected();
        assertFalse(pods.reportExit(pods.startJob("nokv-restore-0")));
        requireUpgradeIsRejected();
        requireSuccess(api.run("helm", "uninstall", "nokv", "--namespace", name));

        String copy = pods.claim("data-nokv-0").resolve("data").toString();
        CapturedRun.of("mount", "register", "copied", "--data", copy).expect(0);
        requireSuccess(helm("install", "restore.copiedVolume=true"));
        Pod job = pods.startJob("nokv-restore-0");
        assertTrue(pods.reportExit(job), job.log());
        assertTrue(job.log().contains("as restored"), job.log());
        upgradeWithoutRestore();
        assertTrue(CapturedRun.of("mount", "list", "--data", copy).expect(0).out().contains("copied"));
    }

    private void loseAllVolumesAndRecover() throws Exception {
        requireSuccess(helm("install"));
        startServers();
        command("mount", "set-storage", "default", "--blob-store", "s3://" + name + "/blobs");
        String gateway = startS3Gateway();
        curl("-X", "PUT", gateway + "/files");
        for (String file : FILES) {
            Path body = Files.writeString(directory.resolve("body"), contentOf(file));
            curl("--upload-file", body.toString(), gateway + file);
        }
        // The first new backup may have begun before the last write.
        List<String> before = backups();
        pods.awaitWhileRunning(running.getFirst(), "two further backups",
                () -> backups().stream().filter(each -> !before.contains(each)).count() >= 2);

        running.forEach(pod -> pod.process().destroyForcibly().onExit().join());
        running.clear();
        Files.move(directory.resolve("claims"), directory.resolve("lost"));
        assertTrue(helm("upgrade", "restore.backup=newest").out().contains("a restore needs a new release"));
        requireSuccess(api.run("helm", "uninstall", "nokv", "--namespace", name));

        requireSuccess(helm("install", "restore.backup=" + (replicas == 1 ? "newest" : backups().getLast())));
        assertEquals(0, pods.get("deployment/nokv-s3").at("/spec/replicas").asInt());
        for (int ordinal = 0; ordinal < replicas; ordinal++) {
            requireUpgradeIsRejected();
            Pod job = pods.startJob("nokv-restore-" + ordinal);
            assertTrue(pods.reportExit(job), job.log());
        }
        upgradeWithoutRestore();
        for (int ordinal = 0; ordinal < replicas; ordinal++) {
            assertFalse(pods.get("pvc/data-nokv-" + ordinal).get("metadata").has("deletionTimestamp"));
        }
        startServers();
        command("fsck");
        command("mount", "confirm-blobs", "--all");
        gateway = startS3Gateway();
        for (String file : FILES) {
            assertEquals(contentOf(file), curl(gateway + file).strip());
        }
        curl("--upload-file", directory.resolve("body").toString(), gateway + "/files/later");
    }

    /** Too long to be stored in the database, so it becomes a blob. */
    private static String contentOf(String file) {
        return file.repeat(10_000);
    }

    private void requireUpgradeIsRejected() throws Exception {
        Programs.Ended upgraded = helm("upgrade");
        assertNotEquals(0, upgraded.code());
        assertTrue(upgraded.out().contains("has not succeeded, so no server may start"), upgraded.out());
        assertEquals(0, pods.get("statefulset/nokv").at("/spec/replicas").asInt());
    }

    private void upgradeWithoutRestore() throws Exception {
        if (replicas == 1) {
            requireSuccess(helm("upgrade"));
        } else {
            FutureTask<Programs.Ended> helm = pods.awaitHook(() -> helm("upgrade"));
            Pod job = pods.startJob(PodProcesses.HOOK);
            assertTrue(pods.reportExit(job), job.log());
            requireSuccess(helm.get());
        }
        assertEquals(replicas, pods.get("statefulset/nokv").at("/spec/replicas").asInt());
        assertEquals("", api.kubectl("get", "jobs", "--namespace", name, "--output", "name"));
    }

    private void startServers() throws Exception {
        pods.publish("nokv." + name + ".svc", PodProcesses.address(30));
        for (int ordinal = 0; ordinal < replicas; ordinal++) {
            String address = PodProcesses.address(30 + ordinal);
            pods.publish("nokv-" + ordinal + ".nokv-peers." + name + ".svc.cluster.local", address);
        }
        for (int ordinal = 0; ordinal < replicas; ordinal++) {
            running.add(pods.start("statefulset/nokv", "nokv-" + ordinal, PodProcesses.address(30 + ordinal), "node"));
        }
        for (Pod server : running) {
            pods.await(server, "readinessProbe");
        }
    }

    private String startS3Gateway() throws Exception {
        Pod s3 = pods.start("deployment/nokv-s3", "s3", PodProcesses.address(39), "node");
        running.add(s3);
        String url = "http://" + s3.address() + ":9000";
        pods.awaitWhileRunning(s3, "the list of buckets",
                () -> Programs.run(Map.of(), "curl", "-fs", "--noproxy", "*", url).code() == 0);
        return url;
    }

    /** Returns the names of the backups, the oldest first. */
    private List<String> backups() {
        return CapturedRun
                .of("backup", "s3://" + name + "/backups", "--list", "--endpoint", minio.endpoint().toString(),
                        "--region", Minio.REGION, "--credentials-file", shared.resolve("credentials").toString())
                .out().lines().filter(line -> line.matches("\\d.*")).map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
    }

    private static void command(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--addr", PodProcesses.address(30) + ":8090"));
        CapturedRun.of(all.toArray(String[]::new)).expect(0);
    }

    private Programs.Ended helm(String command, String... values) throws InterruptedException {
        return api.run("helm", command, "nokv", HelmChartTest.CHART, "--namespace", name, "--values",
                directory.resolve("values.yaml").toString(), "--set", "replicas=" + replicas, "--set",
                String.join(",", values), "--timeout", "15m");
    }

    private static String curl(String... arguments) throws InterruptedException {
        List<String> command = new ArrayList<>(List.of("curl", "-sS", "--fail-with-body", "--noproxy", "*"));
        command.addAll(List.of(arguments));
        return requireSuccess(Programs.run(Map.of(), command.toArray(String[]::new)));
    }

    private static String requireSuccess(Programs.Ended ended) {
        assertEquals(0, ended.code(), ended.out());
        return ended.out();
    }
}
