package io.nokv.server.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.nokv.server.KubernetesApiServer;
import io.nokv.server.Programs;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.kubernetes.PodProcesses.Pod;
import io.nokv.testing.Await;
import io.nokv.testing.Delays;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Installs and upgrades the chart with Helm, and runs its pods as processes: a first start, a restart with new addresses, growth and shrinking. */
@Tag(Tier.CLUSTER)
class HelmLifeCycleTest {
    private static final String PEERS = ".nokv-peers.db.svc.cluster.local";
    /** The zone of each store. The first two share one, so the fourth store takes over a replica. */
    private static final List<String> ZONES = List.of("a", "a", "b", "c");
    private static final String NODES = "SELECT node, zone, regions FROM stores WHERE zone IS NOT NULL ORDER BY node";
    private static final String FOUNDERS = "1 a 1, 2 a 1, 3 b 1";

    private final Map<Integer, Pod> stores = new TreeMap<>();

    @TempDir
    private Path directory;
    private KubernetesApiServer api;
    private PodProcesses pods;
    /** The pod behind the client service. */
    private Pod gateway;

    @Tag(Tier.SLOW)
    @Test
    void aClusterStartsReturnsWithNewAddressesGrowsAndShrinks() throws Exception {
        Programs.require("OpenSSL", "openssl", "version");
        Programs.require("curl", "curl", "--version");
        try (KubernetesApiServer server = KubernetesApiServer.start(directory.resolve("api"));
                PodProcesses processes = new PodProcesses(server, "db", directory)) {
            api = server;
            pods = processes;
            install("replicas=3");
            startForTheFirstTime();
            runFollowerAndS3Gateway();
            returnWithNewAddresses();
            grow();
            shrink();
            upgradeWhileUnreachable();
        }
    }

    @Test
    void aSingleServerStartsAndServiceAccountsLogIn() throws Exception {
        Programs.require("OpenSSL", "openssl", "version");
        Programs.require("curl", "curl", "--version");
        try (KubernetesApiServer server = KubernetesApiServer.start(directory.resolve("api"));
                PodProcesses processes = new PodProcesses(server, "db", directory)) {
            api = server;
            pods = processes;
            install("replicas=1,gateways.replicas=0");
            requireSelects("service/nokv", "statefulset/nokv");
            gateway = pods.start("statefulset/nokv", "nokv-0", PodProcesses.address(20), "node-0");
            pods.publish("nokv.db.svc", gateway.address());
            pods.await(gateway, "readinessProbe");
            awaitResult("SELECT current_user", "admin");
            runFollowerAndS3Gateway();
        }
    }

    /** No store runs, and DNS has no name. */
    @Test
    @Tag(Tier.SLOW)
    void anUnreachableClusterIsNeverScaledDown() throws Exception {
        Programs.require("OpenSSL", "openssl", "version");
        Programs.require("curl", "curl", "--version");
        try (KubernetesApiServer server = KubernetesApiServer.start(directory.resolve("api"));
                PodProcesses processes = new PodProcesses(server, "db", directory)) {
            api = server;
            pods = processes;
            install("replicas=5");
            assertTrue(upgrade(3, false).contains("cannot scale down to 3 pods while the cluster is unreachable\n"));
            assertTrue(upgrade(5, true).contains("has no pod to delete"));

            FutureTask<Programs.Ended> helm = pods.awaitHook(() -> helm("upgrade", "replicas=3"));
            api.kubectl("delete", "rolebinding/nokv-scale-down", "--namespace", "db");
            Pod job = pods.startJob(PodProcesses.HOOK);
            assertFalse(pods.reportExit(job));
            assertTrue(job.log().contains("the API server does not report its size"), job.log());
            assertNotEquals(0, helm.get().code());
            assertEquals(5, pods.get("statefulset/nokv").at("/spec/replicas").asInt());
        }
    }

    private String file(String name) {
        return directory.resolve(name).toString();
    }

    private void install(String values) throws Exception {
        Programs.Ended keys = Programs.run(Map.of(), "sh", "-ec", "cd '" + directory + "'\n"
                + """
                        new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes'
                        $new -subj /CN=authority -keyout ca.key -out ca.crt
                        $new -subj /CN=nokv -CA ca.crt -CAkey ca.key -keyout tls.key -out tls.crt -addext basicConstraints=critical,CA:FALSE \
                        -addext 'subjectAltName=DNS:nokv.db.svc,DNS:*.nokv-peers.db.svc.cluster.local'
                        $new -subj /CN=s3 -keyout s3.key -out s3.crt
                        openssl rand -base64 -out key 32
                        """);
        assertEquals(0, keys.code(), keys.out());
        api.kubectl("create", "namespace", "db");
        api.kubectl("create", "secret", "generic", "nokv-tls", "--namespace", "db",
                "--from-file=" + file("tls.crt") + "," + file("tls.key") + "," + file("ca.crt"));
        api.kubectl("create", "secret", "generic", "s3", "--namespace", "db",
                "--from-file=tls.crt=" + file("s3.crt") + ",tls.key=" + file("s3.key") + "," + file("key"));
        StringBuilder nodes = new StringBuilder();
        for (int i = 0; i < ZONES.size(); i++) {
            nodes.append("""
                    ---
                    apiVersion: v1
                    kind: Node
                    metadata: {name: node-%d, labels: {topology.kubernetes.io/zone: %s}}
                    """.formatted(i, ZONES.get(i)));
        }
        api.kubectl("apply", "--filename", Files.writeString(directory.resolve("nodes.yaml"), nodes).toString());
        Files.writeString(directory.resolve("values.yaml"), """
                image: {repository: nokv}
                resources: &small {requests: {memory: 900Mi}, limits: {memory: 900Mi}}
                tls: {secretName: nokv-tls}
                tokens: {issuer: "%s"}
                kubernetes: {apiServer: "%s"}
                zones: {enabled: true}
                backup: {existingClaim: backups}
                gateways: {replicas: 1, resources: *small}
                follower: {replicas: 1, source: /mnt/data, path: /live, existingClaim: source}
                s3: {replicas: 1, keySecret: s3, tlsSecret: s3}
                """.formatted(api.url(), api.url()));
        Programs.Ended installed = helm("install", values);
        assertEquals(0, installed.code(), installed.out());
        Files.writeString(directory.resolve("admin.token"), api.token("db", "nokv-admin", "nokv"));
    }

    private Programs.Ended helm(String command, String values) throws InterruptedException {
        return api.run("helm", command, "nokv", HelmChartTest.CHART, "--namespace", "db", "--values",
                file("values.yaml"), "--set", values, "--timeout", "15m");
    }

    private void startStore(int ordinal, int host) throws Exception {
        stores.put(ordinal,
                pods.start("statefulset/nokv", "nokv-" + ordinal, PodProcesses.address(host), "node-" + ordinal));
    }

    /** Starts the first three stores, and updates DNS only when all of them run. */
    private void startFounders(int... hosts) throws Exception {
        for (int ordinal = 2; ordinal >= 0; ordinal--) {
            startStore(ordinal, hosts[ordinal]);
        }
        for (Pod store : stores.values()) {
            pods.await(store, "startupProbe");
        }
        for (Pod store : stores.values()) {
            assertTrue(PodProcesses.passes(store, "livenessProbe"));
            assertFalse(PodProcesses.passes(store, "readinessProbe"));
        }
        for (Pod store : stores.values()) {
            pods.publish(store.name() + PEERS, store.address());
        }
        for (Pod store : stores.values()) {
            pods.await(store, "readinessProbe");
        }
    }

    private void startForTheFirstTime() throws Exception {
        assertEquals("Parallel", pods.get("statefulset/nokv").at("/spec/podManagementPolicy").asText());
        assertTrue(pods.get("service/nokv-peers").at("/spec/publishNotReadyAddresses").asBoolean());
        requireSelects("service/nokv-peers", "statefulset/nokv");
        requireSelects("service/nokv-peers", "statefulset/nokv-gateway");
        requireSelects("service/nokv", "statefulset/nokv-gateway");
        requireSelects("service/nokv-s3", "deployment/nokv-s3");
        startFounders(1, 2, 3);
        String log = stores.get(2).log();
        assertTrue(log.contains("Unable to resolve host nokv-0") && !log.contains("UnknownHostException"), log);
        gateway = pods.start("statefulset/nokv-gateway", "nokv-gateway-0", PodProcesses.address(10), "node-0");
        pods.publish(gateway.name() + PEERS, gateway.address());
        pods.publish("nokv.db.svc", gateway.address());
        pods.await(gateway, "readinessProbe");
        awaitResult("SELECT current_user", "admin");
        awaitResult(NODES, FOUNDERS);
        sql("admin.token", "INSERT INTO files (path) VALUES ('/first')");
    }

    private void requireSelects(String service, String workload) throws Exception {
        JsonNode labels = pods.get(workload).at("/spec/template/metadata/labels");
        assertTrue(labels.properties().containsAll(pods.get(service).at("/spec/selector").properties()), service);
    }

    private void runFollowerAndS3Gateway() throws Exception {
        for (String account : List.of("nokv-follower", "nokv-s3")) {
            Files.writeString(directory.resolve("pod.token"), api.token("db", account, "nokv"));
            // The first login creates the user, who sees no mount yet.
            String denied = assertThrows(SQLException.class, () -> sql("pod.token", "SELECT 1")).getMessage();
            assertTrue(denied.contains("MOUNT_NOT_FOUND"), denied);
            sql("admin.token", "GRANT ALL ON MOUNT \"default\" TO \"db." + account + "\"");
            assertEquals("db." + account, sql("pod.token", "SELECT current_user"));
        }
        Files.writeString(pods.claim("source").resolve("followed"), "");
        Pod follower = pods.start("deployment/nokv-follower", "follower", PodProcesses.address(11), "node-0");
        assertFalse(Files.exists(follower.home().resolve("ca/tls.key")));
        pods.awaitWhileRunning(follower, "the import",
                () -> sql("admin.token", "SELECT count(*) FROM files WHERE path = '/live/followed'").equals("1"));
        follower.stop();

        CapturedRun.of("mount", "set-storage", "default", "--blob-store", pods.claim("blobs").toString(), "--addr",
                gateway.address() + ":8090", "--sslmode", "verify-ca", "--sslrootcert", file("ca.crt"), "--token-file",
                file("admin.token")).expect(0);
        Pod s3 = pods.start("deployment/nokv-s3", "s3", PodProcesses.address(12), "node-0");
        String url = "https://" + s3.address() + ":" + s3.container().at("/readinessProbe/tcpSocket/port").asInt();
        pods.awaitWhileRunning(s3, "the rejection of an unsigned request",
                () -> Programs.run(Map.of(), "curl", "-sk", "--noproxy", "*", url).out().contains("AccessDenied"));
        s3.stop();
        pods.awaitWhileRunning(gateway, "a scheduled backup", () -> {
            try (Stream<Path> files = Files.walk(pods.claim("backups"), 2)) {
                return files.anyMatch(file -> file.toString().endsWith(".json"));
            }
        });
    }

    /** Two stores get the former address of another store, so that stale names lead to the wrong node. The gateway keeps running. */
    private void returnWithNewAddresses() throws Exception {
        stores.values().forEach(Pod::stop);
        startFounders(2, 3, 4);
        awaitResult(NODES, FOUNDERS);
        sql("admin.token", "INSERT INTO files (path) VALUES ('/restarted')");
        assertEquals("0", sql("admin.token",
                "SELECT count(*) FROM root_events WHERE kind = 'NODE' AND detail NOT LIKE '%ACTIVE%'"));
    }

    private void grow() throws Exception {
        JsonNode template = pods.get("statefulset/nokv").at("/spec/template");
        upgrade(4, true);
        assertEquals(template, pods.get("statefulset/nokv").at("/spec/template"), "scaling would restart the pods");
        startStore(3, 5);
        pods.publish("nokv-3" + PEERS, stores.get(3).address());
        pods.await(stores.get(3), "readinessProbe");
        awaitResult("SELECT zone, sum(regions) FROM stores WHERE zone IS NOT NULL GROUP BY zone ORDER BY zone",
                "a 1, b 1, c 1");
        sql("admin.token", "INSERT INTO files (path) VALUES ('/grown')");
    }

    private void shrink() throws Exception {
        String log = upgrade(3, true);
        assertTrue(log.matches("(?s).*node 4 is drained and has no replicas.*node 4 was removed.*"), log);
        stores.remove(3).stop();
        awaitResult(NODES, FOUNDERS);
        // A write now needs both other stores, including the one that has just received its replica.
        stores.remove(2).process().destroyForcibly().waitFor();
        awaitResult("SELECT path FROM files WHERE type = 'FILE' ORDER BY path",
                "/first, /grown, /live/followed, /restarted");
        sql("admin.token", "INSERT INTO files (path) VALUES ('/shrunk')");
    }

    private void upgradeWhileUnreachable() throws Exception {
        Stream.concat(Stream.of(gateway), stores.values().stream())
                .forEach(pod -> pod.process().destroyForcibly().onExit().join());
        upgrade(4, true);
        assertTrue(upgrade(3, false).contains("cannot scale down to 3 pods while the cluster is unreachable"));
        assertEquals(4, pods.get("statefulset/nokv").at("/spec/replicas").asInt());
    }

    /** Runs {@code helm upgrade} and the job of its hook, and returns the job's output. */
    private String upgrade(int replicas, boolean succeeds) throws Exception {
        int before = pods.get("statefulset/nokv").at("/spec/replicas").asInt();
        FutureTask<Programs.Ended> helm = pods.awaitHook(() -> helm("upgrade", "replicas=" + replicas));
        Pod job = pods.startJob(PodProcesses.HOOK);
        Await.until("the end of the job", () -> !job.process().isAlive());
        assertEquals(before, pods.get("statefulset/nokv").at("/spec/replicas").asInt());
        assertEquals(succeeds, pods.reportExit(job), job.log());
        Programs.Ended upgraded = helm.get();
        assertEquals(succeeds, upgraded.code() == 0, upgraded.out());
        assertEquals(succeeds ? replicas : before, pods.get("statefulset/nokv").at("/spec/replicas").asInt());
        return job.log();
    }

    /** Repeats a query through elections, until it has the expected result. */
    private void awaitResult(String query, String expected) {
        Await.value(query, () -> {
            Delays.hold(Duration.ofSeconds(1));
            try {
                return sql("admin.token", query);
            } catch (SQLException e) {
                assertFalse(String.valueOf(e.getSQLState()).startsWith("42"), e.toString());
                return e.toString();
            }
        }, expected::equals);
    }

    /** Runs a statement through the gateway. Returns its rows, separated by commas. */
    private String sql(String token, String text) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:nokv://" + gateway.address()
                + "/default?sslmode=verify-ca&sslrootcert=" + file("ca.crt") + "&tokenFile=" + file(token));
                Statement statement = connection.createStatement()) {
            List<String> rows = new ArrayList<>();
            if (statement.execute(text)) {
                ResultSet result = statement.getResultSet();
                while (result.next()) {
                    List<String> row = new ArrayList<>();
                    for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                        row.add(result.getString(i));
                    }
                    rows.add(String.join(" ", row));
                }
            }
            return String.join(", ", rows);
        }
    }
}
